//! The rule table for `state_note`. It lists only behaviour established by Kafka's message
//! definitions, KIPs or brokers.

use std::ops::RangeInclusive;

use When::{Above, Empty, Is, Not, Null, Own, OwnAbove, OwnEmpty, OwnNull};

/// A note to show on a field when its conditions hold.
pub(super) struct Rule {
    pub field: &'static str,
    pub versions: RangeInclusive<i16>,
    /// Conditions that must all hold.
    pub when: &'static [When],
    pub note: &'static str,
}

/// A condition on the field itself (`Own…`) or on another field, given by name.
pub(super) enum When {
    Own(i64),
    OwnAbove(i64),
    OwnNull,
    OwnEmpty,
    Is(&'static str, i64),
    Not(&'static str, i64),
    Above(&'static str, i64),
    Null(&'static str),
    Empty(&'static str),
}

/// The upper bound of an open-ended version range.
const LATEST: i16 = i16::MAX;

pub(super) const NOT_MEANINGFUL: &str = "not meaningful on error";

/// The note for response versions that predate client-side throttling.
pub(super) const RESPONSE_DELAYED: &str =
    "brokers before 2.0 delay the response this long; newer ones respond at once (KIP-219)";

const ANY_BROKER: &str = "in a KRaft cluster, an arbitrary live broker, not the controller";

macro_rules! rules {
    ($($message:ident => $($field:literal $versions:expr, $when:expr, $note:expr;)*)*) => {
        /// Rules grouped by message. The first matching rule wins.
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
        "TimeoutMs" 0..=LATEST, [Is("Acks", 0)], "unused: with acks 0 there is no response";
        "TimeoutMs" 0..=LATEST, [Is("Acks", 1)], "unused: with acks 1 the leader responds immediately";

    ProduceResponse =>
        "ThrottleTimeMs" 0..=5, [OwnAbove(0)], RESPONSE_DELAYED;
        "BaseOffset" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "LogAppendTimeMs" 2..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "LogStartOffset" 5..=LATEST, [Is("ErrorCode", 59)], "lets the producer check whether retention deleted its last records";
        "LogStartOffset" 5..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;

    FetchRequest =>
        "IsolationLevel" 4..=14, [Above("ReplicaId", -1)], "ignored: followers read up to the end of the log";
        "LogStartOffset" 5..=14, [Is("ReplicaId", -1), OwnAbove(-1)], "ignored: only followers report it";
        "Topics" 7..=LATEST, [OwnEmpty, Above("SessionEpoch", 0)], "the session's partitions are unchanged";
        "ForgottenTopicsData" 7..=LATEST, [OwnAbove(0), Is("SessionEpoch", 0)], "ignored: a new session has no partitions to remove";
        "ForgottenTopicsData" 7..=LATEST, [OwnAbove(0), Is("SessionEpoch", -1)], "ignored: there is no session to remove partitions from";

    FetchResponse =>
        "ThrottleTimeMs" 0..=7, [OwnAbove(0)], RESPONSE_DELAYED;
        "Responses" 1..=LATEST, [OwnEmpty, Above("ThrottleTimeMs", 0)], "throttled: the response is empty even if records are available";
        "Responses" 7..=LATEST, [OwnEmpty, Not("SessionId", 0), Is("ErrorCode", 0)], "no partition in the session has changed";
        "HighWatermark" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "LastStableOffset" 4..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "PreferredReadReplica" 11..=LATEST, [OwnAbove(-1)], "the consumer should fetch from this replica instead (KIP-392)";

    ListOffsetsRequest =>
        "Timestamp" 0..=6, [Own(-3)], "unsupported in this version: requires version 7 (KIP-734)";
        "Timestamp" 0..=7, [Own(-4)], "unsupported in this version: requires version 8 (KIP-405)";
        "Timestamp" 0..=8, [Own(-5)], "unsupported in this version: requires version 9 (KIP-1005)";
        "IsolationLevel" 2..=LATEST, [Above("ReplicaId", -1)], "ignored: only consumers are isolated from open transactions";

    ListOffsetsResponse =>
        "ThrottleTimeMs" 0..=2, [OwnAbove(0)], RESPONSE_DELAYED;
        "Timestamp" 1..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "Offset" 1..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "LeaderEpoch" 4..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;

    MetadataRequest =>
        "Topics" 0..=0, [OwnEmpty], "empty means all topics in version 0";
        "Topics" 1..=LATEST, [Own(0)], "no topics: brokers only; null would select all topics";
        "AllowAutoTopicCreation" 4..=LATEST, [Own(1), Null("Topics")], "ignored: a request for all topics creates none";
        "AllowAutoTopicCreation" 4..=LATEST, [Own(1), Empty("Topics")], "ignored: no topics are requested";

    MetadataResponse =>
        "ThrottleTimeMs" 0..=5, [OwnAbove(0)], RESPONSE_DELAYED;
        "ControllerId" 1..=LATEST, [OwnAbove(-1)], ANY_BROKER;

    DescribeClusterResponse =>
        "ControllerId" 0..=0, [OwnAbove(-1)], ANY_BROKER;
        "ControllerId" 1..=LATEST, [OwnAbove(-1), Not("EndpointType", 2)], ANY_BROKER;

    OffsetCommitResponse =>
        "ThrottleTimeMs" 0..=3, [OwnAbove(0)], RESPONSE_DELAYED;

    OffsetFetchResponse =>
        "ThrottleTimeMs" 0..=3, [OwnAbove(0)], RESPONSE_DELAYED;
        "CommittedOffset" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "CommittedLeaderEpoch" 5..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "Metadata" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;

    FindCoordinatorResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], RESPONSE_DELAYED;
        "NodeId" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "Host" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "Port" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;

    JoinGroupRequest =>
        "MemberId" 0..=3, [OwnEmpty], "new member: the broker assigns an id and admits it immediately";
        "MemberId" 4..=LATEST, [OwnEmpty, Null("GroupInstanceId")], "first of two rounds: the broker returns an id to rejoin with (KIP-394)";

    JoinGroupResponse =>
        "ThrottleTimeMs" 0..=2, [OwnAbove(0)], RESPONSE_DELAYED;
        "MemberId" 4..=LATEST, [Is("ErrorCode", 79)], "the id to rejoin with in the second round (KIP-394)";
        "GenerationId" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "Leader" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "ProtocolName" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "Members" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;

    HeartbeatResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], RESPONSE_DELAYED;

    LeaveGroupResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], RESPONSE_DELAYED;

    SyncGroupResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], RESPONSE_DELAYED;
        "Assignment" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;

    DescribeGroupsResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], RESPONSE_DELAYED;

    ListGroupsResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], RESPONSE_DELAYED;

    ApiVersionsResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], RESPONSE_DELAYED;
        "ApiKeys" 0..=LATEST, [Is("ErrorCode", 35)], "with this error, lists at most the versions of ApiVersions itself (KIP-511)";
        "FinalizedFeatures" 3..=LATEST, [Is("FinalizedFeaturesEpoch", -1)], "not meaningful while the epoch is -1";
        "FinalizedFeatures" 3..=LATEST, [Null("FinalizedFeaturesEpoch")], "not meaningful without an epoch";

    CreateTopicsRequest =>
        "NumPartitions" 0..=LATEST, [Own(-1), Above("Assignments", 0)], "determined by the assignments below";
        "NumPartitions" 0..=3, [Own(-1)], "using the default requires version 4; older brokers reject this (KIP-464)";
        "ReplicationFactor" 0..=LATEST, [Own(-1), Above("Assignments", 0)], "determined by the assignments below";
        "ReplicationFactor" 0..=3, [Own(-1)], "using the default requires version 4; older brokers reject this (KIP-464)";
        "NumPartitions" 0..=LATEST, [OwnAbove(-1), Above("Assignments", 0)], "rejected: must be -1 when assignments are given";
        "ReplicationFactor" 0..=LATEST, [OwnAbove(-1), Above("Assignments", 0)], "rejected: must be -1 when assignments are given";

    CreateTopicsResponse =>
        "ThrottleTimeMs" 0..=2, [OwnAbove(0)], RESPONSE_DELAYED;
        "NumPartitions" 5..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "ReplicationFactor" 5..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "Configs" 5..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "NumPartitions" 5..=LATEST, [Own(-1), Not("TopicConfigErrorCode", 0)], "withheld: the client is not authorised to describe the topic's configs";
        "ReplicationFactor" 5..=LATEST, [Own(-1), Not("TopicConfigErrorCode", 0)], "withheld: the client is not authorised to describe the topic's configs";

    DeleteTopicsResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], RESPONSE_DELAYED;

    DeleteRecordsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;
        "LowWatermark" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;

    InitProducerIdResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;
        "ProducerId" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "ProducerEpoch" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;

    OffsetForLeaderEpochResponse =>
        "LeaderEpoch" 1..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "EndOffset" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;

    AddPartitionsToTxnResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;

    AddOffsetsToTxnResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;

    EndTxnResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;

    TxnOffsetCommitResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;

    DescribeAclsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;

    CreateAclsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;

    DeleteAclsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;

    DescribeConfigsResponse =>
        "ThrottleTimeMs" 0..=1, [OwnAbove(0)], RESPONSE_DELAYED;
        "Value" 0..=LATEST, [OwnNull, Is("IsSensitive", 1)], "withheld: the value is sensitive";

    AlterConfigsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;

    AlterReplicaLogDirsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;

    DescribeLogDirsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;

    CreatePartitionsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;

    CreateDelegationTokenResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;

    RenewDelegationTokenResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;

    ExpireDelegationTokenResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;

    DescribeDelegationTokenResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;

    DeleteGroupsResponse =>
        "ThrottleTimeMs" 0..=0, [OwnAbove(0)], RESPONSE_DELAYED;

    IncrementalAlterConfigsRequest =>
        "Value" 0..=LATEST, [Is("ConfigOperation", 1)], "ignored: the config reverts to its default";

    ConsumerGroupHeartbeatResponse =>
        "MemberEpoch" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "HeartbeatIntervalMs" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;

    ShareGroupHeartbeatResponse =>
        "MemberEpoch" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "HeartbeatIntervalMs" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;

    StreamsGroupHeartbeatResponse =>
        "MemberEpoch" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
        "HeartbeatIntervalMs" 0..=LATEST, [Not("ErrorCode", 0)], NOT_MEANINGFUL;
}
