//! Weighs the signs that the first segment of a pair belongs to a known connection.
//!
//! Equal sequence numbers prove that only if they are random. A generated capture gives all its
//! connections the same ones, and so did every recording of the proxy up to release 0.7.0.

use super::tracked::{Aliases, Role, Tracked};
use crate::traffic::capture::{Capture, MadeUpSegment};
use crate::traffic::flow::limits::{MAX_FORWARDING_TIME, REORDER_TIMEOUT};
use crate::traffic::net::{Passage, Segment};

/// Generated captures mostly start their connections below this sequence number.
const MIN_RANDOM_SEQ: u32 = 1 << 20;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Evidence {
    /// A generated capture could show the same by chance.
    Suggestive,
    Conclusive,
}

impl Evidence {
    /// That `segment`, which has other endpoints, continues `connection`. Both of its numbers must be
    /// near the connection's. Among thousands of connections that can be chance, so one of them must
    /// also be equal, or else the client's endpoint.
    pub(super) fn of_numbers(
        capture: &Capture,
        connection: &Tracked,
        segment: &Segment,
        from: Role,
    ) -> Option<Evidence> {
        if !connection.is_near(segment, from) {
            return None;
        }
        let (client, _) = from.order(segment.ends());
        let is_same_client = client == connection.client.endpoint;
        if !connection.has_sent(from) {
            return Evidence::of_other_direction(
                capture,
                connection,
                segment,
                from,
                is_same_client,
            );
        }
        let is_timely = connection.aliases != Aliases::None || is_recent(connection.time, segment);
        if !(is_same_client && is_timely && has_random_numbers(capture, connection, segment)) {
            return None;
        }
        let is_real = segment.has_marks_of_real_host(capture);
        Some(if is_real { Evidence::Conclusive } else { Evidence::Suggestive })
    }

    /// That `segment` starts the direction that `connection` still lacks.
    fn of_other_direction(
        capture: &Capture,
        connection: &Tracked,
        segment: &Segment,
        from: Role,
        is_same_client: bool,
    ) -> Option<Evidence> {
        let distances = connection.distances(segment, from);
        let mut numbers = [connection.client.seq, connection.server.seq].into_iter().zip(distances);
        let has_equal_number =
            numbers.any(|(seq, distance)| seq >= Some(MIN_RANDOM_SEQ) && distance == Some(0));
        let answers_syn = is_same_client && matches!(distances, [_, None]);
        let is_continued = (is_same_client || has_equal_number)
            && has_random_numbers(capture, connection, segment);
        (answers_syn || is_continued).then_some(Evidence::Conclusive)
    }

    /// That `segment` is `earlier`, which has the same numbers, after address translation. A tool that
    /// multiplies a recording also repeats packets, but at one capture point.
    pub(super) fn of_copy(
        capture: &Capture,
        earlier: &Segment,
        segment: &Segment,
    ) -> Option<Evidence> {
        if !is_repeat(earlier, segment) {
            return None;
        }
        let is_routed = segment.passage(earlier, capture)? == Passage::Routed;
        let delay = segment.payload.time.saturating_sub(earlier.payload.time);
        let is_forwarded = delay < MAX_FORWARDING_TIME;
        let is_real = segment.has_marks_of_real_host(capture);
        let evidence = match is_random(segment) {
            true if is_real || is_forwarded && is_routed => Evidence::Conclusive,
            true if is_forwarded => Evidence::Suggestive,
            false if is_routed && (is_real || is_forwarded) => Evidence::Suggestive,
            _ => return None,
        };
        has_same_bytes(capture, earlier, segment).then_some(evidence)
    }
}

/// Whether two segments with the same numbers also have the same flags and length.
pub(super) fn is_repeat(earlier: &Segment, segment: &Segment) -> bool {
    (earlier.flags, earlier.payload.len) == (segment.flags, segment.payload.len)
}

/// Whether two payloads agree as far as both go. A host may split or merge segments on the way.
pub(super) fn has_same_bytes(capture: &Capture, one: &Segment, other: &Segment) -> bool {
    let len = one.payload.len.min(other.payload.len) as usize;
    let [one, other] = [one, other].map(|it| capture.bytes(it.payload.place, len));
    // A live capture may have discarded the older one.
    one.len() != other.len() || one == other
}

/// Whether `segment` follows `time` closely enough to come from another tap, with another clock.
pub(super) fn is_recent(time: i64, segment: &Segment) -> bool {
    segment.payload.time.saturating_sub(time) < REORDER_TIMEOUT
}

fn has_random_numbers(capture: &Capture, connection: &Tracked, segment: &Segment) -> bool {
    is_random(segment) && (!is_made_up(connection) || segment.has_marks_of_real_host(capture))
}

fn is_random(segment: &Segment) -> bool {
    segment.seq.max(segment.ack) >= MIN_RANDOM_SEQ
}

fn is_made_up(connection: &Tracked) -> bool {
    let seqs = connection.client.seq.zip(connection.server.seq);
    seqs.is_some_and(|(client, server)| MadeUpSegment::follow_initial_seqs(client, server))
}
