//! Decides whether the write that followed a run of failures was its retry: only the same records are.

use super::runs::{MAX_BACKOFF, Run, RunEnd, span};
use crate::analysis::history::{
    Absence, ErrorClass, History, defaults::REQUEST_TIMEOUT, offsets::ClientKey, periods::Period,
};
use crate::protocol::schema::ApiKey;
use crate::source::session::Exchange;

/// Corrects the end of each run of writes whose records were not all acknowledged afterwards.
pub(super) fn verify(history: &History<'_>, runs: &mut [Run]) {
    let index = history.index;
    let last_exchange = |run: &Run| index.exchange(run.failures.last()?.n as usize);
    let runs = runs.iter_mut().filter(|run| needs_proof(run));
    for (last, run) in runs.filter_map(|run| Some((last_exchange(run)?, run))) {
        let Some(ledger) = history.writes().of_client(ClientKey::of(index, &last)) else {
            continue;
        };
        let served = &history.reach().served;
        let success = run.next_success.and_then(|n| index.exchange(n as usize));
        let may_have_been_away = served.may_hide_other_paths(history, last.connection)
            && success.is_some_and(|it| it.time().saturating_sub(last.time()) >= MAX_BACKOFF);
        let ends = run.failures.iter().map(|failure| {
            let around =
                Period::new(failure.sent, failure.answered.saturating_add(REQUEST_TIMEOUT));
            let may_have_moved = failure.class.follows_move()
                && (may_have_been_away || !served.has_all_brokers())
                || served.lacks_brokers()
                    && history.brokers().has_change(history.topology.cluster_of(&last), around);
            match ledger.refusal(failure.n, &run.target) {
                Some(refusal) if refusal.is_last && !may_have_moved => RunEnd::Abandoned,
                None if !ledger.is_incomparable(failure.n) => RunEnd::Succeeded,
                _ => RunEnd::Undecided,
            }
        });
        run.end = ends.max().unwrap_or(run.end);
        if run.end == RunEnd::Abandoned
            && (ledger.has_cut_requests || may_hide_retry(history, run, &last))
        {
            run.end = RunEnd::Undecided;
        }
    }
}

/// Most transactions begin with a brief run. Their sequence numbers let no other batch overtake it.
fn needs_proof(run: &Run) -> bool {
    let is_step = run.failures.first().is_some_and(|first| first.class == ErrorClass::Step);
    run.end == RunEnd::Succeeded
        && !run.is_copy
        && run.failures.iter().all(|failure| failure.api == ApiKey::PRODUCE)
        && !(is_step && span(&run.failures) < MAX_BACKOFF)
}

fn may_hide_retry(history: &History<'_>, run: &Run, last: &Exchange) -> bool {
    let start = run.failures.first().map_or(0, |first| first.sent);
    let period = Period::new(start, last.time().saturating_add(MAX_BACKOFF));
    let client = history.index.connection(last.connection).map(|it| it.client.addr);
    history.index.times().is_none_or(|(_, end)| end.saturating_sub(start) < MAX_BACKOFF)
        || history.capture_gaps().hides(&Absence { period, client, server: None })
}
