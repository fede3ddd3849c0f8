//! Distinguishes late segments of a finished connection from a new connection on the same ports.

use std::ops::Range;

use super::half_stream::{self, Syn};
use super::{Both, End, limits};
use crate::traffic::net::{Flags, Segment};

/// The state kept to recognise late duplicates: a SYN with the same sequence number, or data near
/// the connection's ranges.
#[derive(Debug)]
pub(super) struct FinishedConnection {
    pub(super) syns: Both<Option<Syn>>,
    pub(super) ranges: Both<Option<Range<u32>>>,
    /// Which directions were captured. The others are known only from acknowledgments.
    pub(super) seen: Both<bool>,
    /// Which directions ended with a FIN.
    pub(super) ended: Both<bool>,
    /// How far each direction was acknowledged, if known.
    pub(super) acked: Both<Option<u32>>,
    /// Like `Connection::last_active`.
    pub(super) last_active: u32,
}

impl FinishedConnection {
    /// Whether a segment's payload belongs to another connection, judging by its sequence and
    /// acknowledgment numbers.
    pub(super) fn is_foreign(&self, segment: &Segment, from: End) -> bool {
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

    /// Like `Connection::is_past_end`.
    fn is_past_end(&self, segment: &Segment, from: End) -> bool {
        let end = self.ranges.of(from).as_ref().map(|range| range.end);
        *self.ended.of(from)
            && !segment.flags.has(Flags::RST)
            && end.is_some_and(|end| {
                half_stream::seq_precedes(end, segment.seq) || end == segment.seq
            })
    }

    /// Like `Connection::is_replayed`.
    fn is_replayed(&self, segment: &Segment, from: End) -> bool {
        let range = self.ranges.of(from).clone();
        let acked = *self.acked.of(from.other());
        half_stream::is_replayed(segment, range, acked, self.last_active)
    }
}

/// Whether a sequence number is far outside a direction's `range`.
pub(super) fn is_far(number: u32, range: Option<Range<u32>>) -> bool {
    // If nothing is known of the direction, nothing contradicts the existing connection.
    let Some(range) = range else {
        return false;
    };
    let len = range.end.wrapping_sub(range.start);
    let margin = limits::MAX_SEQ_DISTANCE;
    let ahead = number.wrapping_sub(range.start.wrapping_sub(margin));
    ahead > len.saturating_add(2 * margin)
}
