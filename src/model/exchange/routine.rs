//! Recognises the background traffic of a healthy cluster, which a reader usually wants to skip.

use super::errors::error_text;
use crate::{
    event::{Descend, Node, Problem, Shape, Sink, Value},
    schema::{ApiKey, Catalogue, Direction},
    session::{Exchange, Index, Session},
    wire::{BufferId, Span},
};

/// The heartbeats that also join, leave and carry assignments.
const GROUP_HEARTBEATS: [&str; 3] = [
    "ConsumerGroupHeartbeat",
    "ShareGroupHeartbeat",
    "StreamsGroupHeartbeat",
];

/// The APIs that only brokers and controllers send. Envelope is absent because it carries the
/// request of a client.
const CONTROLLER_APIS: [&str; 14] = [
    "AllocateProducerIds",
    "AlterPartition",
    "AssignReplicasToDirs",
    "BeginQuorumEpoch",
    "BrokerHeartbeat",
    "BrokerRegistration",
    "ControllerRegistration",
    "EndQuorumEpoch",
    "FetchSnapshot",
    "LeaderAndIsr",
    "StopReplica",
    "UpdateMetadata",
    "UpdateRaftVoter",
    "Vote",
];

/// Whether `exchange` is a heartbeat that changes nothing, an empty fetch, replication or
/// controller traffic, and was answered without an error, a problem or throttling.
///
/// `is_follower` is called only for a Fetch with records. It must answer as [`is_follower_fetch`]
/// does, which decodes the request, so a caller may cache it by connection.
pub(crate) fn is_routine(
    session: &Session,
    index: &Index,
    exchange: &Exchange,
    is_follower: impl FnOnce() -> bool,
) -> bool {
    let Some((key, _)) = exchange.api else {
        return false;
    };
    let is_healthy = || {
        exchange.response.is_some()
            && exchange.problems == 0
            && index.throttle_ms(exchange).is_none_or(|ms| ms == 0)
            && error_text(index, exchange).is_empty()
    };
    match ApiKey(key) {
        ApiKey::PRODUCE => false,
        ApiKey::HEARTBEAT => is_healthy(),
        ApiKey::FETCH => is_healthy() && (exchange.records == 0 || is_follower()),
        ApiKey::SHARE_FETCH => exchange.records == 0 && is_healthy(),
        api => match api.name() {
            Some(name) if GROUP_HEARTBEATS.contains(&name) => {
                is_healthy() && !changes_membership(session, exchange)
            }
            Some(name) => CONTROLLER_APIS.contains(&name) && is_healthy(),
            None => false,
        },
    }
}

/// Whether a Fetch comes from a replica rather than a consumer.
pub(crate) fn is_follower_fetch(session: &Session, exchange: &Exchange) -> bool {
    let mut probe = Probe {
        test: |name, value| matches!((name, value), ("ReplicaId", Value::Int32(0..))),
        enters_arrays: false,
        is_found: false,
    };
    session.decode_into(
        Catalogue::current(),
        exchange,
        Direction::Request,
        &mut probe,
    );
    probe.is_found
}

/// Whether a group heartbeat joins, leaves, or names assigned partitions or tasks.
fn changes_membership(session: &Session, exchange: &Exchange) -> bool {
    let mut probe = Probe {
        test: |name, value| {
            matches!(
                (name, value),
                ("MemberEpoch", Value::Int32(..=0)) | ("TopicId" | "SubtopologyId", _)
            )
        },
        enters_arrays: true,
        is_found: false,
    };
    for direction in [Direction::Request, Direction::Response] {
        session.decode_into(Catalogue::current(), exchange, direction, &mut probe);
    }
    probe.is_found
}

/// The sink that looks for a body field that passes a test of its name and value.
struct Probe {
    test: fn(&str, Value<'_>) -> bool,
    enters_arrays: bool,
    is_found: bool,
}

impl Sink for Probe {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        match node.shape {
            Shape::Frame | Shape::Header { .. } => Descend::Skip,
            Shape::Array { .. } if !self.enters_arrays => Descend::Skip,
            _ => Descend::Into,
        }
    }

    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
        self.is_found |= (self.test)(node.name, value);
    }

    fn leave(&mut self, _: usize) {}

    fn problem(&mut self, _: Problem) {}
}
