//! `offline-partition`: a partition has no leader for longer than a failover takes. Partitions that went
//! offline together, for the same cause, are one incident.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::{HashMap, HashSet};

use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        figure::Figure,
        incident::{Incident, Scope},
        kind::IncidentKind,
        phrases::list_partitions,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    defaults::{BROKER_SESSION_TIMEOUT, RETRY_BACKOFF_MAX},
    periods::Period,
    topology::{Node, PartitionState, TopicPartition},
};
use crate::protocol::event::{MILLISECOND, Text, counted, duration};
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
    /// From the first to the last Metadata response without a leader.
    period: Period,
    /// When it was last seen with a leader.
    last_led: Option<i64>,
    is_over: bool,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Cause {
    /// The leader runs, but has no address for the client.
    Listener,
    /// Metadata lists all the replicas' brokers throughout, so none of them needs to be started.
    Storage,
    Brokers,
}

/// The results of [`without_listener`] by exchange. One response may have thousands of offline topics.
type WithoutListener = HashMap<u32, HashSet<(String, i64)>>;

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let partitions = traffic.history.topology.partitions.iter();
    let mut all =
        Vec::from_iter(partitions.flat_map(|(partition, states)| periods(partition, states)));
    all.sort_by_key(|offline| (offline.period.start, offline.last_led));
    let mut decoded = WithoutListener::default();
    let mut by_cause: BTreeMap<_, Vec<Vec<Offline<'_>>>> = BTreeMap::new();
    for offline in all {
        let key =
            (offline.partition.topic.instance.cluster, Cause::of(traffic, &offline, &mut decoded));
        let events = by_cause.entry(key).or_default();
        match events.last_mut().filter(|it| {
            it.first().is_some_and(|first| offline.may_have_failed_with(traffic, first))
        }) {
            Some(event) => event.push(offline),
            None => events.push(vec![offline]),
        }
    }
    // The same topics may go offline again and again.
    let mut by_topics: BTreeMap<_, Vec<Offline<'_>>> = BTreeMap::new();
    for (key, events) in by_cause {
        for event in events {
            let topics = BTreeSet::from_iter(event.iter().map(|it| &*it.partition.topic.name));
            by_topics.entry((key, topics)).or_default().extend(event);
        }
    }
    let incidents = by_topics.into_iter().filter_map(|(((cluster, cause), topics), periods)| {
        let failed = traffic.of_api(ApiKey::METADATA).filter(|exchange| {
            let mut codes = traffic.index.sent_errors(exchange).iter();
            codes.any(|&code| matches!(code, LEADER_NOT_AVAILABLE | LISTENER_NOT_FOUND))
                && traffic.cluster(exchange) == cluster
                && traffic.index.topics(exchange).any(|topic| topics.contains(topic))
        });
        Some(Incident {
            explained_exchanges: failed.map(|exchange| exchange.n).collect(),
            ..incident(traffic, &topics, cause, periods)?
        })
    });
    incidents.collect()
}

fn periods<'t>(
    partition: &'t TopicPartition,
    states: &'t [PartitionState],
) -> impl Iterator<Item = Offline<'t>> {
    let runs = states.chunk_by(|a, b| a.has_leader() == b.has_leader());
    let mut previous = None;
    runs.filter_map(move |run| {
        let first = run.first()?;
        let last = run.last()?;
        let period = Period::new(first.time, last.last_time);
        let last_led = previous.replace(period.end);
        (!first.has_leader() && period.length() >= MIN_OFFLINE).then(|| Offline {
            partition,
            first,
            last_n: last.last_n,
            period,
            last_led,
            is_over: states.last().is_some_and(|end| end.time > last.time),
        })
    })
}

impl Offline<'_> {
    /// Each client asks about its topics at another time. So two failures differ only if this partition
    /// still had its leader, or one of its brokers left, after the `earlier` one.
    fn may_have_failed_with(&self, traffic: &Traffic<'_>, earlier: &Offline<'_>) -> bool {
        let since =
            Period::new(earlier.period.start.saturating_add(RETRY_BACKOFF_MAX), self.period.start);
        let has_left_since = |&id: &i64| {
            let node = Node { cluster: self.partition.topic.instance.cluster, id };
            traffic
                .history
                .topology
                .brokers
                .first_omission(node, earlier.period.start)
                .is_some_and(|time| since.contains(time))
        };
        (!earlier.is_over || self.period.overlaps(earlier.period))
            && self.last_led < Some(since.start)
            && !self.first.row.replicas.iter().any(has_left_since)
    }
}

fn incident(
    traffic: &Traffic<'_>,
    topics: &BTreeSet<&str>,
    cause: Cause,
    mut periods: Vec<Offline<'_>>,
) -> Option<Incident> {
    periods.sort_by_key(|offline| (offline.partition, offline.first.time));
    let cite = |Offline { partition, .. }: &Offline<'_>, n| {
        let field = FieldRef::response(&["LeaderId"])
            .in_partition(partition.topic.name.clone(), partition.index);
        traffic.cite_response(n, field, "Metadata names no leader for " + partition.text())
    };
    let reports = periods
        .iter()
        .flat_map(|offline| [offline.first.n, offline.last_n].map(|n| cite(offline, n)));
    let evidence = reports.flatten().collect();
    let longest = periods.iter().max_by_key(|offline| offline.period.length())?;
    let mut partitions: Vec<_> = periods.iter().map(|offline| offline.partition).collect();
    partitions.dedup();
    let (reason, advice) =
        cause.explain(&Vec::from_iter(periods.iter().map(|it| it.first)), partitions.len());
    let length = duration(longest.period.length());
    let is_uniform = periods.iter().all(|it| duration(it.period.length()) == length);
    let verb = if !is_uniform {
        "had no leader for up to"
    } else if periods.iter().all(|offline| offline.is_over) {
        "had no leader for"
    } else if partitions.len() > 1 {
        "have had no leader for at least"
    } else {
        "has had no leader for at least"
    };
    let n_left = periods.iter().filter(|it| !is_uniform && !it.is_over).count();
    let left = if n_left > 0 {
        format!("; {n_left} still had none when last seen")
    } else {
        String::new()
    };
    let listed = list_partitions(partitions.iter().map(|partition| partition.name_and_index()));
    let (subject, listed) = match topics.len() {
        1 => (Text::named("topic", topics.first()?), listed),
        n => (counted(n, "topic").into(), format!("{} partitions ({listed})", partitions.len())),
    };
    let incident = Incident {
        periods: periods.iter().map(|offline| offline.period).collect(),
        summary: format!("{listed} {verb} {length}, because {reason}{left}"),
        advice: advice.to_owned(),
        scope: Scope {
            topics: topics.iter().map(|&name| name.to_owned()).collect(),
            ..Scope::default()
        },
        figures: vec![
            (Figure::Partitions, partitions.len() as i64),
            (Figure::DurationMs, longest.period.length() / MILLISECOND),
        ],
        ..Incident::new(IncidentKind::OfflinePartition, subject, evidence)
    };
    Some(incident.naming(cite(longest, longest.first.n)?))
}

impl Cause {
    fn of(traffic: &Traffic<'_>, offline: &Offline<'_>, decoded: &mut WithoutListener) -> Cause {
        let Offline { partition, first, period, .. } = offline;
        let (name, index) = partition.name_and_index();
        let unlisted = decoded
            .entry(first.n)
            .or_insert_with(|| without_listener(traffic, first.n).unwrap_or_default());
        let brokers = &traffic.history.topology.brokers;
        let is_running = |&id: &i64| {
            let node = Node { cluster: partition.topic.instance.cluster, id };
            brokers.addresses.contains_key(&node)
                && brokers.first_omission(node, period.start).is_none_or(|time| time > period.end)
        };
        if unlisted.contains(&(name.to_owned(), index.into())) {
            Cause::Listener
        } else if !first.row.replicas.is_empty() && first.row.replicas.iter().all(is_running) {
            Cause::Storage
        } else {
            Cause::Brokers
        }
    }

    /// Why `n_partitions` in these `states` have no leader, with all their brokers, and the advice.
    fn explain(self, states: &[&PartitionState], n_partitions: usize) -> (String, &'static str) {
        let ids = BTreeSet::from_iter(states.iter().flat_map(|state| state.row.replicas.iter()));
        let ids = Vec::from_iter(ids);
        let its = if n_partitions == 1 { "its" } else { "their" };
        let is_unreplicated = states.iter().all(|state| state.row.replicas.len() == 1);
        let reason = match (self, ids.as_slice()) {
            (Cause::Listener, _) => {
                "the leader lacks the listener that the client connected to (LISTENER_NOT_FOUND)"
                    .to_owned()
            }
            (Cause::Storage, [only]) => {
                format!("{its} only replica is offline, although broker {only} is running")
            }
            (Cause::Storage, _) => {
                format!("none of {its} replicas can lead, although brokers {ids:?} are running")
            }
            (Cause::Brokers, [only]) => format!("{its} only replica is on broker {only}"),
            (Cause::Brokers, _) if is_unreplicated => {
                format!("each has its only replica on one of brokers {ids:?}")
            }
            (Cause::Brokers, _) => {
                format!("none of {its} replicas {ids:?} is both running and in sync")
            }
        };
        let advice = match self {
            Cause::Listener => {
                "give every broker a listener of that name, in listeners and advertised.listeners"
            }
            Cause::Storage => {
                "look for a full or failed disk: kafka-log-dirs.sh shows offline log directories, \
                 and a broker uses one again only after a restart"
            }
            Cause::Brokers if ids.len() == 1 => {
                "start that broker with its data, then raise the topic's replication factor by \
                 reassigning its partitions (kafka-reassign-partitions.sh)"
            }
            Cause::Brokers if is_unreplicated => {
                "start those brokers with their data, then raise the replication factor by \
                 reassigning the partitions (kafka-reassign-partitions.sh)"
            }
            Cause::Brokers => {
                "start the broker that was last in sync for each partition; an unclean election \
                 (kafka-leader-election.sh) restores service sooner, but loses the records that only \
                 that broker has"
            }
        };
        (reason, advice)
    }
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

/// Why no other broker can lead a partition in this state, and the advice.
pub(super) fn explain(state: &PartitionState) -> (String, &'static str) {
    Cause::Brokers.explain(&[state], 1)
}
