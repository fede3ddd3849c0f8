//! Links the table of TCP segments to the grid: a segment marks its bytes, and a byte selects its
//! segment.

use super::{
    message::{Highlights, MessageId, MessagePanes, OpenMessage},
    source::tables::model::{CarriedBytes, TableRow},
    tables::OpenTable,
};
use crate::protocol::wire::{BufferId, Span};

#[derive(Debug, Default)]
pub(super) struct SegmentLink {
    /// The message below the table. It stays while a segment without message bytes is selected.
    pub message: Option<MessageId>,
    /// The row whose bytes are marked in `message`.
    linked_row: Option<String>,
    /// The offset of the grid's cursor when it was last linked.
    linked_byte: usize,
}

impl SegmentLink {
    pub(super) fn new(message: Option<MessageId>) -> SegmentLink {
        SegmentLink { message, ..SegmentLink::default() }
    }

    /// Makes the table and the open message agree, following whichever cursor has moved.
    pub(super) fn link(&mut self, table: &mut OpenTable, panes: &mut MessagePanes) {
        let Some(row) = table.selected() else {
            return;
        };
        let is_row_moved = self.linked_row.as_ref() != Some(&row.id);
        if is_row_moved
            && self.message.is_none_or(|id| carried(row, id).count() == 0)
            && let Some(first) = row.carried.first()
        {
            self.message = Some((first.exchange, first.side));
        }
        let Some((id, message)) = self.message.and_then(|id| Some((id, panes.find_mut(id)?)))
        else {
            self.linked_row = None;
            return;
        };
        if is_row_moved {
            if let Some(first) = carried(row, id).next() {
                message.select_in(BufferId::FRAME, first.range.start);
            }
        } else if message.buffer() == BufferId::FRAME && message.byte != self.linked_byte {
            let at = message.byte;
            let has_byte = |row: &TableRow| carried(row, id).any(|it| it.range.contains(&at));
            if !has_byte(row) {
                table.select_first(has_byte);
            }
        }
        if let Some(row) = table.selected() {
            mark(message, carried(row, id));
            (self.linked_row, self.linked_byte) = (Some(row.id.clone()), message.byte);
        }
    }
}

/// The parts of message `id` that the segment in `row` carries.
fn carried(row: &TableRow, id: MessageId) -> impl Iterator<Item = &CarriedBytes> {
    row.carried.iter().filter(move |it| (it.exchange, it.side) == id)
}

fn mark<'a>(message: &mut OpenMessage, carried: impl Iterator<Item = &'a CarriedBytes>) {
    let spans = carried.map(|it| Span::new(BufferId::FRAME, it.range.start, it.range.end));
    message.highlights = Highlights::new(Vec::new(), spans.collect());
    message.highlights.shows_segment_starts = true;
}
