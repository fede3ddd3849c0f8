//! Finds the messages in unlabelled bytes, such as a paste, and works out what each one is.

mod attached;
mod bad_sizes;
mod correlate;
mod header;
mod requests;
mod split;

pub(crate) use attached::is_ambiguous_id;
pub use correlate::{Identification, IdentifiedMessage, PasteCorrelator};
pub(crate) use header::RequestHeader;
pub(crate) use requests::{Endpoints, RequestState, Requests, SeenRequest};
pub use split::{FrameRange, split_messages};
