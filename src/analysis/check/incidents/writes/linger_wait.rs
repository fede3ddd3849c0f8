//! `linger-wait`: an application waits for each record before it sends the next, so each one waits
//! out the producer's linger time alone.
//!
//! Only the timestamps of the records tell this from an application that sleeps. They are trusted
//! if they agree with the capture's times of the preceding responses.

use foldhash::HashMap;

use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        phrases::duration,
        settings::Setting,
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::offsets::visit_records;
use crate::protocol::event::{MILLISECOND, counted};
use crate::protocol::schema::ApiKey;
use crate::source::session::Exchange;

/// With a shorter wait, the producer reaches the rate of `tiny-batches`.
const MIN_WAIT: i64 = 40 * MILLISECOND;
/// The requests that must wait alike, and the number of them that are decoded.
const MIN_REQUESTS: usize = 10;
/// Waits are alike within a tenth, and a habit if four in five are.
const TOLERANCE: i64 = 10;
const MAX_EXCEPTIONS: usize = 5;

/// The Produce requests of one client.
#[derive(Default)]
struct Producer {
    n_requests: usize,
    /// When the previous request was acknowledged.
    acknowledged: Option<i64>,
    /// The time from then to each request with one record, and its number.
    pauses: Vec<(i64, u32)>,
}

/// Reports one incident per cluster and client.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut producers: HashMap<_, Producer> = HashMap::default();
    for exchange in traffic.of_api(ApiKey::PRODUCE) {
        let producer =
            producers.entry((traffic.client(&exchange), traffic.cluster(&exchange))).or_default();
        let pause = producer.acknowledged.map(|time| exchange.time().saturating_sub(time));
        let pause = pause.filter(|&pause| pause >= MIN_WAIT && exchange.records == 1);
        producer.pauses.extend(pause.map(|pause| (pause, exchange.n)));
        producer.acknowledged = exchange.response.map(|response| response.last_time);
        producer.n_requests += 1;
    }
    let producers = producers.into_iter();
    producers.filter_map(|((client, _), producer)| incident(traffic, client, producer)).collect()
}

fn incident(traffic: &Traffic<'_>, client: ClientKey<'_>, producer: Producer) -> Option<Incident> {
    let mut pauses = producer.pauses;
    pauses.sort_unstable();
    let (wait, _) = *pauses.get(pauses.len() / 2)?;
    let is_alike = |a: i64, b: i64| a.abs_diff(b) <= (wait / TOLERANCE).unsigned_abs();
    pauses.retain(|&(pause, _)| is_alike(pause, wait));
    let is_habit = |n_alike: usize, n: usize| (n - n_alike) * MAX_EXCEPTIONS <= n;
    if pauses.len() < MIN_REQUESTS || !is_habit(pauses.len(), producer.n_requests) {
        return None;
    }
    let exchange = |&(_, n): &(i64, u32)| traffic.index.exchange(n as usize);
    let sample = pauses.iter().step_by(pauses.len() / MIN_REQUESTS).take(MIN_REQUESTS);
    let lingered = sample.filter(|sent| {
        let age = exchange(sent).and_then(|exchange| age(traffic, &exchange));
        age.is_some_and(|age| is_alike(age, sent.0))
    });
    if !is_habit(lingered.count(), MIN_REQUESTS) {
        return None;
    }
    let exchanges: Vec<_> = pauses.iter().filter_map(exchange).collect();
    let evidence = exchanges.iter().zip(&pauses).map(|(exchange, &(pause, _))| {
        let detail = format!("1 record, {} after the last acknowledgement", duration(pause));
        let created = FieldRef::request(&["base_timestamp", "timestamp"]).in_batch();
        Evidence::field(exchange, created, detail)
    });
    let mut incident =
        Incident::new(IncidentKind::LingerWait, client.to_string(), evidence.collect());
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
    incident.figures = vec![("requests", exchanges.len() as i64), ("wait_ms", wait / MILLISECOND)];
    Some(incident)
}

/// The time from the timestamp of a request's record to the request.
fn age(traffic: &Traffic<'_>, exchange: &Exchange) -> Option<i64> {
    let mut created = None;
    visit_records((traffic.session, traffic.index), exchange.n, |record| {
        created = record.timestamp;
    });
    exchange.time().checked_sub(created?.checked_mul(MILLISECOND)?)
}
