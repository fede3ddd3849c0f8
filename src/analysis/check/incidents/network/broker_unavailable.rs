//! `broker-unavailable`: a broker stops serving without handing over its partitions first.
//!
//! An outage is reported if two connection attempts fail. After a lost connection, one failed
//! attempt or three unserved connections are enough, as is a broker that loses its partitions and
//! leaves Metadata. An outage is not reported if it ends within `reconnect.backoff.max.ms`, or if a
//! controlled shutdown began in the `request.timeout.ms` before it.

use std::{collections::BTreeMap, net::IpAddr};

use super::{
    blocked_paths::BlockedPath,
    connections::{
        Connections, TcpConnection, broker_name, canonical, cluster_of, may_be_same_cluster,
        outcome, scope_of, sole,
    },
    offline_partition,
    outages::{self, Outage, unanswered},
};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        incident::{Incident, Scope},
        kind::IncidentKind,
        mechanism::lacks_replicas,
        phrases::{list, list_partitions},
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    defaults::{RECONNECT_BACKOFF_MAX, REQUEST_TIMEOUT},
    endings::{HANDOVER_ERRORS, Reason},
    periods::Period,
    topology::{LeaderMove, Node, TopicPartition, Topology},
};
use crate::protocol::event::{MILLISECOND, Text, counted, duration};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;
use crate::source::session::{Close, Exchange, Handshake};

/// How many refused or timed-out attempts show an outage if no connection was interrupted. A single
/// failure can come from a full listen queue.
const MIN_FAILED_ATTEMPTS: usize = 2;

/// How many accepted but unserved connections show an outage. A running broker also closes a
/// connection on a request that it cannot read.
const MIN_UNSERVED_ATTEMPTS: usize = 3;

/// Besides [`HANDOVER_ERRORS`], the errors that the remaining brokers return while they take over.
const FAILOVER_ERRORS: &[&str] = &[
    "LEADER_NOT_AVAILABLE",
    "REQUEST_TIMED_OUT",
    "BROKER_NOT_AVAILABLE",
    "REPLICA_NOT_AVAILABLE",
    "NETWORK_EXCEPTION",
    "COORDINATOR_LOAD_IN_PROGRESS",
    "COORDINATOR_NOT_AVAILABLE",
    "NOT_ENOUGH_REPLICAS",
    "NOT_ENOUGH_REPLICAS_AFTER_APPEND",
    "NOT_CONTROLLER",
    "UNKNOWN_LEADER_EPOCH",
    "OFFSET_NOT_AVAILABLE",
];

pub(super) fn detect(
    traffic: &Traffic<'_>,
    connections: &Connections<'_>,
    blocked: &[BlockedPath<'_>],
) -> Vec<Incident> {
    let topology = &traffic.history.topology;
    let outages = outages::find(connections, blocked, topology);
    if outages.is_empty() {
        return Vec::new();
    }
    let final_leaders = final_leaders(topology);
    let mut errors = failover_errors(traffic);
    errors.sort_unstable();
    let shutdowns = shutdown_requests(traffic);
    let mut closed: Vec<_> = connections
        .all()
        .filter_map(|connection| Some((connection.client_close()?, connection)))
        .collect();
    closed.sort_by_key(|&(time, _)| time);
    let mut incidents = Vec::new();
    let mut sole_hosts = BTreeMap::new();
    for mut outage in outages {
        outage.end_at_new_address(&traffic.history.reach().served);
        let failover = Failover::of(&outage, topology, &final_leaders);
        if !is_proven(&outage, &failover, topology)
            || has_left_cluster(&outage, &failover, topology)
            || has_handed_over(&outage)
            || has_requested_shutdown(&shutdowns, &outage)
        {
            continue;
        }
        let sole_host = *sole_hosts
            .entry(outage.servers.clone())
            .or_insert_with(|| sole(connections.hosts_of(&outage.servers)));
        let sole_witness = sole_host.filter(|_| may_be_path_failure(&outage, &failover, topology));
        let mut incident = incident(traffic, &outage, &failover, sole_witness);
        let end =
            incident.period().map_or(outage.start, |Period { end, .. }| end) + REQUEST_TIMEOUT;
        let connection = outage.interrupted.first().or(outage.attempts.first());
        let cluster = connection.map(|connection| cluster_of(traffic, connection));
        let failed = during(&errors, Period::new(outage.start, end)).copied().filter(|&n| {
            cluster.zip(traffic.cluster_at(n)).is_some_and(|(a, b)| may_be_same_cluster(a, b))
                && is_affected(traffic, &incident.scope, n)
        });
        let explained = Vec::from_iter(failed.chain(outgoing_requests(&closed, &outage)));
        incident.explained_exchanges.extend(explained);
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
            || traffic.index.topics(&exchange).any(was_led)
            || traffic.index.sent_errors(&exchange).iter().copied().any(lacks_replicas)
    })
}

/// The items whose time lies in `period`. `items` must be sorted by time.
fn during<T>(items: &[(i64, T)], period: Period) -> impl Iterator<Item = &T> {
    let n_earlier = items.partition_point(|&(time, _)| time < period.start);
    let later = items.iter().skip(n_earlier);
    later.map_while(move |(time, item)| period.contains(*time).then_some(item))
}

/// The partitions that each broker leads.
type Leaders<'c> = BTreeMap<Node, Vec<&'c TopicPartition>>;

/// The leaders according to the last Metadata about each partition.
fn final_leaders(topology: &Topology) -> Leaders<'_> {
    let mut leaders = Leaders::new();
    for (partition, states) in &topology.partitions {
        if let Some(last) = states.last() {
            let cluster = partition.topic.instance.cluster;
            let id = last.row.leader;
            leaders.entry(Node { cluster, id }).or_default().push(partition);
        }
    }
    leaders
}

/// What became of the partitions that a broker led, as far as Metadata shows.
#[derive(Default)]
struct Failover<'c> {
    /// The number of partitions that the broker handed over shortly before the outage.
    n_handed_over: usize,
    /// The partitions that the broker led when the outage began, each with the move to its next
    /// leader.
    stranded: BTreeMap<&'c TopicPartition, Option<&'c LeaderMove>>,
}

impl<'c> Failover<'c> {
    fn of(
        outage: &Outage<'_>,
        topology: &'c Topology,
        final_leaders: &Leaders<'c>,
    ) -> Failover<'c> {
        let mut failover = Failover::default();
        let Some(node) = outage.node else {
            return failover;
        };
        let later = topology.moves_from(outage.start - REQUEST_TIMEOUT).iter();
        for moved in later.take_while(|moved| outage.recovered.is_none_or(|end| moved.time < end)) {
            // The controller takes seconds to notice a failure, so a leader that moves before the
            // outage or in its first second was handed over on purpose.
            if moved.time <= outage.start + RECONNECT_BACKOFF_MAX {
                failover.n_handed_over += usize::from(moved.from == node);
                continue;
            }
            if moved.from == node {
                failover.stranded.entry(&moved.partition).or_default();
            }
            if let Some(next) = failover.stranded.get_mut(&moved.partition)
                && moved.to.id >= 0
            {
                next.get_or_insert(moved);
            }
        }
        for &partition in final_leaders.get(&node).into_iter().flatten() {
            failover.stranded.entry(partition).or_default();
        }
        failover
    }

    fn moves(&self) -> impl Iterator<Item = &'c LeaderMove> {
        self.stranded.values().flatten().copied()
    }
}

/// Whether an outage has more evidence than closed connections, which may just have been idle.
fn is_proven(outage: &Outage<'_>, failover: &Failover<'_>, topology: &Topology) -> bool {
    let n_failed = outage.attempts.iter().filter(|connection| connection.never_connected()).count();
    // Clients absorb an interruption that is over within their reconnect backoff.
    if outage.recovered.is_some_and(|time| time - outage.start < RECONNECT_BACKOFF_MAX) {
        return false;
    }
    let is_interrupted = !outage.interrupted.is_empty();
    n_failed >= MIN_FAILED_ATTEMPTS
        || is_interrupted && (n_failed > 0 || outage.attempts.len() >= MIN_UNSERVED_ATTEMPTS)
        || failover.moves().next().is_some() && is_fenced(outage, topology)
}

fn is_fenced(outage: &Outage<'_>, topology: &Topology) -> bool {
    outage.node.is_some_and(|node| topology.brokers.first_omission(node, outage.start).is_some())
}

/// Whether packets merely went unanswered, and the cluster was not seen to miss the broker.
fn may_be_path_failure(outage: &Outage<'_>, failover: &Failover<'_>, topology: &Topology) -> bool {
    outage.attempts.iter().all(|attempt| attempt.tcp.handshake == Handshake::TimedOut)
        && failover.moves().next().is_none()
        && !is_fenced(outage, topology)
}

/// Whether the broker had left Metadata, or handed over all its partitions, before it stopped.
fn has_left_cluster(outage: &Outage<'_>, failover: &Failover<'_>, topology: &Topology) -> bool {
    // Without an interrupted connection, the outage may have begun long before it was noticed.
    if outage.interrupted.is_empty() && !failover.stranded.is_empty() {
        return false;
    }
    let snapshots = topology.snapshots_from(outage.start - REQUEST_TIMEOUT).iter();
    let latest = snapshots
        .take_while(|snapshot| snapshot.time <= outage.start + RECONNECT_BACKOFF_MAX)
        .filter(|snapshot| outage.node.is_some_and(|node| node.cluster == snapshot.cluster()))
        .last();
    outage.node.zip(latest).is_some_and(|(node, snapshot)| snapshot.omits(node))
        || failover.n_handed_over > 0 && failover.stranded.is_empty()
}

/// Whether the broker's last act, before it closed its connections, was to send clients elsewhere.
fn has_handed_over(outage: &Outage<'_>) -> bool {
    let mut connections = outage.interrupted.iter().chain(&outage.attempts);
    connections.any(|connection| connection.ending.reason == Some(Reason::Shutdown))
}

/// The node id and the address of a broker that asks the controller for a controlled shutdown.
struct Sender {
    id: Option<i64>,
    address: Option<IpAddr>,
}

/// The requests for a controlled shutdown, in time order.
fn shutdown_requests(traffic: &Traffic<'_>) -> Vec<(i64, Sender)> {
    let apis = [ApiKey::BROKER_HEARTBEAT, ApiKey::CONTROLLED_SHUTDOWN].into_iter();
    let requests = apis.flat_map(|api| traffic.of_api(api));
    let mut shutdowns: Vec<_> = requests
        .filter_map(|exchange| {
            let request = traffic.request(&exchange)?;
            let address = traffic.client(&exchange).address.map(canonical);
            let is_shutdown = request.flag("WantShutDown").unwrap_or(true);
            is_shutdown.then(|| (exchange.time(), Sender { id: request.int("BrokerId"), address }))
        })
        .collect();
    shutdowns.sort_by_key(|&(time, _)| time);
    shutdowns
}

fn has_requested_shutdown(shutdowns: &[(i64, Sender)], outage: &Outage<'_>) -> bool {
    let mut senders = during(shutdowns, Period::new(outage.start - REQUEST_TIMEOUT, outage.start));
    senders.any(|&Sender { id, address }| match outage.node {
        Some(node) => id == Some(node.id),
        None => outage.servers.iter().any(|server| Some(server.addr) == address),
    })
}

pub(super) fn has_error(traffic: &Traffic<'_>, exchange: &Exchange, names: &[&str]) -> bool {
    traffic
        .index
        .sent_errors(exchange)
        .iter()
        .any(|&code| ErrorCode(code).name().is_some_and(|name| names.contains(&name)))
}

/// The response times and numbers of the exchanges with errors that a failover can cause.
pub(super) fn failover_errors(traffic: &Traffic<'_>) -> Vec<(i64, u32)> {
    let failed = traffic.index.exchanges().filter(|exchange| {
        has_error(traffic, exchange, HANDOVER_ERRORS)
            || has_error(traffic, exchange, FAILOVER_ERRORS)
    });
    failed.filter_map(|exchange| Some((exchange.response?.time, exchange.n))).collect()
}

/// The requests that the broker left open on its own connections to other nodes.
fn outgoing_requests(closed: &[(i64, &TcpConnection<'_>)], outage: &Outage<'_>) -> Vec<u32> {
    let period =
        Period::new(outage.start - RECONNECT_BACKOFF_MAX, outage.start + RECONNECT_BACKOFF_MAX);
    let outgoing = during(closed, period).copied().filter(|connection| {
        let client = canonical(connection.info.client.addr);
        outage.servers.iter().any(|server| server.addr == client)
    });
    outgoing.flat_map(unanswered).map(|exchange| exchange.n).collect()
}

/// `sole_witness` is the only captured client host, if the fault may as well lie in its path.
fn incident(
    traffic: &Traffic<'_>,
    outage: &Outage<'_>,
    failover: &Failover<'_>,
    sole_witness: Option<IpAddr>,
) -> Incident {
    let topology = &traffic.history.topology;
    let node = outage.servers.iter().find_map(|&server| topology.broker_at(server, outage.start));
    let subject = broker_name(node, &list(&outage.servers));
    let n_interrupted = outage.interrupted.len();
    let n_attempts = outage.attempts.len();
    let mut figures =
        vec![("lost_connections", n_interrupted as i64), ("failed_attempts", n_attempts as i64)];
    let mut symptoms = Vec::new();
    if n_interrupted > 0 {
        symptoms.push(format!("{} lost", counted(n_interrupted, "connection")));
    }
    if n_attempts > 0 {
        let attempts = counted(n_attempts, "connection attempt");
        symptoms.push(format!("{attempts} {}", outcome(&outage.attempts)));
    }
    let downtime = outage.recovered.map(|time| time - outage.start);
    figures.extend(downtime.map(|nanos| ("downtime_ms", nanos / MILLISECOND)));
    let what = match sole_witness {
        Some(host) => format!("was unreachable from {host}"),
        None if outage.has_survivor => "accepted no connections".to_owned(),
        None if downtime.is_some() => "went down".to_owned(),
        None => "went down and was not seen again".to_owned(),
    };
    let how_long = downtime.map(|nanos| format!(" for {}", duration(nanos))).unwrap_or_default();
    let mut summary = format!("{what}{how_long}: {}", list(symptoms));
    if sole_witness.is_some() {
        summary += "; no other host's traffic to it was captured";
    }

    let interrupted =
        outage.interrupted.iter().map(|connection| interruption(connection, outage.start));
    let attempts = outage.attempts.iter().map(|connection| connection.failed_attempt());
    let mut evidence: Vec<Evidence> = interrupted.chain(attempts).collect();
    let n_moved = failover.moves().count();
    let n_stranded = failover.stranded.len();
    if let Some(last) = failover.moves().max_by_key(|moved| moved.time) {
        let elapsed = last.time - outage.start;
        let partitions = if n_moved == n_stranded {
            counted(n_moved, "partition")
        } else {
            format!("{n_moved} of {n_stranded} partitions")
        };
        summary +=
            &format!("; clients saw a new leader for {partitions} after {}", duration(elapsed));
        figures.push(("leader_moves", n_moved as i64));
        figures.push(("failover_ms", elapsed / MILLISECOND));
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
    let mut advice = advice(outage).to_owned();
    let leaderless: Vec<_> = failover
        .stranded
        .keys()
        .filter_map(|&partition| {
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
        explained_exchanges: open_requests.map(|exchange| exchange.n).collect(),
        explained_connections: outage.attempts.iter().map(|connection| connection.n).collect(),
        ..Incident::new(IncidentKind::BrokerUnavailable, subject, evidence)
    }
}

/// A host that refuses connections is running, but the broker's process is not.
fn advice(outage: &Outage<'_>) -> &'static str {
    let has =
        |handshake| outage.attempts.iter().any(|connection| connection.tcp.handshake == handshake);
    match (has(Handshake::Refused), has(Handshake::TimedOut)) {
        (false, true) => "its host does not answer, so check that host and the network path to it",
        (false, false) => {
            "it stopped serving although its port accepts connections, so look in its log for a \
             crash or a pause, and check any proxy in front of it"
        }
        (true, _) if outage.has_survivor => {
            "it kept serving older connections, so check its listener, and any firewall or proxy in \
             front of it"
        }
        (true, _) => {
            "its process ended without handing over its partitions, so look in its log and that of \
             its host for a crash or a kill; SIGTERM moves the leaders first"
        }
    }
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
