//! Decodes pasted text or bytes into messages and notes, without any I/O.

mod fit;
mod packets;
mod prepare;

pub use fit::{Fit, fit, is_log, is_request, is_token, message_problem, tree_problem};
pub use packets::{Unpacked, unpack};
pub use prepare::{capture_in, owed, pieces, prepare, split};
