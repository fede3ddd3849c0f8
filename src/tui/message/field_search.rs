//! Moves the cursor between the matches of a field search. They are ordered as rows, since several
//! may start at one byte, and decompressed ones lie in other buffers.

use super::open_message::OpenMessage;
use crate::tui::{Pattern, Step};

impl OpenMessage {
    /// The index of the first match after, or the last before, the selected row.
    pub(crate) fn next_field_match(&self, pattern: &Pattern, step: Step) -> Option<usize> {
        let selected = self.selected();
        let fields = pattern.fields(&self.tree);
        match step {
            Step::Forward => fields.iter().position(|&id| id > selected),
            Step::Back => fields.iter().rposition(|&id| id < selected),
        }
    }

    /// Selects the match with this index. Returns its one-based number and the number of matches.
    pub(crate) fn select_field_match(
        &mut self,
        pattern: &Pattern,
        idx: usize,
    ) -> Option<(usize, usize)> {
        let fields = pattern.fields(&self.tree);
        let id = *fields.get(idx)?;
        self.select_centred(id);
        self.placed = id;
        self.set_matches(pattern.clone(), fields.iter().map(|&id| self.tree.span(id)).collect());
        Some((idx + 1, fields.len()))
    }

    /// Like [`Self::select_match`], which it calls for text and bytes. Text that is not in the bytes
    /// is tried as the name of a field.
    pub(crate) fn select_next_match(
        &mut self,
        pattern: &Pattern,
        step: Step,
    ) -> Option<(usize, usize)> {
        if !pattern.is_field() {
            let found = self.select_match(pattern, step);
            return found.or_else(|| self.select_next_match(&pattern.as_field()?, step));
        }
        let idx = self.next_field_match(pattern, step).or_else(|| match step {
            Step::Forward => Some(0),
            Step::Back => pattern.fields(&self.tree).len().checked_sub(1),
        })?;
        self.select_field_match(pattern, idx)
    }
}
