//! `busy-polling`: a consumer does not let the broker wait for records, so it fetches in a loop.

use std::collections::BTreeMap;

use super::{bursts, reads::Reads};
use crate::check::incidents::{
    incident::Incident,
    kind::IncidentKind,
    phrases::duration,
    traffic::{ClientKey, Traffic},
};

/// Ten times the rate of an idle connection with the default `fetch.max.wait.ms` of 500.
const EMPTY_FETCHES_PER_SECOND: usize = 20;
/// The longest `fetch.max.wait.ms` that allows this rate.
const MAX_WAIT_MS: i64 = 1_000 / EMPTY_FETCHES_PER_SECOND as i64;

pub(super) fn detect(traffic: &Traffic<'_>, reads: &Reads<'_>) -> Vec<Incident> {
    let mut clients: BTreeMap<(ClientKey<'_>, i64, i64), Vec<_>> = BTreeMap::new();
    for fetcher in reads.fetchers.values() {
        if fetcher.max_wait_ms <= MAX_WAIT_MS || fetcher.min_bytes == 0 {
            let settings = (fetcher.client, fetcher.max_wait_ms, fetcher.min_bytes);
            let bursts = bursts::bursts(&fetcher.empty, EMPTY_FETCHES_PER_SECOND);
            clients.entry(settings).or_default().extend(bursts);
        }
    }
    let mut incidents = Vec::new();
    for ((client, max_wait_ms, min_bytes), bursts) in clients {
        let what = (IncidentKind::BusyPolling, client);
        let started = bursts::incident(traffic, what, bursts, |_| "no records".to_owned());
        let Some((mut incident, load)) = started else {
            continue;
        };
        let (cause, advice) = match min_bytes {
            0 => (
                "it asks for a minimum of 0 bytes".to_owned(),
                "set fetch.min.bytes to at least 1, and fetch.max.wait.ms to its default of 500",
            ),
            _ => (
                format!("it lets the broker wait only {max_wait_ms} ms"),
                "raise fetch.max.wait.ms (librdkafka: fetch.wait.max.ms) to its default of 500; \
                 the broker still responds as soon as fetch.min.bytes are available",
            ),
        };
        incident.summary = format!(
            "{} Fetch requests in {} ({} per second) returned no records, because {cause}",
            load.requests,
            duration(load.duration),
            load.per_second,
        );
        incident.advice = advice.to_owned();
        incident.figures.push(("max_wait_ms", max_wait_ms));
        incident.figures.push(("min_bytes", min_bytes));
        // The requests of an idle fetch session name no topics.
        let polled = reads.fetched.keys().filter(|(connection, _)| {
            let fetcher = reads.fetchers.get(connection);
            fetcher.is_some_and(|fetcher| fetcher.client == client)
        });
        let topics = polled.map(|&(_, partition)| reads.reader.topic(partition).to_owned());
        incident.scope.topics.extend(topics);
        incidents.push(incident);
    }
    incidents
}
