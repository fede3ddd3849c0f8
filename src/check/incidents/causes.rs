//! Orders incidents by impact and attributes symptoms to their cause.

use std::{cmp::Reverse, collections::HashMap};

use super::{incident::Incident, phrases::SECOND};
use crate::{check::findings::Occurrence, event::Severity};

/// How far outside the period of its cause a symptom may lie: the clients' longest default
/// backoff between retries (`reconnect.backoff.max.ms`, `retry.backoff.max.ms`).
const PERIOD_MARGIN: i64 = SECOND;

/// Sorts incidents by impact and moves each under the first one that caused it.
pub(super) fn fold(mut incidents: Vec<Incident>) -> Vec<Incident> {
    incidents.sort_by(|a, b| {
        let impact = |incident: &Incident| (incident.kind, Reverse(incident.evidence.len()));
        (impact(a), &a.subject).cmp(&(impact(b), &b.subject))
    });
    let mut roots: Vec<(Incident, Reach)> = Vec::new();
    for incident in incidents {
        let mut candidates = roots.iter_mut();
        match candidates.find(|(cause, reach)| reach.is_cause(cause, &incident)) {
            Some((cause, _)) => cause.symptoms.push(incident),
            None => {
                let reach = Reach {
                    period: incident.period(),
                    explained: Causes::of(std::slice::from_ref(&incident)),
                };
                roots.push((incident, reach));
            }
        }
    }
    roots.into_iter().map(|(incident, _)| incident).collect()
}

/// What one incident can account for.
struct Reach {
    period: Option<(i64, i64)>,
    explained: Causes,
}

impl Reach {
    /// Whether `cause` accounts for most of the evidence of `effect`, either explicitly or by
    /// affecting the same party at the same time.
    fn is_cause(&self, cause: &Incident, effect: &Incident) -> bool {
        if !cause.kind.can_cause(effect.kind) {
            return false;
        }
        let period = self.period.filter(|_| cause.scope.overlaps(&effect.scope));
        let is_explained = |seen: &&Occurrence| {
            let is_concurrent = period.zip(seen.time).is_some_and(|((start, end), time)| {
                (start.saturating_sub(PERIOD_MARGIN)..=end.saturating_add(PERIOD_MARGIN))
                    .contains(&time)
            });
            is_concurrent || self.explained.cause(seen, Severity::Note).is_some()
        };
        effect.evidence.iter().filter(is_explained).count() * 2 > effect.evidence.len()
    }
}

/// The incident that accounts for each exchange and connection, as an index and its severity.
#[derive(Debug, Default)]
pub(in crate::check) struct Causes {
    by_exchange: HashMap<u32, (usize, Severity)>,
    by_connection: HashMap<u32, (usize, Severity)>,
}

impl Causes {
    /// Where several of `incidents` account for something, the first is its cause.
    pub(in crate::check) fn of(incidents: &[Incident]) -> Causes {
        let mut causes = Causes::default();
        for (at, root) in incidents.iter().enumerate() {
            let cause = (at, root.kind.severity());
            for incident in std::iter::once(root).chain(&root.symptoms) {
                let evidence = incident.evidence.iter().filter_map(|seen| seen.n);
                for n in evidence.chain(incident.explained_exchanges.iter().copied()) {
                    causes.by_exchange.entry(n).or_insert(cause);
                }
                for &connection in &incident.explained_connections {
                    causes.by_connection.entry(connection).or_insert(cause);
                }
            }
        }
        causes
    }

    /// The cause of an occurrence. A symptom is never hidden under a less severe incident.
    pub(in crate::check) fn cause(&self, seen: &Occurrence, severity: Severity) -> Option<usize> {
        let causes = [
            seen.n.and_then(|n| self.by_exchange.get(&n)),
            seen.connection.and_then(|n| self.by_connection.get(&n)),
        ];
        let eligible = causes
            .into_iter()
            .flatten()
            .filter(|(_, of)| *of >= severity);
        eligible.map(|&(at, _)| at).min()
    }
}
