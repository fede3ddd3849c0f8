//! Replacements of byte ranges.

use std::ops::Range;

use crate::protocol::schema::{FieldPlan, OtherField, Versions};

/// Replaces one range of bytes. An empty range inserts, and no replacement removes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Edit {
    pub range: Range<usize>,
    pub replacement: Vec<u8>,
    pub effect: EditEffect,
    pub site: EditSite,
}

/// Where in the definition an edit is. An offset does not say whether removed bytes end one struct
/// or start the next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EditSite {
    Unknown,
    /// At the start of this field.
    Field {
        name: &'static str,
        versions: Versions,
    },
    /// After the untagged fields of the struct with this name.
    End(&'static str),
}

impl From<&FieldPlan> for EditSite {
    fn from(plan: &FieldPlan) -> EditSite {
        EditSite::Field { name: plan.node.name, versions: plan.field.versions }
    }
}

/// What an edit does to the values of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum EditEffect {
    /// It changes only how they are encoded.
    Encoding,
    /// It is no fault, but follows from other edits, like the new length of their container.
    Consequence,
    /// It inserts a field that was sent at this offset.
    MovedFrom(usize),
    /// The replacement stands in for a value that the bytes do not contain.
    Placeholder,
    /// It removes a field that the version lacks. The text gives its name and value.
    RemovesField(&'static OtherField, String),
    /// It removes a tagged-field count that the version lacks.
    RemovesTagCount,
    /// It undoes a mistake of the copy, as a checksum proves.
    Restores,
    /// It removes the rest of a message, which no reading explains.
    Unread,
}

impl Edit {
    pub(crate) fn new(range: Range<usize>, replacement: impl Into<Vec<u8>>) -> Edit {
        Edit {
            range,
            replacement: replacement.into(),
            effect: EditEffect::Encoding,
            site: EditSite::Unknown,
        }
    }

    /// Marks the edit of a length as a mere consequence, if that `was_right` for the sent bytes.
    pub(crate) fn consequence_if(self, was_right: bool) -> Edit {
        if was_right { Edit { effect: EditEffect::Consequence, ..self } } else { self }
    }

    pub(crate) fn at_site(self, site: impl Into<EditSite>) -> Edit {
        Edit { site: site.into(), ..self }
    }

    /// The insertion and the removal that move `bytes` from offset `from` to offset `to`.
    pub(crate) fn moving(bytes: &[u8], from: usize, to: usize) -> [Edit; 2] {
        [
            Edit { effect: EditEffect::MovedFrom(from), ..Edit::new(to..to, bytes) },
            Edit { effect: EditEffect::Consequence, ..Edit::new(from..from + bytes.len(), []) },
        ]
    }

    pub(crate) fn is_move(&self) -> bool {
        matches!(self.effect, EditEffect::MovedFrom(_))
    }

    /// Adapts the edit to a buffer that has `by` more bytes at its start.
    pub(crate) fn shift(&mut self, by: usize) {
        self.range = self.range.start + by..self.range.end + by;
        if let EditEffect::MovedFrom(from) = &mut self.effect {
            *from += by;
        }
    }

    pub(crate) fn placeholder(at: usize, replacement: impl Into<Vec<u8>>) -> Edit {
        Edit { effect: EditEffect::Placeholder, ..Edit::new(at..at, replacement) }
    }

    /// The length of `len` bytes after `edits`.
    pub(crate) fn len_after(edits: &[Edit], len: usize) -> usize {
        let n_added: usize = edits.iter().map(|edit| edit.replacement.len()).sum();
        let n_removed: usize = edits.iter().map(|edit| edit.range.len()).sum();
        (len + n_added).saturating_sub(n_removed)
    }

    /// Applies `edits`, which are in order. Returns `None` if they overlap or exceed `bytes`.
    pub(crate) fn apply(edits: &[Edit], bytes: &[u8]) -> Option<Vec<u8>> {
        let mut edited = Vec::with_capacity(bytes.len());
        let mut at = 0;
        for edit in edits {
            edited.extend_from_slice(bytes.get(at..edit.range.start)?);
            edited.extend_from_slice(&edit.replacement);
            at = edit.range.end;
        }
        edited.extend_from_slice(bytes.get(at..)?);
        Some(edited)
    }
}
