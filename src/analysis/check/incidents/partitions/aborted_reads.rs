//! `aborted-reads`: a consumer with `read_uncommitted` receives the records of aborted transactions.

use std::collections::BTreeMap;

use super::evidence::{Citations, Shown, n_records, share};
use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        incident::Incident, kind::IncidentKind, phrases::list, settings::Setting, traffic::Traffic,
    },
};
use crate::analysis::history::offsets::{Consumer, Offsets};

pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Incident> {
    let ownership = traffic.history.fetch_attribution();
    let readings = offsets.readings.iter();
    let mut readings = Vec::from_iter(readings.filter(|(_, it)| !it.aborts.is_empty()));
    readings.sort_by_key(|&(key, _)| key);
    let mut consumers: BTreeMap<Consumer<'_>, (Citations, i64, i64)> = BTreeMap::new();
    for (&(connection, partition), reading) in readings {
        let fetcher = offsets.fetchers.get(&connection);
        let Some(fetcher) = fetcher.filter(|fetcher| !fetcher.is_read_committed) else {
            continue;
        };
        let consumer = ownership.consumers.get(&(connection, partition)).cloned();
        let consumer = consumer.unwrap_or(Consumer::Client(fetcher.client));
        let (evidence, total, n_delivered) = consumers.entry(consumer).or_default();
        *n_delivered = n_delivered.saturating_add(reading.n_delivered());
        for &(n, n_aborted) in &reading.aborts {
            let detail = format!("abort marker after {}", n_records(n_aborted));
            evidence.add(n, partition, Shown::Own(FieldRef::abort_marker()), detail);
            *total += n_aborted;
        }
    }
    let incidents = consumers.into_iter().map(|(consumer, (evidence, total, n_delivered))| {
        let (kind, subject) = (IncidentKind::AbortedReads, consumer.to_string());
        let incident = evidence.incident((traffic, offsets), kind, subject, consumer.group());
        Incident {
            summary: format!(
                "received {} of aborted transactions from {}, because it fetches with \
                 read_uncommitted",
                n_records(total),
                list(&incident.scope.topics),
            ),
            advice: format!(
                "read only committed records{}, which also makes it wait for open transactions",
                traffic.library_of(&incident).mention(" with ", Setting::IsolationLevel),
            ),
            figures: vec![("records", total)],
            share: share(total, n_delivered),
            ..incident
        }
    });
    incidents.collect()
}
