//! An editable copy of a frame, with undo and redo, and the comments that move with its bytes. The
//! capture itself is never modified.

use std::ops::Range;
use std::sync::{
    Arc,
    atomic::{AtomicBool, Ordering},
};

use crate::message::edit::Splice;
use crate::message::tree::{Comment, Place};
use crate::protocol::decode::Edit;

/// The edited bytes and their change history.
#[derive(Clone, Debug)]
pub(crate) struct EditBuffer {
    original: Arc<Vec<u8>>,
    bytes: Vec<u8>,
    done: Vec<Change>,
    undone: Vec<Change>,
    /// Each comment has its place in the bytes after this many changes, so that an undo restores it.
    comments: Vec<(usize, Comment)>,
    has_written_comments: bool,
    state: SaveMark,
}

/// One step of undo.
#[derive(Clone, Debug)]
struct Change {
    splices: Vec<Splice>,
    /// Whether it was typed in the hex editor, so that no length has followed it.
    is_typed: bool,
}

/// Stands for one state of an [`EditBuffer`], and says whether a file has it.
#[derive(Clone, Debug, Default)]
pub(crate) struct SaveMark(Arc<AtomicBool>);

impl SaveMark {
    pub(crate) fn set_saved(&self) {
        self.0.store(true, Ordering::Relaxed);
    }
}

impl EditBuffer {
    pub(in crate::tui::message) fn new(original: Arc<Vec<u8>>, comments: &[Comment]) -> EditBuffer {
        let mut buffer = EditBuffer {
            bytes: original.to_vec(),
            original,
            done: Vec::new(),
            undone: Vec::new(),
            comments: Vec::new(),
            has_written_comments: false,
            state: SaveMark::default(),
        };
        buffer.set_original_comments(comments);
        buffer
    }

    /// The current bytes.
    pub(crate) fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    /// Whether editing started from `bytes`.
    pub(super) fn has_original(&self, bytes: &[u8]) -> bool {
        self.original.as_slice() == bytes
    }

    /// Whether the current bytes differ from the original.
    pub(crate) fn is_changed(&self) -> bool {
        self.bytes != *self.original
    }

    /// Whether it has changed bytes or written comments that no file of pastes has.
    pub(crate) fn is_unsaved(&self) -> bool {
        (self.has_written_comments || self.is_changed()) && !self.state.0.load(Ordering::Relaxed)
    }

    pub(crate) fn save_mark(&self) -> SaveMark {
        self.state.clone()
    }

    /// Replaces `range` with bytes from the hex editor. The range is clamped to the buffer.
    pub(super) fn type_over(&mut self, range: Range<usize>, inserted: &[u8]) {
        self.change([&Edit::new(range, inserted)], true);
    }

    /// Makes `edits` as one step of undo. Each applies to the result of those before it.
    pub(in crate::tui::message) fn make<'e>(&mut self, edits: impl IntoIterator<Item = &'e Edit>) {
        self.change(edits, false);
    }

    fn change<'e>(&mut self, edits: impl IntoIterator<Item = &'e Edit>, is_typed: bool) {
        let splices = edits.into_iter().map(|edit| Splice::make(&mut self.bytes, edit)).collect();
        self.undone.clear();
        self.done.push(Change { splices, is_typed });
        self.state = SaveMark::default();
    }

    /// Makes one undo step of the last two changes, if the second replaced just what the first wrote.
    pub(in crate::tui::message) fn merge_last_changes(&mut self) {
        if let [.., first, second] = self.done.as_mut_slice()
            && let ([written], [rewritten]) = (&first.splices[..], &second.splices[..])
            && written.at == rewritten.at
            && written.inserted == rewritten.removed
        {
            first.splices.append(&mut second.splices);
            self.done.pop();
        }
    }

    /// Undoes the last change and returns its offset.
    pub(super) fn undo(&mut self) -> Option<usize> {
        let change = self.done.pop()?;
        for splice in change.splices.iter().rev().map(Splice::inverse) {
            splice.apply(&mut self.bytes);
            for (_, comment) in
                self.comments.iter_mut().filter(|(n_changes, _)| *n_changes > self.done.len())
            {
                comment.place = splice.moved_place(comment.place);
            }
        }
        self.comments
            .iter_mut()
            .for_each(|(n_changes, _)| *n_changes = self.done.len().min(*n_changes));
        self.state = SaveMark::default();
        Some(self.undone.push_mut(change).offset())
    }

    /// Redoes the last undone change and returns its offset.
    pub(super) fn redo(&mut self) -> Option<usize> {
        let change = self.undone.pop()?;
        change.splices.iter().for_each(|splice| splice.apply(&mut self.bytes));
        self.state = SaveMark::default();
        Some(self.done.push_mut(change).offset())
    }

    /// What has been typed since the first insertion or deletion that no length has followed.
    pub(super) fn typed_since_shift(&self) -> Vec<Splice> {
        let first = self.done.iter().rposition(|change| !change.is_typed).map_or(0, |idx| idx + 1);
        self.splices_from(first).skip_while(|splice| !splice.changes_length()).cloned().collect()
    }

    fn splices_from(&self, n_changes: usize) -> impl Iterator<Item = &Splice> {
        self.done.iter().skip(n_changes).flat_map(|change| &change.splices)
    }
}

// Comments.
impl EditBuffer {
    /// The comments with their places in the current bytes.
    pub(in crate::tui::message) fn comments(&self) -> Vec<Comment> {
        let moved = |(n_changes, comment): &(usize, Comment)| {
            let mut comment = comment.clone();
            comment.place = self.current_place(*n_changes, comment.place);
            comment
        };
        self.comments.iter().map(moved).collect()
    }

    /// The comments with their places in the original bytes.
    pub(super) fn original_comments(&self) -> Vec<Comment> {
        let moved = |(n_changes, comment): &(usize, Comment)| {
            let splices = self.done.iter().take(*n_changes).flat_map(|change| &change.splices);
            let mut comment = comment.clone();
            comment.place = Vec::from_iter(splices)
                .iter()
                .rfold(comment.place, |place, it| it.inverse().moved_place(place));
            comment
        };
        Comment::arranged(self.comments.iter().map(moved).collect())
    }

    pub(super) fn set_original_comments(&mut self, comments: &[Comment]) {
        self.comments = comments.iter().map(|comment| (0, comment.clone())).collect();
    }

    /// Replaces what is written on the current bytes of `comment`. An empty text only removes that.
    pub(super) fn write_comment(&mut self, mut comment: Comment) {
        let mut comments = std::mem::take(&mut self.comments);
        let replaced = comments.extract_if(.., |(n_changes, it)| {
            self.current_place(*n_changes, it.place) == comment.place
        });
        let mut n_changes = self.done.len();
        // A new text stays with the bytes of the old one, whatever is undone.
        if let Some((n_earlier, old)) = replaced.last() {
            (n_changes, comment.place) = (n_earlier, old.place);
        }
        comments.push((n_changes, comment));
        (self.comments, self.has_written_comments, self.state) =
            (comments, true, SaveMark::default());
    }

    fn current_place(&self, n_changes: usize, place: Place) -> Place {
        self.splices_from(n_changes).fold(place, |place, splice| splice.moved_place(place))
    }
}

impl Change {
    fn offset(&self) -> usize {
        self.splices.first().map_or(0, |splice| splice.at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_change_can_be_undone_and_redone() {
        let mut edit = EditBuffer::new(Arc::new(b"kafka".to_vec()), &[]);
        edit.type_over(0..1, b"K");
        edit.type_over(5..5, b"!");
        edit.type_over(1..4, b"");
        edit.type_over(9..18, b"?");
        assert_eq!(edit.bytes(), b"Ka!?");
        let states = [b"Ka!".as_slice(), b"Kafka!", b"Kafka", b"kafka"];
        for state in states {
            assert!(edit.undo().is_some());
            assert_eq!(edit.bytes(), state);
        }
        assert!(!edit.is_changed());
        assert_eq!(edit.undo(), None);
        while edit.redo().is_some() {}
        assert_eq!(edit.bytes(), b"Ka!?");
        edit.undo();
        edit.type_over(0..0, b"_");
        assert_eq!(edit.redo(), None);
    }
}
