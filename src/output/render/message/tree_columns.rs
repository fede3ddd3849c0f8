//! Lays out the rows of an object tree in columns, for text output.
//!
//! Invariants: a fitted row is one line with a name, a value and a range, and a greater width never
//! has fewer columns. Space is taken from the meaning, the type, the indentation and the values, in
//! that order: printed text has no other way to show a whole value.

use std::borrow::Cow;

use unicode_width::UnicodeWidthStr;

use crate::analysis::model::NodeText;
use crate::message::tree::NodeId;
use crate::output::render::text::cut_to_width;

/// Spaces between columns.
pub(super) const GAP: usize = 2;

/// The widest value that other rows are padded to. Without truncation, a value can be megabytes
/// long.
const MAX_ALIGNED_VALUE_WIDTH: usize = 160;

/// Less of a meaning than this says nothing.
const MIN_MEANING_WIDTH: usize = 20;

/// A name is shortened before its value gets less than this.
const MIN_VALUE_WIDTH: usize = 12;

/// The indentation is shortened before a name gets less than this.
const MIN_NAME_WIDTH: usize = 14;

/// The width of one level of a branch, in full and compact form.
const LEVEL_WIDTH: usize = 4;
const COMPACT_LEVEL_WIDTH: usize = 2;

/// One node of the tree.
pub(super) struct TreeRow {
    /// The tree-drawing prefix, in ASCII.
    pub(super) branch: String,
    pub(super) columns: NodeText,
    /// The bytes at the end of the value, such as ` (int16 len=7)`, that are dropped first.
    pub(super) length_note_len: usize,
    pub(super) id: NodeId,
}

/// The text of a row. Each cell is paired with the width to pad it to; 0 omits the column.
pub(super) struct Cells<'r> {
    pub(super) branch: Cow<'r, str>,
    pub(super) name: (Cow<'r, str>, usize),
    pub(super) ty: (&'r str, usize),
    pub(super) value: (String, usize),
    pub(super) range: (&'r str, usize),
    pub(super) meaning: Cow<'r, str>,
}

/// The widths of the columns.
#[derive(Clone, Copy)]
pub(super) struct Widths {
    name: usize,
    /// `None` if the column is dropped.
    ty: Option<usize>,
    value: usize,
    range: usize,
    is_compact: bool,
    /// The width for the meaning; 0 if it is dropped.
    meaning: usize,
    /// The width for the other columns.
    limit: Option<usize>,
}

impl Widths {
    /// The roomiest layout of `rows` that fits in `limit` columns.
    pub(super) fn measure(rows: &[TreeRow], limit: Option<usize>) -> Widths {
        let widest = |width: &dyn Fn(&TreeRow) -> usize| rows.iter().map(width).max().unwrap_or(0);
        let value = |has_type| {
            widest(&|row| value_text(row, has_type).width()).min(MAX_ALIGNED_VALUE_WIDTH)
        };
        let mut widths = Widths {
            name: widest(&|row| row.branch.len() + row.columns.name.width()),
            ty: Some(widest(&|row| row.columns.ty.width())),
            value: value(true),
            range: widest(&|row| row.columns.range.len()),
            is_compact: false,
            meaning: usize::MAX,
            limit,
        };
        let Some(limit) = limit else {
            return widths;
        };
        if widths.overflows() {
            (widths.ty, widths.value) = (None, value(false));
        }
        if widths.overflows() {
            widths.is_compact = true;
            widths.name = widest(&|row| compact(&row.branch).len() + row.columns.name.width());
        }
        let spare = limit.saturating_sub(widths.total());
        let has_meaning = widths.ty.is_some()
            && spare >= GAP + MIN_MEANING_WIDTH
            && rows.iter().any(|row| !row.columns.meaning.is_empty());
        widths.meaning = usize::from(has_meaning) * spare.saturating_sub(GAP);
        widths
    }

    fn overflows(self) -> bool {
        self.limit.is_some_and(|limit| self.total() > limit)
    }

    /// The width of all columns but the meaning.
    fn total(self) -> usize {
        let optional = [self.ty.unwrap_or(0), self.value].into_iter();
        let optional = optional.filter(|&width| width > 0).map(|width| width + GAP);
        self.name + GAP + optional.sum::<usize>() + self.range
    }

    pub(super) fn cells(self, row: &TreeRow) -> Cells<'_> {
        let branch = match self.is_compact {
            true => Cow::Owned(compact(&row.branch)),
            false => Cow::Borrowed(row.branch.as_str()),
        };
        let text = &row.columns;
        let mut cells = Cells {
            name: (text.name.as_str().into(), self.name.saturating_sub(branch.len())),
            branch,
            ty: self.ty.map_or(("", 0), |width| (text.ty.as_ref(), width)),
            value: (value_text(row, self.ty.is_some()), self.value),
            range: (&text.range, self.range),
            meaning: text.meaning.as_str().into(),
        };
        let Some(limit) = self.limit else {
            return cells;
        };
        cells.meaning = match self.meaning {
            0 => "".into(),
            width => cut_to_width(&text.meaning, width).into(),
        };
        match self.overflows() {
            true => cells.squeeze(
                limit.saturating_sub(self.range + 2 * GAP),
                self.name,
                row.length_note_len,
            ),
            false => cells.value.0 = cut_to_width(&cells.value.0, self.value),
        }
        cells
    }
}

impl Cells<'_> {
    /// Fits the branch, name and value into `room` columns. The value starts at `aligned` unless it
    /// needs the space before that.
    fn squeeze(&mut self, room: usize, aligned: usize, length_note_len: usize) {
        // The same limit for every row, so that a deeper row never starts further left.
        let for_branch = room.saturating_sub(MIN_VALUE_WIDTH + MIN_NAME_WIDTH).max(room / 5);
        let excess = self.branch.len().saturating_sub(for_branch);
        self.branch.to_mut().drain(..excess);
        let for_name = room.saturating_sub(self.value.0.width().min(MIN_VALUE_WIDTH));
        let name = cut_to_width(&self.name.0, for_name.saturating_sub(self.branch.len()));
        let aligned = aligned.min(room.saturating_sub(MIN_VALUE_WIDTH));
        let used = self.branch.len() + name.width();
        let value = &mut self.value.0;
        if value.width() > room - aligned {
            value.truncate(value.len().saturating_sub(length_note_len));
        }
        let value = cut_to_width(value, room.saturating_sub(used));
        let start = aligned.min(room.saturating_sub(value.width()));
        let start = start.max(used);
        self.name = (name.into(), start - self.branch.len());
        self.value = (value, room.saturating_sub(start));
    }
}

/// Narrows each level of a branch.
fn compact(branch: &str) -> String {
    let kept = branch.char_indices();
    let kept = kept.filter(|(at, _)| at % LEVEL_WIDTH < COMPACT_LEVEL_WIDTH);
    kept.map(|(_, c)| c).collect()
}

/// Without a type column, a node that has no value shows its type, which has a message's version.
fn value_text(row: &TreeRow, has_type_column: bool) -> String {
    match &row.columns.value {
        Some(value) => format!("= {value}"),
        None if has_type_column => String::new(),
        None => row.columns.ty.to_string(),
    }
}
