//! Finds problems in a capture or log segment: operational incidents, malformed messages, unmatched
//! requests and responses, and capture defects.
//!
//! Every [`Finding`] refers to an exchange, connection, batch or input, and one that may be an
//! artefact of uncaptured data says so. Strings from the wire are not escaped. The caller prints
//! the findings and decides which severity is a failure.

mod answers;
mod capture_loss;
mod client;
mod cluster;
mod collector;
mod connections;
mod coverage;
mod deadlines;
mod evidence;
pub(crate) mod excerpt;
mod exchanges;
mod explanation;
mod findings;
mod incidents;
mod index_file;
mod messages;
mod notes;
mod outline;
mod problems;
mod proxied;
pub(crate) mod redacted;
mod redacted_text;
mod removed_versions;
mod report;
mod routine;
mod segment;
mod senders;
pub(crate) mod timeline;
mod tolerated;
mod unknown_apis;
mod verdicts;
mod version_refusals;
mod who;

#[cfg(test)]
#[cfg(unix)]
mod tests;

pub(crate) use client::{ClientUsage, RemovedVersions};
pub(crate) use cluster::ClusterSummary;
pub(crate) use coverage::Coverage;
pub(crate) use evidence::{Evidence, Place, Places, Pointer, SegmentRef, places};
pub(crate) use explanation::Explanation;
pub(crate) use findings::{Extent, Kind};
pub(crate) use findings::{Finding, Occurrence};
pub(crate) use incidents::{Circumstance, Incident, Scope, list};
pub(crate) use index_file::check_index_file;
pub(crate) use redacted::{Differences, check_redacted, kinds, redact_capture};
pub(crate) use redacted_text::redact_text;
pub(crate) use report::{Entry, QUIET, Root, routine_summary};

pub(crate) use segment::check_logs;
pub(crate) use verdicts::verdicts;
pub(crate) use who::Who;

pub(crate) use crate::protocol::event::Severity;

use std::thread;

use parking_lot::Mutex;

use crate::analysis::history::{
    ExchangeFilter, History, endings::Endings, focus::Focus, periods::Period,
};
use crate::parallel;
use crate::source::session::{Exchange, Index, Session};

/// Options for [`check`].
#[derive(Clone, Copy, Debug)]
pub(crate) struct Options {
    /// How many occurrences of each finding are kept.
    pub extent: Extent,
    /// Nanoseconds until its last byte at which a response is reported as slow; `None` disables the
    /// check.
    pub slow: Option<i64>,
}

/// Checks the exchanges that `keep` selects, their connections and the capture itself. Returns the
/// incidents and findings, most severe first, with symptoms under their cause.
pub(crate) fn check(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    options: Options,
) -> Vec<Entry> {
    check_with_history(
        session,
        index,
        &Endings::of(session, index),
        keep,
        &Focus::default(),
        options,
    )
    .0
}

/// Like [`check`], but also returns the history that the detectors have built.
/// `focus` is that of the filter behind `keep`.
pub(crate) fn check_with_history<'a>(
    session: &'a Session,
    index: &'a Index,
    endings: &'a Endings<'a>,
    keep: ExchangeFilter<'_>,
    focus: &Focus<'_>,
    options: Options,
) -> (Vec<Entry>, History<'a>) {
    check_beside(session, index, endings, keep, focus, options, |_| {})
}

/// Like [`check_with_history`], but also calls `beside` with the history while the detectors run.
/// The slowest of them leave a core idle.
pub(crate) fn check_beside<'a>(
    session: &'a Session,
    index: &'a Index,
    endings: &'a Endings<'a>,
    keep: ExchangeFilter<'_>,
    focus: &Focus<'_>,
    options: Options,
    beside: impl FnOnce(&History<'a>) + Send,
) -> (Vec<Entry>, History<'a>) {
    let mut findings = collector::Findings::new(options.extent);
    let beside = Mutex::new(Some(beside));
    let beside = |history: &History<'a>| {
        let beside = beside.lock().take();
        if let Some(beside) = beside {
            beside(history);
        }
    };
    // The detectors and the check for malformed messages run in parallel: each decodes most of the
    // capture, and neither needs the other's result.
    let (detected, history) = thread::scope(|scope| {
        let detection =
            parallel::spawn(scope, || incidents::detect(session, index, endings, beside));
        let keep = without_copies(session, index, keep);
        messages::check(session, index, &keep, &mut findings);
        answers::check(session, index, &keep, &mut findings);
        detection()
    });
    let incidents = incidents::rank(detected, &history, keep, focus);
    findings.set_incidents(incidents::Causes::of(&incidents));
    findings.set_routine(routine::by_exchange(&history));
    collect(&history, keep, focus, options.slow, &mut findings);
    let mut entries = report::merge(incidents, findings.finish_with_causes());
    capture_loss::merge(&mut entries, options.extent);
    report::add_nearby_errors(&mut entries, &history);
    senders::complete(&mut entries, session, index);
    if index.exchanges().all(|exchange| keep(&exchange)) {
        report::number(&mut entries);
    }
    (entries, history)
}

/// Runs the checks whose findings can be symptoms of a malformed message or an incident.
fn collect(
    history: &History<'_>,
    keep: ExchangeFilter<'_>,
    focus: &Focus<'_>,
    slow: Option<i64>,
    findings: &mut collector::Findings,
) {
    let History { session, index, .. } = *history;
    messages::check_completeness(index, keep, findings);
    version_refusals::check(index, keep, findings);
    coverage::check(session, index, findings);
    let is_in_window = |n| {
        let tcp = history.endings.connection(n).filter(|it| it.is_finished()).map(|it| it.tcp);
        tcp.is_none_or(|tcp| focus.is_in_window(Period::new(tcp.start, tcp.end)))
    };
    notes::check(history, keep, &is_in_window, findings);
    notes::check_relays(session, index, keep, findings);
    connections::check(index, &is_in_window, findings);
    proxied::check(index, findings);
    let keep = &without_copies(session, index, keep);
    // A refused version explains the unanswered request, so it is added first.
    removed_versions::check(session, index, keep, findings);
    exchanges::check(history, keep, &incidents::errors_of_others(history, focus), slow, findings);
}

/// Like `keep`, but rejects a relay's copy if its original is selected and has the same faults.
fn without_copies<'k>(
    session: &Session,
    index: &'k Index,
    keep: ExchangeFilter<'k>,
) -> impl Fn(&Exchange) -> bool + use<'k> {
    let relays = session.relays(index);
    move |exchange| {
        keep(exchange) && !relays.equivalent(index, exchange).is_some_and(|it| keep(&it))
    }
}
