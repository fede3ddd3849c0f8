//! Converts Avro decimals to digits.

/// Formats a big-endian two's complement integer, divided by ten to the power of `scale`.
pub(crate) fn digits(unscaled: &[u8], scale: i64) -> String {
    /// Larger scales are written as an exponent.
    const MAX_PADDED_SCALE: i64 = 100;
    let is_negative = unscaled.first().is_some_and(|&byte| byte >= 0x80);
    let mut magnitude = unscaled.to_vec();
    if is_negative {
        let mut carry = true;
        for byte in magnitude.iter_mut().rev() {
            (*byte, carry) = (!*byte).overflowing_add(carry.into());
        }
    }
    let n_decimals = match scale {
        0..=MAX_PADDED_SCALE => scale as usize,
        _ => 0,
    };
    let mut reversed = Vec::new();
    while reversed.len() <= n_decimals || magnitude.iter().any(|&byte| byte != 0) {
        let mut remainder = 0;
        for byte in &mut magnitude {
            let dividend = (remainder << 8) | u16::from(*byte);
            (*byte, remainder) = ((dividend / 10) as u8, dividend % 10);
        }
        reversed.push(char::from(b'0' + remainder as u8));
    }
    if n_decimals > 0 {
        reversed.insert(n_decimals, '.');
    }
    reversed.extend(is_negative.then_some('-'));
    let digits: String = reversed.iter().rev().collect();
    match scale {
        0..=MAX_PADDED_SCALE => digits,
        _ => format!("{digits}e{}", -i128::from(scale)),
    }
}
