//! A message in transit, from its first byte to its last.

use crate::analysis::history::{defaults::RETRY_BACKOFF_MAX, periods::Period};
use crate::protocol::event::{SECOND, rounded_size};
use crate::protocol::schema::Direction;
use crate::source::session::{Exchange, Index, Message};

/// A faster transfer needs no explanation. Clients pause for this long between retries anyway.
const MIN_SLOW: i64 = RETRY_BACKOFF_MAX;

#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Transfer {
    pub(crate) message: Message,
    pub(crate) connection: u32,
    pub(crate) direction: Direction,
    /// Whether the message was sent whole, although the capture may lack parts of it.
    is_finished: bool,
}

impl Transfer {
    pub(crate) fn of(index: &Index, exchange: &Exchange, direction: Direction) -> Option<Transfer> {
        let (message, connection) = (*exchange.message(direction)?, exchange.connection);
        let is_finished = !index.is_cut_off(exchange, direction);
        Some(Transfer { message, connection, direction, is_finished })
    }

    /// The message of an exchange that took longer, if that was slow.
    pub(crate) fn slow(index: &Index, exchange: &Exchange) -> Option<Transfer> {
        let length = |direction| {
            exchange.message(direction).map_or(0, |it| it.last_time.saturating_sub(it.time))
        };
        let slow = [Direction::Request, Direction::Response].into_iter();
        let slow = slow.filter(|&direction| length(direction) >= MIN_SLOW);
        Transfer::of(index, exchange, slow.max_by_key(|&direction| length(direction))?)
    }

    pub(super) fn period(&self) -> Period {
        Period::new(self.message.time, self.message.last_time)
    }

    /// A sentence with its size and its rate.
    pub(super) fn facts(&self) -> String {
        let Message { size, captured, .. } = self.message;
        // A message that never ended has moved only as far as it was captured.
        let moved = if self.is_finished { size } else { captured };
        let rate =
            i128::from(moved) * i128::from(SECOND) / i128::from(self.period().length().max(1));
        let about = if self.message.is_fully_captured() { "" } else { "about " };
        let (whole, rate) = (rounded_size(size.into()), rounded_size(rate as u64));
        format!("Its {} of {whole} moved at {about}{rate}/s", self.direction.name())
    }

    /// Its sender and its receiver.
    pub(crate) fn parties(&self) -> (&'static str, &'static str) {
        match self.direction {
            Direction::Request => ("client", "broker"),
            Direction::Response => ("broker", "client"),
        }
    }
}
