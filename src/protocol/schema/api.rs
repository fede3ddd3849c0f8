//! API keys, and the per-API rules that the definitions do not express, such as header versions.

use super::Definition;

/// The number that identifies an API in a request header.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ApiKey(pub i16);

impl ApiKey {
    /// Placeholder for a response whose request is unknown.
    pub const UNKNOWN: ApiKey = ApiKey(-1);
}

/// The header version for a request of `version`.
///
/// 2 if the request is flexible, otherwise 1. ControlledShutdown v0 predates the client ID in
/// headers and uses 0 (see Kafka's `ApiMessageType.requestHeaderVersion`).
pub fn request_header_version(request: &Definition, version: i16) -> i16 {
    if request.api_key == Some(ApiKey::CONTROLLED_SHUTDOWN.0) && version == 0 {
        0
    } else if request.flexible.contains(version) {
        2
    } else {
        1
    }
}

/// The header version for a response of `version`.
///
/// 1 if the response is flexible, otherwise 0. ApiVersions responses always use 0, because a client
/// must parse one before it knows which versions the broker supports (KIP-511).
pub fn response_header_version(response: &Definition, version: i16) -> i16 {
    if response.api_key != Some(ApiKey::API_VERSIONS.0) && response.flexible.contains(version) {
        1
    } else {
        0
    }
}

/// The response version that a broker uses when it does not support the request's version.
///
/// Only ApiVersions has one: a v0 body with error 35, UNSUPPORTED_VERSION (KIP-511).
pub fn fallback_version(api: ApiKey) -> Option<i16> {
    (api == ApiKey::API_VERSIONS).then_some(0)
}

/// Whether a Produce request body has a transactional ID before `Acks`, as it does since v3
/// (KIP-98). `Acks` is read from every Produce request before decoding, because `acks=0` is the
/// only case in which no response is sent.
pub fn produce_starts_with_transactional_id(version: i16) -> bool {
    version >= 3
}

/// Defines a constant for each embedded API, and the table of their names.
macro_rules! apis {
    ($($key:literal $vis:vis $constant:ident $name:literal)*) => {
        #[allow(dead_code, reason = "every API has a constant")]
        impl ApiKey {
            $($vis const $constant: ApiKey = ApiKey($key);)*

            /// The names of the embedded APIs, indexed by key.
            pub(super) const NAMES: &[&str] = &[$($name),*];
        }
    };
}

apis! {
    0 pub PRODUCE "Produce"
    1 pub FETCH "Fetch"
    2 pub(crate) LIST_OFFSETS "ListOffsets"
    3 pub(crate) METADATA "Metadata"
    4 pub(crate) LEADER_AND_ISR "LeaderAndIsr"
    5 pub(crate) STOP_REPLICA "StopReplica"
    6 pub(crate) UPDATE_METADATA "UpdateMetadata"
    7 pub CONTROLLED_SHUTDOWN "ControlledShutdown"
    8 pub(crate) OFFSET_COMMIT "OffsetCommit"
    9 pub(crate) OFFSET_FETCH "OffsetFetch"
    10 pub(crate) FIND_COORDINATOR "FindCoordinator"
    11 pub(crate) JOIN_GROUP "JoinGroup"
    12 pub HEARTBEAT "Heartbeat"
    13 pub(crate) LEAVE_GROUP "LeaveGroup"
    14 pub SYNC_GROUP "SyncGroup"
    15 pub(crate) DESCRIBE_GROUPS "DescribeGroups"
    16 pub(crate) LIST_GROUPS "ListGroups"
    17 pub SASL_HANDSHAKE "SaslHandshake"
    18 pub API_VERSIONS "ApiVersions"
    19 pub(crate) CREATE_TOPICS "CreateTopics"
    20 pub(crate) DELETE_TOPICS "DeleteTopics"
    21 pub(crate) DELETE_RECORDS "DeleteRecords"
    22 pub(crate) INIT_PRODUCER_ID "InitProducerId"
    23 pub(crate) OFFSET_FOR_LEADER_EPOCH "OffsetForLeaderEpoch"
    24 pub(crate) ADD_PARTITIONS_TO_TXN "AddPartitionsToTxn"
    25 pub(crate) ADD_OFFSETS_TO_TXN "AddOffsetsToTxn"
    26 pub(crate) END_TXN "EndTxn"
    27 pub(crate) WRITE_TXN_MARKERS "WriteTxnMarkers"
    28 pub(crate) TXN_OFFSET_COMMIT "TxnOffsetCommit"
    29 pub(crate) DESCRIBE_ACLS "DescribeAcls"
    30 pub(crate) CREATE_ACLS "CreateAcls"
    31 pub(crate) DELETE_ACLS "DeleteAcls"
    32 pub(crate) DESCRIBE_CONFIGS "DescribeConfigs"
    33 pub(crate) ALTER_CONFIGS "AlterConfigs"
    34 pub(crate) ALTER_REPLICA_LOG_DIRS "AlterReplicaLogDirs"
    35 pub(crate) DESCRIBE_LOG_DIRS "DescribeLogDirs"
    36 pub SASL_AUTHENTICATE "SaslAuthenticate"
    37 pub(crate) CREATE_PARTITIONS "CreatePartitions"
    38 pub(crate) CREATE_DELEGATION_TOKEN "CreateDelegationToken"
    39 pub(crate) RENEW_DELEGATION_TOKEN "RenewDelegationToken"
    40 pub(crate) EXPIRE_DELEGATION_TOKEN "ExpireDelegationToken"
    41 pub(crate) DESCRIBE_DELEGATION_TOKEN "DescribeDelegationToken"
    42 pub(crate) DELETE_GROUPS "DeleteGroups"
    43 pub(crate) ELECT_LEADERS "ElectLeaders"
    44 pub(crate) INCREMENTAL_ALTER_CONFIGS "IncrementalAlterConfigs"
    45 pub(crate) ALTER_PARTITION_REASSIGNMENTS "AlterPartitionReassignments"
    46 pub(crate) LIST_PARTITION_REASSIGNMENTS "ListPartitionReassignments"
    47 pub(crate) OFFSET_DELETE "OffsetDelete"
    48 pub(crate) DESCRIBE_CLIENT_QUOTAS "DescribeClientQuotas"
    49 pub(crate) ALTER_CLIENT_QUOTAS "AlterClientQuotas"
    50 pub(crate) DESCRIBE_USER_SCRAM_CREDENTIALS "DescribeUserScramCredentials"
    51 pub(crate) ALTER_USER_SCRAM_CREDENTIALS "AlterUserScramCredentials"
    52 pub(crate) VOTE "Vote"
    53 pub(crate) BEGIN_QUORUM_EPOCH "BeginQuorumEpoch"
    54 pub(crate) END_QUORUM_EPOCH "EndQuorumEpoch"
    55 pub(crate) DESCRIBE_QUORUM "DescribeQuorum"
    56 pub(crate) ALTER_PARTITION "AlterPartition"
    57 pub(crate) UPDATE_FEATURES "UpdateFeatures"
    58 pub ENVELOPE "Envelope"
    59 pub(crate) FETCH_SNAPSHOT "FetchSnapshot"
    60 pub(crate) DESCRIBE_CLUSTER "DescribeCluster"
    61 pub(crate) DESCRIBE_PRODUCERS "DescribeProducers"
    62 pub(crate) BROKER_REGISTRATION "BrokerRegistration"
    63 pub(crate) BROKER_HEARTBEAT "BrokerHeartbeat"
    64 pub(crate) UNREGISTER_BROKER "UnregisterBroker"
    65 pub(crate) DESCRIBE_TRANSACTIONS "DescribeTransactions"
    66 pub(crate) LIST_TRANSACTIONS "ListTransactions"
    67 pub(crate) ALLOCATE_PRODUCER_IDS "AllocateProducerIds"
    68 pub(crate) CONSUMER_GROUP_HEARTBEAT "ConsumerGroupHeartbeat"
    69 pub(crate) CONSUMER_GROUP_DESCRIBE "ConsumerGroupDescribe"
    70 pub(crate) CONTROLLER_REGISTRATION "ControllerRegistration"
    71 pub(crate) GET_TELEMETRY_SUBSCRIPTIONS "GetTelemetrySubscriptions"
    72 pub(crate) PUSH_TELEMETRY "PushTelemetry"
    73 pub(crate) ASSIGN_REPLICAS_TO_DIRS "AssignReplicasToDirs"
    74 pub(crate) LIST_CONFIG_RESOURCES "ListConfigResources"
    75 pub(crate) DESCRIBE_TOPIC_PARTITIONS "DescribeTopicPartitions"
    76 pub(crate) SHARE_GROUP_HEARTBEAT "ShareGroupHeartbeat"
    77 pub(crate) SHARE_GROUP_DESCRIBE "ShareGroupDescribe"
    78 pub(crate) SHARE_FETCH "ShareFetch"
    79 pub(crate) SHARE_ACKNOWLEDGE "ShareAcknowledge"
    80 pub(crate) ADD_RAFT_VOTER "AddRaftVoter"
    81 pub(crate) REMOVE_RAFT_VOTER "RemoveRaftVoter"
    82 pub(crate) UPDATE_RAFT_VOTER "UpdateRaftVoter"
    83 pub(crate) INITIALIZE_SHARE_GROUP_STATE "InitializeShareGroupState"
    84 pub(crate) READ_SHARE_GROUP_STATE "ReadShareGroupState"
    85 pub(crate) WRITE_SHARE_GROUP_STATE "WriteShareGroupState"
    86 pub(crate) DELETE_SHARE_GROUP_STATE "DeleteShareGroupState"
    87 pub(crate) READ_SHARE_GROUP_STATE_SUMMARY "ReadShareGroupStateSummary"
    88 pub(crate) STREAMS_GROUP_HEARTBEAT "StreamsGroupHeartbeat"
    89 pub(crate) STREAMS_GROUP_DESCRIBE "StreamsGroupDescribe"
    90 pub(crate) DESCRIBE_SHARE_GROUP_OFFSETS "DescribeShareGroupOffsets"
    91 pub(crate) ALTER_SHARE_GROUP_OFFSETS "AlterShareGroupOffsets"
    92 pub(crate) DELETE_SHARE_GROUP_OFFSETS "DeleteShareGroupOffsets"
    93 pub(crate) STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE "StreamsGroupTopologyDescriptionUpdate"
    94 pub(crate) UNREGISTER_CONTROLLER "UnregisterController"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn constants_name_their_apis() {
        assert_eq!(ApiKey::METADATA.name(), Some("Metadata"));
        assert_eq!(ApiKey::UNREGISTER_CONTROLLER.name(), ApiKey::NAMES.last().copied());
    }
}
