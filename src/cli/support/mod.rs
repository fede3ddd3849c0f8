//! Code shared by the commands: reading inputs, indexing captures, printing, and handling signals.

pub(super) mod capture_notes;
mod client_config;
pub(super) mod entity_selection;
pub(super) mod exact_bytes;
pub(super) mod filter;
pub(super) mod index_input;
pub(super) mod indexing;
pub(super) mod input;
pub(super) mod input_kind;
pub(super) mod interrupt;
pub(super) mod left_out;
pub(super) mod live_input;
pub(super) mod output;
pub(super) mod paste_input;
pub(super) mod progress;
mod proxy_input;
pub(super) mod screen;
pub(super) mod segment_input;
pub(super) mod tui_input;
pub(super) mod value_schemas;
