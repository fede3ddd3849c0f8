//! Replacements of byte ranges.

use std::ops::Range;

/// Replaces one range of bytes. An empty range inserts, and no replacement removes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Edit {
    pub range: Range<usize>,
    pub replacement: Vec<u8>,
    pub effect: EditEffect,
}

/// What an edit does to the values of a message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum EditEffect {
    /// It changes only how they are encoded.
    Encoding,
    /// The replacement stands in for a value that the bytes do not contain.
    Placeholder,
    /// It removes a field that the version lacks. Holds its name and value.
    RemovesField(String),
    /// It removes bytes that belong to no field, but may be a value.
    RemovesData,
}

impl Edit {
    pub(crate) fn new(range: Range<usize>, replacement: impl Into<Vec<u8>>) -> Edit {
        Edit { range, replacement: replacement.into(), effect: EditEffect::Encoding }
    }

    pub(crate) fn placeholder(at: usize, replacement: impl Into<Vec<u8>>) -> Edit {
        Edit { effect: EditEffect::Placeholder, ..Edit::new(at..at, replacement) }
    }

    /// Removes `bytes`, which start at `at` and belong to no field. Zeros count as padding.
    pub(crate) fn surplus(at: usize, bytes: &[u8]) -> Edit {
        let effect = match bytes.iter().all(|&byte| byte == 0) {
            true => EditEffect::Encoding,
            false => EditEffect::RemovesData,
        };
        Edit { effect, ..Edit::new(at..at + bytes.len(), []) }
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
