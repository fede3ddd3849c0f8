//! Times how long one end's data takes to be acknowledged. The peer's kernel sends acknowledgments
//! whatever its application is doing, so they measure the network beyond the capture point.

use std::ops::RangeInclusive;

use super::half_stream::seq_precedes;

/// Below the shortest delayed-ACK timer (40 ms in Linux), allowing for timer granularity.
pub(super) const MIN_ACK_DELAY: i64 = 30_000_000;

/// Above the longest delayed-ACK timer (200 ms in Linux and Windows), likewise.
pub(super) const MAX_ACK_DELAY: i64 = 220_000_000;

/// How the data of one end was acknowledged. Times are in nanoseconds.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Acks {
    /// The shortest time to an acknowledgment, which is an upper bound of the round trip.
    pub(crate) fastest: Option<i64>,
    /// One came in the handshake or too soon for a delayed ACK, so `fastest` is the round trip.
    pub(crate) is_measured: bool,
    /// One came without data. Packets that were reconstructed from a text dump have none.
    pub(crate) has_bare: bool,
    /// In time order.
    pub(super) raised: Vec<RaisedRoundTrip>,
    /// In time order.
    pub(crate) late: Vec<LateAck>,
    /// The periods from a bare ACK whose sequence number showed lost data until that data was
    /// captured, in time order.
    pub(crate) recoveries: Vec<RangeInclusive<i64>>,
    /// When the data was sent that is still unacknowledged.
    pub(crate) outstanding_since: Option<i64>,
    /// The sequence number after the segment that was sent then.
    timed: u32,
    /// When data was last acknowledged.
    last_progress: i64,
    /// Whether that segment has timed out, and was sent again.
    pub(super) is_retransmitted: bool,
    /// Whether any data was sent again since, as in a tail loss probe. The acknowledgment may then be
    /// that of either copy (Karn's algorithm).
    pub(super) is_ambiguous: bool,
}

/// A period in which the round trip was longer than at its fastest.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct RaisedRoundTrip {
    pub(super) start: i64,
    /// `i64::MAX` while it lasts.
    pub(super) end: i64,
    pub(super) nanos: i64,
    /// Whether it is too short for a delayed ACK, and so more than an upper bound.
    pub(super) is_measured: bool,
}

/// A period in which data stayed unacknowledged for longer than a delayed ACK explains.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LateAck {
    pub(crate) start: i64,
    /// `i64::MAX` if it never was acknowledged.
    pub(crate) end: i64,
    /// A retransmission or a bare ACK shows that the capture did not just miss an earlier one.
    pub(crate) is_proven: bool,
    /// When an acknowledgment had last shown the path to work.
    pub(crate) last_progress: i64,
}

/// How long an acknowledgment took.
#[derive(Clone, Copy)]
pub(super) struct AckDelay {
    /// Since the oldest data that it covers.
    pub(super) of_oldest: i64,
    /// Since the newest data, if it covers that and has no data itself.
    pub(super) of_bare: Option<i64>,
}

impl Acks {
    /// An upper bound of the round trip for data that was sent at `time`, and whether it is the round
    /// trip itself.
    pub(crate) fn round_trip_at(&self, time: i64) -> (i64, bool) {
        let raised = self.raised.get(self.raised.partition_point(|raised| raised.end <= time));
        match raised.filter(|raised| raised.start <= time) {
            Some(raised) => (raised.nanos, raised.is_measured),
            None => (self.fastest.unwrap_or(0), self.is_measured),
        }
    }

    /// Records new data up to `end`. One segment is timed at a time, as in RFC 6298.
    #[inline(always)]
    pub(super) fn sent(&mut self, end: u32, time: i64) {
        if self.outstanding_since.is_none() {
            (self.outstanding_since, self.timed) = (Some(time), end);
        }
    }

    /// Records the time from a SYN to its SYN-ACK.
    pub(super) fn handshake(&mut self, delay: i64) {
        if delay > 0 {
            (self.fastest, self.is_measured) = (Some(delay), true);
        }
    }

    /// Records an acknowledgment. `newest` is the end and time of the latest data. Returns how long
    /// it took, if it covers the timed segment.
    #[inline(always)]
    pub(super) fn acked(
        &mut self,
        ack: u32,
        time: i64,
        is_bare: bool,
        newest: Option<(u32, i64)>,
    ) -> Option<AckDelay> {
        let timed = self.timed;
        let start = self.outstanding_since.take_if(|_| !seq_precedes(ack, timed))?;
        let delay = time.saturating_sub(start);
        let is_retransmitted = std::mem::take(&mut self.is_retransmitted);
        let is_ambiguous = std::mem::take(&mut self.is_ambiguous);
        if delay.saturating_sub(self.fastest.unwrap_or(0)) > MAX_ACK_DELAY {
            self.add_late(start, time, is_retransmitted || is_bare);
        }
        self.last_progress = time;
        if delay > 0 {
            self.fastest = Some(self.fastest.map_or(delay, |fastest| fastest.min(delay)));
            self.is_measured |= is_bare && delay < MIN_ACK_DELAY;
            self.has_bare |= is_bare;
        }
        let mut of_bare = None;
        if let Some((end, sent)) = newest {
            if seq_precedes(ack, end) {
                self.sent(end, sent);
            } else if is_bare && !is_ambiguous {
                of_bare = Some(time.saturating_sub(sent));
            }
        }
        Some(AckDelay { of_oldest: delay.max(0), of_bare })
    }

    pub(super) fn finish(&mut self) {
        if let Some(start) = self.outstanding_since {
            self.add_late(start, i64::MAX, self.is_retransmitted);
        }
    }

    #[cold]
    fn add_late(&mut self, start: i64, end: i64, is_proven: bool) {
        self.late.push(LateAck { start, end, is_proven, last_progress: self.last_progress });
    }
}
