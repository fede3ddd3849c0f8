//! Reads the bytes of one hex grid. Those that are masked, were not captured or have no row are gaps.

use super::{
    heading::PrintedTree,
    line::{Line, Word, offset},
};
use crate::text::hextext::{
    confidence,
    findings::{RawError, RawPart},
    lex::bytes::hex_pair,
};

const BYTES_PER_ROW: u64 = 16;

/// The most lines between two rows, such as a remark or what a mail has wrapped.
const MAX_OTHER_LINES: usize = 3;

const RULER_START: [&str; 4] = ["0", "1", "2", "3"];

/// The bytes of a grid.
pub(super) struct Grid {
    /// The offset of its first word.
    pub at: usize,
    part: RawPart,
    /// The number of its bytes, with those in gaps.
    size: u64,
    /// The offset of its last word.
    last_at: usize,
    /// Whether its last row has no ASCII column, and so may be cut or wrapped.
    is_row_open: bool,
}

/// The index of the first word of the ruler, if `line` ends with one. A narrow terminal wraps it.
fn ruler_start(line: &Line<'_>) -> Option<usize> {
    let start = line.position(&RULER_START)?;
    let mut columns = line.words().skip(start).zip(b"0123456789ABCDEF-");
    columns.all(|((_, word), digit)| word == [*digit]).then_some(start)
}

/// The index of the offset, if `line` is a first row with its ASCII column.
fn first_row_start(line: &Line<'_>) -> Option<usize> {
    let start = line.position(&["0000"])?;
    let mut later = line.words().skip(start + 1).skip_while(|&(_, word)| Cell::of(word).is_some());
    later.next().is_some_and(|(_, word)| word.starts_with(b"|")).then_some(start)
}

/// Whether `line` is the ruler or the first row of a grid.
pub(super) fn may_start(line: &Line<'_>) -> bool {
    ruler_start(line).or_else(|| first_row_start(line)).is_some()
}

enum Cell {
    Byte(u8),
    Absent,
}

impl Cell {
    fn of(word: &[u8]) -> Option<Cell> {
        match word {
            b"**" | b"--" => Some(Cell::Absent),
            &[high, low] if word.iter().all(u8::is_ascii_hexdigit) => {
                Some(Cell::Byte(hex_pair(&[high, low])))
            }
            _ => None,
        }
    }
}

impl Grid {
    /// The grid that `lines` start with, and its number of lines. It needs its ruler, unless it
    /// `follows_tree`.
    ///
    /// # Errors
    /// A row after the first has been damaged.
    pub(super) fn read(
        lines: &[Line<'_>],
        follows_tree: bool,
    ) -> Result<Option<(Grid, usize)>, RawError> {
        let Some(first) = lines.first() else { return Ok(None) };
        let (n_prefix_words, n_rulers) = match ruler_start(first) {
            Some(start) => (start, 1),
            None => match first_row_start(first) {
                Some(start) if follows_tree => (start, 0),
                _ => return Ok(None),
            },
        };
        let at = first.start();
        let mut grid =
            Grid { at, part: RawPart::default(), size: 0, last_at: at, is_row_open: false };
        let (mut n_lines, mut n_other_lines) = (0, 0);
        for (idx, line) in lines.iter().enumerate().skip(n_rulers) {
            let words = Vec::from_iter(line.words().skip(n_prefix_words));
            let ends_cells = |(_, word): &Word<'_>| {
                Cell::of(word).is_none() && !word.first().is_some_and(u8::is_ascii_alphanumeric)
            };
            let cells = words.split(ends_cells).next().unwrap_or_default();
            // Blank lines, and what a narrow terminal has wrapped of the ruler or the ASCII column.
            if cells.iter().all(|(_, word)| word.len() == 1 && n_lines == 0)
                && words.get(cells.len()).is_none_or(|(_, word)| word.starts_with(b"|"))
            {
                grid.is_row_open &= words.is_empty();
                continue;
            }
            let continues_row = grid.is_row_open && idx == n_lines && grid.has_room_for(cells);
            match if continues_row { grid.push_cells(cells) } else { grid.push_row(cells) } {
                Ok(true) => (n_lines, n_other_lines) = (idx + 1, 0),
                Err(error) if n_lines > 0 => return Err(error),
                Ok(false) | Err(_) => {
                    n_other_lines += 1;
                    let is_past_end = line.is_legend() || may_start(line);
                    if n_lines == 0 || is_past_end || n_other_lines > MAX_OTHER_LINES {
                        break;
                    }
                    continue;
                }
            }
            grid.is_row_open = cells.len() == words.len();
        }
        Ok((n_lines > 0).then_some((grid, n_lines)))
    }

    /// The number of its bytes, with those in gaps.
    pub(super) fn size(&self) -> u64 {
        self.size
    }

    /// Whether it may have been printed below `tree`, and then cut or edited. A whole frame of another
    /// size is another message.
    pub(super) fn may_belong_to(&self, tree: &PrintedTree) -> bool {
        let prefix = self.part.bytes.first_chunk().map(|&it| u64::from(u32::from_be_bytes(it)));
        tree.size.is_none_or(|size| size == self.size)
            || prefix.is_none_or(|it| it + 4 != self.size)
    }

    /// The bytes with the type that `tree` states. They end with a gap if the tree has more, unless a
    /// short row shows that they end there.
    pub(super) fn into_part(mut self, tree: Option<PrintedTree>) -> RawPart {
        if let Some(tree) = tree {
            if self.is_row_open || self.size.is_multiple_of(BYTES_PER_ROW) {
                self.skip_to(tree.size.unwrap_or(0), self.last_at);
            }
            self.part.heading = Some(tree.heading);
        }
        self.part
    }

    /// Whether `words` are cells that complete no more than the current row.
    fn has_room_for(&self, words: &[Word<'_>]) -> bool {
        let n_in_row = self.size % BYTES_PER_ROW;
        n_in_row > 0
            && !words.is_empty()
            && n_in_row + words.len() as u64 <= BYTES_PER_ROW
            && words.iter().all(|(_, word)| Cell::of(word).is_some())
    }

    /// Returns false if `words` are not a further row.
    fn push_row(&mut self, words: &[Word<'_>]) -> Result<bool, RawError> {
        let [(at, label), cells @ ..] = words else { return Ok(false) };
        let is_further = |start: &u64| *start >= self.size && start.is_multiple_of(BYTES_PER_ROW);
        let Some(start) = offset(label).filter(is_further) else { return Ok(false) };
        match cells {
            // `4096 bytes were not captured`
            [(_, count), (_, b"bytes"), ..] => {
                let count = str::from_utf8(count).ok().and_then(|it| it.parse::<u32>().ok());
                self.skip_to(start + u64::from(count.unwrap_or(0)), *at);
                Ok(true)
            }
            [(_, first), ..] if Cell::of(first).is_some() => {
                self.skip_to(start, *at);
                self.push_cells(cells)
            }
            _ => Ok(false),
        }
    }

    fn push_cells(&mut self, words: &[Word<'_>]) -> Result<bool, RawError> {
        for (n_before, &(at, word)) in (0..).zip(words) {
            match Cell::of(word) {
                Some(Cell::Byte(byte)) if n_before < BYTES_PER_ROW => {
                    self.part.push(byte, at);
                    self.size += 1;
                }
                Some(Cell::Absent) if n_before < BYTES_PER_ROW => self.skip_to(self.size + 1, at),
                _ => {
                    return Err(RawError {
                        at,
                        confidence: confidence::OWN_TEXT,
                        found: format!(
                            "`{}`",
                            String::from_utf8_lossy(word).chars().take(20).collect::<String>()
                        ),
                        expected: "at most 16 bytes of two hex digits in a row of the grid"
                            .to_owned(),
                    });
                }
            }
            self.last_at = at;
        }
        Ok(true)
    }

    /// Makes the bytes before offset `end` a gap, which the text has at `at`.
    fn skip_to(&mut self, end: u64, at: usize) {
        let n_missing = end.saturating_sub(self.size);
        self.size += n_missing;
        match self.part.gaps.last_mut() {
            Some((idx, Some(len), _)) if *idx == self.part.bytes.len() => *len += n_missing,
            _ if n_missing > 0 => self.part.push_gap(Some(n_missing), at),
            _ => {}
        }
    }
}
