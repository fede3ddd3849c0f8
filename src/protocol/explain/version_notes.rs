//! Errors whose meaning depends on the API version: those that are legal only from a certain
//! version, and those that brokers substitute for them in older versions.
//!
//! The table lists only behaviour established by Kafka's message definitions, KIPs or brokers.

use super::ErrorCode;
use crate::protocol::schema::ApiKey;

/// A version rule for one error code in the responses of one API.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct VersionNote {
    /// The API name.
    pub api: &'static str,
    /// The error code that the rule applies to.
    pub code: ErrorCode,
    /// The first version in which the code is legal or, for a substitute, no longer ambiguous.
    pub since: i16,
    /// The KIP or release that establishes the rule.
    pub source: &'static str,
    /// What the code can mean before `since`; empty if it is not legal there.
    pub stands_for: &'static str,
}

/// The note for `code` in this version of the definition named `message`, if a rule applies.
pub fn version_note(message: &str, version: i16, code: ErrorCode) -> Option<String> {
    let api = message.strip_suffix("Response")?;
    NOTES
        .iter()
        .find(|note| note.api == api && note.code == code && version < note.since)
        .map(|note| note.text(version))
}

/// The rules for `code` across all APIs.
pub fn version_notes(code: ErrorCode) -> impl Iterator<Item = &'static VersionNote> {
    NOTES.iter().filter(move |note| note.code == code)
}

/// The rules for the errors of `api`.
pub fn version_notes_of(api: ApiKey) -> impl Iterator<Item = &'static VersionNote> {
    NOTES.iter().filter(move |note| api.name() == Some(note.api))
}

impl VersionNote {
    /// The note for a response of this version, without a final full stop.
    fn text(&self, version: i16) -> String {
        let VersionNote { api, code, since, source, stands_for, .. } = self;
        if stands_for.is_empty() {
            format!(
                "{code} is only legal in {api} responses from version {since} ({source}), and \
                 this is version {version}"
            )
        } else {
            format!("{code} in {api} version {version} {stands_for} ({source})")
        }
    }
}

impl std::fmt::Display for VersionNote {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let VersionNote { api, since, source, stands_for, .. } = self;
        if stands_for.is_empty() {
            write!(f, "legal in {api} responses from version {since} ({source})")
        } else {
            write!(f, "in {api} before version {since} {stands_for} ({source})")
        }
    }
}

const fn legal_since(
    api: &'static str,
    code: i16,
    since: i16,
    source: &'static str,
) -> VersionNote {
    VersionNote { api, code: ErrorCode(code), since, source, stands_for: "" }
}

const fn substitute_before(
    api: &'static str,
    code: i16,
    since: i16,
    source: &'static str,
    stands_for: &'static str,
) -> VersionNote {
    VersionNote { api, code: ErrorCode(code), since, source, stands_for }
}

/// Grouped by API.
const NOTES: &[VersionNote] = &[
    legal_since("DeleteTopics", 73, 3, "KIP-322"),
    substitute_before(
        "DeleteTopics",
        42,
        3,
        "KIP-322",
        "may mean that topic deletion is disabled, which newer versions call \
         TOPIC_DELETION_DISABLED",
    ),
    legal_since("DeleteTopics", 89, 5, "KIP-599"),
    legal_since("DeleteTopics", 100, 6, "KIP-516"),
    legal_since("CreateTopics", 89, 6, "KIP-599"),
    legal_since("CreatePartitions", 89, 3, "KIP-599"),
    legal_since("Produce", 56, 4, "KIP-112"),
    substitute_before(
        "Produce",
        6,
        4,
        "KIP-112",
        "may also mean that the broker's disk has failed, which newer versions call \
         KAFKA_STORAGE_ERROR",
    ),
    substitute_before(
        "Produce",
        76,
        7,
        "KIP-110",
        "means that the batch is compressed with zstd, which requires version 7",
    ),
    substitute_before(
        "Produce",
        19,
        12,
        "KIP-890",
        "may also mean, in a transaction, that the previous one is still completing, which newer \
         versions call CONCURRENT_TRANSACTIONS",
    ),
    legal_since("Produce", 53, 3, "KIP-98"),
    legal_since("Produce", 100, 13, "KIP-516"),
    legal_since("Produce", 120, 11, "KIP-890"),
    legal_since("Fetch", 56, 6, "KIP-112"),
    substitute_before(
        "Fetch",
        6,
        6,
        "KIP-112",
        "may also mean that the broker's disk has failed, which newer versions call \
         KAFKA_STORAGE_ERROR",
    ),
    legal_since("Fetch", 70, 7, "KIP-227"),
    legal_since("Fetch", 71, 7, "KIP-227"),
    legal_since("Fetch", 74, 9, "KIP-320"),
    legal_since("Fetch", 75, 9, "KIP-320"),
    substitute_before(
        "Fetch",
        76,
        10,
        "KIP-110",
        "means that the topic holds batches compressed with zstd, which require version 10",
    ),
    legal_since("Fetch", 100, 13, "KIP-516"),
    legal_since("Fetch", 103, 13, "KIP-516"),
    legal_since("Fetch", 106, 13, "KIP-516"),
    legal_since("Fetch", 109, 14, "KIP-405"),
    legal_since("ListOffsets", 74, 4, "KIP-320"),
    legal_since("ListOffsets", 75, 4, "KIP-320"),
    legal_since("ListOffsets", 78, 5, "KIP-207"),
    substitute_before(
        "ListOffsets",
        5,
        5,
        "KIP-207",
        "may mean that the new leader cannot yet guarantee its offsets, which newer versions call \
         OFFSET_NOT_AVAILABLE",
    ),
    legal_since("Metadata", 72, 6, "Kafka 2.0"),
    substitute_before(
        "Metadata",
        5,
        6,
        "Kafka 2.0",
        "may mean that the leader does not have the client's listener, which newer versions \
         call LISTENER_NOT_FOUND",
    ),
    legal_since("Metadata", 100, 10, "KIP-516"),
    legal_since("Metadata", 129, 13, "KIP-1102"),
    legal_since("OffsetForLeaderEpoch", 74, 2, "KIP-320"),
    legal_since("OffsetForLeaderEpoch", 75, 2, "KIP-320"),
    legal_since("JoinGroup", 79, 4, "KIP-394"),
    legal_since("JoinGroup", 82, 5, "KIP-345"),
    legal_since("SyncGroup", 82, 3, "KIP-345"),
    legal_since("Heartbeat", 82, 3, "KIP-345"),
    legal_since("LeaveGroup", 82, 3, "KIP-345"),
    substitute_before(
        "OffsetCommit",
        22,
        9,
        "KIP-848",
        "may also mean that the group does not exist, which newer versions call GROUP_ID_NOT_FOUND",
    ),
    legal_since("OffsetCommit", 69, 9, "KIP-848"),
    legal_since("OffsetCommit", 82, 7, "KIP-345"),
    legal_since("OffsetCommit", 100, 10, "KIP-848"),
    legal_since("OffsetCommit", 113, 9, "KIP-848"),
    legal_since("OffsetFetch", 25, 9, "KIP-848"),
    legal_since("OffsetFetch", 88, 7, "KIP-447"),
    legal_since("OffsetFetch", 100, 10, "KIP-848"),
    legal_since("OffsetFetch", 113, 9, "KIP-848"),
    legal_since("TxnOffsetCommit", 22, 3, "KIP-447"),
    substitute_before(
        "TxnOffsetCommit",
        22,
        6,
        "KIP-1319",
        "may also mean that the group does not exist or the member epoch is stale, which newer \
         versions call GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH",
    ),
    legal_since("TxnOffsetCommit", 25, 3, "KIP-447"),
    legal_since("TxnOffsetCommit", 82, 3, "KIP-447"),
    legal_since("TxnOffsetCommit", 69, 6, "KIP-1319"),
    legal_since("TxnOffsetCommit", 100, 6, "KIP-1319"),
    legal_since("TxnOffsetCommit", 113, 6, "KIP-1319"),
    legal_since("TxnOffsetCommit", 120, 4, "KIP-890"),
    legal_since("DeleteGroups", 134, 3, "KIP-1331"),
    substitute_before(
        "DeleteGroups",
        -1,
        3,
        "KIP-1331",
        "may mean that the topology description plugin failed, which newer versions call \
         GROUP_DELETION_FAILED",
    ),
    legal_since("FindCoordinator", 53, 1, "KIP-98"),
    legal_since("FindCoordinator", 120, 5, "KIP-890"),
    legal_since("ApiVersions", 42, 3, "KIP-511"),
    legal_since("ApiVersions", 129, 5, "KIP-1242"),
    substitute_before(
        "InitProducerId",
        47,
        4,
        "KIP-588",
        "may also mean that another producer took over, which newer versions call PRODUCER_FENCED",
    ),
    legal_since("InitProducerId", 90, 4, "KIP-588"),
    legal_since("InitProducerId", 120, 5, "KIP-890"),
    substitute_before(
        "AddPartitionsToTxn",
        47,
        2,
        "KIP-588",
        "may also mean that another producer took over, which newer versions call PRODUCER_FENCED",
    ),
    legal_since("AddPartitionsToTxn", 90, 2, "KIP-588"),
    legal_since("AddPartitionsToTxn", 120, 5, "KIP-890"),
    substitute_before(
        "AddOffsetsToTxn",
        47,
        2,
        "KIP-588",
        "may also mean that another producer took over, which newer versions call PRODUCER_FENCED",
    ),
    legal_since("AddOffsetsToTxn", 90, 2, "KIP-588"),
    legal_since("AddOffsetsToTxn", 120, 4, "KIP-890"),
    substitute_before(
        "EndTxn",
        47,
        2,
        "KIP-588",
        "may also mean that another producer took over, which newer versions call PRODUCER_FENCED",
    ),
    legal_since("EndTxn", 90, 2, "KIP-588"),
    legal_since("EndTxn", 120, 4, "KIP-890"),
    legal_since("ControlledShutdown", 77, 2, "KIP-380"),
    legal_since("LeaderAndIsr", 77, 2, "KIP-380"),
    legal_since("StopReplica", 74, 3, "KIP-570"),
    legal_since("StopReplica", 77, 1, "KIP-380"),
    legal_since("UpdateMetadata", 77, 5, "KIP-380"),
    legal_since("ConsumerGroupHeartbeat", 128, 1, "KIP-848"),
    legal_since("DescribeGroups", 69, 6, "KIP-1043"),
    legal_since("Vote", 125, 1, "KIP-853"),
    legal_since("BeginQuorumEpoch", 125, 1, "KIP-853"),
    legal_since("AlterPartition", 100, 2, "KIP-841"),
    legal_since("AlterPartition", 107, 2, "KIP-841"),
    legal_since("AlterPartition", 108, 2, "KIP-841"),
    legal_since("DescribeCluster", 114, 1, "KIP-919"),
    legal_since("DescribeCluster", 115, 1, "KIP-919"),
    legal_since("ListTransactions", 128, 2, "KIP-1152"),
];

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::schema::{ApiKey, Catalogue, Direction};

    #[test]
    fn notes_refer_to_existing_versions() {
        for note in NOTES {
            let api = ApiKey::parse(note.api).unwrap();
            assert_eq!(api.name(), Some(note.api));
            let ever = Catalogue::current().api(api, Direction::Response).unwrap().ever;
            assert!(ever.min < note.since && note.since <= ever.max, "{note:?}");
            assert!(note.code.name().is_some());
        }
    }

    #[test]
    fn deletion_disabled_is_reported_from_version_3() {
        let note = |version, code| version_note("DeleteTopicsResponse", version, ErrorCode(code));
        assert_eq!(
            note(2, 73).unwrap(),
            "TOPIC_DELETION_DISABLED is only legal in DeleteTopics responses from version 3 \
             (KIP-322), and this is version 2"
        );
        assert_eq!(
            note(0, 42).unwrap(),
            "INVALID_REQUEST in DeleteTopics version 0 may mean that topic deletion is disabled, \
             which newer versions call TOPIC_DELETION_DISABLED (KIP-322)"
        );
        assert_eq!([note(3, 73), note(3, 42), note(2, 3)], [None, None, None]);
    }

    #[test]
    fn substituted_errors_are_noted_until_the_version_that_distinguishes_them() {
        for (message, code, since, actual) in [
            ("ProduceResponse", 19, 12, "CONCURRENT_TRANSACTIONS"),
            ("OffsetCommitResponse", 22, 9, "GROUP_ID_NOT_FOUND"),
            ("TxnOffsetCommitResponse", 22, 6, "GROUP_ID_NOT_FOUND"),
            ("DeleteGroupsResponse", -1, 3, "GROUP_DELETION_FAILED"),
        ] {
            let note = |version| version_note(message, version, ErrorCode(code));
            assert!(note(since - 1).unwrap().contains(actual), "{message}");
            assert_eq!(note(since), None, "{message}");
        }
    }

    /// A version rule makes no sense for an error that the API never returns.
    #[test]
    fn notes_refer_to_errors_that_their_api_returns() {
        for note in NOTES {
            let mut apis = note.code.apis();
            assert!(apis.any(|api| api.name() == Some(note.api)), "{note:?}");
        }
    }
}
