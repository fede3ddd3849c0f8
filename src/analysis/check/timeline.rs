//! Places the findings on the timeline of their capture.

use super::{Entry, Options, Root, Scope, check_with_history};
use crate::analysis::history::{
    ExchangeFilter,
    endings::Endings,
    periods::{Period, Periods},
};
use crate::analysis::stats::timeline::{Span, Timeline};
use crate::source::session::{Index, Session};

/// Checks a capture, and builds its timeline from the same history.
pub(crate) fn check_with_timeline(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    options: Options,
) -> (Vec<Entry>, Option<Timeline>) {
    let endings = Endings::of(session, index);
    let (entries, history) = check_with_history(session, index, &endings, keep, options);
    let timeline = Timeline::of(&history, keep, spans(&entries));
    (entries, timeline)
}

/// The timeline's span for each finding, in the order of the findings.
pub(crate) fn spans(entries: &[Entry]) -> Vec<Span> {
    let span = |entry: &Entry| {
        let scope = match &entry.root {
            Root::Incident(incident) => &incident.scope,
            Root::Finding(_) => &Scope::default(),
        };
        let periods = Periods::from_iter(periods(entry));
        Span {
            severity: entry.severity(),
            kind: entry.kind(),
            subject: entry.subject().to_owned(),
            periods: periods.within(Period::ALWAYS).collect(),
            groups: scope.groups.clone(),
            brokers: scope.brokers.clone(),
        }
    };
    entries.iter().map(span).collect()
}

/// The periods of an incident, or the instants at which any other finding occurred.
fn periods(entry: &Entry) -> Vec<Period> {
    match &entry.root {
        Root::Incident(_) => entry.periods(),
        Root::Finding(_) => {
            let times = entry.evidence().iter().filter_map(|evidence| evidence.time);
            times.map(Period::at).collect()
        }
    }
}
