//! `connection-churn`: a client keeps opening connections and closing them after little use.

use std::collections::BTreeMap;

use super::connections::{Connections, TcpConnection, scope_of};
use crate::analysis::check::{
    evidence::{Evidence, SegmentRef},
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::IncidentKind,
        settings::Setting,
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::History;
use crate::protocol::event::{MILLISECOND, SECOND, counted, duration};
use crate::protocol::schema::ApiKey;

/// A connection is short-lived if its client closes it within this time. Clients keep even an
/// unused connection for 9 minutes (`connections.max.idle.ms`), and give up on a request only after
/// 30 s (`request.timeout.ms`).
const MAX_LIFETIME: i64 = 10 * SECOND;

/// How many successive short-lived connections to one broker are churn. A client needs at most
/// three (bootstrap, data and coordinator), so a few runs of a tool stay below this number.
const MIN_RECONNECTS: usize = 15;

/// The time within which [`MIN_RECONNECTS`] connections must be opened to count as churn.
const WINDOW: i64 = 60 * SECOND;

/// The cost of metadata is worth a mention from this total, and from this mean for a connection.
/// Metadata for a few topics has under a kilobyte.
const MIN_METADATA_BYTES: u64 = 1_000_000;
const LARGE_METADATA_BYTES: u64 = 10_000;

pub(super) fn detect(traffic: &Traffic<'_>, connections: &Connections<'_>) -> Vec<Incident> {
    // Each client's short-lived connections, and the number of its exchanges on any connection.
    let mut by_client: BTreeMap<ClientKey<'_>, (Vec<&TcpConnection<'_>>, usize)> = BTreeMap::new();
    for connection in connections.all().filter(|connection| !connection.is_relayed) {
        let mut client = connection.client(traffic);
        client.id = without_instance_number(client.id);
        let (short_lived, n_exchanges) = by_client.entry(client).or_default();
        // Reusing the client would not help if it cannot read the server's only response.
        let is_unreadable =
            connection.last_exchange().is_some_and(|it| traffic.index.is_misencoded_refusal(&it));
        if is_short_lived(connection) && !is_unreadable {
            short_lived.push(connection);
        }
        *n_exchanges += connection.exchange_numbers.len();
    }
    let churning = by_client.iter().filter(|(_, (connections, _))| {
        let mut by_server = connections.chunk_by(|a, b| a.server() == b.server());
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
    let mut incident = Incident {
        advice: format!(
            "create one producer, consumer or admin client and reuse it{}",
            traffic
                .library(connections.iter().map(|connection| connection.n))
                .mention("; if it is already reused, raise ", Setting::IdleTimeout),
        ),
        scope: scope_of(traffic, connections),
        share: n_requests as f64 / n_exchanges.max(1) as f64,
        ..Incident::new(IncidentKind::ConnectionChurn, client.text(), evidence.collect())
    };
    describe(&mut incident, &traffic.history);
    incident
}

/// Sets the summary and figures from the connections in the evidence, which may be of several hosts.
pub(in crate::analysis::check::incidents) fn describe(
    incident: &mut Incident,
    history: &History<'_>,
) {
    let cited = incident.evidence.iter().filter_map(|piece| piece.connection);
    let connections = Vec::from_iter(cited.filter_map(|n| history.endings.connection(n)));
    let mut lifetimes = Vec::from_iter(connections.iter().copied().filter_map(lifetime));
    lifetimes.sort_unstable();
    let median = lifetimes.get(lifetimes.len() / 2).copied().unwrap_or_default();
    let start = connections.iter().map(|connection| connection.tcp.start).min();
    let end = connections.iter().filter_map(|connection| connection.client_close()).max();
    let elapsed = end.zip(start).map_or(0, |(end, start)| end - start);
    let exchanges = || connections.iter().flat_map(|connection| connection.exchanges());
    let n_requests = exchanges().count();
    let hosts = match incident.who().hosts().len() {
        n @ 2.. => format!("{n} hosts "),
        _ => String::new(),
    };
    incident.summary = format!(
        "{hosts}opened and closed {} in {} for {}; the median connection lasted {}",
        counted(connections.len(), "connection"),
        duration(elapsed),
        counted(n_requests, "request"),
        duration(median),
    );
    incident.figures = vec![
        (Figure::Connections, connections.len() as i64),
        (Figure::Requests, n_requests as i64),
        (Figure::DurationMs, elapsed / MILLISECOND),
        (Figure::MedianLifetimeMs, median / MILLISECOND),
    ];
    let lookups = exchanges().filter(|exchange| exchange.api_key() == ApiKey::METADATA);
    let bytes: u64 = lookups.filter_map(|it| it.response).map(|it| u64::from(it.size)).sum();
    if bytes >= MIN_METADATA_BYTES.max(connections.len() as u64 * LARGE_METADATA_BYTES) {
        let all =
            history.index.connections().iter().map(|it| it.counts.a.bytes + it.counts.b.bytes);
        let percent = (100 * bytes / all.sum::<u64>().max(bytes)).to_string();
        incident.summary += &format!(
            "; their Metadata responses have {:.1} MB, {}% of the capture's traffic",
            bytes as f64 / 1e6,
            if percent == "0" { "under 1" } else { &percent },
        );
        incident.figures.push((Figure::MetadataBytes, bytes as i64));
    }
}
