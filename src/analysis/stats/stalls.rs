//! Counts responses that took much longer to complete than to start, which latency hides because it
//! is measured to the first byte.

use crate::protocol::event::MILLISECOND;
use crate::source::session::Exchange;

/// A stalled response takes at least this long from its first byte to its last. The usual cause is
/// a delayed ACK, which takes at least twice as long on Linux.
const MIN_STALL_NANOS: i64 = 20 * MILLISECOND;

/// The stalled responses among some exchanges.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Stalls {
    pub(crate) count: u64,
    pub(crate) longest: Option<Stall>,
}

/// A response whose last byte came at least 20 ms after its first, and more than doubled the time
/// that the client waited.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Stall {
    /// The exchange number.
    pub(crate) n: u32,
    /// Nanoseconds from the request to the first and the last byte of the response.
    pub(crate) to_first: i64,
    pub(crate) to_last: i64,
}

impl Stalls {
    /// Counts an exchange if its response stalled.
    #[inline(always)]
    pub(crate) fn add(&mut self, exchange: &Exchange) {
        let (Some(request), Some(response)) = (&exchange.request, &exchange.response) else {
            return;
        };
        let to_first = response.time.saturating_sub(request.last_time);
        let transfer = response.last_time.saturating_sub(response.time);
        if transfer >= MIN_STALL_NANOS && (0..transfer).contains(&to_first) {
            self.merge(Stalls {
                count: 1,
                longest: Some(Stall {
                    n: exchange.n,
                    to_first,
                    to_last: to_first.saturating_add(transfer),
                }),
            });
        }
    }

    /// Adds the stalls of other exchanges. The result does not depend on the order.
    pub(crate) fn merge(&mut self, other: Stalls) {
        self.count += other.count;
        let both = self.longest.into_iter().chain(other.longest);
        self.longest = both.max_by_key(|stall| (stall.to_last - stall.to_first, stall.n));
    }
}
