//! Gives one name to the client ids that a program generates anew for each run or pod.

use std::collections::{BTreeMap, BTreeSet};

/// Two ids whose generated parts are shorter, such as `orders-v1` and `orders-v2`, were chosen by people.
const MIN_GENERATED_LEN: usize = 5;

/// By client id, the pattern that stands for it, such as `console-consumer-*`.
pub(super) struct ClientNames<'a>(BTreeMap<&'a str, String>);

impl<'a> ClientNames<'a> {
    /// Folds the similar ids among those that only one side has.
    pub(super) fn new([before, after]: [BTreeSet<&'a str>; 2]) -> ClientNames<'a> {
        let mut families: BTreeMap<String, Vec<&str>> = BTreeMap::new();
        for &id in before.symmetric_difference(&after) {
            families.entry(pattern(id)).or_default().push(id);
        }
        families.retain(|pattern, ids| {
            let is_generated = |id: &&str| id.len() + 1 >= pattern.len() + MIN_GENERATED_LEN;
            ids.len() > 2 || ids.len() == 2 && ids.iter().all(is_generated)
        });
        let names =
            families.iter().flat_map(|(name, ids)| ids.iter().map(|&id| (id, name.clone())));
        ClientNames(names.collect())
    }

    pub(super) fn of<'n>(&'n self, id: &'n str) -> &'n str {
        self.0.get(id).map_or(id, String::as_str)
    }
}

/// The id with a `*` for each run of words that have a digit. Such a run includes the parts of a UUID
/// and the suffix of a Kubernetes pod, which has no vowel, even if they have no digit.
fn pattern(id: &str) -> String {
    let is_separator = |c: char| !c.is_alphanumeric();
    let mut pattern = String::new();
    for part in id.split_inclusive(is_separator) {
        let word = part.trim_end_matches(is_separator);
        let run = pattern.strip_suffix(is_separator).filter(|start| start.ends_with('*'));
        let is_random = word.len() >= 4
            && (word.chars().all(|c| c.is_ascii_hexdigit())
                || !word.contains(['a', 'e', 'i', 'o', 'u']));
        let has_digit = word.contains(|c: char| c.is_ascii_digit());
        match run.map(str::len) {
            Some(len) if has_digit || is_random => pattern.truncate(len),
            None if has_digit => pattern.push('*'),
            _ => pattern.push_str(word),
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
    }
}
