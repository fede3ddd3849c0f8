//! Orders incidents by the harm that they did, and then by their evidence.

use std::cmp::Reverse;

use foldhash::HashMap;

use super::{incident::Incident, kind::Impact};
use crate::source::session::Index;

/// Sorts incidents that do not cause each other, worst first.
pub(super) fn sort(incidents: &mut [Incident], index: &Index) {
    let n_warnings = incidents.iter().filter(|it| it.impact != Impact::Waste);
    if incidents.len() - n_warnings.count() > 1 {
        derive_shares(incidents, index);
    }
    incidents.sort_by_cached_key(|incident| {
        let (records, share) = match incident.impact {
            // The bits of a positive float are ordered as its value is.
            Impact::Waste => (None, incident.share.to_bits()),
            _ => (Some(incident.records), 0),
        };
        let all = std::iter::once(incident).chain(&incident.symptoms);
        let n_evidence: usize = all.map(|it| it.evidence.len()).sum();
        (
            Reverse(records),
            incident.impact,
            Reverse((share, n_evidence)),
            incident.period(),
            incident.subject.clone(),
        )
    });
}

/// Gives each note without a share that of its evidence among the exchanges of its clients.
fn derive_shares(incidents: &mut [Incident], index: &Index) {
    let mut by_id = HashMap::default();
    for exchange in index.exchanges() {
        *by_id.entry(exchange.client_id).or_insert(0_usize) += 1;
    }
    let named = by_id.into_iter();
    let named = named.filter_map(|(id, count)| Some((index.name(id?), count)));
    let n_exchanges = HashMap::from_iter(named);
    for note in incidents.iter_mut().filter(|note| note.share == 0.0) {
        let ids = note.scope.client_ids.iter();
        let total = match ids.filter_map(|id| n_exchanges.get(id.as_str())).sum() {
            0 => index.len(),
            total => total,
        };
        note.share = note.evidence.len() as f64 / total.max(note.evidence.len()) as f64;
    }
}
