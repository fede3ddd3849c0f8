//! What a request waits for in a healthy broker, and for how long.

use std::iter;

use crate::analysis::history::defaults::{FETCH_MAX_WAIT, MAX_POLL_INTERVAL};
use crate::protocol::event::{MILLISECOND, Node, Scope, Value};
use crate::protocol::schema::{ApiKey, ApiProperty, Catalogue, Definition, Direction};
use crate::source::session::{Exchange, Index, Session};

/// The shortest latency that can be an intended wait. Serving any request may take this long.
const MIN_WAIT: i64 = 5 * MILLISECOND;

/// How far a healthy fetch may overrun `MaxWaitMs`, for the round trip and the broker's timer.
const MAX_OVERRUN: i64 = 250 * MILLISECOND;

/// Half the default `max.partition.fetch.bytes`. A response that exceeds `MinBytes` by this much
/// comes from a backlog, so the broker had no reason to wait.
const BACKLOG_BYTES: i64 = 512 * 1024;

/// How many exchanges before a SyncGroup are searched for its JoinGroup. The group's leader sends
/// Metadata requests between the two.
const MAX_JOIN_DISTANCE: usize = 16;

/// What a broker depends on to answer a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum RequestClass {
    /// The broker needs no other node.
    Local,
    /// The broker waits for the in-sync replicas of a partition.
    Replicated,
    /// The broker may wait for other nodes. Since Kafka 4.0, even a Heartbeat waits for its
    /// coordinator's writes.
    Other,
}

impl RequestClass {
    /// Classifies a request by its API, and a Produce request by its `acks`.
    pub(crate) fn of(session: &Session, exchange: &Exchange) -> RequestClass {
        match exchange.api_key() {
            ApiKey::PRODUCE => match integers(session, exchange, ["Acks"]) {
                [Some(-1)] => RequestClass::Replicated,
                [Some(_)] => RequestClass::Local,
                [None] => RequestClass::Other,
            },
            ApiKey::OFFSET_COMMIT
            | ApiKey::TXN_OFFSET_COMMIT
            | ApiKey::ADD_PARTITIONS_TO_TXN
            | ApiKey::ADD_OFFSETS_TO_TXN
            | ApiKey::END_TXN
            | ApiKey::WRITE_TXN_MARKERS => RequestClass::Replicated,
            ApiKey::API_VERSIONS
            | ApiKey::METADATA
            | ApiKey::FETCH
            | ApiKey::LIST_OFFSETS
            | ApiKey::FIND_COORDINATOR
            | ApiKey::OFFSET_FOR_LEADER_EPOCH
            | ApiKey::SASL_HANDSHAKE => RequestClass::Local,
            _ => RequestClass::Other,
        }
    }
}

/// The nanoseconds for which a healthy broker may hold a request.
pub(crate) fn allowed_wait(session: &Session, index: &Index, exchange: &Exchange) -> i64 {
    let ms = match exchange.api_key() {
        _ if exchange.latency().is_some_and(|nanos| nanos < MIN_WAIT) => None,
        api if api.is(ApiProperty::LongPoll) => return long_poll(session, exchange),
        // A rebalance may take the longest rebalance timeout of any member, which the capture may
        // not show.
        api if api.is(ApiProperty::Rebalance) && exchange.response.is_some() => return i64::MAX,
        api if api.is(ApiProperty::Rebalance) => {
            let earlier = iter::successors(Some(*exchange), |later| index.served_before(later));
            let is_join = |earlier: &Exchange| earlier.api_key() == ApiKey::JOIN_GROUP;
            let Some(join) = earlier.take(MAX_JOIN_DISTANCE).find(is_join) else {
                // Consumers send `max.poll.interval.ms` as their rebalance timeout.
                return MAX_POLL_INTERVAL;
            };
            // JoinGroup v0 has no rebalance timeout, and uses the session timeout instead.
            let [rebalance_timeout, session_timeout] =
                integers(session, &join, ["RebalanceTimeoutMs", "SessionTimeoutMs"]);
            rebalance_timeout.or(session_timeout)
        }
        // Produce and ListOffsets have a timeout, but wait for it only if the partition is stalled.
        ApiKey::PRODUCE | ApiKey::LIST_OFFSETS => None,
        // Administrative requests wait for their operation to complete.
        _ => {
            let [timeout] = integers(session, exchange, ["TimeoutMs"]);
            timeout
        }
    };
    ms.unwrap_or(0).max(0) * MILLISECOND
}

/// The field in which a request says how long the broker may hold it.
pub(crate) fn wait_field(api: ApiKey) -> &'static str {
    match api {
        api if api.is(ApiProperty::LongPoll) => "MaxWaitMs",
        api if api.is(ApiProperty::Rebalance) => "RebalanceTimeoutMs",
        _ => "TimeoutMs",
    }
}

/// Whether the capture lacks the [`wait_field`] of a request, so that any wait may be intended.
pub(crate) fn is_wait_unknown(session: &Session, exchange: &Exchange) -> bool {
    let api = exchange.api_key();
    let name = wait_field(api);
    let has_field = |it: &Definition| it.fields.iter().any(|it| it.name.eq_ignore_ascii_case(name));
    exchange.request.is_some_and(|request| !request.is_fully_captured() && request.ended.is_none())
        && !matches!(api, ApiKey::PRODUCE | ApiKey::LIST_OFFSETS)
        && Catalogue::current().api(api, Direction::Request).is_some_and(has_field)
        && integers(session, exchange, [name]) == [None]
}

/// Whether the latency of an exchange is waiting by design: a JoinGroup or SyncGroup that waited
/// for other members, or a Fetch or ShareFetch that waited for data.
///
/// Only fetches that were not answered at once cost a decode, of the request's top-level fields.
pub(crate) fn is_intended_wait(session: &Session, exchange: &Exchange) -> bool {
    let latency = exchange.latency().filter(|&latency| latency >= MIN_WAIT);
    latency.is_some_and(|latency| match exchange.api_key() {
        api if api.is(ApiProperty::Rebalance) => true,
        api if api.is(ApiProperty::LongPoll) => {
            long_poll(session, exchange) >= (latency - MAX_OVERRUN).max(1)
        }
        _ => false,
    })
}

/// For how long a broker may hold a fetch while it waits for records. Even a fetch with `MinBytes`
/// 0 may be held, as the fetches of KRaft replicas are.
fn long_poll(session: &Session, exchange: &Exchange) -> i64 {
    let [max_wait_ms, min_bytes] = integers(session, exchange, ["MaxWaitMs", "MinBytes"]);
    let size = exchange.response.map_or(0, |message| message.size.into());
    if exchange.records > 0 && min_bytes.unwrap_or(0) + BACKLOG_BYTES <= size {
        0
    } else {
        max_wait_ms.map_or(FETCH_MAX_WAIT, |ms| ms.max(0) * MILLISECOND)
    }
}

/// Reads top-level fields of the request. Ignores case: Kafka has both `TimeoutMs` and `timeoutMs`.
fn integers<const N: usize>(
    session: &Session,
    exchange: &Exchange,
    names: [&str; N],
) -> [Option<i64>; N] {
    let mut found = [None; N];
    let mut read = |node: &Node, value: Value<'_>, _| {
        let mut slots = names.iter().zip(&mut found);
        let slot = slots.find(|(name, _)| node.name.eq_ignore_ascii_case(name));
        match (slot, value) {
            (Some((_, slot)), Value::Int16(int)) => *slot = Some(int.into()),
            (Some((_, slot)), Value::Int32(int)) => *slot = Some(int.into()),
            _ => {}
        }
    };
    session.raw_visit_fields(exchange, Direction::Request, Scope::SCALARS, &mut read);
    found
}
