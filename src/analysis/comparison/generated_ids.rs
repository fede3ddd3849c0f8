//! Gives one name to the client ids that a program generates anew for each run or pod.

use std::collections::{BTreeMap, BTreeSet};

/// Shorter generated parts, as in `orders-v1` and `orders-v2`, may have been chosen by people.
const MIN_GENERATED_LEN: usize = 5;

/// So many ids that differ only in a short number come from a counter, as Java's `producer-17` does.
const MIN_COUNTED_IDS: usize = 10;

/// The patterns that stand for client ids, such as `console-consumer-*`.
pub(super) struct ClientNames<'a> {
    patterns: BTreeMap<&'a str, String>,
    families: BTreeMap<String, Vec<&'a str>>,
}

impl<'a> ClientNames<'a> {
    /// Folds the similar ids among those that only one side has.
    pub(super) fn new([before, after]: [BTreeSet<&'a str>; 2]) -> ClientNames<'a> {
        let mut families: BTreeMap<String, Vec<&str>> = BTreeMap::new();
        for &id in before.symmetric_difference(&after) {
            families.entry(pattern(id)).or_default().push(id);
        }
        families.retain(|pattern, ids| {
            let is_generated = |id: &&str| id.len() + 1 >= pattern.len() + MIN_GENERATED_LEN;
            ids.len() >= MIN_COUNTED_IDS || ids.len() >= 2 && ids.iter().all(is_generated)
        });
        let names =
            families.iter().flat_map(|(name, ids)| ids.iter().map(|&id| (id, name.clone())));
        ClientNames { patterns: names.collect(), families }
    }

    pub(super) fn of<'n>(&'n self, id: &'n str) -> &'n str {
        self.patterns.get(id).map_or(id, String::as_str)
    }

    /// The ids for which `name` stands.
    pub(super) fn ids(&self, name: &str) -> Vec<String> {
        let folded = self.families.get(name);
        folded.map_or_else(
            || vec![name.to_owned()],
            |ids| ids.iter().map(|&id| id.to_owned()).collect(),
        )
    }
}

/// The id with a `*` for each run of generated words, such as a UUID or the suffix of a Kubernetes pod,
/// which has no vowel. A word such as `orders12` keeps its letters.
fn pattern(id: &str) -> String {
    let is_separator = |c: char| !c.is_alphanumeric();
    let mut pattern = String::new();
    for part in id.split_inclusive(is_separator) {
        let word = part.trim_end_matches(is_separator);
        let stem = word.trim_end_matches(|c: char| c.is_ascii_digit());
        let is_hex = word.chars().all(|c| c.is_ascii_hexdigit());
        let is_random = word.len() >= 4 && (is_hex || !word.contains(['a', 'e', 'i', 'o', 'u']));
        let has_digit = word.contains(|c: char| c.is_ascii_digit());
        let is_generated =
            has_digit && (is_random || stem.is_empty() || stem.contains(char::is_numeric));
        let run = pattern.strip_suffix(is_separator).filter(|start| start.ends_with('*'));
        match run.map(str::len) {
            Some(len) if is_generated || is_random => pattern.truncate(len),
            None if is_generated => pattern.push('*'),
            _ => pattern.extend([stem, if has_digit { "*" } else { "" }]),
        }
        pattern.push_str(part.strip_prefix(word).unwrap_or_default());
    }
    pattern
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_pattern_has_one_asterisk_for_each_generated_part() {
        for (id, expected) in [
            ("consumer-console-consumer-48213-1", "consumer-console-consumer-*"),
            ("producer-tx-2339420b-face-488d-82c1-590e0bea1766-0", "producer-tx-*"),
            ("cart-7d9f8b6c5-xkqzw-StreamThread-1-consumer", "cart-*-StreamThread-*-consumer"),
            ("sarama", "sarama"),
            ("orders12-w-3", "orders*-w-*"),
            ("ck-lz4", "ck-lz*"),
            ("caf\u{e9}.1.", "caf\u{e9}.*."),
        ] {
            assert_eq!(pattern(id), expected);
        }
    }

    #[test]
    fn only_ids_that_look_generated_are_folded() {
        let sides =
            [["job-48213", "orders-v1", "job-77777"], ["job-90011", "orders-v2", "job-77777"]];
        let names = ClientNames::new(sides.map(BTreeSet::from));
        let found = ["job-48213", "job-77777", "orders-v1"].map(|id| names.of(id));
        assert_eq!(found, ["job-*", "job-77777", "orders-v1"]);
        assert_eq!(names.ids("job-*"), ["job-48213", "job-90011"]);
    }
}
