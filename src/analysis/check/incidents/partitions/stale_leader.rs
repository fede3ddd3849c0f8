//! `stale-leader`: a client keeps sending to a former leader after it learned of the new one.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::HashMap;

use super::RULES;
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        phrases::{duration, list},
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::topology::{Topic, TopicPartition, canonical};
use crate::protocol::event::{MILLISECOND, counted};
use crate::protocol::schema::{ApiKey, Direction, error_codes::*};
use crate::source::session::{Endpoint, Exchange, PartitionReader};

/// What a broker answers if it does not lead the partition.
const REJECTIONS: [i16; 2] = [NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH];
/// The default `retry.backoff.ms`: requests sent sooner may have been queued already.
const GRACE: i64 = 100 * MILLISECOND;
/// One or two late requests can race with the update of the client's metadata.
const MIN_REQUESTS: usize = 3;

/// What one client experienced with one partition.
#[derive(Default)]
struct Experience {
    rejected: Vec<Exchange>,
    notices: Vec<Notice>,
}

/// A response that names the leader of a partition.
#[derive(Clone, Copy)]
struct Notice {
    n: u32,
    time: i64,
    /// `None` if there is no leader, or the client has received conflicting metadata.
    leader: Option<i64>,
    epoch: Option<i64>,
    /// Whether it is the `CurrentLeader` of an error response (KIP-951) rather than Metadata.
    is_hint: bool,
}

/// The requests on one connection that ignored one notice.
struct Episode {
    partition: TopicPartition,
    notice: Notice,
    stale: Vec<Exchange>,
    /// All rejections on the connection, including the excusable ones.
    rejected: Vec<u32>,
}

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut by_client: BTreeMap<ClientKey<'_>, Vec<Episode>> = BTreeMap::new();
    for ((client, partition), history) in histories(traffic) {
        let episodes = episodes(traffic, &partition, history);
        by_client.entry(client).or_default().extend(episodes);
    }
    let clients = by_client.into_iter();
    let incidents = clients.filter_map(|(who, seen)| incident(traffic, who, seen));
    incidents.collect()
}

/// The histories of the partitions for which a client was rejected often enough.
fn histories<'a>(traffic: &Traffic<'a>) -> HashMap<(ClientKey<'a>, TopicPartition), Experience> {
    let topology = &traffic.history.topology;
    let mut reader =
        PartitionReader::new(traffic.session, RULES).distinguishing(&topology.instances);
    let mut histories: HashMap<_, Experience> = HashMap::default();
    let apis = [ApiKey::PRODUCE, ApiKey::FETCH, ApiKey::LIST_OFFSETS].into_iter();
    for exchange in apis.flat_map(|api| traffic.of_api(api)) {
        let errors = traffic.index.errors(&exchange);
        if !errors.iter().any(|code| REJECTIONS.contains(code))
            || reader.read(&exchange, Direction::Request).replica_id.is_some()
        {
            continue;
        }
        let client = traffic.client(&exchange);
        reader.read(&exchange, Direction::Response);
        for row in reader
            .body
            .rows
            .iter()
            .filter(|row| row.error.is_some_and(|code| REJECTIONS.contains(&code)))
        {
            let topic = Topic {
                name: reader.topic(row.partition).into(),
                instance: reader.instance(row.partition.topic),
            };
            let index = row.partition.index;
            let key = (client, TopicPartition { topic, index });
            let history = histories.entry(key).or_default();
            history.rejected.push(exchange);
            let hint = Notice::of(&exchange, (row.leader, row.leader_epoch), true);
            history.notices.extend(hint.filter(|hint| hint.leader.is_some()));
        }
    }
    histories.retain(|_, history| history.rejected.len() > MIN_REQUESTS);
    let clients: BTreeSet<_> = histories.keys().map(|(client, _)| *client).collect();
    for snapshot in &topology.snapshots {
        let client = traffic.client(&snapshot.exchange);
        for of_topic in snapshot.topics().iter().filter(|_| clients.contains(&client)) {
            let topic = snapshot.topic(of_topic, &topology.instances);
            for row in &of_topic.partitions {
                let (topic, index) = (topic.clone(), row.index);
                if let Some(history) = histories.get_mut(&(client, TopicPartition { topic, index }))
                {
                    let leader = (Some(row.leader).filter(|&id| id >= 0), row.epoch);
                    history.notices.extend(Notice::of(&snapshot.exchange, leader, false));
                }
            }
        }
    }
    histories
}

impl Notice {
    fn of(
        exchange: &Exchange,
        (leader, epoch): (Option<i64>, Option<i64>),
        is_hint: bool,
    ) -> Option<Notice> {
        Some(Notice { n: exchange.n, time: exchange.response?.last_time, leader, epoch, is_hint })
    }
}

fn episodes(
    traffic: &Traffic<'_>,
    partition: &TopicPartition,
    mut history: Experience,
) -> Vec<Episode> {
    let changes = changes(history.notices);
    let topology = &traffic.history.topology;
    history.rejected.sort_by_key(|seen| (seen.connection, seen.time()));
    let mut episodes = Vec::new();
    for rejected in history.rejected.chunk_by(|a, b| a.connection == b.connection) {
        let first = rejected.first().and_then(|seen| seen.request.zip(seen.response));
        let Some((request, response)) = first else {
            continue;
        };
        let (addr, port) = (canonical(request.destination.addr), request.destination.port);
        let server = Endpoint { addr, port };
        // The client cannot choose among brokers that share an address.
        if topology.shared_listeners(server).is_some() {
            continue;
        }
        let listeners =
            topology.first_listing(server).map(|snapshot| snapshot.listeners_at(server));
        let listener = listeners.into_iter().flatten().find(|at| at.address.is_some());
        let node = listener.map(|listener| listener.node.id);
        let mut stale: BTreeMap<usize, (Notice, Vec<Exchange>)> = BTreeMap::new();
        for exchange in rejected {
            let known = changes.partition_point(|notice| notice.time <= exchange.time());
            let Some(&notice) = known.checked_sub(1).and_then(|at| changes.get(at)) else {
                continue;
            };
            let is_elsewhere = notice.leader.is_some_and(|leader| match node {
                Some(node) => leader != node,
                // Behind a host name or NAT: the leader changed after this broker's first rejection.
                None => notice.time >= request.time && (known > 1 || notice.is_hint),
            });
            // Another instance with the same client id may have received the notice, but this
            // connection's own rejection obliges it to refresh.
            let informed = notice.time.max(response.last_time);
            if is_elsewhere && exchange.time().saturating_sub(informed) >= GRACE {
                let (_, requests) = stale.entry(known).or_insert((notice, Vec::new()));
                requests.push(*exchange);
            }
        }
        let mut numbers: Vec<u32> = rejected.iter().map(|seen| seen.n).collect();
        for (notice, stale) in stale.into_values() {
            if stale.len() >= MIN_REQUESTS {
                episodes.push(Episode {
                    partition: partition.clone(),
                    notice,
                    stale,
                    rejected: std::mem::take(&mut numbers),
                });
            }
        }
    }
    episodes
}

/// The notices that change which leader the client should use, in time order.
fn changes(mut notices: Vec<Notice>) -> Vec<Notice> {
    notices.sort_by_key(|notice| notice.time);
    let mut newest = None;
    notices.retain_mut(|notice| {
        let is_outdated = notice.epoch.is_some() && notice.epoch < newest;
        newest = newest.max(notice.epoch);
        if is_outdated {
            // Only clients that track leader epochs know to ignore such Metadata.
            notice.leader = None;
        }
        !(is_outdated && notice.is_hint)
    });
    notices.dedup_by_key(|notice| notice.leader);
    notices
}

fn incident(
    traffic: &Traffic<'_>,
    client: ClientKey<'_>,
    mut episodes: Vec<Episode>,
) -> Option<Incident> {
    episodes.sort_by(|a, b| (a.notice.time, &a.partition).cmp(&(b.notice.time, &b.partition)));
    let mut stale = BTreeMap::new();
    let mut longest = 0;
    for episode in &episodes {
        let (label, notice) = (&episode.partition, episode.notice);
        let (leader, n) = (notice.leader?, notice.n);
        for exchange in &episode.stale {
            longest = longest.max(exchange.time().saturating_sub(notice.time));
            stale.entry(exchange.n).or_insert_with(|| {
                let field =
                    FieldRef::error(None).in_partition(label.topic.name.clone(), label.index);
                let detail =
                    format!("rejected for {label}; exchange {n} named node {leader} as leader");
                Evidence::field(exchange, field, detail)
            });
        }
    }
    let first = episodes.first()?;
    let partitions: BTreeSet<_> = episodes.iter().map(|episode| &episode.partition).collect();
    let mut scope =
        traffic.scope_without_topics(episodes.iter().flat_map(|episode| &episode.stale));
    let topics = partitions.iter().map(|partition| partition.topic.name.to_string());
    scope.topics = topics.collect();
    let summary = format!(
        "sent {} for {} to the former leader at {}, up to {} after {} named the new one (exchange \
         {})",
        counted(stale.len(), "request"),
        list(&partitions),
        list(&scope.brokers),
        duration(longest),
        if first.notice.is_hint { "a leader hint" } else { "Metadata" },
        first.notice.n,
    );
    let rejected = episodes.iter().flat_map(|episode| &episode.rejected);
    Some(Incident {
        summary,
        advice: "restart or upgrade the client, which does not apply leader changes (a producer \
                 loses the records that it still buffers); if it connects through a proxy or load \
                 balancer, check that each broker's advertised address leads to that broker"
            .to_owned(),
        scope,
        figures: vec![
            ("requests", stale.len() as i64),
            ("partitions", partitions.len() as i64),
            ("duration_ms", longest / MILLISECOND),
        ],
        explained_exchanges: rejected.copied().collect(),
        ..Incident::new(
            IncidentKind::StaleLeader,
            client.to_string(),
            stale.into_values().collect(),
        )
    })
}
