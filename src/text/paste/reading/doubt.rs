//! The reasons why pasted text may stand for other bytes than those that were read.

use crate::text::hextext::LineColumn;
use crate::text::paste::item::PasteNote;

/// Why the text may stand for other bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TextDoubt {
    /// This text could be bytes, but is not read.
    Skipped(LineColumn),
    /// These words are read because they complete the last string.
    CompletesString(LineColumn),
    /// gdb may have omitted a final zero here.
    OmittedZero(LineColumn),
    /// This text within a malformed message may be a shell's prompt, or data.
    Prompt(LineColumn),
    /// The bytes have spaces in place of this text, which was taken for a prompt.
    BlankedPrompt(LineColumn),
    /// Another notation keeps or drops more of the text, and decodes as well.
    RivalNotation,
}

impl TextDoubt {
    pub(super) fn place(self) -> Option<LineColumn> {
        match self {
            TextDoubt::Skipped(place)
            | TextDoubt::CompletesString(place)
            | TextDoubt::Prompt(place)
            | TextDoubt::BlankedPrompt(place)
            | TextDoubt::OmittedZero(place) => Some(place),
            TextDoubt::RivalNotation => None,
        }
    }

    /// The note that points at the text. A rival notation has its own.
    pub(crate) fn note(self) -> Option<PasteNote> {
        let text = match self {
            TextDoubt::Skipped(_) => "this text may be data too, but is not read as such",
            TextDoubt::CompletesString(_) => {
                "this text completes the last field, but may not be data"
            }
            TextDoubt::OmittedZero(_) => {
                "gdb may have omitted a final zero, which the size prefix counts"
            }
            TextDoubt::Prompt(_) => "this text may be a shell's prompt, or data",
            TextDoubt::BlankedPrompt(_) => {
                "this text is taken for a shell's prompt, and the bytes have spaces in its place"
            }
            TextDoubt::RivalNotation => return None,
        };
        Some(PasteNote::source(self.place()?, text.to_owned()))
    }
}
