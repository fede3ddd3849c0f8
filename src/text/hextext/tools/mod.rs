//! Output formats of particular programs, other than dumps with offsets.

pub(super) mod display_escapes;
mod log_label;
pub(super) mod log_numbers;
pub(super) mod node_buffer;
pub(super) mod packet_summary;
pub(super) mod sed_list;
pub(super) mod tshark;
pub(super) mod vim;
