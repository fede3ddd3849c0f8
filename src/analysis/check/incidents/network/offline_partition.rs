//! `offline-partition`: a partition has no leader for longer than a failover takes.

use std::collections::BTreeMap;

use foldhash::{HashMap, HashSet};

use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        incident::{Incident, Scope},
        kind::IncidentKind,
        phrases::list_partitions,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    defaults::BROKER_SESSION_TIMEOUT,
    periods::Period,
    topology::{Node, PartitionState, Topic, TopicPartition},
};
use crate::protocol::event::{MILLISECOND, Text, duration};
use crate::protocol::schema::{
    ApiKey,
    error_codes::{LEADER_NOT_AVAILABLE, LISTENER_NOT_FOUND},
};

/// How long a partition must lack a leader to be reported. A cluster replaces a failed leader
/// within `broker.session.timeout.ms`.
const MIN_OFFLINE: i64 = BROKER_SESSION_TIMEOUT;

/// A period in which Metadata reported no leader for a partition.
struct Offline<'t> {
    partition: &'t TopicPartition,
    first: &'t PartitionState,
    last_n: u32,
    /// The time from the first to the last Metadata response without a leader.
    nanos: i64,
    is_over: bool,
}

/// The results of [`without_listener`] by exchange. One response may have thousands of offline topics.
type WithoutListener = HashMap<u32, HashSet<(String, i64)>>;

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut topics: BTreeMap<&Topic, Vec<Offline<'_>>> = BTreeMap::new();
    for (partition, states) in &traffic.history.topology.partitions {
        for offline in periods(partition, states) {
            topics.entry(&partition.topic).or_default().push(offline);
        }
    }
    let mut failed: HashMap<(&str, usize), Vec<u32>> = HashMap::default();
    let responses = traffic.of_api(ApiKey::METADATA);
    for exchange in responses.take_while(|_| !topics.is_empty()) {
        let mut codes = traffic.index.sent_errors(&exchange).iter();
        if codes.any(|&code| matches!(code, LEADER_NOT_AVAILABLE | LISTENER_NOT_FOUND)) {
            for topic in traffic.index.topics(&exchange) {
                failed.entry((topic, traffic.cluster(&exchange))).or_default().push(exchange.n);
            }
        }
    }
    let mut decoded = WithoutListener::default();
    let incidents = topics.into_iter().filter_map(|(topic, periods)| {
        Some(Incident {
            explained_exchanges: failed
                .remove(&(&*topic.name, topic.instance.cluster))
                .unwrap_or_default(),
            ..incident(traffic, topic, periods, &mut decoded)?
        })
    });
    incidents.collect()
}

fn periods<'t>(
    partition: &'t TopicPartition,
    states: &'t [PartitionState],
) -> impl Iterator<Item = Offline<'t>> {
    let runs = states.chunk_by(|a, b| a.has_leader() == b.has_leader());
    runs.filter_map(move |run| {
        let first = run.first()?;
        let last = run.last()?;
        let nanos = last.last_time.saturating_sub(first.time);
        (!first.has_leader() && nanos >= MIN_OFFLINE).then(|| Offline {
            partition,
            first,
            last_n: last.last_n,
            nanos,
            is_over: states.last().is_some_and(|end| end.time > last.time),
        })
    })
}

fn incident(
    traffic: &Traffic<'_>,
    topic: &Topic,
    mut periods: Vec<Offline<'_>>,
    decoded: &mut WithoutListener,
) -> Option<Incident> {
    periods.sort_by_key(|offline| (offline.partition, offline.first.time));
    let cite = |Offline { partition, .. }: &Offline<'_>, n| {
        let field =
            FieldRef::response(&["LeaderId"]).in_partition(topic.name.clone(), partition.index);
        traffic.cite_response(n, field, "Metadata names no leader for " + partition.text())
    };
    let reports = periods
        .iter()
        .flat_map(|offline| [offline.first.n, offline.last_n].map(|n| cite(offline, n)));
    let evidence = reports.flatten().collect();
    let span = |offline: &Offline<'_>| {
        Period::new(offline.first.time, offline.first.time.saturating_add(offline.nanos))
    };
    let longest = periods.iter().max_by_key(|offline| offline.nanos)?;
    let (reason, advice) = explain_listener(traffic, longest, decoded)
        .or_else(|| explain_running(traffic, longest))
        .unwrap_or(explain(longest.first));
    let mut partitions: Vec<_> = periods.iter().map(|offline| offline.partition).collect();
    partitions.dedup();
    let verb = if periods.iter().all(|offline| offline.is_over) {
        "had no leader for"
    } else if partitions.len() > 1 {
        "have had no leader for at least"
    } else {
        "has had no leader for at least"
    };
    let incident = Incident {
        periods: periods.iter().map(span).collect(),
        summary: format!(
            "{} {verb} {}, because {reason}",
            list_partitions(partitions.iter().map(|partition| partition.name_and_index())),
            duration(longest.nanos),
        ),
        advice: advice.to_owned(),
        scope: Scope { topics: [topic.name.to_string()].into(), ..Scope::default() },
        figures: vec![
            ("partitions", partitions.len() as i64),
            ("duration_ms", longest.nanos / MILLISECOND),
        ],
        ..Incident::new(IncidentKind::OfflinePartition, Text::named("topic", &topic.name), evidence)
    };
    Some(incident.naming(cite(longest, longest.first.n)?))
}

/// The reason and the advice if the leader runs, but has no address for the client.
fn explain_listener(
    traffic: &Traffic<'_>,
    offline: &Offline<'_>,
    decoded: &mut WithoutListener,
) -> Option<(String, &'static str)> {
    let n = offline.first.n;
    let partitions =
        decoded.entry(n).or_insert_with(|| without_listener(traffic, n).unwrap_or_default());
    let (name, index) = offline.partition.name_and_index();
    let reason = "the leader lacks the listener that the client connected to (LISTENER_NOT_FOUND)";
    let advice = "give every broker a listener of that name, in listeners and advertised.listeners";
    partitions.contains(&(name.to_owned(), index.into())).then(|| (reason.to_owned(), advice))
}

/// The partitions that have `LISTENER_NOT_FOUND` in the response of exchange `n`.
fn without_listener(traffic: &Traffic<'_>, n: u32) -> Option<HashSet<(String, i64)>> {
    let response = traffic.response(&traffic.index.exchange(n as usize)?)?;
    let partitions = response.rows("Topics").flat_map(|topic| {
        let rows = topic.rows("Partitions");
        rows.filter(|row| row.int("ErrorCode") == Some(LISTENER_NOT_FOUND.into()))
            .filter_map(|row| Some((topic.text("Name")?.to_owned(), row.int("PartitionIndex")?)))
    });
    Some(partitions.collect())
}

/// The reason and the advice if Metadata lists all the replicas' brokers throughout the period, so
/// that none of them needs to be started.
fn explain_running(traffic: &Traffic<'_>, offline: &Offline<'_>) -> Option<(String, &'static str)> {
    let Offline { partition, first, nanos, .. } = offline;
    let cluster = partition.topic.instance.cluster;
    let replicas = &first.row.replicas;
    let is_running = |&id: &i64| {
        let brokers = &traffic.history.topology.brokers;
        let omitted = brokers.first_omission(Node { cluster, id }, first.time);
        brokers.addresses.contains_key(&Node { cluster, id })
            && omitted.is_none_or(|time| time > first.time.saturating_add(*nanos))
    };
    let reason = match &**replicas {
        [] => return None,
        [only] => format!("its only replica is offline, although broker {only} is running"),
        _ => format!("none of its replicas can lead, although brokers {replicas:?} are running"),
    };
    let advice = "look for a full or failed disk: kafka-log-dirs.sh shows offline log directories, \
                  and a broker uses one again only after a restart";
    replicas.iter().all(is_running).then_some((reason, advice))
}

/// Why no other broker can lead a partition in this state, and the advice.
pub(super) fn explain(state: &PartitionState) -> (String, &'static str) {
    match &*state.row.replicas {
        [only] => (
            format!("its only replica is on broker {only}"),
            "start that broker with its data, then raise the topic's replication factor by \
             reassigning its partitions (kafka-reassign-partitions.sh)",
        ),
        replicas => (
            format!("none of its replicas {replicas:?} is both running and in sync"),
            "start the broker that was last in sync; an unclean election \
             (kafka-leader-election.sh) restores service sooner, but loses the records that only \
             that broker has",
        ),
    }
}
