//! Orders incidents by the harm that they did. Warnings about lost records come first, then those
//! about duplicates, then the others by impact. Notes are ordered by the share of traffic that they
//! affect. The amount of evidence breaks ties.

use std::cmp::Reverse;

use foldhash::HashMap;

use super::{incident::Incident, kind::Impact};
use crate::source::session::Index;

/// Sorts incidents that do not cause each other, worst first.
pub(super) fn sort(incidents: &mut [Incident], index: &Index) {
    let n_notes = incidents.iter().filter(|incident| incident.impact == Impact::Waste).count();
    if n_notes > 1 {
        derive_shares(incidents, index);
    }
    incidents.sort_by_cached_key(|incident| {
        let (records, share) = match incident.impact {
            // Positive floats sort in the same order as their bit patterns.
            Impact::Waste => (None, incident.share.to_bits()),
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
