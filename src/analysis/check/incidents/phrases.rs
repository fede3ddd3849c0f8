//! The wording of repetitions and lists in incident summaries.

use crate::protocol::event::{MILLISECOND, SECOND, by_topic, duration, listed, times};

/// How often and for how long, e.g. `once, for 7.2 s` or `twice, for about 6 s each`.
pub(super) fn occasions(lengths: &[i64]) -> String {
    let longest = lengths.iter().copied().max().unwrap_or(0);
    let how_often = times(lengths.len());
    if lengths.len() == 1 {
        return format!("{how_often}, for {}", duration(longest));
    }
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
pub(crate) fn list(names: impl IntoIterator<Item = impl ToString>) -> String {
    const MAX_LISTED: usize = 3;
    let mut names = names.into_iter();
    let mut items = Vec::from_iter(names.by_ref().take(MAX_LISTED).map(|name| name.to_string()));
    match names.count() {
        0 => {}
        more => items.push(format!("{more} more")),
    }
    listed(&items)
}

/// Lists partitions by topic, e.g. `audit-1 and orders 0-2,5`.
pub(super) fn list_partitions<'t>(partitions: impl IntoIterator<Item = (&'t str, i32)>) -> String {
    list(by_topic(partitions))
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
    fn long_lists_are_abbreviated() {
        assert_eq!(list(1..2), "1");
        assert_eq!(list(1..4), "1, 2 and 3");
        assert_eq!(list(1..6), "1, 2, 3 and 2 more");
    }
}
