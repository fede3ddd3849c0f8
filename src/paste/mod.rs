//! Decodes a paste (text in any notation, or raw bytes) into messages and notes, without any I/O.
//!
//! [`decode`] is the simple entry point. It returns the items and notes of the best interpretation:
//!
//! ```text
//! let decoded = paste::decode(catalogue, text.as_bytes(), PasteOptions::default())?;
//! for item in &decoded.items { /* item.tree, item.kind, item.header(), item.positions() */ }
//! for note in &decoded.notes { /* note.text, note.position */ }
//! ```
//!
//! [`decode`] holds every tree in memory. To stream the items or to inspect the other
//! interpretations, call [`Paste::parse`] and then [`Paste::visit_best`] or [`Paste::visit`].
//!
//! Malformed messages are not errors: their trees carry the problems. The text of notes and errors
//! may quote the input, so escape it before display.

mod compat;
mod error;
pub(crate) mod flags;
mod gaps;
mod hints;
mod item;
mod log_numbers;
mod messages;
mod options;
mod packets;
mod parse;
mod parts;
mod prepare;
mod rank;
mod recognise;
mod stated_request;
mod structure;
pub(crate) mod structure_spec;
#[cfg(test)]
mod tests;

pub use compat::*;
pub(crate) use error::PasteError;
pub(crate) use item::{ItemKind, NoteKind, PasteItem, PasteNote, PasteVisitor};
pub(crate) use log_numbers::ExplainedNumber;
pub(crate) use options::{DecodeMode, PasteOptions};
pub use packets::{PacketPayloads, extract_payloads};
pub(crate) use parse::Paste;
pub use rank::Fit;
pub(crate) use rank::RankedInterpretation;
pub use recognise::is_request;

use crate::schema::Catalogue;

/// Maximum number of notes that [`decode`] collects. A 1 MB paste can produce 100,000.
const MAX_COLLECTED_NOTES: usize = 1000;

/// The items and notes of a paste's best interpretation, each in input order.
#[derive(Debug, Default)]
pub(crate) struct DecodedPaste {
    pub items: Vec<PasteItem>,
    pub notes: Vec<PasteNote>,
}

/// Decodes the best interpretation of `input`.
///
/// # Errors
/// Fails if the input contains no bytes to decode, is a capture file, or contradicts the structure
/// named in `options`.
pub(crate) fn decode(
    catalogue: &'static Catalogue,
    input: &[u8],
    options: PasteOptions,
) -> Result<DecodedPaste, PasteError> {
    let mut decoded = DecodedPaste::default();
    Paste::parse(catalogue, input, options)?.visit_best(&mut decoded)?;
    Ok(decoded)
}

impl PasteVisitor for DecodedPaste {
    type Error = PasteError;

    fn item(&mut self, item: PasteItem) -> Result<(), PasteError> {
        self.items.push(item);
        Ok(())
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
