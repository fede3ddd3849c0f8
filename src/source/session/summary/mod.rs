//! Summarises each message during indexing: its topics, error codes, record count and problems.
//!
//! Invariant: messages are summarised in the order in which they were framed, so cluster metadata
//! from one message is available for the next.

mod batch;
mod facts;
mod masking;
mod schema;
mod sparse;
mod worker;

pub(super) use batch::{MessageBatch, MessageKind};
pub use facts::{Facts, NoSummary, Summariser};
pub use schema::SchemaSummariser;
pub(super) use schema::metadata_log_facts;
pub(super) use sparse::SparseMessage;
pub(super) use worker::SummaryWorker;
