//! The filter and sort order of the exchange list, and their result.

use std::sync::Arc;

/// A filter and a sort order.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Query {
    /// A CEL expression; empty for all exchanges.
    pub filter: String,
    /// A column name, prefixed with `-` for descending order; empty for capture order.
    pub sort: String,
}

impl Query {
    /// Whether the query selects every exchange in capture order.
    pub fn is_all(&self) -> bool {
        self.filter.is_empty() && self.sort.is_empty()
    }
}

/// The cumulative result of a query.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct QueryResult {
    /// Zero-based indexes of the matching exchanges, in display order.
    pub members: Arc<Vec<u32>>,
    /// Number of exchanges examined so far.
    pub examined: usize,
    /// Whether every indexed exchange has been examined.
    pub done: bool,
}

/// Sorts by time to last byte, which includes stalls within the response. Intended waits come last.
pub(crate) const SLOWEST_FIRST: &str = "-latency_last";
