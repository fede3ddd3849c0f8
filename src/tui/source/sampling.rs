//! Chooses the rows that size the columns of a list. Formatting every row would slow down a scan.

use unicode_width::UnicodeWidthStr;

/// Beyond the first rows, one in this many is measured.
const STRIDE: usize = 1 << 10;

/// Picks the first rows, a thin sample of the others, and each row that sets a record in one of `N`
/// sizes that are cheap to compute, such as the length of a name.
#[derive(Clone, Debug)]
pub(super) struct Sampler<const N: usize> {
    n_rows: usize,
    largest: [usize; N],
}

impl<const N: usize> Default for Sampler<N> {
    fn default() -> Self {
        Sampler { n_rows: 0, largest: [0; N] }
    }
}

impl<const N: usize> Sampler<N> {
    /// Whether to measure the next row. The first `n_first` rows always are.
    pub(super) fn picks(&mut self, n_first: usize, sizes: [usize; N]) -> bool {
        self.n_rows += 1;
        let mut is_picked = self.n_rows <= n_first || self.n_rows.is_multiple_of(STRIDE);
        for (largest, size) in self.largest.iter_mut().zip(sizes) {
            is_picked |= size > *largest;
            *largest = size.max(*largest);
        }
        is_picked
    }
}

/// The number of decimal digits.
pub(super) fn digits(number: u64) -> usize {
    number.checked_ilog10().unwrap_or(0) as usize + 1
}

/// Replaces `widest` if `text` is wider.
pub(super) fn widen(widest: &mut String, text: &str) {
    if text.width() > widest.width() {
        text.clone_into(widest);
    }
}
