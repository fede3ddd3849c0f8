//! Chooses how wide the labels in a column are, and how wide a column of long names should be.

use crate::protocol::event::{Piece, Text};
use std::collections::BTreeSet;

use unicode_width::UnicodeWidthStr;

use super::{AMPLE_NAME_WIDTH, SHORT_INFERRED_MARK};

/// Nearly all labels of this width have whole words.
pub(super) const LEGIBLE_LABEL_WIDTH: usize = 20;

/// A column's labels are not narrower than this to let a sentence fit.
const NARROW_LABEL_WIDTH: usize = 16;

/// As in `-137 …`.
const SUFFIX_WIDTH: usize = 6;

/// A wider column of names needs more than its minimum width for them to be recognised.
const MAX_SHORT_NAME_WIDTH: usize = 28;

/// The cells of a line that the columns which identify a row leave to its figures.
const FIGURES_WIDTH: usize = 32;

/// In `info`, the cells that a label leaves for the shortest facts, as in `-16: 2 rec`, and the
/// narrowest label that is of any use.
const FACT_WIDTH: usize = 10;
pub(super) const MIN_INFO_LABEL_WIDTH: usize = 10;

/// The space for the cells of one column.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CellRoom {
    pub(crate) width: usize,
    /// `None` if each cell has the longest names that fit.
    pub(super) label_width: Option<usize>,
}

impl CellRoom {
    /// For text that is not part of a column.
    pub(crate) fn new(width: usize) -> CellRoom {
        CellRoom { width, label_width: None }
    }

    /// For `info`, whose cells cannot be measured in advance.
    pub(crate) fn for_info(width: usize) -> CellRoom {
        let label_width =
            width.saturating_sub(FACT_WIDTH).clamp(MIN_INFO_LABEL_WIDTH, AMPLE_NAME_WIDTH);
        CellRoom { width, label_width: Some(label_width.max(width / 2)) }
    }
}

/// The widths of the cells that a column has been seen to have.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ColumnContent {
    pub(crate) widest: usize,
    /// The width for rows that have yet to arrive, which the column gets before others grow; 0 if there
    /// are none.
    pub(crate) reserved: usize,
    /// Those of the cells that have names.
    shapes: BTreeSet<Shape>,
    has_names: bool,
    has_hosts: bool,
}

impl ColumnContent {
    /// A column that is at least `widest` cells wide, such as for its heading.
    pub(crate) fn of_width(widest: usize) -> ColumnContent {
        ColumnContent { widest, ..ColumnContent::default() }
    }

    pub(crate) fn add(&mut self, text: &Text) {
        self.widen(text);
        let shape = Shape::of(text);
        self.shapes.extend((!shape.names.is_empty()).then_some(shape));
    }

    /// Makes room for `text`, without letting it decide how wide the labels are.
    pub(crate) fn widen(&mut self, text: &Text) {
        self.widest = self.widest.max(text.width());
        for (piece, _) in text.pieces() {
            self.has_names |= piece.is_name() || piece == Piece::Value;
            self.has_hosts |= matches!(piece, Piece::Host(_));
        }
    }

    pub(crate) fn has_long_names(&self) -> bool {
        self.has_hosts || self.has_names && self.widest > MAX_SHORT_NAME_WIDTH
    }

    /// The cells of a line of `available` that long names get before other columns grow; 0 if the
    /// column has none. They get more if it is one of `n_keys` such columns that identify a row.
    pub(crate) fn name_width(&self, available: usize, n_keys: usize) -> usize {
        let width = match n_keys {
            _ if !self.has_long_names() => 0,
            0 => (available / 6).clamp(NARROW_LABEL_WIDTH, AMPLE_NAME_WIDTH),
            _ => (available.saturating_sub(FIGURES_WIDTH) / (2 + n_keys)).max(LEGIBLE_LABEL_WIDTH),
        };
        width.min(self.widest)
    }

    /// The room in a column of `width`. Its labels are as wide as its most crowded cell allows.
    pub(crate) fn room(&self, width: usize) -> CellRoom {
        let allowed = self.shapes.iter().filter_map(|shape| {
            // A list of names loses its end, rather than making each name shorter.
            let beside_first = shape.beside_first();
            let label_width = if beside_first <= width / 3 {
                width - beside_first
            } else {
                shape.label_width(width, NARROW_LABEL_WIDTH)
            };
            let is_legible = label_width >= NARROW_LABEL_WIDTH.min(width / 2);
            let is_shortened = shape.names.iter().any(|&name| name > label_width);
            is_legible.then_some(if is_shortened { label_width } else { width })
        });
        CellRoom { width, label_width: allowed.min().filter(|_| self.widest > width) }
    }
}

/// The widths of the pieces of a text. The width of a label depends on the other names, so the width
/// that it may have counts instead.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Shape {
    /// All that is not a name, and the parts of that before the first name and before the second.
    words: usize,
    lead: usize,
    before_second: usize,
    names: Vec<usize>,
}

impl Shape {
    pub(super) fn of(text: &Text) -> Shape {
        let mut shape = Shape::default();
        for (piece, part) in text.pieces() {
            match piece {
                Piece::Words | Piece::Data => shape.words += part.width(),
                Piece::SharedId(host) => shape.names.push(part.width() + usize::from(host)),
                Piece::Host(_) => {}
                Piece::InferredMark => shape.words += SHORT_INFERRED_MARK.len(),
                Piece::Name | Piece::InferredName | Piece::Value => shape.names.push(part.width()),
            }
            if shape.names.is_empty() {
                shape.lead = shape.words;
            }
            if shape.names.len() < 2 {
                shape.before_second = shape.words;
            }
        }
        shape
    }

    /// The words that stay with the first name. Those of a list are at least `,…`.
    pub(super) fn beside_first(&self) -> usize {
        self.before_second.max(if self.names.len() > 1 { 2 } else { 0 })
    }

    pub(super) fn width(&self, label_width: usize) -> usize {
        self.words + self.names.iter().map(|&name| name.min(label_width)).sum::<usize>()
    }

    /// The widest labels, of at least `min` cells, with which the text fits into `width`.
    pub(super) fn fitting(&self, width: usize, min: usize) -> Option<usize> {
        let widest = self.names.iter().copied().fold(min, usize::max);
        (min..=widest).take_while(|&label_width| self.width(label_width) <= width).last()
    }

    /// Like [`Self::fitting`]. If the text must be cut, the first name stays legible, and leaves a
    /// third of its room to what follows, or at least enough for a partition.
    pub(super) fn label_width(&self, width: usize, min: usize) -> usize {
        self.fitting(width, min).unwrap_or_else(|| {
            let beside_words = width.saturating_sub(self.words);
            let room = width.saturating_sub(self.lead);
            let own = room.saturating_sub(SUFFIX_WIDTH.max(room.div_ceil(3)));
            beside_words.max(own).clamp(2, LEGIBLE_LABEL_WIDTH)
        })
    }
}
