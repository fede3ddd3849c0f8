//! Fits typed text into the cells of a column.
//!
//! Invariant: a name has one label in a column, which is whole or absent. Which facts a cell has
//! depends only on its own text and the width.

use unicode_width::UnicodeWidthStr;

use super::{AMPLE_NAME_WIDTH, Names, SHORT_INFERRED_MARK};
use crate::analysis::model::{Piece, Text};
use crate::output::render::text::cut_between_facts;

/// The cells that a label leaves for the shortest facts, as in `?: 12 rec`.
const FACT_WIDTH: usize = 9;

/// A narrower label is of no use, so the name is absent instead.
const MIN_NAME_WIDTH: usize = 10;

impl Names {
    /// The first of the escaped `forms` that fits into `width` cells, or else the start of the last.
    pub(crate) fn cell(&self, forms: &[Text], width: usize) -> String {
        let beside_facts = width.saturating_sub(FACT_WIDTH);
        let name_width = beside_facts.clamp(MIN_NAME_WIDTH, AMPLE_NAME_WIDTH).max(width / 2);
        // The width of a label depends on the other names, so it must not decide.
        let reserved = |(piece, text): (Piece, &str)| match piece {
            Piece::Words => text.width(),
            Piece::Name => text.width().min(name_width),
            Piece::InferredName => text.width().min(name_width) + SHORT_INFERRED_MARK.len(),
            Piece::InferredMark => 0,
        };
        let shown = |(piece, text): (Piece, &str)| match piece {
            Piece::Words => text.to_owned(),
            Piece::Name => self.label_of(text, name_width).into_owned(),
            Piece::InferredName => {
                format!("{}{SHORT_INFERRED_MARK}", self.label_of(text, name_width))
            }
            Piece::InferredMark => String::new(),
        };
        let fits = |form: &&Text| form.pieces().map(reserved).sum::<usize>() <= width;
        if let Some(form) = forms.iter().find(fits) {
            return form.pieces().map(shown).collect();
        }
        let (mut cell, mut room) = (String::new(), width);
        for piece in forms.last().into_iter().flat_map(Text::pieces) {
            match (room.checked_sub(reserved(piece)), piece) {
                // One cell stays free for the ellipsis.
                (Some(left @ 1..), _) => (cell, room) = (cell + &shown(piece), left),
                (_, (Piece::Words, words)) => {
                    return cell + &cut_between_facts(&format!("{words} "), room);
                }
                _ if cell.is_empty() => return self.label_of(piece.1, width).into_owned(),
                _ => return cell + "…",
            }
        }
        cell
    }
}
