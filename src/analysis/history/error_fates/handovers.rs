//! Decides which failures a handover accounts for. Their outcome decides how long they may last.

use std::collections::BTreeMap;

use super::runs::{Excuse, Failure, MAX_BACKOFF, MAX_GAP, Run, RunEnd, outlast};
use crate::analysis::history::{
    Absence, ErrorClass, History, brokers::MIN_FAILOVER, offsets::ClientKey, periods::Period,
    retries::Resolution,
};
use crate::protocol::schema::{ApiKey, Direction, error_codes::*};

/// Marks the brief runs with which leaders and coordinators move. `runs` are in time order.
pub(super) fn mark_routine(history: &History<'_>, runs: &mut [Run]) {
    let mut by_operation: BTreeMap<_, Vec<&mut Run>> = BTreeMap::new();
    for run in runs.iter_mut().filter(|run| follows_handover(history, run)) {
        if let Some(first) =
            run.failures.first().and_then(|it| history.index.exchange(it.n as usize))
        {
            let sender = (ClientKey::of(history.index, &first), run.is_copy);
            let operation = (first.api_key(), run.target.clone(), run.owner.clone());
            by_operation.entry((sender, operation)).or_default().push(run);
        }
    }
    for series in
        by_operation.values_mut().flat_map(|runs| runs.chunk_by_mut(|a, b| relapses(a, b)))
    {
        let failures = Vec::from_iter(series.iter().flat_map(|run| &run.failures).copied());
        let is_brief = outcome(history, series).is_some_and(|it| !outlast(&failures, it));
        series.iter_mut().for_each(|run| run.excuse = is_brief.then_some(Excuse::Handover));
    }
}

/// Whether the success between two runs was no recovery, as when a consumer gets a partition's first
/// offset but never its last. The success of a write is proven by its records, unless it was cut off.
fn relapses(earlier: &Run, later: &Run) -> bool {
    earlier.failures.last().zip(later.failures.first()).is_some_and(|(last, next)| {
        (last.api != ApiKey::PRODUCE || earlier.may_have_succeeded)
            && next.sent.saturating_sub(last.sent) <= MAX_GAP
    })
}

/// What became of a `series` of runs. Silence is no recovery if a retry would have been captured.
fn outcome(history: &History<'_>, series: &[&mut Run]) -> Option<Resolution> {
    let run = series.last()?;
    let last = run.failures.last()?;
    let (_, capture_end) = history.index.times()?;
    let silence = capture_end.saturating_sub(last.answered);
    let connection = history.index.exchange(last.n as usize)?.connection;
    let client = history.index.connection(connection).map(|it| it.client.addr);
    let period = Period::new(last.answered, last.answered.saturating_add(MAX_BACKOFF));
    let served = &history.reach().served;
    let still_relapses = series.len() > 1 && silence <= MAX_GAP;
    Some(if run.end < RunEnd::WithCapture && !still_relapses {
        Resolution::Resolved
    } else if silence < MAX_BACKOFF {
        Resolution::AwaitingFailover
    } else if !served.has_all_brokers()
        || history.capture_gaps().hides(&Absence { period, client, server: None })
    {
        if last.sends_elsewhere() { Resolution::Resolved } else { Resolution::AwaitingFailover }
    } else if last.api == ApiKey::PRODUCE && !served.may_hide_other_paths(history, connection) {
        Resolution::Unresolved
    } else {
        Resolution::AwaitingFailover
    })
}

/// Whether a run has only the errors with which leaders and coordinators move, at a time when they did
/// so on purpose.
fn follows_handover(history: &History<'_>, run: &Run) -> bool {
    let follows_move =
        |it: &Failure| it.class.follows_move() || it.code == FETCH_SESSION_ID_NOT_FOUND;
    // The batches in flight behind a refused one are out of order.
    let is_side_effect = |it: &Failure| {
        it.class.is_protocol_step()
            || matches!(it.code, OUT_OF_ORDER_SEQUENCE_NUMBER | OPERATION_NOT_ATTEMPTED)
    };
    let Some(first) = run.failures.iter().find(|it| follows_move(it)) else {
        return false;
    };
    if run.end >= RunEnd::Abandoned
        || !run.failures.iter().all(|it| follows_move(it) || is_side_effect(it))
    {
        return false;
    }
    let exchange = history.index.exchange(first.n as usize);
    let cluster = exchange.map_or(0, |exchange| history.topology.cluster_of(&exchange));
    // Outside a restart, a client that is sent elsewhere again and again may be at fault.
    let redirects =
        Vec::from_iter(run.failures.iter().copied().filter(|it| it.class == ErrorClass::Redirect));
    let brokers = history.brokers();
    // A Metadata response that was cut short does not show whether a move was planned.
    let around = Period::new(first.answered - MIN_FAILOVER, first.answered + MIN_FAILOVER);
    let may_be_handing_over = || {
        brokers.has_change(cluster, around)
            && history.cut_messages().has((ApiKey::METADATA, Direction::Response), None, around)
    };
    brokers.is_restarting(cluster, first.answered)
        || (brokers.is_handing_over(cluster, first.answered) || may_be_handing_over())
            && (run.end == RunEnd::Succeeded || !outlast(&redirects, Resolution::Unresolved))
}
