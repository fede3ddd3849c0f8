//! A run of unread words, and where it lies among the cells of its line and the rows around it.

use super::{RADIXES, style::number, words::Word};

/// The words of one line.
pub(super) type Line<'a, 't> = &'a [Word<'t>];

/// The nearest rows of the part above and below a line.
#[derive(Clone, Copy)]
pub(super) struct Neighbours<'a, 't> {
    pub above: Option<Line<'a, 't>>,
    pub below: Option<Line<'a, 't>>,
}

impl<'a, 't> Neighbours<'a, 't> {
    pub(super) fn rows(self) -> impl Iterator<Item = Line<'a, 't>> {
        self.above.into_iter().chain(self.below)
    }

    pub(super) fn is_inside(self) -> bool {
        self.above.is_some() && self.below.is_some()
    }
}

/// Successive unread words that could be bytes, and the rest of their line.
pub(super) struct Run<'a, 't> {
    pub before: &'a [Word<'t>],
    pub first: &'a Word<'t>,
    pub words: &'a [Word<'t>],
    pub after: &'a [Word<'t>],
}

impl<'t> Run<'_, 't> {
    pub(super) fn line(&self) -> impl DoubleEndedIterator<Item = &Word<'t>> {
        self.before.iter().chain(self.words).chain(self.after)
    }

    /// The number of bytes that were read before the line.
    pub(super) fn line_start(&self) -> usize {
        self.before.first().unwrap_or(self.first).bytes.start
    }

    pub(super) fn previous(&self) -> Option<&Word<'t>> {
        self.before.last()
    }

    pub(super) fn next(&self) -> Option<&Word<'t>> {
        self.after.first()
    }

    pub(super) fn ends_cell(&self) -> bool {
        self.next().is_none_or(|next| next.starts_cell)
    }

    /// Whether only bytes share its cell.
    pub(super) fn fills_cell(&self) -> bool {
        (self.first.starts_cell || self.previous().is_some_and(Word::is_read))
            && (self.ends_cell() || self.next().is_some_and(Word::is_read))
    }

    pub(super) fn touches_bytes(&self) -> bool {
        self.previous().into_iter().chain(self.next()).any(Word::is_read)
    }

    /// Whether it starts in the column or in the cell in which the bytes of `row` start.
    pub(super) fn is_below_bytes_of(&self, row: Line<'_, '_>) -> bool {
        let n_cells = |words: &[Word<'_>]| words.iter().filter(|word| word.starts_cell).count();
        let Some(idx) = row.iter().position(Word::is_read) else {
            return false;
        };
        let is_aligned = row.get(idx).is_some_and(|it| it.place.column == self.first.place.column);
        let (left, right) = row.split_at(idx + 1);
        let is_in_same_cell = self.first.starts_cell
            && n_cells(left) == n_cells(self.before) + 1
            && n_unread_cells(right) == n_unread_cells(self.after);
        is_aligned || is_in_same_cell
    }
}

fn n_unread_cells(words: &[Word<'_>]) -> usize {
    words.iter().filter(|word| word.starts_cell && !word.is_read()).count()
}

/// Whether `run` is one number that counts the bytes since, or until, that of a neighbouring row.
pub(super) fn continues_offsets(run: &Run<'_, '_>, around: Neighbours<'_, '_>) -> bool {
    let counts = |row: Line<'_, '_>, radix| {
        let n_bytes = run.line_start() as i128 - row.first()?.bytes.start as i128;
        let other = row.get(run.before.len()).filter(|other| !other.is_read())?;
        let expected = number(other.text, radix)?.checked_add(n_bytes);
        Some(expected.is_some() && number(run.first.text, radix) == expected && n_bytes != 0)
    };
    run.words.len() == 1
        && around.rows().any(|row| RADIXES.into_iter().any(|it| counts(row, it) == Some(true)))
}
