//! What each API does for an application, and which error codes mean that the operation failed.

use std::collections::BTreeSet;

use crate::analysis::check::incidents::{
    requests::{is_read_only_admin, wording::named},
    traffic::Traffic,
};
use crate::analysis::history::{ErrorFate, retries::is_transient};
use crate::protocol::schema::{ApiKey, error_codes::*};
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
pub(super) fn describe(api: ApiKey, groups: &BTreeSet<String>) -> String {
    let Some((_, operation)) = OPERATIONS.iter().find(|(other, _)| *other == api) else {
        return format!("complete {api}");
    };
    if !groups.is_empty() {
        format!("{operation} {}", named("group", groups.iter().map(String::as_str)))
    } else if api == ApiKey::FIND_COORDINATOR {
        format!("{operation} its transactions")
    } else {
        (*operation).to_owned()
    }
}

/// The first group that an application's request is about; `None` for an administrative request.
pub(super) fn group(traffic: &Traffic<'_>, exchange: &Exchange) -> Option<String> {
    if !is_essential(exchange.api_key()) {
        return None;
    }
    traffic.session.entity_ids(exchange, Entity::Group).into_iter().next()
}

fn is_essential(api: ApiKey) -> bool {
    OPERATIONS.iter().any(|(other, _)| *other == api)
}

/// Whether the error `code` in an exchange counts towards a persistent error. A step of a protocol
/// does if the client never gets past it.
pub(super) fn counts(traffic: &Traffic<'_>, exchange: &Exchange, code: i16) -> bool {
    match (exchange.api_key(), code) {
        (ApiKey::PRODUCE, _) => false,
        (_, CONCURRENT_TRANSACTIONS | UNSTABLE_OFFSET_COMMIT)
        | (ApiKey::SYNC_GROUP, REBALANCE_IN_PROGRESS) => {
            traffic.history.error_fates().get(exchange.n, code) == ErrorFate::Lasting
        }
        (api, _) => is_failure(api, code),
    }
}

/// Whether a code is a failure that harms the client and that no other detector judges.
fn is_failure(api: ApiKey, code: i16) -> bool {
    match (api, code) {
        (ApiKey::GET_TELEMETRY_SUBSCRIPTIONS | ApiKey::PUSH_TELEMETRY, _) => false,
        (
            ApiKey::METADATA | ApiKey::FETCH | ApiKey::SHARE_FETCH | ApiKey::LIST_OFFSETS,
            UNKNOWN_TOPIC_OR_PARTITION | UNKNOWN_TOPIC_ID,
        ) => false,
        // These error codes are not failures: they are normal steps of a protocol, or say that
        // something does or does not exist.
        (ApiKey::API_VERSIONS, UNSUPPORTED_VERSION)
        | (ApiKey::OFFSET_FETCH, GROUP_ID_NOT_FOUND)
        | (
            _,
            MEMBER_ID_REQUIRED
            | REBALANCE_IN_PROGRESS
            | TOPIC_ALREADY_EXISTS
            | OPERATION_NOT_ATTEMPTED
            | REBOOTSTRAP_REQUIRED
            | ELECTION_NOT_NEEDED
            | REPLICA_NOT_AVAILABLE
            | FETCH_SESSION_ID_NOT_FOUND,
        ) => false,
        // For Describe and List requests, a final error is a valid answer. Only a retriable error
        // means that the cluster was unable to answer.
        _ if is_read_only_admin(api) => {
            is_transient(code) && !matches!(code, UNKNOWN_TOPIC_OR_PARTITION | UNKNOWN_TOPIC_ID)
        }
        _ => true,
    }
}

/// Whether a single response with this error stops an application, so that the error is reported
/// even without retries.
pub(super) fn is_fatal(api: ApiKey, code: i16) -> bool {
    // These errors do not count as fatal: clients recover by rejoining or resetting their position,
    // or another detector reports them.
    let is_judged_elsewhere = matches!(
        code,
        OFFSET_OUT_OF_RANGE
            | ILLEGAL_GENERATION
            | UNKNOWN_MEMBER_ID
            | FENCED_MEMBER_EPOCH
            | STALE_MEMBER_EPOCH
            | INVALID_PRODUCER_EPOCH
            | PRODUCER_FENCED
            | SASL_AUTHENTICATION_FAILED
            | UNSUPPORTED_SASL_MECHANISM
            | TOPIC_AUTHORIZATION_FAILED
            | GROUP_AUTHORIZATION_FAILED
            | CLUSTER_AUTHORIZATION_FAILED
            | TRANSACTIONAL_ID_AUTHORIZATION_FAILED
    );
    is_essential(api) && !is_transient(code) && !is_judged_elsewhere
}

/// Whether a code sends the client to another broker.
pub(super) fn is_redirect(code: i16) -> bool {
    matches!(code, NOT_LEADER_OR_FOLLOWER | FENCED_LEADER_EPOCH | NOT_COORDINATOR | NOT_CONTROLLER)
}

/// The older API that clients try when a broker refuses this one.
pub(super) fn fallback(api: ApiKey) -> Option<ApiKey> {
    match api {
        ApiKey::CONSUMER_GROUP_HEARTBEAT => Some(ApiKey::JOIN_GROUP),
        ApiKey::CONSUMER_GROUP_DESCRIBE => Some(ApiKey::DESCRIBE_GROUPS),
        ApiKey::DESCRIBE_TOPIC_PARTITIONS | ApiKey::DESCRIBE_CLUSTER => Some(ApiKey::METADATA),
        ApiKey::INCREMENTAL_ALTER_CONFIGS => Some(ApiKey::ALTER_CONFIGS),
        _ => None,
    }
}
