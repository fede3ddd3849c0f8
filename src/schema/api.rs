//! API keys, and the per-API rules that the definitions do not express, such as header versions.

use super::Definition;

/// The number that identifies an API in a request header.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ApiKey(pub i16);

impl ApiKey {
    /// Placeholder for a response whose request is unknown.
    pub const UNKNOWN: ApiKey = ApiKey(-1);
    pub const PRODUCE: ApiKey = ApiKey(0);
    pub const FETCH: ApiKey = ApiKey(1);
    pub const CONTROLLED_SHUTDOWN: ApiKey = ApiKey(7);
    pub const HEARTBEAT: ApiKey = ApiKey(12);
    pub const SYNC_GROUP: ApiKey = ApiKey(14);
    pub const SASL_HANDSHAKE: ApiKey = ApiKey(17);
    pub(crate) const END_TXN: ApiKey = ApiKey(26);
    pub(crate) const SHARE_FETCH: ApiKey = ApiKey(78);
    pub const API_VERSIONS: ApiKey = ApiKey(18);
    pub const SASL_AUTHENTICATE: ApiKey = ApiKey(36);
    pub const ENVELOPE: ApiKey = ApiKey(58);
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

impl ApiKey {
    /// The names of the embedded APIs, indexed by key.
    pub(super) const NAMES: &[&str] = &[
        "Produce",
        "Fetch",
        "ListOffsets",
        "Metadata",
        "LeaderAndIsr",
        "StopReplica",
        "UpdateMetadata",
        "ControlledShutdown",
        "OffsetCommit",
        "OffsetFetch",
        "FindCoordinator",
        "JoinGroup",
        "Heartbeat",
        "LeaveGroup",
        "SyncGroup",
        "DescribeGroups",
        "ListGroups",
        "SaslHandshake",
        "ApiVersions",
        "CreateTopics",
        "DeleteTopics",
        "DeleteRecords",
        "InitProducerId",
        "OffsetForLeaderEpoch",
        "AddPartitionsToTxn",
        "AddOffsetsToTxn",
        "EndTxn",
        "WriteTxnMarkers",
        "TxnOffsetCommit",
        "DescribeAcls",
        "CreateAcls",
        "DeleteAcls",
        "DescribeConfigs",
        "AlterConfigs",
        "AlterReplicaLogDirs",
        "DescribeLogDirs",
        "SaslAuthenticate",
        "CreatePartitions",
        "CreateDelegationToken",
        "RenewDelegationToken",
        "ExpireDelegationToken",
        "DescribeDelegationToken",
        "DeleteGroups",
        "ElectLeaders",
        "IncrementalAlterConfigs",
        "AlterPartitionReassignments",
        "ListPartitionReassignments",
        "OffsetDelete",
        "DescribeClientQuotas",
        "AlterClientQuotas",
        "DescribeUserScramCredentials",
        "AlterUserScramCredentials",
        "Vote",
        "BeginQuorumEpoch",
        "EndQuorumEpoch",
        "DescribeQuorum",
        "AlterPartition",
        "UpdateFeatures",
        "Envelope",
        "FetchSnapshot",
        "DescribeCluster",
        "DescribeProducers",
        "BrokerRegistration",
        "BrokerHeartbeat",
        "UnregisterBroker",
        "DescribeTransactions",
        "ListTransactions",
        "AllocateProducerIds",
        "ConsumerGroupHeartbeat",
        "ConsumerGroupDescribe",
        "ControllerRegistration",
        "GetTelemetrySubscriptions",
        "PushTelemetry",
        "AssignReplicasToDirs",
        "ListConfigResources",
        "DescribeTopicPartitions",
        "ShareGroupHeartbeat",
        "ShareGroupDescribe",
        "ShareFetch",
        "ShareAcknowledge",
        "AddRaftVoter",
        "RemoveRaftVoter",
        "UpdateRaftVoter",
        "InitializeShareGroupState",
        "ReadShareGroupState",
        "WriteShareGroupState",
        "DeleteShareGroupState",
        "ReadShareGroupStateSummary",
        "StreamsGroupHeartbeat",
        "StreamsGroupDescribe",
        "DescribeShareGroupOffsets",
        "AlterShareGroupOffsets",
        "DeleteShareGroupOffsets",
        "StreamsGroupTopologyDescriptionUpdate",
        "UnregisterController",
    ];
}
