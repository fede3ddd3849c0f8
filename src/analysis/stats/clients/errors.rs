//! Counts the errors of a client, and decides whether its retries healed them.
//!
//! An error is healed when a later request succeeds for the same partitions or, if the error is not
//! that of a partition, for the same topics. `writes` decides this for Produce.

use std::collections::BTreeMap;

use foldhash::HashMap;

use super::median;
use crate::analysis::history::retries::Resolution;
use crate::analysis::stats::tally::failures;
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{ApiKey, Direction, error_codes::*};
use crate::source::session::{Exchange, Index, Partition, PartitionReader};

/// By API and error code.
pub(crate) type ErrorCounts = BTreeMap<(ApiKey, i16), ErrorCount>;

/// The responses of one API with one error code.
pub(crate) struct ErrorCount {
    pub(super) exchanges: Vec<u32>,
    pub(crate) first: i64,
    /// Whether a retry succeeded after each of them.
    pub(crate) is_healed: bool,
    /// Whether the report's [`Recovery`](super::Recovery) stands for them.
    pub(crate) is_routine: bool,
    /// The nanoseconds from each response to the client's next request of the [`retry_api`].
    delays: Vec<i64>,
}

impl ErrorCount {
    pub(crate) fn count(&self) -> u64 {
        self.exchanges.len() as u64
    }

    /// The median time until the client's next request of the [`retry_api`].
    pub(crate) fn delay(&self) -> Option<i64> {
        median(self.delays.clone())
    }
}

/// The request with which a client reacts to an error. A member rejoins a group that rebalances.
pub(crate) fn retry_api(api: ApiKey, code: i16) -> ApiKey {
    match (api, code) {
        (ApiKey::HEARTBEAT | ApiKey::SYNC_GROUP, REBALANCE_IN_PROGRESS) => ApiKey::JOIN_GROUP,
        _ => api,
    }
}

#[derive(Default)]
pub(super) struct ErrorLog {
    counts: ErrorCounts,
    /// The time of each error that no request of its [`retry_api`] has followed yet.
    unretried: BTreeMap<(ApiKey, i16), i64>,
    /// What each error still affects, and since when. No map is empty.
    unhealed: BTreeMap<(ApiKey, i16), HashMap<Target, i64>>,
}

#[derive(PartialEq, Eq, Hash)]
enum Target {
    Partition(Partition),
    Topic(String),
    Request,
}

impl ErrorLog {
    /// Adds an exchange. They must be in time order.
    pub(super) fn add(
        &mut self,
        index: &Index,
        reader: &mut PartitionReader<'_>,
        exchange: &Exchange,
    ) {
        let api = exchange.api_key();
        if !self.unretried.is_empty() || !self.unhealed.is_empty() {
            self.add_retry(index, reader, exchange);
        }
        let Some(response) = &exchange.response else {
            return;
        };
        for code in failures(index, exchange) {
            let errors = self.counts.entry((api, code)).or_insert_with(|| ErrorCount {
                exchanges: Vec::new(),
                first: response.time,
                is_healed: api == ApiKey::PRODUCE || is_transient(code),
                is_routine: false,
                delays: Vec::new(),
            });
            errors.exchanges.push(exchange.n);
            self.unretried.entry((api, code)).or_insert(response.time);
            if errors.is_healed && api != ApiKey::PRODUCE {
                let unhealed = self.unhealed.entry((api, code)).or_default();
                for target in failed_targets(index, reader, exchange, code) {
                    unhealed.entry(target).or_insert(response.time);
                }
            }
        }
    }

    fn add_retry(&mut self, index: &Index, reader: &mut PartitionReader<'_>, retry: &Exchange) {
        let time = retry.time();
        let is_retry = |&(api, code): &(ApiKey, i16)| retry_api(api, code) == retry.api_key();
        self.unretried.retain(|error, failed| {
            if let Some(errors) = self.counts.get_mut(error).filter(|_| is_retry(error)) {
                errors.delays.push(time.saturating_sub(*failed).max(0));
            }
            !is_retry(error)
        });
        self.unhealed.retain(|error, targets| {
            // A member that leaves has no need to rejoin.
            if retry.api_key() == ApiKey::LEAVE_GROUP && error.1 == REBALANCE_IN_PROGRESS {
                targets.remove(&Target::Request);
            } else if is_retry(error) {
                let oldest = targets.values().copied().min().unwrap_or(time);
                if time.saturating_sub(oldest) >= Resolution::Resolved.min_duration() {
                    self.counts.entry(*error).and_modify(|errors| errors.is_healed = false);
                    return false;
                }
                for target in served_targets(index, reader, retry) {
                    targets.remove(&target);
                }
            }
            !targets.is_empty()
        });
    }

    /// `is_produce_healed` judges an error code of Produce.
    pub(super) fn finish(mut self, is_produce_healed: impl Fn(i16) -> bool) -> ErrorCounts {
        for (error @ &(api, code), errors) in &mut self.counts {
            errors.is_healed &= match api {
                ApiKey::PRODUCE => is_produce_healed(code),
                _ => !self.unhealed.contains_key(error),
            };
        }
        self.counts
    }
}

/// Whether clients retry after an error.
pub(crate) fn is_transient(code: i16) -> bool {
    ErrorCode(code).is_retriable() == Some(true)
        || matches!(code, REBALANCE_IN_PROGRESS | CONCURRENT_TRANSACTIONS)
}

fn failed_targets(
    index: &Index,
    reader: &mut PartitionReader<'_>,
    exchange: &Exchange,
    code: i16,
) -> Vec<Target> {
    let rows = reader.read(exchange, Direction::Response).rows.iter();
    let failed = rows.filter(|row| row.error == Some(code));
    let mut targets: Vec<_> = failed.map(|row| Target::Partition(row.partition)).collect();
    if targets.is_empty() {
        targets.push(Target::Request);
        if retry_api(exchange.api_key(), code) == exchange.api_key() {
            targets.extend(topics(index, exchange));
        }
    }
    targets
}

fn served_targets(
    index: &Index,
    reader: &mut PartitionReader<'_>,
    exchange: &Exchange,
) -> Vec<Target> {
    let rows = reader.read(exchange, Direction::Response).rows.iter();
    let served = rows.filter(|row| row.error == Some(NONE));
    let mut targets: Vec<_> = served.map(|row| Target::Partition(row.partition)).collect();
    if exchange.is_accepted() {
        targets.push(Target::Request);
        targets.extend(topics(index, exchange));
    }
    targets
}

fn topics(index: &Index, exchange: &Exchange) -> Vec<Target> {
    index.topics(exchange).map(|topic| Target::Topic(topic.to_owned())).collect()
}
