//! Corrects what single exchanges suggest with what the whole capture shows.

use foldhash::HashSet;

use super::{
    Entry, Extent, Kind, Root, Severity, coverage::examined_period, deadlines::Deadlines,
    routine::is_part_of_handover,
};
use crate::analysis::history::{History, waits::MIN_OVERDUE};
use crate::analysis::trouble::{OVERDUE, Standing, Verdicts};

/// The verdicts on a capture, given all its `entries`.
pub(crate) fn verdicts(history: &History<'_>, entries: &[Entry]) -> Verdicts {
    let History { session, index, endings, .. } = *history;
    let end = examined_period(history).map_or(i64::MIN, |period| period.end);
    let mut deadlines = Deadlines::default();
    let failed = index.exchanges().filter(|exchange| {
        let due = deadlines.advance(session, index, exchange);
        let is_overdue =
            |due| match endings.connection(exchange.connection).and_then(|it| it.client_close()) {
                Some(closed) => closed.saturating_sub(due) >= OVERDUE,
                None => end.saturating_sub(due) >= MIN_OVERDUE,
            };
        let mut codes = index.errors(exchange).iter();
        Standing::of(session, index, exchange) == Standing::Harmless
            && (due.is_some_and(is_overdue)
                || codes.any(|&code| !history.error_fates().is_harmless(exchange, code)))
    });
    let failed = HashSet::from_iter(failed.map(|exchange| exchange.n));
    let alarms = entries.iter().filter(|entry| entry.severity() > Severity::Note);
    let symptoms = alarms.flat_map(|entry| entry.listed_evidence(Extent::All));
    let symptoms = HashSet::from_iter(symptoms.filter_map(|piece| piece.n));
    let harmless =
        index.exchanges().filter(|it| it.problems == 0 && is_part_of_handover(history, it));
    let harmless = harmless.map(|it| it.n).filter(|n| !failed.contains(n) && !symptoms.contains(n));
    Verdicts { harmless: harmless.collect(), failed, evidence: cited(entries) }
}

/// Every request of an old client has a removed version, and succeeds. The first stand for all.
const MAX_OLD_REQUESTS: usize = 5;

/// The numbers of the exchanges that are evidence of a warning or an error.
pub(crate) fn cited(entries: &[Entry]) -> HashSet<u32> {
    let alarms = entries.iter().filter(|entry| entry.severity() > Severity::Note);
    let evidence = alarms.flat_map(|entry| {
        let is_old = matches!(&entry.root, Root::Finding(it) if it.kind == Kind::RemovedVersion);
        entry.evidence().iter().take(if is_old { MAX_OLD_REQUESTS } else { usize::MAX })
    });
    evidence.filter_map(|piece| piece.n).collect()
}
