//! API keys, and the per-API rules that the definitions do not express, such as header versions.

use super::Definition;

/// The number that identifies an API in a request header.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ApiKey(pub i16);

impl ApiKey {
    /// Placeholder for a response whose request is unknown.
    pub const UNKNOWN: ApiKey = ApiKey(-1);

    /// An API that is not embedded has no property.
    pub(crate) fn is(self, property: ApiProperty) -> bool {
        let row = usize::try_from(self.0).ok().and_then(|key| ApiKey::PROPERTIES.get(key));
        row.is_some_and(|properties| properties.contains(&property))
    }

    /// Whether a request sets up a connection or reports metrics, and so says nothing about a
    /// client's work.
    pub(crate) fn is_overhead(self) -> bool {
        self.is(ApiProperty::Handshake) || self.is(ApiProperty::Telemetry)
    }

    /// Whether a request is overhead, or only leads a client to the broker that does its work.
    pub(crate) fn is_preliminary(self) -> bool {
        self.is(ApiProperty::Discovery) || self.is_overhead()
    }

    /// Whether a client that starts may send a request to its bootstrap address.
    pub(crate) fn is_start_up(self) -> bool {
        self.is(ApiProperty::AnyBroker) || self == ApiKey::INIT_PRODUCER_ID
    }

    pub(crate) fn family(self) -> ApiFamily {
        use ApiProperty::{Commit, Heartbeat, LongPoll, Lookup, Rebalance};
        match self {
            ApiKey::PRODUCE => return ApiFamily::Write,
            ApiKey::SHARE_ACKNOWLEDGE | ApiKey::FETCH_SNAPSHOT => return ApiFamily::Read,
            ApiKey::LEAVE_GROUP => return ApiFamily::Group,
            ApiKey::BROKER_HEARTBEAT => return ApiFamily::Routine,
            ApiKey::INIT_PRODUCER_ID
            | ApiKey::ADD_PARTITIONS_TO_TXN
            | ApiKey::ADD_OFFSETS_TO_TXN
            | ApiKey::TXN_OFFSET_COMMIT
            | ApiKey::END_TXN
            | ApiKey::WRITE_TXN_MARKERS => return ApiFamily::Transaction,
            _ => {}
        }
        if self.is(LongPoll) {
            ApiFamily::Read
        } else if self.is(Rebalance) || self.is(Commit) {
            ApiFamily::Group
        } else if self.is(Lookup) || self.is(Heartbeat) || self.is_overhead() {
            ApiFamily::Routine
        } else {
            ApiFamily::Administration
        }
    }

    /// The APIs that have `property`, in the order of their keys.
    pub(crate) fn having(property: ApiProperty) -> impl Iterator<Item = ApiKey> + Clone {
        (0..).map(ApiKey).take(ApiKey::NAMES.len()).filter(move |api| api.is(property))
    }
}

/// The kind of work that an API does, by which a list is easier to scan.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum ApiFamily {
    Write,
    Read,
    Group,
    Transaction,
    /// Lookups, heartbeats and the setup of a connection.
    Routine,
    #[default]
    Administration,
}

/// What an API is for, as far as two or more rules ask.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ApiProperty {
    /// Reads records, and waits up to `MaxWaitMs` for some to arrive.
    LongPoll,
    /// Keeps a member in its group.
    Heartbeat,
    /// A heartbeat that also joins, leaves and carries assignments (KIP-848).
    Assigning,
    /// A step of a classic rebalance, which waits for the other members.
    Rebalance,
    /// Commits a group's offsets.
    Commit,
    /// Sets up a connection: negotiates versions or logs in.
    Handshake,
    /// Concerns a client's metrics (KIP-714).
    Telemetry,
    /// Every broker answers it alike, so a bootstrap address can serve it.
    AnyBroker,
    /// Only asks for information, so a client that closes need not wait for it.
    Lookup,
    /// Leads a client to the broker that does its work.
    Discovery,
    /// Asks which partitions a topic has.
    TopicLookup,
    /// Names resources whose configs it reads or changes.
    Configs,
}

/// The header version for a request of `version`.
///
/// Unless the definition states it, 2 if the request is flexible, otherwise 1. ControlledShutdown v0 predates the client ID in
/// headers and uses 0 (see Kafka's `ApiMessageType.requestHeaderVersion`).
pub fn request_header_version(request: &Definition, version: i16) -> i16 {
    if let Some(stated) = request.stated_header_version(version) {
        stated
    } else if request.api_key == Some(ApiKey::CONTROLLED_SHUTDOWN.0) && version == 0 {
        0
    } else if request.flexible.contains(version) {
        2
    } else {
        1
    }
}

/// The header version for a response of `version`.
///
/// Unless the definition states it, 1 if the response is flexible, otherwise 0. ApiVersions responses always use 0, because a client
/// must parse one before it knows which versions the broker supports (KIP-511).
pub fn response_header_version(response: &Definition, version: i16) -> i16 {
    if let Some(stated) = response.stated_header_version(version) {
        stated
    } else if response.api_key != Some(ApiKey::API_VERSIONS.0)
        && response.flexible.contains(version)
    {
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

/// Defines a constant for each embedded API, and the tables of their names and properties.
macro_rules! apis {
    ($($key:literal $vis:vis $constant:ident $name:literal [$($property:ident)*])*) => {
        #[allow(dead_code, reason = "every API has a constant")]
        impl ApiKey {
            $($vis const $constant: ApiKey = ApiKey($key);)*

            /// The names of the embedded APIs, indexed by key.
            pub(super) const NAMES: &[&str] = &[$($name),*];

            const PROPERTIES: &[&[ApiProperty]] = &[$(&[$(ApiProperty::$property),*]),*];
        }
    };
}

apis! {
    0 pub PRODUCE "Produce" []
    1 pub FETCH "Fetch" [LongPoll]
    2 pub(crate) LIST_OFFSETS "ListOffsets" [Lookup]
    3 pub(crate) METADATA "Metadata" [AnyBroker Lookup Discovery TopicLookup]
    4 pub(crate) LEADER_AND_ISR "LeaderAndIsr" []
    5 pub(crate) STOP_REPLICA "StopReplica" []
    6 pub(crate) UPDATE_METADATA "UpdateMetadata" []
    7 pub CONTROLLED_SHUTDOWN "ControlledShutdown" []
    8 pub(crate) OFFSET_COMMIT "OffsetCommit" [Commit]
    9 pub(crate) OFFSET_FETCH "OffsetFetch" [Lookup]
    10 pub(crate) FIND_COORDINATOR "FindCoordinator" [AnyBroker Lookup Discovery]
    11 pub(crate) JOIN_GROUP "JoinGroup" [Rebalance]
    12 pub HEARTBEAT "Heartbeat" [Heartbeat]
    13 pub(crate) LEAVE_GROUP "LeaveGroup" []
    14 pub SYNC_GROUP "SyncGroup" [Rebalance]
    15 pub(crate) DESCRIBE_GROUPS "DescribeGroups" []
    16 pub(crate) LIST_GROUPS "ListGroups" []
    17 pub SASL_HANDSHAKE "SaslHandshake" [Handshake AnyBroker]
    18 pub API_VERSIONS "ApiVersions" [Handshake AnyBroker Lookup]
    19 pub(crate) CREATE_TOPICS "CreateTopics" []
    20 pub(crate) DELETE_TOPICS "DeleteTopics" []
    21 pub(crate) DELETE_RECORDS "DeleteRecords" []
    22 pub(crate) INIT_PRODUCER_ID "InitProducerId" []
    23 pub(crate) OFFSET_FOR_LEADER_EPOCH "OffsetForLeaderEpoch" [Lookup]
    24 pub(crate) ADD_PARTITIONS_TO_TXN "AddPartitionsToTxn" []
    25 pub(crate) ADD_OFFSETS_TO_TXN "AddOffsetsToTxn" []
    26 pub(crate) END_TXN "EndTxn" []
    27 pub(crate) WRITE_TXN_MARKERS "WriteTxnMarkers" []
    28 pub(crate) TXN_OFFSET_COMMIT "TxnOffsetCommit" [Commit]
    29 pub(crate) DESCRIBE_ACLS "DescribeAcls" []
    30 pub(crate) CREATE_ACLS "CreateAcls" []
    31 pub(crate) DELETE_ACLS "DeleteAcls" []
    32 pub(crate) DESCRIBE_CONFIGS "DescribeConfigs" [Configs]
    33 pub(crate) ALTER_CONFIGS "AlterConfigs" [Configs]
    34 pub(crate) ALTER_REPLICA_LOG_DIRS "AlterReplicaLogDirs" []
    35 pub(crate) DESCRIBE_LOG_DIRS "DescribeLogDirs" []
    36 pub SASL_AUTHENTICATE "SaslAuthenticate" [Handshake AnyBroker]
    37 pub(crate) CREATE_PARTITIONS "CreatePartitions" []
    38 pub(crate) CREATE_DELEGATION_TOKEN "CreateDelegationToken" []
    39 pub(crate) RENEW_DELEGATION_TOKEN "RenewDelegationToken" []
    40 pub(crate) EXPIRE_DELEGATION_TOKEN "ExpireDelegationToken" []
    41 pub(crate) DESCRIBE_DELEGATION_TOKEN "DescribeDelegationToken" []
    42 pub(crate) DELETE_GROUPS "DeleteGroups" []
    43 pub(crate) ELECT_LEADERS "ElectLeaders" []
    44 pub(crate) INCREMENTAL_ALTER_CONFIGS "IncrementalAlterConfigs" [Configs]
    45 pub(crate) ALTER_PARTITION_REASSIGNMENTS "AlterPartitionReassignments" []
    46 pub(crate) LIST_PARTITION_REASSIGNMENTS "ListPartitionReassignments" []
    47 pub(crate) OFFSET_DELETE "OffsetDelete" []
    48 pub(crate) DESCRIBE_CLIENT_QUOTAS "DescribeClientQuotas" []
    49 pub(crate) ALTER_CLIENT_QUOTAS "AlterClientQuotas" []
    50 pub(crate) DESCRIBE_USER_SCRAM_CREDENTIALS "DescribeUserScramCredentials" []
    51 pub(crate) ALTER_USER_SCRAM_CREDENTIALS "AlterUserScramCredentials" []
    52 pub(crate) VOTE "Vote" []
    53 pub(crate) BEGIN_QUORUM_EPOCH "BeginQuorumEpoch" []
    54 pub(crate) END_QUORUM_EPOCH "EndQuorumEpoch" []
    55 pub(crate) DESCRIBE_QUORUM "DescribeQuorum" []
    56 pub(crate) ALTER_PARTITION "AlterPartition" []
    57 pub(crate) UPDATE_FEATURES "UpdateFeatures" []
    58 pub ENVELOPE "Envelope" []
    59 pub(crate) FETCH_SNAPSHOT "FetchSnapshot" []
    60 pub(crate) DESCRIBE_CLUSTER "DescribeCluster" [AnyBroker Lookup]
    61 pub(crate) DESCRIBE_PRODUCERS "DescribeProducers" []
    62 pub(crate) BROKER_REGISTRATION "BrokerRegistration" []
    63 pub(crate) BROKER_HEARTBEAT "BrokerHeartbeat" []
    64 pub(crate) UNREGISTER_BROKER "UnregisterBroker" []
    65 pub(crate) DESCRIBE_TRANSACTIONS "DescribeTransactions" []
    66 pub(crate) LIST_TRANSACTIONS "ListTransactions" []
    67 pub(crate) ALLOCATE_PRODUCER_IDS "AllocateProducerIds" []
    68 pub(crate) CONSUMER_GROUP_HEARTBEAT "ConsumerGroupHeartbeat" [Heartbeat Assigning]
    69 pub(crate) CONSUMER_GROUP_DESCRIBE "ConsumerGroupDescribe" []
    70 pub(crate) CONTROLLER_REGISTRATION "ControllerRegistration" []
    71 pub(crate) GET_TELEMETRY_SUBSCRIPTIONS "GetTelemetrySubscriptions" [Telemetry AnyBroker Lookup]
    72 pub(crate) PUSH_TELEMETRY "PushTelemetry" [Telemetry AnyBroker]
    73 pub(crate) ASSIGN_REPLICAS_TO_DIRS "AssignReplicasToDirs" []
    74 pub(crate) LIST_CONFIG_RESOURCES "ListConfigResources" []
    75 pub(crate) DESCRIBE_TOPIC_PARTITIONS "DescribeTopicPartitions" [Lookup TopicLookup]
    76 pub(crate) SHARE_GROUP_HEARTBEAT "ShareGroupHeartbeat" [Heartbeat Assigning]
    77 pub(crate) SHARE_GROUP_DESCRIBE "ShareGroupDescribe" []
    78 pub(crate) SHARE_FETCH "ShareFetch" [LongPoll]
    79 pub(crate) SHARE_ACKNOWLEDGE "ShareAcknowledge" []
    80 pub(crate) ADD_RAFT_VOTER "AddRaftVoter" []
    81 pub(crate) REMOVE_RAFT_VOTER "RemoveRaftVoter" []
    82 pub(crate) UPDATE_RAFT_VOTER "UpdateRaftVoter" []
    83 pub(crate) INITIALIZE_SHARE_GROUP_STATE "InitializeShareGroupState" []
    84 pub(crate) READ_SHARE_GROUP_STATE "ReadShareGroupState" []
    85 pub(crate) WRITE_SHARE_GROUP_STATE "WriteShareGroupState" []
    86 pub(crate) DELETE_SHARE_GROUP_STATE "DeleteShareGroupState" []
    87 pub(crate) READ_SHARE_GROUP_STATE_SUMMARY "ReadShareGroupStateSummary" []
    88 pub(crate) STREAMS_GROUP_HEARTBEAT "StreamsGroupHeartbeat" [Heartbeat Assigning]
    89 pub(crate) STREAMS_GROUP_DESCRIBE "StreamsGroupDescribe" []
    90 pub(crate) DESCRIBE_SHARE_GROUP_OFFSETS "DescribeShareGroupOffsets" []
    91 pub(crate) ALTER_SHARE_GROUP_OFFSETS "AlterShareGroupOffsets" []
    92 pub(crate) DELETE_SHARE_GROUP_OFFSETS "DeleteShareGroupOffsets" []
    93 pub(crate) STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE "StreamsGroupTopologyDescriptionUpdate" []
    94 pub(crate) UNREGISTER_CONTROLLER "UnregisterController" []
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::schema::{Catalogue, Kind};

    #[test]
    fn every_embedded_api_has_its_row() {
        let catalogue = Catalogue::current();
        let definitions = catalogue.names().map(|it| catalogue.definition(it).unwrap().unwrap());
        let requests: Vec<_> = definitions.filter(|it| it.kind == Kind::Request).collect();
        assert_eq!(requests.len(), ApiKey::PROPERTIES.len());
        for request in requests {
            let api = ApiKey(request.api_key.unwrap());
            let name = request.name.strip_suffix("Request").unwrap();
            assert_eq!(ApiKey::NAMES.get(usize::try_from(api.0).unwrap()), Some(&name));

            let has_field = |name| request.fields.iter().any(|field| field.name == name);
            assert_eq!(api.is(ApiProperty::LongPoll), has_field("MaxWaitMs"), "{name}");
            let is_heartbeat = name.ends_with("Heartbeat") && has_field("GroupId");
            assert_eq!(api.is(ApiProperty::Heartbeat), is_heartbeat, "{name}");
            let is_assigning = is_heartbeat && has_field("MemberEpoch");
            assert_eq!(api.is(ApiProperty::Assigning), is_assigning, "{name}");
        }
    }

    #[test]
    fn an_unknown_api_has_no_property() {
        for api in [ApiKey::UNKNOWN, ApiKey(505), ApiKey(i16::MAX)] {
            assert!(!api.is(ApiProperty::Lookup));
        }
    }

    #[test]
    fn constants_name_their_apis() {
        assert_eq!(ApiKey::METADATA.name(), Some("Metadata"));
        assert_eq!(ApiKey::UNREGISTER_CONTROLLER.name(), ApiKey::NAMES.last().copied());
    }
}
