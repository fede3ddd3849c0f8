//! Counts records from the decode events of their batch headers.

use crate::protocol::event::{Code, Problem, Role, Severity, Value};
use crate::protocol::wire::Span;

/// Counts the records of whole batches. A broker cuts the last batch of a partition at the fetch
/// size limit, and the consumer discards it. A compressed message set counts as one record, to
/// avoid decompressing it.
#[derive(Clone, Copy, Debug, Default)]
pub(super) enum RecordCounter {
    /// No entry is waiting to be counted.
    #[default]
    Idle,
    InBatch,
    InMessage,
}

impl RecordCounter {
    pub(super) fn enter(&mut self, role: Role) {
        match role {
            Role::Batch => *self = RecordCounter::InBatch,
            Role::Message => *self = RecordCounter::InMessage,
            _ => {}
        }
    }

    /// The decoder reports a cut entry before any of its fields.
    pub(super) fn problem(&mut self, problem: &Problem) {
        if (problem.severity, problem.code) == (Severity::Note, Code::PartialBatch) {
            *self = RecordCounter::Idle;
        }
    }

    /// The number of records that a field adds.
    #[inline(always)]
    pub(super) fn value(&mut self, role: Role, value: Value<'_>) -> u32 {
        let n_records = match (*self, role, value) {
            (RecordCounter::InMessage, ..) => 1,
            (RecordCounter::InBatch, Role::RecordsCount, Value::Int32(count)) => count,
            _ => return 0,
        };
        *self = RecordCounter::Idle;
        u32::try_from(n_records).unwrap_or(0)
    }
}

/// Adds up the bytes of a partly captured message that were not read, except in counted batches.
#[derive(Debug, Default)]
pub(super) struct UnreadBytes {
    n_bytes: usize,
    /// The number of open nodes from the outermost batch on; 0 outside batches.
    depth_in_batch: usize,
    has_batch: bool,
}

impl UnreadBytes {
    /// After its last batch, a flexible message has the empty tagged fields of the partition, the
    /// topic and the body.
    const TRAILER_LEN: usize = 3;

    pub(super) fn enter(&mut self, role: Role) {
        if self.depth_in_batch > 0 || matches!(role, Role::Batch | Role::Message) {
            self.depth_in_batch += 1;
            self.has_batch = true;
        }
    }

    pub(super) fn leave(&mut self) {
        self.depth_in_batch = self.depth_in_batch.saturating_sub(1);
    }

    /// `counter` must not have seen this value yet.
    #[inline(always)]
    pub(super) fn value(&mut self, role: Role, span: Span, counter: RecordCounter) {
        let is_counted = self.depth_in_batch > 0 && matches!(counter, RecordCounter::Idle);
        if matches!(role, Role::NotCaptured | Role::Undecoded) && !is_counted {
            self.n_bytes += span.len;
        }
    }

    /// Whether the bytes are too few to hold a name, a partition, an error code or a batch.
    pub(super) fn hides_nothing(&self) -> bool {
        self.has_batch && self.n_bytes <= UnreadBytes::TRAILER_LEN
    }
}
