//! `connection-churn`: a client keeps opening connections and closing them after little use.

use std::collections::BTreeMap;

use super::connections::{Connections, TcpConnection, scope_of};
use crate::analysis::check::{
    evidence::{Evidence, SegmentRef},
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        settings::Setting,
        traffic::{ClientKey, Traffic},
    },
};
use crate::protocol::event::{MILLISECOND, SECOND, counted, duration};

/// A connection is short-lived if its client closes it within this time. Clients keep even an
/// unused connection for 9 minutes (`connections.max.idle.ms`), and give up on a request only after
/// 30 s (`request.timeout.ms`).
const MAX_LIFETIME: i64 = 10 * SECOND;

/// How many successive short-lived connections to one broker are churn. A client needs at most
/// three (bootstrap, data and coordinator), so a few runs of a tool stay below this number.
const MIN_RECONNECTS: usize = 15;

/// The time within which [`MIN_RECONNECTS`] connections must be opened to count as churn.
const WINDOW: i64 = 60 * SECOND;

pub(super) fn detect(traffic: &Traffic<'_>, connections: &Connections<'_>) -> Vec<Incident> {
    // Each client's short-lived connections, and the number of its exchanges on any connection.
    let mut by_client: BTreeMap<ClientKey<'_>, (Vec<&TcpConnection<'_>>, usize)> = BTreeMap::new();
    for connection in connections.all() {
        let mut client = connection.client(traffic);
        client.id = without_instance_number(client.id);
        let (short_lived, n_exchanges) = by_client.entry(client).or_default();
        short_lived.extend(is_short_lived(connection).then_some(connection));
        *n_exchanges += connection.exchange_numbers.len();
    }
    let churning = by_client.iter().filter(|(_, (connections, _))| {
        let mut by_server = connections.chunk_by(|a, b| a.info.server == b.info.server);
        by_server.any(reconnects_often)
    });
    churning
        .map(|(client, (connections, n_exchanges))| {
            incident(traffic, *client, connections, *n_exchanges)
        })
        .collect()
}

fn lifetime(connection: &TcpConnection<'_>) -> Option<i64> {
    Some(connection.client_close()? - connection.tcp.start)
}

/// Whether the client closed a working connection soon after opening it.
fn is_short_lived(connection: &TcpConnection<'_>) -> bool {
    connection.info.from_start
        && lifetime(connection).is_some_and(|lifetime| lifetime <= MAX_LIFETIME)
        && connection
            .exchanges()
            .any(|exchange| exchange.request.is_some() && exchange.response.is_some())
}

/// Strips the counter that clients append to a default id, as in `producer-17`.
fn without_instance_number(id: &str) -> &str {
    match id.rsplit_once('-') {
        Some((name, number)) if !name.is_empty() && number.parse::<u64>().is_ok() => name,
        _ => id,
    }
}

/// Whether a client reconnects to one broker often enough for churn. Overlapping connections do not
/// count, since they may belong to separate instances.
fn reconnects_often(connections: &[&TcpConnection<'_>]) -> bool {
    let mut starts = Vec::new();
    let mut closed = None;
    for connection in connections {
        if Some(connection.tcp.start) >= closed {
            starts.push(connection.tcp.start);
            closed = connection.client_close();
        }
    }
    let mut windows = starts.iter().zip(starts.iter().skip(MIN_RECONNECTS - 1));
    windows.any(|(first, last)| last - first <= WINDOW)
}

fn incident(
    traffic: &Traffic<'_>,
    client: ClientKey<'_>,
    connections: &[&TcpConnection<'_>],
    n_exchanges: usize,
) -> Incident {
    let mut lifetimes: Vec<i64> =
        connections.iter().filter_map(|connection| lifetime(connection)).collect();
    lifetimes.sort_unstable();
    let median = lifetimes.get(lifetimes.len() / 2).copied().unwrap_or_default();
    let start = connections.iter().map(|connection| connection.tcp.start).min();
    let end = connections.iter().filter_map(|connection| connection.client_close()).max();
    let elapsed = end.zip(start).map_or(0, |(end, start)| end - start);
    let n_requests: usize =
        connections.iter().map(|connection| connection.exchange_numbers.len()).sum();
    let evidence = connections.iter().map(|connection| {
        let requests = counted(connection.exchange_numbers.len(), "request");
        let detail = format!(
            "closed after {requests} in {}",
            duration(lifetime(connection).unwrap_or_default())
        );
        Evidence {
            n: connection
                .exchanges()
                .find_map(|exchange| connection.number_if_successful(&exchange)),
            ..Evidence::segment(SegmentRef::close(connection.n), Some(connection.tcp.start), detail)
        }
    });
    Incident {
        summary: format!(
            "opened and closed {} in {} for {}; the median connection lasted {}",
            counted(connections.len(), "connection"),
            duration(elapsed),
            counted(n_requests, "request"),
            duration(median),
        ),
        advice: format!(
            "create one producer, consumer or admin client and reuse it{}",
            traffic
                .library(connections.iter().map(|connection| connection.n))
                .mention("; if it is already reused, raise ", Setting::IdleTimeout),
        ),
        scope: scope_of(traffic, connections),
        figures: vec![
            ("connections", connections.len() as i64),
            ("requests", n_requests as i64),
            ("duration_ms", elapsed / MILLISECOND),
            ("median_lifetime_ms", median / MILLISECOND),
        ],
        share: n_requests as f64 / n_exchanges.max(1) as f64,
        ..Incident::new(IncidentKind::ConnectionChurn, client.text(), evidence.collect())
    }
}
