//! Follows each client's attempts at an operation, and judges how they end.

use std::collections::BTreeMap;

use foldhash::HashMap;

use super::operations::{fallback, is_failure, is_fatal, is_redirect};
use crate::analysis::check::incidents::traffic::{ClientKey, Traffic};
use crate::analysis::history::{
    defaults::{AUTO_COMMIT_INTERVAL, RETRY_BACKOFF_MAX},
    retries::{Resolution, outlasts_retries},
};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;
use crate::source::session::Exchange;

/// Between successes, a failure continues a run within twice `retry.backoff.max.ms`.
const MAX_GAP: i64 = 2 * RETRY_BACKOFF_MAX;

/// A client that is silent for twice `auto.commit.interval.ms`, its slowest periodic request, may
/// have succeeded at a broker that was not captured.
const MAX_SILENCE: i64 = 2 * AUTO_COMMIT_INTERVAL;

/// A client has given up after a fatal error if the capture goes on for this long without a retry.
pub(super) const MIN_FINAL_SILENCE: i64 = Resolution::Unresolved.min_duration();

/// The failures of one client with one API and code.
pub(super) struct Run {
    pub(super) cluster: usize,
    pub(super) code: ErrorCode,
    /// In time order; never empty.
    pub(super) exchanges: Vec<Exchange>,
    /// Whether the client got another result after the last failure.
    has_succeeded: bool,
}

/// Why a run is reported.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Verdict {
    /// The retries failed for a lasting time.
    Unresolved,
    /// A retry succeeded, but late.
    Resolved,
    /// The client took the error as final.
    GaveUp,
}

/// The runs of an API that did harm.
pub(super) fn lasting(traffic: &Traffic<'_>, api: ApiKey) -> Vec<(Run, Verdict)> {
    let mut attempts = Vec::from_iter(traffic.of_api(api));
    if let Some(other) = fallback(api) {
        attempts.extend(traffic.of_api(other));
        attempts.sort_by_key(Exchange::time);
    }
    let end = traffic.index.times().map_or(0, |(_, end)| end);
    let mut lasting = Vec::new();
    let mut finish = |run: Run, is_over: bool| {
        lasting.extend(run.verdict(is_over, end).map(|verdict| (run, verdict)));
    };
    let mut open: HashMap<(usize, ClientKey<'_>), BTreeMap<i16, Run>> = HashMap::default();
    for exchange in attempts.into_iter().filter(|it| it.response.is_some()) {
        let codes = traffic.index.errors(&exchange);
        let is_relevant = match codes {
            [] => !open.is_empty(),
            _ => exchange.api_key() == api,
        };
        if !is_relevant {
            continue;
        }
        let (client, time) = (traffic.client(&exchange), exchange.time());
        let cluster = traffic.history.topology.cluster_of(&exchange);
        let runs = open.entry((cluster, client)).or_default();
        for (_, run) in runs.extract_if(.., |_, run| run.has_ended(time)) {
            finish(run, true);
        }
        runs.values_mut().for_each(|run| run.has_succeeded = true);
        // The client got its answer through another API or version.
        let fell_back = |_: &i16, run: &mut Run| {
            codes.is_empty() && run.exchanges.last().is_some_and(|it| it.api != exchange.api)
        };
        for (_, run) in runs.extract_if(.., fell_back) {
            finish(run, true);
        }
        for &code in codes.iter().filter(|&&code| is_failure(api, code)) {
            let run = runs.entry(code).or_insert(Run {
                cluster,
                code: ErrorCode(code),
                exchanges: Vec::new(),
                has_succeeded: false,
            });
            run.exchanges.push(exchange);
            run.has_succeeded = false;
        }
        if runs.is_empty() {
            open.remove(&(cluster, client));
        }
    }
    for run in open.into_values().flat_map(BTreeMap::into_values) {
        finish(run, false);
    }
    lasting
}

impl Run {
    fn last(&self) -> i64 {
        self.exchanges.last().map_or(0, Exchange::time)
    }

    /// Without a success, the slowest retry continues a run, unless the error sent the client away.
    fn has_ended(&self, time: i64) -> bool {
        let gap = time.saturating_sub(self.last());
        match self.has_succeeded {
            true => gap > MAX_GAP,
            false => gap > MAX_SILENCE && is_redirect(self.code.0),
        }
    }

    /// `is_over` says that the client went on to other attempts.
    fn verdict(&self, is_over: bool, capture_end: i64) -> Option<Verdict> {
        let first = self.exchanges.first()?;
        let silence = capture_end.saturating_sub(self.last());
        let has_recovered = is_over && self.has_succeeded;
        let is_retriable = self.code.is_retriable() == Some(true);
        let may_have_recovered = is_retriable && (is_over || silence > MAX_SILENCE);
        let resolution = if has_recovered || may_have_recovered {
            Resolution::Resolved
        } else if is_retriable {
            Resolution::AwaitingFailover
        } else {
            Resolution::Unresolved
        };
        let duration = self.last().saturating_sub(first.time());
        if outlasts_retries(self.exchanges.iter().map(Exchange::time), duration, resolution) {
            return Some(if has_recovered { Verdict::Resolved } else { Verdict::Unresolved });
        }
        let is_final = !self.has_succeeded && is_fatal(first.api_key(), self.code.0);
        (is_final && silence >= MIN_FINAL_SILENCE).then_some(Verdict::GaveUp)
    }
}
