//! The APIs whose handler in Kafka answers every requested key. A row gives the grade of a surplus
//! key, and what a client does about a missing one.
//!
//! Listings such as DescribeLogDirs, the sessions of ShareFetch, and DeleteShareGroupOffsets may
//! omit keys.

use super::{Table, answered, by, elements, list, mirrored, note, positive, unset, warning};
use crate::protocol::rules::rule::{Key, KeyedList};
use crate::protocol::schema::ApiKey;

const ADMIN_FAILS: &str = "the Java admin client fails the operation for it";
const ADMIN_RETRIES: &str = "the Java admin client asks again until it times out";
const ADMIN_LACKS_RESULT: &str = "the Java admin client has no result for it";
const ADMIN_THROWS: &str = "the Java admin client throws an exception";
const RDKAFKA_REJECTS: &str = "librdkafka rejects the whole response";

pub(super) fn add_to(table: &mut Table) {
    add_records(table);
    add_groups(table);
    add_transactions(table);
    add_administration(table);
    add_controllers(table);
}

/// The usual list of topics and their partitions.
fn partitions(topics: &'static str, name: &'static str) -> [KeyedList; 2] {
    [by(topics, name), by("Partitions", "PartitionIndex")]
}

#[rustfmt::skip]
fn add_records(table: &mut Table) {
    let topics = note(mirrored([by("Topics", "Name")]), "the Java producer waits for it until it times out");
    table.add(&[ApiKey::METADATA], &[
        topics.clone().in_versions(0..=0).unless(unset("request.Topics")),
        topics.in_versions(1..=i16::MAX),
    ]);
    table.add(&[ApiKey::DESCRIBE_TOPIC_PARTITIONS], &[
        warning(mirrored([by("Topics", "Name")]), "the Java admin client keeps asking for it")
            .on_surplus(ADMIN_THROWS)
            .unless(unset("request.Topics")),
    ]);
    table.add(&[ApiKey::PRODUCE], &[
        warning(
            answered(
                [by("TopicData", "Name"), by("PartitionData", "Index")],
                [by("Responses", "Name"), by("PartitionResponses", "Index")],
            ),
            "sarama fails those records, and franz-go sends them again",
        )
        .on_surplus("the Java producer throws an exception"),
    ]);
    let discards = "the Java consumer discards the whole response";
    table.add(&[ApiKey::FETCH], &[
        warning(answered([by("Topics", "Topic"), by("Partitions", "Partition")], partitions("Responses", "Topic")), discards)
            .on_surplus(discards)
            .unless(positive("request.SessionEpoch"))
            .unless_all([positive("ThrottleTimeMs"), unset("Responses")]),
    ]);
    table.add(&[ApiKey::LIST_OFFSETS], &[
        note(mirrored(partitions("Topics", "Name")), "librdkafka reports an error and does not read it"),
    ]);
    table.add(&[ApiKey::OFFSET_FOR_LEADER_EPOCH], &[
        note(mirrored([by("Topics", "Topic"), by("Partitions", "Partition")]), "the Java consumer asks again"),
    ]);
    // Kafka may omit a partition that acknowledges nothing.
    table.add(&[ApiKey::SHARE_ACKNOWLEDGE], &[
        note(answered(partitions("Topics", "TopicId"), partitions("Responses", "TopicId")), "the Java consumer fails those acknowledgements")
            .unless(unset("request.Topics[].Partitions[].AcknowledgementBatches")),
    ]);
}

#[rustfmt::skip]
fn add_groups(table: &mut Table) {
    table.add(&[ApiKey::FIND_COORDINATOR], &[
        warning(answered([elements("CoordinatorKeys")], [by("Coordinators", "Key")]), "the Java consumer fails the lookup")
            .on_surplus("the classic Java consumer fails the lookup"),
    ]);
    table.add(&[ApiKey::LEAVE_GROUP], &[
        warning(mirrored([list("Members", Key::Pair("MemberId", "GroupInstanceId"))]), ADMIN_FAILS)
            .on_surplus("the classic Java consumer fails on a second result"),
    ]);
    table.add(&[ApiKey::OFFSET_COMMIT], &[
        warning(mirrored(partitions("Topics", "Name")), "sarama reports an incomplete response")
            .on_surplus("the classic Java consumer throws an exception"),
    ]);
    table.add(&[ApiKey::OFFSET_FETCH], &[
        note(answered([by("Topics", "Name"), elements("PartitionIndexes")], partitions("Topics", "Name")), "librdkafka never starts to read it"),
        note(
            answered(
                [by("Groups", "GroupId"), by("Topics", "Name"), elements("PartitionIndexes")],
                [by("Groups", "GroupId"), by("Topics", "Name"), by("Partitions", "PartitionIndex")],
            ),
            "librdkafka never starts to read a missing partition, and the Java client throws for a missing group",
        ),
    ]);
    table.add(&[ApiKey::OFFSET_DELETE], &[note(mirrored(partitions("Topics", "Name")), ADMIN_FAILS)]);
    table.add(&[ApiKey::DESCRIBE_GROUPS], &[
        note(answered([elements("Groups")], [by("Groups", "GroupId")]), ADMIN_RETRIES),
    ]);
    table.add(&[ApiKey::DELETE_GROUPS], &[
        note(answered([elements("GroupsNames")], [by("Results", "GroupId")]), ADMIN_RETRIES),
    ]);
    // Kafka 3.7 answers an empty id with null.
    table.add(&[ApiKey::CONSUMER_GROUP_DESCRIBE, ApiKey::SHARE_GROUP_DESCRIBE, ApiKey::STREAMS_GROUP_DESCRIBE], &[
        note(answered([elements("GroupIds")], [by("Groups", "GroupId")]), ADMIN_RETRIES)
            .unless(unset("request.GroupIds[]")),
    ]);
    // The partitions come from the persister, which is a plugin.
    table.add(&[ApiKey::DESCRIBE_SHARE_GROUP_OFFSETS], &[
        note(mirrored([by("Groups", "GroupId")]), "the Java admin client returns no offsets for it"),
    ]);
    table.add(&[ApiKey::ALTER_SHARE_GROUP_OFFSETS], &[
        note(answered(partitions("Topics", "TopicName"), partitions("Responses", "TopicName")), ADMIN_LACKS_RESULT),
    ]);
    // These have no top-level error code, so Kafka answers an invalid request with no results.
    let share_state = [
        ApiKey::INITIALIZE_SHARE_GROUP_STATE,
        ApiKey::READ_SHARE_GROUP_STATE,
        ApiKey::WRITE_SHARE_GROUP_STATE,
        ApiKey::DELETE_SHARE_GROUP_STATE,
        ApiKey::READ_SHARE_GROUP_STATE_SUMMARY,
    ];
    let state_of = |topics| [by(topics, "TopicId"), by("Partitions", "Partition")];
    table.add(&share_state, &[
        note(answered(state_of("Topics"), state_of("Results")), "the requesting broker has no result for it")
            .unless(unset("request.GroupId"))
            .unless(unset("request.Topics[].Partitions")),
    ]);
}

#[rustfmt::skip]
fn add_transactions(table: &mut Table) {
    let results = || by("ResultsByPartition", "PartitionIndex");
    table.add(&[ApiKey::ADD_PARTITIONS_TO_TXN], &[
        note(
            answered(
                [by("V3AndBelowTopics", "Name"), elements("Partitions")],
                [by("ResultsByTopicV3AndBelow", "Name"), results()],
            ),
            "the Java producer never sends its records",
        ),
        note(
            answered(
                [by("Transactions", "TransactionalId"), by("Topics", "Name"), elements("Partitions")],
                [by("ResultsByTransaction", "TransactionalId"), by("TopicResults", "Name"), results()],
            ),
            "the requesting broker takes a missing partition as verified, and waits for a missing transaction",
        ),
    ]);
    table.add(&[ApiKey::TXN_OFFSET_COMMIT], &[
        note(mirrored(partitions("Topics", "Name")), "the Java producer sends the request again"),
    ]);
    let fails_abort = "the Java admin client fails to abort the transaction";
    table.add(&[ApiKey::WRITE_TXN_MARKERS], &[
        warning(
            answered(
                [by("Markers", "ProducerId"), by("Topics", "Name"), elements("PartitionIndexes")],
                [by("Markers", "ProducerId"), by("Topics", "Name"), by("Partitions", "PartitionIndex")],
            ),
            fails_abort,
        )
        .on_surplus(fails_abort),
    ]);
    table.add(&[ApiKey::DESCRIBE_PRODUCERS], &[
        note(answered([by("Topics", "Name"), elements("PartitionIndexes")], partitions("Topics", "Name")), ADMIN_RETRIES),
    ]);
    table.add(&[ApiKey::DESCRIBE_TRANSACTIONS], &[
        note(answered([elements("TransactionalIds")], [by("TransactionStates", "TransactionalId")]), ADMIN_RETRIES),
    ]);
}

#[rustfmt::skip]
fn add_administration(table: &mut Table) {
    let strict = |asked, results| warning(answered([asked], [results]), ADMIN_FAILS).on_surplus(RDKAFKA_REJECTS);
    let resources = |name| list(name, Key::Pair("ResourceType", "ResourceName"));
    table.add(&[ApiKey::CREATE_TOPICS], &[strict(by("Topics", "Name"), by("Topics", "Name"))]);
    table.add(&[ApiKey::DELETE_TOPICS], &[
        strict(elements("TopicNames"), by("Responses", "Name")),
        strict(by("Topics", "Name"), by("Responses", "Name")),
    ]);
    table.add(&[ApiKey::CREATE_PARTITIONS], &[strict(by("Topics", "Name"), by("Results", "Name"))]);
    table.add(&[ApiKey::DESCRIBE_CONFIGS], &[strict(resources("Resources"), resources("Results"))]);
    table.add(&[ApiKey::ALTER_CONFIGS, ApiKey::INCREMENTAL_ALTER_CONFIGS], &[
        strict(resources("Resources"), resources("Responses")),
    ]);
    table.add(&[ApiKey::CREATE_ACLS], &[strict(list("Creations", Key::Position), list("Results", Key::Position))]);
    table.add(&[ApiKey::DELETE_ACLS], &[
        note(answered([list("Filters", Key::Position)], [list("FilterResults", Key::Position)]), ADMIN_FAILS),
    ]);
    table.add(&[ApiKey::DELETE_RECORDS], &[note(mirrored(partitions("Topics", "Name")), ADMIN_FAILS)]);
    table.add(&[ApiKey::ALTER_REPLICA_LOG_DIRS], &[
        note(answered([by("Dirs[].Topics", "Name"), elements("Partitions")], partitions("Results", "TopicName")), ADMIN_FAILS),
    ]);
    let fails_call = "the Java admin client fails the whole call";
    table.add(&[ApiKey::ALTER_PARTITION_REASSIGNMENTS], &[
        warning(answered(partitions("Topics", "Name"), partitions("Responses", "Name")), fails_call).on_surplus(fails_call),
    ]);
    table.add(&[ApiKey::DESCRIBE_QUORUM], &[
        warning(mirrored(partitions("Topics", "TopicName")), fails_call).on_surplus(fails_call),
    ]);
    table.add(&[ApiKey::ELECT_LEADERS], &[
        note(
            answered(
                [by("TopicPartitions", "Topic"), elements("Partitions")],
                [by("ReplicaElectionResults", "Topic"), by("PartitionResult", "PartitionId")],
            ),
            ADMIN_LACKS_RESULT,
        ),
    ]);
    table.add(&[ApiKey::ALTER_CLIENT_QUOTAS], &[
        warning(mirrored([list("Entries", Key::QuotaEntity)]), "the Java admin client never completes the operation for it")
            .on_surplus(ADMIN_THROWS),
    ]);
    table.add(&[ApiKey::DESCRIBE_USER_SCRAM_CREDENTIALS], &[
        note(answered([by("Users", "Name")], [by("Results", "User")]), "the Java admin client reports that there is no such user")
            .unless(unset("request.Users")),
    ]);
    table.add(&[ApiKey::ALTER_USER_SCRAM_CREDENTIALS], &[
        note(answered([by("Deletions and Upsertions", "Name")], [by("Results", "User")]), ADMIN_FAILS),
    ]);
    // No results mean that all updates succeeded.
    table.add(&[ApiKey::UPDATE_FEATURES], &[
        note(answered([by("FeatureUpdates", "Feature")], [by("Results", "Feature")]), ADMIN_FAILS)
            .unless(unset("Results")),
    ]);
}

#[rustfmt::skip]
fn add_controllers(table: &mut Table) {
    table.add(&[ApiKey::ALTER_PARTITION], &[
        note(mirrored(partitions("Topics", "TopicName")), "the requesting broker keeps that update queued"),
    ]);
    table.add(&[ApiKey::ASSIGN_REPLICAS_TO_DIRS], &[
        note(
            mirrored([by("Directories", "Id"), by("Topics", "TopicId"), by("Partitions", "PartitionIndex")]),
            "the requesting broker sends that assignment again",
        ),
    ]);
    let rejects = "the requesting node rejects the response";
    table.add(&[ApiKey::VOTE, ApiKey::BEGIN_QUORUM_EPOCH, ApiKey::END_QUORUM_EPOCH], &[
        warning(mirrored(partitions("Topics", "TopicName")), rejects).on_surplus(rejects),
    ]);
    let snapshots = |key| [by("Topics", "Name"), by("Partitions", key)];
    table.add(&[ApiKey::FETCH_SNAPSHOT], &[
        warning(answered(snapshots("Partition"), snapshots("Index")), rejects).on_surplus(rejects),
    ]);
}
