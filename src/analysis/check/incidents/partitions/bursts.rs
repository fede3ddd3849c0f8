//! Finds the periods in which a client sustains a request rate.

use std::collections::BTreeMap;

use foldhash::{HashMap, HashSet};

use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::IncidentKind,
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::{
    defaults::RETRY_BACKOFF_MAX,
    periods::{Period, Periods},
};
use crate::protocol::event::{MILLISECOND, SECOND};
use crate::source::session::Exchange;

/// A burst must outlast a client's start-up, whose retries reach their longest backoff
/// (`retry.backoff.max.ms`, 1 s) within 2 s.
const MIN_DURATION: i64 = 3 * RETRY_BACKOFF_MAX;
/// The fewest requests that make a burst. Fewer cost a broker too little to report.
const MIN_REQUESTS: usize = 30;
/// A run of this many requests at a high rate is a burst even if it is shorter than the minimum
/// duration.
const MANY_REQUESTS: usize = 500;
/// A connection counts towards a client's burst if it carries at least a fifth of the required
/// rate. A client spreads its requests over brokers, but a slower connection more likely belongs to
/// one of many quiet instances that share a host and a client id.
const MAX_SPREAD: usize = 5;

/// The number and time of an exchange.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::analysis::check::incidents) struct Request {
    time: i64,
    n: u32,
}

impl Request {
    pub(in crate::analysis::check::incidents) fn of(exchange: &Exchange) -> Request {
        Request { time: exchange.time(), n: exchange.n }
    }

    pub(in crate::analysis::check::incidents) fn exchange(
        self,
        traffic: &Traffic<'_>,
    ) -> Option<Exchange> {
        traffic.index.exchange(self.n as usize)
    }
}

/// The bursts of at least `per_second` requests that each client sends over its connections.
pub(in crate::analysis::check::incidents) fn by_client<'a>(
    traffic: &Traffic<'a>,
    exchanges: impl Iterator<Item = Exchange>,
    per_second: usize,
) -> BTreeMap<ClientKey<'a>, Vec<Vec<Request>>> {
    let mut connections: HashMap<u32, (ClientKey<'a>, Vec<Request>)> = HashMap::default();
    for exchange in exchanges {
        let connection = connections.entry(exchange.connection);
        let (_, requests) = connection.or_insert_with(|| (traffic.client(&exchange), Vec::new()));
        requests.push(Request::of(&exchange));
    }
    let mut clients: BTreeMap<ClientKey<'a>, Vec<Request>> = BTreeMap::new();
    for (client, requests) in connections.into_values() {
        let busy = runs(&requests, per_second.div_ceil(MAX_SPREAD));
        for run in busy.into_iter().filter(|run| is_sustained(run, MAX_SPREAD)) {
            clients.entry(client).or_default().extend(run);
        }
    }
    let clients = clients.into_iter().map(|(client, mut requests)| {
        requests.sort();
        (client, bursts(&requests, per_second))
    });
    clients.collect()
}

/// The bursts of at least `per_second` among `requests`, which are in time order.
pub(in crate::analysis::check::incidents) fn bursts(
    requests: &[Request],
    per_second: usize,
) -> Vec<Vec<Request>> {
    let runs = runs(requests, per_second)
        .into_iter()
        .filter(|run| run.len() >= MIN_REQUESTS && is_sustained(run, 1));
    runs.map(<[Request]>::to_vec).collect()
}

/// Whether a run of requests is long or numerous enough for a burst that is divided among `spread`
/// connections.
fn is_sustained(run: &[Request], spread: usize) -> bool {
    run.len() >= MANY_REQUESTS / spread || span(run) >= MIN_DURATION
}

/// Merges the overlapping windows of less than a second that hold over `per_second` requests.
fn runs(requests: &[Request], per_second: usize) -> Vec<&[Request]> {
    let mut ranges: Vec<std::ops::Range<usize>> = Vec::new();
    for (start, window) in requests.windows(per_second + 1).enumerate() {
        let end = start + window.len();
        match ranges.last_mut() {
            _ if span(window) >= SECOND => {}
            Some(last) if start < last.end => last.end = end,
            _ => ranges.push(start..end),
        }
    }
    ranges.into_iter().filter_map(|range| requests.get(range)).collect()
}

fn span(requests: &[Request]) -> i64 {
    let ends = requests.first().zip(requests.last());
    ends.map_or(0, |(first, last)| last.time.saturating_sub(first.time))
}

/// The totals of a client's bursts.
pub(in crate::analysis::check::incidents) struct Load {
    pub(in crate::analysis::check::incidents) requests: usize,
    /// The time covered by at least one burst, in nanoseconds.
    pub(in crate::analysis::check::incidents) duration: i64,
    pub(in crate::analysis::check::incidents) per_second: i64,
}

/// Starts an incident whose evidence is the requests of `bursts`; `None` if there are none.
pub(in crate::analysis::check::incidents) fn incident(
    traffic: &Traffic<'_>,
    kind: IncidentKind,
    client: ClientKey<'_>,
    mut bursts: Vec<Vec<Request>>,
    field: &FieldRef,
    detail: impl Fn(&Exchange) -> String,
) -> Option<(Incident, Load)> {
    bursts.sort_by_key(|burst| burst.first().copied());
    let mut evidence = Vec::new();
    let mut periods = Vec::new();
    let mut topic_lists = HashSet::default();
    let mut distinct = Vec::new();
    for burst in &bursts {
        periods.push(Period::new(burst.first()?.time, burst.last()?.time));
        for exchange in burst.iter().filter_map(|sent| sent.exchange(traffic)) {
            evidence.push(Evidence::field(&exchange, field.clone(), detail(&exchange)));
            if topic_lists.insert((exchange.connection, exchange.topics.idx())) {
                distinct.push(exchange);
            }
        }
    }
    if evidence.is_empty() {
        return None;
    }
    let requests = evidence.len();
    let covered: Periods = periods.iter().copied().collect();
    let duration = covered.within(Period::ALWAYS).map(Period::length).fold(0, i64::saturating_add);
    let rate = requests as f64 * SECOND as f64 / duration.max(MILLISECOND) as f64;
    let per_second = rate.round() as i64;
    let incident = Incident {
        scope: traffic.scope(&distinct),
        periods,
        figures: vec![
            (Figure::Requests, requests as i64),
            (Figure::DurationMs, duration / MILLISECOND),
            (Figure::RequestsPerSecond, per_second),
        ],
        ..Incident::new(kind, client.text(), evidence)
    };
    let load = Load { requests, duration, per_second };
    Some((incident, load))
}
