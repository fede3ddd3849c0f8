//! Corrects what single exchanges suggest with what the whole capture shows.

use foldhash::HashSet;

use super::{
    Entry, Extent, Kind, Root, Severity,
    deadlines::Deadlines,
    routine::{self, Routine},
};
use crate::analysis::history::{History, waits::MIN_OVERDUE};
use crate::analysis::trouble::{OVERDUE, Standing, Verdicts};

/// The verdicts on a capture, given all its `entries`.
pub(crate) fn verdicts(history: &History<'_>, entries: &[Entry]) -> Verdicts {
    let History { session, index, endings, .. } = *history;
    let end = history.examined_period().map_or(i64::MIN, |period| period.end);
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
                || history.error_fates().is_lasting_lookup(exchange.n)
                || codes.any(|&code| !history.error_fates().is_harmless(exchange, code)))
    });
    let mut failed = HashSet::from_iter(failed.map(|exchange| exchange.n));
    let mut harmless = routine_failures(history, entries);
    harmless.retain(|n| !failed.contains(n));
    let evidence = cited(entries);
    // A fault is flagged once: on the client's leg of a relay.
    let relays = session.relays(index);
    let copies = relays.copy_numbers().into_values().filter_map(|n| index.exchange(n as usize));
    for copy in copies.filter(|copy| !evidence.contains(&copy.n)) {
        if Standing::of(session, index, &copy) > Standing::Sound
            && relays.equivalent(index, &copy).is_some()
        {
            failed.remove(&copy.n);
            harmless.insert(copy.n);
        }
    }
    Verdicts { harmless, failed, evidence }
}

/// The exchanges whose failure is routine, unless it is part of something that is reported.
fn routine_failures(history: &History<'_>, entries: &[Entry]) -> HashSet<u32> {
    let listed_by = |is_wanted: fn(&Entry) -> bool| {
        let wanted = entries.iter().filter(|entry| is_wanted(entry));
        let evidence = wanted.flat_map(|entry| entry.listed_evidence(Extent::All));
        HashSet::from_iter(evidence.filter_map(|piece| piece.n))
    };
    let of_alarms = listed_by(|entry| entry.severity() > Severity::Note);
    let reported = listed_by(|entry| !entry.is_routine());
    let is_harmless = |&(n, reason): &(u32, Routine)| {
        history.index.exchange(n as usize).is_some_and(|exchange| match reason {
            Routine::Restart | Routine::Handover => {
                exchange.problems == 0 && !of_alarms.contains(&n)
            }
            Routine::StartUp | Routine::Healed => {
                exchange.has_only_error_codes() && !reported.contains(&n)
            }
            // The exchange itself shows these, and a gap leaves it incomplete.
            Routine::CaptureEdge
            | Routine::CancelledLookup
            | Routine::CancelledPoll
            | Routine::CaptureLoss => false,
        })
    };
    routine::by_exchange(history).into_iter().filter(is_harmless).map(|(n, _)| n).collect()
}

/// Every request of an old client has a removed version, and succeeds. The first stand for all.
const MAX_OLD_REQUESTS: usize = 5;

/// The numbers of the exchanges that are evidence of a warning or an error.
fn cited(entries: &[Entry]) -> HashSet<u32> {
    let alarms = entries.iter().filter(|entry| entry.severity() > Severity::Note);
    let evidence = alarms.flat_map(|entry| {
        let is_old = matches!(&entry.root, Root::Finding(it) if it.kind == Kind::RemovedVersion);
        entry.evidence().iter().take(if is_old { MAX_OLD_REQUESTS } else { usize::MAX })
    });
    evidence.filter_map(|piece| piece.n).collect()
}
