//! The wording of repetitions and lists in incident summaries.

use crate::protocol::event::{MILLISECOND, SECOND, Text, duration, times};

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

/// Lists items that are not names, e.g. addresses.
pub(crate) fn list(items: impl IntoIterator<Item = impl ToString>) -> String {
    list_of(items.into_iter().map(|item| item.to_string().into())).into()
}

/// A list in a sentence: `a, b and c`, or `a, b, c and 2 more`.
pub(crate) fn list_of(items: impl IntoIterator<Item = Text>) -> Text {
    const MAX_LISTED: usize = 3;
    match Vec::from_iter(items).as_slice() {
        [others @ .., last] if (1..MAX_LISTED).contains(&others.len()) => {
            Text::joined(", ", others) + " and " + last
        }
        items => Text::list(MAX_LISTED, items),
    }
}

/// Lists partitions by topic, e.g. `audit-1 and orders 0-2,5`.
pub(super) fn list_partitions<'t>(partitions: impl IntoIterator<Item = (&'t str, i32)>) -> String {
    list_of(Text::by_topic(partitions, |_| false)).into()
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
