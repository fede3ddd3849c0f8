//! All connections of a capture.

use std::collections::VecDeque;
use std::mem;
use std::ops::Range;

use super::connection::Connection;
use super::delivery::Outlet;
use super::half::{self, Syn};
use super::history::History;
use super::key::{self, Sender};
use super::{Both, Close, End, FlowId, Receiver, limits, overtaken};
use crate::net::{Flags, Segment};
use crate::wire::{prefetch, prefetch_later};

/// Puts the segments of all connections in order.
#[derive(Debug, Default)]
pub struct Flows {
    /// The last connection of each pair of ends.
    current: Vec<Option<FlowId>>,
    flows: Vec<Slot>,
    history: History,
    /// Segments from one on that begins a direction, until those that it may have overtaken are there.
    put_off: (Vec<Segment>, Vec<Sender>),
    n_waiting: usize,
    /// Connections that were aborted, and when.
    resets: VecDeque<(i64, FlowId)>,
    /// Both directions of a connection were captured.
    is_two_way: bool,
    /// When the first connection was seen.
    began: Option<i64>,
}

/// When more segments come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Next {
    /// The last ones may wait for them.
    AtOnce,
    /// Later or never.
    Unknown,
}

/// So many segments before its turn is asked for what a segment will need: the time that memory takes
/// to answer.
const AHEAD: usize = 8;

/// What is known of fewer connections than this stays in a processor's cache.
const MANY: usize = 128;

/// Whether a number lies far outside of what a direction had.
fn is_far(number: u32, range: Option<Range<u32>>) -> bool {
    // Without a byte of this direction nothing speaks against the connection that is known.
    let Some(range) = range else {
        return false;
    };
    let len = range.end.wrapping_sub(range.start);
    let margin = limits::NEAR;
    let ahead = number.wrapping_sub(range.start.wrapping_sub(margin));
    ahead > len.saturating_add(2 * margin)
}

/// A connection by its number.
#[derive(Debug)]
enum Slot {
    Live(Box<Connection>),
    Over(Box<Past>),
}

/// What is kept of a connection that is over. What comes of it now are echoes, and copies from
/// another interface: a SYN with the same sequence number, or bytes near those that it had.
#[derive(Debug)]
struct Past {
    syns: Both<Option<Syn>>,
    ranges: Both<Option<Range<u32>>>,
    /// Whose packets were captured; of the others there are only acknowledgments.
    seen: Both<bool>,
    /// Who said that nothing more comes.
    ended: Both<bool>,
    /// How far each end was acknowledged, as far as that is known.
    acked: Both<Option<u32>>,
    /// Like [`Connection::heard`].
    heard: u32,
}

impl Past {
    /// Whether the payload of a segment is of another connection: it follows or acknowledges what
    /// is far from all that was said in this one.
    fn is_foreign(&self, segment: &Segment, from: End) -> bool {
        let range = |end: End| self.ranges.of(end).clone();
        let peer = from.other();
        segment.payload.len > 0
            && (is_far(segment.seq, range(from))
                || segment.flags.has(Flags::ACK)
                    && *self.seen.of(peer)
                    && is_far(segment.ack, range(peer))
                || self.is_past_end(segment, from)
                || self.is_replayed(segment, from))
    }

    /// Like [`Connection::is_past_end`].
    fn is_past_end(&self, segment: &Segment, from: End) -> bool {
        let end = self.ranges.of(from).as_ref().map(|range| range.end);
        *self.ended.of(from)
            && !segment.flags.has(Flags::RST)
            && end.is_some_and(|end| half::is_behind(end, segment.seq) || end == segment.seq)
    }

    /// Like [`Connection::is_replayed`].
    fn is_replayed(&self, segment: &Segment, from: End) -> bool {
        let range = self.ranges.of(from).clone();
        let acked = *self.acked.of(from.other());
        half::is_replayed(segment, range, acked, self.heard)
    }
}

impl Flows {
    /// Nothing seen yet.
    pub fn new() -> Flows {
        Flows::default()
    }

    /// Number of runs that wait in all connections.
    pub fn n_waiting(&self) -> usize {
        self.n_waiting
    }

    /// Takes segments in, in their order, with the senders that one [`Pairs`](key::Pairs) has found for
    /// all of them.
    pub fn push_all(
        &mut self,
        segments: &[Segment],
        senders: &[Sender],
        next: Next,
        to: &mut impl Receiver,
    ) {
        let (mut all, mut of_all) = mem::take(&mut self.put_off);
        // None is put off twice.
        let n_due = match next {
            Next::AtOnce => all.len() + segments.len().saturating_sub(limits::OVERTAKEN),
            Next::Unknown => usize::MAX,
        };
        if all.is_empty() {
            return self.push_due(segments, senders, n_due, to);
        }
        all.extend_from_slice(segments);
        of_all.extend_from_slice(senders);
        self.push_due(&all, &of_all, n_due, to);
    }

    /// Takes the first `n_due` segments in, and the others up to one that begins a direction.
    #[inline(never)]
    fn push_due(
        &mut self,
        segments: &[Segment],
        senders: &[Sender],
        n_due: usize,
        to: &mut impl Receiver,
    ) {
        let mut expected = None;
        for (idx, (segment, &sender)) in segments.iter().zip(senders).enumerate() {
            prefetch_later(segment);
            if let Some(later) = segments.get(idx + AHEAD)
                && let Some(&coming) = senders.get(idx + AHEAD)
            {
                to.expect_data(&later.payload);
                if self.flows.len() >= MANY && expected.replace(coming.pair) != Some(coming.pair) {
                    self.expect(coming, to);
                }
            }
            let (id, from) = (self.current(sender), sender.from);
            if let Some(id) = id
                && let Some(Slot::Live(flow)) = self.flows.get_mut(id.idx())
                && flow.follow(segment, from, &mut Outlet::new(id, to, &mut self.history))
            {
                self.finish_resets(segment.payload.time, to);
            } else if idx >= n_due && self.may_begin(id, segment, from) {
                let rest = segments.iter().copied().zip(senders.iter().copied());
                self.put_off = rest.skip(idx).collect();
                return;
            } else {
                let later = segments.get(idx + 1..).unwrap_or_default();
                self.push(segment, sender, later, to);
            }
        }
    }

    /// Whether a segment may bring the first bytes of a direction whose SYN was not captured.
    fn may_begin(&self, id: Option<FlowId>, segment: &Segment, from: End) -> bool {
        segment.payload.len > 0
            && match id.and_then(|id| self.flows.get(id.idx())) {
                Some(Slot::Live(flow)) => flow.halves.of(from).is_unbegun(),
                _ => true,
            }
    }

    fn current(&self, sender: Sender) -> Option<FlowId> {
        *self.current.get(sender.pair as usize)?
    }

    fn expect(&self, sender: Sender, to: &mut impl Receiver) {
        if let Some(id) = self.current(sender)
            && let Some(Slot::Live(flow)) = self.flows.get(id.idx())
        {
            prefetch::<Connection>(flow);
            to.expect_flow(id);
        }
    }

    /// Takes a segment in, however unusual; `later` ones follow it.
    #[inline(never)]
    pub(super) fn push(
        &mut self,
        segment: &Segment,
        sender: Sender,
        later: &[Segment],
        to: &mut impl Receiver,
    ) {
        let (id, from) = (self.current(sender), sender.from);
        let id = match id {
            Some(id) if self.is_next(id, segment, from) => Some(id),
            _ => self.place(segment, sender, to),
        };
        if let Some(id) = id
            && let Some(Slot::Live(flow)) = self.flows.get_mut(id.idx())
        {
            overtaken::look_ahead(&mut flow.halves, segment, from, later);
            self.deliver(id, segment, from, to);
        }
    }

    /// The connection of a segment that does not bring just what that of its ends lacks.
    fn place(
        &mut self,
        segment: &Segment,
        sender: Sender,
        to: &mut impl Receiver,
    ) -> Option<FlowId> {
        let from = sender.from;
        let id = match self.current(sender) {
            Some(id) if self.is_another(id, segment, from) => {
                self.finish(id, to);
                // That may have opened one for a stranger, which is over as well.
                if let Some(next) = self.current(sender) {
                    self.finish(next, to);
                }
                None
            }
            Some(id) if self.is_strange(id, segment, from) => {
                let (first, of_first) = self.meet_stranger(id, segment, sender)?;
                self.finish(id, to);
                self.push(&first, of_first, &[], to);
                self.current(sender)
            }
            Some(id) => Some(id),
            None => None,
        };
        id.or_else(|| key::may_open(segment).then(|| self.open(segment, sender, to)))
    }

    /// Takes in a segment of a connection.
    #[inline]
    fn deliver(&mut self, id: FlowId, segment: &Segment, from: End, to: &mut impl Receiver) {
        let Some(Slot::Live(flow)) = self.flows.get_mut(id.idx()) else {
            return;
        };
        let mut outlet = Outlet::new(id, to, &mut self.history);
        let grown = flow.segment(segment, from, &mut outlet);
        self.is_two_way = self.is_two_way || flow.is_two_way();
        self.n_waiting = self.n_waiting.saturating_add_signed(grown);
        if self.n_waiting > limits::WAITING_RUNS_IN_ALL {
            self.n_waiting = self
                .n_waiting
                .saturating_add_signed(flow.drain(&mut outlet));
        }
        if flow.is_over() {
            self.finish(id, to);
        } else if flow.is_reset() && segment.flags.has(Flags::RST) {
            self.resets.push_back((segment.payload.time, id));
        }
        self.finish_resets(segment.payload.time, to);
    }

    /// What was sent before a reset may be captured behind it, but not for long.
    #[inline(always)]
    fn finish_resets(&mut self, now: i64, to: &mut impl Receiver) {
        while let Some(&(time, id)) = self.resets.front()
            && now.saturating_sub(time) >= limits::LATE_TIME
        {
            self.resets.pop_front();
            self.finish(id, to);
        }
    }

    /// A running capture has brought nothing for a second or more. Holes are not left open until
    /// their connections have enough packets again, which may be never.
    pub fn pause(&mut self, to: &mut impl Receiver) {
        for (slot, id) in self.flows.iter_mut().zip((0..).map(FlowId)) {
            if let Slot::Live(flow) = slot {
                let grown = flow.pause(&mut Outlet::new(id, to, &mut self.history));
                self.n_waiting = self.n_waiting.saturating_add_signed(grown);
            }
        }
    }

    /// Delivers all that waits, as the capture has come to its end.
    pub fn finish_all(&mut self, to: &mut impl Receiver) {
        self.push_all(&[], &[], Next::Unknown, to);
        let mut idx = 0;
        // What was strange to one connection is one of its own.
        while idx < self.flows.len() {
            self.finish(FlowId(idx as u32), to);
            idx += 1;
        }
        self.resets.clear();
        self.history = History::default();
    }

    /// Whether a segment brings just what its connection lacks, as most do.
    fn is_next(&self, id: FlowId, segment: &Segment, from: End) -> bool {
        match self.flows.get(id.idx()) {
            Some(Slot::Live(flow)) => flow.is_next(segment, from),
            _ => false,
        }
    }

    /// Whether a segment is not of the connection that its ends are known to have: ports are
    /// reused.
    fn is_another(&self, id: FlowId, segment: &Segment, from: End) -> bool {
        let syn = segment.flags.has(Flags::SYN);
        let answers = |asked: Option<Syn>| asked.is_some_and(|asked| asked.is_answered(segment));
        let flow = match self.flows.get(id.idx()) {
            Some(Slot::Live(flow)) if syn => flow,
            Some(Slot::Live(flow)) => {
                let is_far = |flow: &Connection| {
                    segment.payload.len > 0 && is_far(segment.seq, flow.halves.of(from).range())
                };
                return flow.is_reset() && is_far(flow)
                    || flow.is_past_end(segment, from)
                    || flow.is_replayed(segment, from);
            }
            Some(Slot::Over(past)) if syn => {
                return match past.syns.of(from) {
                    Some(syn) => !syn.is_copied(segment),
                    None => !answers(*past.syns.of(from.other())),
                };
            }
            Some(Slot::Over(past)) => return past.is_foreign(segment, from),
            None => return true,
        };
        let half = flow.halves.of(from);
        match half.syn {
            // As long as nothing has come the end that was not heard repeats it.
            Some(syn) => syn.seq != segment.seq || half.counts.bytes > 0 && !syn.is_copied(segment),
            None if answers(flow.halves.of(from.other()).syn) => false,
            None if !half.is_known() => half.close.is_some(),
            // Nothing was delivered yet, and what waits lies right behind it.
            None if half.precedes(segment.seq.wrapping_add(1)) => false,
            None => {
                // A SYN that was captured late comes right before the first byte.
                let first = half.seq(half.first());
                first != segment.seq.wrapping_add(1)
            }
        }
    }

    /// Whether the numbers of a segment cannot be of the connection that is open: another one has
    /// taken its ports, and how that began was not captured. Bytes that were lost make one number
    /// far, but do not take the other one back before its stream. Behind a silence, one that a sender
    /// never comes to says enough: what has it would be nowhere in the stream.
    fn is_strange(&self, id: FlowId, segment: &Segment, from: End) -> bool {
        let Some(Slot::Live(flow)) = self.flows.get(id.idx()) else {
            return false;
        };
        if !segment.flags.has(Flags::ACK) || segment.flags.has(Flags::SYN) {
            return false;
        }
        let (half, peer) = (flow.halves.of(from), flow.halves.of(from.other()));
        let (is_seq_far, is_ack_far) = (half.is_far(segment.seq), peer.is_far(segment.ack));
        // A keep-alive probe lies one byte back.
        let is_seq_before = half.is_before(segment.seq.wrapping_add(1));
        let goes_both_ways = match (is_seq_before, peer.is_before(segment.ack)) {
            (true, false) => is_ack_far,
            (false, true) => is_seq_far,
            _ => false,
        };
        is_seq_far && is_ack_far
            || goes_both_ways
            || (half.is_beyond(segment.seq) || peer.is_beyond(segment.ack))
                && !segment.flags.has(Flags::RST)
                && half::is_long_ago(flow.heard, segment.payload.time)
    }

    /// Keeps a segment that is strange to its connection, since one alone may be damaged; gives
    /// the one that was kept before if both are of the same conversation.
    fn meet_stranger(
        &mut self,
        id: FlowId,
        segment: &Segment,
        sender: Sender,
    ) -> Option<(Segment, Sender)> {
        if segment.payload.len == 0 && segment.missing == 0 {
            return None;
        }
        let Some(Slot::Live(flow)) = self.flows.get_mut(id.idx()) else {
            return None;
        };
        let (before, of_before) = *flow.stranger.replace(Box::new((*segment, sender)))?;
        let (seq, ack) = match before.source == segment.source {
            true => (before.seq, before.ack),
            false => (before.ack, before.seq),
        };
        let near = |a: u32, b: u32| (a.wrapping_sub(b) as i32).unsigned_abs() <= limits::NEAR;
        let is_same = near(seq, segment.seq) && near(ack, segment.ack);
        if is_same {
            flow.stranger = None;
        }
        is_same.then_some((before, of_before))
    }

    fn open(&mut self, segment: &Segment, sender: Sender, to: &mut impl Receiver) -> FlowId {
        let from = sender.from;
        let id = FlowId(self.flows.len() as u32);
        let mut flow = Box::<Connection>::default();
        let time = segment.payload.time;
        let began = *self.began.get_or_insert(time);
        let initiator = match (segment.flags.has(Flags::SYN), segment.flags.has(Flags::ACK)) {
            (true, false) => Some(from),
            (true, true) => Some(from.other()),
            (false, _) => None,
        };
        // Where clocks of two interfaces differ answers come first. Whether a capture has both
        // directions is not known at its beginning.
        let may_be_two_way = self.is_two_way || time.saturating_sub(began) < limits::LATE_TIME;
        if may_be_two_way && initiator != Some(from) {
            flow.wait_for(from.other(), time);
        }
        self.flows.push(Slot::Live(flow));
        let pair = sender.pair as usize;
        self.current.resize(self.current.len().max(pair + 1), None);
        if let Some(current) = self.current.get_mut(pair) {
            *current = Some(id);
        }
        let ends = key::ends(segment.source, segment.destination, from);
        to.opened(id, ends, initiator);
        id
    }

    fn finish(&mut self, id: FlowId, to: &mut impl Receiver) {
        let Some(slot) = self.flows.get_mut(id.idx()) else {
            return;
        };
        let Slot::Live(flow) = slot else {
            return;
        };
        let grown = flow.drain(&mut Outlet::new(id, to, &mut self.history));
        self.n_waiting = self.n_waiting.saturating_add_signed(grown);
        let counts = flow.counts();
        let stranger = flow.stranger.take();
        *slot = Slot::Over(Box::new(Past {
            syns: Both {
                a: flow.halves.a.syn,
                b: flow.halves.b.syn,
            },
            ranges: Both {
                a: flow.halves.a.range(),
                b: flow.halves.b.range(),
            },
            seen: Both {
                a: flow.halves.a.seen,
                b: flow.halves.b.seen,
            },
            ended: Both {
                a: flow.halves.a.close == Some(Close::Fin),
                b: flow.halves.b.close == Some(Close::Fin),
            },
            acked: Both {
                a: flow.halves.a.acked_seq(),
                b: flow.halves.b.acked_seq(),
            },
            heard: flow.heard,
        }));
        to.finished(id, counts);
        if let Some((segment, sender)) = stranger.as_deref() {
            self.push(segment, *sender, &[], to);
        }
    }
}
