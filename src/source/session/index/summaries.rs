//! Message summaries in the interned form in which the summary worker passes them to the index.

use std::sync::Arc;

use super::names::NameId;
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
