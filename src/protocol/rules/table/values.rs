//! The rules about the values in a response.
//!
//! Kafka itself breaks some that seem obvious, so they are absent: ControllerId may be no listed
//! broker, FetchOffset and the records may exceed HighWatermark, and a group's Leader may be empty.

use super::{Table, compared, distinct, is, listed, note, positive, set, unset, warning, within};
use crate::protocol::rules::path::{Path, REQUEST_VERSION};
use crate::protocol::rules::rule::Order::{Above, AtLeast, AtMost, Below, Equal};
use crate::protocol::rules::rule::{Relation, Rule, Shape, Test};
use crate::protocol::schema::ApiKey;
use crate::protocol::schema::error_codes::{MEMBER_ID_REQUIRED, UNSUPPORTED_VERSION};

pub(super) fn add_to(table: &mut Table) {
    add_handshakes(table);
    add_metadata(table);
    add_records(table);
    add_groups(table);
}

#[rustfmt::skip]
fn add_handshakes(table: &mut Table) {
    table.add(&[ApiKey::API_VERSIONS], &[
        warning(set("ApiKeys"), "franz-go fails the connection"),
        warning(compared("ApiKeys[].MinVersion", AtMost, "MaxVersion"), "the Java client treats that API as unsupported"),
        warning(compared("ApiKeys[].MaxVersion", Below, REQUEST_VERSION), "the Java client sends the refused version again")
            .with_error(UNSUPPORTED_VERSION)
            .only_if(is("ApiKey", ApiKey::API_VERSIONS.0.into()))
            .only_if(compared("MinVersion", AtMost, REQUEST_VERSION)),
        note(distinct("ApiKeys[].ApiKey"), "the Java client and franz-go keep only the last range"),
    ]);
    table.add(&[ApiKey::SASL_HANDSHAKE], &[
        warning(Shape::Lists(Path::new("Mechanisms[]"), Path::new("request.Mechanism")), "kafka-python refuses to log in"),
    ]);
}

/// The rules for the address of a broker.
fn address(node_id: Rule, host: &'static str, port: &'static str) -> [Rule; 3] {
    let effect = "the Java client cannot reach that broker";
    [node_id, warning(set(host), effect), warning(within(port, 1..=65535), effect)]
}

#[rustfmt::skip]
fn add_metadata(table: &mut Table) {
    const LEADER: &str = "Topics[].Partitions[].LeaderId";
    let node_id = warning(set("Brokers[].NodeId"), "clients take a leader with that id for no leader");
    table.add(&[ApiKey::METADATA], &address(node_id, "Brokers[].Host", "Brokers[].Port"));
    table.add(&[ApiKey::METADATA], &[
        warning(distinct("Brokers[].NodeId"), "the Java client throws an exception"),
        warning(set("Topics[].Partitions"), "librdkafka cannot produce to the topic"),
        warning(Shape::Numbered(Path::new("Topics[].Partitions[].PartitionIndex")), "franz-go refuses to load the topic"),
        warning(listed(LEADER, "Brokers[].NodeId"), "sarama and franz-go treat the partition as leaderless")
            .only_if(set("LeaderId")),
        note(set(LEADER), "sarama counts the partition as writable, but finds no leader"),
    ]);
    let carry_on = "clients carry on, but tools show replicas that contradict each other";
    table.add(&[ApiKey::METADATA, ApiKey::DESCRIBE_TOPIC_PARTITIONS], &[
        note(listed(LEADER, "ReplicaNodes[]"), carry_on).only_if(set("LeaderId")),
        note(listed("Topics[].Partitions[].IsrNodes[]", "ReplicaNodes[]"), carry_on),
    ]);
    table.add(&[ApiKey::DESCRIBE_TOPIC_PARTITIONS], &[
        warning(compared("NextCursor", Above, "request.Cursor"), "the Java admin client keeps asking for the same page"),
        note(listed("NextCursor.TopicName", "request.Topics[].Name"), "Kafka rejects that cursor if a client sends it back")
            .unless(unset("request.Topics")),
    ]);
}

#[rustfmt::skip]
fn add_records(table: &mut Table) {
    table.add(&[ApiKey::PRODUCE], &[
        note(set("Responses[].PartitionResponses[].BaseOffset"), "the Java producer reports success without an offset"),
    ]);
    table.add(&[ApiKey::INIT_PRODUCER_ID], &[
        warning(set("ProducerId"), "librdkafka counts the request as failed, and cannot produce"),
        warning(set("ProducerEpoch"), "the Java producer throws an exception when it builds a batch"),
    ]);
    table.add(&[ApiKey::FETCH], &[
        warning(is("Responses[].Partitions[].PreferredReadReplica", -1), "librdkafka discards the records beside it")
            .only_if(set("Records")),
        warning(
            compared("Responses[].Partitions[].Records", AtLeast, "request.FetchOffset"),
            "the Java consumer skips every record and makes no progress",
        ),
        // A controller always names the leader, and may not know the watermark yet.
        note(set("Responses[].Partitions[].HighWatermark"), "the Java consumer keeps its previous high watermark")
            .unless(set("request.ReplicaId"))
            .unless(set("request.ReplicaState.ReplicaId"))
            .unless(set("PreferredReadReplica"))
            .unless(set("CurrentLeader.LeaderEpoch")),
    ]);
    table.add(&[ApiKey::LIST_OFFSETS], &[
        warning(set("Topics[].Partitions[].Offset"), "librdkafka asks again without end")
            .only_if(within("request.Timestamp", -2..=-1)),
        // A record in the oldest format has no timestamp.
        warning(
            compared("Topics[].Partitions[].Timestamp", AtLeast, "request.Timestamp"),
            "a consumer that seeks to that offset reads records from before the requested time",
        )
        .only_if(set("Offset"))
        .only_if(set("Timestamp")),
    ]);
}

#[rustfmt::skip]
fn add_groups(table: &mut Table) {
    let coordinator = |path| warning(set(path), "librdkafka finds no coordinator and reads nothing");
    table.add(&[ApiKey::FIND_COORDINATOR], &address(coordinator("NodeId"), "Host", "Port"));
    table.add(
        &[ApiKey::FIND_COORDINATOR],
        &address(coordinator("Coordinators[].NodeId"), "Coordinators[].Host", "Coordinators[].Port"),
    );
    let no_partitions = "librdkafka assigns only to the listed members, so the leader gets no partitions";
    table.add(&[ApiKey::JOIN_GROUP], &[
        warning(listed("ProtocolName", "request.Protocols[].Name"), "the Java consumer throws an exception"),
        warning(listed("Leader", "Members[].MemberId"), no_partitions)
            .only_if(set("Members"))
            .unless(is("SkipAssignment", 1)),
        warning(set("Members"), no_partitions)
            .only_if(set("Leader"))
            .only_if(compared("Leader", Equal, "MemberId"))
            .unless(is("SkipAssignment", 1)),
        warning(set("MemberId"), "the Java consumer joins with an empty id again").with_error(MEMBER_ID_REQUIRED),
        note(set("MemberId"), "the Java consumer sends SyncGroup without an id"),
        note(set("GenerationId"), "the Java consumer adopts that generation"),
        note(distinct("Members[].MemberId"), "the Java consumer keeps only one of their subscriptions"),
        note(compared("MemberId", Equal, "request.MemberId"), "the Java consumer and librdkafka adopt the new id")
            .only_if(set("MemberId"))
            .only_if(set("request.MemberId")),
    ]);
    let inconsistent = "the Java consumer fails with INCONSISTENT_GROUP_PROTOCOL";
    table.add(&[ApiKey::JOIN_GROUP, ApiKey::SYNC_GROUP], &[
        warning(compared("ProtocolType", Equal, "request.ProtocolType"), inconsistent),
    ]);
    table.add(&[ApiKey::SYNC_GROUP], &[
        warning(compared("ProtocolName", Equal, "request.ProtocolName"), inconsistent),
        warning(set("Assignment"), "the Java consumer throws an exception, and librdkafka reads no partitions")
            .only_if(Test { path: Path::new("request.Assignments[]"), relation: Relation::SendersOwn }),
    ]);
    // A member leaves with a negative epoch.
    table.add(&[ApiKey::CONSUMER_GROUP_HEARTBEAT], &[
        warning(positive("HeartbeatIntervalMs"), "the Java consumer sends heartbeats without a pause")
            .only_if(set("request.MemberEpoch")),
        warning(set("MemberEpoch"), "the Java consumer ignores the response and its assignment")
            .only_if(set("request.MemberEpoch")),
        note(compared("MemberId", Equal, "request.MemberId"), "the Java consumer keeps its own id")
            .only_if(set("request.MemberId")),
    ]);
}
