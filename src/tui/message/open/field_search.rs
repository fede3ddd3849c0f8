//! Moves the cursor between the matches of a field search. They are ordered as rows, since several
//! may start at one byte, and decompressed ones lie in other buffers.

use std::{borrow::Cow, cmp::Reverse, iter};

use super::open_message::OpenMessage;

use crate::protocol::wire::{BufferId, Span};
use crate::tui::{Pattern, Step};

impl OpenMessage {
    /// The index of the first match after, or the last before, the selected row.
    pub(crate) fn next_field_match(&self, pattern: &Pattern, step: Step) -> Option<usize> {
        if self.tree.is_outline() && pattern.is_field() {
            let selected = self.row_order(self.tree.address(&self.tree, self.span()));
            let addresses = self.field_addresses(pattern);
            let mut orders = addresses.iter().map(|&address| self.row_order(address));
            return match step {
                Step::Forward => orders.position(|order| order > selected),
                Step::Back => orders.rposition(|order| order < selected),
            };
        }
        let selected = self.selected();
        let fields = pattern.fields(&self.tree);
        match step {
            Step::Forward => fields.iter().position(|&id| id > selected),
            Step::Back => fields.iter().rposition(|&id| id < selected),
        }
    }

    fn field_addresses(&self, pattern: &Pattern) -> Cow<'_, [Span]> {
        match &self.matches {
            Some((known, addresses)) if known == pattern => addresses.into(),
            _ => pattern.find_all(&self.tree).into(),
        }
    }

    /// Orders the fields of an outline as their rows are, by their addresses alone.
    fn row_order(&self, address: Span) -> impl Ord + use<> {
        let batch = self.tree.batch_at(address).filter(|_| address.buffer != BufferId::FRAME);
        let in_frame = batch.map_or(address.at, |batch| self.tree.span(batch.node).end() - 1);
        (in_frame, address.buffer, address.at, Reverse(address.len))
    }

    /// Selects the field of an outline that `pattern` matches at `address`.
    pub(crate) fn select_field_at(&mut self, pattern: &Pattern, address: Span) -> Option<()> {
        let span = self.open_address(address)?;
        let leaf = self.leaves.at(&self.tree, span.buffer, span.at)?;
        let is_match =
            |&id: &_| self.tree.span(id) == span && pattern.matches_field(&self.tree, id);
        self.placed =
            iter::once(leaf).chain(self.tree.ancestors(leaf)).find(is_match).unwrap_or(leaf);
        self.select_centred(self.placed);
        Some(())
    }

    /// Selects the match with this index. Returns its one-based number and the number of matches.
    pub(crate) fn select_field_match(
        &mut self,
        pattern: &Pattern,
        idx: usize,
    ) -> Option<(usize, usize)> {
        if self.tree.is_outline() && pattern.is_field() {
            let addresses = self.field_addresses(pattern).into_owned();
            let len = addresses.len();
            self.select_field_at(pattern, *addresses.get(idx)?)?;
            self.set_matches(pattern.clone(), addresses);
            return Some((idx + 1, len));
        }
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
            Step::Back => self.field_addresses(pattern).len().checked_sub(1),
        })?;
        self.select_field_match(pattern, idx)
    }
}
