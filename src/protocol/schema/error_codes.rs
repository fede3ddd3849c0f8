//! The error codes that the program interprets, by their names in Kafka's `Errors` enum.

use std::ops::RangeInclusive;

use super::ApiKey;

/// Kafka's codes are consecutive from -1. The upper bound allows for future ones. Framing depends on
/// it, so a change can renumber exchanges.
pub(crate) const PLAUSIBLE_CODES: RangeInclusive<i16> = -1..=160;

/// Whether clients get this error when they connect or first find their coordinator.
pub(crate) fn is_start_up(api: ApiKey, code: i16) -> bool {
    match code {
        MEMBER_ID_REQUIRED | COORDINATOR_NOT_AVAILABLE | COORDINATOR_LOAD_IN_PROGRESS => true,
        UNSUPPORTED_VERSION => api == ApiKey::API_VERSIONS,
        _ => false,
    }
}

/// Whether every healthy client gets this code when it starts, rebalances or runs transactions.
pub(crate) fn is_protocol_step(api: ApiKey, code: i16) -> bool {
    is_start_up(api, code) || matches!(code, REBALANCE_IN_PROGRESS | CONCURRENT_TRANSACTIONS)
}

macro_rules! codes {
    ($($(#[$doc:meta])* $code:literal $name:ident)*) => {
        $($(#[$doc])* pub(crate) const $name: i16 = $code;)*

        #[cfg(test)]
        pub(crate) const NAMED_CODES: &[(i16, &str)] = &[$(($code, stringify!($name))),*];
    };
}

codes! {
    -1 UNKNOWN_SERVER_ERROR
    0 NONE
    1 OFFSET_OUT_OF_RANGE
    2 CORRUPT_MESSAGE
    3 UNKNOWN_TOPIC_OR_PARTITION
    5 LEADER_NOT_AVAILABLE
    6 NOT_LEADER_OR_FOLLOWER
    7 REQUEST_TIMED_OUT
    9 REPLICA_NOT_AVAILABLE
    10 MESSAGE_TOO_LARGE
    12 OFFSET_METADATA_TOO_LARGE
    14 COORDINATOR_LOAD_IN_PROGRESS
    15 COORDINATOR_NOT_AVAILABLE
    16 NOT_COORDINATOR
    17 INVALID_TOPIC_EXCEPTION
    18 RECORD_LIST_TOO_LARGE
    19 NOT_ENOUGH_REPLICAS
    20 NOT_ENOUGH_REPLICAS_AFTER_APPEND
    21 INVALID_REQUIRED_ACKS
    22 ILLEGAL_GENERATION
    23 INCONSISTENT_GROUP_PROTOCOL
    24 INVALID_GROUP_ID
    25 UNKNOWN_MEMBER_ID
    26 INVALID_SESSION_TIMEOUT
    /// Not a failure: the coordinator asks a member of a classic group to rejoin.
    27 REBALANCE_IN_PROGRESS
    29 TOPIC_AUTHORIZATION_FAILED
    30 GROUP_AUTHORIZATION_FAILED
    31 CLUSTER_AUTHORIZATION_FAILED
    32 INVALID_TIMESTAMP
    33 UNSUPPORTED_SASL_MECHANISM
    /// What a listener without SASL returns to SaslHandshake.
    34 ILLEGAL_SASL_STATE
    35 UNSUPPORTED_VERSION
    36 TOPIC_ALREADY_EXISTS
    37 INVALID_PARTITIONS
    38 INVALID_REPLICATION_FACTOR
    39 INVALID_REPLICA_ASSIGNMENT
    40 INVALID_CONFIG
    41 NOT_CONTROLLER
    42 INVALID_REQUEST
    44 POLICY_VIOLATION
    45 OUT_OF_ORDER_SEQUENCE_NUMBER
    46 DUPLICATE_SEQUENCE_NUMBER
    47 INVALID_PRODUCER_EPOCH
    48 INVALID_TXN_STATE
    50 INVALID_TRANSACTION_TIMEOUT
    /// Not a failure: the previous transaction is still completing, and clients retry.
    51 CONCURRENT_TRANSACTIONS
    53 TRANSACTIONAL_ID_AUTHORIZATION_FAILED
    55 OPERATION_NOT_ATTEMPTED
    56 KAFKA_STORAGE_ERROR
    58 SASL_AUTHENTICATION_FAILED
    59 UNKNOWN_PRODUCER_ID
    65 DELEGATION_TOKEN_AUTHORIZATION_FAILED
    69 GROUP_ID_NOT_FOUND
    70 FETCH_SESSION_ID_NOT_FOUND
    72 LISTENER_NOT_FOUND
    74 FENCED_LEADER_EPOCH
    76 UNSUPPORTED_COMPRESSION_TYPE
    /// Not a failure: the coordinator assigns a member id and the member rejoins with it (KIP-394).
    79 MEMBER_ID_REQUIRED
    82 FENCED_INSTANCE_ID
    84 ELECTION_NOT_NEEDED
    87 INVALID_RECORD
    88 UNSTABLE_OFFSET_COMMIT
    90 PRODUCER_FENCED
    100 UNKNOWN_TOPIC_ID
    110 FENCED_MEMBER_EPOCH
    111 UNRELEASED_INSTANCE_ID
    112 UNSUPPORTED_ASSIGNOR
    113 STALE_MEMBER_EPOCH
    120 TRANSACTION_ABORTABLE
    128 INVALID_REGULAR_EXPRESSION
    129 REBOOTSTRAP_REQUIRED
}
