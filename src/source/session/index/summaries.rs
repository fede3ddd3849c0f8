//! Message summaries in the interned form in which the summary worker passes them to the index.

use std::sync::Arc;

use super::{Index, names::NameId};
use crate::protocol::schema::Direction;

/// The summary of one message.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MessageSummary {
    pub(crate) row: u32,
    pub(crate) direction: Direction,
    /// The name id plus one; 0 if there is no client id.
    pub(crate) client_id: u32,
    /// The one-based number of the topic set; 0 if it is empty.
    pub(crate) topics: u32,
    /// The one-based number of the error code list; 0 if it is empty.
    pub(crate) errors: u32,
    pub(crate) records: u32,
    pub(crate) throttle_ms: i32,
    pub(crate) problems: u32,
    pub(crate) has_invalid_records: bool,
    /// The direction of the message, if its values may have been read from other fields.
    pub(crate) misread: Option<Direction>,
    pub(crate) topics_truncated: bool,
    /// Whether a gap hides fields or batch headers.
    pub(crate) hides_fields: bool,
    pub(crate) is_masked: bool,
}

/// The summaries of one batch of messages, with the values that the batch interned.
#[derive(Debug, Default)]
pub(crate) struct Summaries {
    pub(crate) messages: Vec<MessageSummary>,
    /// Newly interned names, topic sets and error code lists, each in id order.
    pub(crate) names: Vec<Arc<str>>,
    pub(crate) topics: Vec<Arc<[NameId]>>,
    pub(crate) errors: Vec<Arc<[i16]>>,
    /// New names that are topic ids in base64.
    pub(crate) placeholders: Vec<NameId>,
    /// Placeholders, each with the topic name that replaces it.
    pub(crate) resolved: Vec<(NameId, NameId)>,
}

impl Index {
    /// Merges message summaries into their rows.
    pub(in crate::source::session) fn apply_summaries(&mut self, summaries: Summaries) {
        self.names.extend(summaries.names);
        self.errors.extend(summaries.errors);
        self.topics.add_placeholders(&summaries.placeholders);
        self.topics.resolve(&summaries.resolved);
        for set in summaries.topics {
            self.topic_set_numbers.push(self.topics.add(&set));
        }
        for summary in &summaries.messages {
            self.apply_summary(summary);
        }
    }

    fn apply_summary(&mut self, summary: &MessageSummary) {
        let set = summary.topics.checked_sub(1);
        let set = set.and_then(|set| self.topic_set_numbers.get(set as usize)).copied();
        self.throttles.insert(summary.row, summary.throttle_ms);
        if summary.problems > 0
            && let Some(exchange) = self.exchange(summary.row as usize + 1)
            && let Some(message) = exchange.message(summary.direction)
        {
            self.search_budget.spend(message);
        }
        if summary.is_masked {
            self.set_masked(summary.row, summary.direction);
        }
        let Some(row) = self.row_mut(summary.row) else {
            return;
        };
        row.apply(summary);
        match (row.topics, set) {
            (_, None) => {}
            (0, Some(set)) => row.topics = set,
            (before, Some(set)) if before == set => {}
            (before, Some(set)) => {
                let union = self.topics.union(before, set);
                self.row_mut(summary.row).into_iter().for_each(|row| row.topics = union);
            }
        }
    }

    #[cold]
    fn set_masked(&mut self, row_idx: u32, direction: Direction) {
        let Some(mut row) = self.row(row_idx as usize).copied() else {
            return;
        };
        let extent = match direction {
            Direction::Request => &mut row.request,
            Direction::Response => &mut row.response,
        };
        *extent = self.extents.masked(extent);
        if let Some(stored) = self.row_mut(row_idx) {
            *stored = row;
        }
    }
}
