//! Finds the warnings and errors of `check` that only one side has.

use std::collections::BTreeSet;

use super::{
    change::{Change, What, When},
    generated_ids::ClientNames,
    profile::Side,
};
use crate::analysis::check::{Entry, Evidence, Incident, Root, Severity, Who};
use crate::analysis::history::periods::Period;
use crate::protocol::event::{SECOND, Text};

/// An incident begins with the last sign of health, such as a heartbeat, which can be this long before
/// the time of its cause.
const MAX_LEAD: i64 = 5 * SECOND;

/// A warning or error that was active in the period of a side.
struct Warning<'e> {
    severity: Severity,
    kind: &'static str,
    subject: Text,
    summary: &'e str,
    /// The names in its subject, or else its brokers. A subject lists only a few, and only the addresses
    /// that its capture shows.
    about: BTreeSet<String>,
    /// Whether it was also active outside the period.
    is_wider: bool,
    who: &'e Who,
    evidence: &'e [Evidence],
}

/// The new warnings first. A cause stands for its symptoms.
pub(super) fn changes(sides: [Side<'_>; 2], names: &ClientNames<'_>) -> Vec<Change> {
    let active = sides.map(|Side { entries, period, .. }| {
        let entries = entries.iter().filter(|entry| entry.severity() > Severity::Note);
        Vec::from_iter(entries.map(|entry| active(entry, period, names)))
    });
    let mut changes = Vec::new();
    for side in [When::After, When::Before] {
        let is_own = |warning: &&Warning<'_>| {
            let mut others = side.other().of(&active).iter().flatten();
            !others
                .any(|other| other.kind == warning.kind && !other.about.is_disjoint(&warning.about))
        };
        // A symptom can be new, but it has not gone while its cause lasts.
        let n_candidates = side.pick([1, usize::MAX]);
        let families = side.of(&active).iter();
        let own = families.filter_map(|family| family.iter().take(n_candidates).find(is_own));
        changes.extend(own.map(|warning| warning.change(side)));
    }
    changes
}

/// Those of an entry and its symptoms. A finding about the capture file has no time, and is left out.
fn active<'e>(entry: &'e Entry, period: Period, names: &ClientNames<'_>) -> Vec<Warning<'e>> {
    let finding = match &entry.root {
        Root::Incident(root) => {
            let incidents = root.with_symptoms().filter(|it| it.severity() > Severity::Note);
            return incidents.filter_map(|it| Warning::of_incident(it, period, names)).collect();
        }
        Root::Finding(finding) => finding,
    };
    let times = || finding.occurrences.iter().filter_map(|occurrence| occurrence.time);
    Vec::from_iter(times().any(|time| period.contains(time)).then(|| Warning {
        severity: finding.severity,
        kind: entry.kind(),
        subject: entry.subject(),
        summary: entry.summary(),
        about: BTreeSet::from([finding.subject.clone()]),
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
        incident: &'e Incident,
        period: Period,
        names: &ClientNames<'_>,
    ) -> Option<Self> {
        let (periods, subject) = (incident.periods(), &incident.subject);
        let mut about = BTreeSet::from_iter(subject.names().map(|name| names.of(name).to_owned()));
        if about.is_empty() {
            about.extend(incident.scope.brokers.iter().cloned().chain([subject.to_string()]));
        }
        periods.iter().any(|&own| is_active(own, period)).then(|| Warning {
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

    fn change(&self, side: When) -> Change {
        let Warning { severity, kind, is_wider, who, evidence, .. } = *self;
        let (subject, summary) = (self.subject.clone(), self.summary.to_owned());
        let mut exchanges = [Vec::new(), Vec::new()];
        side.of_mut(&mut exchanges).extend(evidence.iter().filter_map(|piece| piece.n));
        let ids = BTreeSet::from_iter(who.clients().map(|client| client.id.to_owned()));
        let hosts = BTreeSet::from_iter(who.clients().filter_map(|client| client.address));
        Change {
            what: What::Warning { side, severity, kind, subject, summary, is_wider },
            clients: ids.into_iter().collect(),
            client_ids: Vec::new(),
            hosts: hosts.into_iter().collect(),
            exchanges,
        }
    }
}
