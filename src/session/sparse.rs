//! A message with holes, laid out for a look into it.

use std::ops::Range;

use super::gather::MAX_MISSING;

/// What a capture has of a message.
#[derive(Debug)]
pub(super) struct Sparse<'a> {
    /// Captured bytes with their offsets in the message, in order.
    pub(super) runs: Vec<(usize, &'a [u8])>,
    /// Length of the message.
    pub(super) len: usize,
}

impl Sparse<'_> {
    pub(super) fn n_captured(&self) -> usize {
        self.runs.iter().map(|(_, bytes)| bytes.len()).sum()
    }

    /// Shows `look` the message and its holes. It is laid out in `zeros`, which are left as that: a
    /// hole costs no time, however long a size says that it is.
    pub(super) fn show<T>(
        &self,
        zeros: &mut Vec<u8>,
        look: impl FnOnce(&[u8], &[Range<usize>]) -> T,
    ) -> T {
        let len = self.len.min(self.n_captured() + MAX_MISSING);
        if zeros.len() < len {
            *zeros = vec![0; len.next_power_of_two()];
        }
        let frame = zeros.get_mut(..len).unwrap_or_default();
        let (mut holes, mut end) = (Vec::new(), 0);
        for &(at, bytes) in &self.runs {
            if let Some(room) = frame.get_mut(at..at + bytes.len()) {
                room.copy_from_slice(bytes);
                holes.extend((end < at).then_some(end..at));
                end = at + bytes.len();
            }
        }
        holes.extend((end < len).then_some(end..len));
        let seen = look(frame, &holes);
        for &(at, bytes) in &self.runs {
            frame
                .get_mut(at..at + bytes.len())
                .unwrap_or_default()
                .fill(0);
        }
        seen
    }
}
