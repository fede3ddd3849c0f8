//! How long an exchange waited for no intended reason. Findings and the timeline share this
//! measure.
//!
//! Long polls, rebalances and throttling are intended, and so is queueing behind them. A Fetch with
//! a `MaxWaitMs` of 500 that is answered after 5.5 s has an unintended wait of 5 s.

use std::{cell::LazyCell, iter};

use super::{Wait, WaitPart, allowed_wait, is_wait_unknown};
use crate::analysis::history::{endings::TcpConnection, periods::Period};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Index, Session};

/// How many earlier requests of a connection are searched for a request that the broker held on
/// purpose. The limit keeps the cost of deep pipelines linear.
const MAX_QUEUE_DEPTH: usize = 64;

pub(crate) struct UnintendedWait {
    /// The whole wait of the exchange, including the intended parts.
    pub(crate) whole: Wait,
    /// The unintended nanoseconds in each part of the wait.
    parts: [(i64, WaitPart); WaitPart::ALL.len()],
    /// Whether the capture dropped packets that could explain the wait: an earlier long poll on the
    /// connection, the end of the request, or the missing response.
    pub(crate) is_doubtful: bool,
}

impl UnintendedWait {
    /// Measures an exchange that ended at `end`, with the last byte of its response or when the
    /// client gave up. Returns `None` if the request was not captured.
    pub(crate) fn of(
        session: &Session,
        connection: &TcpConnection<'_>,
        exchange: &Exchange,
        end: i64,
    ) -> Option<UnintendedWait> {
        let index = connection.index;
        let response_start = exchange.response.map_or(end, |response| response.time);
        let whole = Wait::until(session, index, exchange, response_start)?;
        let is_excused = LazyCell::new(|| is_queued_on_purpose(session, index, exchange));
        let nanos_in = |part| whole.part(part).unwrap_or(0);
        let unintended = |part| match part {
            _ if nanos_in(part) == 0 => 0,
            WaitPart::Intended | WaitPart::Throttle => 0,
            WaitPart::Queue | WaitPart::Unknown if *is_excused => 0,
            WaitPart::Unknown if is_wait_unknown(session, exchange) => 0,
            // If the capture missed a TCP acknowledgment, the time of a long poll is classed as
            // unknown, although the request allowed it.
            WaitPart::Unknown => {
                let unspent = allowed_wait(session, index, exchange) - nanos_in(WaitPart::Intended);
                nanos_in(part).saturating_sub(unspent).max(0)
            }
            _ => nanos_in(part),
        };
        let sent = exchange.time();
        let must_be_captured =
            Period::new(sent, if exchange.response.is_some() { sent } else { end });
        // An early acknowledgment of the lost end shows that the request did not take the time.
        let second_half = Period::new(sent.midpoint(response_start), response_start);
        let may_be_sending =
            exchange.latency_precision().is_partial() && connection.has_dropped(second_half);
        Some(UnintendedWait {
            whole,
            parts: WaitPart::ALL.map(|(part, ..)| (unintended(part), part)),
            is_doubtful: connection.has_dropped(must_be_captured) || may_be_sending,
        })
    }

    pub(crate) fn total(&self) -> i64 {
        self.parts.iter().map(|&(nanos, _)| nanos).fold(0, i64::saturating_add)
    }

    /// The longest unintended part of the wait, with its nanoseconds.
    pub(crate) fn largest_part(&self) -> Option<(i64, WaitPart)> {
        self.parts.into_iter().max()
    }
}

/// Whether a request was throttled, or was sent while the broker may have been holding an earlier
/// request of the connection on purpose.
fn is_queued_on_purpose(session: &Session, index: &Index, exchange: &Exchange) -> bool {
    iter::successors(Some(*exchange), |later| index.served_before(later))
        .take(MAX_QUEUE_DEPTH)
        .take_while(|queued| {
            queued.response.is_none_or(|response| response.last_time > exchange.time())
        })
        .any(|queued| {
            if queued.request.is_none() {
                // An uncaptured request may be a long poll, except on a producer's connection.
                return exchange.api_key() != ApiKey::PRODUCE;
            }
            index.throttle_ms(&queued) > Some(0)
                || queued.n != exchange.n && allowed_wait(session, index, &queued) > 0
        })
}
