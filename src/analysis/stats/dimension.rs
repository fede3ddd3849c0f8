//! How tables group exchanges and order their rows.

use super::{latency::Quantiles, row::Row, tally::Tally};
use crate::source::session::Entity;

/// The dimension by which a table groups exchanges.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum By {
    Api,
    Client,
    Topic,
    Partition,
    Connection,
    Server,
    /// The address of the client.
    Host,
    Error,
    Time,
    /// Each group or transactional id that the exchange names.
    Entity(Entity),
}

impl By {
    /// The dimension's name, as used in arguments and output.
    pub(crate) fn name(self) -> &'static str {
        match self {
            By::Api => "api",
            By::Client => "client",
            By::Topic => "topic",
            By::Partition => "partition",
            By::Connection => "connection",
            By::Server => "server",
            By::Host => "host",
            By::Error => "error",
            By::Time => "time",
            By::Entity(entity) => entity.name(),
        }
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
pub(crate) enum Sort {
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
    /// The value by which a row of the table `by` is ordered.
    pub(crate) fn rank(self, by: By, row: &Row) -> (u64, u64) {
        let tally = &row.tally;
        match self {
            Sort::Exchanges => (tally.exchanges, tally.bytes()),
            Sort::Bytes => (row.record_bytes().unwrap_or(tally.bytes()), tally.exchanges),
            Sort::Latency => (by.latency(tally).map_or(0, |of| of.p99), tally.exchanges),
            Sort::Errors => (tally.errors, tally.unanswered),
        }
    }
}
