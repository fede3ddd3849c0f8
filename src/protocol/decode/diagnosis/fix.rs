//! The edits that make a repair, and the choice among the repairs of a diagnosis.

use std::collections::BTreeSet;

use super::{Case, Repair};
use crate::protocol::decode::edit::{Edit, EditEffect};

/// One way to make a repair.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Fix {
    /// In order, and without overlap.
    pub edits: Vec<Edit>,
    /// Whether the result is several size-prefixed messages.
    pub is_several: bool,
    /// Whether it compresses records anew, so that their content is not what was sent.
    pub(super) recompresses: bool,
    /// Whether the first edit only makes the size prefix agree with the others.
    pub(super) updates_size: bool,
    pub(super) doubt: Option<Doubt>,
}

/// Why the fix of the best explanation is not applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Doubt {
    /// The result has a value that real messages do not have.
    Implausible,
    /// It removes bytes that may be a value.
    RemovesData,
}

impl Fix {
    pub(crate) fn of(edits: impl Into<Vec<Edit>>) -> Fix {
        let edits = edits.into();
        let removes_data = edits.iter().any(|edit| edit.effect == EditEffect::RemovesData);
        Fix { edits, doubt: removes_data.then_some(Doubt::RemovesData), ..Fix::default() }
    }

    /// Whether the decoded result can be shown on the bytes that were sent.
    pub(crate) fn is_drawable(&self) -> bool {
        !self.is_several && !self.recompresses
    }

    pub(super) fn apply(&self, bytes: &[u8]) -> Option<Vec<u8>> {
        Edit::apply(&self.edits, bytes)
    }

    /// The edits without the update of the size prefix that follows from them.
    pub(super) fn own_edits(&self) -> &[Edit] {
        match self.edits.as_slice() {
            [_, rest @ ..] if self.updates_size => rest,
            edits => edits,
        }
    }

    /// Replaces the first `len` of `total` bytes with the size prefix of the rest.
    pub(super) fn size_prefix(len: usize, total: usize) -> Fix {
        Fix::of([size_edit(0..len, total.saturating_sub(len))])
    }
}

pub(super) fn size_edit(range: std::ops::Range<usize>, size: usize) -> Edit {
    Edit::new(range, (size as u32).to_be_bytes())
}

/// How sure a diagnosis is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Confidence {
    /// No other reading with plausible values comes close.
    High,
    /// A guess.
    Low,
}

impl Confidence {
    pub(crate) fn of(repairs: &[Repair], bytes: &[u8]) -> Confidence {
        match choose_repair(repairs, bytes) {
            Choice::Apply => Confidence::High,
            Choice::Doubtful(Doubt::RemovesData) | Choice::Unknown
                if repairs.first().is_some_and(Repair::is_confident) =>
            {
                Confidence::High
            }
            _ => Confidence::Low,
        }
    }

    /// The name in JSON.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Confidence::High => "high",
            Confidence::Low => "low",
        }
    }
}

/// What a diagnosis says to do.
#[derive(Debug)]
pub(crate) enum Choice {
    /// All of the most likely repairs give the same bytes.
    Apply,
    /// Describes the repairs that are equally good, and have different results.
    Ambiguous(Vec<String>),
    /// The only good repair may change the data.
    Doubtful(Doubt),
    /// No edit of the bytes is known to help.
    Unknown,
}

/// Chooses among the `repairs` for `bytes`, which start with the most likely one.
pub(crate) fn choose_repair(repairs: &[Repair], bytes: &[u8]) -> Choice {
    let Some(best) = repairs.first() else {
        return Choice::Unknown;
    };
    let Some((fix, result)) = best.first_result(bytes) else {
        return Choice::Unknown;
    };
    let mut tied = repairs.iter().filter(|repair| repair.cost == best.cost);
    let is_same = |fix: &Fix| fix.apply(bytes).as_ref() == Some(&result);
    let agrees = |repair: &Repair| !repair.fixes.is_empty() && repair.fixes.iter().all(is_same);
    let descriptions = tied.clone().map(Repair::with_offsets);
    match (tied.all(agrees), fix.doubt) {
        (true, None) => Choice::Apply,
        (true, Some(doubt)) => Choice::Doubtful(doubt),
        (false, _) => Choice::Ambiguous(descriptions.collect()),
    }
}

impl Repair {
    /// The first way to make the repair, and what it makes of `bytes`.
    pub(crate) fn first_result(&self, bytes: &[u8]) -> Option<(&Fix, Vec<u8>)> {
        let fix = self.fixes.first()?;
        Some((fix, fix.apply(bytes)?))
    }

    /// The message, followed by the offsets at which the repair could be made.
    fn with_offsets(&self) -> String {
        let other_edits = self.fixes.iter().skip(1).filter_map(|fix| fix.own_edits().first());
        let mut offsets: BTreeSet<usize> = other_edits.map(|edit| edit.range.start).collect();
        offsets.insert(self.span.at);
        let offsets: Vec<String> = offsets.iter().map(|at| format!("0x{at:04x}")).collect();
        format!("{} (at {})", self.message, offsets.join(" or "))
    }

    /// The same repair in a buffer that has `by` more bytes at its start.
    pub(super) fn shifted(mut self, by: usize) -> Repair {
        self.span.at += by;
        for edit in self.fixes.iter_mut().flat_map(|fix| &mut fix.edits) {
            edit.shift(by);
        }
        self.faults.iter_mut().for_each(|fault| fault.span.at += by);
        self
    }
}

impl Case<'_> {
    /// The fix that makes `edits` after the size prefix, and updates that if there is one.
    pub(super) fn fix(&self, edits: impl Into<Vec<Edit>>) -> Fix {
        let mut fix = Fix::of(edits);
        if self.start == 4 && self.size().is_some() {
            let size = Edit::len_after(&fix.edits, self.bytes.len() - 4);
            fix.edits.insert(0, size_edit(0..4, size).consequence_if(self.has_correct_size()));
            fix.updates_size = true;
        }
        fix
    }

    /// Whether `fix` lowers one number by as much as the size prefix exceeds the message. A length
    /// and the size then agree on bytes that are not there.
    pub(super) fn hides_lost_bytes(&self, fix: &Fix) -> bool {
        let number =
            |bytes: &[u8]| bytes.iter().fold(0, |high: i64, &low| high << 8 | i64::from(low));
        let ([edit], Some(size)) = (fix.own_edits(), self.size()) else {
            return false;
        };
        let n_lost = size - (self.bytes.len() as i64 - 4);
        let old = self.bytes.get(edit.range.clone()).unwrap_or_default();
        old.len() == edit.replacement.len()
            && n_lost > 0
            && number(old).checked_sub(number(&edit.replacement)) == Some(n_lost)
    }

    /// The fix that gives a size prefix to the message that ends at `end`, before other messages.
    pub(super) fn separation(&self, end: usize, later: Option<Edit>) -> Fix {
        let size = size_edit(0..self.start, end.saturating_sub(self.start));
        Fix { edits: [size].into_iter().chain(later).collect(), is_several: true, ..Fix::default() }
    }

    /// One fix for each of `values` as the int16 at `at`.
    pub(super) fn int16_fixes(&self, at: usize, values: &[i16]) -> Vec<Fix> {
        let fix = |value: &i16| self.fix([Edit::new(at..at + 2, value.to_be_bytes())]);
        values.iter().map(fix).collect()
    }
}
