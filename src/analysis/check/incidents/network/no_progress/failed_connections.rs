//! Clients whose connections to a server keep failing, with nothing ever answered.
//!
//! A client that another server answers has only skipped a dead bootstrap address. If those answers
//! are encrypted, it may equally be stuck after its bootstrap, which is a note. A port probe
//! connects and closes by itself, which is not a failure. Attempts that served connections replace
//! at once are a note too, and so are refusals before a broker first serves.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    MIN_DURATION, Progress, Stage, client_of, replacements::ServedConnections, source_of, stage_of,
};
use crate::analysis::check::{
    evidence::Evidence,
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::{Impact, IncidentKind},
        network::connections::{TcpConnection, outcome, scope_of},
        phrases::{list, list_of},
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::{
    endings::{Brokers, ConnectionFailure, Outcome, Reason, Standing},
    periods::Period,
};
use crate::protocol::event::{MILLISECOND, counted, duration};
use crate::source::session::{Endpoint, MAX_RELAY_DELAY};

/// How often a failure must recur if healthy clients see it too: a stopping server closes new
/// connections, and a client gives up a SYN when it no longer needs the connection.
const MIN_RECURRENCES: usize = 3;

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
    for (doubt, failed) in by_host(traffic, connections, progress) {
        by_servers.entry((doubt, servers(&failed))).or_default().extend(failed);
    }
    let mut attempts = connections.to_vec();
    attempts.retain(|it| it.never_connected() || it.has_failed_tls());
    let groups =
        by_servers.iter().map(|((doubt, _), it)| (*doubt, it, relay_attempts(it, &attempts)));
    let groups = Vec::from_iter(groups);
    let of_relays: BTreeSet<_> = groups.iter().flat_map(|(.., own)| own).map(|it| it.n).collect();
    // A relay's own attempts are reported with the clients that it could not serve.
    let is_of_relay =
        |failed: &Failed<'_>| 2 * count(failed, |it| of_relays.contains(&it.n)) > failed.len();
    let reported =
        groups.iter().filter(|(_, failed, relayed)| !relayed.is_empty() || !is_of_relay(failed));
    reported
        .filter_map(|(doubt, failed, relayed)| {
            let mut incident = incident(traffic, failed, relayed, progress)?;
            if let Some(doubt) = doubt {
                incident.impact = Impact::Waste;
                match doubt {
                    Doubt::Replaced => {
                        incident.figures.push((Figure::Replaced, failed.len() as i64))
                    }
                    Doubt::Early => {
                        incident.figures.push((Figure::BeforeService, failed.len() as i64));
                        incident.advice =
                            "start the broker before its clients, or let them keep trying"
                                .to_owned();
                    }
                    Doubt::Server | Doubt::Client => {}
                }
                incident.summary += match doubt {
                    Doubt::Server => {
                        ". Only its port or name suggests that this server is a broker"
                    }
                    Doubt::Client => {
                        ". The host has encrypted connections to other addresses, so this may only \
                         be a dead bootstrap address"
                    }
                    Doubt::Replaced => ". A connection that was served followed each at once",
                    Doubt::Early => ". The broker began to serve afterwards",
                };
            }
            Some(incident)
        })
        .collect()
}

/// Why failed connections may have done no harm.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Doubt {
    /// The server may not be a broker.
    Server,
    /// The client may be working over encrypted connections.
    Client,
    /// The client only had to try again.
    Replaced,
    /// The broker had yet to serve its first captured connection.
    Early,
}

/// The failed connections of the unserved clients on each host, if they last.
fn by_host<'a, 'c>(
    traffic: &Traffic<'a>,
    connections: &[&'c TcpConnection<'c>],
    progress: &Progress<'a>,
) -> impl Iterator<Item = (Option<Doubt>, Failed<'c>)> {
    let brokers = Brokers::of(&traffic.history, connections);
    let mut by_path: BTreeMap<_, Failed<'c>> = BTreeMap::new();
    let mut first_served = BTreeMap::new();
    for &connection in connections {
        if connection.is_kafka && stage_of(connection) > Stage::Unanswered {
            first_served.entry(connection.server()).or_insert(connection);
        }
        // A port probe through a proxy has a PROXY header too, so that alone shows no client.
        let client = client_of(traffic, connection);
        let client = if client.id.is_empty() { source_of(connection) } else { client };
        by_path.entry((client, connection.server())).or_default().push(connection);
    }
    let mut by_host: BTreeMap<_, Failed<'c>> = BTreeMap::new();
    for ((client, server), own) in by_path {
        let Some(standing) = brokers.standing(server) else { continue };
        // Attempts without a client id may come from any program on the host.
        let is_needed = brokers.is_advertised(server) && !client.id.is_empty();
        let needed = if is_needed { Stage::Working } else { Stage::Starting };
        let stage = progress.stage(client);
        let may_be_stuck = stage < needed && !own.iter().any(|it| is_probe(it));
        let is_unserved = may_be_stuck && own.iter().all(|it| stage_of(it) == Stage::Unanswered);
        let keeps_dropping = may_be_stuck && stage == Stage::Encrypted && keeps_dropping(&own);
        let failed = own.iter().filter(|it| is_failure(it));
        for &connection in failed.filter(|it| !is_ignored(it) || brokers.in_use.contains(&server)) {
            // A server that keeps closing connections does so whatever else the host gets done.
            let is_rejected =
                is_closed_after_tls(connection) || keeps_dropping && connection.is_dropped();
            if !is_rejected && !is_unserved {
                let is_early = connection.ending.failure == Some(ConnectionFailure::Refused)
                    && first_served.get(&server).is_some_and(|first| {
                        first.info.from_start && first.tcp.start > connection.tcp.start
                    });
                if is_early {
                    let key = (Some(Doubt::Early), connection.host());
                    by_host.entry(key).or_default().push(connection);
                }
                continue;
            }
            let doubt = match standing {
                Standing::Conventional => Some(Doubt::Server),
                Standing::Broker if !is_rejected && stage == Stage::Encrypted => {
                    Some(Doubt::Client)
                }
                Standing::Broker => None,
            };
            by_host.entry((doubt, connection.host())).or_default().push(connection);
        }
    }
    let served = ServedConnections::of(connections);
    let has_only_attempts = brokers.has_only_attempts;
    let lasting =
        by_host.into_iter().filter(move |(_, failed)| has_only_attempts || is_lasting(failed));
    lasting.map(move |((doubt, _), failed)| {
        (served.replace(&failed).then_some(Doubt::Replaced).or(doubt), failed)
    })
}

/// Whether a server keeps dropping the connections of one client. A relay in front of a broker that
/// is still starting does so only before it serves the first.
fn keeps_dropping(own: &Failed<'_>) -> bool {
    let first_served = own.iter().position(|it| stage_of(it) > Stage::Unanswered);
    let since = own.iter().skip(first_served.unwrap_or(0)).copied();
    let dropped: Failed<'_> = since.filter(|it| it.is_dropped() && is_failure(it)).collect();
    dropped.len() >= MIN_RECURRENCES && is_lasting(&dropped)
}

/// A timeout includes a retransmission, so it needs no second attempt.
fn is_lasting(failed: &Failed<'_>) -> bool {
    let are_common =
        failed.iter().all(|it| is_closed_after_tls(it)) || failed.iter().any(|it| is_ignored(it));
    let min_failures = if are_common { MIN_RECURRENCES } else { 2 };
    failed.iter().any(|it| it.ending.failure == Some(ConnectionFailure::TimedOut))
        || failed.len() >= min_failures
            && span(failed).is_some_and(|span| span.length() >= MIN_DURATION)
}

/// Whether a connection failed, and neither a controlled shutdown nor a TLS alert explains that.
fn is_failure(connection: &TcpConnection<'_>) -> bool {
    connection.ending.failure.is_some()
        && !matches!(connection.ending.reason, Some(Reason::Shutdown | Reason::Tls(_)))
}

fn is_closed_after_tls(connection: &TcpConnection<'_>) -> bool {
    connection.ending.failure == Some(ConnectionFailure::ClosedAfterTls)
}

fn is_ignored(connection: &TcpConnection<'_>) -> bool {
    connection.ending.failure == Some(ConnectionFailure::Ignored)
}

/// Whether the client only wanted to see that the port is open.
fn is_probe(connection: &TcpConnection<'_>) -> bool {
    connection.is_established()
        && connection.info.counts.a.bytes == 0
        && connection.client_close().is_some()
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

fn incident<'a>(
    traffic: &Traffic<'a>,
    failed: &Failed<'_>,
    relayed: &Failed<'_>,
    progress: &Progress<'a>,
) -> Option<Incident> {
    let period = span(failed)?;
    let mut clients: BTreeSet<_> = failed.iter().map(|it| client_of(traffic, it)).collect();
    if clients.iter().any(|client| !client.id.is_empty()) {
        clients.retain(|client| !client.id.is_empty());
    }
    let name = |&client: &ClientKey<'a>| match client.address {
        Some(host) if client.id.is_empty() && progress.stage(client) > Stage::Unanswered => {
            format!("one of the clients at {host}").into()
        }
        _ => client.text(),
    };
    let are_most =
        |is_counted: fn(&TcpConnection<'_>) -> bool| 2 * count(failed, is_counted) > failed.len();
    let mut summary = format!(
        "{} to {} in {} {}: {}",
        counted(failed.len(), "connection"),
        list(servers(failed)),
        duration(period.length()),
        if are_most(|it| is_closed_after_tls(it) || it.is_half_open()) {
            "failed"
        } else {
            "got no response"
        },
        endings(failed),
    );
    let is_proxy_header_rejected =
        |it: &TcpConnection<'_>| it.has_proxy_header() && it.server_close().is_some();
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
    } else if are_most(is_proxy_header_rejected) {
        let n_rejected = count(failed, is_proxy_header_rejected);
        summary += &format!(". The server closed {n_rejected} after a PROXY protocol header");
        "make the balancer stop sending the PROXY header to this port; a broker reads it as a \
         request size"
    } else if are_most(is_closed_after_tls) {
        summary += ". That usually means that the listener requires SASL, or rejects the client's \
                    mechanism, password or request";
        "compare the client's security.protocol, SASL mechanism and credentials with the listener's; \
         the broker's log says why it closed a connection, and --keylog shows the requests"
    } else if are_most(|it| it.is_half_open()) {
        summary += ". The server answered the SYN, but the client never completed the handshake";
        "check that the server's replies reach the client from the address that it dialled: a \
         firewall may drop them, or they may bypass NAT"
    } else if are_most(|it| it.ending.failure == Some(ConnectionFailure::Unanswered)) {
        let waits = failed.iter().filter_map(|it| Some(it.client_close()? - it.last_sent()?));
        let longest = duration(waits.max().unwrap_or(0).max(0));
        summary += &format!(". The server accepted them, and the client waited up to {longest}");
        "check that this is a broker's port, that the broker is neither frozen nor at \
         max.connections, and that the client waits long enough; a proxy on the path may also \
         accept connections that it cannot forward"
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
        targets: servers(failed).iter().map(Endpoint::to_string).collect(),
        scope: scope_of(traffic, failed),
        figures: vec![
            (Figure::Connections, failed.len() as i64),
            (Figure::DurationMs, period.length() / MILLISECOND),
        ],
        periods: vec![period],
        explained_connections: failed.iter().chain(relayed).map(|it| it.n).collect(),
        ..Incident::new(
            IncidentKind::NoProgress,
            list_of(clients.iter().map(name)),
            evidence.collect(),
        )
    })
}

/// How the connections ended, e.g. `3 refused and 5 closed by the server`.
fn endings(failed: &Failed<'_>) -> String {
    let mut counts: BTreeMap<_, usize> = BTreeMap::new();
    for connection in failed {
        let ending = match connection.ending.outcome {
            _ if is_closed_after_tls(connection) => {
                "closed by the server soon after the TLS handshake"
            }
            Outcome::Server(_) if connection.is_redirected => "closed by the sidecar",
            Outcome::Server(_) => "closed by the server",
            Outcome::Client(_) => "closed by the client",
            Outcome::Connecting => "given up after one SYN",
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
