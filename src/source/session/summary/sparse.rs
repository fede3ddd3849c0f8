//! A partly captured message, laid out with zeros in its gaps for summarising.

use std::ops::Range;

use crate::source::session::index::MAX_UNCAPTURED_BYTES;

/// The captured parts of a message.
#[derive(Debug)]
pub(crate) struct SparseMessage<'a> {
    /// Captured bytes with their offsets in the message, in order.
    pub(crate) runs: Vec<(usize, &'a [u8])>,
    /// Length of the message.
    pub(crate) len: usize,
    /// Whether bytes were lost. Otherwise the connection or the capture ended in the message.
    pub(crate) has_gap: bool,
}

impl SparseMessage<'_> {
    pub(super) fn n_captured(&self) -> usize {
        self.runs.iter().map(|(_, bytes)| bytes.len()).sum()
    }

    /// Calls `inspect` with the message and its gaps. The message is laid out in `zeros`, which is
    /// zeroed again afterwards, so a gap costs no time however large the size prefix claims it is.
    pub(super) fn with_frame<T>(
        &self,
        zeros: &mut Vec<u8>,
        inspect: impl FnOnce(&[u8], &[Range<usize>]) -> T,
    ) -> T {
        let len = self.len.min(self.n_captured() + MAX_UNCAPTURED_BYTES);
        if zeros.len() < len {
            *zeros = vec![0; len.next_power_of_two()];
        }
        let frame = zeros.get_mut(..len).unwrap_or_default();
        let (mut gaps, mut end) = (Vec::new(), 0);
        for &(at, bytes) in &self.runs {
            if let Some(target) = frame.get_mut(at..at + bytes.len()) {
                target.copy_from_slice(bytes);
                gaps.extend((end < at).then_some(end..at));
                end = at + bytes.len();
            }
        }
        gaps.extend((end < len).then_some(end..len));
        let result = inspect(frame, &gaps);
        for &(at, bytes) in &self.runs {
            frame.get_mut(at..at + bytes.len()).unwrap_or_default().fill(0);
        }
        result
    }
}
