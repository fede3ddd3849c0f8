//! The message panes: the object tree, the hex grid with its editor, and the data inspector.

mod ancestors;
mod borrowing;
mod byte_range;
mod cache;
mod decode_as;
mod draw_field;
mod draw_grid;
mod draw_inspector;
mod draw_panes;
mod draw_tree;
mod edit_buffer;
mod editing;
mod faults;
mod field_query;
mod field_search;
mod folding;
mod grid_shades;
mod hex_editor;
mod highlights;
mod inspector;
mod jumps;
mod leaf_index;
mod notes;
mod open_message;
mod panes;
mod pending_jump;
mod scroll_marks;
mod side_choice;
mod summary;
#[cfg(test)]
pub(super) mod tests;
mod tree_lines;
mod tree_options;
mod tree_window;
mod value_cell;
mod view_state;

pub(super) use cache::MessageId;
pub(super) use decode_as::{describe_interpretation, parse_offset};
pub(super) use edit_buffer::EditBuffer;
pub(super) use editing::head;
pub(super) use faults::{causes, root_cause};
pub(super) use field_query::{field_column, field_filter};
pub(super) use highlights::Highlights;
pub(super) use notes::{cause_lines, draw_notes, has_notes, note_lines, notes_view};
pub(super) use open_message::OpenMessage;
pub(super) use panes::MessagePanes;
