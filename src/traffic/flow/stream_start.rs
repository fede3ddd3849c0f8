//! Finds the start of a stream whose first captured segment arrived out of order.
//!
//! Without a SYN, nothing indicates that earlier bytes are missing, and delivery cannot be undone.
//! Waiting would delay every connection joined midway, so the following segments of the batch are
//! searched instead.

use super::half_stream::HalfStream;
use super::limits::{MAX_LOOKAHEAD_SEGMENTS, MAX_SEQ_DISTANCE};
use super::{Both, End};
use crate::traffic::net::{Endpoint, Flags, Segment};

/// If `segment` has the first payload of its direction, moves the start of both directions back to
/// any earlier bytes in the `later` segments.
pub(super) fn adjust(
    halves: &mut Both<HalfStream>,
    segment: &Segment,
    from: End,
    later: &[Segment],
) {
    let &Segment { source, destination, seq, ack, flags, .. } = segment;
    if !halves.of(from).is_start_unknown() || segment.payload.len == 0 || flags.has(Flags::SYN) {
        return;
    }
    let mut begin = |end: End, source, destination, seq| {
        let half = halves.of_mut(end);
        if half.is_start_unknown()
            && let Some(earliest) = earliest(source, destination, seq, later)
        {
            half.anchor(earliest);
            half.begin(earliest);
        }
    };
    begin(from, source, destination, seq);
    if flags.has(Flags::ACK) {
        begin(from.other(), destination, source, ack);
    }
}

/// The earliest sequence number from which the `later` segments from `source` to `destination`
/// reach `seq` without a hole, if any.
fn earliest(source: Endpoint, destination: Endpoint, seq: u32, later: &[Segment]) -> Option<u32> {
    let is_candidate = |other: &&Segment| {
        seq.wrapping_sub(other.seq) <= MAX_SEQ_DISTANCE
            && other.source == source
            && other.destination == destination
    };
    // Each segment's distance before `seq`, and its length.
    let mut runs = Vec::new();
    for other in later.iter().take(MAX_LOOKAHEAD_SEGMENTS).filter(is_candidate) {
        let len = other.payload.len.saturating_add(other.missing);
        // A single byte may be a keep-alive probe with arbitrary content.
        if len > 1 && !other.flags.has_any(Flags::SYN.with(Flags::RST)) {
            runs.push((seq.wrapping_sub(other.seq), len));
        }
    }
    runs.sort_unstable();
    let reach = |reached: u32, (back, len): (u32, u32)| {
        if back.saturating_sub(len) <= reached { back } else { reached }
    };
    let back = runs.into_iter().fold(0, reach);
    (back > 0).then(|| seq.wrapping_sub(back))
}
