//! The event interface between decoders and their consumers.
//!
//! A decoder pushes a flat, well-nested stream of events into a [`Sink`]: compounds are entered and
//! left, leaves carry a value and its span, and errors are reported as [`Problem`]s. The object
//! tree, the list summaries and the framing heuristics are all sinks.

mod context;
mod meaning;
mod node;
mod partitions;
mod problem;
mod sinks;
mod text;
mod units;
mod value;
mod walker;

pub use context::{Assignor, Context, GroupType, Topic};
pub use meaning::{Attributes, Meaning, Names};
pub use node::{Node, Role, Section, Shape};
pub(crate) use partitions::ranges;
pub use problem::{Code, FieldRef, Problem, RejectedAt, Severity};
pub(crate) use sinks::{DynSink, FieldSink, OnField, ProblemSink, Scope};
pub(crate) use text::{Form, Naming, Piece, Text};
pub use units::n_bytes;
pub(crate) use units::{
    DAY, HOUR, MICROSECOND, MILLISECOND, MIN_ROUNDED_SIZE, MINUTE, SECOND, counted, duration,
    listed, n_trailing_bytes, only_n_remain, rounded_size, size_with_prefix, spaced_hex, times,
};
pub use value::{Prefix, Value};
pub(crate) use walker::record_set::{self, RecordSet};
pub use walker::{Stop, Walker};

use std::sync::Arc;

use uuid::Uuid;

use crate::protocol::wire::{BufferId, Span};

/// Whether a sink wants the content of the compound just entered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Descend {
    /// Deliver its events.
    Into,
    /// Deliver nothing until the matching `leave`. Problems inside are still reported, except in
    /// records, which are not decoded.
    Skip,
}

/// Receives a flat, well-nested stream of decode events. Each span lies inside its parent's, except
/// in a buffer decompressed from a [`Role::Compressed`] parent.
pub trait Sink {
    /// A compound starts at offset `at`. Returns whether its content is wanted.
    fn enter(&mut self, node: &Node, buffer: BufferId, at: usize) -> Descend;
    /// A leaf was read.
    fn value(&mut self, node: &Node, value: Value<'_>, span: Span);
    /// The innermost open compound ends at offset `at` (exclusive) of the buffer in which it
    /// started.
    fn leave(&mut self, at: usize);
    /// A problem was found in the innermost open compound. Decoding continues where possible.
    fn problem(&mut self, problem: Problem);
    /// The receiver would reject the message because of a field that is well-formed. By default,
    /// the wrong record format in a request is a problem, and the others are ignored.
    fn rejection(&mut self, stage: RejectedAt, problem: Problem) {
        if stage == RejectedAt::Validation {
            self.problem(problem);
        }
    }
    /// The value at `source` was decompressed into a new buffer. Buffers are numbered from 1 in
    /// order of creation. The next compound starts in the new buffer, and its parent is in the
    /// buffer of `source`. A sink that needs the bytes clones the `Arc`.
    fn buffer(&mut self, buffer: BufferId, source: Span, bytes: &Arc<Vec<u8>>) {
        let _ = (buffer, source, bytes);
    }
    /// The batches of the innermost open compound follow. With the result of `describe`, one that the
    /// sink skips can be decoded later.
    #[allow(private_interfaces, reason = "only sinks in this crate override it")]
    fn record_set(&mut self, describe: &dyn Fn() -> RecordSet) {
        let _ = describe;
    }
    /// The string `node` has only the bytes `text` of the `len` that it declares. They and its length
    /// follow later as undecoded bytes.
    fn short_string(&mut self, node: &Node, text: Span, len: usize) {
        let _ = (node, text, len);
    }
    /// Whether to decode the content of bytes fields. If not, they are delivered as plain values.
    fn wants_content(&self) -> bool {
        true
    }
    /// Whether the sink's memory grows with each node. If not, the number of nodes in decompressed
    /// data is not limited, and the limit on its bytes applies to each batch. Such a sink must drop the
    /// buffers of a batch at its end, and sees their numbers repeat after the 65,535th.
    fn keeps_nodes(&self) -> bool {
        true
    }
    /// Resolves a topic id to its name, if the sink knows it. The name determines whether records
    /// have an internal format.
    fn topic_name(&self, id: Uuid) -> Option<&str> {
        let _ = id;
        None
    }
}
