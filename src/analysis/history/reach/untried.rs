//! Finds the clients that keep looking up their brokers and never connect to them. A host name that
//! does not resolve leaves no other trace in TCP.
//!
//! A tool that only reads Metadata also connects to no broker. So a client needs brokers only if it
//! asks for a coordinator, or if its library repeats Metadata requests on its own.

use std::collections::BTreeSet;

use foldhash::HashMap;

use super::{Clients, Miss, MissKind, Served, named_coordinator, wrong_node};
use crate::analysis::history::{
    Absence, History,
    endings::TcpConnection,
    fields::fields,
    periods::Period,
    retries::{Resolution, outlasts_retries},
    topology::Node,
};
use crate::protocol::event::{MILLISECOND, SECOND};
use crate::protocol::schema::{ApiKey, ApiProperty, Direction};
use crate::source::session::Exchange;

/// How many lookups show that a client is retrying. A healthy client makes up to three at its start.
const MIN_LOOKUPS: usize = 5;

/// The longest mean interval between retries: librdkafka's `reconnect.backoff.max.ms`.
const MAX_INTERVAL: i64 = 10 * SECOND;

/// A tool connects in order to ask, and asks at once. A request that comes this long after the
/// previous response on a new connection was sent by a timer; librdkafka's fires every second.
const MIN_TIMER_DELAY: i64 = 500 * MILLISECOND;

pub(super) fn find<'a>(
    history: &History<'a>,
    served: &Served<'a>,
    clients: &Clients<'_, 'a>,
) -> Vec<Miss<'a>> {
    // A connection without a readable request may be the attempt of any client on its host.
    let mut anonymous: HashMap<_, Vec<_>> = HashMap::default();
    for connection in &history.endings.connections {
        if connection.exchanges().all(|exchange| exchange.request.is_none()) {
            let host = history.topology.dialling_host(connection.host(), connection.server());
            anonymous.entry(host).or_default().push(connection);
        }
    }
    let misses = clients.connections.values().filter_map(|connections| {
        let (brokers, lookups) = needs(history, clients, connections)?;
        let first = lookups.first()?;
        let period = Period::new(first.time(), lookups.last()?.time());
        let times = lookups.iter().map(Exchange::time);
        let is_retrying = lookups.len() >= MIN_LOOKUPS
            && period.length() / lookups.len() as i64 <= MAX_INTERVAL
            && outlasts_retries(times, period.length(), Resolution::Unresolved);
        let (listing, listeners) = is_retrying.then(|| clients.listing(first, &brokers))??;
        let host = connections.first()?.host();
        let may_have_tried = anonymous.get(&host).into_iter().flatten().any(|other| {
            period.contains(other.tcp.start)
                && listeners.iter().any(|listener| listener.port == other.server().port)
        });
        let gaps = history.capture_gaps();
        let may_be_filtered =
            !gaps.is_taken_on(host) && !brokers.iter().all(|&node| served.is_captured(node));
        let is_hidden = gaps.hides_most_of(&Absence { period, client: Some(host), server: None })
            || may_have_worked(history, connections, &brokers, lookups.len());
        let kind = MissKind::NeverTried { lookups, may_be_filtered };
        (!is_hidden && !may_have_tried).then_some(Miss { listing, listeners, kind })
    });
    misses.collect()
}

/// Whether a client's uncaptured requests may be work for one of `brokers`, rather than a few more
/// lookups at a bootstrap address.
fn may_have_worked(
    history: &History<'_>,
    connections: &[&TcpConnection<'_>],
    brokers: &BTreeSet<Node>,
    n_lookups: usize,
) -> bool {
    let exchanges = connections.iter().flat_map(|connection| connection.exchanges());
    let unknown: Vec<_> = exchanges.filter(|exchange| exchange.api.is_none()).collect();
    unknown.len() * MIN_LOOKUPS > n_lookups
        || unknown.iter().any(|sent| {
            let node = history.topology.broker_of(sent.connection, sent.server(), sent.time());
            node.is_some_and(|node| brokers.contains(&node))
        })
}

/// The brokers that a client needs and its successful lookups of them, in time order. Returns `None`
/// if the client sent a request that is meant for a particular broker.
fn needs(
    history: &History<'_>,
    clients: &Clients<'_, '_>,
    connections: &[&TcpConnection<'_>],
) -> Option<(BTreeSet<Node>, Vec<Exchange>)> {
    let exchanges = || {
        connections
            .iter()
            .flat_map(|connection| connection.exchanges())
            .filter(|sent| sent.api.is_some())
    };
    // Any broker gives out a producer id, but a transactional id needs its coordinator.
    let is_idempotent_start = |exchange: &Exchange| {
        exchange.api_key() == ApiKey::INIT_PRODUCER_ID
            && fields(history.session, exchange, Direction::Request)
                .is_some_and(|request| request.text("TransactionalId").is_none())
    };
    if !exchanges()
        .all(|sent| sent.api_key().is(ApiProperty::AnyBroker) || is_idempotent_start(&sent))
        || exchanges().any(|sent| wrong_node::is_rejected(history, &sent))
    {
        return None;
    }
    let (mut brokers, mut lookups): (BTreeSet<_>, Vec<_>) = exchanges()
        .filter_map(|exchange| Some((named_coordinator(history, &exchange)?, exchange)))
        .unzip();
    if lookups.is_empty() && refreshes_by_itself(history, connections) {
        let first = exchanges().next()?;
        let snapshots = clients.snapshots_of(&first);
        for snapshot in snapshots.filter(|it| history.index.errors(&it.exchange).is_empty()) {
            let request = fields(history.session, &snapshot.exchange, Direction::Request);
            if request.is_some_and(|request| request.rows("Topics").next().is_some()) {
                let rows = snapshot.topics().iter().flat_map(|topic| &topic.partitions);
                let cluster = snapshot.cluster();
                brokers.extend(rows.map(|row| Node { cluster, id: row.leader }));
                lookups.push(snapshot.exchange);
            }
        }
    }
    lookups.sort_by_key(Exchange::time);
    Some((brokers, lookups))
}

/// Whether a client's library, rather than its application, keeps asking for Metadata.
fn refreshes_by_itself(history: &History<'_>, connections: &[&TcpConnection<'_>]) -> bool {
    let n_delayed = connections.iter().filter(|connection| asks_late(connection)).count();
    n_delayed >= MIN_LOOKUPS && n_delayed * 2 > connections.len()
        || matches!(connections, [only] if is_java_bootstrap(history, only))
}

/// Whether the first Metadata request of a new connection waited for a timer.
fn asks_late(connection: &TcpConnection<'_>) -> bool {
    let mut idle_since = connection.tcp.start;
    for exchange in connection.exchanges() {
        if exchange.api_key() == ApiKey::METADATA {
            return connection.info.from_start
                && exchange.time().saturating_sub(idle_since) >= MIN_TIMER_DELAY;
        }
        idle_since = exchange.response.map_or(i64::MAX, |response| response.last_time);
    }
    false
}

/// Java's client leaves its bootstrap connection once it knows the brokers, and asks there again
/// only if it can connect to none of them (KIP-899).
fn is_java_bootstrap(history: &History<'_>, connection: &TcpConnection<'_>) -> bool {
    let first =
        connection.exchanges().next().filter(|_| connection.exchange_numbers.len() > MIN_LOOKUPS);
    first
        .and_then(|first| fields(history.session, &first, Direction::Request))
        .is_some_and(|request| request.text("ClientSoftwareName") == Some("apache-kafka-java"))
}
