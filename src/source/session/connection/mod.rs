//! Turns reassembled TCP streams into index rows.
//!
//! [`FlowReceiver`] takes the events of the flow layer. A connection's `transport` detects and
//! removes TLS, its `streams` buffer the plaintext, the `framer` finds the messages in it, and the
//! [`RowWriter`] adds them to the index.

mod backlog;
mod extent;
mod framer;
mod preamble;
mod receiver;
mod rows;
mod streams;
mod transport;

pub(super) use receiver::{ConnectionTable, FlowReceiver};
pub(super) use rows::RowWriter;
