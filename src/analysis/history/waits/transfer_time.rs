//! Splits the time that a message took in transit by what held back its sender.
//!
//! The segments are replayed as the sender saw them: an ACK takes effect one round trip to the sender
//! after it was captured. Time that the capture point cannot explain is assigned to no cause.

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    ops::ControlFlow,
};

use super::transfers::Transfer;
use crate::analysis::history::periods::{Period, Periods, periods_by_key};
use crate::protocol::event::{MILLISECOND, duration};
use crate::protocol::schema::Direction;
use crate::source::session::{
    End, Handshake, Index, Session, TcpFlags, TcpSegment, Timeline, Window,
};

/// The largest window scale (RFC 7323 section 2.3).
const MAX_WINDOW_SHIFT: u32 = 14;

/// Without the handshake, a window scale is accepted if this many segments end exactly at the edge of
/// the window, and none beyond it.
const MIN_EXACT_FILLS: usize = 10;

/// A sender does not use the last part of a window that is smaller than a segment (RFC 9293 section
/// 3.8.6.2.1). This is the usual size of one, if the handshake gives no larger MSS.
const SEGMENT_LEN: i64 = 1_448;

/// A copy that follows its original sooner than this was captured twice, or reordered.
const MIN_RETRANSMISSION_DELAY: i64 = MILLISECOND;

/// A slow link spaces segments evenly. A sender's pause is this many times longer than the median gap.
const PAUSE_FACTOR: i64 = 10;

/// What kept a sender from sending.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Limit {
    /// Nothing was in flight, and the window was open.
    SenderIdle,
    /// The data in flight filled the window, which is too small for the round trip.
    WindowFull,
    /// The window was closed with nothing in flight, because the receiver did not read.
    WindowClosed,
    /// Segments were being retransmitted.
    Loss,
}

/// The nanoseconds of a transfer by cause.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct TransferTime {
    parts: [i64; Limit::ALL.len()],
    total: i64,
    /// Whether the window was near 64 KiB, which it cannot exceed without scaling (RFC 7323 section 2.2).
    pub(crate) lacks_scaling: bool,
}

/// The segments of one direction of a connection that bear on its transfers.
#[derive(Default)]
struct Flow {
    periods: Periods,
    /// The data and acknowledgments in `periods`, and the last acknowledgment before each.
    events: Vec<Event>,
    syn_time: Option<i64>,
    /// The time that the receiver took to acknowledge the sender's SYN, before any queue had built up.
    handshake: Option<i64>,
    mss: Option<u16>,
    lacks_scaling: bool,
}

/// A segment of the sender with data, or an acknowledgment of the receiver.
#[derive(Clone, Copy)]
struct Event {
    time: i64,
    kind: EventKind,
}

#[derive(Clone, Copy)]
enum EventKind {
    Data { seq: i64, end: i64 },
    Ack { ack: i64, window: Window },
}

/// The round trips from the capture point, in nanoseconds.
#[derive(Clone, Copy)]
struct Vantage {
    to_sender: i64,
    to_receiver: i64,
    /// The shortest pause that counts as the sender's; `None` if one may also be a loss or a queue on the
    /// way to the capture point.
    min_pause: Option<i64>,
}

impl Limit {
    const ALL: [Limit; 4] =
        [Limit::SenderIdle, Limit::WindowFull, Limit::WindowClosed, Limit::Loss];
}

impl TransferTime {
    /// Splits the time of each transfer from its first to its last byte. This reads the packets again,
    /// up to the end of the last.
    pub(crate) fn of_all(
        session: &Session,
        index: &Index,
        transfers: &[Transfer],
        stop: &dyn Fn() -> bool,
    ) -> Vec<TransferTime> {
        let Some(end) = transfers.iter().map(|transfer| transfer.period().end).max() else {
            return Vec::new();
        };
        let key = |connection: u32, direction| (connection, direction == Direction::Request);
        let periods = transfers.iter().map(|it| (key(it.connection, it.direction), it.period()));
        let flows = periods_by_key(periods).into_iter();
        let mut flows = BTreeMap::from_iter(
            flows.map(|(key, periods)| (key, Flow { periods, ..Flow::default() })),
        );
        let connections = BTreeSet::from_iter(transfers.iter().map(|it| it.connection));
        session.visit_segments(index, connections, stop, &mut |segment| {
            if segment.packet.is_some_and(|packet| packet.time > end) {
                return ControlFlow::Break(());
            }
            for direction in [Direction::Request, Direction::Response] {
                if let Some(flow) = flows.get_mut(&key(segment.connection, direction)) {
                    flow.add(&segment, segment.direction == direction);
                }
            }
            ControlFlow::Continue(())
        });
        let time_of = |it: &Transfer| {
            TransferTime::of(index, it, flows.get(&key(it.connection, it.direction))?)
        };
        transfers.iter().map(|transfer| time_of(transfer).unwrap_or_default()).collect()
    }

    fn of(index: &Index, transfer: &Transfer, flow: &Flow) -> Option<TransferTime> {
        let (period, tcp) = (transfer.period(), index.timeline(transfer.connection)?);
        // A segment that only the capture dropped would pass for a pause, or for a full window.
        if tcp.has_missed(period.start..=period.end) {
            return None;
        }
        let client = index.connection(transfer.connection)?.client_end();
        let sender = if transfer.direction == Direction::Request { client } else { client.other() };
        let mut split = TransferTime { total: period.length(), ..TransferTime::default() };
        let mut events = flow.events_in(period);
        let vantage = Vantage::of(tcp, sender, flow.handshake.filter(|&delay| delay > 0), &events);
        for event in &mut events {
            if matches!(event.kind, EventKind::Ack { .. }) {
                event.time = event.time.saturating_add(vantage.to_sender);
            }
        }
        events.sort_by_key(|event| event.time);
        let mut sender = Sender::new(vantage, infer_shift(&events), flow.mss);
        let mut now = period.start;
        for event in events {
            let time = event.time.clamp(now, period.end);
            sender.wait(Period::new(now, time), &mut split);
            sender.apply(event, &mut split);
            now = time;
        }
        sender.settle(&mut split);
        split.lacks_scaling = flow.lacks_scaling && sender.max_window > i64::from(u16::MAX / 2);
        Some(split)
    }

    pub(crate) fn part(&self, cause: Limit) -> i64 {
        self.parts.get(cause as usize).copied().unwrap_or(0)
    }

    /// The cause with the most time, unless more time has no known cause.
    pub(crate) fn largest(&self) -> Option<Limit> {
        let unexplained = self.total - self.parts.iter().sum::<i64>();
        let largest = Limit::ALL.into_iter().max_by_key(|&cause| self.part(cause));
        largest.filter(|&cause| self.part(cause) > unexplained)
    }

    /// A sentence such as `Its response of 52.4 MB moved at 1.77 MB/s; the client's receive window was
    /// full for 23 s`.
    pub(crate) fn summary(&self, transfer: &Transfer) -> String {
        let (facts, (sender, receiver)) = (transfer.facts(), transfer.parties());
        let Some(limit) = self.largest() else {
            return facts;
        };
        let what = match limit {
            Limit::SenderIdle => format!("the {sender} sent nothing into an open window"),
            Limit::WindowFull => format!("the {receiver}'s receive window was full"),
            Limit::WindowClosed => format!("the {receiver}'s receive window was closed"),
            Limit::Loss => "lost segments were being retransmitted".to_owned(),
        };
        format!("{facts}; {what} for {}", duration(self.part(limit)))
    }

    fn add(&mut self, cause: Limit, nanos: i64) {
        if let Some(part) = self.parts.get_mut(cause as usize) {
            *part += nanos;
        }
    }
}

impl Flow {
    fn add(&mut self, segment: &TcpSegment, is_of_sender: bool) {
        let (Some(packet), analysis) = (segment.packet, &segment.analysis) else { return };
        let time = packet.time;
        if let Some(offer) = analysis.offer {
            self.mss = self.mss.into_iter().chain(offer.mss).min();
            self.lacks_scaling |= offer.shift.is_none();
        }
        if !is_of_sender {
            let Some((ack, window)) = analysis.ack.zip(analysis.window) else { return };
            self.handshake = self.handshake.or(self.syn_time.map(|syn_time| time - syn_time));
            if !self.periods.contains(time) {
                self.events.pop_if(|last| !self.periods.contains(last.time));
            }
            self.events.push(Event { time, kind: EventKind::Ack { ack, window } });
        } else if packet.flags.has(TcpFlags::SYN) {
            self.syn_time.get_or_insert(time);
        } else if analysis.len > 0 && self.periods.contains(time) {
            let (seq, end) = (analysis.seq, analysis.seq + analysis.len as i64);
            self.events.push(Event { time, kind: EventKind::Data { seq, end } });
        }
    }

    /// The events in `period`, after the last acknowledgment before it.
    fn events_in(&self, period: Period) -> Vec<Event> {
        let n_earlier = self.events.partition_point(|event| event.time < period.start);
        let (earlier, later) = self.events.split_at(n_earlier);
        let ack = earlier.iter().rfind(|event| matches!(event.kind, EventKind::Ack { .. }));
        let own = later.iter().take_while(|event| event.time <= period.end);
        ack.into_iter().chain(own).copied().collect()
    }
}

/// The receiver's window scale, if the handshake is missing but the sender's segments show it.
fn infer_shift(events: &[Event]) -> Option<u32> {
    (0..=MAX_WINDOW_SHIFT).find(|&shift| {
        let (mut edge, mut n_exact) = (None, 0);
        for event in events {
            match event.kind {
                EventKind::Ack { window: Window { is_scaled: true, .. }, .. } => return false,
                EventKind::Ack { ack, window } => {
                    edge = edge.max(Some(ack + (i64::from(window.size) << shift)));
                }
                EventKind::Data { end, .. } if edge.is_some_and(|edge| end > edge + 1) => {
                    return false;
                }
                EventKind::Data { end, .. } => n_exact += usize::from(edge == Some(end)),
            }
        }
        n_exact >= MIN_EXACT_FILLS
    })
}

impl Vantage {
    fn of(tcp: &Timeline, sender: End, handshake: Option<i64>, events: &[Event]) -> Vantage {
        let (by_receiver, by_sender) = (tcp.acks.of(sender), tcp.acks.of(sender.other()));
        let to_receiver = by_receiver.fastest.into_iter().chain(handshake).min().unwrap_or(0);
        // A handshake that took no measurable time leaves no sample.
        let has_handshake = tcp.handshake == Handshake::Completed;
        let at_most = by_sender.fastest.or(has_handshake.then_some(0));
        // The factor allows for the jitter between two ends on one host.
        let is_near_sender = at_most.is_some_and(|at_most| at_most <= 3 * to_receiver);
        let min_pause = is_near_sender.then(|| PAUSE_FACTOR * median_gap(events));
        let to_sender = if by_sender.is_measured { by_sender.fastest.unwrap_or(0) } else { 0 };
        Vantage { to_sender, to_receiver, min_pause }
    }

    fn round_trip(self) -> i64 {
        self.to_sender + self.to_receiver
    }
}

/// The median time between two segments with data.
fn median_gap(events: &[Event]) -> i64 {
    let data = events.iter().filter(|event| matches!(event.kind, EventKind::Data { .. }));
    let mut gaps = Vec::from_iter(data.clone().zip(data.skip(1)).map(|(a, b)| b.time - a.time));
    gaps.sort_unstable();
    gaps.get(gaps.len().saturating_sub(1) / 2).copied().unwrap_or(0)
}

/// What the sender knows.
struct Sender {
    vantage: Vantage,
    /// The scale of windows that are not in bytes.
    shift: Option<u32>,
    mss: i64,
    max_window: i64,
    /// The end and time of each unacknowledged segment.
    in_flight: VecDeque<(i64, i64)>,
    /// The sequence numbers after the highest one sent, and the highest one acknowledged.
    next: i64,
    acked: i64,
    /// In bytes; `None` if its scale is unknown.
    window: Option<i64>,
    /// After a retransmission, the sequence number whose acknowledgment ends the recovery.
    recovery_end: Option<i64>,
    /// The time since the last progress. If a retransmission ends it, all of it was due to the loss.
    unsettled: TransferTime,
}

impl Sender {
    fn new(vantage: Vantage, shift: Option<u32>, mss: Option<u16>) -> Sender {
        Sender {
            vantage,
            shift,
            mss: mss.map_or(SEGMENT_LEN, i64::from),
            max_window: 0,
            in_flight: VecDeque::new(),
            next: i64::MIN,
            acked: i64::MIN,
            window: None,
            recovery_end: None,
            unsettled: TransferTime::default(),
        }
    }

    /// Accounts for a `period` without events.
    fn wait(&mut self, period: Period, split: &mut TransferTime) {
        let nanos = period.length();
        // Half of the largest window is always worth sending.
        let segment_len = self.mss.min(self.max_window / 2).max(SEGMENT_LEN);
        let Some(&(_, oldest)) = self.in_flight.front() else {
            if self.window.is_some_and(|window| window < segment_len) {
                split.add(Limit::WindowClosed, nanos);
            } else {
                self.unsettled.add(Limit::SenderIdle, nanos);
                self.unsettled.total += nanos;
            }
            return;
        };
        if self.recovery_end.is_some() {
            return split.add(Limit::Loss, nanos);
        }
        self.unsettled.total += nanos;
        let outstanding = self.next.saturating_sub(self.acked);
        if self.window.is_some_and(|window| window - outstanding < segment_len.max(window / 10)) {
            // A later acknowledgment was held up by a queue, which a larger window would only lengthen.
            let due = oldest + 2 * self.vantage.round_trip() + MILLISECOND;
            self.unsettled.add(Limit::WindowFull, if period.end <= due { nanos } else { 0 });
        }
    }

    fn apply(&mut self, event: Event, split: &mut TransferTime) {
        match event.kind {
            EventKind::Ack { ack, window } if ack >= self.acked => {
                let shift = if window.is_scaled || window.size == 0 { Some(0) } else { self.shift };
                self.window = shift.map(|shift| i64::from(window.size) << shift);
                self.max_window = self.max_window.max(self.window.unwrap_or(0));
                let is_progress = ack > self.acked;
                self.acked = ack;
                self.in_flight.drain(..self.in_flight.partition_point(|&(end, _)| end <= ack));
                self.recovery_end.take_if(|end| *end <= ack);
                if is_progress {
                    self.settle(split);
                }
            }
            EventKind::Ack { .. } => {}
            // The byte of a zero window probe is not in flight.
            EventKind::Data { seq, end } if end - seq == 1 && self.window == Some(0) => {}
            EventKind::Data { end, .. } if end > self.next => {
                if self.in_flight.is_empty() {
                    self.settle(split);
                }
                self.next = end;
                if end > self.acked {
                    self.in_flight.push_back((end, event.time));
                }
            }
            EventKind::Data { seq, .. } => {
                let original = self.in_flight.get(self.in_flight.partition_point(|it| it.0 <= seq));
                let min_delay = MIN_RETRANSMISSION_DELAY.max(self.vantage.round_trip() / 2);
                let is_late = original.is_some_and(|&(_, sent)| event.time - sent >= min_delay);
                if is_late && seq >= self.acked {
                    split.add(Limit::Loss, std::mem::take(&mut self.unsettled).total);
                    self.recovery_end = Some(self.next);
                }
            }
        }
    }

    /// Assigns the time since the last progress.
    fn settle(&mut self, split: &mut TransferTime) {
        let unsettled = std::mem::take(&mut self.unsettled);
        split.add(Limit::WindowFull, unsettled.part(Limit::WindowFull));
        let pause = unsettled.part(Limit::SenderIdle);
        if self.vantage.min_pause.is_some_and(|min| pause > min) {
            split.add(Limit::SenderIdle, pause);
        }
    }
}
