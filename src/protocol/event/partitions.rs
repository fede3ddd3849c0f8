//! The wording of partitions and of their topics.

use std::collections::{BTreeMap, BTreeSet};

/// Follows the name of a topic, or a partition, if that name was inferred for a topic id.
pub(crate) const INFERRED_MARK: &str = " (inferred)";

/// Writes each topic once with its sorted partitions: `orders 0-2,5; payments-1`.
pub(crate) fn partition_list<'t>(partitions: impl IntoIterator<Item = (&'t str, i32)>) -> String {
    by_topic(partitions).join("; ")
}

/// The part of [`partition_list`] for each topic, in the order of their names.
pub(crate) fn by_topic<'t>(partitions: impl IntoIterator<Item = (&'t str, i32)>) -> Vec<String> {
    let mut topics: BTreeMap<&str, BTreeSet<i32>> = BTreeMap::new();
    for (topic, index) in partitions {
        topics.entry(topic).or_default().insert(index);
    }
    let texts = topics.into_iter().map(|(topic, indexes)| {
        let name = topic.strip_suffix(INFERRED_MARK).unwrap_or(topic);
        match indexes.len() {
            1 => {
                format!("{name}-{}{}", ranges(indexes), topic.get(name.len()..).unwrap_or_default())
            }
            _ => format!("{topic} {}", ranges(indexes)),
        }
    });
    texts.collect()
}

/// Writes sorted numbers with consecutive ones as ranges: `0-2,5`.
pub(crate) fn ranges(numbers: impl IntoIterator<Item = i32>) -> String {
    let numbers = Vec::from_iter(numbers);
    let runs = numbers.chunk_by(|a, b| a.checked_add(1) == Some(*b));
    let texts = runs.map(|run| match run {
        [first, .., last] => format!("{first}-{last}"),
        _ => run.iter().map(i32::to_string).collect(),
    });
    Vec::from_iter(texts).join(",")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn collapses_consecutive_partitions() {
        assert_eq!(ranges([0, 1, 2, 5, 7, 8]), "0-2,5,7-8");
        assert_eq!(ranges([]), "");
        assert_eq!(ranges([i32::MAX]), i32::MAX.to_string());
    }

    #[test]
    fn names_each_topic_once() {
        let partitions = [("orders", 5), ("audit", 1), ("orders", 0), ("orders", 1), ("orders", 5)];
        assert_eq!(partition_list(partitions), "audit-1; orders 0-1,5");
        assert_eq!(partition_list([("orders (inferred)", 3)]), "orders-3 (inferred)");
    }
}
