//! An input to its messages. A capture, paste or log segment enters, and its exchanges, batches
//! and records leave, decoded on demand.

pub mod hextext;
pub(crate) mod log_segment;
pub(crate) mod paste;
pub(crate) mod record_scan;
pub mod session;
