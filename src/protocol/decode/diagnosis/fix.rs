//! The edits that make a repair, and the reasons not to make it.

use std::{fmt, ops::Range};

use super::Case;
use crate::protocol::decode::edit::Edit;

/// The way to make a repair.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Fix {
    /// In order, and without overlap.
    pub edits: Vec<Edit>,
    /// Whether the result is several size-prefixed messages.
    pub is_several: bool,
    /// Whether the result is only the start of a message.
    pub is_partial: bool,
    /// Whether the result is known to have a size prefix.
    pub is_sized: bool,
    /// Whether it compresses records anew, so that their content is not what was sent.
    pub(super) recompresses: bool,
    /// Why it is applied only if the user chooses its reading.
    pub doubt: Option<Doubt>,
    /// Why it is never applied: it would lose a value, or hide that one was lost.
    pub loss: Option<Doubt>,
}

/// Why a fix is shown, but not applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Doubt {
    /// Another reading is about as likely, and has other values.
    Ambiguous,
    /// It needs very many deviations, or leaves values that real messages do not have.
    Implausible,
    /// It leaves one list with a partition twice.
    RepeatsPartition,
    /// It leaves an element whose numbers look as if they were read one byte late.
    ShiftsElements,
    /// The search reached its limit before it had tried the other readings.
    Unfinished,
    /// The API and version of the message are not known.
    GuessedType,
    /// The pasted text has characters that may or may not be bytes.
    DoubtfulText,
    /// The version may be right, and newer than the definitions.
    LaterRelease,
    /// The bytes are valid for another API, but may as well be a wrong body.
    OtherApi,
    /// It removes or overwrites bytes that may be a value.
    RemovesData,
    /// It would have to make up a name, an array, a partition or an offset.
    InventsValue,
    /// It shortens a field by as much as the size prefix says is missing.
    LostBytes,
    /// The result has other topics or partitions than the request.
    ContradictsRequest,
}

impl Fix {
    pub(crate) fn of(edits: impl Into<Vec<Edit>>) -> Fix {
        Fix { edits: edits.into(), ..Fix::default() }
    }

    /// Whether the decoded result can be shown on the bytes that were sent.
    pub(crate) fn is_drawable(&self) -> bool {
        !self.is_several && !self.recompresses
    }
}

pub(super) fn size_edit(range: Range<usize>, size: usize) -> Edit {
    Edit::new(range, (size as u32).to_be_bytes())
}

impl Case<'_> {
    /// The fix that makes `edits` after the size prefix, and updates that if there is one.
    pub(super) fn fix(&self, edits: impl Into<Vec<Edit>>) -> Fix {
        let mut fix = Fix::of(edits);
        if self.start == 4 && self.size().is_some() {
            let size = Edit::len_after(&fix.edits, self.bytes.len() - 4);
            fix.edits.insert(0, size_edit(0..4, size).consequence_if(self.has_correct_size()));
        }
        fix
    }

    /// The fix that gives a size prefix to the message that ends at `end`, before other messages.
    pub(super) fn separation(&self, end: usize, later: Option<Edit>) -> Fix {
        let size = size_edit(0..self.start, end.saturating_sub(self.start));
        Fix { edits: [size].into_iter().chain(later).collect(), is_several: true, ..Fix::default() }
    }

    /// The fix that writes `value` as the int16 at `at`.
    pub(super) fn int16_fix(&self, at: usize, value: i16) -> Fix {
        self.fix([Edit::new(at..at + 2, value.to_be_bytes())])
    }
}

impl fmt::Display for Doubt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Doubt::Ambiguous => "another reading is about as likely",
            Doubt::Implausible => "a repair would only be a guess",
            Doubt::RepeatsPartition => "a repair would name a partition twice",
            Doubt::ShiftsElements => "a repair would leave numbers that look shifted by a byte",
            Doubt::Unfinished => "the search reached its limit, so other readings may fit too",
            Doubt::GuessedType => "a repair needs the request, or the API and version",
            Doubt::DoubtfulText => "the text may stand for other bytes",
            Doubt::LaterRelease => "the version may be from a later Kafka release",
            Doubt::OtherApi => "a repair would turn it into a message of another API",
            Doubt::RemovesData => "a repair would remove or overwrite what may be a value",
            Doubt::InventsValue => "a repair would have to make up the missing value",
            Doubt::LostBytes => "a repair would hide that data may have been lost",
            Doubt::ContradictsRequest => {
                "a repair would contradict the request's topics or partitions"
            }
        })
    }
}
