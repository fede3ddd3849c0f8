//! Writes a capture in which the selected messages are redacted and no other payload remains.

mod boundaries;
mod capture;
mod connection;
mod copy;
mod messages;
mod numbering;
mod packet;
mod spool;
mod topic_names;

pub(crate) use boundaries::unconfirmed_exchanges;
#[cfg(feature = "internals")]
pub(crate) use capture::write_redacted_capture;
pub(crate) use copy::RedactedCopy;
pub(super) use numbering::Numbering;
