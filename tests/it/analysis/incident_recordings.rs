//! Runs `check` on recordings of staged incidents and healthy controls, most of them made by
//! `tests/interop/incidents.py`. A file is named `CLIENT-KAFKAVERSION-KIND[-VARIANT].pcap.zst`.

use std::{collections::BTreeSet, fs};

use crate::support::{
    planted_secrets::export,
    raised::{raised, raised_in},
    random::Random,
    recording::{DIRECTORY, recordings},
    sweep,
};

/// Takes the place of the kind in the name of a control.
const HEALTHY: &str = "healthy";

macro_rules! kinds {
    ($($test:ident: $kind:literal,)*) => {
        const KINDS: &[&str] = &[$($kind),*];
        $(
            #[test]
            fn $test() {
                assert_first_finding($kind, Some($kind));
            }
        )*
    };
}

kinds! {
    aborted_reads: "aborted-reads",
    advertised_listener: "advertised-listener",
    auth_failures: "auth-failures",
    broker_unavailable: "broker-unavailable",
    busy_polling: "busy-polling",
    commit_off_by_one: "commit-off-by-one",
    commit_per_record: "commit-per-record",
    connection_churn: "connection-churn",
    consumer_lag: "consumer-lag",
    duplicate_writes: "duplicate-writes",
    hanging_transaction: "hanging-transaction",
    hot_partition: "hot-partition",
    idle_consumers: "idle-consumers",
    idle_timeout: "idle-timeout",
    inconsistent_assignors: "inconsistent-assignors",
    linger_wait: "linger-wait",
    lost_records: "lost-records",
    metadata_storm: "metadata-storm",
    min_bytes_wait: "min-bytes-wait",
    network_stall: "network-stall",
    new_group_skip: "new-group-skip",
    no_commits: "no-commits",
    non_member_commits: "non-member-commits",
    offline_partition: "offline-partition",
    offset_out_of_range: "offset-out-of-range",
    offset_rewind: "offset-rewind",
    partitioner_mismatch: "partitioner-mismatch",
    persistent_error: "persistent-error",
    poll_timeout: "poll-timeout",
    produce_failures: "produce-failures",
    producer_fenced: "producer-fenced",
    producer_leak: "producer-leak",
    rebalance_loop: "rebalance-loop",
    rebalance_wait: "rebalance-wait",
    request_too_large: "request-too-large",
    sasl_session_expiry: "sasl-session-expiry",
    security_mismatch: "security-mismatch",
    session_timeout: "session-timeout",
    slow_broker: "slow-broker",
    slow_replication: "slow-replication",
    stale_leader: "stale-leader",
    stuck_consumer: "stuck-consumer",
    throttled: "throttled",
    tiny_batches: "tiny-batches",
    tls: "tls",
    transaction_timeout: "transaction-timeout",
    unknown_topic: "unknown-topic",
    unread_records: "unread-records",
}

#[test]
#[ignore = "slow"]
fn healthy_controls_raise_nothing() {
    assert_first_finding(HEALTHY, None);
}

#[test]
fn every_recording_names_a_kind() {
    for name in recordings() {
        let is_known = KINDS.iter().chain([&HEALTHY]).any(|kind| stages(&name, kind));
        assert!(is_known, "{name} names no kind, so no test reads it");
    }
}

#[test]
#[ignore = "slow"]
fn redaction_keeps_the_findings_of_a_sample_of_recordings() {
    // The test of excerpts redacts every kind. Redaction masks the keys that one kind compares.
    let names = sweep::sample(recordings(), 16, &mut Random(2));
    for name in names.iter().filter(|name| !stages(name, "partitioner-mismatch")) {
        let original = fs::read(format!("{DIRECTORY}/{name}")).unwrap();
        let (redacted, stderr) = export(&original, "pcap", &["--redact"]);
        assert_eq!(raised(&redacted), raised_in(name), "{name}");
        assert!(!stderr.contains("warning"), "{name}: {stderr}");
    }
}

#[test]
#[ignore = "slow"]
fn an_excerpt_shows_its_finding_or_says_that_it_does_not() {
    let mut outcomes = BTreeSet::new();
    for name in recordings()
        .iter()
        .filter(|name| stages(name, "consumer-lag") || stages(name, "produce-failures"))
    {
        let original = fs::read(format!("{DIRECTORY}/{name}")).unwrap();
        let [_, kind, subject] = raised(&original).remove(0);
        let filter = "api == 'Produce' || api == 'OffsetCommit'";
        let (excerpt, stderr) = export(&original, "pcap", &["--redact", "--filter", filter]);
        let is_shown =
            raised(&excerpt).iter().any(|finding| finding[1] == kind && finding[2] == subject);
        let warning = format!("does not show this finding: [{kind}] {subject}");
        assert_eq!(stderr.contains(&warning), !is_shown, "{name}: {stderr}");
        outcomes.insert(is_shown);
    }
    assert_eq!(outcomes.len(), 2);
}

fn assert_first_finding(staged: &str, expected: Option<&str>) {
    let mut names = recordings();
    names.retain(|name| stages(name, staged));
    assert!(!names.is_empty(), "no recording of {staged}");
    let wrong: Vec<_> = names
        .iter()
        .map(|name| (name, raised_kinds(name)))
        .filter(|(_, kinds)| kinds.first().map(String::as_str) != expected)
        .collect();
    assert!(wrong.is_empty(), "expected {expected:?} first: {wrong:#?}");
}

fn stages(name: &str, kind: &str) -> bool {
    name.splitn(3, '-')
        .nth(2)
        .and_then(|scenario| scenario.strip_prefix(kind))
        .is_some_and(|rest| rest.starts_with(['-', '.']))
}

fn raised_kinds(name: &str) -> Vec<String> {
    raised_in(name).into_iter().map(|[_, kind, _]| kind).collect()
}
