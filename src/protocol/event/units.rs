//! Time units, and the wording of counts and durations in prose.

use std::{borrow::Borrow, fmt::Display};

// Times and durations are `i64` nanoseconds.
pub(crate) const MICROSECOND: i64 = 1_000;
pub(crate) const MILLISECOND: i64 = 1_000 * MICROSECOND;
pub(crate) const SECOND: i64 = 1_000 * MILLISECOND;
pub(crate) const MINUTE: i64 = 60 * SECOND;
pub(crate) const HOUR: i64 = 60 * MINUTE;
pub(crate) const DAY: i64 = 24 * HOUR;

/// Formats an integer with its noun, which must have a regular plural: "1 exchange", "2 batches",
/// "2 entries".
pub(crate) fn counted(n: impl Display, noun: &str) -> String {
    let n = n.to_string();
    match noun.strip_suffix('y') {
        _ if n == "1" => format!("1 {noun}"),
        Some(stem) if !stem.ends_with(['a', 'e', 'o', 'u']) => format!("{n} {stem}ies"),
        _ if noun.ends_with("tch") => format!("{n} {noun}es"),
        _ => format!("{n} {noun}s"),
    }
}

/// How often something happened: "once", "twice" or "3 times".
pub(crate) fn times(n: impl Display) -> String {
    match n.to_string().as_str() {
        "1" => "once".to_owned(),
        "2" => "twice".to_owned(),
        n => format!("{n} times"),
    }
}

/// Rounds nanoseconds to one unit: "40 ms", "7.2 s" or "15 min". The argument may exceed `i64`, as
/// the age of a timestamp in the wrong unit does.
pub(crate) fn duration(nanos: impl Into<i128>) -> String {
    const YEAR: i64 = 365 * DAY + DAY / 4;
    const LONG_UNITS: [(i64, &str); 4] =
        [(YEAR, "years"), (DAY, "days"), (HOUR, "h"), (MINUTE, "min")];
    let nanos = nanos.into();
    let (unit, name) = match LONG_UNITS.into_iter().find(|&(unit, _)| nanos >= (2 * unit).into()) {
        Some(long) => long,
        None if nanos >= SECOND.into() => (SECOND, "s"),
        None => (MILLISECOND, "ms"),
    };
    let amount = nanos as f64 / unit as f64;
    let n_decimals = usize::from(amount < 10.0);
    format!("{} {name}", format!("{amount:.n_decimals$}").trim_end_matches(".0"))
}

/// Joins items as in a sentence: "a, b and c".
pub(crate) fn listed(items: &[impl Borrow<str>]) -> String {
    match items {
        [others @ .., last] if !others.is_empty() => {
            format!("{} and {}", others.join(", "), last.borrow())
        }
        _ => items.concat(),
    }
}

/// Formats a byte count with its unit.
pub fn n_bytes(n: u64) -> String {
    counted(n, "byte")
}

/// Smaller byte counts are shown exactly.
pub(crate) const MIN_ROUNDED_SIZE: u64 = 100_000;

/// Formats a byte count with its unit: exact up to five digits, then with an SI prefix.
pub(crate) fn rounded_size(n: u64) -> String {
    if n < MIN_ROUNDED_SIZE { format!("{n} B") } else { size_with_prefix(n) }
}

/// Formats a byte count with three digits and its unit, such as `32.9 kB`.
pub(crate) fn size_with_prefix(n: u64) -> String {
    const UNITS: [&str; 5] = ["kB", "MB", "GB", "TB", "PB"];
    if n < 1000 {
        return format!("{n} B");
    }
    let mut value = n as f64;
    let mut unit = "";
    for next in UNITS {
        if value < 1000.0 {
            break;
        }
        value /= 1000.0;
        unit = next;
    }
    match value {
        value if value < 10.0 => format!("{value:.2} {unit}"),
        value if value < 100.0 => format!("{value:.1} {unit}"),
        _ => format!("{value:.0} {unit}"),
    }
}

/// Formats a count of trailing bytes with its unit.
pub(crate) fn n_trailing_bytes(n: usize) -> String {
    counted(n, "trailing byte")
}

/// Formats the number of remaining bytes as a clause, as in "needs 4 bytes, but only 2 remain".
pub(crate) fn only_n_remain(n: usize) -> String {
    match n {
        0 => "none remain".to_owned(),
        1 => "only 1 remains".to_owned(),
        n => format!("only {n} remain"),
    }
}

/// Bytes as pairs of hex digits, separated by spaces.
pub(crate) fn spaced_hex(bytes: &[u8]) -> String {
    Vec::from_iter(bytes.chunks(1).map(hex::encode)).join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nouns_are_plural_unless_the_count_is_one() {
        assert_eq!(counted(1, "entry"), "1 entry");
        let plurals = ["exchange", "batch", "entry", "key"].map(|noun| counted(0, noun));
        assert_eq!(plurals, ["0 exchanges", "0 batches", "0 entries", "0 keys"]);
        assert_eq!(counted(2, "epoch"), "2 epochs");
    }

    #[test]
    fn durations_have_two_significant_digits_and_one_unit() {
        let short = [400_000, 40 * MILLISECOND, 7_240 * MILLISECOND, 119 * SECOND];
        assert_eq!(short.map(duration), ["0.4 ms", "40 ms", "7.2 s", "119 s"]);
        let long = [15 * MINUTE, 3 * HOUR, 60 * HOUR, 20_000 * DAY];
        assert_eq!(long.map(duration), ["15 min", "3 h", "2.5 days", "55 years"]);
    }
}
