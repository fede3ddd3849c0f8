//! The documented library API, re-exported at the crate root. A thin facade over the other layers.

mod decode;
mod error;
mod field;
mod frame;
#[cfg(feature = "internals")]
pub mod fuzzing;
mod message;
#[cfg(feature = "captures")]
mod trace;

pub use decode::{DecodeOptions, Paste, decode_bytes, decode_text};
pub use error::{Error, ErrorKind};
pub use field::{Field, Value};
pub use frame::{decode_request, decode_response};
pub use message::{Confidence, Message, Problem, Reading, Severity};
#[cfg(feature = "captures")]
pub use trace::{Exchange, Filter, OpenOptions, Trace};
