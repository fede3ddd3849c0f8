//! Recognises the background traffic of a healthy cluster, which a reader usually wants to skip, and
//! the faults that healthy clients have too.

use super::{
    ExchangeFields,
    errors::{error_text, has_only_error_codes},
};
use crate::protocol::event::{Code, Problem, ProblemSink, Scope, Value};
use crate::protocol::schema::{ApiKey, Direction, error_codes::is_protocol_step};
use crate::source::session::{Exchange, Index, Session, Status};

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

/// The writes, fetches, commits and lookups that a working client sends all the time.
const STEADY_APIS: [ApiKey; 14] = [
    ApiKey::ADD_OFFSETS_TO_TXN,
    ApiKey::ADD_PARTITIONS_TO_TXN,
    ApiKey::END_TXN,
    ApiKey::FETCH,
    ApiKey::FIND_COORDINATOR,
    ApiKey::LIST_OFFSETS,
    ApiKey::METADATA,
    ApiKey::OFFSET_COMMIT,
    ApiKey::OFFSET_FETCH,
    ApiKey::OFFSET_FOR_LEADER_EPOCH,
    ApiKey::PRODUCE,
    ApiKey::SHARE_ACKNOWLEDGE,
    ApiKey::SHARE_FETCH,
    ApiKey::TXN_OFFSET_COMMIT,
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

/// Whether the exchange is a successful write, fetch, commit or lookup that was not throttled. The
/// abort of a transaction is not.
pub(crate) fn is_steady(fields: ExchangeFields<'_>) -> bool {
    let ExchangeFields { session, index, exchange } = fields;
    let aborts = || {
        let mut aborts = false;
        session.visit_fields(
            exchange,
            Direction::Request,
            Scope::SCALARS,
            &mut |node, value, _| {
                aborts |= matches!((node.name, value), ("Committed", Value::Bool(false)));
            },
        );
        aborts
    };
    exchange.api.is_some()
        && STEADY_APIS.contains(&exchange.api_key())
        && index.throttle_ms(exchange).is_none_or(|ms| ms == 0)
        && (error_text(index, exchange).is_empty() || ignored_trailing_bytes(fields).is_some())
        && !(exchange.api_key() == ApiKey::END_TXN && aborts())
}

/// Whether something is wrong with the exchange, but only what healthy clients have too.
pub(crate) fn has_only_harmless_faults(fields: ExchangeFields<'_>) -> bool {
    let exchange = fields.exchange;
    match fields.index.errors(exchange) {
        [] => ignored_trailing_bytes(fields).is_some(),
        codes => {
            has_only_error_codes(exchange)
                && codes.iter().all(|&code| is_protocol_step(exchange.api_key(), code))
        }
    }
}

/// The number of bytes after the last field of a request, if the broker accepted it and nothing else
/// is wrong with the exchange. librdkafka pads its request for all topics.
pub(crate) fn ignored_trailing_bytes(fields: ExchangeFields<'_>) -> Option<usize> {
    let ExchangeFields { session, index, exchange } = fields;
    let mut messages = exchange.request.iter().chain(&exchange.response);
    let is_accepted = exchange.problems == 1
        && exchange.status == Status::Answered
        && index.errors(exchange).is_empty()
        && messages.all(|message| message.is_fully_captured());
    if !is_accepted || session.is_misread(exchange, Direction::Request) {
        return None;
    }
    let mut n_bytes = None;
    let mut note = |problem: Problem| {
        n_bytes = n_bytes.or((problem.code == Code::TrailingBytes).then_some(problem.span.len));
    };
    session.decode_dyn(exchange, Direction::Request, &mut ProblemSink(Scope::SCALARS, &mut note));
    n_bytes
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
