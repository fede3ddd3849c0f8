//! Writes the comments of an open message, and moves the cursor between them.

use std::sync::Arc;

use super::{edit_buffer::EditBuffer, open_message::OpenMessage};

use crate::message::tree::{Comment, NodeId, Place};
use crate::text::paste::saved::SavedMessage;
use crate::tui::Step;

impl OpenMessage {
    /// The text of the comment on the selection, which is empty if there is none.
    pub(crate) fn comment_to_edit(&self) -> Result<&str, &'static str> {
        self.check_decoded()?;
        let text = self.selected_comment().map(|comment| comment.whole_text(self.tree.secrecy()));
        text.unwrap_or(Some(""))
            .ok_or("this comment may have a secret; show secrets first to edit it")
    }

    /// Writes `text` on the selection, or removes its comment if that is empty. Returns whether the
    /// message has a secret, with which the comment is hidden.
    pub(crate) fn write_comment(&mut self, text: &str) -> Result<bool, &'static str> {
        self.comment_to_edit()?;
        let old = self.selected_comment();
        let mut comment =
            Comment::new(old.map_or(self.tree.place(self.selection()), |it| it.place), text);
        comment.is_secret = old.is_some_and(|it| it.is_secret) || self.tree.has_secrets();
        let is_hidden =
            comment.text(self.tree.secrecy()).is_none() && !comment.raw_text().is_empty();
        let edit = self.edit_buffer();
        edit.write_comment(comment);
        let comments = edit.comments();
        self.show_comments(comments);
        Ok(is_hidden)
    }

    /// The comment on exactly the selected bytes or, without a range, the first in the selected row.
    fn selected_comment(&self) -> Option<&Comment> {
        let place = self.tree.place(self.selection());
        let exact = self.tree.comments().iter().find(|comment| comment.place == place);
        exact.or_else(|| self.tree.comments_of(self.selected()).find(|_| self.range().is_none()))
    }

    /// The comments with their places in the bytes before any edit.
    pub(crate) fn original_comments(&self) -> Vec<Comment> {
        self.edit
            .as_ref()
            .map_or_else(|| self.tree.comments().to_vec(), EditBuffer::original_comments)
    }

    /// Gives a captured message the `comments` that are stored for it.
    pub(crate) fn load_comments(&mut self, mut comments: Vec<Comment>) {
        if self.original_comments() == comments {
            return;
        }
        if let Some(edit) = &mut self.edit {
            edit.set_original_comments(&comments);
            comments = edit.comments();
        }
        self.show_comments(comments);
    }

    fn show_comments(&mut self, comments: Vec<Comment>) {
        Arc::make_mut(&mut self.tree).set_comments(comments);
        self.matches = None;
    }

    /// Selects the next row with a comment. Returns false if there is none.
    pub(crate) fn select_next_comment(&mut self, step: Step) -> bool {
        let here = self.selected();
        self.select_comment(step, |id| if step == Step::Forward { id > here } else { id < here })
    }

    /// Like [`Self::select_next_comment`], from the start or the end of the message.
    pub(crate) fn select_first_comment(&mut self, step: Step) -> bool {
        self.select_comment(step, |_| true)
    }

    fn select_comment(&mut self, step: Step, is_ahead: impl Fn(NodeId) -> bool) -> bool {
        let rows = self.tree.shown_comments().map(|(id, place, _)| (id, place));
        let ahead = Vec::from_iter(rows.filter(|&(id, _)| is_ahead(id)));
        let next = if step == Step::Forward { ahead.first() } else { ahead.last() };
        let Some(&(id, place)) = next else { return false };
        let id = if self.tree.deferred(id).is_some() { self.open_row_of(id, place) } else { id };
        self.select_centred(id);
        self.placed = id;
        true
    }

    /// Opens the deferred `batch`, and returns the row that the comment at `place` then has.
    fn open_row_of(&mut self, batch: NodeId, place: Place) -> NodeId {
        let batch = self.open_batch(batch);
        let mut rows = self.tree.shown_comments();
        rows.find(|(_, it, _)| *it == place).map_or(batch, |(id, ..)| id)
    }

    /// The message in the form of saved pastes; `None` if it has a masked secret.
    pub(crate) fn saved_form(&self) -> Result<Option<SavedMessage>, &'static str> {
        self.check_decoded()?;
        if self.has_holes() {
            return Err("some bytes were not captured; the annotated text shows which");
        }
        Ok(SavedMessage::of(&self.tree, self.decoded.as_ref(), self.omissions, self.tree.secrecy()))
    }
}
