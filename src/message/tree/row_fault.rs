//! What a row of a recovered tree says about its fault.

use super::repair::leading_hex;
use crate::protocol::decode::{Edit, EditEffect, EditSite};
use crate::protocol::schema::{OtherField, OtherFieldKind, Versions};
use crate::protocol::wire::{BufferId, Span};

/// The most bytes that the note beside a value quotes.
const MAX_NOTED_BYTES: usize = 8;

/// The fault of one node.
#[derive(Clone, Debug)]
pub(crate) struct RowFault {
    /// The wrong bytes; empty where bytes are missing.
    pub span: Span,
    /// A few words beside the value, such as `expected 200`.
    pub note: String,
    /// Replaces the description of the field, such as `versions 3+ have it`.
    pub remark: String,
}

impl RowFault {
    fn new(edit: &Edit, note: impl Into<String>, remark: impl Into<String>) -> RowFault {
        let span = Span::new(BufferId::FRAME, edit.range.start, edit.range.end);
        RowFault { span, note: note.into(), remark: remark.into() }
    }

    /// For a node that consists of the bytes `inserted` by `edit`.
    pub(super) fn missing(edit: &Edit, inserted: &[u8]) -> RowFault {
        let remark = match (&edit.effect, edit.site) {
            (EditEffect::Placeholder, EditSite::Field { versions, .. }) => having(versions),
            (EditEffect::Placeholder, _) => "not sent".to_owned(),
            _ => format!("expected {}", leading_hex(inserted)),
        };
        RowFault::new(edit, "", remark)
    }

    pub(super) fn other_field(edit: &Edit, other: &OtherField) -> RowFault {
        let remark = match other.kind {
            OtherFieldKind::TaggedHere(tag) => format!("expected as tagged field {tag}"),
            _ => format!("only {}", having(other.plan.field.versions)),
        };
        RowFault::new(edit, "unexpected", remark)
    }

    pub(super) fn unexpected(edit: &Edit) -> RowFault {
        let remark = match edit.effect {
            EditEffect::RemovesTagCount => "a tagged-fields count, which this version lacks",
            _ => "these bytes belong to no field",
        };
        RowFault::new(edit, "", remark)
    }

    /// For a field at `span` that belongs at the offset of `edit`.
    pub(super) fn moved(edit: &Edit, span: Span) -> RowFault {
        let direction = if edit.range.start < span.at { "earlier" } else { "later" };
        let remark = format!("belongs {direction}, at 0x{:04x}", edit.range.start);
        RowFault { span, ..RowFault::new(edit, "out of order", remark) }
    }

    /// For a node in which `edit` replaces the bytes `written`.
    pub(super) fn replaced(edit: &Edit, written: &[u8]) -> RowFault {
        let (found, expected) = (leading_hex(written), leading_hex(&edit.replacement));
        let note = match written.len() {
            1..=MAX_NOTED_BYTES => format!("written {found}"),
            _ => "misencoded".to_owned(),
        };
        RowFault::new(edit, note, format!("written {found}, expected {expected}"))
    }

    /// For a string or bytes field whose length prefix, `written`, is replaced by `edit`.
    pub(super) fn wrong_length(edit: &Edit, written: &[u8]) -> RowFault {
        let (found, expected) = (leading_hex(written), leading_hex(&edit.replacement));
        let note = match written {
            [] => "no length".to_owned(),
            _ => format!("length {found}"),
        };
        let note = format!("{note}, expected {expected}");
        RowFault::new(edit, "wrong length", note)
    }

    pub(super) fn with_note(self, note: impl Into<String>) -> RowFault {
        RowFault { note: note.into(), ..self }
    }
}

/// Says which versions have a field.
fn having(versions: Versions) -> String {
    match (versions.min, versions.max) {
        (0, i16::MAX) => "every version has it".to_owned(),
        (min, max) if min == max => format!("version {versions} has it"),
        _ => format!("versions {versions} have it"),
    }
}
