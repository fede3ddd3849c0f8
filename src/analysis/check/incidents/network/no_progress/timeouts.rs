//! Clients that keep giving up on a request: they close its connection after the same time, and send
//! it again.
//!
//! A consumer that stops in the middle of a long poll does so once. One that is started again and
//! again looks up its position, closes its fetch session or receives records in between.

use std::{
    cell::LazyCell,
    collections::{BTreeMap, BTreeSet},
};

use foldhash::HashMap;

use super::client_of;
use crate::analysis::check::{
    evidence::{Evidence, SegmentRef},
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::IncidentKind,
        network::connections::TcpConnection,
        requests::wording::named,
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::{
    defaults::FETCH_MAX_WAIT,
    periods::Period,
    waits::{allowed_wait, wait_field},
};
use crate::protocol::event::{MILLISECOND, duration, times};
use crate::protocol::schema::ApiKey;
use crate::source::session::Exchange;

/// How often a client must give up after the same time. Twice can be chance.
const MIN_TIMEOUTS: usize = 3;

/// A consumer that closes during a default long poll has waited for less than this.
const MIN_TIMEOUT: i64 = FETCH_MAX_WAIT + 100 * MILLISECOND;

/// A request whose connection the client closed before the response.
#[derive(Clone, Copy)]
struct GivenUp {
    request: Exchange,
    /// From the request to the close.
    wait: Period,
}

/// `connections` are in time order.
pub(super) fn detect(traffic: &Traffic<'_>, connections: &[&TcpConnection<'_>]) -> Vec<Incident> {
    let mut by_request: BTreeMap<_, Vec<GivenUp>> = BTreeMap::new();
    // A connection that was never served counts as failed instead.
    for connection in connections.iter().filter(|it| it.ending.failure.is_none()) {
        if let Some(closed) = connection.client_close()
            && let Some(request) = connection.pending_at(closed)
            && closed - request.time() >= MIN_TIMEOUT
        {
            let key = (client_of(traffic, connection), request.api_key());
            let wait = Period::new(request.time(), closed);
            by_request.entry(key).or_default().push(GivenUp { request, wait });
        }
    }
    by_request.retain(|_, all| all.len() >= MIN_TIMEOUTS);
    let reads = LazyCell::new(|| reads_by_client(traffic));
    let incidents = by_request.into_iter().filter_map(|((client, _), mut all)| {
        all.sort_by_key(|it| it.wait.length());
        let timeout = all.get(all.len() / 2)?.wait.length();
        all.retain(|it| (it.wait.length() - timeout).abs() <= timeout / 10);
        all.sort_by_key(|it| it.wait.start);
        (n_in_succession(traffic, &all, &reads) >= MIN_TIMEOUTS)
            .then(|| incident(traffic, client, &all, timeout))?
    });
    incidents.collect()
}

/// The numbers of each client's fetches, and of its lookups of a position.
fn reads_by_client<'a>(traffic: &Traffic<'a>) -> HashMap<ClientKey<'a>, Vec<u32>> {
    let mut reads: HashMap<_, Vec<u32>> = HashMap::default();
    let apis = [ApiKey::LIST_OFFSETS, ApiKey::OFFSET_FETCH, ApiKey::FETCH];
    for exchange in apis.into_iter().flat_map(|api| traffic.of_api(api)) {
        reads.entry(traffic.client(&exchange)).or_default().push(exchange.n);
    }
    reads
}

/// How many of the requests one running client sent, each after it had given up the one before.
fn n_in_succession<'a>(
    traffic: &Traffic<'a>,
    all: &[GivenUp],
    reads: &HashMap<ClientKey<'a>, Vec<u32>>,
) -> usize {
    let [first, _, _, ..] = all else {
        return all.len();
    };
    let client = traffic.client(&first.request);
    let servers = BTreeSet::from_iter(all.iter().map(|it| it.request.server()));
    let given_up = BTreeSet::from_iter(all.iter().map(|it| it.request.n));
    let is_new_run = |exchange: &Exchange| {
        exchange.api_key() != ApiKey::FETCH
            || servers.contains(&exchange.server())
                && !given_up.contains(&exchange.n)
                && (exchange.records > 0 || closes_session(traffic, exchange))
    };
    let own = if first.request.api_key() == ApiKey::FETCH { reads.get(&client) } else { None };
    let own = own
        .into_iter()
        .flatten()
        .filter_map(|&n| traffic.index.exchange(n as usize))
        .filter(is_new_run);
    let mut starts = Vec::from_iter(own.map(|exchange| exchange.time()));
    starts.sort_unstable();
    let n_starts_until = |time: i64| starts.partition_point(|&start| start <= time);
    let (mut n_successive, mut closed) = (1, first.wait.end);
    for next in all {
        if next.wait.start >= closed {
            n_successive += usize::from(n_starts_until(closed) == n_starts_until(next.wait.start));
            closed = next.wait.end;
        }
    }
    n_successive
}

/// Whether a Fetch request names its session with the final epoch (KIP-227).
fn closes_session(traffic: &Traffic<'_>, fetch: &Exchange) -> bool {
    traffic.request(fetch).is_some_and(|request| {
        request.int("SessionId").is_some_and(|id| id != 0)
            && request.int("SessionEpoch") == Some(-1)
    })
}

fn incident(
    traffic: &Traffic<'_>,
    client: ClientKey<'_>,
    all: &[GivenUp],
    timeout: i64,
) -> Option<Incident> {
    let period = all.iter().map(|it| it.wait).reduce(Period::union)?;
    let request = all.first()?.request;
    let api = request.api_key();
    // A response that came after the close does not shorten what the request allowed.
    let pending = Exchange { response: None, records: 0, ..request };
    let allowed = allowed_wait(traffic.session, traffic.index, &pending);
    let groups = traffic.groups_in(all.iter().map(|it| &it.request));
    let operation = if groups.is_empty() {
        api.to_string()
    } else {
        format!("{api} for {}", named("group", groups.iter().map(String::as_str)))
    };
    let mut summary = format!(
        "{operation} was given up {} in {}: the client's side closed the connection {} after each request",
        times(all.len()),
        duration(period.length()),
        duration(timeout),
    );
    let mut figures = vec![
        (Figure::Connections, all.len() as i64),
        (Figure::DurationMs, period.length() / MILLISECOND),
        (Figure::TimeoutMs, timeout / MILLISECOND),
    ];
    let advice = if allowed > timeout {
        let field = wait_field(api);
        summary += &format!(", although {field} lets the broker take {}", duration(allowed));
        figures.push((Figure::AllowedMs, allowed / MILLISECOND));
        format!(
            "raise the read timeout of the client, or of a proxy on its path, above {}, or lower the \
             setting behind {field}",
            duration(allowed)
        )
    } else {
        "read the broker's log and request metrics for this API, or raise the client's timeout"
            .to_owned()
    };
    let evidence = all.iter().map(|GivenUp { request, wait }| {
        let detail = format!("closed {} after the request", duration(wait.length()));
        let close =
            Evidence::segment(SegmentRef::close(request.connection), Some(wait.end), detail);
        Evidence { n: Some(request.n), ..close }
    });
    Some(Incident {
        summary,
        advice,
        targets: groups.into_iter().chain([api.to_string()]).collect(),
        scope: traffic.scope(all.iter().map(|it| &it.request)),
        figures,
        periods: all.iter().map(|it| it.wait).collect(),
        ..Incident::new(IncidentKind::NoProgress, client.text(), evidence.collect())
    })
}
