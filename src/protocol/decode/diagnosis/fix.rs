//! The edits that make a repair, and the choice among the repairs of a diagnosis.

use super::{Case, Repair};
use crate::protocol::wire::Edit;

/// One way to make a repair.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Fix {
    /// In order, and without overlap.
    pub edits: Vec<Edit>,
    /// Whether the result is several size-prefixed messages.
    pub is_several: bool,
}

impl Fix {
    pub(crate) fn of(edits: impl Into<Vec<Edit>>) -> Fix {
        Fix { edits: edits.into(), is_several: false }
    }

    /// Replaces the first `len` of `total` bytes with the size prefix of the rest.
    pub(super) fn size_prefix(len: usize, total: usize) -> Fix {
        Fix::of([size_edit(0..len, total.saturating_sub(len))])
    }
}

pub(super) fn size_edit(range: std::ops::Range<usize>, size: usize) -> Edit {
    Edit::new(range, (size as u32).to_be_bytes())
}

/// What a diagnosis says to do.
#[derive(Debug)]
pub(crate) enum Choice<'a> {
    /// All of the most likely repairs give these bytes.
    Apply(&'a Fix, Vec<u8>),
    /// These repairs are equally likely, and have different results.
    Ambiguous(Vec<&'a Repair>),
    /// No edit of the bytes is known to help.
    Unknown,
}

/// Chooses among the `repairs` for `bytes`, which start with the most likely one.
pub(crate) fn choose_repair<'a>(repairs: &'a [Repair], bytes: &[u8]) -> Choice<'a> {
    let Some((best, fix)) = (repairs.first()).and_then(|best| Some((best, best.fixes.first()?)))
    else {
        return Choice::Unknown;
    };
    let Some(result) = Edit::apply(&fix.edits, bytes) else {
        return Choice::Unknown;
    };
    let tied = Vec::from_iter(repairs.iter().filter(|repair| repair.cost == best.cost));
    let is_same = |fix: &Fix| Edit::apply(&fix.edits, bytes).as_ref() == Some(&result);
    let agrees = |repair: &&Repair| !repair.fixes.is_empty() && repair.fixes.iter().all(is_same);
    match tied.iter().all(agrees) {
        true => Choice::Apply(fix, result),
        false => Choice::Ambiguous(tied),
    }
}

impl Repair {
    /// The same repair in a buffer that has `by` more bytes at its start.
    pub(super) fn shifted(mut self, by: usize) -> Repair {
        self.span.at += by;
        for edit in self.fixes.iter_mut().flat_map(|fix| &mut fix.edits) {
            edit.range = edit.range.start + by..edit.range.end + by;
        }
        self
    }
}

impl Case<'_> {
    /// The fix that makes `edits` after the size prefix, and updates that if there is one.
    pub(super) fn fix(&self, edits: impl Into<Vec<Edit>>) -> Fix {
        let mut fix = Fix::of(edits);
        if self.start == 4 && self.size().is_some() {
            let size = Edit::len_after(&fix.edits, self.bytes.len() - 4);
            fix.edits.insert(0, size_edit(0..4, size));
        }
        fix
    }

    /// The fix that gives a size prefix to the message that ends at `end`, before other messages.
    pub(super) fn separation(&self, end: usize, later: Option<Edit>) -> Fix {
        let size = size_edit(0..self.start, end.saturating_sub(self.start));
        Fix { edits: [size].into_iter().chain(later).collect(), is_several: true }
    }

    /// One fix for each of `values` as the int16 at `at`.
    pub(super) fn int16_fixes(&self, at: usize, values: &[i16]) -> Vec<Fix> {
        let fix = |value: &i16| self.fix([Edit::new(at..at + 2, value.to_be_bytes())]);
        values.iter().map(fix).collect()
    }
}
