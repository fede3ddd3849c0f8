//! The pane of the hex grid, with its editor, the selected field and the data inspector.

pub(super) mod draw_field;
pub(super) mod draw_grid;
pub(super) mod draw_inspector;
mod grid_shades;
pub(super) mod hex_editor;
mod inspector;
