//! A vector whose entries keep their indexes when others are removed.

/// Entries that were pushed since the last removal are found directly, and older ones by search.
#[derive(Clone, Debug)]
pub(crate) struct SparseVec<T> {
    entries: Vec<T>,
    /// The indexes of the entries that outlasted the last removal.
    old: Vec<u32>,
    /// The index of the first entry after those.
    first_new: usize,
    n_removed: usize,
}

impl<T> Default for SparseVec<T> {
    fn default() -> Self {
        SparseVec { entries: Vec::new(), old: Vec::new(), first_new: 0, n_removed: 0 }
    }
}

impl<T> SparseVec<T> {
    /// The index that the next entry gets.
    pub(crate) fn next_idx(&self) -> usize {
        self.entries.len() + self.n_removed
    }

    pub(crate) fn push(&mut self, entry: T) {
        if self.entries.len() == self.entries.capacity() {
            // Grow by a quarter instead of doubling: there may be many thousands.
            self.entries.reserve_exact(self.entries.len() / 4 + 16);
        }
        self.entries.push(entry);
    }

    /// The remaining entries, in order.
    pub(crate) fn as_slice(&self) -> &[T] {
        &self.entries
    }

    /// Where entry `idx` is in [`SparseVec::as_slice`].
    #[inline(always)]
    pub(crate) fn position(&self, idx: usize) -> Option<usize> {
        if idx >= self.first_new { Some(idx - self.n_removed) } else { self.old_position(idx) }
    }

    #[cold]
    fn old_position(&self, idx: usize) -> Option<usize> {
        self.old.binary_search(&(idx as u32)).ok()
    }

    #[inline(always)]
    pub(crate) fn get(&self, idx: usize) -> Option<&T> {
        self.entries.get(self.position(idx)?)
    }

    #[inline(always)]
    pub(crate) fn get_mut(&mut self, idx: usize) -> Option<&mut T> {
        let position = self.position(idx)?;
        self.entries.get_mut(position)
    }

    /// The indexes of the remaining entries.
    pub(crate) fn indexes(&self) -> impl Iterator<Item = u32> + use<T> {
        let new = self.first_new as u32..self.next_idx() as u32;
        self.old.clone().into_iter().chain(new)
    }

    /// Removes the entries whose indexes are in `removed`, which is sorted.
    pub(crate) fn remove(&mut self, removed: &[u32]) {
        if removed.is_empty() {
            return;
        }
        let is_kept = |idx: &u32| removed.binary_search(idx).is_err();
        let (mut indexes, next_idx) = (self.indexes(), self.next_idx());
        self.old = self.indexes().filter(is_kept).collect();
        self.entries.retain(|_| indexes.next().is_some_and(|idx| is_kept(&idx)));
        (self.first_new, self.n_removed) = (next_idx, next_idx - self.entries.len());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn entries_keep_their_indexes() {
        let mut letters = SparseVec::default();
        "abcd".chars().for_each(|letter| letters.push(letter));
        letters.remove(&[1, 3]);
        "ef".chars().for_each(|letter| letters.push(letter));
        letters.remove(&[0, 4]);
        letters.push('g');
        let found = (0..8).map(|idx| letters.get(idx).unwrap_or(&'-'));
        assert_eq!(String::from_iter(found), "--c--fg-");
        assert_eq!(Vec::from_iter(letters.indexes()), [2, 5, 6]);
    }
}
