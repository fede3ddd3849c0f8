//! What a request waits for in a healthy broker, and for how long.

use std::iter;

use crate::protocol::event::{MILLISECOND, MINUTE, Node, Scope, Value};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Index, Session};

/// A shorter wait is indistinguishable from the time that it takes to serve a request.
const MIN_WAIT: i64 = 5 * MILLISECOND;

/// Allowance for the round trip and the broker's timer. A fetch that overruns `MaxWaitMs` by more
/// was slow.
const MAX_OVERRUN: i64 = 250 * MILLISECOND;

/// Half the default `max.partition.fetch.bytes`. A response that exceeds `MinBytes` by this much
/// comes from a backlog, so the broker had no reason to wait.
const BACKLOG_BYTES: i64 = 512 * 1024;

/// The default of `fetch.max.wait.ms`, for a request that the capture cut off.
const DEFAULT_MAX_WAIT_MS: i64 = 500;

/// The default of `max.poll.interval.ms`, for a SyncGroup whose JoinGroup was not captured.
const DEFAULT_REBALANCE_TIMEOUT: i64 = 5 * MINUTE;

/// Maximum distance from a SyncGroup back to its JoinGroup; the leader sends Metadata in between.
const MAX_JOIN_DISTANCE: usize = 16;

/// What a broker depends on to answer a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum RequestClass {
    /// Only itself.
    Local,
    /// The in-sync replicas of a partition.
    Replicated,
    /// Possibly other nodes. Since Kafka 4.0, even a Heartbeat waits for its coordinator's writes.
    Other,
}

impl RequestClass {
    /// Decodes the request if it is a Produce.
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
        ApiKey::FETCH | ApiKey::SHARE_FETCH => return long_poll(session, exchange),
        // The longest timeout of any member applies, and the capture may not show it.
        ApiKey::JOIN_GROUP | ApiKey::SYNC_GROUP if exchange.response.is_some() => return i64::MAX,
        ApiKey::JOIN_GROUP | ApiKey::SYNC_GROUP => {
            let earlier = iter::successors(Some(*exchange), |later| index.served_before(later));
            let is_join = |seen: &Exchange| seen.api_key() == ApiKey::JOIN_GROUP;
            let Some(join) = earlier.take(MAX_JOIN_DISTANCE).find(is_join) else {
                return DEFAULT_REBALANCE_TIMEOUT;
            };
            // Version 0 has only the session timeout, which serves as both.
            let [rebalance, own] =
                integers(session, &join, ["RebalanceTimeoutMs", "SessionTimeoutMs"]);
            rebalance.or(own)
        }
        // These have a timeout too, but waiting for it means that the partition is stalled.
        ApiKey::PRODUCE | ApiKey::LIST_OFFSETS => None,
        // Administrative requests wait for their operation to complete.
        _ => {
            let [timeout] = integers(session, exchange, ["TimeoutMs"]);
            timeout
        }
    };
    ms.unwrap_or(0).max(0) * MILLISECOND
}

/// Whether the latency of an exchange is waiting by design: a JoinGroup or SyncGroup that waited
/// for other members, or a Fetch or ShareFetch that waited for data.
///
/// Only fetches that were not answered at once cost a decode, of the request's top-level fields.
pub(crate) fn is_intended_wait(session: &Session, exchange: &Exchange) -> bool {
    let latency = exchange.latency().filter(|&latency| latency >= MIN_WAIT);
    latency.is_some_and(|latency| match exchange.api_key() {
        ApiKey::JOIN_GROUP | ApiKey::SYNC_GROUP => true,
        ApiKey::FETCH | ApiKey::SHARE_FETCH => {
            long_poll(session, exchange) >= (latency - MAX_OVERRUN).max(1)
        }
        _ => false,
    })
}

/// `MinBytes` of 0 does not rule out a wait: KRaft replicas send it, and the leader holds their
/// fetches.
fn long_poll(session: &Session, exchange: &Exchange) -> i64 {
    let [max_wait_ms, min_bytes] = integers(session, exchange, ["MaxWaitMs", "MinBytes"]);
    let size = exchange.response.map_or(0, |message| message.size.into());
    match exchange.records > 0 && min_bytes.unwrap_or(0) + BACKLOG_BYTES <= size {
        true => 0,
        false => max_wait_ms.unwrap_or(DEFAULT_MAX_WAIT_MS).max(0) * MILLISECOND,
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
    session.visit_fields(exchange, Direction::Request, Scope::SCALARS, &mut read);
    found
}
