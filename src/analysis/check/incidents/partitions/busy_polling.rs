//! `busy-polling`: a consumer does not let the broker wait for records, so it fetches in a loop.

use std::collections::{BTreeMap, BTreeSet};

use super::bursts::{self, Request};
use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::IncidentKind,
        settings::Setting,
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::{defaults::FETCH_MAX_WAIT, offsets::Offsets};
use crate::protocol::event::{SECOND, duration};

/// A connection is busy polling above this rate of empty fetches, which is ten times the rate of an
/// idle consumer with the default `fetch.max.wait.ms`.
const EMPTY_FETCHES_PER_SECOND: usize = (10 * SECOND / FETCH_MAX_WAIT) as usize;
/// The longest `fetch.max.wait.ms` with which an idle consumer reaches the rate of busy polling.
const MAX_WAIT_MS: i64 = 1_000 / EMPTY_FETCHES_PER_SECOND as i64;

pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Incident> {
    let mut clients: BTreeMap<(ClientKey<'_>, i64, i64), Vec<_>> = BTreeMap::new();
    for fetcher in offsets.fetchers.values() {
        if fetcher.max_wait_ms <= MAX_WAIT_MS || fetcher.min_bytes == 0 {
            let settings = (fetcher.client, fetcher.max_wait_ms, fetcher.min_bytes);
            let empty: Vec<_> = fetcher
                .empty
                .iter()
                .filter_map(|&n| traffic.index.exchange(n as usize))
                .map(|exchange| Request::of(&exchange))
                .collect();
            let bursts = bursts::bursts(&empty, EMPTY_FETCHES_PER_SECOND);
            clients.entry(settings).or_default().extend(bursts);
        }
    }
    if clients.is_empty() {
        return Vec::new();
    }
    // The topics come from all of a client's fetches, because the requests of an idle fetch session
    // name none.
    let mut polled: BTreeMap<ClientKey<'_>, BTreeSet<&str>> = BTreeMap::new();
    for (connection, partition) in offsets.fetched.keys() {
        if let Some(fetcher) = offsets.fetchers.get(connection) {
            polled.entry(fetcher.client).or_default().insert(offsets.reader.topic(*partition));
        }
    }
    let mut incidents = Vec::new();
    for ((client, max_wait_ms, min_bytes), bursts) in clients {
        let kind = IncidentKind::BusyPolling;
        let (field, detail) = match min_bytes {
            0 => (
                FieldRef::request(&["MinBytes"]),
                "asks for 0 bytes, and gets no records".to_owned(),
            ),
            _ => (
                FieldRef::request(&["MaxWaitMs"]),
                format!("waits {max_wait_ms} ms, and gets no records"),
            ),
        };
        let started = bursts::incident(traffic, kind, client, bursts, &field, |_| detail.clone());
        let Some((mut incident, load)) = started else {
            continue;
        };
        let library = traffic.library_of(&incident);
        let wait = library.mention(" with ", Setting::FetchMaxWait);
        let (cause, advice) = match min_bytes {
            0 => (
                "it asks for a minimum of 0 bytes".to_owned(),
                format!(
                    "ask for at least 1 byte{}, and let the broker wait 500 ms{wait}",
                    library.mention(" with ", Setting::FetchMinBytes),
                ),
            ),
            _ => (
                format!("it lets the broker wait only {max_wait_ms} ms"),
                format!(
                    "let the broker wait 500 ms{wait}; it still responds as soon as the requested \
                     minimum of bytes is available"
                ),
            ),
        };
        incident.summary = format!(
            "sent {} Fetch requests in {} ({} per second) that returned no records, because {cause}",
            load.requests,
            duration(load.duration),
            load.per_second,
        );
        incident.advice = advice;
        incident.figures.push((Figure::MaxWaitMs, max_wait_ms));
        incident.figures.push((Figure::MinBytes, min_bytes));
        let topics = polled.get(&client).into_iter().flatten();
        incident.scope.topics.extend(topics.map(|&topic| topic.to_owned()));
        incidents.push(incident);
    }
    incidents
}
