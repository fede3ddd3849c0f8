//! `aborted-reads`: a consumer with `read_uncommitted` receives the records of aborted transactions.

use std::collections::BTreeMap;

use super::evidence::{Citations, Shown, n_records, share};
use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        figure::Figure, incident::Incident, kind::IncidentKind, phrases::list, settings::Setting,
        traffic::Traffic,
    },
};
use crate::analysis::history::offsets::{Consumer, Offsets};

/// The aborted records that one consumer received from one cluster.
#[derive(Default)]
struct AbortedReads {
    evidence: Citations,
    n_aborted: i64,
    /// The number of offsets received from the affected partitions, aborted or not.
    n_delivered: i64,
}

pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Incident> {
    let attribution = traffic.history.fetch_attribution();
    let mut readings: Vec<_> =
        offsets.readings.iter().filter(|(_, reading)| !reading.aborts.is_empty()).collect();
    readings.sort_by_key(|&(key, _)| key);
    let mut consumers: BTreeMap<(Consumer<'_>, usize), AbortedReads> = BTreeMap::new();
    for (&(connection, partition), reading) in readings {
        let fetcher = offsets.fetchers.get(&connection);
        let Some(fetcher) = fetcher.filter(|fetcher| !fetcher.is_read_committed) else {
            continue;
        };
        let consumer = attribution
            .consumers
            .get(&(connection, partition))
            .cloned()
            .unwrap_or(Consumer::Client(fetcher.client));
        let reads = consumers.entry((consumer, offsets.cluster(partition))).or_default();
        reads.n_delivered = reads.n_delivered.saturating_add(reading.n_delivered());
        for &(n, n_aborted) in &reading.aborts {
            let detail = format!("abort marker after {}", n_records(n_aborted));
            reads.evidence.add(n, partition, Shown::Own(FieldRef::abort_marker()), detail);
            reads.n_aborted += n_aborted;
        }
    }
    let incidents = consumers.into_iter().map(|((consumer, _), reads)| {
        let AbortedReads { evidence, n_aborted, n_delivered } = reads;
        let kind = IncidentKind::AbortedReads;
        let subject = consumer.text();
        let incident = evidence.incident(traffic, offsets, kind, subject, consumer.group());
        Incident {
            summary: format!(
                "received {} of aborted transactions from {}, because it fetches with \
                 read_uncommitted",
                n_records(n_aborted),
                list(&incident.scope.topics),
            ),
            advice: format!(
                "read only committed records{}, which also makes it wait for open transactions",
                traffic.library_of(&incident).mention(" with ", Setting::ReadCommitted),
            ),
            figures: vec![(Figure::Records, n_aborted)],
            share: share(n_aborted, n_delivered),
            ..incident
        }
    });
    incidents.collect()
}
