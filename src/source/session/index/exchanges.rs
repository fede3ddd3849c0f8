//! Iterates over the exchanges of the index.
//!
//! Most passes read a few fields of each exchange. The iterator is inlined into them, so that the
//! compiler unpacks only those fields.

use super::{Exchange, Index};

impl Index {
    /// All exchanges.
    pub fn exchanges(&self) -> impl DoubleEndedIterator<Item = Exchange> {
        self.numbered(self.n_discarded + 1..self.rows.len() + 1)
    }

    /// All exchanges in chronological order, keeping the order within each connection. This can
    /// differ from their numbering, because messages that follow a lost segment are numbered late.
    pub fn exchanges_by_time(&self) -> impl Iterator<Item = Exchange> {
        let mut latest = vec![i64::MIN; self.connections().len()];
        let timed = (self.n_discarded..self.rows.len()).filter_map(|idx| {
            let row = self.rows.get(idx)?;
            let time = latest.get_mut(self.connection_position(row.connection + 1)?)?;
            *time = row.time().max(*time);
            Some((*time, idx + 1))
        });
        let mut order: Vec<(i64, usize)> = timed.collect();
        // Most rows are in order already, which only the stable sort exploits.
        order.sort();
        self.numbered(order.into_iter().map(|(_, n)| n))
    }

    /// The exchanges with these numbers, except those that the index does not have.
    pub(crate) fn numbered<N>(&self, numbers: N) -> Exchanges<'_, N> {
        Exchanges { index: self, numbers }
    }
}

/// See [`Index::numbered`].
#[derive(Clone)]
pub(crate) struct Exchanges<'a, N> {
    index: &'a Index,
    numbers: N,
}

impl<N: Iterator<Item = usize>> Iterator for Exchanges<'_, N> {
    type Item = Exchange;

    #[inline(always)]
    fn next(&mut self) -> Option<Exchange> {
        loop {
            if let exchange @ Some(_) = self.index.exchange_inlined(self.numbers.next()?) {
                return exchange;
            }
        }
    }
}

impl<N: DoubleEndedIterator<Item = usize>> DoubleEndedIterator for Exchanges<'_, N> {
    fn next_back(&mut self) -> Option<Exchange> {
        self.numbers.by_ref().rev().find_map(|n| self.index.exchange(n))
    }
}
