//! When the response to a pending request is due.
//!
//! A broker delays some responses on purpose (long polls, rebalances, quotas). It serves a
//! connection one request at a time, so a delay also holds up the requests that follow.

use std::collections::HashMap;

use crate::analysis::history::{
    defaults::REQUEST_TIMEOUT,
    waits::{MIN_OVERDUE, allowed_wait, is_wait_unknown},
};
use crate::analysis::stats::is_unanswered;
use crate::protocol::event::MILLISECOND;
use crate::source::session::{Exchange, Index, Session};

/// How long a queue excuses a request, which is then overdue at `request.timeout.ms`.
const MAX_QUEUED: i64 = REQUEST_TIMEOUT - MIN_OVERDUE;

/// For each connection, the latest time at which a healthy broker turns to the next request.
#[derive(Default)]
pub(super) struct Deadlines(HashMap<u32, i64>);

impl Deadlines {
    /// Processes the next exchange. If it is unanswered, returns the time its response is due.
    pub(super) fn advance(
        &mut self,
        session: &Session,
        index: &Index,
        exchange: &Exchange,
    ) -> Option<i64> {
        let busy_until = self.0.entry(exchange.connection).or_default();
        if let Some(response) = exchange.response {
            let muted = i64::from(index.throttle_ms(exchange).unwrap_or(0).max(0));
            let free = response.last_time.saturating_add(muted * MILLISECOND);
            // A response to an uncaptured request does not end the wait of later requests.
            *busy_until = if exchange.request.is_some() { free } else { free.max(*busy_until) };
        }
        let request = exchange.request.filter(|_| is_unanswered(exchange))?;
        // A response whose request predates the capture is numbered after the requests that it delays.
        let previous = index.served_before(exchange).and_then(|previous| previous.response);
        let free = previous.map_or(i64::MIN, |response| response.last_time);
        let free = free.min(request.last_time.saturating_add(MAX_QUEUED));
        let start = request.last_time.max(free).max(*busy_until);
        *busy_until = if is_wait_unknown(session, exchange) {
            i64::MAX
        } else {
            start.saturating_add(allowed_wait(session, index, exchange))
        };
        Some(*busy_until)
    }
}
