//! Recognises responses that the broker holds back by design, whose latency says nothing about its
//! health.

use crate::protocol::event::{MILLISECOND, Node, Scope, Value};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Session};

/// A shorter wait is indistinguishable from the time that it takes to serve a request.
const MIN_WAIT_NANOS: i64 = 5 * MILLISECOND;

/// Allowance for the round trip and the broker's timer. A fetch that overruns `MaxWaitMs` by more
/// was slow.
const MAX_OVERRUN_NANOS: i64 = 250 * MILLISECOND;

/// Half the default `max.partition.fetch.bytes`. A response that exceeds `MinBytes` by this much
/// comes from a backlog, so the broker had no reason to wait.
const BACKLOG_BYTES: i64 = 512 * 1024;

/// The default of `fetch.max.wait.ms`.
const DEFAULT_MAX_WAIT_MS: i64 = 500;

/// Whether the latency of an exchange is waiting by design: a JoinGroup or SyncGroup that waited
/// for other members, or a Fetch or ShareFetch that waited for data.
///
/// Only fetches that were not answered at once cost a decode, of the request's top-level fields.
pub(crate) fn is_intended_wait(session: &Session, exchange: &Exchange) -> bool {
    let (Some((key, _)), Some(latency)) = (exchange.api, exchange.latency()) else {
        return false;
    };
    latency >= MIN_WAIT_NANOS
        && match ApiKey(key) {
            ApiKey::JOIN_GROUP | ApiKey::SYNC_GROUP => true,
            ApiKey::FETCH | ApiKey::SHARE_FETCH => is_long_poll(session, exchange, latency),
            _ => false,
        }
}

/// `MinBytes` of 0 does not rule out a wait: KRaft replicas send it, and the leader holds their
/// fetches.
fn is_long_poll(session: &Session, exchange: &Exchange, latency: i64) -> bool {
    // The capture may have cut the fields off.
    let (mut max_wait_ms, mut min_bytes) = (DEFAULT_MAX_WAIT_MS, 0);
    let mut read = |node: &Node, value: Value<'_>, _| match (value, node.name) {
        (Value::Int32(ms), "MaxWaitMs") => max_wait_ms = ms.into(),
        (Value::Int32(bytes), "MinBytes") => min_bytes = i64::from(bytes),
        _ => {}
    };
    session.visit_fields(exchange, Direction::Request, Scope::SCALARS, &mut read);
    let size = exchange.response.map_or(0, |message| message.size.into());
    let is_backlog = exchange.records > 0 && min_bytes + BACKLOG_BYTES <= size;
    max_wait_ms > 0 && latency <= max_wait_ms * MILLISECOND + MAX_OVERRUN_NANOS && !is_backlog
}
