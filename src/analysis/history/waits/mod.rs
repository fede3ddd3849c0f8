//! Where the time of an exchange went, from the first byte of the request to the last of the
//! response.
//!
//! Invariant: the parts add up to the whole. Time that the capture cannot assign to the network or
//! to the broker is [`WaitPart::Unknown`].

mod requests;
mod transfer_time;
mod transfers;
mod unintended;

pub(crate) use requests::{
    RequestClass, allowed_wait, is_intended_wait, is_wait_unknown, wait_field,
};
pub(crate) use transfer_time::{Limit, TransferTime};
pub(crate) use transfers::Transfer;
pub(crate) use unintended::UnintendedWait;

use std::cmp::Reverse;

use super::periods::Period;
use crate::protocol::event::MILLISECOND;
use crate::source::session::{Acks, End, Exchange, Index, LateAck, Session, StallCause, Timeline};

/// How long a response on an open connection must be overdue to count as missing: the shortest
/// timeout of a request. Every capture ends with some requests under way.
pub(crate) const MIN_OVERDUE: i64 = super::defaults::OFFSETS_COMMIT_TIMEOUT;

/// TCP sends the data that it has held back within this time of an acknowledgment.
const MAX_RELEASE_DELAY: i64 = 5 * MILLISECOND;

/// A wait needs no explanation unless this much of it is neither the broker's nor intended.
const MIN_EXPLAINED: i64 = 10 * MILLISECOND;

/// The most parts that explain a wait.
const MAX_MAIN_PARTS: usize = 3;

/// A part of a wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum WaitPart {
    /// From the first to the last byte of the request.
    Sending,
    /// The recent round trip between the capture point and the broker, late acknowledgments,
    /// retransmissions in vain, and the time for which TCP held back the response.
    Network,
    /// Waiting behind earlier requests: a broker serves a connection one request at a time.
    Queue,
    /// Held back by a quota.
    Throttle,
    /// Held at the client's request, as in a long poll or a rebalance.
    Intended,
    Broker,
    /// Time that the capture cannot assign to either the network or the broker.
    Unknown,
    /// From the first to the last byte of the response.
    Receiving,
}

impl WaitPart {
    /// Each part with its name, and its member name in JSON, columns and filters.
    pub(crate) const ALL: [(WaitPart, &str, &str); 8] = [
        (WaitPart::Sending, "sending", "wait_sending_ms"),
        (WaitPart::Network, "network", "wait_network_ms"),
        (WaitPart::Queue, "queue", "wait_queue_ms"),
        (WaitPart::Throttle, "throttle", "wait_throttle_ms"),
        (WaitPart::Intended, "intended", "wait_intended_ms"),
        (WaitPart::Broker, "broker", "wait_broker_ms"),
        (WaitPart::Unknown, "unknown", "wait_unknown_ms"),
        (WaitPart::Receiving, "receiving", "wait_receiving_ms"),
    ];
}

/// The split of one exchange's wait, in nanoseconds.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Wait([Option<i64>; WaitPart::ALL.len()]);

impl Wait {
    /// Splits the wait of an exchange; `None` if the request or the response is missing, or if the
    /// response was captured before the request.
    pub(crate) fn of(session: &Session, index: &Index, exchange: &Exchange) -> Option<Wait> {
        Wait::until(session, index, exchange, exchange.response?.time)
    }

    /// The wait up to `end`, at which the response began or the client stopped waiting for it.
    pub(crate) fn until(
        session: &Session,
        index: &Index,
        exchange: &Exchange,
        end: i64,
    ) -> Option<Wait> {
        let request = exchange.request.filter(|request| request.time <= end)?;
        let connection = index.connection(exchange.connection)?;
        let timeline = index.timeline(exchange.connection);
        let acks = Wait::acks(index, exchange);
        let mut split = Splitter { wait: Wait::default(), now: request.time, end };
        // A broker cannot begin to serve a request whose last bytes were never sent.
        let is_unfinished =
            exchange.response.is_none() && request.lacks_bytes() && connection.counts.a.lost == 0;
        split.until(WaitPart::Sending, if is_unfinished { end } else { request.last_time });
        if let Some(acks) = acks {
            let part = |is_known| if is_known { WaitPart::Network } else { WaitPart::Unknown };
            let (round_trip, is_measured) = acks.round_trip_at(request.last_time);
            split.take(part(is_measured), round_trip);
            let n_past = acks.late.partition_point(|late| late.end <= request.last_time);
            let late = acks.late.get(n_past);
            if let Some(late) = late.filter(|late| late.start <= request.last_time) {
                split.until(part(late.is_proven), late.end);
            }
        }

        let previous = index.served_before(exchange);
        let responded = previous.and_then(|previous| previous.response);
        let is_stuck = previous.is_some() && responded.is_none() && exchange.response.is_none();
        let free = responded.map_or(i64::MIN, |response| response.last_time);
        split.until(WaitPart::Queue, if is_stuck { end } else { free });
        // Before KIP-219 a broker enforced a quota by delaying the response. Since then it responds
        // at once and mutes the connection, which delays the next request.
        let muted = previous
            .filter(|previous| held_by_quota(index, previous) == 0)
            .map_or(0, |previous| throttle(index, &previous));
        split.until(WaitPart::Throttle, free.saturating_add(muted));
        split.take(WaitPart::Throttle, held_by_quota(index, exchange));
        if is_wait_unknown(session, exchange) && allowed_wait(session, index, exchange) < i64::MAX {
            split.until(WaitPart::Unknown, end);
        }
        split.take(WaitPart::Intended, allowed_wait(session, index, exchange));
        if timeline.is_some_and(|tcp| is_held_back(tcp, connection.client_end().other(), end)) {
            split.until(WaitPart::Network, end);
        }

        // The remaining time is the broker's only if no uncaptured exchange can have delayed the
        // request.
        let is_turn_known = match previous {
            Some(previous) if previous.request.is_some() => is_stuck || responded.is_some(),
            None if connection.from_start => true,
            None if exchange.response.is_none() => false,
            _ => throttle(index, exchange) == 0,
        };
        let rest =
            if acks.is_some() && is_turn_known { WaitPart::Broker } else { WaitPart::Unknown };
        if let Some(tcp) = timeline {
            split.around_losses(tcp, connection.client_end(), rest);
        }
        split.until(rest, end);
        split.until(WaitPart::Unknown, end);
        split.end = exchange.response.map_or(end, |response| response.last_time);
        split.until(WaitPart::Receiving, i64::MAX);
        Some(split.wait)
    }

    /// The acknowledgments that tell the network's time from the broker's. The index of a file has
    /// them once their connection has been read.
    pub(crate) fn acks<'i>(index: &'i Index, exchange: &Exchange) -> Option<&'i Acks> {
        let client = index.connection(exchange.connection)?.client_end();
        let acks = index.timeline(exchange.connection)?.acks.of(client);
        (acks.is_measured || acks.has_bare).then_some(acks)
    }

    /// The nanoseconds in one part of the wait. If the capture cannot measure that part, returns
    /// `None` and the time is in [`WaitPart::Unknown`].
    pub(crate) fn part(&self, part: WaitPart) -> Option<i64> {
        *self.0.get(part as usize)?
    }

    pub(crate) fn without_intended(mut self) -> Wait {
        if let Some(nanos) = self.0.get_mut(WaitPart::Intended as usize) {
            *nanos = None;
        }
        self
    }

    pub(crate) fn total(&self) -> i64 {
        self.0.iter().flatten().sum()
    }

    /// The name and nanoseconds of each part that took any time, in the order of the exchange.
    pub(crate) fn parts(&self) -> impl Iterator<Item = (&'static str, i64)> {
        let parts = WaitPart::ALL.into_iter().zip(self.0);
        parts.filter_map(|((_, name, _), nanos)| Some((name, nanos.filter(|&nanos| nanos > 0)?)))
    }

    /// The longest of [`Self::parts`], in descending order. There are none if more than four fifths of
    /// the wait are the broker's or intended, as the reader assumes, or if nothing is known of it.
    pub(crate) fn main_parts(&self) -> Vec<(&'static str, i64)> {
        let (total, nanos_in) = (self.total(), |part| self.part(part).unwrap_or(0));
        let other = total - nanos_in(WaitPart::Broker) - nanos_in(WaitPart::Intended);
        // A fifth of the wait in six parts leaves at least one part of this length.
        let min_part = total / 30;
        let mut parts = Vec::from_iter(self.parts().filter(|&(_, nanos)| nanos >= min_part));
        let is_unknown = parts.len() == 1 && nanos_in(WaitPart::Unknown) >= min_part;
        if other < MIN_EXPLAINED.max(total / 5) || is_unknown {
            return Vec::new();
        }
        parts.sort_by_key(|&(_, nanos)| Reverse(nanos));
        parts.truncate(MAX_MAIN_PARTS);
        parts
    }
}

/// Assigns the time from `now` to `end` to one part after another.
struct Splitter {
    wait: Wait,
    now: i64,
    end: i64,
}

impl Splitter {
    fn until(&mut self, part: WaitPart, time: i64) {
        let time = time.min(self.end).max(self.now);
        if let Some(nanos) = self.wait.0.get_mut(part as usize) {
            *nanos.get_or_insert(0) += time.saturating_sub(self.now);
        }
        self.now = time;
    }

    fn take(&mut self, part: WaitPart, nanos: i64) {
        self.until(part, self.now.saturating_add(nanos));
    }

    /// Gives the network the periods in which the path lost packets, and `rest` the time in which it
    /// was seen to work. A response that it lost left the broker at an unknown time.
    fn around_losses(&mut self, tcp: &Timeline, client: End, rest: WaitPart) {
        let recoveries = &tcp.acks.of(client.other()).recoveries;
        let found = recoveries.binary_search_by_key(&self.end, |period| *period.end());
        let missed = found.ok().and_then(|idx| Some(*recoveries.get(idx)?.start()));
        for blocked in blocked_periods(tcp, client, Period::new(self.now, self.end)) {
            let lasts = blocked.end >= self.end.saturating_sub(MAX_RELEASE_DELAY);
            let working = if lasts { blocked.last_progress } else { blocked.start };
            self.until(if missed.is_some() { WaitPart::Unknown } else { rest }, working);
            self.until(WaitPart::Unknown, blocked.start);
            self.until(WaitPart::Network, blocked.end);
        }
        if let Some(missed) = missed {
            self.until(WaitPart::Unknown, missed);
            self.until(WaitPart::Network, self.end);
        }
    }
}

/// The times around `period` in which `sender` retransmitted in vain.
fn blocked_periods(tcp: &Timeline, sender: End, period: Period) -> impl Iterator<Item = &LateAck> {
    let (late, copies) = (&tcp.acks.of(sender).late, tcp.retransmissions.of(sender));
    let current = late.iter().skip(late.partition_point(|late| late.end <= period.start));
    current.take_while(move |late| late.start < period.end).filter(|late| {
        let next = copies.get(copies.partition_point(|copy| copy.time <= late.start));
        late.is_proven && next.is_some_and(|copy| copy.time < late.end)
    })
}

/// Whether TCP kept `sender` from sending until `time`: the receive window was closed, or earlier
/// data was overdue for an acknowledgment on a connection with retransmissions.
fn is_held_back(tcp: &Timeline, sender: End, time: i64) -> bool {
    let just_before = time.saturating_sub(MAX_RELEASE_DELAY);
    let stall = tcp.stalls.get(tcp.stalls.partition_point(|stall| stall.end < just_before));
    let is_window_closed = stall.is_some_and(|stall| {
        stall.cause == StallCause::ZeroWindow && stall.sender == sender && stall.start < just_before
    });
    let late_acks = &tcp.acks.of(sender).late;
    let late = late_acks.get(late_acks.partition_point(|late| late.end < just_before));
    let is_overdue = late.is_some_and(|late| late.start < just_before);
    is_window_closed || is_overdue && !tcp.retransmissions.of(sender).is_empty()
}

/// When a quota held back the client of `exchange`. Before KIP-219 the delay precedes the response;
/// since then it follows.
pub(crate) fn throttled_period(index: &Index, exchange: &Exchange) -> Option<Period> {
    let (answered, nanos) = (exchange.response?.time, throttle(index, exchange));
    let is_delayed = index.latency_net(exchange) != exchange.latency();
    let start = if is_delayed { answered.saturating_sub(nanos) } else { answered };
    (nanos > 0).then(|| Period::new(start, start.saturating_add(nanos)))
}

fn throttle(index: &Index, exchange: &Exchange) -> i64 {
    i64::from(index.throttle_ms(exchange).unwrap_or(0).max(0)) * MILLISECOND
}

fn held_by_quota(index: &Index, exchange: &Exchange) -> i64 {
    let latencies = exchange.latency().zip(index.latency_net(exchange));
    latencies.map_or(0, |(gross, net)| gross - net)
}
