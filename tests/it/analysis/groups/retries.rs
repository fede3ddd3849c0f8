//! Timelines with retries, timeouts, rejected requests and undecodable messages.

use super::*;
use crate::support::{capture_builder::lines, program::kafscope};

fn fixture(name: &str) -> Vec<Json> {
    let path = format!("{}/tests/data/checks/{name}.pcap", env!("CARGO_MANIFEST_DIR"));
    lines(&kafscope(&["stats", "--transactions", "--json", &path], ""))
}

/// One member of each transaction of the first transactional id.
fn each(lines: &[Json], member: &str) -> Vec<Json> {
    let transactions = lines[0]["transactions"].as_array().unwrap().iter();
    transactions.map(|one| one[member].clone()).collect()
}

#[test]
fn a_timed_out_transaction_is_aborted_once() {
    assert_eq!(each(&fixture("txn-timeout"), "outcome"), ["aborted", "committed"]);
}

#[test]
fn the_coordinator_decides_whether_a_stale_epoch_means_fenced() {
    for (abort_error, outcome) in [(0, "aborted"), (47, "fenced"), (90, "fenced")] {
        let mut traffic = Traffic::new();
        add_partitions(&mut traffic, 0, 0);
        produce(&mut traffic, Some("t"), (9, 0), 0, 1, 47);
        end_txn(&mut traffic, 0, false, abort_error);
        assert_eq!(each(&traffic.json(&["stats", "--transactions"]), "outcome"), [outcome]);
    }
}

#[test]
fn late_markers_belong_to_the_transaction_that_ended() {
    let lines = fixture("txn-marker");
    let marker = lines.iter().find(|line| line["event"] == "markers-written").unwrap();
    assert_eq!((&marker["commit"], &marker["transaction"]), (&json!(true), &json!(1)));
}

#[test]
fn a_retried_batch_counts_once() {
    assert_eq!(each(&fixture("txn-retry"), "records"), [3]);
    // The first batch times out while the second is acknowledged.
    let mut traffic = Traffic::new();
    for (sequence, error) in [(0, 7), (2, 0), (0, 0), (0, 7), (0, 0)] {
        produce(&mut traffic, Some("t"), (9, 0), sequence, 2, error);
    }
    let lines = traffic.json(&["stats", "--transactions"]);
    assert_eq!(each(&lines, "records"), [4]);
    assert_eq!(values(&lines, "producer", "sequences")[0][0]["records"], 4);
}

#[test]
fn a_member_keeps_its_regex_and_stays_after_a_rejected_leave() {
    let mut traffic = Traffic::new();
    let api = ("ConsumerGroupHeartbeat", 1);
    let join = json!({"GroupId": "g", "MemberId": "m", "SubscribedTopicRegex": "orders.*"});
    traffic.exchange(1, "app", api, &join, &json!({"MemberEpoch": 1}));
    let leave =
        json!({"GroupId": "g", "MemberId": "m", "MemberEpoch": -1, "SubscribedTopicRegex": null});
    traffic.exchange(1, "app", api, &leave, &json!({"ErrorCode": 16}));
    traffic.exchange(1, "app", api, &leave, &json!({"MemberEpoch": -1}));
    let lines = traffic.json(&["stats", "--groups"]);
    assert_eq!(lines[0]["members"][0]["topic_patterns"], json!(["orders.*"]));
    assert_eq!(values(&lines, "group-event", "event"), ["began", "joined", "error", "left"]);
}

#[test]
fn undecodable_requests_invent_no_group_or_transaction() {
    // An unknown version, and a known one whose first string overruns the message.
    for version in [99, 0] {
        let mut traffic = Traffic::new();
        traffic.exchange(1, "app", ("Metadata", 9), &json!({}), &json!({}));
        for key in [8, 11, 12, 25, 26, 28, 68, 76, 88] {
            let header = [0, 0, 0, 16, 0, key, 0, version, 0, 0, 0, key];
            traffic.send(1, Direction::Request, &[&header[..], b"\0\x03app\0\x70g"].concat());
        }
        assert_eq!(traffic.json(&["list"]).len(), 10);
        for flag in ["--groups", "--transactions"] {
            let run = traffic.run(&["stats", flag]);
            assert_eq!(run.stdout, "");
            assert_eq!(run.stderr.contains("version is unknown in 9 of 10"), version == 99);
        }
    }
}
