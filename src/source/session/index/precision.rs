//! How a figure relates to the truth if the capture lacks some of the bytes that it counts.

use super::{Exchange, Index, Message};
use crate::protocol::schema::{ApiProperty, Direction};

/// What a figure is worth. Every table marks it in the same way.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Precision {
    #[default]
    Exact,
    AtLeast,
    AtMost,
    Approximate,
}

impl Precision {
    /// The sign in front of the figure.
    pub(crate) fn mark(self) -> &'static str {
        match self {
            Precision::Exact => "",
            Precision::AtLeast => "≥",
            Precision::AtMost => "≤",
            Precision::Approximate => "~",
        }
    }

    pub(crate) fn is_partial(self) -> bool {
        self != Precision::Exact
    }

    /// This precision if `is_partial`, and otherwise exact.
    #[inline]
    pub(crate) fn when(self, is_partial: bool) -> Precision {
        if is_partial { self } else { Precision::Exact }
    }

    /// The precision of a sum of two figures.
    pub(crate) fn and(self, other: Precision) -> Precision {
        match (self, other) {
            (Precision::Exact, only) | (only, Precision::Exact) => only,
            (first, second) if first == second => first,
            _ => Precision::Approximate,
        }
    }

    /// The precision of a rate, mean or quantile that is derived from the figure.
    pub(crate) fn derived(self) -> Precision {
        Precision::Approximate.when(self.is_partial())
    }
}

impl Exchange {
    /// A quick test that passes whenever one of its figures is not exact.
    #[inline]
    pub(crate) fn may_have_partial_figure(&self) -> bool {
        let is_partial = |message: &Message| message.is_end_lost || message.hides_fields;
        self.request.as_ref().is_some_and(is_partial)
            || self.response.as_ref().is_some_and(is_partial)
    }

    /// The precision of [`Exchange::latency`]. A request whose end is lost ended later than it seems.
    #[inline]
    pub(crate) fn latency_precision(&self) -> Precision {
        Precision::AtMost.when(is_end_lost(&self.request) && self.response.is_some())
    }

    /// The precision of [`Exchange::latency_to_last`].
    pub(crate) fn latency_to_last_precision(&self) -> Precision {
        let ends_later = is_end_lost(&self.response) && self.request.is_some();
        self.latency_precision().and(Precision::AtLeast.when(ends_later))
    }

    /// The precision of [`Exchange::records`].
    pub(crate) fn records_precision(&self) -> Precision {
        let carrier = self.api_key().records_direction().and_then(|it| self.message(it));
        Precision::AtLeast.when(carrier.is_some_and(|message| message.hides_fields))
    }
}

impl Index {
    /// Whether a message is incomplete because its connection or the capture ended, and not because of a
    /// gap. The rest of it may never have been sent.
    pub(crate) fn is_cut_off(&self, exchange: &Exchange, direction: Direction) -> bool {
        let has_gaps = || {
            self.connection(exchange.connection).is_some_and(|connection| match direction {
                Direction::Request => connection.counts.a.lost > 0,
                Direction::Response => connection.counts.b.lost > 0,
            })
        };
        let message = exchange.message(direction);
        message.is_some_and(|it| {
            it.lacks_bytes() && (it.is_unfinished || it.ended.is_some() || !has_gaps())
        })
    }

    /// Whether a consumer closed its connection during a long poll, so that the broker's answer met a
    /// reset. The rest of that response was never sent, and the consumer read none of it.
    pub(crate) fn is_cancelled_poll(&self, exchange: &Exchange) -> bool {
        let is_closed_before = |time: i64| {
            let client = self.connection(exchange.connection)?.client_end();
            let (closed, end, _) = self.timeline(exchange.connection)?.close?;
            Some(end == client && closed <= time)
        };
        exchange.response.is_some_and(|response| {
            response.ended.is_some()
                && exchange.api_key().is(ApiProperty::LongPoll)
                && is_closed_before(response.time) == Some(true)
        })
    }
}

#[inline]
fn is_end_lost(message: &Option<Message>) -> bool {
    message.as_ref().is_some_and(|message| message.is_end_lost)
}
