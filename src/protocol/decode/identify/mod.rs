//! Finds the messages in unlabelled bytes, such as a paste, and works out what each one is.

mod attached;
mod correlate;
mod split;

pub use correlate::{Identification, IdentifiedMessage, PasteCorrelator};
pub use split::{FrameRange, split_messages};
