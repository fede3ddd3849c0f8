//! Pairs an error code with the field of the request that the broker refused.

use super::{Evidence, FieldRef, Pointer};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{ApiKey, Direction, error_codes::*};
use crate::source::session::Index;

impl Evidence {
    /// For evidence that is an error code, the field of the request that was refused. `None` if the
    /// code describes the state of the cluster rather than the request.
    pub(in crate::analysis::check) fn refused(&self, index: &Index) -> Option<Evidence> {
        let Pointer::Field(error) = &self.pointer else {
            return None;
        };
        let exchange = index.exchange(self.n? as usize)?;
        exchange.request?;
        let code = error.error_code(index.sent_errors(&exchange))?;
        let api = exchange.api_key();
        let field = match request_field(api, code) {
            Some(field) => field,
            // Among several topics, only the place of the error tells which one was refused.
            None if error.is_in_topic() || index.used_topics(&exchange).count() == 1 => {
                topic_field(api, code)?.beside(error)
            }
            None => return None,
        };
        Some(Evidence {
            pointer: Pointer::Field(field),
            detail: format!("the value that was refused with {}", ErrorCode(code)).into(),
            ..self.clone()
        })
    }

    /// The other half of a refusal: the refused field for an error code, and the error code for a
    /// field of a failed request.
    pub(crate) fn counterpart(&self, index: &Index) -> Option<Pointer> {
        match &self.pointer {
            Pointer::Field(field) if field.side() == Direction::Request => {
                let has_failed = !index.errors(&index.exchange(self.n? as usize)?).is_empty();
                has_failed.then(|| Pointer::Field(FieldRef::error(None).beside(field)))
            }
            _ => Some(self.refused(index)?.pointer),
        }
    }
}

/// The field that an error code refuses, if the request has it once.
fn request_field(api: ApiKey, code: i16) -> Option<FieldRef> {
    let field = FieldRef::request;
    Some(match (api, code) {
        (_, INVALID_PRODUCER_EPOCH | PRODUCER_FENCED) if api != ApiKey::PRODUCE => {
            field(&["ProducerEpoch", "V3AndBelowProducerEpoch"])
        }
        (_, INVALID_REQUIRED_ACKS) => field(&["Acks"]),
        (_, INVALID_TRANSACTION_TIMEOUT) => field(&["TransactionTimeoutMs"]),
        (_, INVALID_SESSION_TIMEOUT) => field(&["SessionTimeoutMs"]),
        (_, UNSUPPORTED_ASSIGNOR) => field(&["ServerAssignor"]),
        (_, INVALID_REGULAR_EXPRESSION) => field(&["SubscribedTopicRegex"]),
        (_, FENCED_INSTANCE_ID | UNRELEASED_INSTANCE_ID) => {
            field(&["GroupInstanceId", "InstanceId"])
        }
        (_, UNKNOWN_MEMBER_ID) => field(&["MemberId"]),
        (_, ILLEGAL_GENERATION | FENCED_MEMBER_EPOCH | STALE_MEMBER_EPOCH) => {
            field(&["GenerationIdOrMemberEpoch", "GenerationId", "MemberEpoch"])
        }
        (_, INVALID_GROUP_ID | GROUP_AUTHORIZATION_FAILED) => {
            field(&["GroupId", "Key", "CoordinatorKeys", "GroupsNames"])
        }
        (_, TRANSACTIONAL_ID_AUTHORIZATION_FAILED) => {
            field(&["TransactionalId", "V3AndBelowTransactionalId", "Key", "CoordinatorKeys"])
        }
        (ApiKey::JOIN_GROUP, INCONSISTENT_GROUP_PROTOCOL) => field(&["Protocols"]),
        (_, UNSUPPORTED_SASL_MECHANISM) => field(&["Mechanism"]),
        _ => return None,
    })
}

/// The field that an error code refuses, if each topic or partition has one.
fn topic_field(api: ApiKey, code: i16) -> Option<FieldRef> {
    let field = FieldRef::request;
    Some(match (api, code) {
        (ApiKey::PRODUCE, MESSAGE_TOO_LARGE | RECORD_LIST_TOO_LARGE) => {
            field(&["batch_length", "message_size"]).in_batch()
        }
        (ApiKey::PRODUCE, INVALID_TIMESTAMP) => field(&["max_timestamp", "timestamp"]).in_batch(),
        (ApiKey::PRODUCE, OUT_OF_ORDER_SEQUENCE_NUMBER) => field(&["base_sequence"]).in_batch(),
        (ApiKey::PRODUCE, UNKNOWN_PRODUCER_ID) => field(&["producer_id"]).in_batch(),
        (ApiKey::PRODUCE, UNSUPPORTED_COMPRESSION_TYPE) => field(&["attributes"]).in_batch(),
        (ApiKey::PRODUCE, INVALID_RECORD | CORRUPT_MESSAGE) => field(&["Records"]),
        (ApiKey::PRODUCE, INVALID_PRODUCER_EPOCH | PRODUCER_FENCED) => {
            field(&["producer_epoch"]).in_batch()
        }
        (ApiKey::CREATE_TOPICS, INVALID_REPLICATION_FACTOR) => field(&["ReplicationFactor"]),
        (_, OFFSET_METADATA_TOO_LARGE) => field(&["CommittedMetadata"]),
        (_, OFFSET_OUT_OF_RANGE) => field(&["FetchOffset", "Offset"]),
        (_, INVALID_PARTITIONS) => field(&["NumPartitions", "Count"]),
        (_, INVALID_REPLICA_ASSIGNMENT) => field(&["Assignments", "Replicas"]),
        (_, INVALID_CONFIG) => field(&["Configs"]),
        (
            _,
            UNKNOWN_TOPIC_OR_PARTITION
            | UNKNOWN_TOPIC_ID
            | INVALID_TOPIC_EXCEPTION
            | TOPIC_AUTHORIZATION_FAILED,
        ) => field(&["Name", "Topic", "TopicId"]),
        _ => return None,
    })
}
