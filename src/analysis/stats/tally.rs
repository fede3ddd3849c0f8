//! The counters kept for a set of exchanges.

use super::{Latencies, Losses, Precisions, is_unanswered};
use crate::analysis::history::ErrorClass;
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Index};

/// Totals for the exchanges of one row.
#[derive(Clone, Debug, Default)]
pub(crate) struct Tally {
    pub exchanges: u64,
    /// Exchanges that also count towards other topics, partitions, groups or transactional ids.
    pub shared_exchanges: u64,
    /// Full size of the requests, including size prefixes and any uncaptured bytes.
    pub request_bytes: u64,
    /// Full size of the responses, including size prefixes and any uncaptured bytes.
    pub response_bytes: u64,
    /// Records in Produce requests.
    pub produced: u64,
    /// Records in messages other than Produce requests, such as Fetch responses.
    pub fetched: u64,
    /// Requests that expect a response and have none in the capture.
    pub unanswered: u64,
    /// Exchanges whose response has an error code.
    pub errors: u64,
    /// Exchanges with a message that violates the protocol.
    pub malformed: u64,
    /// Number of the first exchange.
    pub first: u32,
    /// Number of the last exchange.
    pub last: u32,
    /// Latencies of the exchanges whose request and response were both captured.
    pub latency: Latencies,
    /// Which of these figures come from partial data.
    pub precisions: Precisions,
}

/// The records of an exchange that count towards a row.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Records {
    pub(super) produced: u64,
    pub(super) fetched: u64,
}

impl Records {
    /// All records of an exchange.
    pub(super) fn of(exchange: &Exchange) -> Records {
        Records::counted(exchange, exchange.records.into())
    }

    /// `n` records of an exchange, classified as produced or fetched by its API.
    pub(super) fn counted(exchange: &Exchange, n: u64) -> Records {
        match exchange.api {
            Some((key, _)) if ApiKey(key) == ApiKey::PRODUCE => Records { produced: n, fetched: 0 },
            _ => Records { produced: 0, fetched: n },
        }
    }
}

impl Tally {
    /// Adds an exchange with all of its records.
    pub(super) fn add(
        &mut self,
        index: &Index,
        losses: &Losses<'_>,
        exchange: &Exchange,
        is_intended_wait: bool,
    ) {
        let has_error = has_error(index, exchange);
        self.add_part(losses, exchange, Records::of(exchange), has_error, is_intended_wait);
    }

    /// Adds an exchange with only the records and error status that apply to this row.
    pub(super) fn add_part(
        &mut self,
        losses: &Losses<'_>,
        exchange: &Exchange,
        records: Records,
        has_error: bool,
        is_intended_wait: bool,
    ) {
        if self.exchanges == 0 {
            self.first = exchange.n;
        }
        self.last = exchange.n;
        self.exchanges += 1;
        self.request_bytes += exchange.request.map_or(0, |message| message.size.into());
        self.response_bytes += exchange.response.map_or(0, |message| message.size.into());
        self.produced += records.produced;
        self.fetched += records.fetched;
        self.unanswered += u64::from(is_unanswered(exchange));
        self.errors += u64::from(has_error);
        self.malformed += u64::from(exchange.problems > 0 && !exchange.has_private_api());
        self.latency.add_exchange(exchange, is_intended_wait);
        self.precisions.add(losses.of_exchange(exchange));
    }

    /// Total size of requests and responses.
    pub(crate) fn bytes(&self) -> u64 {
        self.request_bytes + self.response_bytes
    }
}

/// Whether the response has an error code.
pub(super) fn has_error(index: &Index, exchange: &Exchange) -> bool {
    !index.errors(exchange).is_empty()
}

/// The error codes of a response, except those that are steps of negotiating versions or of joining
/// a group.
pub(crate) fn failures(index: &Index, exchange: &Exchange) -> impl Iterator<Item = i16> {
    index
        .errors(exchange)
        .iter()
        .copied()
        .filter(|&code| ErrorClass::of(exchange.api_key(), code) != ErrorClass::StartUp)
}
