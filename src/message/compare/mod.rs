//! Computes the differences between two versions of a message definition, or between two decoded
//! messages. `render` formats them.

mod align;
mod bytes;
mod keys;
mod messages;
mod parts;
mod payloads;
mod versions;

pub use bytes::{FieldLocation, LocationPair, location_pairs};
pub(crate) use keys::key_fields;
pub use messages::{Difference, differences};
pub(crate) use parts::{ComparedPart, differences_in_parts};
pub(crate) use payloads::PayloadComparison;
pub use versions::{Change, Encoding, FieldSignature, changes};
