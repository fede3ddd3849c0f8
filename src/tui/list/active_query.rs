//! Maps between list positions and exchange indexes under the active filter and sort order.

use std::sync::Arc;

use crate::analysis::query::{INTEREST, conjunction};
use crate::analysis::trouble::Interest;
use crate::tui::{Query, QueryResult};

/// The exchanges that the list leaves out besides those that its filter rejects.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Hidden {
    #[default]
    Nothing,
    /// Like `Routine`, but only in the list, and only without a filter. Live input starts with it.
    RoutineByDefault,
    Routine,
    /// Also successful writes, fetches, commits and lookups, and expected errors.
    Uneventful,
}

/// The active query, which maps between list positions and exchange indexes.
#[derive(Clone, Debug, Default)]
pub(crate) struct ActiveQuery {
    /// The user's filter and sort order.
    pub query: Query,
    /// What is excluded as well.
    pub hidden: Hidden,
    /// `None` when the query selects everything.
    result: Option<QueryResult>,
    /// A label and the ascending indexes of a fixed set of exchanges, which replaces the filter.
    subset: Option<(String, Arc<Vec<u32>>)>,
    /// Number of exchanges that have left the window.
    n_discarded: usize,
    /// Whether the result hides what the findings have since flagged. It stays until the next is done.
    is_stale: bool,
}

impl ActiveQuery {
    /// Lists every exchange in capture order.
    pub(crate) fn clear(&mut self) {
        *self = ActiveQuery { n_discarded: self.n_discarded, ..ActiveQuery::default() };
    }

    pub(crate) fn n_discarded(&self) -> usize {
        self.n_discarded
    }

    /// Stops listing the first `n` exchanges.
    pub(crate) fn discard(&mut self, n: usize) {
        self.n_discarded = n;
        let is_kept = |idx: &u32| *idx as usize >= n;
        if let Some(result) = &mut self.result
            && n > 0
            && !result.members.iter().all(is_kept)
        {
            Arc::make_mut(&mut result.members).retain(is_kept);
        }
    }

    /// Replaces the query and discards the previous result.
    pub(crate) fn start(&mut self, query: Query) {
        (self.query, self.is_stale) = (query, false);
        if self.subset.is_none() {
            self.result = (!self.effective().is_all()).then(QueryResult::default);
        }
    }

    /// Records that the findings have changed. Returns whether the query must run again.
    pub(crate) fn invalidate(&mut self) -> bool {
        self.is_stale = self.hidden() != Hidden::Nothing && self.result.is_some();
        self.is_stale
    }

    pub(crate) fn is_stale(&self) -> bool {
        self.is_stale
    }

    /// What is being hidden. A subset is always listed whole.
    pub(crate) fn hidden(&self) -> Hidden {
        if self.subset.is_none() { self.hidden_with(&self.query) } else { Hidden::Nothing }
    }

    /// What would be hidden with `query`.
    pub(crate) fn hidden_with(&self, query: &Query) -> Hidden {
        let is_suspended = self.hidden == Hidden::RoutineByDefault && !query.filter.is_empty();
        if is_suspended { Hidden::Nothing } else { self.hidden }
    }

    /// The query that a worker thread runs.
    pub(crate) fn effective(&self) -> Query {
        let Query { filter, sort } = self.query.clone();
        let above =
            |least: Interest| conjunction(&filter, &format!("{INTEREST} > {}", least as u8));
        let filter = match self.hidden() {
            Hidden::Nothing => filter,
            Hidden::RoutineByDefault | Hidden::Routine => above(Interest::Idle),
            Hidden::Uneventful => above(Interest::Handshake),
        };
        Query { filter, sort }
    }

    /// Lists exactly `members`, in capture order.
    pub(crate) fn set_subset(&mut self, label: String, members: Arc<Vec<u32>>) {
        self.query = Query::default();
        self.result =
            Some(QueryResult { members: Arc::clone(&members), examined: usize::MAX, done: true });
        self.subset = Some((label, members));
        self.discard(self.n_discarded);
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
        if self.result.is_some() && (result.done || !self.is_stale) {
            (self.result, self.is_stale) = (Some(result), false);
            self.discard(self.n_discarded);
        }
    }

    /// Number of rows in the list, given the total number of exchanges.
    pub(crate) fn len(&self, total: usize) -> usize {
        self.result
            .as_ref()
            .map_or(total.saturating_sub(self.n_discarded), |result| result.members.len())
    }

    /// The exchange at a list position.
    pub(crate) fn exchange_at(&self, position: usize) -> Option<usize> {
        match &self.result {
            None => Some(self.n_discarded + position),
            Some(result) => result.members.get(position).map(|&idx| idx as usize),
        }
    }

    /// The list position of an exchange or, if it is filtered out, of the next one that is listed.
    pub(crate) fn position_of(&self, idx: usize) -> usize {
        let Some(result) = &self.result else {
            return idx.saturating_sub(self.n_discarded);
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

    /// The result to resume from after the index has changed, once the query has finished. A sorted
    /// query starts again from the beginning, and so only if there are new exchanges.
    pub(crate) fn resume_point(&self, total: usize) -> Option<QueryResult> {
        let result = self.result.as_ref().filter(|_| self.subset.is_none() && !self.is_stale)?;
        if !result.done || (result.examined >= total && !self.query.sort.is_empty()) {
            return None;
        }
        Some(self.restart_from(result))
    }

    /// The result to resume from if some of the `total` exchanges have not been examined.
    pub(crate) fn unfinished(&self, total: usize) -> Option<QueryResult> {
        let result = self.result.as_ref()?;
        if self.is_stale {
            return Some(QueryResult::default());
        }
        (!result.done || result.examined < total).then(|| self.restart_from(result))
    }

    fn restart_from(&self, result: &QueryResult) -> QueryResult {
        if self.query.sort.is_empty() { result.clone() } else { QueryResult::default() }
    }
}
