//! An editable copy of a frame, with undo and redo. The capture itself is never modified.

use std::sync::Arc;

/// The edited bytes and their change history.
#[derive(Clone, Debug)]
pub(crate) struct EditBuffer {
    original: Arc<Vec<u8>>,
    bytes: Vec<u8>,
    done: Vec<Change>,
    undone: Vec<Change>,
}

/// The replacement of one byte range.
#[derive(Clone, Debug)]
struct Change {
    at: usize,
    removed: Vec<u8>,
    inserted: Vec<u8>,
}

impl EditBuffer {
    pub(super) fn new(original: Arc<Vec<u8>>) -> EditBuffer {
        EditBuffer { bytes: original.to_vec(), original, done: Vec::new(), undone: Vec::new() }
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

    /// Replaces `len` bytes at `at` with `inserted`. The range is clamped to the buffer.
    pub(super) fn replace(&mut self, at: usize, len: usize, inserted: &[u8]) {
        let at = at.min(self.bytes.len());
        let end = at.saturating_add(len).min(self.bytes.len());
        let removed: Vec<u8> = self.bytes.splice(at..end, inserted.iter().copied()).collect();
        self.undone.clear();
        self.done.push(Change { at, removed, inserted: inserted.to_vec() });
    }

    /// Makes one undo step of the last two changes, if the second replaced just what the first wrote.
    pub(super) fn merge_last_changes(&mut self) {
        if let [.., first, second] = self.done.as_mut_slice()
            && first.at == second.at
            && first.inserted == second.removed
        {
            first.inserted = std::mem::take(&mut second.inserted);
            self.done.pop();
        }
    }

    /// Undoes the last change and returns its offset.
    pub(super) fn undo(&mut self) -> Option<usize> {
        let change = self.done.pop()?;
        let end = change.at + change.inserted.len();
        self.bytes.splice(change.at..end, change.removed.iter().copied());
        let at = change.at;
        self.undone.push(change);
        Some(at)
    }

    /// Redoes the last undone change and returns its offset.
    pub(super) fn redo(&mut self) -> Option<usize> {
        let change = self.undone.pop()?;
        let end = change.at + change.removed.len();
        self.bytes.splice(change.at..end, change.inserted.iter().copied());
        let at = change.at;
        self.done.push(change);
        Some(at)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_change_can_be_undone_and_redone() {
        let mut edit = EditBuffer::new(Arc::new(b"kafka".to_vec()));
        edit.replace(0, 1, b"K");
        edit.replace(5, 0, b"!");
        edit.replace(1, 3, b"");
        edit.replace(9, 9, b"?");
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
        edit.replace(0, 0, b"_");
        assert_eq!(edit.redo(), None);
    }
}
