//! A retry succeeds only if the same operation does.

use super::*;
use crate::support::network_scene::{METADATA, metadata};

const SECOND: u64 = 1_000_000;
const NONE: i16 = 0;
const LEADER_NOT_AVAILABLE: i16 = 5;
const COORDINATOR_NOT_AVAILABLE: i16 = 15;
const NOT_ENOUGH_REPLICAS: i16 = 19;
const UNKNOWN_MEMBER_ID: i16 = 25;
const INVALID_TXN_STATE: i16 = 48;
const CONCURRENT_TRANSACTIONS: i16 = 51;
const OFFSET_NOT_AVAILABLE: i16 = 78;

fn write(traffic: &mut Traffic, value: u8, error: i16) {
    send(traffic, value, error);
    traffic.wait(SECOND);
}

fn send(traffic: &mut Traffic, value: u8, error: i16) {
    let records = json!([{"records": [{"value": format!("00{value:02x}")}]}]);
    let topics = json!([{"Name": "orders", "PartitionData": [{"Records": records}]}]);
    let results = json!([{"Name": "orders", "PartitionResponses": [{"ErrorCode": error}]}]);
    let request = json!({"Acks": -1, "TopicData": topics});
    traffic.exchange(1, "app", ("Produce", 9), &request, &json!({"Responses": results}));
}

/// The report, after a client on another host has prolonged the capture.
fn report(mut traffic: Traffic) -> String {
    traffic.wait(4 * SECOND);
    traffic.exchange(2, "other", ("ApiVersions", 3), &json!({}), &json!({}));
    traffic.run(&["check"]).stdout
}

#[test]
fn a_write_is_retried_only_by_the_same_records() {
    for (next, outcome) in [(1, "before one succeeded"), (2, "were not sent again")] {
        let mut traffic = Traffic::new();
        (0..6).for_each(|_| write(&mut traffic, 1, NOT_ENOUGH_REPLICAS));
        write(&mut traffic, next, NONE);
        let text = report(traffic);
        assert!(text.contains(outcome) && !text.contains("who:"), "{text}");
        assert_eq!(text.starts_with("warning [produce-failures]"), next == 2, "{text}");
    }
}

#[test]
fn a_redirected_write_may_be_retried_at_an_unknown_broker() {
    const NOT_LEADER_OR_FOLLOWER: i16 = 6;
    let mut traffic = Traffic::new();
    (0..6).for_each(|_| write(&mut traffic, 1, NOT_LEADER_OR_FOLLOWER));
    write(&mut traffic, 2, NONE);
    let text = report(traffic);
    assert!(text.contains("NOT_LEADER_OR_FOLLOWER") && !text.contains("not sent again"), "{text}");
}

#[test]
fn any_number_of_writes_may_overtake_a_retry_during_its_backoff() {
    let mut traffic = Traffic::new();
    (0..5).for_each(|_| write(&mut traffic, 1, NOT_ENOUGH_REPLICAS));
    send(&mut traffic, 1, NOT_ENOUGH_REPLICAS);
    (2..=200).for_each(|value| send(&mut traffic, value, NONE));
    write(&mut traffic, 1, NONE);
    let text = report(traffic);
    assert!(text.contains("before one succeeded") && text.contains("wrote 200 records"), "{text}");
}

#[test]
fn short_runs_are_a_warning_if_they_fill_minutes() {
    for (pause, is_warning) in [(1, true), (25, false)] {
        let mut traffic = Traffic::new();
        for value in 0..15 {
            (0..10).for_each(|_| write(&mut traffic, value, NOT_ENOUGH_REPLICAS));
            write(&mut traffic, value, NONE);
            traffic.wait(pause * SECOND);
        }
        let text = report(traffic);
        assert_eq!(text.starts_with("warning [produce-failures]"), is_warning, "{text}");
    }
}

#[test]
fn a_refused_lookup_is_a_symptom_of_missing_replicas() {
    let mut traffic = Traffic::new();
    let request = json!({"ReplicaId": -1, "Topics": [{"Name": "orders", "Partitions": [{}]}]});
    let topics = json!([{"Name": "orders", "Partitions": [{"ErrorCode": OFFSET_NOT_AVAILABLE}]}]);
    for _ in 0..40 {
        write(&mut traffic, 1, NOT_ENOUGH_REPLICAS);
        traffic.exchange(3, "reader", ("ListOffsets", 7), &request, &json!({"Topics": topics}));
    }
    let text = report(traffic);
    assert_eq!(text.matches("warning [").count(), 1, "{text}");
    assert!(text.lines().any(|it| it.contains("symptom:") && it.contains("ListOffsets")), "{text}");
}

#[test]
fn a_later_or_other_transaction_is_no_retry() {
    for (rest, has_succeeded) in [
        (&[("a", NONE)][..], true),
        (&[("b", NONE)], false),
        (&[("a", INVALID_TXN_STATE), ("a", NONE)], false),
    ] {
        let mut traffic = Traffic::new();
        for (id, error) in [("a", CONCURRENT_TRANSACTIONS); 12].iter().chain(rest) {
            let request = json!({"TransactionalId": id, "Committed": true});
            traffic.exchange(1, "app", ("EndTxn", 3), &request, &json!({"ErrorCode": error}));
            traffic.wait(SECOND);
        }
        let text = report(traffic);
        assert!(text.contains("[persistent-error]"), "{text}");
        assert_eq!(text.contains("before one succeeded"), has_succeeded, "{text}");
    }
}

#[test]
fn a_member_that_rejoined_may_commit_other_partitions() {
    let mut traffic = Traffic::new();
    for (index, error) in [(0, UNKNOWN_MEMBER_ID); 6].into_iter().chain([(1, NONE)]) {
        let topics = |partition| json!([{"Name": "orders", "Partitions": [partition]}]);
        let asked = topics(json!({"PartitionIndex": index}));
        let answered = topics(json!({"PartitionIndex": index, "ErrorCode": error}));
        let request = json!({"GroupId": "g", "GenerationIdOrMemberEpoch": 1, "MemberId": "m", "Topics": asked});
        traffic.exchange(1, "app", ("OffsetCommit", 8), &request, &json!({"Topics": answered}));
        traffic.wait(SECOND);
    }
    let text = report(traffic);
    assert!(
        !text.contains("warning [persistent-error]") && text.contains("UNKNOWN_MEMBER_ID"),
        "{text}"
    );
}

#[test]
fn a_handover_excuses_only_failures_that_end() {
    for recovers in [true, false] {
        let mut traffic = Traffic::new();
        for leader in [2, 1] {
            traffic.exchange(1, "app", METADATA, &json!({}), &metadata(&[1, 2], leader));
        }
        (0..20).for_each(|_| write(&mut traffic, 1, LEADER_NOT_AVAILABLE));
        if recovers {
            write(&mut traffic, 1, NONE);
        }
        let text = report(traffic);
        assert_eq!(text.contains("[produce-failures]"), !recovers, "{text}");
    }
}

#[test]
fn a_new_transactional_id_for_each_attempt_hides_nothing() {
    let mut traffic = Traffic::new();
    for idx in 0..20 {
        let request = json!({"TransactionalId": format!("job-{idx}")});
        let response = json!({"ErrorCode": COORDINATOR_NOT_AVAILABLE});
        traffic.exchange(1, "app", ("InitProducerId", 4), &request, &response);
        traffic.wait(SECOND);
    }
    let text = report(traffic);
    assert!(text.starts_with("warning [persistent-error]"), "{text}");
}

#[test]
fn a_follower_recovers_from_tiered_storage() {
    const OFFSET_MOVED_TO_TIERED_STORAGE: i16 = 109;
    let mut traffic = Traffic::new();
    let request = json!({"ReplicaId": 2, "Topics": [{"Topic": "orders", "Partitions": [{}]}]});
    for error in [OFFSET_MOVED_TO_TIERED_STORAGE, NONE] {
        let topics = json!([{"Topic": "orders", "Partitions": [{"ErrorCode": error}]}]);
        traffic.exchange(1, "follower", ("Fetch", 12), &request, &json!({"Responses": topics}));
    }
    let text = report(traffic);
    assert!(text.contains("that a retry healed"), "{text}");
}
