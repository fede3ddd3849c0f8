//! Cells that rows of a list have again and again, kept as they were written first.
//!
//! What comes in is the number of what a cell is about; what goes out is its text, appended. The
//! same number must always mean the same text.

/// Numbers whose text is kept; that of further ones is written anew.
const MAX_KEPT: usize = 1 << 16;

/// Bytes of all texts that are kept: one may name thousands of topics.
const MAX_BYTES: usize = 8 << 20;

/// Texts by the numbers of what they are about.
#[derive(Clone, Debug, Default)]
pub(super) struct Kept {
    /// `None` before it was written.
    texts: Vec<Option<Box<[u8]>>>,
    n_bytes: usize,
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
        if self.kept(number).is_none() {
            return self.new_text(number, write);
        }
        self.kept(number).unwrap_or_default()
    }

    fn kept(&self, number: usize) -> Option<&[u8]> {
        self.texts.get(number)?.as_deref()
    }

    #[cold]
    fn new_text(&mut self, number: usize, write: impl FnOnce(&mut Vec<u8>)) -> &[u8] {
        self.last.clear();
        write(&mut self.last);
        if number < MAX_KEPT && self.n_bytes + self.last.len() <= MAX_BYTES {
            self.n_bytes += self.last.len();
            if self.texts.len() <= number {
                self.texts.resize(number + 1, None);
            }
            if let Some(text) = self.texts.get_mut(number) {
                *text = Some(self.last.as_slice().into());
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
