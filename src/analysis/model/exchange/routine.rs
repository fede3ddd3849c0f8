//! Recognises the background traffic of a healthy cluster, which a reader usually wants to skip.

use super::errors::error_text;
use crate::protocol::event::{Scope, Value};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Index, Session};

/// The heartbeats that also join, leave and carry assignments.
const GROUP_HEARTBEATS: [ApiKey; 3] = [
    ApiKey::CONSUMER_GROUP_HEARTBEAT,
    ApiKey::SHARE_GROUP_HEARTBEAT,
    ApiKey::STREAMS_GROUP_HEARTBEAT,
];

/// The APIs that only brokers and controllers send. Envelope is absent because it carries the
/// request of a client.
const CONTROLLER_APIS: [ApiKey; 14] = [
    ApiKey::ALLOCATE_PRODUCER_IDS,
    ApiKey::ALTER_PARTITION,
    ApiKey::ASSIGN_REPLICAS_TO_DIRS,
    ApiKey::BEGIN_QUORUM_EPOCH,
    ApiKey::BROKER_HEARTBEAT,
    ApiKey::BROKER_REGISTRATION,
    ApiKey::CONTROLLER_REGISTRATION,
    ApiKey::END_QUORUM_EPOCH,
    ApiKey::FETCH_SNAPSHOT,
    ApiKey::LEADER_AND_ISR,
    ApiKey::STOP_REPLICA,
    ApiKey::UPDATE_METADATA,
    ApiKey::UPDATE_RAFT_VOTER,
    ApiKey::VOTE,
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
        api if GROUP_HEARTBEATS.contains(&api) => {
            is_healthy() && !changes_membership(session, exchange)
        }
        api => CONTROLLER_APIS.contains(&api) && is_healthy(),
    }
}

/// Whether a Fetch comes from a replica rather than a consumer.
pub(crate) fn is_follower_fetch(session: &Session, exchange: &Exchange) -> bool {
    let mut is_follower = false;
    session.visit_fields(exchange, Direction::Request, Scope::SCALARS, &mut |node, value, _| {
        is_follower |= matches!((node.name, value), ("ReplicaId", Value::Int32(0..)));
    });
    is_follower
}

/// Whether a group heartbeat joins, leaves, or names assigned partitions or tasks.
fn changes_membership(session: &Session, exchange: &Exchange) -> bool {
    let mut changes = false;
    for direction in [Direction::Request, Direction::Response] {
        session.visit_fields(exchange, direction, Scope::BODY, &mut |node, value, _| {
            changes |= matches!(
                (node.name, value),
                ("MemberEpoch", Value::Int32(..=0)) | ("TopicId" | "SubtopologyId", _)
            );
        });
    }
    changes
}
