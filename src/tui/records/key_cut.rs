//! Decides which end of a record key a narrow column shows.
//!
//! Keys often have a long common prefix. If most would read `merchant-…`, those keys show their end
//! instead, as in `…48211907`.

use std::{borrow::Cow, collections::BTreeSet};

use crate::output::render::cut_to_width;
use crate::tui::widgets::truncate_start;

/// How the keys of one list are truncated.
#[derive(Clone, Debug, Default)]
pub(super) struct KeyCut {
    width: usize,
    /// The cell that most keys would share, if their ends differ.
    common_start: Option<String>,
}

impl KeyCut {
    /// The cut for a column of `width` cells, given a `sample` of its keys.
    pub(super) fn new(sample: &BTreeSet<String>, width: usize) -> KeyCut {
        // In sorted keys, a prefix of the majority is also one of the median.
        let median = sample.iter().nth(sample.len() / 2);
        let common_start = median.map(|key| cut_to_width(key, width)).filter(|start| {
            let alike = sample.iter().filter(|key| cut_to_width(key, width) == *start);
            let ends = Vec::from_iter(alike.map(|key| truncate_start(key, width)));
            2 * ends.len() > sample.len() && ends.iter().any(|end| Some(end) != ends.first())
        });
        KeyCut { width, common_start }
    }

    /// The end of `key` if it has the common start. Any other key is left for the table to truncate.
    pub(super) fn apply<'k>(&self, key: &'k str) -> Cow<'k, str> {
        match &self.common_start {
            Some(start) if cut_to_width(key, self.width) == *start => {
                truncate_start(key, self.width)
            }
            _ => key.into(),
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn cells(keys: &[impl AsRef<str>], width: usize) -> Vec<String> {
        let cut = KeyCut::new(&keys.iter().map(|key| key.as_ref().to_owned()).collect(), width);
        keys.iter().map(|key| cut_to_width(&cut.apply(key.as_ref()), width)).collect()
    }

    #[test]
    fn keys_with_the_common_start_show_their_end() {
        let keys = ["merchant-eu:pay-17", "merchant-eu:pay-18", "warehouse-berlin"];
        assert_eq!(cells(&keys, 7), ["…pay-17", "…pay-18", "wareho…"]);
        assert_eq!(cells(&keys, 18), keys);
    }

    #[test]
    fn a_start_stays_if_it_differs_or_the_end_does_not() {
        let lists: [&[&str]; 4] = [
            &["merchant-eu:pay-17"],
            &["2339420b-7d2c-4b1e", "f98f3bda-11aa-4c07"],
            &["tenant-a:order-1", "tenant-a:order-2", "tenant-b:order-3", "tenant-b:order-4"],
            &["customer-001@example.org", "customer-002@example.org"],
        ];
        for keys in lists {
            assert_eq!(cells(keys, 10), Vec::from_iter(keys.iter().map(|it| cut_to_width(it, 10))));
        }
    }

    proptest! {
        #[test]
        fn cells_are_ends_of_their_keys_and_no_less_distinct(
            keys in prop::collection::vec("(order-|order-eu-|order-日本-)?[ab1]{1,9}", 1..20),
            width in 3..16_usize,
        ) {
            let cells = cells(&keys, width);
            let starts = BTreeSet::from_iter(keys.iter().map(|key| cut_to_width(key, width)));
            prop_assert!(BTreeSet::from_iter(&cells).len() >= starts.len());
            for (cell, key) in cells.iter().zip(&keys) {
                let is_end = cell.strip_prefix('…').is_some_and(|end| key.ends_with(end));
                prop_assert!(is_end || *cell == cut_to_width(key, width));
            }
        }
    }
}
