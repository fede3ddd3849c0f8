//! Finds the cluster events, and the findings of `check` that only one side has.

use std::collections::BTreeSet;

use foldhash::HashSet;

use super::{
    change::{Change, Stage, What, When},
    generated_ids::ClientNames,
    side::{Side, is_one_capture},
};
use crate::analysis::check::{Entry, Evidence, Incident, Root, Severity, Who};
use crate::analysis::history::{brokers::BrokerState, periods::Period};
use crate::protocol::event::{SECOND, Text};

/// What begins or ends this close to the time of the comparison may be the cause of the other changes.
const MAX_ONSET: i64 = 10 * SECOND;

/// An incident begins with the last sign of health, such as a heartbeat, which can be this long before
/// the time of its cause.
const MAX_LEAD: i64 = 5 * SECOND;

/// A finding that was active in the period of a side.
struct Warning<'e> {
    entry: &'e Entry,
    severity: Severity,
    kind: &'static str,
    subject: Text,
    summary: &'e str,
    /// The names in its subject, or else its brokers. A subject lists only a few, and only the addresses
    /// that its capture shows.
    about: BTreeSet<String>,
    /// From its first to its last activity on this side.
    period: Period,
    /// How long before that it may have begun unseen.
    lead: i64,
    /// Whether it was also active outside the period of the side.
    is_wider: bool,
    who: &'e Who,
    evidence: &'e [Evidence],
}

/// The stage of something that began at `time` on the side after, or ended then on the side before.
/// Two captures have no time between them.
pub(super) fn stage(sides: &[Side<'_>; 2], side: When, time: i64) -> Stage {
    let at = When::After.of(sides).period.start;
    let distance = side.pick([at.saturating_sub(time), time.saturating_sub(at)]);
    if distance <= MAX_ONSET || !is_one_capture(sides) { Stage::Onset } else { Stage::Later }
}

/// The restarts and outages of brokers. One that reaches into both sides belongs to the later, unless
/// it began long before the time and was mostly over by then.
pub(super) fn events(sides: [Side<'_>; 2]) -> Vec<Change> {
    let mut changes = Vec::new();
    for side in [When::After, When::Before] {
        for event in &side.of(&sides).known.events {
            // A broker that Metadata lacks from the start has changed only if it comes.
            let states =
                event.states.iter().filter(|it| event.has_left || *it.0 >= BrokerState::Back);
            let times_in = |side: When| {
                let period = side.of(&sides).period;
                states.clone().map(|(_, &time)| time).filter(move |&time| period.contains(time))
            };
            let at = When::After.of(&sides).period.start;
            let start = event.states.values().copied().min().unwrap_or(at);
            let back = event.states.get(&BrokerState::Back).copied();
            let is_ending = event.has_left
                && at.saturating_sub(start) > MAX_ONSET
                && back.is_some_and(|back| back.saturating_sub(at) < at.saturating_sub(start));
            let is_shared = is_one_capture(&sides) && times_in(When::After).next().is_some();
            let time = match side {
                When::After if is_shared && is_ending => None,
                When::After => times_in(side).min(),
                When::Before if is_shared => back.filter(|_| is_ending),
                When::Before => times_in(side).max(),
            };
            changes.extend(time.map(|time| {
                let what = What::Event { side, event: event.clone() };
                Change { time: Some(time), ..Change::new(stage(&sides, side, time), what) }
            }));
        }
    }
    changes
}

/// The new findings first, each with its entry. A cause stands for its symptoms.
pub(super) fn findings<'e>(
    sides: [Side<'e>; 2],
    names: &ClientNames<'_>,
) -> Vec<(Change, &'e Entry)> {
    let active = sides.map(|Side { known, period, .. }| {
        Vec::from_iter(known.entries.iter().map(|entry| active(entry, period, names)))
    });
    let mut changes = Vec::new();
    for side in [When::After, When::Before] {
        let others = side.other().of(&active).iter().flatten();
        let others = HashSet::from_iter(others.flat_map(Warning::keys));
        let is_own = |warning: &&Warning<'_>| !warning.keys().any(|key| others.contains(&key));
        // A symptom can be new, but it has not gone while its cause lasts.
        let n_candidates = side.pick([1, usize::MAX]);
        let families = side.of(&active).iter();
        let own = families.filter_map(|family| family.iter().take(n_candidates).find(is_own));
        // `check` leads with the worst harm, and a comparison with its cause.
        let mut own = Vec::from_iter(own);
        own.sort_by_key(|warning| {
            matches!(&warning.entry.root, Root::Incident(it) if it.kind.is_harm_to_records())
        });
        changes.extend(own.iter().map(|warning| (warning.change(&sides, side), warning.entry)));
    }
    changes
}

/// Those of an entry and its symptoms. A finding about the capture file has no time, and is left out.
fn active<'e>(entry: &'e Entry, period: Period, names: &ClientNames<'_>) -> Vec<Warning<'e>> {
    let finding = match &entry.root {
        Root::Incident(root) => {
            let counts =
                |it: &&Incident| it.severity() > Severity::Note || it.kind.is_stall_or_churn();
            let incidents = root.with_symptoms().filter(counts);
            return incidents
                .filter_map(|it| Warning::of_incident(entry, it, period, names))
                .collect();
        }
        Root::Finding(finding) if finding.severity > Severity::Note => finding,
        Root::Finding(_) => return Vec::new(),
    };
    let times = || finding.occurrences.iter().filter_map(|occurrence| occurrence.time);
    let own = times().filter(|&time| period.contains(time)).map(Period::at).reduce(Period::union);
    Vec::from_iter(own.map(|own| Warning {
        entry,
        severity: finding.severity,
        kind: entry.kind(),
        subject: entry.subject(),
        summary: entry.summary(),
        about: BTreeSet::from([finding.subject.clone()]),
        period: own,
        lead: 0,
        is_wider: !times().all(|time| period.contains(time)),
        who: entry.who(),
        evidence: entry.evidence(),
    }))
}

/// Whether `own` overlaps a `side` by more than its very beginning or end.
fn is_active(own: Period, side: Period) -> bool {
    let overlap = own.intersection(side).length();
    overlap >= MAX_LEAD.min(own.length() / 5).min(side.length() / 2)
}

impl<'e> Warning<'e> {
    fn of_incident(
        entry: &'e Entry,
        incident: &'e Incident,
        period: Period,
        names: &ClientNames<'_>,
    ) -> Option<Self> {
        let (periods, subject) = (incident.periods(), &incident.subject);
        let mut about = BTreeSet::from_iter(subject.names().map(|name| names.of(name).to_owned()));
        if about.is_empty() {
            about.extend(incident.scope.brokers.iter().cloned().chain([subject.to_string()]));
        }
        let own = periods.iter().copied().filter(|&own| is_active(own, period));
        own.reduce(Period::union).map(|own| Warning {
            entry,
            period: own,
            lead: incident.lead,
            severity: incident.severity(),
            kind: incident.kind.name(),
            subject: subject.clone(),
            summary: &incident.summary,
            about,
            is_wider: periods.iter().any(|&own| {
                !own.overlaps(period) || own.length() - own.intersection(period).length() > MAX_LEAD
            }),
            who: incident.who(),
            evidence: incident.evidence(),
        })
    }

    fn keys(&self) -> impl Iterator<Item = (&'static str, &str)> {
        self.about.iter().map(|name| (self.kind, name.as_str()))
    }

    fn change(&self, sides: &[Side<'_>; 2], side: When) -> Change {
        let Warning { severity, kind, is_wider, who, evidence, period, lead, .. } = *self;
        let (subject, summary) = (self.subject.clone(), self.summary.to_owned());
        let mut exchanges = [Vec::new(), Vec::new()];
        side.of_mut(&mut exchanges).extend(evidence.iter().filter_map(|piece| piece.n));
        let ids = BTreeSet::from_iter(who.clients().map(|client| client.id.to_owned()));
        let stage = stage(sides, side, side.pick([period.end, period.start.saturating_sub(lead)]));
        Change {
            time: Some(side.pick([period.end, period.start])),
            clients: ids.into_iter().collect(),
            hosts: who.hosts(),
            exchanges,
            ..Change::new(stage, What::Warning { side, severity, kind, subject, summary, is_wider })
        }
    }
}
