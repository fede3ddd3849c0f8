//! The message panes: the object tree, the hex grid with its editor, and the data inspector.

mod borrowing;
mod byte_range;
mod draw_panes;
mod edit_mode;
mod grid;
mod notes;
mod open;
mod panes;
mod scroll_marks;
#[cfg(test)]
pub(super) mod tests;
mod tree;

pub(super) use notes::{cause_lines, draw_notes, has_notes, note_lines, notes_view};
pub(super) use open::cache::MessageId;
pub(super) use open::decode_as::{describe_interpretation, parse_offset};
pub(super) use open::edit_buffer::{EditBuffer, SaveMark};
pub(super) use open::editing::head;
pub(super) use open::error_codes::{ErrorField, explain_error, main_error};
pub(super) use open::field_query::{field_column, field_filter};
pub(super) use open::highlights::Highlights;
pub(super) use open::open_message::OpenMessage;
pub(super) use panes::MessagePanes;
