//! Maps between list positions and exchange indexes under the active filter and sort order.

use std::sync::Arc;

use crate::tui::{Query, QueryResult};

/// The active query, which maps between list positions and exchange indexes.
#[derive(Clone, Debug, Default)]
pub(crate) struct ActiveQuery {
    pub query: Query,
    /// `None` when the query selects everything.
    result: Option<QueryResult>,
    /// A label and the ascending indexes of a fixed set of exchanges, which replaces the filter.
    subset: Option<(String, Arc<Vec<u32>>)>,
}

impl ActiveQuery {
    /// Removes the filter and the sort order.
    pub(crate) fn clear(&mut self) {
        *self = ActiveQuery::default();
    }

    /// Replaces the query and discards the previous result.
    pub(crate) fn start(&mut self, query: Query) {
        if self.subset.is_none() {
            self.result = (!query.is_all()).then(QueryResult::default);
        }
        self.query = query;
    }

    /// Lists exactly `members`, in capture order.
    pub(crate) fn set_subset(&mut self, label: String, members: Arc<Vec<u32>>) {
        self.clear();
        self.result = Some(QueryResult {
            members: Arc::clone(&members),
            examined: usize::MAX,
            done: true,
        });
        self.subset = Some((label, members));
    }

    pub(crate) fn subset_label(&self) -> Option<&str> {
        self.subset.as_ref().map(|(label, _)| label.as_str())
    }

    pub(crate) fn take_subset(&mut self) -> Option<(String, Arc<Vec<u32>>)> {
        self.subset.take()
    }

    /// Stores a partial or final result.
    pub(crate) fn set_result(&mut self, mut result: QueryResult) {
        if let Some((_, subset)) = &self.subset {
            // A sort order is unknown until the last result.
            if !result.done {
                return;
            }
            let members = result.members.iter().copied();
            let members = members.filter(|idx| subset.binary_search(idx).is_ok());
            (result.members, result.examined) = (Arc::new(members.collect()), usize::MAX);
        }
        if self.result.is_some() {
            self.result = Some(result);
        }
    }

    /// Number of rows in the list, given the total number of exchanges.
    pub(crate) fn len(&self, total: usize) -> usize {
        self.result
            .as_ref()
            .map_or(total, |result| result.members.len())
    }

    /// The exchange at a list position.
    pub(crate) fn exchange_at(&self, position: usize) -> Option<usize> {
        match &self.result {
            None => Some(position),
            Some(result) => result.members.get(position).map(|&idx| idx as usize),
        }
    }

    /// The list position of an exchange or, if it is filtered out, of the next one that is listed.
    pub(crate) fn position_of(&self, idx: usize) -> usize {
        let Some(result) = &self.result else {
            return idx;
        };
        let wanted = u32::try_from(idx).unwrap_or(u32::MAX);
        if self.query.sort.is_empty() {
            return result.members.partition_point(|&member| member < wanted);
        }
        let position = result.members.iter().position(|&member| member == wanted);
        position.unwrap_or(0)
    }

    /// The listed exchanges; `None` when the query selects everything.
    pub(crate) fn members(&self) -> Option<&Arc<Vec<u32>>> {
        self.result.as_ref().map(|result| &result.members)
    }

    /// Number of exchanges examined, while the query is running.
    pub(crate) fn progress(&self) -> Option<usize> {
        let result = self.result.as_ref().filter(|result| !result.done);
        result.map(|result| result.examined)
    }

    /// The result to resume from if new exchanges have been indexed since the query finished. A
    /// sorted query starts again from the beginning.
    pub(crate) fn resume_point(&self, total: usize) -> Option<QueryResult> {
        let result = self.result.as_ref()?;
        if !result.done || result.examined >= total {
            return None;
        }
        Some(match self.query.sort.is_empty() {
            true => result.clone(),
            false => QueryResult::default(),
        })
    }
}
