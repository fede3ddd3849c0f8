//! How tables group exchanges and order their rows.

use super::{latency::Quantiles, tally::Tally};

/// The dimension by which a table groups exchanges.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum By {
    Api,
    Client,
    Topic,
    Partition,
    Connection,
    Server,
    Error,
    Time,
}

impl By {
    /// All dimensions, in display order.
    pub const ALL: [By; 8] = [
        By::Api,
        By::Client,
        By::Topic,
        By::Partition,
        By::Connection,
        By::Server,
        By::Error,
        By::Time,
    ];

    /// The dimension's name, as used in arguments and output.
    pub fn name(self) -> &'static str {
        match self {
            By::Api => "api",
            By::Client => "client",
            By::Topic => "topic",
            By::Partition => "partition",
            By::Connection => "connection",
            By::Server => "server",
            By::Error => "error",
            By::Time => "time",
        }
    }

    /// Whether the bytes of a row are those of its records. A message may name thousands of topics.
    pub(crate) fn has_own_bytes(self) -> bool {
        matches!(self, By::Topic | By::Partition)
    }

    /// The order of the rows in text, if it is not that of JSON. A hot partition has the most bytes, but
    /// seldom the most exchanges.
    pub(crate) fn default_text_sort(self) -> Option<Sort> {
        (self == By::Partition).then_some(Sort::Bytes)
    }

    /// The latency that a row shows. Rows that mix APIs leave out intended waits, such as the long
    /// poll of a Fetch.
    pub(crate) fn latency(self, tally: &Tally) -> Option<Quantiles> {
        match self {
            By::Api | By::Error => tally.latency.quantiles(),
            _ => tally.latency.without_waits(),
        }
    }
}

/// The row order, descending. The time table is always chronological.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Sort {
    /// The row with the most exchanges comes first.
    #[default]
    Exchanges,
    /// The row with the most bytes comes first: for a topic or partition, those of its records.
    Bytes,
    /// The row with the highest p99 latency comes first.
    Latency,
    /// The row with the most errors comes first; unanswered requests break ties.
    Errors,
}

impl Sort {
    /// The value by which a row with this tally and displayed latency is ordered.
    pub(super) fn rank(self, tally: &Tally, latency: Option<Quantiles>) -> (u64, u64) {
        match self {
            Sort::Exchanges => (tally.exchanges, tally.bytes()),
            Sort::Bytes => (tally.bytes(), tally.exchanges),
            Sort::Latency => (latency.map_or(0, |latency| latency.p99), tally.exchanges),
            Sort::Errors => (tally.errors, tally.unanswered),
        }
    }
}
