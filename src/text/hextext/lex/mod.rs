//! Tokenisers shared by the notation parsers: comments, strings, escapes, numbers and markers.

pub(super) mod bytes;
mod correction;
pub(super) mod element_index;
pub(super) mod ellipsis;
pub(super) mod endpoint;
pub(super) mod gdb_repeats;
pub(super) mod hex;
pub(super) mod number;
pub(super) mod scan;
pub(super) mod timestamp;
pub(super) mod unescape;
