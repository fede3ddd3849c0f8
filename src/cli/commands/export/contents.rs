//! Decides which exchanges a document lists and which it shows in full.

use std::collections::HashSet;

use crate::analysis::check::{Entry, Evidence, Place, Pointer, places};
use crate::analysis::query::Filter;
use crate::analysis::stats::timeline::LagScope;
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
    /// also listed. The evidence of the `preferred` findings is included before other exchanges.
    pub(super) fn new(
        numbers: &[usize],
        overview: Option<&Overview>,
        max_rows: usize,
        max_messages: usize,
        preferred: &[Entry],
    ) -> Contents {
        let entries = overview.map_or_default(|it| it.entries.as_slice());
        let selected: HashSet<usize> = if entries.is_empty() && preferred.is_empty() {
            HashSet::new()
        } else {
            numbers.iter().copied().collect()
        };
        let evidence = |entries| {
            html::listed_exchanges(entries).map(|n| n as usize).filter(|n| selected.contains(n))
        };
        let mut included_set = HashSet::new();
        for n in evidence(preferred).chain(numbers.iter().copied()) {
            if included_set.len() == max_messages {
                break;
            }
            included_set.insert(n);
        }
        let charted = overview.into_iter().flat_map(Overview::charted);
        let first = numbers.iter().copied().take(max_rows);
        let listed_set: HashSet<usize> =
            first.chain(evidence(entries)).chain(charted.map(|n| n as usize)).collect();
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
        if self.includes(n) {
            Some(format!("x{n}"))
        } else {
            self.listed_set.contains(&n).then(|| html::row_anchor(n))
        }
    }
}

/// The activity of the exchanges with these numbers, and their findings unless `entries` are given.
pub(super) fn overview(
    session: &Session,
    index: &Index,
    numbers: &[usize],
    filter: Option<&Filter>,
    entries: Option<Vec<Entry>>,
    lag_scope: LagScope,
) -> Overview {
    let mut is_selected = vec![false; index.len() + 1];
    for &n in numbers {
        if let Some(slot) = is_selected.get_mut(n) {
            *slot = true;
        }
    }
    let keep = |exchange: &Exchange| is_selected.get(exchange.n as usize) == Some(&true);
    let exchanges = numbers.iter().filter_map(|&n| index.exchange(n));
    let focus = filter.map_or_default(|filter| filter.focus(session, index));
    Overview::of(session, index, exchanges, &keep, &focus, entries, lag_scope)
}

/// The places of the listed evidence that is a TCP segment.
pub(super) fn segments<'e>(
    session: &Session,
    index: &Index,
    entries: &'e [Entry],
) -> Vec<(&'e Evidence, Place)> {
    let listed = entries.iter().flat_map(html::listed_evidence);
    let pieces = Vec::from_iter(listed.filter(|it| matches!(it.pointer, Pointer::Segment(_))));
    let places = places(session, index, &pieces);
    let pairs = pieces.into_iter().zip(places);
    pairs.filter_map(|(piece, place)| Some((piece, place?))).collect()
}
