//! Applies a filter, sort order and limit to the exchanges of a session.

use std::{
    collections::HashSet,
    num::NonZero,
    ops::{Range, RangeInclusive},
    panic,
    sync::atomic::{AtomicUsize, Ordering},
    thread,
};

use super::{
    filter::Filter,
    sort::{Sort, SortKeys},
};
use crate::source::session::{Exchange, Index, Session};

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

/// Exchanges that a thread claims at a time. Threads then read neighbouring parts of the capture.
const CHUNK_LEN: usize = 256;

impl Selection {
    /// Whether the selection has all exchanges in their original order.
    pub fn is_all(&self) -> bool {
        self.filter.is_none() && self.sort.is_none() && self.limit.is_none()
    }

    /// The numbers of the selected exchanges.
    pub fn numbers(&self, session: &Session, index: &Index) -> Vec<usize> {
        self.numbers_among(session, index, &[])
    }

    /// The numbers of the selected exchanges, restricted to `ranges` (if any) and in their order.
    /// An exchange in several ranges appears once.
    pub fn numbers_among(
        &self,
        session: &Session,
        index: &Index,
        ranges: &[RangeInclusive<usize>],
    ) -> Vec<usize> {
        let limit = self.limit.unwrap_or(usize::MAX);
        let all = 1..=index.len();
        let ranges = if ranges.is_empty() { std::slice::from_ref(&all) } else { ranges };
        let mut numbers = Vec::new();
        let mut seen = HashSet::new();
        for range in ranges {
            let mut next = 1.max(*range.start());
            let range_end = index.len().min(*range.end()) + 1;
            while next < range_end && (self.sort.is_some() || numbers.len() < limit) {
                let end = (next + FILTER_BLOCK_LEN).min(range_end);
                let found = match &self.filter {
                    Some(filter) => matching(filter, session, index, next..end),
                    None => (next..end).collect(),
                };
                let found = found.into_iter();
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
}

/// The result of a filter for every exchange, for callers that make several passes.
pub(crate) struct Matches(Option<Vec<bool>>);

impl Matches {
    /// Evaluates `filter` on all cores. Without a filter, every exchange matches.
    pub(crate) fn new(filter: Option<&Filter>, session: &Session, index: &Index) -> Matches {
        Matches(filter.map(|filter| {
            let mut by_number = vec![false; index.len() + 1];
            for n in matching(filter, session, index, 1..index.len() + 1) {
                if let Some(is_match) = by_number.get_mut(n) {
                    *is_match = true;
                }
            }
            by_number
        }))
    }

    pub(crate) fn contains(&self, exchange: &Exchange) -> bool {
        let by_number = self.0.as_ref();
        by_number.is_none_or(|by_number| by_number.get(exchange.n as usize) == Some(&true))
    }
}

/// The matching exchanges among `numbers` in ascending order, filtered in parallel.
fn matching(
    filter: &Filter,
    session: &Session,
    index: &Index,
    numbers: Range<usize>,
) -> Vec<usize> {
    let next = AtomicUsize::new(numbers.start);
    let is_match = |n: &usize| {
        let exchange = index.exchange(*n);
        exchange.is_some_and(|exchange| filter.matches(session, index, &exchange))
    };
    let work = || -> Vec<usize> {
        std::iter::repeat_with(|| next.fetch_add(CHUNK_LEN, Ordering::Relaxed))
            .take_while(|&from| from < numbers.end)
            .flat_map(|from| from..numbers.end.min(from + CHUNK_LEN))
            .filter(is_match)
            .collect()
    };
    let n_threads = thread::available_parallelism().map_or(1, NonZero::get);
    let n_threads = n_threads.min(numbers.len().div_ceil(CHUNK_LEN));
    thread::scope(|scope| {
        let spawn = |_| thread::Builder::new().spawn_scoped(scope, work).ok();
        let workers: Vec<_> = (1..n_threads).map_while(spawn).collect();
        let mut found = work();
        for worker in workers {
            let part = worker.join();
            found.extend(part.unwrap_or_else(|payload| panic::resume_unwind(payload)));
        }
        // Each thread's matches are already in order, so the stable sort only has to merge them.
        found.sort();
        found
    })
}
