//! Editing and reinterpreting an open message.
//!
//! After a change, a worker thread decodes the message again. The previous tree stays on the screen
//! until the new one arrives.

use std::sync::Arc;

use super::{
    cache::MessageId,
    edit_buffer::{EditBuffer, SaveMark},
    faults::Faults,
    folding::{FoldMode, Folding},
    leaf_index::LeafIndex,
    open_message::OpenMessage,
    view_state::ViewState,
};

use crate::analysis::model::DecodedAs;
use crate::message::annotate::Interpretation;
use crate::message::tree::{NodeId, Secrecy, Tree};
use crate::output::render::GridByte;
use crate::protocol::decode::Decoded;
use crate::protocol::event::{Role, Section, Shape};
use crate::protocol::schema::{Catalogue, Direction};
use crate::protocol::wire::{BufferId, Span};
use crate::text::paste::flags::DecodeFlags;
use crate::tui::RereadRequest;

impl OpenMessage {
    /// The frame, including any edits.
    pub(crate) fn raw_frame(&self) -> &[u8] {
        match (&self.edit, self.tree.buffers().first()) {
            (Some(edit), _) => edit.bytes(),
            (None, Some(frame)) => frame.raw_bytes.as_slice(),
            (None, None) => &[],
        }
    }

    /// The length of the frame, including any edits.
    pub(crate) fn frame_len(&self) -> usize {
        self.raw_frame().len()
    }

    /// At most `len` bytes of the grid from offset `at`, including any edits.
    pub(crate) fn grid_bytes(&self, at: usize, len: usize) -> Vec<GridByte> {
        let (buffer, end) = (self.buffer(), self.buffer_len().min(at.saturating_add(len)));
        let (Some(edit), BufferId::FRAME) = (&self.edit, buffer) else {
            return GridByte::all_in(&self.tree, Span::new(buffer, at.min(end), end));
        };
        // Until an insertion or a deletion is decoded, the secrets are not where the tree has them.
        let shift = self.frame_len().abs_diff(self.tree.frame_len());
        let classify = |(at, &byte): (usize, &u8)| {
            if self.tree.gap_at(buffer, at).is_some() {
                GridByte::Uncaptured
            } else if self.tree.hides_any(Span::new(
                buffer,
                at.saturating_sub(shift),
                at + shift + 1,
            )) {
                GridByte::Masked
            } else {
                GridByte::Shown(byte)
            }
        };
        (at..).zip(edit.bytes().get(at..end).unwrap_or_default()).map(classify).collect()
    }

    /// How the frame is decoded.
    pub(crate) fn interpretation(&self) -> &Interpretation {
        &self.interpretation
    }

    /// The request to decode the frame again. A pasted message has no `id`.
    pub(crate) fn reread_request(&self, id: Option<MessageId>) -> RereadRequest {
        let (interpretation, earlier) = match (&self.interpretation, id) {
            (Interpretation::Captured, None) => (self.detected.clone(), self.request.clone()),
            (stated, _) => (stated.clone(), None),
        };
        RereadRequest { id, bytes: Arc::new(self.raw_frame().to_vec()), interpretation, earlier }
    }

    pub(crate) fn set_interpretation(&mut self, interpretation: Interpretation) {
        self.interpretation = interpretation;
    }

    /// Whether the frame differs from the original.
    pub(crate) fn is_edited(&self) -> bool {
        self.edit.as_ref().is_some_and(EditBuffer::is_changed)
    }

    /// Whether the tree reflects the current frame. It does not while a decode is pending.
    pub(crate) fn is_decoded(&self) -> bool {
        let decoded = self.tree.buffers().first();
        decoded.is_none_or(|decoded| decoded.raw_bytes.as_slice() == self.raw_frame())
    }

    /// Overwrites bytes at the cursor, extending the frame if necessary.
    pub(crate) fn overwrite(&mut self, bytes: &[u8]) {
        self.change(self.byte, bytes.len(), bytes);
    }

    /// Inserts a zero byte before the cursor.
    pub(crate) fn insert_byte(&mut self) {
        self.change(self.byte, 0, &[0]);
    }

    /// Inserts a zero byte after the cursor and moves to it.
    pub(crate) fn append_byte(&mut self) {
        let at = (self.byte + 1).min(self.frame_len());
        self.change(at, 0, &[0]);
        self.byte = at;
    }

    pub(crate) fn delete_byte(&mut self) {
        self.change(self.byte, 1, &[]);
    }

    fn change(&mut self, at: usize, len: usize, bytes: &[u8]) {
        self.edit_buffer().type_over(at..at + len, bytes);
        self.byte = self.byte.min(self.frame_len().saturating_sub(1));
    }

    /// The edits, which start if there are none yet.
    pub(in crate::tui::message) fn edit_buffer(&mut self) -> &mut EditBuffer {
        self.keep_unedited();
        self.edit.get_or_insert_with(|| unedited_buffer(&self.tree))
    }

    /// Fails with the reason why the bytes at the cursor cannot be changed.
    pub(in crate::tui::message) fn check_editable(&self) -> Result<(), &'static str> {
        if self.buffer() != BufferId::FRAME {
            return Err("decompressed data cannot be edited, only the message itself");
        }
        if self.has_holes() {
            return Err("this message cannot be edited because some bytes were not captured");
        }
        Ok(())
    }

    /// Fails while the tree is not that of the edited bytes.
    pub(crate) fn check_decoded(&self) -> Result<(), &'static str> {
        if self.is_decoded() { Ok(()) } else { Err("the edited message is still being decoded") }
    }

    /// Whether a pasted message has edits or written comments that no file has.
    pub(crate) fn is_unsaved(&self) -> bool {
        self.edit.as_ref().is_some_and(EditBuffer::is_unsaved)
    }

    pub(crate) fn save_mark(&self) -> Option<SaveMark> {
        self.edit.as_ref().map(EditBuffer::save_mark)
    }

    /// Remembers the tree of the original bytes, which is shown again once every edit is undone.
    fn keep_unedited(&mut self) {
        if self.is_unmodified() && self.is_decoded() {
            self.unedited = Some((Arc::clone(&self.tree), self.decoded.clone()));
        }
    }

    /// Undoes the last change. Returns false if there is none.
    pub(crate) fn undo(&mut self) -> bool {
        self.step_history(EditBuffer::undo)
    }

    /// Redoes the last undone change. Returns false if there is none.
    pub(crate) fn redo(&mut self) -> bool {
        self.step_history(EditBuffer::redo)
    }

    fn step_history(&mut self, step: fn(&mut EditBuffer) -> Option<usize>) -> bool {
        let Some(at) = self.edit.as_mut().and_then(step) else {
            return false;
        };
        self.move_to_change(at);
        true
    }

    pub(super) fn move_to_change(&mut self, at: usize) {
        if self.buffer() != BufferId::FRAME {
            self.select(self.tree.at(BufferId::FRAME, at).unwrap_or_default());
        }
        self.byte = at.min(self.frame_len().saturating_sub(1));
    }

    /// Moves the grid cursor forward without changing the selected node.
    pub(crate) fn advance_cursor(&mut self, by: usize) {
        self.byte = (self.byte + by).min(self.buffer_len().saturating_sub(1));
    }

    /// Removes the edits and interpretation so that they can be restored when the message is
    /// reopened. Returns `None` if there are none.
    pub(crate) fn take_edits(&mut self) -> Option<(EditBuffer, Interpretation)> {
        let edit = self.edit.take();
        let interpretation = std::mem::take(&mut self.interpretation);
        if edit.is_none() && interpretation == Interpretation::Captured {
            return None;
        }
        Some((edit.unwrap_or_else(|| unedited_buffer(&self.tree)), interpretation))
    }

    /// Restores edits if they were made to this frame, and returns whether they were.
    pub(crate) fn restore_edits(
        &mut self,
        (edit, interpretation): (EditBuffer, Interpretation),
    ) -> bool {
        let is_same = edit.has_original(self.raw_frame());
        if is_same {
            self.keep_unedited();
            self.edit = Some(edit);
            self.interpretation = interpretation;
        }
        is_same
    }

    /// Replaces the tree with a newly decoded one, keeping the cursor on the same byte.
    pub(crate) fn replace_tree(
        &mut self,
        tree: Arc<Tree>,
        decoded: Option<Decoded>,
        secrecy: Secrecy,
    ) {
        let view_state = ViewState::of(self);
        let was_in_frame = self.buffer() == BufferId::FRAME;
        let (byte, was_at_start) = (self.byte, self.is_at_start);
        let comments =
            self.edit.as_ref().map_or_else(|| self.tree.comments().to_vec(), EditBuffer::comments);
        (self.tree, self.is_repair_offered) = (tree, false);
        Arc::make_mut(&mut self.tree).set_comments(comments);
        if let Some(first) = &self.with_secrets {
            let first = if self.tree.is_recovered() { first } else { first.strict() };
            Arc::make_mut(&mut self.tree).keep_secrets_of(first);
        }
        self.set_secrecy(secrecy);
        self.matches = None;
        self.decoded = decoded;
        self.leaves = LeafIndex::new(&self.tree);
        self.faults = Faults::of(&self.tree, &self.leaves);
        self.max_rows = self.max_rows.max(self.tree.n_whole_nodes());
        self.folding = Folding::new(&self.tree, FoldMode::BySize);
        self.problem = None;
        self.cursor = 0;
        self.open_faulty_batch();
        view_state.apply(self);
        if was_in_frame {
            self.open_address(Span::new(BufferId::FRAME, byte, byte));
            // A key or value that has been set stays selected, although its length is a row too.
            let is_on_payload = self.is_payload(self.selected()) && self.span().at == byte;
            if !is_on_payload && let Some(id) = self.leaves.at(&self.tree, BufferId::FRAME, byte) {
                self.select(id);
            }
            self.byte = byte.min(self.frame_len().saturating_sub(1));
        } else if was_at_start {
            self.start_at_first_record();
        }
    }

    /// The metadata that the JSON and HTML renderers need in addition to the tree.
    pub(crate) fn head(&self) -> Option<DecodedAs<'_>> {
        head(&self.tree, &self.interpretation, self.decoded.as_ref())
    }

    /// Whether the message has neither edits nor a different interpretation.
    pub(crate) fn is_unmodified(&self) -> bool {
        self.interpretation == Interpretation::Captured && !self.is_edited()
    }

    /// A display name, such as `Metadata 12 response`.
    pub(crate) fn name(&self) -> String {
        match &self.decoded {
            Some(decoded) => {
                format!("{} {} {}", decoded.api, decoded.version, decoded.direction.name())
            }
            None => self.kind().to_owned(),
        }
    }
}

fn unedited_buffer(tree: &Tree) -> EditBuffer {
    let frame = tree.buffers().first().map(|frame| Arc::clone(&frame.raw_bytes));
    EditBuffer::new(frame.unwrap_or_default(), tree.comments())
}

/// The renderers' metadata for `tree`, which was decoded with this interpretation.
pub(crate) fn head<'a>(
    tree: &Tree,
    interpretation: &Interpretation,
    decoded: Option<&'a Decoded>,
) -> Option<DecodedAs<'a>> {
    if let Some(decoded) = decoded {
        return Some(DecodedAs::Message(decoded));
    }
    let detected = root_structure(tree);
    if let (Interpretation::Structure { name, version, .. }, _)
    | (_, Some(Interpretation::Structure { name, version, .. })) = (interpretation, &detected)
    {
        return Catalogue::current().plan(name, *version).map(DecodedAs::Structure);
    }
    let root = tree.node(NodeId::ROOT)?;
    Some(match root.shape {
        _ if root.role == Role::Records => DecodedAs::Records,
        Shape::Content { .. } => DecodedAs::Content(root.name),
        _ => DecodedAs::SaslToken,
    })
}

/// The interpretation that decodes other bytes as the same type as `tree`. Detecting the type again
/// after each edit would lose it, and with it the masking of a token.
pub(super) fn detected_interpretation(tree: &Tree, decoded: Option<&Decoded>) -> Interpretation {
    let has_size = || {
        let mut nodes = tree.nodes().filter_map(|id| tree.node(id));
        nodes.any(|node| node.section == Section::Frame)
    };
    match head(tree, &Interpretation::Captured, decoded) {
        Some(DecodedAs::Message(header)) if header.direction == Direction::Request => {
            Interpretation::Flags("--request".to_owned())
        }
        Some(DecodedAs::Message(header)) => Interpretation::Message {
            direction: header.direction,
            api: header.api,
            version: header.version,
        },
        Some(DecodedAs::Records) => Interpretation::Flags("--as RecordBatch".to_owned()),
        Some(DecodedAs::Content(name)) if DecodeFlags::structure_names().any(|it| it == name) => {
            Interpretation::Flags(format!("--as {name}"))
        }
        Some(DecodedAs::SaslToken) if is_token(tree) && has_size() => Interpretation::SizedToken,
        Some(DecodedAs::SaslToken) if is_token(tree) => {
            Interpretation::Flags("--as SaslToken".to_owned())
        }
        _ => root_structure(tree).unwrap_or_default(),
    }
}

fn is_token(tree: &Tree) -> bool {
    tree.node(NodeId::ROOT).is_some_and(|root| root.name == "SaslToken")
}

/// The standalone structure at the root of a tree that has no header, if it is one.
fn root_structure(tree: &Tree) -> Option<Interpretation> {
    let root = tree.node(NodeId::ROOT)?;
    let (version, at) = match root.shape {
        Shape::Body { version } => (version, 0),
        // A stored structure is wrapped together with its int16 type or version prefix.
        Shape::Message { version } => (version, size_of::<i16>()),
        _ => return None,
    };
    let name = root.name.to_owned();
    Some(Interpretation::Structure { name, version, at })
}
