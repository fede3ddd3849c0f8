//! Counts the errors of a client, and notes how soon it retried and whether that healed them.

use std::collections::BTreeMap;

use super::median;
use crate::analysis::history::{ErrorFate, History, is_retried};
use crate::analysis::stats::tally::failures;
use crate::protocol::schema::{ApiKey, error_codes::*};
use crate::source::session::Exchange;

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
}

impl ErrorLog {
    /// Adds an exchange. They must be in time order.
    pub(super) fn add(&mut self, history: &History<'_>, exchange: &Exchange) {
        let api = exchange.api_key();
        let retried =
            self.unretried.extract_if(.., |&(failed, code), _| retry_api(failed, code) == api);
        for (error, failed) in retried {
            let delay = exchange.time().saturating_sub(failed).max(0);
            self.counts.entry(error).and_modify(|errors| errors.delays.push(delay));
        }
        let Some(response) = &exchange.response else {
            return;
        };
        for code in failures(history.index, exchange) {
            let errors = self.counts.entry((api, code)).or_insert_with(|| ErrorCount {
                exchanges: Vec::new(),
                first: response.time,
                is_healed: true,
                is_routine: false,
                delays: Vec::new(),
            });
            errors.exchanges.push(exchange.n);
            errors.is_healed &= api == ApiKey::PRODUCE
                || is_retried(code)
                    && history.error_fates().get(exchange.n, code) == ErrorFate::Healed;
            self.unretried.entry((api, code)).or_insert(response.time);
        }
    }

    /// `is_produce_healed` judges an error code of Produce, where the same records must succeed.
    pub(super) fn finish(mut self, is_produce_healed: impl Fn(i16) -> bool) -> ErrorCounts {
        for (&(api, code), errors) in &mut self.counts {
            errors.is_healed &= api != ApiKey::PRODUCE || is_produce_healed(code);
        }
        self.counts
    }
}
