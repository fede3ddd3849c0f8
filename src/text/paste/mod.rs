//! Decodes a paste (text in any notation, or raw bytes) into messages and notes, without any I/O.
//!
//! [`Paste::parse`] ranks the interpretations of the input, and [`Paste::visit_best`] or
//! [`Paste::visit`] passes the items and notes of one to a [`PasteVisitor`]. [`DecodedPaste`] is a
//! visitor that keeps them all in memory.
//!
//! Malformed messages are not errors: their trees carry the problems. The text of notes and errors
//! may quote the input, so escape it before display.

mod captured;
mod decoding;
mod earlier;
mod error;
pub(crate) mod flags;
mod gaps;
mod identify;
mod item;
pub(crate) mod labels;
mod log_numbers;
mod metadata_log;
mod options;
mod parse;
mod reading;
mod records;
pub(crate) mod saved;
mod signatures;
mod standalone;
pub(crate) mod structure_spec;
#[cfg(test)]
mod tests;

pub(crate) use captured::dump_capture::DumpCapture;
pub(crate) use earlier::EarlierRequest;
pub(crate) use error::PasteError;
pub(crate) use identify::verdict::Verdict;
pub(crate) use item::{ItemKind, NoteKind, PasteItem, PasteNote, PasteVisitor};
pub(crate) use log_numbers::ExplainedNumber;
pub(crate) use options::{Controls, DecodeMode, PasteOptions};
pub(crate) use parse::Paste;
pub(crate) use reading::prompts::parses_as;
pub(crate) use reading::rank::RankedInterpretation;
pub(crate) use records::{DecodedItem, PastedRecords, has_records, is_batches};

use crate::message::tree::TreeBudget;

/// Maximum number of notes that [`DecodedPaste`] collects. A 1 MB paste can produce 100,000.
const MAX_COLLECTED_NOTES: usize = 1000;

/// The items and notes of a paste's best interpretation, each in input order.
#[derive(Debug, Default)]
pub(crate) struct DecodedPaste {
    pub items: Vec<PasteItem>,
    pub notes: Vec<PasteNote>,
}

impl PasteVisitor for DecodedPaste {
    type Error = PasteError;

    fn item(&mut self, item: PasteItem) -> Result<(), PasteError> {
        self.items.push(item);
        Ok(())
    }

    fn budget(&self) -> TreeBudget<'static> {
        TreeBudget::WHOLE
    }

    fn note(&mut self, note: PasteNote) {
        if self.wants_notes() {
            self.notes.push(note);
        }
    }

    fn wants_notes(&self) -> bool {
        self.notes.len() < MAX_COLLECTED_NOTES
    }
}
