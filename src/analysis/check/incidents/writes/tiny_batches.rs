//! `tiny-batches`: a producer sends about one small record per request, at a high rate.

use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::IncidentKind,
        partitions::bursts::{self, Request},
        settings::Setting,
        traffic::Traffic,
    },
};
use crate::analysis::history::defaults::BATCH_SIZE;
use crate::protocol::event::{counted, duration};
use crate::protocol::schema::ApiKey;

/// Above 25 Produce requests a second, a `linger.ms` of 100 would put at least three records into
/// each request.
const REQUESTS_PER_SECOND: usize = 25;
/// The mean number of records per request from which a producer counts as batching.
const BATCHED_RECORDS: u64 = 2;
/// Requests count as tiny if they average under half of `batch.size`. Two larger records would not
/// share a batch.
const MAX_REQUEST_BYTES: u64 = BATCH_SIZE / 2;
/// The share of a burst whose batch headers must all be captured. A snap length hides those of the
/// larger requests, and the others alone would seem tiny.
const MIN_COUNTED_PERCENT: usize = 90;

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let produces = traffic.of_api(ApiKey::PRODUCE).filter(|exchange| {
        (exchange.records > 0 || exchange.records_precision().is_partial())
            && traffic.index.errors(exchange).is_empty()
    });
    let mut incidents = Vec::new();
    for (client, mut bursts) in bursts::by_client(traffic, produces, REQUESTS_PER_SECOND) {
        let mut records = 0;
        let mut bytes = 0;
        bursts.retain_mut(|burst| {
            let n_sent = burst.len();
            burst.retain(|request| {
                request.exchange(traffic).is_some_and(|it| !it.records_precision().is_partial())
            });
            if 100 * burst.len() < MIN_COUNTED_PERCENT * n_sent {
                return false;
            }
            let n_requests = burst.len() as u64;
            let (burst_records, burst_bytes) = totals(traffic, burst);
            let is_tiny = burst_records < n_requests * BATCHED_RECORDS
                && burst_bytes < n_requests * MAX_REQUEST_BYTES;
            if is_tiny {
                records += burst_records;
                bytes += burst_bytes;
            }
            is_tiny
        });
        let kind = IncidentKind::TinyBatches;
        let field = FieldRef::request(&["records_count"]).in_batch();
        let Some((mut incident, load)) =
            bursts::incident(traffic, kind, client, bursts, &field, |exchange| {
                counted(exchange.records as usize, "record")
            })
        else {
            continue;
        };
        let mean_bytes = bytes / load.requests as u64;
        incident.summary = format!(
            "sent {records} records in {} Produce requests within {} ({} per second, {mean_bytes} \
             bytes each)",
            load.requests,
            duration(load.duration),
            load.per_second,
        );
        incident.advice = format!(
            "send several records before waiting for their results{}; still check every result and \
             flush before exiting, or records are lost unnoticed",
            traffic
                .library_of(&incident)
                .mention(", and let batches fill for 20-100 ms with ", Setting::Linger),
        );
        incident.figures.push((Figure::Records, records as i64));
        incident.figures.push((Figure::RequestBytes, mean_bytes as i64));
        incidents.push(incident);
    }
    incidents
}

/// The records and bytes of some requests.
fn totals(traffic: &Traffic<'_>, requests: &[Request]) -> (u64, u64) {
    let exchanges = requests.iter().filter_map(|request| request.exchange(traffic));
    exchanges.fold((0, 0), |(records, bytes), exchange| {
        let size = exchange.request.map_or(0, |request| u64::from(request.size));
        (records + u64::from(exchange.records), bytes + size)
    })
}
