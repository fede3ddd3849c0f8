//! Clients whose connections to a server keep failing, with nothing ever answered.
//!
//! A client that another server answers has only skipped a dead bootstrap address. A port probe
//! connects and closes by itself, which is no failure.

use std::collections::{BTreeMap, BTreeSet};

use super::{MIN_DURATION, Progress, Stage, client_of, stage_of};
use crate::analysis::check::{
    evidence::Evidence,
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        network::connections::{TcpConnection, outcome, scope_of},
        phrases::list,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    endings::{Outcome, Reason, is_kafka_address},
    periods::Period,
};
use crate::protocol::event::{MILLISECOND, SECOND, counted, duration};
use crate::source::session::{Endpoint, Handshake, MAX_RELAY_DELAY};

type Failed<'c> = Vec<&'c TcpConnection<'c>>;

/// Returns one incident for the hosts that fail at the same servers. `connections` are in time order.
pub(super) fn detect<'a>(
    traffic: &Traffic<'a>,
    connections: &[&TcpConnection<'_>],
    progress: &Progress<'a>,
) -> Vec<Incident> {
    if !connections.iter().any(|connection| is_failure(connection)) {
        return Vec::new();
    }
    let mut by_servers: BTreeMap<_, Failed<'_>> = BTreeMap::new();
    for failed in by_host(traffic, connections, progress) {
        by_servers.entry(servers(&failed)).or_default().extend(failed);
    }
    let mut attempts = connections.to_vec();
    attempts.retain(|it| it.has_failed() || it.has_failed_tls());
    let groups = Vec::from_iter(by_servers.values().map(|it| (it, relay_attempts(it, &attempts))));
    let of_relays: BTreeSet<_> = groups.iter().flat_map(|(_, own)| own).map(|it| it.n).collect();
    let reported = groups.iter().filter(|(failed, relayed)| {
        !relayed.is_empty() || 2 * count(failed, |it| of_relays.contains(&it.n)) <= failed.len()
    });
    reported.filter_map(|(failed, relayed)| incident(traffic, failed, relayed)).collect()
}

/// The failed connections of the unserved clients on each host, if they last.
fn by_host<'a, 'c>(
    traffic: &Traffic<'a>,
    connections: &[&'c TcpConnection<'c>],
    progress: &Progress<'a>,
) -> impl Iterator<Item = Failed<'c>> {
    // If no connection was ever established, the attempts are all that the capture is about.
    let is_all = connections.iter().all(|connection| !connection.is_established());
    let kafka = connections.iter().filter(|connection| connection.is_kafka);
    let brokers: BTreeSet<_> = kafka.map(|connection| connection.server()).collect();
    let mut by_path: BTreeMap<_, Failed<'c>> = BTreeMap::new();
    for &connection in connections {
        let path = (client_of(traffic, connection), connection.server());
        by_path.entry(path).or_default().push(connection);
    }
    let mut by_host: BTreeMap<_, Failed<'c>> = BTreeMap::new();
    for ((client, server), own) in by_path {
        let is_advertised = traffic.history.topology.first_listing(server).is_some();
        let is_broker = is_advertised
            || brokers.contains(&server)
            || is_kafka_address(None, server.port)
            || traffic.session.ports().contains(&server.port);
        // Attempts without a client id may come from any program on the host.
        let is_needed = is_advertised && !client.id.is_empty();
        let needed = if is_needed { Stage::Working } else { Stage::Starting };
        let is_unserved = progress.stage(client) < needed
            && own.iter().all(|it| stage_of(it) == Stage::Unanswered && !is_probe(it));
        if is_unserved && (is_broker || is_all) {
            for connection in own.into_iter().filter(|connection| is_failure(connection)) {
                by_host.entry(connection.host()).or_default().push(connection);
            }
        }
    }
    by_host.into_values().filter(move |failed| {
        let has_timeout = failed.iter().any(|it| it.tcp.handshake == Handshake::TimedOut);
        let is_lasting = span(failed).is_some_and(|span| span.length() >= MIN_DURATION);
        is_all || is_lasting && (failed.len() > 1 || has_timeout)
    })
}

/// Whether a connection was refused, timed out, or ended without the response that was due.
fn is_failure(connection: &TcpConnection<'_>) -> bool {
    let is_dropped = || match connection.server_close() {
        Some((closed, _)) if connection.info.n_exchanges == 0 => {
            let is_unused = connection.info.counts.a.bytes == 0;
            (is_unused || has_proxy_header(connection)) && closed - connection.tcp.start < SECOND
        }
        _ => connection.ending.pending.is_some() && connection.tcp.close.is_some(),
    };
    connection.ending.reason != Some(Reason::Shutdown)
        && (connection.has_failed() || connection.is_server_silent() && is_dropped())
}

/// Whether the client only wanted to see that the port is open.
fn is_probe(connection: &TcpConnection<'_>) -> bool {
    connection.is_established()
        && connection.info.counts.a.bytes == 0
        && connection.client_close().is_some()
}

fn has_proxy_header(connection: &TcpConnection<'_>) -> bool {
    connection.index.proxy_header(connection.n).is_some()
}

/// The failed attempts of a relay on behalf of `failed`: one that starts right after most of the
/// accepted connections. Empty if there is no such pattern.
fn relay_attempts<'c>(failed: &Failed<'c>, attempts: &Failed<'c>) -> Failed<'c> {
    let accepted = || failed.iter().filter(|connection| connection.is_established());
    let mut found = BTreeMap::new();
    for connection in accepted() {
        let start = connection.tcp.start;
        let n_earlier = attempts.partition_point(|attempt| attempt.tcp.start < start);
        let later = attempts.get(n_earlier..).unwrap_or_default().iter();
        let end = connection.tcp.end.min(start.saturating_add(MAX_RELAY_DELAY));
        let mut during = later.take_while(|attempt| attempt.tcp.start <= end);
        let own = during.find(|attempt| !found.contains_key(&attempt.n));
        found.extend(own.map(|&attempt| (attempt.n, attempt)));
    }
    let is_pattern = found.len() > 1 && 4 * found.len() >= 3 * accepted().count();
    found.into_values().filter(|_| is_pattern).collect()
}

fn incident(traffic: &Traffic<'_>, failed: &Failed<'_>, relayed: &Failed<'_>) -> Option<Incident> {
    let period = span(failed)?;
    let mut clients: BTreeSet<_> = failed.iter().map(|it| client_of(traffic, it)).collect();
    if clients.iter().any(|client| !client.id.is_empty()) {
        clients.retain(|client| !client.id.is_empty());
    }
    let mut summary = format!(
        "{} to {} in {} got no response: {}",
        counted(failed.len(), "connection"),
        list(servers(failed)),
        duration(period.length()),
        endings(failed),
    );
    let n_rejected = count(failed, |it| has_proxy_header(it) && it.server_close().is_some());
    let advice = if !relayed.is_empty() {
        let hosts = BTreeSet::from_iter(relayed.iter().map(|attempt| attempt.host()));
        summary += &format!(
            ". {} of them were followed at once by an attempt from {} to {} ({}), as when a \
             relay cannot reach its broker",
            relayed.len(),
            list(hosts),
            list(servers(relayed)),
            outcome(relayed),
        );
        "check that a broker listens on the address that the relay connects to, and not only on \
         its own 127.0.0.1, and that the relay can reach it"
    } else if 2 * n_rejected > failed.len() {
        summary += &format!(". The server closed {n_rejected} after a PROXY protocol header");
        "make the balancer stop sending the PROXY header to this port; a broker reads it as a \
         request size"
    } else {
        "check the address and port, that a broker listens there, and any firewall or proxy on \
         the path; the broker's log says why it closed a connection"
    };
    // An incident about the relay's attempts is the cause of the clients' failures.
    let cited = if relayed.is_empty() { failed } else { relayed };
    let evidence = cited
        .iter()
        .map(|connection| Evidence { n: connection.ending.pending, ..connection.failed_attempt() });
    Some(Incident {
        summary,
        advice: advice.to_owned(),
        scope: scope_of(traffic, failed),
        figures: vec![
            ("connections", failed.len() as i64),
            ("duration_ms", period.length() / MILLISECOND),
        ],
        periods: vec![period],
        explained_connections: failed.iter().chain(relayed).map(|it| it.n).collect(),
        ..Incident::new(IncidentKind::NoProgress, list(clients), evidence.collect())
    })
}

/// How the connections ended, e.g. `3 refused and 5 closed by the server`.
fn endings(failed: &Failed<'_>) -> String {
    let mut counts: BTreeMap<_, usize> = BTreeMap::new();
    for connection in failed {
        let ending = match connection.ending.outcome {
            Outcome::Server(_) if connection.is_redirected => "closed by the sidecar",
            Outcome::Server(_) => "closed by the server",
            Outcome::Client(_) => "closed by the client",
            other => other.name(),
        };
        *counts.entry(ending).or_default() += 1;
    }
    list(counts.iter().map(|(ending, n)| format!("{n} {ending}")))
}

fn servers(connections: &Failed<'_>) -> BTreeSet<Endpoint> {
    connections.iter().map(|connection| connection.server()).collect()
}

fn span(connections: &Failed<'_>) -> Option<Period> {
    connections.iter().map(|it| Period::new(it.tcp.start, it.tcp.end)).reduce(Period::union)
}

fn count(connections: &Failed<'_>, is_counted: impl Fn(&TcpConnection<'_>) -> bool) -> usize {
    connections.iter().filter(|connection| is_counted(connection)).count()
}
