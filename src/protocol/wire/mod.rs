//! Reads Kafka's primitive encodings (big-endian integers, varints and length prefixes) from
//! untrusted bytes, and records the [`Span`] of each.
//!
//! Invariant: every length is checked against the available bytes, so no input causes an allocation
//! or a panic.

pub(crate) mod asterisks;
mod cursor;
pub(crate) mod gaps;
mod name;
mod pieces;
mod prefetch;
mod span;

pub use cursor::{Cursor, ReadError};
pub use name::{all_bytes, is_same_name};
pub use pieces::Pieces;
pub use prefetch::{prefetch, prefetch_front};
pub use span::{BufferId, Span};
