//! Finds the periods in which a client sustains a request rate.

use std::collections::BTreeMap;

use foldhash::{HashMap, HashSet};

use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::periods::Period;
use crate::protocol::event::{MILLISECOND, SECOND};
use crate::source::session::Exchange;

/// A burst must outlast a client's start-up, whose retries reach their longest backoff
/// (`retry.backoff.max.ms`, 1 s) within 2 s.
const MIN_DURATION: i64 = 3 * SECOND;
/// Fewer requests cost too little to report, however long they take.
const MIN_REQUESTS: usize = 30;
/// This many requests are a burst, however short.
const MANY_REQUESTS: usize = 500;
/// A client spreads its requests over brokers, but a connection with less than a fifth of the rate
/// is more likely one of many quiet instances that share a host and a client id.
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
    let runs = runs(requests, per_second).into_iter();
    let runs = runs.filter(|run| run.len() >= MIN_REQUESTS && is_sustained(run, 1));
    runs.map(<[Request]>::to_vec).collect()
}

/// Whether a run is long enough, given that it may be one of `spread` parts of a burst.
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
    let ranges = ranges.into_iter();
    ranges.filter_map(|range| requests.get(range)).collect()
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
    (kind, client): (IncidentKind, ClientKey<'_>),
    mut bursts: Vec<Vec<Request>>,
    field: &FieldRef,
    detail: impl Fn(&Exchange) -> String,
) -> Option<(Incident, Load)> {
    bursts.sort_by_key(|burst| burst.first().copied());
    let (mut duration, mut covered) = (0, i64::MIN);
    let (mut evidence, mut periods) = (Vec::new(), Vec::new());
    let (mut seen, mut distinct) = (HashSet::default(), Vec::new());
    for burst in &bursts {
        let (start, end) = (burst.first()?.time, burst.last()?.time);
        duration += end.saturating_sub(start.max(covered)).max(0);
        covered = covered.max(end);
        periods.push(Period::new(start, end));
        for exchange in burst.iter().filter_map(|sent| sent.exchange(traffic)) {
            evidence.push(Evidence::field(&exchange, field.clone(), detail(&exchange)));
            if seen.insert((exchange.connection, exchange.topics.idx())) {
                distinct.push(exchange);
            }
        }
    }
    let requests = Some(evidence.len()).filter(|&n| n > 0)?;
    let rate = requests as f64 * SECOND as f64 / duration.max(MILLISECOND) as f64;
    let per_second = rate.round() as i64;
    let incident = Incident {
        scope: traffic.scope(&distinct),
        periods,
        figures: vec![
            ("requests", requests as i64),
            ("duration_ms", duration / MILLISECOND),
            ("requests_per_second", per_second),
        ],
        ..Incident::new(kind, client.to_string(), evidence)
    };
    let load = Load { requests, duration, per_second };
    Some((incident, load))
}
