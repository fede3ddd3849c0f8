//! The wording of durations and lists in incident summaries.

use crate::protocol::event::{MILLISECOND, MINUTE, SECOND};

/// A duration in nanoseconds, e.g. `40 ms`, `7.2 s` or `15 min`.
pub(super) fn duration(nanos: i64) -> String {
    let (amount, unit) = match nanos {
        ..SECOND => (nanos as f64 / MILLISECOND as f64, "ms"),
        _ if nanos < 120 * SECOND => (nanos as f64 / SECOND as f64, "s"),
        _ => (nanos as f64 / MINUTE as f64, "min"),
    };
    let digits = usize::from(amount < 10.0);
    let amount = format!("{amount:.digits$}");
    format!("{} {unit}", amount.trim_end_matches(".0"))
}

/// How often and for how long, e.g. `once, for 7.2 s` or `twice, for about 6 s each`.
pub(super) fn occasions(lengths: &[i64]) -> String {
    let longest = lengths.iter().copied().max().unwrap_or(0);
    let how_often = match lengths.len() {
        1 => return format!("once, for {}", duration(longest)),
        2 => "twice".to_owned(),
        n => format!("{n} times"),
    };
    if lengths.iter().any(|&length| length < longest - longest / 4) {
        return format!("{how_often}, for up to {}", duration(longest));
    }
    let total = lengths.iter().copied().fold(0, i64::saturating_add);
    let mean = total / lengths.len().max(1) as i64;
    let unit = if mean < SECOND { MILLISECOND } else { SECOND };
    let rounded = mean.saturating_add(unit / 2) / unit * unit;
    format!("{how_often}, for about {} each", duration(rounded))
}

/// Lists the first three names and counts the rest, e.g. `a, b, c and 2 more`.
pub(super) fn list(names: impl IntoIterator<Item = impl ToString>) -> String {
    const MAX_LISTED: usize = 3;
    let mut names = names.into_iter();
    let listed: Vec<String> =
        names.by_ref().take(MAX_LISTED).map(|name| name.to_string()).collect();
    match (listed.as_slice(), names.count()) {
        ([first @ .., last], 0) if !first.is_empty() => format!("{} and {last}", first.join(", ")),
        (_, 0) => listed.concat(),
        (_, more) => format!("{} and {more} more", listed.join(", ")),
    }
}

/// Joins the clauses that are not empty, e.g. `a, b, or c`.
pub(super) fn alternatives(clauses: &[&str]) -> String {
    let clauses: Vec<_> = clauses.iter().copied().filter(|text| !text.is_empty()).collect();
    match clauses.as_slice() {
        [first @ .., last] if !first.is_empty() => format!("{}, or {last}", first.join(", ")),
        _ => clauses.concat(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_have_two_significant_digits_and_a_unit() {
        let texts = [400_000, 40 * MILLISECOND, 7_240 * MILLISECOND, 900 * SECOND].map(duration);
        assert_eq!(texts, ["0.4 ms", "40 ms", "7.2 s", "15 min"]);
    }

    #[test]
    fn long_lists_are_abbreviated() {
        assert_eq!(list(1..2), "1");
        assert_eq!(list(1..4), "1, 2 and 3");
        assert_eq!(list(1..6), "1, 2, 3 and 2 more");
    }
}
