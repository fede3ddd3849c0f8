//! Appends numbers to a byte buffer, several times faster than `write!`.

use std::ops::Range;

use super::json::write_json;

/// Appends an integer in decimal.
#[inline]
pub(in crate::output::render) fn push_integer(out: &mut Vec<u8>, number: impl itoa::Integer) {
    out.extend_from_slice(itoa::Buffer::new().format(number).as_bytes());
}

/// The last `N` decimal digits of `number`, padded with zeros.
#[inline]
pub(super) fn padded_digits<const N: usize>(mut number: u64) -> [u8; N] {
    let mut digits = [0; N];
    for digit in digits.iter_mut().rev() {
        *digit = b'0' + (number % 10) as u8;
        number /= 10;
    }
    digits
}

/// Durations in nanoseconds for which `serde_json` prints the milliseconds with exactly the same
/// digits: they fit an `f64` and need no exponent.
const EXACT_NANOS: Range<u64> = 1_000..1_000_000_000_000_000;

/// Appends nanoseconds as milliseconds, exactly as `serde_json` would print the `f64`.
pub(in crate::output::render) fn push_json_millis(out: &mut Vec<u8>, nanos: i64) {
    let magnitude = nanos.unsigned_abs();
    if magnitude != 0 && !EXACT_NANOS.contains(&magnitude) {
        let _ = write_json(out, &(nanos as f64 / 1e6));
        return;
    }
    if nanos < 0 {
        out.push(b'-');
    }
    push_integer(out, magnitude / 1_000_000);
    out.push(b'.');
    let min_len = out.len() + 1;
    out.extend_from_slice(&padded_digits::<6>(magnitude));
    while out.len() > min_len && out.last() == Some(&b'0') {
        out.pop();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn writes_integers_in_full() {
        for number in [0, 7, 10, -1, 1234567890, i64::MAX, i64::MIN] {
            let mut text = Vec::new();
            push_integer(&mut text, number);
            assert_eq!(String::from_utf8(text).unwrap(), number.to_string());
        }
    }

    #[test]
    fn pads_and_truncates_digits() {
        assert_eq!(&padded_digits::<3>(7), b"007");
        assert_eq!(&padded_digits::<3>(1_002), b"002");
    }

    #[test]
    fn milliseconds_match_serde_json() {
        let mut all: Vec<i64> = vec![0, i64::MAX, i64::MIN];
        for digits in 0..19 {
            let power = 10_i64.pow(digits);
            all.extend((1..=9).flat_map(|n| [n * (power / 9), power, power - n, power + n * 7]));
        }
        for nanos in all.iter().flat_map(|&nanos| [nanos, nanos.wrapping_neg()]) {
            let mut text = Vec::new();
            push_json_millis(&mut text, nanos);
            let expected = serde_json::to_string(&(nanos as f64 / 1e6)).unwrap();
            assert_eq!(String::from_utf8(text).unwrap(), expected, "{nanos}");
        }
    }
}
