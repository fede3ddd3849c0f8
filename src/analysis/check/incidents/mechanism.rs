//! Decides which error codes an incident can produce. No delay produces MESSAGE_TOO_LARGE.

use super::kind::{IncidentKind, Property};
use crate::analysis::history::is_retried;
use crate::protocol::schema::error_codes::*;

impl IncidentKind {
    /// Whether a response with `code` can follow from an incident of this kind. `is_claimed` says
    /// that the incident cites the response, or is about the same code.
    pub(super) fn can_produce(self, code: i16, is_claimed: bool) -> bool {
        let is_delay = self.has(Property::OnlyDelays);
        match code {
            _ if self == IncidentKind::SlowReplication => follows_late_replication(code),
            UNKNOWN_TOPIC_OR_PARTITION
            | UNKNOWN_TOPIC_ID
            | KAFKA_STORAGE_ERROR
            | LISTENER_NOT_FOUND
            | NOT_ENOUGH_REPLICAS
                if is_delay =>
            {
                false
            }
            _ if follows_disruption(code) => true,
            _ => is_claimed && !is_delay && self != IncidentKind::BrokerUnavailable,
        }
    }
}

pub(super) fn lacks_replicas(code: i16) -> bool {
    matches!(code, NOT_ENOUGH_REPLICAS | NOT_ENOUGH_REPLICAS_AFTER_APPEND)
}

/// The errors of a write that is not replicated in time, and of the requests that wait for it.
fn follows_late_replication(code: i16) -> bool {
    matches!(
        code,
        NOT_ENOUGH_REPLICAS_AFTER_APPEND
            | REQUEST_TIMED_OUT
            | COORDINATOR_NOT_AVAILABLE
            | CONCURRENT_TRANSACTIONS
            | OFFSET_NOT_AVAILABLE
            | REBALANCE_IN_PROGRESS
            | UNSTABLE_OFFSET_COMMIT
            | OUT_OF_ORDER_SEQUENCE_NUMBER
    )
}

/// Whether a valid request can get this code because it came late, or after another one was lost.
fn follows_disruption(code: i16) -> bool {
    is_retried(code) && code != CORRUPT_MESSAGE
        || matches!(
            code,
            UNKNOWN_SERVER_ERROR
                | OFFSET_OUT_OF_RANGE
                | ILLEGAL_GENERATION
                | UNKNOWN_MEMBER_ID
                | MEMBER_ID_REQUIRED
                | FENCED_MEMBER_EPOCH
                | STALE_MEMBER_EPOCH
                | OUT_OF_ORDER_SEQUENCE_NUMBER
                | DUPLICATE_SEQUENCE_NUMBER
                | UNKNOWN_PRODUCER_ID
                | INVALID_PRODUCER_EPOCH
                | PRODUCER_FENCED
                | INVALID_TXN_STATE
                | INVALID_RECORD_STATE
                | TRANSACTION_ABORTABLE
                | REBOOTSTRAP_REQUIRED
        )
}
