//! Applies a filter, sort order and limit to the exchanges of a session.

use std::{collections::HashSet, ops::RangeInclusive, thread};

use super::{
    filter::Filter,
    sort::{Sort, SortKeys},
};
use crate::session::{Index, Session};

/// A filter, sort order and limit. The default selects all exchanges in numerical order.
#[derive(Default)]
pub struct Selection {
    pub filter: Option<Filter>,
    pub sort: Option<Sort>,
    /// The maximum number of exchanges, applied after filtering and sorting.
    pub limit: Option<usize>,
}

/// Exchanges filtered between checks of the limit.
const FILTER_BLOCK_LEN: usize = 1 << 16;

impl Selection {
    /// Whether it selects all exchanges in their original order.
    pub fn is_all(&self) -> bool {
        self.filter.is_none() && self.sort.is_none() && self.limit.is_none()
    }

    /// The numbers of the selected exchanges.
    pub fn numbers(&self, session: &Session, index: &Index) -> Vec<usize> {
        self.numbers_among(session, index, &[])
    }

    /// Like [`Selection::numbers`], but restricted to `ranges` (if any) and in their order. An
    /// exchange in several ranges appears once.
    pub fn numbers_among(
        &self,
        session: &Session,
        index: &Index,
        ranges: &[RangeInclusive<usize>],
    ) -> Vec<usize> {
        let limit = self.limit.unwrap_or(usize::MAX);
        let all = [1..=index.len()];
        let ranges = if ranges.is_empty() { &all } else { ranges };
        let mut numbers = Vec::new();
        let mut seen = HashSet::new();
        for range in ranges {
            let mut next = 1.max(*range.start());
            let range_end = index.len().min(*range.end()) + 1;
            while next < range_end && (self.sort.is_some() || numbers.len() < limit) {
                let end = (next + FILTER_BLOCK_LEN).min(range_end);
                let found = self.filtered(session, index, next, end).into_iter();
                numbers.extend(found.filter(|&n| ranges.len() == 1 || seen.insert(n)));
                next = end;
            }
        }
        if let Some(sort) = &self.sort {
            let mut keys = SortKeys::default();
            sort.add(session, index, &numbers, &mut keys);
            numbers = sort.order(keys);
        }
        numbers.truncate(limit);
        numbers
    }

    /// The matching exchanges in `start..end`, filtered in parallel.
    fn filtered(&self, session: &Session, index: &Index, start: usize, end: usize) -> Vec<usize> {
        let Some(filter) = &self.filter else {
            return (start..end).collect();
        };
        let n_threads = thread::available_parallelism().map_or(1, usize::from);
        let step = (end - start).div_ceil(n_threads).max(1024);
        let filter_part = |from: usize| {
            let is_match = |n: &usize| {
                let exchange = index.exchange(*n);
                exchange.is_some_and(|exchange| filter.matches(session, index, &exchange))
            };
            (from..end.min(from + step))
                .filter(is_match)
                .collect::<Vec<_>>()
        };
        let mut all = Vec::new();
        thread::scope(|scope| {
            let parts: Vec<_> = (start..end)
                .step_by(step)
                .map(|from| (from, scope.spawn(move || filter_part(from))))
                .collect();
            for (from, part) in parts {
                // If a worker panicked, redo its part here so that the panic surfaces.
                all.extend(part.join().unwrap_or_else(|_| filter_part(from)));
            }
        });
        all
    }
}
