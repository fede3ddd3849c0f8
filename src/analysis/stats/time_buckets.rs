//! Divides the time span of a capture into buckets of a round width.

use crate::protocol::event::{DAY, HOUR, MICROSECOND, MILLISECOND, MINUTE, SECOND};

/// Round bucket widths in nanoseconds, from one microsecond to one day.
const WIDTHS: &[i64] = &[
    MICROSECOND,
    2 * MICROSECOND,
    5 * MICROSECOND,
    10 * MICROSECOND,
    20 * MICROSECOND,
    50 * MICROSECOND,
    100 * MICROSECOND,
    200 * MICROSECOND,
    500 * MICROSECOND,
    MILLISECOND,
    2 * MILLISECOND,
    5 * MILLISECOND,
    10 * MILLISECOND,
    20 * MILLISECOND,
    50 * MILLISECOND,
    100 * MILLISECOND,
    200 * MILLISECOND,
    500 * MILLISECOND,
    SECOND,
    2 * SECOND,
    5 * SECOND,
    10 * SECOND,
    20 * SECOND,
    30 * SECOND,
    MINUTE,
    2 * MINUTE,
    5 * MINUTE,
    10 * MINUTE,
    20 * MINUTE,
    30 * MINUTE,
    HOUR,
    2 * HOUR,
    3 * HOUR,
    6 * HOUR,
    12 * HOUR,
    DAY,
];

/// Equal-width time buckets, aligned to multiples of the width.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Buckets {
    pub(super) start: i64,
    pub(super) width: i64,
    pub(super) count: usize,
}

impl Buckets {
    /// Covers `first..=last` (nanoseconds since 1970) with at most `max_buckets` buckets.
    pub(super) fn covering(first: i64, last: i64, max_buckets: usize) -> Buckets {
        let max_buckets = i64::try_from(max_buckets.max(2)).unwrap_or(i64::MAX);
        let start = |width: i64| first - first.rem_euclid(width);
        let count = |width: i64| last.saturating_sub(start(width)) / width + 1;
        let round_width = WIDTHS.iter().copied().find(|&width| count(width) <= max_buckets);
        // For very long spans, use a multiple of one day.
        let width = round_width.unwrap_or_else(|| {
            let days = (last.saturating_sub(first) / DAY + 2) / (max_buckets - 1) + 1;
            days.saturating_mul(DAY)
        });
        Buckets { start: start(width), width, count: usize::try_from(count(width)).unwrap_or(1) }
    }

    /// The index of the bucket containing `time`, clamped to the valid range.
    pub(super) fn of(&self, time: i64) -> usize {
        let idx = time.saturating_sub(self.start).max(0) / self.width;
        usize::try_from(idx).map_or(0, |idx| idx.min(self.count.saturating_sub(1)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn covers_any_span_within_the_bucket_limit() {
        let spans = [0, 1, 999, 1_000_000, 2_345_678_901, 86_400_000_000_000];
        for first in [0, -7, 1_793_000_000_123_456_789, i64::MAX - 3] {
            for span in spans.into_iter().chain([i64::MAX / 4, i64::MAX]) {
                for max_buckets in [2, 3, 24, 1000] {
                    let last = first.saturating_add(span);
                    let buckets = Buckets::covering(first, last, max_buckets);
                    assert!(
                        buckets.count <= max_buckets,
                        "{first} {span} {max_buckets} {buckets:?}"
                    );
                    assert_eq!(buckets.of(first), 0);
                    assert_eq!(buckets.of(last), buckets.count - 1, "{buckets:?}");
                    assert!(buckets.start <= first);
                }
            }
        }
    }

    #[test]
    fn chooses_a_round_width() {
        let second = 1_000_000_000;
        let buckets = Buckets::covering(10 * second + 5, 69 * second, 24);
        assert_eq!((buckets.start, buckets.width), (10 * second, 5 * second));
        assert_eq!(buckets.count, 12);
    }
}
