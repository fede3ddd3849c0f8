//! A set of packet numbers.

use foldhash::HashMap;

/// Each entry has a bit for each of 64 consecutive numbers, so that a pass over the capture rarely
/// misses the cache. The numbers of live input can start anywhere.
#[derive(Default)]
pub(super) struct PacketSet(HashMap<u64, u64>);

impl PacketSet {
    /// Returns whether the number is new.
    pub(super) fn insert(&mut self, number: u64) -> bool {
        let (word, bit) = (self.0.entry(number / 64).or_default(), 1 << (number % 64));
        let is_new = *word & bit == 0;
        *word |= bit;
        is_new
    }

    pub(super) fn contains(&self, number: u64) -> bool {
        self.0.get(&(number / 64)).is_some_and(|word| word >> (number % 64) & 1 == 1)
    }

    pub(super) fn len(&self) -> u64 {
        self.0.values().map(|word| u64::from(word.count_ones())).sum()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}
