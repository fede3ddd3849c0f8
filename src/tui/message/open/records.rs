//! Finds the records of an open message, and shows one with its key and value.

use super::open_message::OpenMessage;

use crate::message::tree::NodeId;
use crate::protocol::event::{Role, Value};
use crate::protocol::wire::BufferId;
use crate::source::record_scan::record_node;

/// The row of a decoded value, its length and its first field.
const MIN_VALUE_ROWS: usize = 3;

impl OpenMessage {
    /// The record or legacy message that is, or contains, node `id`.
    pub(crate) fn record_around(&self, id: NodeId) -> Option<NodeId> {
        let role = |id| self.tree.node(id).map(|node| node.role);
        let mut enclosing = std::iter::once(id).chain(self.tree.ancestors(id));
        let record =
            enclosing.find(|&id| matches!(role(id), Some(Role::Record | Role::Message)))?;
        // A compressed message only wraps records.
        let mut fields = self.tree.children(record);
        (!fields.any(|id| role(id) == Some(Role::Compressed))).then_some(record)
    }

    /// The key, value or header value at the cursor, unless it is null. A record stands for its value.
    pub(crate) fn selected_payload(&self) -> Option<NodeId> {
        let (tree, selected) = (&self.tree, self.selected());
        let record = self.record_around(selected)?;
        let id = if record == selected { self.field_of(record, "value")? } else { selected };
        let fields = ["key", "value"].map(|name| self.field_of(record, name));
        let is_payload = |&id: &NodeId| {
            fields.contains(&Some(id)) || tree.node(id).is_some_and(|it| it.role == Role::Payload)
        };
        let enclosing =
            std::iter::once(id).chain(tree.ancestors(id)).take_while(|&it| it != record);
        let payload = enclosing.filter(is_payload).last()?;
        (!matches!(tree.value(payload), Some(Value::Null(_)))).then_some(payload)
    }

    /// The ordinal of the record at the cursor, as [`record_node`] counts.
    pub(crate) fn selected_record(&self) -> Option<u32> {
        let record = self.record_around(self.selected())?;
        let earlier = self.tree.record_ordinals().take_while(|&(id, _)| id < record);
        Some(earlier.map(|(_, n_ordinals)| n_ordinals).sum())
    }

    /// Selects and unfolds a record, and scrolls it to the top of the tree and grid.
    pub(super) fn select_record(&mut self, ordinal: u32) {
        self.open_batches(record_node(&self.tree, ordinal).as_slice());
        let Some(record) = record_node(&self.tree, ordinal) else {
            return;
        };
        self.start_at_record(record);
        self.select(record);
        // Scrolling back to the cursor from the end leaves it in the first row.
        (self.scroll, self.grid_scroll) = (usize::MAX, usize::MAX);
    }

    /// Selects a field that a finding cites. A record is shown with its key and value.
    pub(crate) fn select_cited(&mut self, id: NodeId) {
        if self.record_around(id) == Some(id) {
            self.start_at_record(id);
        } else {
            self.select_centred(id);
        }
    }

    /// Starts at the first record or, if none was captured, at the first batch.
    pub(in crate::tui::message) fn start_at_first_record(&mut self) {
        let batch = self.tree.batches().iter().find(|batch| batch.n_records > 0);
        self.open_batches(batch.map(|batch| batch.node).as_slice());
        let is_record = |&id: &NodeId| self.record_around(id) == Some(id);
        let record = self.tree.record_ordinals().map(|(id, _)| id).find(is_record);
        let is_batch = |&id: &NodeId| self.tree.node(id).is_some_and(|it| it.role == Role::Batch);
        if let Some(id) = record.or_else(|| self.tree.nodes().find(is_batch)) {
            self.start_at_record(id);
        }
    }

    /// Selects and unfolds the value of `record`, or the record itself if it ends before its value.
    /// A value that the user has folded stays so.
    fn start_at_record(&mut self, record: NodeId) {
        let id = self.field_of(record, "value").unwrap_or(record);
        self.start_at(id);
        if !self.folding.overrides().any(|(toggled, _)| toggled == id) {
            self.folding.unfold(&self.tree, id);
        }
        self.placed = id;
        self.subject = None;
        self.is_centring = false;
    }

    /// Moves a cursor that has opened on a decompressed record to its compressed bytes.
    pub(in crate::tui::message) fn leave_start_for_frame(&mut self) {
        if self.is_at_start && self.buffer() != BufferId::FRAME {
            self.toggle_decompressed();
        }
    }

    /// The key that belongs to the value on which the message has opened.
    pub(in crate::tui::message) fn key_at_start(&self) -> Option<NodeId> {
        if !self.is_at_start {
            return None;
        }
        self.field_of(self.record_around(self.selected())?, "key")
    }

    /// Folds that key if its fields would leave the value no room in `height` rows.
    pub(in crate::tui::message) fn fold_long_key(&mut self, height: usize) {
        let (Some(key), value) = (self.key_at_start(), self.selected()) else {
            return;
        };
        let n_key_rows = self.cursor.saturating_sub(self.folding.row_of(&self.tree, key));
        if height > 0 && n_key_rows + MIN_VALUE_ROWS > height {
            self.folding.fold(&self.tree, key);
            self.cursor = self.folding.row_of(&self.tree, value);
        }
    }

    fn field_of(&self, record: NodeId, name: &str) -> Option<NodeId> {
        self.tree.children(record).find(|&id| self.tree.node(id).is_some_and(|it| it.name == name))
    }
}
