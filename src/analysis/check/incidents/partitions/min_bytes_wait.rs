//! `min-bytes-wait`: brokers hold records back because a consumer asks for more than have arrived.

use std::collections::BTreeMap;

use super::evidence::{Citations, Shown, n_records, share};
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
use crate::analysis::history::{
    defaults::FETCH_MAX_WAIT,
    offsets::{Delivery, Ends, Fetcher, Offsets, Position, RecordCount},
};
use crate::protocol::event::{MILLISECOND, duration};
use crate::source::session::Partition;

/// Records must be held back for twice the default `fetch.max.wait.ms` to be reported. A shorter
/// wait is the usual price of larger fetches.
const MIN_DELAY: i64 = 2 * FETCH_MAX_WAIT;
/// How many of a client's fetches must be held back. One or two can be the small remainder of a
/// backlog.
const MIN_FETCHES: usize = 3;

/// The partitions with records in one response.
type Response<'o> = Vec<(Partition, &'o Delivery)>;

/// The fetches of one client that brokers delayed while waiting for `MinBytes`.
#[derive(Default)]
struct Held {
    evidence: Citations,
    n_fetches: usize,
    n_records: i64,
    /// The records in all responses, held or not.
    n_delivered: i64,
    longest: i64,
    max_wait_ms: i64,
}

pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Incident> {
    let waits_long = |fetcher: &&Fetcher<'_>| {
        fetcher.min_bytes > 1 && fetcher.max_wait_ms >= MIN_DELAY / MILLISECOND
    };
    let mut responses: BTreeMap<(u32, u32), Response<'_>> = BTreeMap::new();
    for (&(connection, partition), reading) in &offsets.readings {
        if offsets.fetchers.get(&connection).filter(waits_long).is_some() {
            for delivery in &reading.deliveries {
                let response = responses.entry((connection, delivery.end.n)).or_default();
                response.push((partition, delivery));
            }
        }
    }
    let mut ends = Ends::new(offsets);
    let mut clients: BTreeMap<(ClientKey<'_>, i64), Held> = BTreeMap::new();
    for ((connection, n), mut response) in responses {
        response.sort_by_key(|&(partition, _)| partition);
        let latency = traffic.index.exchange(n as usize).and_then(|fetch| fetch.latency());
        let Some((fetcher, latency)) = offsets.fetchers.get(&connection).zip(latency) else {
            continue;
        };
        let held = clients.entry((fetcher.client, fetcher.min_bytes)).or_default();
        let counts = response.iter().map(|&(partition, Delivery { start, end, .. })| {
            offsets.log_for(connection, partition, end.time).count(*start..end.offset)
        });
        let n_records = counts.sum::<RecordCount>().most;
        held.n_delivered = held.n_delivered.saturating_add(n_records);
        if n_records > 0
            && let Some(delay) = delay(&mut ends, fetcher, &response, latency)
        {
            held.n_records = held.n_records.saturating_add(n_records);
            held.add(fetcher, &response, delay);
        }
    }
    clients.retain(|_, held| held.n_fetches >= MIN_FETCHES);
    clients
        .into_iter()
        .map(|((client, min_bytes), held)| incident(traffic, offsets, client, min_bytes, held))
        .collect()
}

/// The longest time for which `MinBytes` can have delayed the records of a Fetch response; `None`
/// if `MinBytes` did not delay them.
fn delay(
    ends: &mut Ends<'_, '_>,
    fetcher: &Fetcher<'_>,
    response: &Response<'_>,
    latency: i64,
) -> Option<i64> {
    let waits = response.iter().filter_map(|&(partition, delivery)| {
        let offset = delivery.start;
        let first = Position { offset, ..delivery.end };
        Some(ends.sample(fetcher, partition, first)?.delay.min(latency))
    });
    let max_wait = fetcher.max_wait_ms.saturating_mul(MILLISECOND);
    let bytes: u64 = response.iter().map(|(_, delivery)| delivery.bytes).sum();
    let minimum = fetcher.min_bytes.unsigned_abs();
    // `MaxWaitMs` counts as expired from 90% of its value, since a broker's timer is not exact. A
    // response that takes much longer than `MaxWaitMs` was delayed by something else.
    let has_expired = latency >= max_wait / 10 * 9 && bytes < minimum;
    match waits.max().unwrap_or(0) {
        _ if latency > max_wait.saturating_add(MIN_DELAY) => None,
        waited if waited >= MIN_DELAY && bytes / 2 < minimum => Some(waited),
        _ => has_expired.then_some(latency),
    }
}

impl Held {
    fn add(&mut self, fetcher: &Fetcher<'_>, response: &Response<'_>, delay: i64) {
        for &(partition, delivery) in response {
            let detail = format!("held for up to {}", duration(delay));
            let n = delivery.end.n;
            let shown = Shown::Other(FieldRef::request(&["MinBytes"]));
            if delay > self.longest {
                self.evidence.name(n, partition, shown, detail);
            } else {
                self.evidence.add(n, partition, shown, detail);
            }
        }
        self.n_fetches += 1;
        self.longest = self.longest.max(delay);
        self.max_wait_ms = self.max_wait_ms.max(fetcher.max_wait_ms);
    }
}

fn incident(
    traffic: &Traffic<'_>,
    offsets: &Offsets<'_>,
    client: ClientKey<'_>,
    min_bytes: i64,
    held: Held,
) -> Incident {
    let kind = IncidentKind::MinBytesWait;
    let subject = client.text();
    let incident = held.evidence.incident(traffic, offsets, kind, subject, None);
    let library = traffic.library_of(&incident);
    Incident {
        summary: format!(
            "received {} up to {} late, because it asks for at least {min_bytes} bytes in each \
             fetch (MinBytes) and fewer arrive",
            n_records(held.n_records),
            duration(held.longest),
        ),
        advice: format!(
            "ask for 1 byte{}, or bound the delay with a shorter wait{}",
            library.mention(" with ", Setting::FetchMinBytes),
            library.mention(" in ", Setting::FetchMaxWait),
        ),
        figures: vec![
            (Figure::Requests, held.n_fetches as i64),
            (Figure::Records, held.n_records),
            (Figure::LongestMs, held.longest / MILLISECOND),
            (Figure::MinBytes, min_bytes),
            (Figure::MaxWaitMs, held.max_wait_ms),
        ],
        share: share(held.n_records, held.n_delivered),
        ..incident
    }
}
