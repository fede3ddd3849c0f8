//! Splits the time that a message took in transit by what held back its sender.
//!
//! The segments are replayed as the sender saw them: an ACK takes effect one round trip to the sender
//! after it was captured. Time that the capture point cannot explain is assigned to no cause.

use std::{collections::VecDeque, ops::ControlFlow};

use super::connections::TcpConnection;
use crate::analysis::check::incidents::traffic::Traffic;
use crate::analysis::history::periods::Period;
use crate::protocol::event::MILLISECOND;
use crate::protocol::schema::Direction;
use crate::source::session::{Handshake, Message, TcpFlags, Window};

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
pub(super) enum Cause {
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
pub(super) struct TransferTime {
    parts: [i64; Cause::ALL.len()],
    total: i64,
    /// Whether the window was near 64 KiB, which it cannot exceed without scaling (RFC 7323 section 2.2).
    pub(super) lacks_scaling: bool,
}

/// What the handshake shows, if it was captured.
#[derive(Default)]
struct Opening {
    /// The time that the receiver took to acknowledge the sender's SYN, before any queue had built up.
    delay: Option<i64>,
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

impl Cause {
    const ALL: [Cause; 4] =
        [Cause::SenderIdle, Cause::WindowFull, Cause::WindowClosed, Cause::Loss];
}

impl TransferTime {
    /// Splits the time from the first to the last byte of a `message` that was sent in `direction`.
    pub(super) fn of(
        traffic: &Traffic<'_>,
        connection: &TcpConnection<'_>,
        message: &Message,
        direction: Direction,
    ) -> TransferTime {
        let period = Period::new(message.time, message.last_time);
        let mut split = TransferTime { total: period.length(), ..TransferTime::default() };
        // A segment that only the capture dropped would pass for a pause, or for a full window.
        if connection.has_dropped(period) {
            return split;
        }
        let (mut events, opening) = events(traffic, connection, period, direction);
        let vantage =
            Vantage::of(connection, direction, opening.delay.filter(|&delay| delay > 0), &events);
        for event in &mut events {
            if matches!(event.kind, EventKind::Ack { .. }) {
                event.time = event.time.saturating_add(vantage.to_sender);
            }
        }
        events.sort_by_key(|event| event.time);
        let mut sender = Sender::new(vantage, infer_shift(&events), opening.mss);
        let mut now = period.start;
        for event in events {
            let time = event.time.clamp(now, period.end);
            sender.wait(Period::new(now, time), &mut split);
            sender.apply(event, &mut split);
            now = time;
        }
        sender.settle(&mut split);
        split.lacks_scaling = opening.lacks_scaling && sender.max_window > i64::from(u16::MAX / 2);
        split
    }

    pub(super) fn part(&self, cause: Cause) -> i64 {
        self.parts.get(cause as usize).copied().unwrap_or(0)
    }

    /// The cause with the most time, unless more time has no known cause.
    pub(super) fn largest(&self) -> Option<Cause> {
        let unexplained = self.total - self.parts.iter().sum::<i64>();
        let largest = Cause::ALL.into_iter().max_by_key(|&cause| self.part(cause));
        largest.filter(|&cause| self.part(cause) > unexplained)
    }

    fn add(&mut self, cause: Cause, nanos: i64) {
        if let Some(part) = self.parts.get_mut(cause as usize) {
            *part += nanos;
        }
    }
}

/// The data and acknowledgments in `period`, after the last acknowledgment before it.
fn events(
    traffic: &Traffic<'_>,
    connection: &TcpConnection<'_>,
    period: Period,
    direction: Direction,
) -> (Vec<Event>, Opening) {
    let mut events = Vec::new();
    let (mut syn_time, mut opening) = (None, Opening::default());
    traffic.session.visit_segments(traffic.index, [connection.n], &|| false, &mut |segment| {
        let (Some(packet), analysis) = (segment.packet, &segment.analysis) else {
            return ControlFlow::Continue(());
        };
        let time = packet.time;
        if time > period.end {
            return ControlFlow::Break(());
        }
        if let Some(offer) = analysis.offer {
            opening.mss = opening.mss.into_iter().chain(offer.mss).min();
            opening.lacks_scaling |= offer.shift.is_none();
        }
        if segment.direction != direction {
            if time < period.start {
                events.clear();
            }
            let ack = analysis.ack.zip(analysis.window);
            opening.delay = opening.delay.or(ack.and(syn_time).map(|syn_time| time - syn_time));
            events.extend(
                ack.map(|(ack, window)| Event { time, kind: EventKind::Ack { ack, window } }),
            );
        } else if packet.flags.has(TcpFlags::SYN) {
            syn_time.get_or_insert(time);
        } else if time >= period.start && analysis.len > 0 {
            let (seq, end) = (analysis.seq, analysis.seq + analysis.len as i64);
            events.push(Event { time, kind: EventKind::Data { seq, end } });
        }
        ControlFlow::Continue(())
    });
    (events, opening)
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
    fn of(
        connection: &TcpConnection<'_>,
        direction: Direction,
        handshake: Option<i64>,
        events: &[Event],
    ) -> Vantage {
        let client = connection.info.client_end();
        let sender = if direction == Direction::Request { client } else { client.other() };
        let (by_receiver, by_sender) =
            (connection.tcp.acks.of(sender), connection.tcp.acks.of(sender.other()));
        let to_receiver = by_receiver.fastest.into_iter().chain(handshake).min().unwrap_or(0);
        // A handshake that took no measurable time leaves no sample.
        let has_handshake = connection.tcp.handshake == Handshake::Completed;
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
                split.add(Cause::WindowClosed, nanos);
            } else {
                self.unsettled.add(Cause::SenderIdle, nanos);
                self.unsettled.total += nanos;
            }
            return;
        };
        if self.recovery_end.is_some() {
            return split.add(Cause::Loss, nanos);
        }
        self.unsettled.total += nanos;
        let outstanding = self.next.saturating_sub(self.acked);
        if self.window.is_some_and(|window| window - outstanding < segment_len.max(window / 10)) {
            // A later acknowledgment was held up by a queue, which a larger window would only lengthen.
            let due = oldest + 2 * self.vantage.round_trip() + MILLISECOND;
            self.unsettled.add(Cause::WindowFull, if period.end <= due { nanos } else { 0 });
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
                    split.add(Cause::Loss, std::mem::take(&mut self.unsettled).total);
                    self.recovery_end = Some(self.next);
                }
            }
        }
    }

    /// Assigns the time since the last progress.
    fn settle(&mut self, split: &mut TransferTime) {
        let unsettled = std::mem::take(&mut self.unsettled);
        split.add(Cause::WindowFull, unsettled.part(Cause::WindowFull));
        let pause = unsettled.part(Cause::SenderIdle);
        if self.vantage.min_pause.is_some_and(|min| pause > min) {
            split.add(Cause::SenderIdle, pause);
        }
    }
}
