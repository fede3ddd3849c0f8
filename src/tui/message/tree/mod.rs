//! The pane of the object tree.

mod ancestors;
pub(super) mod draw_tree;
mod short_values;
mod summary;
mod summary_line;
pub(super) mod tree_lines;
pub(super) mod tree_options;
pub(super) mod tree_window;
pub(super) mod value_cell;
