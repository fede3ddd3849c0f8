//! Orders incidents by the harm that they did. Warnings about lost records come first, then those
//! about duplicates, then the others by impact. Notes are ordered by the share of traffic that they
//! affect. The amount of evidence breaks ties. A broker's outage precedes the duplicates of its time.

use std::cmp::Reverse;

use foldhash::HashMap;

use super::{
    incident::{Incident, RecordHarm},
    kind::{Impact, IncidentKind},
};
use crate::analysis::history::periods::Periods;
use crate::source::session::Index;

/// Sorts incidents that do not cause each other, worst first.
pub(super) fn sort(incidents: &mut [Incident], index: &Index) {
    let n_notes = incidents.iter().filter(|incident| incident.impact == Impact::Waste).count();
    if n_notes > 1 {
        derive_shares(incidents, index);
    }
    let duplicates = incidents.iter().filter(|it| it.records == RecordHarm::Duplicated);
    let duplicates = Periods::from_iter(duplicates.filter_map(Incident::period));
    let precedes_duplicates = |incident: &Incident| {
        incident.kind == IncidentKind::BrokerUnavailable
            && incident.period().is_some_and(|it| duplicates.within(it).next().is_some())
    };
    incidents.sort_by_cached_key(|incident| {
        let (records, share) = match incident.impact {
            // Positive floats sort in the same order as their bit patterns.
            Impact::Waste => (None, incident.share.to_bits()),
            _ if precedes_duplicates(incident) => {
                (Some(incident.records.max(RecordHarm::Duplicated)), 0)
            }
            _ => (Some(incident.records), 0),
        };
        let n_evidence: usize = incident.with_symptoms().map(|part| part.evidence.len()).sum();
        (
            Reverse(records),
            incident.impact,
            Reverse((share, n_evidence)),
            incident.period(),
            incident.subject.clone(),
        )
    });
}

/// Estimates the share of traffic that a note affects, if its detector gave none. A note that cites
/// 30 of the 120 exchanges of its clients gets 0.25.
fn derive_shares(incidents: &mut [Incident], index: &Index) {
    let mut by_id = HashMap::default();
    for exchange in index.exchanges() {
        *by_id.entry(exchange.client_id).or_insert(0_usize) += 1;
    }
    let n_exchanges: HashMap<_, _> =
        by_id.into_iter().filter_map(|(id, count)| Some((index.name(id?), count))).collect();
    for note in incidents.iter_mut().filter(|note| note.share == 0.0) {
        let ids = note.scope.client_ids().into_iter();
        let total = match ids.filter_map(|id| n_exchanges.get(id)).sum() {
            0 => index.len(),
            total => total,
        };
        note.share = note.evidence.len() as f64 / total.max(note.evidence.len()) as f64;
    }
}
