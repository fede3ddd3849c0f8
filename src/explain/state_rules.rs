//! The rules by which the state of a message changes what a field says.

use super::state_notes::{
    Rule,
    When::{Above, Empty, Is, Not, Null, Own, OwnAbove, OwnEmpty, OwnNull},
};

/// Up to the newest version.
const ALL: i16 = i16::MAX;

pub(super) const VOID: &str = "not meaningful on error";

/// Brokers held responses back in versions that did not ask the client to wait.
pub(super) const HELD_BACK: &str =
    "brokers before 2.0 delay the response this long; newer ones respond at once (KIP-219)";

const ANY_BROKER: &str = "in a KRaft cluster, an arbitrary live broker, not the controller";

macro_rules! rules {
    ($($message:ident => $($field:literal $versions:expr, $when:expr, $note:expr;)*)*) => {
        /// By message; the first rule that holds counts.
        pub(super) const RULES: &[(&str, &[Rule])] = &[$((stringify!($message), &[$(Rule {
            field: $field,
            versions: $versions,
            when: &$when,
            note: $note,
        },)*]),)*];
    };
}

rules! {
    ProduceRequest =>
        "TimeoutMs" 0..=ALL, [Is("Acks", 0)], "unused: with acks 0 there is no response";
        "TimeoutMs" 0..=ALL, [Is("Acks", 1)], "unused: with acks 1 the leader responds immediately";

    ProduceResponse =>
        "ThrottleTimeMs" 0..=5, [OwnAbove(0)], HELD_BACK;
        "BaseOffset" 0..=ALL, [Not("ErrorCode", 0)], VOID;
        "LogAppendTimeMs" 2..=ALL, [Not("ErrorCode", 0)], VOID;
        "LogStartOffset" 5..=ALL, [Is("ErrorCode", 59)], "lets the producer check whether retention deleted its last records";
        "LogStartOffset" 5..=ALL, [Not("ErrorCode", 0)], VOID;

    FetchRequest =>
        "IsolationLevel" 4..=14, [Above("ReplicaId", -1)], "ignored: followers read up to the end of the log";
        "LogStartOffset" 5..=14, [Is("ReplicaId", -1), OwnAbove(-1)], "ignored: only followers report it";
        "Topics" 7..=ALL, [OwnEmpty, Above("SessionEpoch", 0)], "the session's partitions are unchanged";
        "ForgottenTopicsData" 7..=ALL, [OwnAbove(0), Is("SessionEpoch", 0)], "ignored: a new session has no partitions to remove";
        "ForgottenTopicsData" 7..=ALL, [OwnAbove(0), Is("SessionEpoch", -1)], "ignored: there is no session to remove partitions from";

    FetchResponse =>
        "ThrottleTimeMs" 0..=7, [OwnAbove(0)], HELD_BACK;
        "Responses" 1..=ALL, [OwnEmpty, Above("ThrottleTimeMs", 0)], "throttled: the response is empty even if records are available";
        "Responses" 7..=ALL, [OwnEmpty, Not("SessionId", 0), Is("ErrorCode", 0)], "no partition in the session has changed";
        "HighWatermark" 0..=ALL, [Not("ErrorCode", 0)], VOID;
        "LastStableOffset" 4..=ALL, [Not("ErrorCode", 0)], VOID;
        "PreferredReadReplica" 11..=ALL, [OwnAbove(-1)], "no records: the consumer should fetch from this replica (KIP-392)";

    ListOffsetsRequest =>
        "Timestamp" 0..=6, [Own(-3)], "unsupported in this version: requires version 7 (KIP-734)";
        "Timestamp" 0..=7, [Own(-4)], "unsupported in this version: requires version 8 (KIP-405)";
        "Timestamp" 0..=8, [Own(-5)], "unsupported in this version: requires version 9 (KIP-1005)";
        "IsolationLevel" 2..=ALL, [Above("ReplicaId", -1)], "ignored: only consumers are isolated from open transactions";

    ListOffsetsResponse =>
        "ThrottleTimeMs" 0..=2, [OwnAbove(0)], HELD_BACK;
        "Timestamp" 1..=ALL, [Not("ErrorCode", 0)], VOID;
        "Offset" 1..=ALL, [Not("ErrorCode", 0)], VOID;
        "LeaderEpoch" 4..=ALL, [Not("ErrorCode", 0)], VOID;

    MetadataRequest =>
        "Topics" 0..=0, [OwnEmpty], "empty means all topics in version 0";
        "Topics" 1..=ALL, [Own(0)], "no topics: brokers only; null would select all topics";
        "AllowAutoTopicCreation" 4..=ALL, [Own(1), Null("Topics")], "ignored: a request for all topics creates none";
        "AllowAutoTopicCreation" 4..=ALL, [Own(1), Empty("Topics")], "ignored: no topics are requested";

    MetadataResponse =>
        "ThrottleTimeMs" 0..=5, [OwnAbove(0)], HELD_BACK;
        "ControllerId" 1..=ALL, [OwnAbove(-1)], ANY_BROKER;

    DescribeClusterResponse =>
        "ControllerId" 0..=0, [OwnAbove(-1)], ANY_BROKER;
        "ControllerId" 1..=ALL, [OwnAbove(-1), Not("EndpointType", 2)], ANY_BROKER;

    OffsetCommitResponse =>
        "ThrottleTimeMs" 0..=3, [OwnAbove(0)], HELD_BACK;

    OffsetFetchResponse =>
        "ThrottleTimeMs" 0..=3, [OwnAbove(0)], HELD_BACK;
        "CommittedOffset" 0..=ALL, [Not("ErrorCode", 0)], VOID;
        "CommittedLeaderEpoch" 5..=ALL, [Not("ErrorCode", 0)], VOID;
        "Metadata" 0..=ALL, [Not("ErrorCode", 0)], VOID;

    FindCoordinatorResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], HELD_BACK;
        "NodeId" 0..=ALL, [Not("ErrorCode", 0)], VOID;
        "Host" 0..=ALL, [Not("ErrorCode", 0)], VOID;
        "Port" 0..=ALL, [Not("ErrorCode", 0)], VOID;

    JoinGroupRequest =>
        "MemberId" 0..=3, [OwnEmpty], "new member: the broker assigns an id and admits it immediately";
        "MemberId" 4..=ALL, [OwnEmpty, Null("GroupInstanceId")], "first of two rounds: the broker returns an id to rejoin with (KIP-394)";

    JoinGroupResponse =>
        "ThrottleTimeMs" 0..=2, [OwnAbove(0)], HELD_BACK;
        "MemberId" 4..=ALL, [Is("ErrorCode", 79)], "the id to rejoin with in the second round (KIP-394)";
        "GenerationId" 0..=ALL, [Not("ErrorCode", 0)], VOID;
        "Leader" 0..=ALL, [Not("ErrorCode", 0)], VOID;
        "ProtocolName" 0..=ALL, [Not("ErrorCode", 0)], VOID;
        "Members" 0..=ALL, [Not("ErrorCode", 0)], VOID;

    HeartbeatResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], HELD_BACK;

    LeaveGroupResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], HELD_BACK;

    SyncGroupResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], HELD_BACK;
        "Assignment" 0..=ALL, [Not("ErrorCode", 0)], VOID;

    DescribeGroupsResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], HELD_BACK;

    ListGroupsResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], HELD_BACK;

    ApiVersionsResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], HELD_BACK;
        "ApiKeys" 0..=ALL, [Is("ErrorCode", 35)], "with this error, lists at most the versions of ApiVersions itself (KIP-511)";
        "FinalizedFeatures" 3..=ALL, [Is("FinalizedFeaturesEpoch", -1)], "not meaningful while the epoch is -1";
        "FinalizedFeatures" 3..=ALL, [Null("FinalizedFeaturesEpoch")], "not meaningful without an epoch";

    CreateTopicsRequest =>
        "NumPartitions" 0..=ALL, [Own(-1), Above("Assignments", 0)], "determined by the assignments below";
        "NumPartitions" 0..=3, [Own(-1)], "using the default requires version 4; older brokers reject this (KIP-464)";
        "ReplicationFactor" 0..=ALL, [Own(-1), Above("Assignments", 0)], "determined by the assignments below";
        "ReplicationFactor" 0..=3, [Own(-1)], "using the default requires version 4; older brokers reject this (KIP-464)";
        "NumPartitions" 0..=ALL, [OwnAbove(-1), Above("Assignments", 0)], "rejected: must be -1 when assignments are given";
        "ReplicationFactor" 0..=ALL, [OwnAbove(-1), Above("Assignments", 0)], "rejected: must be -1 when assignments are given";

    CreateTopicsResponse =>
        "ThrottleTimeMs" 0..=2, [OwnAbove(0)], HELD_BACK;
        "NumPartitions" 5..=ALL, [Not("ErrorCode", 0)], VOID;
        "ReplicationFactor" 5..=ALL, [Not("ErrorCode", 0)], VOID;
        "Configs" 5..=ALL, [Not("ErrorCode", 0)], VOID;
        "NumPartitions" 5..=ALL, [Own(-1), Not("TopicConfigErrorCode", 0)], "withheld: the client is not authorised to describe the topic's configs";
        "ReplicationFactor" 5..=ALL, [Own(-1), Not("TopicConfigErrorCode", 0)], "withheld: the client is not authorised to describe the topic's configs";

    DeleteTopicsResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], HELD_BACK;

    DeleteRecordsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;
        "LowWatermark" 0..=ALL, [Not("ErrorCode", 0)], VOID;

    InitProducerIdResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;
        "ProducerId" 0..=ALL, [Not("ErrorCode", 0)], VOID;
        "ProducerEpoch" 0..=ALL, [Not("ErrorCode", 0)], VOID;

    OffsetForLeaderEpochResponse =>
        "LeaderEpoch" 1..=ALL, [Not("ErrorCode", 0)], VOID;
        "EndOffset" 0..=ALL, [Not("ErrorCode", 0)], VOID;

    AddPartitionsToTxnResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;

    AddOffsetsToTxnResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;

    EndTxnResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;

    TxnOffsetCommitResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;

    DescribeAclsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;

    CreateAclsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;

    DeleteAclsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;

    DescribeConfigsResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], HELD_BACK;
        "Value" 0..=ALL, [OwnNull, Is("IsSensitive", 1)], "withheld: the value is sensitive";

    AlterConfigsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;

    AlterReplicaLogDirsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;

    DescribeLogDirsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;

    CreatePartitionsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;

    CreateDelegationTokenResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;

    RenewDelegationTokenResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;

    ExpireDelegationTokenResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;

    DescribeDelegationTokenResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;

    DeleteGroupsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], HELD_BACK;

    IncrementalAlterConfigsRequest =>
        "Value" 0..=ALL, [Is("ConfigOperation", 1)], "ignored: the config reverts to its default";

    ConsumerGroupHeartbeatResponse =>
        "MemberEpoch" 0..=ALL, [Not("ErrorCode", 0)], VOID;
        "HeartbeatIntervalMs" 0..=ALL, [Not("ErrorCode", 0)], VOID;

    ShareGroupHeartbeatResponse =>
        "MemberEpoch" 0..=ALL, [Not("ErrorCode", 0)], VOID;
        "HeartbeatIntervalMs" 0..=ALL, [Not("ErrorCode", 0)], VOID;

    StreamsGroupHeartbeatResponse =>
        "MemberEpoch" 0..=ALL, [Not("ErrorCode", 0)], VOID;
        "HeartbeatIntervalMs" 0..=ALL, [Not("ErrorCode", 0)], VOID;
}
