//! Where a stream begins whose first captured segment has overtaken others.
//!
//! Without a SYN nothing says that bytes are missing in front of the first ones, and what was
//! delivered is never taken back. To wait would hold up every connection that was joined in the
//! middle; so the segments that were read already are looked through instead.

use super::half::Half;
use super::limits::{NEAR, OVERTAKEN};
use super::{Both, End};
use crate::net::{Endpoint, Flags, Segment};

/// Where `segment` brings the first bytes of its direction, lets that begin with those which it has
/// overtaken; and the other direction with what it answers.
pub(super) fn look_ahead(halves: &mut Both<Half>, segment: &Segment, from: End, later: &[Segment]) {
    let &Segment {
        source,
        destination,
        seq,
        ack,
        flags,
        ..
    } = segment;
    if !halves.of(from).is_unbegun() || segment.payload.len == 0 || flags.has(Flags::SYN) {
        return;
    }
    let mut begin = |end: End, source, destination, seq| {
        let half = halves.of_mut(end);
        if half.is_unbegun()
            && let Some(earliest) = earliest(source, destination, seq, later)
        {
            half.know(earliest);
            half.begin(earliest);
        }
    };
    begin(from, source, destination, seq);
    if flags.has(Flags::ACK) {
        begin(from.other(), destination, source, ack);
    }
}

/// Sequence number of the earliest byte from which the `later` segments from `source` to
/// `destination` lead to `seq` without a hole, if any do.
fn earliest(source: Endpoint, destination: Endpoint, seq: u32, later: &[Segment]) -> Option<u32> {
    let is_alike = |other: &&Segment| {
        seq.wrapping_sub(other.seq) <= NEAR
            && other.source == source
            && other.destination == destination
    };
    // How far each begins in front of `seq`, and its length.
    let mut runs = Vec::new();
    for other in later.iter().take(OVERTAKEN).filter(is_alike) {
        let len = other.payload.len.saturating_add(other.missing);
        // One byte may be a keep-alive probe, with any value.
        if len > 1 && !other.flags.has_any(Flags::SYN.with(Flags::RST)) {
            runs.push((seq.wrapping_sub(other.seq), len));
        }
    }
    runs.sort_unstable();
    let reach = |reached: u32, (back, len): (u32, u32)| match back.saturating_sub(len) <= reached {
        true => back,
        false => reached,
    };
    let back = runs.into_iter().fold(0, reach);
    (back > 0).then(|| seq.wrapping_sub(back))
}
