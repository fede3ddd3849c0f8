//! `network-stall` on a blocked path: a host cannot connect to a broker that serves other hosts.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use super::connections::{
    Connections, TcpConnection, cluster_of, is_broker, outcome, path_name, scope_of,
};
use crate::analysis::check::incidents::{
    incident::Incident,
    kind::{Impact, IncidentKind},
    phrases::list,
    traffic::Traffic,
};
use crate::analysis::history::{
    defaults::RECONNECT_BACKOFF_MAX,
    periods::{Period, Periods},
};
use crate::protocol::event::{MILLISECOND, counted, duration};
use crate::source::session::{Endpoint, StallCause};

/// The failures of one host to connect to one broker, while the broker served other hosts.
pub(super) struct BlockedPath<'c> {
    pub(super) host: IpAddr,
    pub(super) server: Endpoint,
    pub(super) attempts: Vec<&'c TcpConnection<'c>>,
    /// The host's other connections to the broker that were retransmitting meanwhile.
    stalled: Vec<&'c TcpConnection<'c>>,
    periods: Vec<Period>,
}

pub(super) fn find<'c>(connections: &'c Connections<'c>) -> Vec<BlockedPath<'c>> {
    let mut paths = Vec::new();
    for (&server, connections) in &connections.by_server {
        if !connections.iter().any(TcpConnection::never_connected) || !is_broker(connections) {
            continue;
        }
        let mut by_host: BTreeMap<IpAddr, Vec<_>> = BTreeMap::new();
        for connection in connections {
            by_host.entry(connection.host()).or_default().push(connection);
        }
        let (failing, others): (BTreeMap<_, _>, BTreeMap<_, _>) = by_host
            .into_iter()
            .partition(|(_, own)| own.iter().any(|connection| connection.never_connected()));
        let service: Periods = others.into_values().flatten().flat_map(service_times).collect();
        for (host, own) in failing {
            paths.extend(BlockedPath::of(host, server, &own, &service));
        }
    }
    paths
}

/// When a broker was serving a connection: at each response or, if responses are encrypted, for as
/// long as the connection ran without a stall.
fn service_times(connection: &TcpConnection<'_>) -> Vec<Period> {
    if connection.exchange_numbers.is_empty() && connection.tcp.stalls.is_empty() {
        let lifetime = connection.last_heard().map(|end| Period::new(connection.tcp.start, end));
        return lifetime.into_iter().collect();
    }
    let responses = connection.exchanges().filter_map(|exchange| exchange.response);
    responses.map(|response| Period::at(response.time)).collect()
}

impl<'c> BlockedPath<'c> {
    /// Compares the `connections` of a host with the times at which other hosts got `service`.
    fn of(
        host: IpAddr,
        server: Endpoint,
        connections: &[&'c TcpConnection<'c>],
        service: &Periods,
    ) -> Option<BlockedPath<'c>> {
        let mut attempts = Vec::new();
        let mut periods = Vec::new();
        for run in connections.split(|connection| connection.is_established()) {
            let failed = || run.iter().copied().filter(|connection| connection.never_connected());
            let spans =
                failed().map(|attempt| Period::new(attempt.attempt_start(), attempt.tcp.end));
            let Some(period) = spans.reduce(Period::union) else { continue };
            // A broker that stops closes its listening socket first, and responds a moment longer.
            let margin = RECONNECT_BACKOFF_MAX.max(period.length() / 4);
            if service.within(Period::new(period.start + margin, period.end)).next().is_some() {
                attempts.extend(failed());
                periods.push(period);
            }
        }
        let blocked = periods.iter().copied().reduce(Period::union)?;
        let mut stalled = Vec::new();
        for &connection in connections {
            if let Some(stall) = connection.tcp.stalls.last()
                && stall.cause == StallCause::Retransmission
                && stall.start <= blocked.end
                && (stall.end >= blocked.start || connection.last_heard() <= Some(stall.start))
            {
                stalled.push(connection);
                periods.push(Period::new(stall.start, stall.end));
            }
        }
        Some(BlockedPath { host, server, attempts, stalled, periods })
    }
}

/// Returns one incident for the brokers of a cluster that the same hosts cannot reach. Leaves out
/// the paths that `incidents` already explain.
pub(super) fn detect(
    traffic: &Traffic<'_>,
    paths: &[BlockedPath<'_>],
    incidents: &[Incident],
) -> Vec<Incident> {
    let explained: BTreeSet<_> =
        incidents.iter().flat_map(|incident| &incident.explained_connections).collect();
    let unexplained: Vec<_> = paths
        .iter()
        .filter(|path| !path.attempts.iter().any(|attempt| explained.contains(&attempt.n)))
        .collect();
    let mut by_hosts: BTreeMap<_, Vec<&BlockedPath<'_>>> = BTreeMap::new();
    for to_server in unexplained.chunk_by(|a, b| a.server == b.server) {
        let hosts: Vec<_> = to_server.iter().map(|path| path.host).collect();
        let attempt = to_server.iter().find_map(|path| path.attempts.first());
        let cluster = attempt.map(|attempt| cluster_of(traffic, attempt));
        by_hosts.entry((cluster, hosts)).or_default().extend(to_server);
    }
    by_hosts.iter().filter_map(|((_, hosts), paths)| incident(traffic, hosts, paths)).collect()
}

fn incident(
    traffic: &Traffic<'_>,
    hosts: &[IpAddr],
    paths: &[&BlockedPath<'_>],
) -> Option<Incident> {
    let attempts: Vec<_> = paths.iter().flat_map(|path| &path.attempts).copied().collect();
    let stalled: Vec<_> = paths.iter().flat_map(|path| &path.stalled).copied().collect();
    let periods: Vec<_> = paths.iter().flat_map(|path| &path.periods).copied().collect();
    let whole = periods.iter().copied().reduce(Period::union)?;
    let lengths = || periods.iter().map(|period| period.length());
    let servers: BTreeSet<_> = paths.iter().map(|path| path.server).collect();
    let connections = [attempts.as_slice(), stalled.as_slice()].concat();
    let mut symptoms =
        vec![format!("{} {}", counted(attempts.len(), "connection attempt"), outcome(&attempts))];
    if !stalled.is_empty() {
        symptoms.push(format!("{} stalled", counted(stalled.len(), "connection")));
    }
    let subject = path_name(traffic, hosts, &servers, whole.start);
    let evidence = attempts.iter().map(|attempt| attempt.failed_attempt());
    Some(Incident {
        summary: format!(
            "{} cannot reach {} that kept serving other hosts: {} in {}",
            list(hosts),
            if servers.len() == 1 { "a broker" } else { "brokers" },
            list(symptoms),
            duration(whole.length()),
        ),
        advice: "look for a firewall rule, network policy or missing route on this path".to_owned(),
        scope: scope_of(traffic, &connections),
        figures: vec![
            ("stalls", periods.len() as i64),
            ("connections", connections.len() as i64),
            ("lost_ms", lengths().fold(0, i64::saturating_add) / MILLISECOND),
            ("longest_ms", lengths().max()? / MILLISECOND),
            ("failed_attempts", attempts.len() as i64),
            ("duration_ms", whole.length() / MILLISECOND),
        ],
        impact: Impact::Outage,
        periods,
        end: Some(whole.end),
        explained_connections: connections.iter().map(|connection| connection.n).collect(),
        ..Incident::new(IncidentKind::NetworkStall, subject, evidence.collect())
    })
}
