//! Tells a packet that two taps saw from a retransmission. A capture on `any` has a container's
//! packets from both the bridge and the veth device, microseconds apart.
//!
//! Invariant: only a packet whose headers equal those of an earlier one is a copy. TCP gives a
//! retransmission a new IPv4 identification, and mostly a new timestamp option.

use super::limits::MAX_FORWARDING_TIME;
use crate::traffic::capture::Capture;
use crate::traffic::net::Segment;

/// How many segments are searched for the first copy.
pub(crate) const MAX_TAP_DISTANCE: usize = 256;

/// TCP sends a segment again within this many nanoseconds only in answer to the peer, because its
/// timers are coarser.
const MIN_TIMER: i64 = 1_000_000;

/// Whether `segment` is a copy of one of the `earlier` segments, which are given latest first.
pub(crate) fn is_tap_copy<'s>(
    segment: &Segment,
    earlier: impl Iterator<Item = &'s Segment>,
    capture: &Capture,
) -> bool {
    let numbers = |it: &Segment| (it.seq, it.ack, it.flags, it.payload.len + it.missing);
    let mut has_peer_sent = false;
    for first in earlier.take(MAX_TAP_DISTANCE) {
        has_peer_sent |= first.ends() == (segment.destination, segment.source);
        if numbers(first) != numbers(segment) || first.ends() != segment.ends() {
            continue;
        }
        let marks = segment.marks(capture);
        if marks.is_none() || marks != first.marks(capture) {
            continue;
        }
        let delay = segment.payload.time.saturating_sub(first.payload.time);
        let is_unique = marks.is_some_and(|marks| marks.has_identification());
        // The clocks of two inputs may differ.
        return first.payload.place.file() != segment.payload.place.file()
            || is_unique && delay < MAX_FORWARDING_TIME
            || !has_peer_sent && delay < MIN_TIMER;
    }
    false
}

/// Appends `segments` to `recent`, and keeps those in which a first copy is searched.
pub(super) fn remember(recent: &mut Vec<Segment>, segments: &[Segment]) {
    recent.extend(segments.iter().skip(segments.len().saturating_sub(MAX_TAP_DISTANCE)));
    recent.drain(..recent.len().saturating_sub(MAX_TAP_DISTANCE));
}
