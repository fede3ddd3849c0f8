//! An input to its messages. A capture or log segment enters, and its exchanges, batches and
//! records leave, decoded on demand.

pub mod log_segment;
#[cfg(feature = "captures")]
pub(crate) mod record_scan;
#[cfg(feature = "captures")]
pub mod session;
