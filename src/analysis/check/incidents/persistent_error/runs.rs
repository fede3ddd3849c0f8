//! Follows each client's attempts at an operation, and judges how they end.

use std::collections::BTreeMap;

use foldhash::HashMap;

use super::operations::{counts, fallback, group, is_fatal, is_redirect};
use crate::analysis::check::incidents::traffic::{ClientKey, Traffic};
use crate::analysis::history::{
    ErrorFate,
    defaults::{AUTO_COMMIT_INTERVAL, RETRY_BACKOFF_MAX},
    retries::{Resolution, is_transient, outlasts_retries},
};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;
use crate::source::session::Exchange;

/// When failures alternate with successes, they belong to one run if they are at most twice
/// `retry.backoff.max.ms` apart.
const MAX_GAP: i64 = 2 * RETRY_BACKOFF_MAX;

/// A client that is silent for twice `auto.commit.interval.ms`, its slowest periodic request, may
/// have succeeded at a broker that was not captured.
const MAX_SILENCE: i64 = 2 * AUTO_COMMIT_INTERVAL;

/// A client has given up after a fatal error if the capture goes on for this long without a retry.
pub(super) const MIN_FINAL_SILENCE: i64 = Resolution::Unresolved.min_duration();

/// The failures of one client with one API, group and code.
pub(super) struct Run {
    pub(super) cluster: usize,
    pub(super) group: Option<String>,
    pub(super) code: ErrorCode,
    /// The failed exchanges in time order; never empty.
    pub(super) exchanges: Vec<Exchange>,
    /// Whether the operation succeeded after the last failure.
    has_succeeded: bool,
}

/// The unfinished runs of one client, by group and error code.
type OpenRuns = BTreeMap<Option<String>, BTreeMap<i16, Run>>;

/// How a run of failures that is worth reporting ended.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Verdict {
    /// The error outlasted ordinary retries, and the capture shows no recovery.
    Unresolved,
    /// A retry succeeded, but late.
    Resolved,
    /// A retry succeeded within `request.timeout.ms`, but a shorter capture would not show that.
    Brief,
    /// The client took the error as final.
    GaveUp,
}

/// The runs of failed requests of an API that outlasted ordinary retries or made the client give
/// up, in order of their first failure.
pub(super) fn lasting(traffic: &Traffic<'_>, api: ApiKey) -> Vec<(Run, Verdict)> {
    let mut attempts: Vec<_> = traffic.of_api(api).collect();
    if let Some(other) = fallback(api) {
        attempts.extend(traffic.of_api(other));
        attempts.sort_by_key(Exchange::time);
    }
    let end = traffic.index.times().map_or(0, |(_, end)| end);
    let mut lasting = Vec::new();
    let mut finish = |run: Run, is_over: bool| {
        lasting.extend(run.verdict(is_over, end).map(|verdict| (run, verdict)));
    };
    let mut open: HashMap<(usize, ClientKey<'_>), OpenRuns> = HashMap::default();
    for exchange in attempts.into_iter().filter(|exchange| exchange.response.is_some()) {
        let codes = traffic.index.sent_errors(&exchange);
        let is_relevant = match codes {
            [] => !open.is_empty(),
            _ => exchange.api_key() == api,
        };
        if !is_relevant {
            continue;
        }
        let client = traffic.client(&exchange);
        let time = exchange.time();
        let cluster = traffic.history.topology.cluster_of(&exchange);
        if codes.is_empty() && !open.contains_key(&(cluster, client)) {
            continue;
        }
        let group = group(traffic, &exchange);
        let groups = open.entry((cluster, client)).or_default();
        let runs = groups.entry(group.clone()).or_default();
        for (_, run) in runs.extract_if(.., |_, run| run.has_ended(time)) {
            finish(run, true);
        }
        for run in runs.values_mut() {
            let fate = |last: &Exchange| traffic.history.error_fates().get(last.n, run.code.0);
            run.has_succeeded |=
                codes.is_empty() || run.exchanges.last().map(fate) == Some(ErrorFate::Healed);
        }
        // The client got its answer through another API or version.
        let fell_back = |_: &i16, run: &mut Run| {
            codes.is_empty()
                && run.exchanges.last().is_some_and(|failed| failed.api != exchange.api)
        };
        for (_, run) in runs.extract_if(.., fell_back) {
            finish(run, true);
        }
        for &code in codes.iter().filter(|&&code| counts(traffic, &exchange, code)) {
            let run = runs.entry(code).or_insert_with(|| Run {
                cluster,
                group: group.clone(),
                code: ErrorCode(code),
                exchanges: Vec::new(),
                has_succeeded: false,
            });
            run.exchanges.push(exchange);
            run.has_succeeded = false;
        }
        if runs.is_empty() {
            groups.remove(&group);
        }
        if groups.is_empty() {
            open.remove(&(cluster, client));
        }
    }
    for run in open.into_values().flat_map(BTreeMap::into_values).flat_map(BTreeMap::into_values) {
        finish(run, false);
    }
    lasting.sort_by_key(|(run, _)| run.exchanges.first().map(|first| (first.time(), first.n)));
    lasting
}

impl Run {
    /// The time from the first failed request to the last.
    pub(super) fn duration(&self) -> i64 {
        self.exchanges.first().map_or(0, |first| self.last().saturating_sub(first.time()))
    }

    fn last(&self) -> i64 {
        self.exchanges.last().map_or(0, Exchange::time)
    }

    /// Whether a request at `time` is too late to continue this run of failures. Until a request
    /// succeeds, a retry after any pause continues the run, unless the error redirected the client
    /// to another broker.
    fn has_ended(&self, time: i64) -> bool {
        let gap = time.saturating_sub(self.last());
        if self.has_succeeded {
            gap > MAX_GAP
        } else {
            gap > MAX_SILENCE && is_redirect(self.code.0)
        }
    }

    /// Judges a run of failures; `None` if it is harmless. `is_over` means that a later request of
    /// the client ended the run, rather than the end of the capture.
    fn verdict(&self, is_over: bool, capture_end: i64) -> Option<Verdict> {
        let first = self.exchanges.first()?;
        let silence = capture_end.saturating_sub(self.last());
        let has_recovered = is_over && self.has_succeeded;
        let is_retriable = is_transient(self.code.0);
        let may_have_recovered = is_retriable && (is_over || silence > MAX_SILENCE);
        let unresolved =
            if is_retriable { Resolution::AwaitingFailover } else { Resolution::Unresolved };
        let resolution =
            if has_recovered || may_have_recovered { Resolution::Resolved } else { unresolved };
        let outlasts = |resolution| {
            outlasts_retries(self.exchanges.iter().map(Exchange::time), self.duration(), resolution)
        };
        if outlasts(resolution) {
            return Some(if has_recovered { Verdict::Resolved } else { Verdict::Unresolved });
        }
        if has_recovered && outlasts(unresolved) {
            return Some(Verdict::Brief);
        }
        let is_final = !self.has_succeeded && is_fatal(first.api_key(), self.code.0);
        (is_final && silence >= MIN_FINAL_SILENCE).then_some(Verdict::GaveUp)
    }
}
