//! Tells a change of a figure from what it varies by itself, by cutting each side into slices.

use super::change::When;
use crate::analysis::history::periods::Period;

/// The number of equal parts of a side.
pub(super) const N_SLICES: usize = 6;

/// Fewer exchanges, errors, batches or latencies prove no change.
pub(super) const MIN_EVENTS: u64 = 20;

/// A smaller share of the traffic is not worth a line.
pub(super) const MIN_SHARE: f64 = 0.02;

const MIN_FACTOR: f64 = 1.5;
const MIN_STANDARD_ERRORS: f64 = 3.0;

/// A count in each slice of both sides.
pub(super) type Counts = [[u64; N_SLICES]; 2];

/// The index of the slice of `period` that has `time`.
pub(super) fn slice_of(time: i64, period: Period) -> usize {
    (time.saturating_sub(period.start) / (period.length() / N_SLICES as i64 + 1)) as usize
}

pub(super) fn sums(counts: &Counts) -> [u64; 2] {
    counts.map(|slices| slices.iter().sum())
}

pub(super) fn differ_by_factor([before, after]: [f64; 2]) -> bool {
    before.max(after) >= MIN_FACTOR * before.min(after) && before != after
}

/// The mean rate of each side, if it has changed.
pub(super) fn changed_rate(counts: &Counts, seconds: [f64; 2]) -> Option<[f64; 2]> {
    let means = When::BOTH.map(|side| side.pick(sums(counts)) as f64 / side.pick(seconds));
    let slices = When::BOTH.map(|side| {
        let rate = |count: u64| count as f64 * N_SLICES as f64 / side.pick(seconds);
        Vec::from(side.of(counts).map(rate))
    });
    // Six slices can agree by chance, but events that come at random vary at least this much.
    let chance = When::BOTH.map(|side| side.pick(means) / side.pick(seconds));
    let is_clear =
        (means[1] - means[0]).abs() >= MIN_STANDARD_ERRORS * (chance[0] + chance[1]).sqrt();
    (is_clear && has_changed(means, &slices)).then_some(means)
}

/// The ratio of two counts on each side, if it has changed.
pub(super) fn changed_ratio(parts: &Counts, wholes: &Counts) -> Option<[f64; 2]> {
    let slices = When::BOTH.map(|side| {
        let pairs = side.of(parts).iter().zip(side.of(wholes)).filter(|(_, whole)| **whole > 0);
        Vec::from_iter(pairs.map(|(&part, &whole)| part as f64 / whole as f64))
    });
    let means = ratio(parts, wholes);
    (slices.iter().all(|it| it.len() >= N_SLICES / 2) && has_changed(means, &slices))
        .then_some(means)
}

pub(super) fn ratio(parts: &Counts, wholes: &Counts) -> [f64; 2] {
    When::BOTH.map(|side| side.pick(sums(parts)) as f64 / side.pick(sums(wholes)) as f64)
}

fn has_changed(means @ [before, after]: [f64; 2], slices: &[Vec<f64>; 2]) -> bool {
    let variances = When::BOTH.map(|side| {
        let own = side.of(slices);
        let squares = own.iter().map(|value| (value - side.pick(means)).powi(2));
        squares.sum::<f64>() / (own.len() * (own.len() - 1)) as f64
    });
    let standard_error = variances.iter().sum::<f64>().sqrt();
    differ_by_factor(means) && (after - before).abs() >= MIN_STANDARD_ERRORS * standard_error
}
