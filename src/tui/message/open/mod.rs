//! The state of an open message, which the tree and the grid share: its cursors, folds and edits.

mod batches;
mod buffers;
pub(super) mod cache;
mod choosing;
mod comments;
pub(super) mod decode_as;
pub(super) mod edit_buffer;
pub(super) mod editing;
pub(super) mod error_codes;
mod faults;
pub(super) mod field_query;
mod field_search;
pub(super) mod folding;
pub(super) mod highlights;
mod jumps;
pub(super) mod leaf_index;
pub(super) mod open_message;
pub(super) mod pending_jump;
mod records;
pub(super) mod side_choice;
mod values;
mod view_state;
