//! `stale-leader`: a client keeps sending to a former leader after it learned of the new one.

use std::collections::{BTreeMap, BTreeSet};

use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::IncidentKind,
        phrases::{list, list_partitions},
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::{
    defaults::RETRY_BACKOFF,
    periods::Period,
    reach::{LeaderHistory, LeaderUpdate},
    retries::Resolution,
    topology::TopicPartition,
};
use crate::protocol::event::{MILLISECOND, counted, duration};
use crate::source::session::Exchange;

/// A request to the former leader is excused for `retry.backoff.ms` after the client learned of the
/// new leader, since the request may have been queued already.
const GRACE: i64 = RETRY_BACKOFF;
/// How many requests on one connection must go to the former leader. One or two can race with the
/// update of the client's metadata.
const MIN_REQUESTS: usize = 3;

/// The requests that one connection sent to a former leader after a response had named the new one.
struct StaleRequests {
    partition: TopicPartition,
    update: LeaderUpdate,
    stale: Vec<Exchange>,
    /// The numbers of all exchanges on the connection that were rejected for the partition, even
    /// before the client knew the new leader.
    rejected: Vec<u32>,
}

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut by_client: BTreeMap<ClientKey<'_>, Vec<StaleRequests>> = BTreeMap::new();
    for ((client, partition), history) in &traffic.history.reach().rejections {
        let episodes = episodes(traffic, partition, history);
        by_client.entry(*client).or_default().extend(episodes);
    }
    by_client
        .into_iter()
        .filter_map(|(client, episodes)| incident(traffic, client, episodes))
        .collect()
}

fn episodes(
    traffic: &Traffic<'_>,
    partition: &TopicPartition,
    history: &LeaderHistory,
) -> Vec<StaleRequests> {
    let changes = changes(history.updates.clone());
    let topology = &traffic.history.topology;
    let mut all_rejected = history.rejected.clone();
    all_rejected.sort_by_key(|exchange| (exchange.connection, exchange.time()));
    let mut episodes = Vec::new();
    for rejected in all_rejected.chunk_by(|a, b| a.connection == b.connection) {
        let first = rejected.first().and_then(|exchange| exchange.request.zip(exchange.response));
        let Some((request, response)) = first else {
            continue;
        };
        let connection = rejected.first().map_or(0, |exchange| exchange.connection);
        let node = topology.broker_of(connection, request.destination, request.time);
        let mut stale: BTreeMap<usize, (LeaderUpdate, Vec<Exchange>)> = BTreeMap::new();
        for exchange in rejected {
            let known = changes.partition_point(|update| update.time <= exchange.time());
            let Some(&update) = known.checked_sub(1).and_then(|at| changes.get(at)) else {
                continue;
            };
            let is_elsewhere = update.leader.is_some_and(|leader| match node {
                Some(node) => leader != node.id,
                // If the broker's id is unknown, the leader is taken to be another broker
                // if it changed after this broker's first rejection.
                None => update.time >= request.time && (known > 1 || update.is_hint),
            });
            // The grace period starts no earlier than this connection's first rejection, because
            // the leader update may have gone to another instance with the same client id.
            let informed = update.time.max(response.last_time);
            // A broker that has served the partition since then has led it again.
            let since = Period::new(informed.saturating_add(GRACE), exchange.time());
            let is_outdated = || traffic.history.offsets().has_served(exchange, partition, since);
            if is_elsewhere && !is_outdated() && exchange.time().saturating_sub(informed) >= GRACE {
                let (_, requests) = stale.entry(known).or_insert((update, Vec::new()));
                requests.push(*exchange);
            }
        }
        let mut numbers: Vec<u32> = rejected.iter().map(|exchange| exchange.n).collect();
        for (next_idx, (update, stale)) in stale {
            let returned = changes
                .get(next_idx)
                .filter(|next| node.is_some_and(|node| next.leader == Some(node.id)));
            if stale.len() >= MIN_REQUESTS && !is_early(traffic, partition, &stale, returned) {
                episodes.push(StaleRequests {
                    partition: partition.clone(),
                    update,
                    stale,
                    rejected: std::mem::take(&mut numbers),
                });
            }
        }
    }
    episodes
}

/// Whether the `rejected` requests came just before their broker led the partition again, as a
/// response (`returned`) or an accepted write shows. A client can learn of an election before the
/// elected broker does.
fn is_early(
    traffic: &Traffic<'_>,
    partition: &TopicPartition,
    rejected: &[Exchange],
    returned: Option<&LeaderUpdate>,
) -> bool {
    let [first, .., last] = rejected else { return false };
    let soon = Period::new(
        last.time(),
        first.time().saturating_add(Resolution::Unresolved.min_duration()),
    );
    // A broker that has just restarted takes seconds to start serving.
    let is_cold =
        traffic.history.brokers().events.iter().any(|it| it.aftermath().contains(first.time()));
    let late = first.time().saturating_add(Resolution::AwaitingFailover.min_duration());
    let takeover = if is_cold { Period::new(soon.start, late) } else { soon };
    returned.is_some_and(|update| soon.contains(update.time))
        || traffic.history.offsets().has_served(first, partition, takeover)
}

/// The leader updates that change which broker the client should use, in time order.
fn changes(mut updates: Vec<LeaderUpdate>) -> Vec<LeaderUpdate> {
    let mut newest = None;
    updates.retain_mut(|update| {
        let is_outdated = update.epoch.is_some() && update.epoch < newest;
        newest = newest.max(update.epoch);
        if is_outdated {
            // Metadata with an older leader epoch leaves the leader uncertain, because only clients
            // that track epochs know to ignore it.
            update.leader = None;
        }
        !(is_outdated && update.is_hint)
    });
    updates.dedup_by_key(|update| update.leader);
    updates
}

fn incident(
    traffic: &Traffic<'_>,
    client: ClientKey<'_>,
    mut episodes: Vec<StaleRequests>,
) -> Option<Incident> {
    episodes.sort_by(|a, b| (a.update.time, &a.partition).cmp(&(b.update.time, &b.partition)));
    let mut stale = BTreeMap::new();
    let mut longest = 0;
    for episode in &episodes {
        let label = &episode.partition;
        let update = episode.update;
        let leader = update.leader?;
        let n = traffic.session.cited_exchange(update.n);
        for exchange in &episode.stale {
            longest = longest.max(exchange.time().saturating_sub(update.time));
            stale.entry(exchange.n).or_insert_with(|| {
                let field =
                    FieldRef::error(None).in_partition(label.topic.name.clone(), label.index);
                let detail = "rejected for "
                    + label.text()
                    + format!("; exchange {n} named node {leader} as leader");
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
        list_partitions(partitions.iter().map(|partition| partition.name_and_index())),
        list(&scope.brokers),
        duration(longest),
        if first.update.is_hint { "a leader hint" } else { "Metadata" },
        traffic.session.cited_exchange(first.update.n),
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
            (Figure::Requests, stale.len() as i64),
            (Figure::Partitions, partitions.len() as i64),
            (Figure::DurationMs, longest / MILLISECOND),
        ],
        explained_exchanges: rejected.copied().collect(),
        ..Incident::new(IncidentKind::StaleLeader, client.text(), stale.into_values().collect())
    })
}
