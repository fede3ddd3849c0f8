//! `linger-wait`: an application waits for each record before it sends the next, so each one waits
//! out the producer's linger time alone.
//!
//! Only the record timestamps distinguish lingering from an application that sleeps. For example, a
//! request leaves 100 ms after the previous acknowledgement: if its record is 100 ms old, the
//! record waited in the producer; if the record is new, the application slept.

use foldhash::HashMap;

use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::IncidentKind,
        settings::Setting,
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::offsets::visit_records;
use crate::protocol::event::{MILLISECOND, counted, duration};
use crate::protocol::schema::ApiKey;
use crate::source::session::Exchange;

/// The shortest linger time that is reported. A producer that waits less than 40 ms sends over 25
/// requests a second, which is reported as `tiny-batches`.
const MIN_WAIT: i64 = 40 * MILLISECOND;
/// A producer must send 10 single-record requests after similar waits. The record timestamps of 10
/// such requests are then checked.
const MIN_REQUESTS: usize = 10;
/// Two waits are similar if they differ by at most 10% of the producer's median wait.
const TOLERANCE_PERCENT: i64 = 10;
/// A producer is lingering if at least 80% of its requests follow similar waits.
const MIN_SIMILAR_PERCENT: usize = 80;

/// The time from a producer's previous acknowledgement to its request in exchange `n`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Pause {
    nanos: i64,
    n: u32,
}

/// The Produce requests of one client.
#[derive(Default)]
struct Producer {
    n_requests: usize,
    /// When the previous request was acknowledged.
    acknowledged: Option<i64>,
    /// The pause before each Produce request that has a single record.
    pauses: Vec<Pause>,
}

/// Reports one incident per cluster and client.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut producers: HashMap<_, Producer> = HashMap::default();
    for exchange in traffic.of_api(ApiKey::PRODUCE) {
        let producer =
            producers.entry((traffic.client(&exchange), traffic.cluster(&exchange))).or_default();
        let pause = producer
            .acknowledged
            .map(|time| exchange.time().saturating_sub(time))
            .filter(|&pause| pause >= MIN_WAIT && exchange.records == 1);
        producer.pauses.extend(pause.map(|nanos| Pause { nanos, n: exchange.n }));
        producer.acknowledged = exchange.response.map(|response| response.last_time);
        producer.n_requests += 1;
    }
    producers
        .into_iter()
        .filter_map(|((client, _), producer)| incident(traffic, client, producer))
        .collect()
}

fn incident(traffic: &Traffic<'_>, client: ClientKey<'_>, producer: Producer) -> Option<Incident> {
    let mut pauses = producer.pauses;
    pauses.sort_unstable();
    let wait = pauses.get(pauses.len() / 2)?.nanos;
    let tolerance = wait.saturating_mul(TOLERANCE_PERCENT) / 100;
    let is_similar = |a: i64, b: i64| a.abs_diff(b) <= tolerance.unsigned_abs();
    pauses.retain(|pause| is_similar(pause.nanos, wait));
    let is_most = |n_similar: usize, n: usize| n_similar * 100 >= n * MIN_SIMILAR_PERCENT;
    if pauses.len() < MIN_REQUESTS || !is_most(pauses.len(), producer.n_requests) {
        return None;
    }
    let exchange = |pause: &Pause| traffic.index.exchange(pause.n as usize);
    let sample = pauses.iter().step_by(pauses.len() / MIN_REQUESTS).take(MIN_REQUESTS);
    let lingered = sample.filter(|pause| {
        let age = exchange(pause).and_then(|exchange| age(traffic, &exchange));
        age.is_some_and(|age| is_similar(age, pause.nanos))
    });
    if !is_most(lingered.count(), MIN_REQUESTS) {
        return None;
    }
    let exchanges: Vec<_> = pauses.iter().filter_map(exchange).collect();
    let evidence = exchanges.iter().zip(&pauses).map(|(exchange, pause)| {
        let detail = format!("1 record, {} after the last acknowledgement", duration(pause.nanos));
        let created = FieldRef::request(&["base_timestamp", "timestamp"]).in_batch();
        Evidence::field(exchange, created, detail)
    });
    let mut incident = Incident::new(IncidentKind::LingerWait, client.text(), evidence.collect());
    incident.summary = format!(
        "each record waited about {} alone in the producer, in {}: the application sends the next \
         one only after the acknowledgement, so the linger time never fills a batch",
        duration(wait),
        counted(exchanges.len(), "request"),
    );
    incident.advice = format!(
        "send several records before waiting for their results, or else do not linger{}",
        traffic.library_of(&incident).mention(", by lowering ", Setting::Linger),
    );
    incident.scope = traffic.scope(&exchanges);
    incident.share = exchanges.len() as f64 / producer.n_requests as f64;
    incident.figures =
        vec![(Figure::Requests, exchanges.len() as i64), (Figure::WaitMs, wait / MILLISECOND)];
    Some(incident)
}

/// The time from the timestamp of a request's record to the request.
fn age(traffic: &Traffic<'_>, exchange: &Exchange) -> Option<i64> {
    let mut created = None;
    visit_records(traffic.session, traffic.index, exchange.n, |record| {
        created = record.timestamp;
    });
    exchange.time().checked_sub(created?.checked_mul(MILLISECOND)?)
}
