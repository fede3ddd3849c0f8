//! Links the table of a finding's evidence to the tree and the grid: a row selects its field.

use std::sync::Arc;

use super::{
    message::{MessageId, MessagePanes},
    source::tables::evidence::{EvidenceList, Piece},
    tables::OpenTable,
};
use crate::analysis::check::Pointer;

#[derive(Clone, Debug)]
pub(super) struct EvidenceLink {
    pub list: Arc<EvidenceList>,
    /// An index into the pieces of `list`.
    pub row: usize,
    /// Whether the field of `row` has been selected, after which the cursor is the user's.
    is_selected: bool,
    /// Whether the panes show the other message of the exchange.
    is_switched: bool,
}

impl EvidenceLink {
    pub(super) fn new(list: Arc<EvidenceList>, row: usize) -> EvidenceLink {
        EvidenceLink { list, row, is_selected: false, is_switched: false }
    }

    pub(super) fn piece(&self) -> Option<&Piece> {
        self.list.pieces.get(self.row)
    }

    pub(super) fn message(&self) -> Option<MessageId> {
        let (idx, side) = self.piece()?.message()?;
        Some((idx, if self.is_switched { side.other() } else { side }))
    }

    pub(super) fn switch_side(&mut self) {
        self.is_switched = !self.is_switched;
        self.is_selected = false;
    }

    /// Follows the table's cursor, and selects the field once its message is open.
    pub(super) fn link(&mut self, table: &OpenTable, panes: &mut MessagePanes) {
        if let Some(row) = table.selected_index().filter(|&row| row != self.row) {
            *self = EvidenceLink::new(Arc::clone(&self.list), row);
        }
        let message = self.message().filter(|_| !self.is_selected);
        let Some(message) = message.and_then(|id| panes.find_mut(id)) else {
            return;
        };
        let pointer = if self.is_switched {
            self.list.counterpart(self.row)
        } else {
            self.piece().map(|piece| &piece.evidence.pointer)
        };
        if let Some(Pointer::Field(field)) = pointer {
            if let Some(batch) = field.batch(&message.tree) {
                message.open_batch(batch);
            }
            match field.find(&message.tree) {
                Some(node) => message.select_cited(node),
                None => message.select_worst(),
            }
        }
        self.is_selected = true;
    }
}
