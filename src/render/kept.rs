//! Cells that rows of a list have again and again, kept as they were written first.
//!
//! What comes in is the number of what a cell is about; what goes out is its text, appended. The
//! same number must always mean the same text.

use std::ops::Range;

/// Numbers whose text is kept; that of further ones is written anew.
const MAX_KEPT: usize = 1 << 16;

/// Bytes of all texts that are kept: one may name thousands of topics.
const MAX_BYTES: usize = 8 << 20;

/// Texts by the numbers of what they are about.
#[derive(Clone, Debug, Default)]
pub(super) struct Kept {
    /// Where the text of a number is; `None` before it was written.
    ranges: Vec<Option<Range<u32>>>,
    texts: Vec<u8>,
    /// The text that was written last.
    last: Vec<u8>,
}

impl Kept {
    /// Appends the text of `number`, which `write` writes the first time.
    pub(super) fn push(
        &mut self,
        out: &mut Vec<u8>,
        number: usize,
        write: impl FnOnce(&mut Vec<u8>),
    ) {
        out.extend_from_slice(self.text(number, write));
    }

    /// The text of `number`, which `write` writes the first time.
    #[inline(always)]
    pub(super) fn text(&mut self, number: usize, write: impl FnOnce(&mut Vec<u8>)) -> &[u8] {
        match self.ranges.get(number) {
            Some(Some(range)) => self
                .texts
                .get(range.start as usize..range.end as usize)
                .unwrap_or_default(),
            _ => self.new_text(number, write),
        }
    }

    #[cold]
    fn new_text(&mut self, number: usize, write: impl FnOnce(&mut Vec<u8>)) -> &[u8] {
        self.last.clear();
        write(&mut self.last);
        let (start, end) = (self.texts.len(), self.texts.len() + self.last.len());
        if number < MAX_KEPT && end <= MAX_BYTES {
            self.texts.extend_from_slice(&self.last);
            if self.ranges.len() <= number {
                self.ranges.resize(number + 1, None);
            }
            if let Some(range) = self.ranges.get_mut(number) {
                *range = Some(start as u32..end as u32);
            }
        }
        &self.last
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_written_once() {
        let mut kept = Kept::default();
        let mut out = Vec::new();
        for number in [3, 0, 3, MAX_KEPT, MAX_KEPT] {
            let n = out.len();
            kept.push(&mut out, number, |out| {
                out.extend_from_slice(format!("{number}:{n} ").as_bytes());
            });
        }
        let text = String::from_utf8(out).unwrap();
        assert_eq!(text, "3:0 0:4 3:0 65536:12 65536:21 ");
    }
}
