//! Decides which exchanges a document lists and which it shows in full.

use std::collections::HashSet;

use crate::analysis::check::{Entry, Extent, Options};
use crate::output::render::html::{self, Overview};
use crate::source::session::{Exchange, Index, Session};

/// The exchanges of a document, each list in output order.
pub(super) struct Contents {
    /// Those with a row in the exchange list.
    pub(super) listed: Vec<usize>,
    /// Those whose messages are shown.
    pub(super) included: Vec<usize>,
    listed_set: HashSet<usize>,
    included_set: HashSet<usize>,
}

impl Contents {
    /// Takes the first `max_rows` and `max_messages` of `numbers`. Whatever the overview links to is
    /// also listed. With `prefers_evidence`, the findings' exchanges are included before others.
    pub(super) fn new(
        numbers: &[usize],
        overview: Option<&Overview>,
        max_rows: usize,
        max_messages: usize,
        prefers_evidence: bool,
    ) -> Contents {
        let selected: HashSet<usize> =
            overview.map_or_else(HashSet::new, |_| numbers.iter().copied().collect());
        let evidence = || {
            let evidence = overview.into_iter().flat_map(Overview::evidence);
            evidence
                .map(|n| n as usize)
                .filter(|n| selected.contains(n))
        };
        let mut included_set = HashSet::new();
        for n in (evidence().filter(|_| prefers_evidence)).chain(numbers.iter().copied()) {
            if included_set.len() == max_messages {
                break;
            }
            included_set.insert(n);
        }
        let charted = overview.into_iter().flat_map(Overview::charted);
        let first = numbers.iter().copied().take(max_rows);
        let listed_set: HashSet<usize> = (first.chain(evidence()))
            .chain(charted.map(|n| n as usize))
            .collect();
        let in_order = |set: &HashSet<usize>| {
            let members = numbers.iter().copied().filter(|n| set.contains(n));
            members.take(set.len()).collect()
        };
        Contents {
            listed: in_order(&listed_set),
            included: in_order(&included_set),
            listed_set,
            included_set,
        }
    }

    pub(super) fn includes(&self, n: usize) -> bool {
        self.included_set.contains(&n)
    }

    /// The HTML id of the exchange's messages, or else of its row.
    pub(super) fn anchor(&self, n: usize) -> Option<String> {
        match self.includes(n) {
            true => Some(format!("x{n}")),
            false => self.listed_set.contains(&n).then(|| html::row_anchor(n)),
        }
    }
}

pub(super) const CHECK_OPTIONS: Options = Options {
    extent: Extent::First(Overview::LINKED_EVIDENCE),
    slow: None,
};

/// The activity of the exchanges with these numbers, and their findings unless `entries` are given.
pub(super) fn overview(
    session: &Session,
    index: &Index,
    numbers: &[usize],
    entries: Option<Vec<Entry>>,
) -> Overview {
    let mut is_selected = vec![false; index.len() + 1];
    for &n in numbers {
        if let Some(slot) = is_selected.get_mut(n) {
            *slot = true;
        }
    }
    let keep = |exchange: &Exchange| is_selected.get(exchange.n as usize) == Some(&true);
    let exchanges = numbers.iter().filter_map(|&n| index.exchange(n));
    Overview::of(session, index, exchanges, &keep, entries, CHECK_OPTIONS)
}
