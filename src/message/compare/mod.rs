//! Computes the differences between two versions of a message definition, or between two decoded
//! messages. `render` formats them.

mod align;
mod bytes;
mod compat;
mod keys;
mod messages;
mod versions;

pub use bytes::{FieldLocation, LocationPair, location_pairs};
pub use compat::*;
pub(crate) use keys::key_fields;
pub use messages::{Difference, differences};
pub use versions::{Change, Encoding, FieldSignature, changes};
