//! Reads the pastes that hold packets or a conversation.

pub(super) mod dump_capture;
pub(super) mod packets;
