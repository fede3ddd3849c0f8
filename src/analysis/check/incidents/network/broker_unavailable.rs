//! `broker-unavailable`: a broker stops serving, and has not handed its partitions over to another.

use std::{collections::BTreeMap, net::IpAddr};

use super::{
    connections::{
        Connections, TcpConnection, broker_name, canonical, cluster_of, may_be_same_cluster,
        node_at, outcome, scope_of, sole,
    },
    offline_partition,
};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure,
        incident::{Incident, Scope},
        kind::IncidentKind,
        mechanism::lacks_replicas,
        phrases::{list, list_partitions},
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    ErrorClass,
    brokers::{Broker, Episode, FailureMode, unanswered},
    defaults::{RECONNECT_BACKOFF_MAX, REQUEST_TIMEOUT},
    periods::{Period, during},
};
use crate::protocol::event::{MILLISECOND, Text, counted, duration};
use crate::protocol::schema::error_codes::KAFKA_STORAGE_ERROR;
use crate::source::session::Close;

pub(super) fn detect(traffic: &Traffic<'_>, connections: &Connections<'_>) -> Vec<Incident> {
    let outages = &traffic.history.brokers().outages;
    if outages.is_empty() {
        return Vec::new();
    }
    let mut errors = failover_errors(traffic);
    errors.sort_unstable();
    let mut closed: Vec<_> = connections
        .all()
        .filter_map(|connection| Some((connection.client_close()?, connection)))
        .collect();
    closed.sort_by_key(|&(time, _)| time);
    let mut incidents = Vec::new();
    let mut sole_hosts = BTreeMap::new();
    for outage in outages {
        let sole_host = *sole_hosts
            .entry(outage.servers.clone())
            .or_insert_with(|| sole(connections.hosts_of(&outage.servers)));
        let sole_witness = if outage.verdict.is_unsettled() { sole_host } else { None };
        let mut incident = incident(traffic, outage, sole_witness);
        let end =
            incident.period().map_or(outage.start, |Period { end, .. }| end) + REQUEST_TIMEOUT;
        let connection = outage.interrupted.first().or(outage.attempts.first());
        let cluster = connection.map(|connection| cluster_of(traffic, connection));
        let failed = during(&errors, Period::new(outage.start, end)).copied().filter(|&n| {
            cluster.zip(traffic.cluster_at(n)).is_some_and(|(a, b)| may_be_same_cluster(a, b))
                && is_affected(traffic, &incident.scope, n)
        });
        let explained = Vec::from_iter(failed.chain(outgoing_requests(&closed, outage)));
        incident.explained_exchanges.extend(explained);
        incident.explained_exchanges.extend(lost_earlier(traffic, connections, outage));
        incidents.push(incident);
    }
    incidents
}

/// Whether a failing broker concerns exchange `n`: its client lost or waited for that broker, it
/// names a topic that the broker led, or its error says that a replica is missing.
pub(super) fn is_affected(traffic: &Traffic<'_>, scope: &Scope, n: u32) -> bool {
    let was_led = |topic: &str| {
        let next = scope.partitions.range((topic.to_owned(), i32::MIN)..).next();
        next.is_some_and(|(other, _)| other == topic)
    };
    traffic.index.exchange(n as usize).is_some_and(|exchange| {
        scope.has_client(traffic.client(&exchange))
            || traffic.index.used_topics(&exchange).any(was_led)
            || traffic.index.sent_errors(&exchange).iter().copied().any(lacks_replicas)
    })
}

/// The response times and numbers of the exchanges with errors that a failover can cause.
pub(super) fn failover_errors(traffic: &Traffic<'_>) -> Vec<(i64, u32)> {
    let failed = traffic.index.exchanges().filter(|exchange| {
        let mut codes = traffic.index.sent_errors(exchange).iter();
        codes.any(|&code| {
            code != KAFKA_STORAGE_ERROR
                && ErrorClass::of(exchange.api_key(), code).is_about_cluster()
        })
    });
    failed.filter_map(|exchange| Some((exchange.response?.time, exchange.n))).collect()
}

/// The requests that the broker left open on its own connections to other nodes.
fn outgoing_requests(closed: &[(i64, &TcpConnection<'_>)], outage: &Episode<'_>) -> Vec<u32> {
    let period =
        Period::new(outage.start - RECONNECT_BACKOFF_MAX, outage.start + RECONNECT_BACKOFF_MAX);
    let outgoing = during(closed, period).copied().filter(|connection| {
        let client = canonical(connection.info.client.addr);
        outage.servers.iter().any(|server| server.addr == client)
    });
    outgoing.flat_map(unanswered).map(|exchange| exchange.n).collect()
}

/// `sole_witness` is the only captured client host, if the fault may as well lie in its path.
fn incident(traffic: &Traffic<'_>, outage: &Episode<'_>, sole_witness: Option<IpAddr>) -> Incident {
    let (topology, failover) = (&traffic.history.topology, &outage.failover);
    let node = outage.servers.iter().find_map(|&server| node_at(traffic, server, outage.start));
    let subject = broker_name(node, &list(&outage.servers));
    let (interrupted, attempts) = (of_clients(&outage.interrupted), of_clients(&outage.attempts));
    let (n_interrupted, n_attempts) = (interrupted.len(), attempts.len());
    let mut figures = vec![
        (Figure::LostConnections, n_interrupted as i64),
        (Figure::FailedAttempts, n_attempts as i64),
    ];
    let mut symptoms = Vec::new();
    let waiting = outage.silence.as_ref().map_or(&[][..], |silence| &silence.waiting);
    if !waiting.is_empty() {
        symptoms.push(format!("{} overdue", counted(waiting.len(), "request")));
    }
    if n_interrupted > 0 {
        symptoms.push(format!("{} lost", counted(n_interrupted, "connection")));
    }
    if n_attempts > 0 {
        let attempts = counted(n_attempts, "connection attempt");
        symptoms.push(format!("{attempts} {}", outcome(&outage.attempts)));
    }
    let downtime = outage.recovered.map(|time| time - outage.start);
    figures.extend(downtime.map(|nanos| (Figure::DowntimeMs, nanos / MILLISECOND)));
    let what = match sole_witness {
        Some(host) => format!("was unreachable from {host}"),
        None if outage.silence.is_some() => "stopped answering".to_owned(),
        None if outage.has_survivor || outage.verdict.fault == FailureMode::Refusal => {
            "accepted no connections".to_owned()
        }
        None if downtime.is_some() => "went down".to_owned(),
        None => "went down and was not seen again".to_owned(),
    };
    let certain = Period::new(outage.start, failover.down_until);
    let how_long = match downtime {
        None => String::new(),
        Some(nanos) => {
            figures.push((Figure::MinDowntimeMs, certain.length() / MILLISECOND));
            if !outage.shows_start() {
                format!(" for at least {}", duration(certain.length()))
            } else if nanos > certain.length() {
                format!(" for between {} and {}", duration(certain.length()), duration(nanos))
            } else {
                format!(" for {}", duration(nanos))
            }
        }
    };
    let mut summary = format!("{what}{how_long}: {}", list(symptoms));
    if sole_witness.is_some() {
        summary += "; no other host's traffic to it was captured";
    }

    let interrupted = interrupted.iter().map(|connection| interruption(connection, outage.start));
    let attempts = attempts.iter().map(|connection| connection.failed_attempt());
    let mut evidence: Vec<Evidence> = interrupted.chain(attempts).collect();
    if let Some(first) = waiting.iter().min_by_key(|exchange| exchange.time()) {
        let piece =
            Evidence::wait(first, format!("{} was the first request to wait", first.api_key()));
        evidence.push(Evidence { time: Some(outage.start), ..piece });
    }
    let n_moved = failover.moves().count();
    let n_stranded = n_moved + failover.n_unmoved;
    if let Some(last) = failover.moves().max_by_key(|moved| moved.time) {
        let elapsed = last.time - outage.start;
        let partitions = if n_moved == n_stranded {
            counted(n_moved, "partition")
        } else {
            format!("{n_moved} of {n_stranded} partitions")
        };
        summary +=
            &format!("; clients saw a new leader for {partitions} after {}", duration(elapsed));
        figures.push((Figure::LeaderMoves, n_moved as i64));
        figures.push((Figure::FailoverMs, elapsed / MILLISECOND));
        let leader = last.to.id;
        let partition = &last.partition;
        let detail = format!("Metadata names broker {leader} as the leader of ");
        let detail = Text::from(detail) + partition.text();
        let field = FieldRef::response(&["LeaderId"])
            .in_partition(partition.topic.name.clone(), partition.index);
        evidence.extend(traffic.cite_response(last.n, field, detail));
    } else if n_stranded > 0 {
        summary += &format!("; no new leader was seen for {}", counted(n_stranded, "partition"));
    }
    let mut advice = remedy(outage.verdict.fault).to_owned();
    let leaderless: Vec<_> = failover
        .stranded
        .keys()
        .filter_map(|partition| {
            let end = outage.recovered.unwrap_or(i64::MAX);
            let state = topology.state_at(partition, end)?;
            (!state.has_leader()).then_some((partition, state))
        })
        .collect();
    if let Some((_, state)) = leaderless.first() {
        let (reason, remedy) = offline_partition::explain(state);
        let partitions =
            list_partitions(leaderless.iter().map(|(partition, _)| partition.name_and_index()));
        summary += &format!("; {partitions} had no leader meanwhile, because {reason}");
        advice += &format!("; {remedy}");
    }
    let connections = [outage.interrupted.as_slice(), outage.attempts.as_slice()].concat();
    let mut scope = scope_of(traffic, &connections);
    waiting.iter().for_each(|exchange| scope.add_client(traffic.client(exchange)));
    for (topic, index) in failover.stranded.keys().map(|partition| partition.name_and_index()) {
        scope.topics.insert(topic.to_owned());
        scope.partitions.insert((topic.to_owned(), index));
    }
    let open_requests = outage.interrupted.iter().flat_map(|connection| unanswered(connection));
    Incident {
        summary,
        advice,
        scope,
        figures,
        end: Some(certain.end),
        latest_end: Some(outage.recovered.unwrap_or(i64::MAX)),
        periods: vec![
            evidence.iter().filter_map(|it| it.time).map(Period::at).fold(certain, Period::union),
        ],
        explained_exchanges: open_requests
            .chain(waiting.iter().copied())
            .map(|exchange| exchange.n)
            .collect(),
        explained_connections: outage.attempts.iter().map(|connection| connection.n).collect(),
        ..Incident::new(IncidentKind::BrokerUnavailable, subject, evidence)
    }
}

/// The requests on which the broker hung up before the first failed attempt, when it had already left
/// Metadata.
fn lost_earlier(
    traffic: &Traffic<'_>,
    connections: &Connections<'_>,
    outage: &Episode<'_>,
) -> Vec<u32> {
    if outage.shows_start() {
        return Vec::new();
    }
    let broker = outage.node.map(Broker::Node);
    let events = traffic.history.brokers().events.iter().filter(|it| Some(it.broker) == broker);
    let Some(absence) = events.map(|it| it.absence()).find(|it| it.contains(outage.start)) else {
        return Vec::new();
    };
    let period = Period::new(absence.start - RECONNECT_BACKOFF_MAX, outage.start);
    let all =
        outage.servers.iter().filter_map(|server| connections.by_server.get(server)).flatten();
    let closed = all.filter(|it| it.info.is_closed_by_server() && period.contains(it.tcp.end));
    closed.flat_map(unanswered).map(|exchange| exchange.n).collect()
}

pub(super) fn remedy(fault: FailureMode) -> &'static str {
    match fault {
        FailureMode::Unknown => {
            "look for a crash or a pause of the whole process, in its log and its garbage collection \
             log; then check its host, the network path and any proxy in front of it"
        }
        FailureMode::Stall => {
            "its host acknowledged the requests, so look for a pause of the whole process: in its \
             garbage collection log first, then on its host; check any proxy in front of it"
        }
        FailureMode::Crash => {
            "its process ended without handing over its partitions, so look in its log and that of \
             its host for a crash or a kill; SIGTERM moves the leaders first"
        }
        FailureMode::CrashOrRefusal => {
            "its process ended without handing over its partitions, unless a firewall or proxy \
             refused on its behalf, so look in its log and that of its host for a crash or a kill; \
             SIGTERM moves the leaders first"
        }
        FailureMode::Exit | FailureMode::Controller | FailureMode::ControllerExit => {
            "the capture does not show how it stopped, so read its log, unless it was stopped on purpose"
        }
        FailureMode::Shutdown => {
            "it was shut down while no other broker served, so start it again, and keep another \
             broker running during a restart"
        }
        FailureMode::Refusal => {
            "the cluster still listed it, so it probably kept running: look for a firewall or proxy \
             that refuses connections on its behalf, then check its listener and its log"
        }
        FailureMode::Listener => {
            "an older connection outlived the failure, so the broker kept running: check its listener, \
             and any firewall or proxy in front of it"
        }
        FailureMode::Host => {
            "its host does not answer, and the cluster lost it too, so check that host and its \
             network link"
        }
        FailureMode::HostOrPath | FailureMode::Path | FailureMode::PathOfSome => {
            "its host does not answer, so check that host and the network path to it"
        }
        FailureMode::ClusterLink => {
            "it kept answering clients, so check its connections to the controllers and to the other \
             brokers"
        }
    }
}

/// A relay's connections repeat those of its clients, and count only if there are no others.
fn of_clients<'c, 'a>(connections: &[&'c TcpConnection<'a>]) -> Vec<&'c TcpConnection<'a>> {
    let direct = Vec::from_iter(connections.iter().copied().filter(|it| !it.is_relayed));
    if direct.is_empty() { connections.to_vec() } else { direct }
}

/// Evidence of an interrupted connection, at the first request that it left unanswered.
fn interruption(connection: &TcpConnection<'_>, start: i64) -> Evidence {
    let (time, action) = match connection.server_close() {
        Some((time, Close::Fin)) => (time, "closed"),
        Some((time, Close::Reset)) => (time, "reset"),
        None => (start, "stopped responding on"),
    };
    let detail = format!("{} {action} the connection", connection.info.server);
    Evidence {
        n: unanswered(connection).last().map(|exchange| exchange.n),
        ..Evidence::segment(connection.failure(), Some(time), detail)
    }
}
