//! The requests that a broker rejected because it does not lead their partition, and the leaders
//! that their client was told of.

use std::collections::BTreeSet;

use foldhash::HashMap;

use crate::analysis::history::{
    History,
    offsets::ClientKey,
    topology::{Topic, TopicPartition},
};
use crate::protocol::schema::{ApiKey, Direction, error_codes::*};
use crate::source::session::{Exchange, PartitionReader, PartitionRules};

/// What a broker answers if it does not lead the partition.
const REJECTIONS: [i16; 2] = [NOT_LEADER_OR_FOLLOWER, FENCED_LEADER_EPOCH];

/// Fewer rejections of a client's requests for one partition are part of any leader change.
const MIN_REJECTIONS: usize = 3;

pub(crate) type Rejections<'a> = HashMap<(ClientKey<'a>, TopicPartition), LeaderHistory>;

/// For one client and partition: the requests that went to a broker which was not the leader, and
/// the responses that named the leader.
#[derive(Default)]
pub(crate) struct LeaderHistory {
    pub(crate) rejected: Vec<Exchange>,
    /// In time order.
    pub(crate) updates: Vec<LeaderUpdate>,
}

/// A response that names the leader of a partition.
#[derive(Clone, Copy)]
pub(crate) struct LeaderUpdate {
    pub(crate) n: u32,
    pub(crate) time: i64,
    /// The leader's node id; `None` if there is no leader, or the client has received conflicting
    /// metadata.
    pub(crate) leader: Option<i64>,
    pub(crate) epoch: Option<i64>,
    /// Whether the leader was named by `CurrentLeader` in an error response (KIP-951) rather than
    /// by Metadata.
    pub(crate) is_hint: bool,
}

/// Collects the rejected requests and the leader updates of each client and partition that has
/// enough rejections.
pub(super) fn collect<'a>(history: &History<'a>, rejected: &[Exchange]) -> Rejections<'a> {
    let History { session, index, topology, .. } = history;
    let rules = PartitionRules { stops_at_damage: true, ..PartitionRules::default() };
    let mut reader = PartitionReader::new(session, rules).distinguishing(&topology.instances);
    let mut histories: HashMap<_, LeaderHistory> = HashMap::default();
    for &exchange in rejected {
        let errors = index.sent_errors(&exchange);
        if !errors.iter().any(|code| REJECTIONS.contains(code))
            || !matches!(exchange.api_key(), ApiKey::PRODUCE | ApiKey::FETCH | ApiKey::LIST_OFFSETS)
            || reader.read(&exchange, Direction::Request).replica_id.is_some()
        {
            continue;
        }
        let client = ClientKey::of(index, &exchange);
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
            let hint = LeaderUpdate::of(&exchange, row.leader, row.leader_epoch, true);
            history.updates.extend(hint.filter(|hint| hint.leader.is_some()));
        }
    }
    histories.retain(|_, history| history.rejected.len() >= MIN_REJECTIONS);
    let clients: BTreeSet<_> = histories.keys().map(|(client, _)| *client).collect();
    for snapshot in &topology.snapshots {
        let client = ClientKey::of(index, &snapshot.exchange);
        for listed_topic in snapshot.topics().iter().filter(|_| clients.contains(&client)) {
            let topic = snapshot.topic(listed_topic, &topology.instances);
            for row in &listed_topic.partitions {
                let topic = topic.clone();
                let index = row.index;
                if let Some(history) = histories.get_mut(&(client, TopicPartition { topic, index }))
                {
                    let leader = Some(row.leader).filter(|&id| id >= 0);
                    history.updates.extend(LeaderUpdate::of(
                        &snapshot.exchange,
                        leader,
                        row.epoch,
                        false,
                    ));
                }
            }
        }
    }
    for history in histories.values_mut() {
        history.updates.sort_by_key(|update| update.time);
    }
    histories
}

impl LeaderUpdate {
    fn of(
        exchange: &Exchange,
        leader: Option<i64>,
        epoch: Option<i64>,
        is_hint: bool,
    ) -> Option<LeaderUpdate> {
        Some(LeaderUpdate {
            n: exchange.n,
            time: exchange.response?.last_time,
            leader,
            epoch,
            is_hint,
        })
    }
}
