//! What each API does for an application, and which error codes mean that the operation failed.

use std::collections::BTreeSet;

use crate::analysis::check::incidents::{
    requests::{is_read_only_admin, wording::named},
    traffic::Traffic,
};
use crate::analysis::history::{ErrorClass, ErrorFate, error_fates::Failure};
use crate::protocol::schema::{ApiKey, ApiProperty, error_codes::*};
use crate::source::session::{Entity, Exchange};

/// The requests without which an application cannot work, and what each does.
const OPERATIONS: &[(ApiKey, &str)] = &[
    (ApiKey::API_VERSIONS, "negotiate API versions"),
    (ApiKey::SASL_HANDSHAKE, "log in"),
    (ApiKey::SASL_AUTHENTICATE, "log in"),
    (ApiKey::METADATA, "look up topics"),
    (ApiKey::CREATE_TOPICS, "create a topic"),
    (ApiKey::FIND_COORDINATOR, "find the coordinator of"),
    (ApiKey::JOIN_GROUP, "join"),
    (ApiKey::SYNC_GROUP, "get its assignment in"),
    (ApiKey::HEARTBEAT, "stay in"),
    (ApiKey::CONSUMER_GROUP_HEARTBEAT, "take part in"),
    (ApiKey::SHARE_GROUP_HEARTBEAT, "take part in"),
    (ApiKey::STREAMS_GROUP_HEARTBEAT, "take part in"),
    (ApiKey::OFFSET_FETCH, "read the offsets of"),
    (ApiKey::OFFSET_COMMIT, "commit offsets to"),
    (ApiKey::TXN_OFFSET_COMMIT, "commit offsets to"),
    (ApiKey::FETCH, "fetch records"),
    (ApiKey::SHARE_FETCH, "fetch records for"),
    (ApiKey::SHARE_ACKNOWLEDGE, "acknowledge records for"),
    (ApiKey::OFFSET_FOR_LEADER_EPOCH, "validate its position"),
    (ApiKey::LIST_OFFSETS, "look up offsets"),
    (ApiKey::INIT_PRODUCER_ID, "get a producer id"),
    (ApiKey::ADD_PARTITIONS_TO_TXN, "add partitions to a transaction"),
    (ApiKey::ADD_OFFSETS_TO_TXN, "commit offsets to"),
    (ApiKey::END_TXN, "end a transaction"),
];

/// What a request tries to do, such as `join group billing`.
pub(super) fn describe(request: &Exchange, groups: &BTreeSet<String>) -> String {
    let api = request.api_key();
    let Some((_, operation)) = OPERATIONS.iter().find(|(other, _)| *other == api) else {
        return format!("complete {api}");
    };
    if !groups.is_empty() {
        format!("{operation} {}", named("group", groups.iter().map(String::as_str)))
    } else if api == ApiKey::FIND_COORDINATOR {
        format!("{operation} its transactions")
    } else if Entity::Group.may_be_in(request) {
        // The group id was cut off.
        format!("{operation} its group")
    } else {
        (*operation).to_owned()
    }
}

pub(super) fn is_essential(api: ApiKey) -> bool {
    OPERATIONS.iter().any(|(other, _)| *other == api)
}

/// Whether a failure harms the client, and no other detector judges it. A step of a protocol counts if
/// the client never gets past it.
pub(super) fn counts(traffic: &Traffic<'_>, failure: &Failure) -> bool {
    let Failure { n, api, code, class, .. } = *failure;
    if api == ApiKey::PRODUCE || api.is(ApiProperty::Telemetry) {
        return false;
    }
    let is_unknown_topic = matches!(code, UNKNOWN_TOPIC_OR_PARTITION | UNKNOWN_TOPIC_ID);
    match (api, class) {
        (_, ErrorClass::StartUp | ErrorClass::Answer) => false,
        (_, ErrorClass::Step) => {
            (code != REBALANCE_IN_PROGRESS || api == ApiKey::SYNC_GROUP)
                && traffic.history.error_fates().get(n, code) == ErrorFate::Lasting
        }
        (ApiKey::METADATA | ApiKey::FETCH | ApiKey::SHARE_FETCH | ApiKey::LIST_OFFSETS, _)
            if is_unknown_topic =>
        {
            false
        }
        // For Describe and List requests, a final error is a valid answer. Only a retriable error
        // means that the cluster was unable to answer.
        _ => {
            !matches!(code, REPLICA_NOT_AVAILABLE | FETCH_SESSION_ID_NOT_FOUND)
                && (!is_read_only_admin(api) || class.is_retried() && !is_unknown_topic)
        }
    }
}

/// Whether a single response with this error stops an application, so that the error is reported
/// even without retries.
pub(super) fn stops_application(failure: &Failure) -> bool {
    let has_own_detector = matches!(
        failure.code,
        INVALID_PRODUCER_EPOCH
            | PRODUCER_FENCED
            | SASL_AUTHENTICATION_FAILED
            | UNSUPPORTED_SASL_MECHANISM
            | TOPIC_AUTHORIZATION_FAILED
            | GROUP_AUTHORIZATION_FAILED
            | CLUSTER_AUTHORIZATION_FAILED
            | TRANSACTIONAL_ID_AUTHORIZATION_FAILED
    );
    is_essential(failure.api) && failure.class == ErrorClass::Fatal && !has_own_detector
}
