//! Compares numbers of any length exactly.

use std::{borrow::Cow, cmp::Ordering};

/// A number in a key, a value or a filter.
#[derive(Clone, Copy)]
pub(crate) enum Number<'a> {
    Int(i128),
    /// Stands for its shortest digits, so the double `0.1` equals the decimal `0.1`.
    Float(f64),
    /// The nearest double, and the number as written.
    Digits(f64, &'a str),
}

impl<'a> Number<'a> {
    pub(crate) fn parse(digits: &'a str) -> Option<Number<'a>> {
        Some(Number::Digits(digits.parse().ok()?, digits))
    }

    /// `None` if either is NaN.
    #[inline]
    pub(crate) fn compare(self, other: Number<'_>) -> Option<Ordering> {
        match (self, other) {
            (Number::Int(a), Number::Int(b)) => Some(a.cmp(&b)),
            _ => {
                // Rounding never reverses an order, so only a tie needs the digits.
                let order = self.nearest().partial_cmp(&other.nearest())?;
                if order.is_ne() || self.is_short() && other.is_short() {
                    return Some(order);
                }
                Some(compare_digits(&self.digits(), &other.digits()))
            }
        }
    }

    /// Whether the nearest double certainly stands for this number.
    fn is_short(self) -> bool {
        match self {
            Number::Int(int) => int.unsigned_abs() < 1 << f64::MANTISSA_DIGITS,
            Number::Float(_) => true,
            Number::Digits(nearest, digits) => {
                digits.len() <= f64::DIGITS as usize && (nearest.is_normal() || sign(digits) == 0)
            }
        }
    }

    fn nearest(self) -> f64 {
        match self {
            Number::Int(int) => int as f64,
            Number::Float(float) | Number::Digits(float, _) => float,
        }
    }

    fn digits(self) -> Cow<'a, str> {
        match self {
            Number::Int(int) => int.to_string().into(),
            Number::Float(float) => format!("{float:e}").into(),
            Number::Digits(_, digits) => digits.into(),
        }
    }
}

/// Whether the double `nearest` prints as another number than `digits`, from which it was parsed.
pub(crate) fn is_rounded(nearest: f64, digits: &str) -> bool {
    Number::Digits(nearest, digits).compare(Number::Float(nearest)) != Some(Ordering::Equal)
}

pub(super) fn significant_digits(number: &str) -> impl Iterator<Item = u8> {
    let mantissa = number.split(['e', 'E']).next().unwrap_or_default();
    mantissa.trim_matches(['-', '0', '.']).bytes().filter(u8::is_ascii_digit)
}

fn compare_digits(a: &str, b: &str) -> Ordering {
    let by_size = || {
        let order = magnitude(a).cmp(&magnitude(b));
        order.then_with(|| significant_digits(a).cmp(significant_digits(b)))
    };
    match (sign(a), sign(b)) {
        (1, 1) => by_size(),
        (-1, -1) => by_size().reverse(),
        (a, b) => a.cmp(&b),
    }
}

fn sign(number: &str) -> i8 {
    match significant_digits(number).next() {
        None => 0,
        Some(_) if number.starts_with('-') => -1,
        Some(_) => 1,
    }
}

/// The place of the first significant digit: 3 for `250` and `2.5e2`, and -1 for `0.025`.
fn magnitude(number: &str) -> i64 {
    let number = number.trim_start_matches('-');
    let (mantissa, exponent) = number.split_once(['e', 'E']).unwrap_or((number, "0"));
    let limit = if exponent.starts_with('-') { i64::MIN } else { i64::MAX };
    let n_whole = mantissa.find('.').unwrap_or(mantissa.len());
    let digits = mantissa.bytes().filter(u8::is_ascii_digit);
    let n_zeros = digits.take_while(|&digit| digit == b'0').count();
    exponent.parse().unwrap_or(limit).saturating_add(n_whole as i64 - n_zeros as i64)
}
