//! Formats times of day and latencies.

use super::{number::padded_digits, width::push_spaces};
use crate::protocol::event::DAY;

/// The UTC time of day of nanoseconds since the Unix epoch, e.g. `10:00:00.000250`.
pub fn time_of_day(nanos: i64) -> String {
    let mut text = Vec::new();
    push_time_of_day(&mut text, nanos);
    String::from_utf8(text).unwrap_or_default()
}

/// A latency in nanoseconds, rounded and with its unit, e.g. `1.250 ms`.
pub fn latency_text(nanos: i64) -> String {
    let mut text = Vec::new();
    push_latency(&mut text, nanos, 0);
    String::from_utf8(text).unwrap_or_default()
}

/// Appends [`time_of_day`].
#[inline(always)]
pub(in crate::output::render) fn push_time_of_day(out: &mut Vec<u8>, nanos: i64) {
    let micros = nanos.rem_euclid(DAY).unsigned_abs() / 1_000;
    let seconds = micros / 1_000_000;
    let [h1, h2] = padded_digits(seconds / 3_600);
    let [m1, m2] = padded_digits(seconds / 60 % 60);
    let [s1, s2] = padded_digits(seconds % 60);
    out.extend_from_slice(&[h1, h2, b':', m1, m2, b':', s1, s2, b'.']);
    out.extend_from_slice(&padded_digits::<6>(micros));
}

/// Appends [`latency_text`], right-aligned to `width`.
#[inline(always)]
pub(in crate::output::render) fn push_latency(out: &mut Vec<u8>, nanos: i64, width: usize) {
    match nanos.unsigned_abs() {
        0..10_000_000 => push_rounded::<1_000_000, 3>(out, nanos, b" ms", width),
        10_000_000..1_000_000_000 => push_rounded::<1_000_000, 1>(out, nanos, b" ms", width),
        _ => push_rounded::<1_000_000_000, 2>(out, nanos, b" s", width),
    }
}

/// Appends `nanos / UNIT` with `DECIMALS` decimal places and a suffix, right-aligned to `width`.
#[inline(always)]
fn push_rounded<const UNIT: u64, const DECIMALS: usize>(
    out: &mut Vec<u8>,
    nanos: i64,
    suffix: &[u8],
    width: usize,
) {
    let scale = 10_u64.pow(DECIMALS as u32);
    let step = UNIT / scale;
    let steps = (nanos.unsigned_abs() + step / 2) / step;
    let mut buffer = itoa::Buffer::new();
    let integer = buffer.format(steps / scale);
    let len = usize::from(nanos < 0) + integer.len() + 1 + DECIMALS + suffix.len();
    push_spaces(out, width.saturating_sub(len));
    if nanos < 0 {
        out.push(b'-');
    }
    out.extend_from_slice(integer.as_bytes());
    out.push(b'.');
    out.extend_from_slice(&padded_digits::<DECIMALS>(steps));
    out.extend_from_slice(suffix);
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_the_time_of_day_over_the_whole_range() {
        for (nanos, expected) in [
            (0, "00:00:00.000000"),
            (999_999_999, "00:00:00.999999"),
            (1_000_000_000, "00:00:01.000000"),
            (-1, "23:59:59.999999"),
            (DAY + 36_000_000_250_000, "10:00:00.000250"),
            (i64::MAX, "23:47:16.854775"),
            (i64::MIN, "00:12:43.145224"),
        ] {
            assert_eq!(time_of_day(nanos), expected);
        }
    }

    #[test]
    fn rounds_and_aligns_latencies() {
        for (nanos, expected) in [
            (0, "0.000 ms"),
            (499, "0.000 ms"),
            (500, "0.001 ms"),
            (1_250_000, "1.250 ms"),
            (9_999_499, "9.999 ms"),
            (10_000_000, "10.0 ms"),
            (16_449_999, "16.4 ms"),
            (999_949_999, "999.9 ms"),
            (1_234_567_890, "1.23 s"),
            (-1_250_000, "-1.250 ms"),
            (i64::MIN, "-9223372036.85 s"),
        ] {
            assert_eq!(latency_text(nanos), expected, "{nanos}");
            for width in [8, 40] {
                let mut cell = Vec::new();
                push_latency(&mut cell, nanos, width);
                assert_eq!(cell, format!("{expected:>width$}").into_bytes());
            }
        }
    }
}
