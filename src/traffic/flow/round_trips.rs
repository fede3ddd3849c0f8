//! Notices when a connection's round trip has grown beyond its fastest, as when a route changes.
//!
//! Most acknowledgments come with a response, and so include the peer's own time. Only a bare ACK that
//! no timer has delayed measures the network, and those are rare. So a longer round trip that three of
//! them confirm is dated back to the last acknowledgment of any kind that was clearly faster.

use super::acks::{AckDelay, Acks, MAX_ACK_DELAY, RaisedRoundTrip};

const MILLISECOND: i64 = 1_000_000;

/// A smaller rise is jitter, as is one of less than half the round trip.
const MIN_RISE: i64 = 5 * MILLISECOND;

/// Linux delays an acknowledgment by 40 ms or by the round trip, whichever is longer. These bounds
/// allow for the granularity of its timers.
const MIN_TIMER: i64 = 36 * MILLISECOND;
const TIMER_SLACK: i64 = 14 * MILLISECOND;

/// Delays are classed by their binary logarithm, from below 1 ms to above 0.5 s.
const N_CLASSES: usize = 12;

/// The recent acknowledgments of one end's data.
#[derive(Clone, Debug, Default)]
pub(super) struct RecentAcks {
    /// When the last one of each class of delay came.
    last_by_class: [i64; N_CLASSES],
    /// The times and delays of the last bare ACKs that were too slow for the known round trip.
    witnesses: [(i64, i64); 3],
}

impl RecentAcks {
    /// Adds the acknowledgment that `acks` has just recorded.
    #[inline(always)]
    pub(super) fn add(&mut self, acks: &mut Acks, time: i64, delay: AckDelay) {
        let least = delay.of_bare.unwrap_or(delay.of_oldest).max(0);
        if let Some(last) = self.last_by_class.get_mut(class(least)) {
            *last = time;
        }
        if let Some(raised) = acks.raised.last_mut().filter(|raised| raised.end == i64::MAX) {
            if least < raised.nanos - raised.nanos / 4 {
                raised.end = time.saturating_sub(least).max(raised.start);
            } else {
                raised.nanos = raised.nanos.min(least);
            }
        }
        if least >= MIN_RISE && delay.of_bare.is_some() && acks.is_measured {
            self.add_slow(acks, time, least);
        }
    }

    fn add_slow(&mut self, acks: &mut Acks, time: i64, delay: i64) {
        let (known, _) = acks.round_trip_at(time);
        let rise = delay - known;
        let by_timer = MIN_TIMER..=known.max(MIN_TIMER).saturating_add(TIMER_SLACK);
        // Later ones are in `Acks::late`.
        if rise < MIN_RISE.max(known / 2) || by_timer.contains(&rise) || rise > MAX_ACK_DELAY {
            return;
        }
        let [_, first, second] = self.witnesses;
        self.witnesses = [first, second, (time, delay)];
        let nanos = delay.min(first.1).min(second.1);
        let faster = self.last_by_class.iter().take(class(nanos - nanos / 4));
        let last_faster = faster.max().copied().unwrap_or(0);
        let start = last_faster.max(acks.raised.last().map_or(0, |raised| raised.start));
        if start >= first.0 {
            return;
        }
        if let Some(previous) = acks.raised.last_mut() {
            previous.end = previous.end.min(start);
        }
        // Other systems delay their acknowledgments for longer than Linux does.
        let is_measured = nanos - known < MIN_TIMER;
        acks.raised.push(RaisedRoundTrip { start, end: i64::MAX, nanos, is_measured });
        self.witnesses = Default::default();
    }
}

#[inline(always)]
fn class(delay: i64) -> usize {
    let bits = i64::BITS - (delay >> 20).leading_zeros();
    (bits as usize).min(N_CLASSES - 1)
}
