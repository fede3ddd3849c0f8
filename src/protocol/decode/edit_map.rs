//! Translates offsets in edited bytes back to the original bytes.

use std::ops::Range;

use super::edit::{Edit, EditEffect};
use crate::protocol::wire::{BufferId, Span};

/// The edits of one buffer, in order.
pub(crate) struct EditMap<'a>(Vec<PlacedEdit<'a>>);

pub(crate) struct PlacedEdit<'a> {
    pub edit: &'a Edit,
    /// Where its replacement is in the edited bytes.
    pub range: Range<usize>,
}

impl<'a> EditMap<'a> {
    pub(crate) fn new(edits: &'a [Edit]) -> EditMap<'a> {
        let (mut original_end, mut edited_end) = (0, 0);
        let place = |edit: &'a Edit| {
            let start = edited_end + edit.range.start.saturating_sub(original_end);
            (original_end, edited_end) = (edit.range.end, start + edit.replacement.len());
            PlacedEdit { edit, range: start..edited_end }
        };
        EditMap(edits.iter().map(place).collect())
    }

    pub(crate) fn placed(&self) -> &[PlacedEdit<'a>] {
        &self.0
    }

    /// The original bytes of `span`, without bytes that were removed at either end.
    pub(crate) fn span(&self, span: Span) -> Span {
        if span.buffer != BufferId::FRAME {
            return span;
        }
        let at = self.byte(span.at).start;
        Span::new(span.buffer, at, if span.len == 0 { at } else { self.byte(span.end() - 1).end })
    }

    /// The edits that remove bytes for good.
    pub(crate) fn removals(&self) -> impl DoubleEndedIterator<Item = &PlacedEdit<'a>> {
        self.0.iter().filter(|PlacedEdit { edit, range }| {
            range.is_empty() && !edit.range.is_empty() && edit.effect != EditEffect::Consequence
        })
    }

    /// The edit that inserted all bytes of `span`.
    pub(crate) fn insertion_of(&self, span: Span) -> Option<&'a Edit> {
        let PlacedEdit { edit, range } = self.first_inside(span)?;
        (edit.range.is_empty() && range.start <= span.at && span.end() <= range.end).then_some(edit)
    }

    /// The first edit that wrote bytes of `span`, or removed some from between them.
    pub(crate) fn first_inside(&self, span: Span) -> Option<&PlacedEdit<'a>> {
        let next = self.0.get(self.0.partition_point(|placed| placed.range.end <= span.at))?;
        let is_inside = span.len > 0 && next.range.start < span.end();
        (is_inside && span.buffer == BufferId::FRAME).then_some(next)
    }

    /// The original bytes of the edited byte `at`. A replacement is matched byte by byte, and its
    /// last byte stands for all that remain.
    fn byte(&self, at: usize) -> Range<usize> {
        let n_started = self.0.partition_point(|placed| placed.range.start <= at);
        let Some(PlacedEdit { edit, range }) = self.0.get(..n_started).and_then(<[_]>::last) else {
            return at..at + 1;
        };
        let start = match edit.effect {
            _ if at >= range.end => edit.range.end + (at - range.end),
            EditEffect::MovedFrom(from) => from + (at - range.start),
            _ => {
                let start = (edit.range.start + (at - range.start)).min(edit.range.end);
                let end = if at + 1 == range.end { edit.range.end } else { start + 1 };
                return start..end.min(edit.range.end);
            }
        };
        start..start + 1
    }
}
