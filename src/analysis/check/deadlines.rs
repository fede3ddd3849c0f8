//! When the response to a pending request is due.
//!
//! A broker delays some responses on purpose (long polls, rebalances, quotas). It serves a
//! connection one request at a time, so a delay also holds up the requests that follow.

use std::collections::HashMap;

use super::outline::Outline;
use crate::analysis::stats::is_unanswered;
use crate::protocol::event::MILLISECOND;
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Index, Session};

/// The request queue of each connection.
#[derive(Default)]
pub(super) struct Deadlines(HashMap<u32, Queue>);

#[derive(Default)]
struct Queue {
    /// The latest time at which a healthy broker turns to the next request.
    busy_until: i64,
    /// The last JoinGroup, whose timeout also covers the SyncGroup after it.
    join: Option<Exchange>,
}

impl Deadlines {
    /// Processes the next exchange. If it is unanswered, returns the time its response is due.
    pub(super) fn advance(
        &mut self,
        session: &Session,
        index: &Index,
        exchange: &Exchange,
    ) -> Option<i64> {
        let queue = self.0.entry(exchange.connection).or_default();
        let api = exchange.api_key();
        if api == ApiKey::JOIN_GROUP {
            queue.join = Some(*exchange);
        }
        if let Some(response) = exchange.response {
            let muted = i64::from(index.throttle_ms(exchange).unwrap_or(0));
            queue.busy_until = after(response.last_time, muted);
        }
        let request = exchange.request.filter(|_| is_unanswered(exchange))?;
        let outline = |exchange: &Exchange| Outline::of_request(session, exchange);
        let wait_ms = match api {
            ApiKey::FETCH | ApiKey::SHARE_FETCH => outline(exchange).int("MaxWaitMs"),
            ApiKey::JOIN_GROUP | ApiKey::SYNC_GROUP => {
                queue.join.as_ref().map(outline).and_then(|join| {
                    // Version 0 has only the session timeout, which serves as both.
                    join.int("RebalanceTimeoutMs")
                        .or(join.int("SessionTimeoutMs"))
                })
            }
            // These have a timeout too, but waiting for it means that the partition is stalled.
            ApiKey::PRODUCE | ApiKey::LIST_OFFSETS => None,
            _ if api.name().is_none() => None,
            _ => outline(exchange).int("TimeoutMs"),
        };
        queue.busy_until = after(
            queue.busy_until.max(request.last_time),
            wait_ms.unwrap_or(0),
        );
        Some(queue.busy_until)
    }
}

fn after(time: i64, ms: i64) -> i64 {
    time.saturating_add(ms.max(0).saturating_mul(MILLISECOND))
}
