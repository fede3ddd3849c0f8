//! Counts records from the decode events of their batch headers.

use crate::protocol::event::{Code, Problem, Role, Severity, Value};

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
