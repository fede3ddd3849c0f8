//! Keeps the selection in place while the oldest exchanges of a live input are discarded.

use std::sync::Arc;

use super::ExchangeList;

impl ExchangeList {
    /// Number of exchanges that have left the window. They are the first ones.
    pub(in crate::tui) fn n_discarded(&self) -> usize {
        self.query.n_discarded()
    }

    /// Stops listing the first `n` exchanges. Returns whether that changes anything.
    pub(in crate::tui) fn discard(&mut self, n: usize) -> bool {
        if n == self.n_discarded() {
            return false;
        }
        let (selected, row) = (self.selected_exchange(), self.selected_row().cloned());
        self.query.discard(n);
        let position = selected.map_or(0, |idx| self.position_of(idx));
        let shift = self.selected.saturating_sub(position);
        self.rows.drain(..shift.saturating_sub(self.first_row).min(self.rows.len()));
        self.first_row = self.first_row.saturating_sub(shift);
        (self.selected, self.scroll) = (position, self.scroll.saturating_sub(shift));
        self.discarded = selected.filter(|&idx| idx < n && !self.follows).map(|idx| (idx, row));
        true
    }

    /// The listed exchanges; `None` if those are all that were ever indexed.
    pub(in crate::tui) fn listed(&self) -> Option<Arc<Vec<u32>>> {
        let window = || Arc::new((self.n_discarded() as u32..self.total as u32).collect());
        let members = self.members().cloned();
        members.or_else(|| (self.n_discarded() > 0).then(window))
    }
}
