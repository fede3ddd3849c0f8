//! Sets the value of the selected field, and makes lengths follow the bytes that were typed.

use std::sync::Arc;

use super::open_message::OpenMessage;

use crate::message::edit::{enclosing_edits, set_value, typed_form};
use crate::message::tree::{Tree, TreeBudget};
use crate::protocol::decode::Edit;
use crate::protocol::schema::Catalogue;
use crate::tui::{RereadRequest, source::redecode_paste};

impl OpenMessage {
    /// The value of the selected field as the user would type it; empty if it is not offered.
    pub(crate) fn typed_value(&self) -> Result<String, &'static str> {
        self.check_settable()?;
        Ok(typed_form(&self.tree, self.selected()).unwrap_or_default())
    }

    /// Gives the selected field the value `text` as one change. Returns how many lengths and checksums
    /// have followed.
    pub(crate) fn set_value(&mut self, text: &str) -> Result<usize, String> {
        self.check_decoded()?;
        self.check_settable()?;
        let edits = set_value(&self.tree, self.selected(), text)?;
        self.edit_buffer().make(&edits);
        let enclosing = edits.get(1..).unwrap_or_default();
        self.byte = Edit::len_after(enclosing, self.span().at);
        Ok(enclosing.len())
    }

    /// The lengths around a value must count bytes that are all there.
    fn check_settable(&self) -> Result<(), &'static str> {
        if self.tree.omissions().after.is_some() && self.tree.has_errors() {
            return Err("no value can be set, because the paste omits the end of this message");
        }
        self.check_editable()
    }

    /// Whether the message is malformed since bytes were inserted or deleted in the hex editor.
    pub(crate) fn has_shifted_bytes(&self) -> bool {
        self.edit.as_ref().is_some_and(|edit| !edit.typed_since_shift().is_empty())
            && self.tree.strict().needs_diagnosis()
    }

    /// Updates what encloses the inserted and deleted bytes, if that makes the message valid.
    pub(super) fn follow_typed_bytes(&mut self) -> bool {
        let edits = if self.has_shifted_bytes() { self.edits_for_typed_bytes() } else { None };
        edits.map(|edits| self.edit_buffer().make(&edits)).is_some()
    }

    fn edits_for_typed_bytes(&self) -> Option<Vec<Edit>> {
        let edit = self.edit.as_ref()?;
        let (splices, mut earlier) = (edit.typed_since_shift(), edit.bytes().to_vec());
        splices.iter().rev().for_each(|splice| splice.inverse().apply(&mut earlier));
        let edits = enclosing_edits(&self.decode(earlier)?, &splices, edit.bytes(), None)?;
        let in_order = Vec::from_iter(edits.iter().rev().cloned());
        let result = self.decode(Edit::apply(&in_order, edit.bytes())?)?;
        (!result.needs_diagnosis()).then_some(edits)
    }

    /// Decodes other `bytes` as the type of this message.
    fn decode(&self, bytes: Vec<u8>) -> Option<Tree> {
        let request = RereadRequest { bytes: Arc::new(bytes), ..self.reread_request(None) };
        Some(redecode_paste(Catalogue::current(), &request, TreeBudget::USUAL)?.tree)
    }
}
