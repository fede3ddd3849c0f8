//! What `check` says it examined, what it folds, and harm without a known cause.

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{Traffic, values},
    program::kafscope,
    sound_answers::admission,
};

const SECOND: u64 = 1_000_000;

/// The kinds of the warnings and incidents, in order.
fn incidents(traffic: &Traffic) -> Vec<Json> {
    let lines = traffic.json(&["check"]).into_iter();
    let raised = lines.filter(|line| line["severity"] != "note" || line["advice"].is_string());
    raised.map(|line| line["kind"].clone()).collect()
}

/// One request a second, which gets each of `codes` in turn.
fn answered_with(api: (&str, i16), codes: impl IntoIterator<Item = i16>) -> Traffic {
    let mut traffic = Traffic::new();
    for code in codes {
        traffic.exchange(1, "app", api, &json!({}), &json!({"ErrorCode": code}));
        traffic.wait(SECOND);
    }
    traffic
}

fn repeated(runs: &[(i16, usize)]) -> Vec<i16> {
    runs.iter().flat_map(|&(code, n)| vec![code; n]).collect()
}

#[test]
#[ignore = "slow"]
fn an_error_that_no_rule_names_is_a_warning_once_it_persists() {
    const NOT_RETRIABLE: i16 = 42;
    const RETRIABLE: i16 = 7;
    for (runs, persists) in [
        (&[(NOT_RETRIABLE, 3)][..], false),
        (&[(NOT_RETRIABLE, 4)], true),
        (&[(NOT_RETRIABLE, 20), (0, 5)], false),
        (&[(NOT_RETRIABLE, 31), (0, 5)], true),
        (&[(RETRIABLE, 9)], false),
        (&[(RETRIABLE, 10)], true),
        (&[(RETRIABLE, 6), (0, 4), (RETRIABLE, 6)], false),
        (&[(27, 40)], false),
    ] {
        let traffic = answered_with(("UpdateFeatures", 0), repeated(runs));
        // An error that ends within 30 s is a note.
        let is_reported = persists || runs.first() == Some(&(NOT_RETRIABLE, 20));
        let expected = Vec::from_iter(is_reported.then_some("persistent-error"));
        assert_eq!(incidents(&traffic), expected, "{runs:?}");
        assert_eq!(traffic.run(&["check"]).status, i32::from(persists));
    }
}

#[test]
fn an_error_that_a_rule_names_is_not_reported_twice() {
    let traffic = answered_with(("UpdateFeatures", 0), repeated(&[(31, 10)]));
    assert_eq!(incidents(&traffic), ["auth-failures"]);
    assert!(!traffic.run(&["check"]).stdout.contains("persistent-error"));
}

/// A member with a session timeout of 10 s that is silent for `seconds`, and then gets `code`.
fn silent_member(seconds: u64, code: i16) -> Traffic {
    let mut traffic = Traffic::new();
    let join = json!({"GroupId": "g", "MemberId": "m", "SessionTimeoutMs": 10_000,
        "RebalanceTimeoutMs": 300_000, "ProtocolType": "consumer"});
    let (join, joined) = admission(join);
    traffic.exchange(1, "app", ("JoinGroup", 5), &join, &joined);
    let heartbeat = json!({"GroupId": "g", "MemberId": "m", "GenerationId": 1});
    traffic.exchange(1, "app", ("Heartbeat", 3), &heartbeat, &json!({}));
    traffic.wait(seconds * SECOND);
    traffic.exchange(1, "app", ("Heartbeat", 3), &heartbeat, &json!({"ErrorCode": code}));
    traffic
}

#[test]
fn a_session_timeout_needs_both_the_silence_and_the_eviction() {
    let evicted = silent_member(12, 25);
    assert_eq!(incidents(&evicted), ["session-timeout"]);
    let figures = json!({"timeouts": 1, "session_timeout_ms": 10_000, "max_silence_ms": 12_001});
    assert_eq!(evicted.json(&["check"])[0]["figures"], figures);
    assert!(incidents(&silent_member(8, 25)).is_empty());
    assert!(incidents(&silent_member(12, 0)).is_empty());
}

#[test]
fn producer_ids_leak_only_if_they_are_new_and_keep_coming() {
    let producers = |interval, id: fn(i64) -> i64| {
        let mut traffic = Traffic::new();
        for n in 0..25 {
            let response = json!({"ProducerId": id(n)});
            traffic.exchange(1, "app", ("InitProducerId", 4), &json!({}), &response);
            traffic.wait(interval);
        }
        incidents(&traffic)
    };
    assert_eq!(producers(SECOND, |n| n), ["producer-leak"]);
    assert!(producers(SECOND / 100, |n| n).is_empty());
    assert!(producers(10 * SECOND, |n| n).is_empty());
    assert!(producers(SECOND, |_| 7).is_empty());
}

#[test]
fn routine_notes_are_one_line_unless_all_are_asked_for() {
    let mut traffic = Traffic::new();
    let (join, joined) = admission(json!({}));
    for response in [json!({"ErrorCode": 79, "MemberId": "m"}), joined] {
        traffic.exchange(1, "app", ("JoinGroup", 5), &join, &response);
        traffic.wait(SECOND);
    }
    traffic.exchange(1, "app", ("Heartbeat", 3), &json!({}), &json!({"ErrorCode": 22}));
    traffic.ask(1, "app", ("Heartbeat", 3), &json!({}));
    let text = traffic.run(&["check"]).stdout;
    let folded = "note [routine] 1 exchange partly outside the capture, 1 start-up error";
    assert!(text.contains(folded) && text.contains("ILLEGAL_GENERATION"), "{text}");
    assert!(!text.contains("MEMBER_ID_REQUIRED"), "{text}");
    let all = traffic.run(&["check", "--all"]).stdout;
    assert!(all.contains("MEMBER_ID_REQUIRED") && !all.contains("[routine]"), "{all}");
    assert_eq!(values(&traffic.json(&["check"]), "finding", "kind").len(), 3);
}

#[test]
fn the_findings_end_with_what_was_examined() {
    let check =
        |args: &[&str]| kafscope(&[&["check", "samples/cluster.pcap.zst"], args].concat(), "");
    let whole = check(&[]).stdout;
    assert!(whole.contains("to 2 of 2 advertised brokers; none of the bytes encrypted"), "{whole}");
    let one = check(&["--port", "21092"]).stdout;
    let last = one.lines().take_while(|line| !line.starts_with("clients")).last().unwrap();
    assert!(one.contains("traffic to 1 of 2 advertised brokers"), "{one}");
    assert!(last.starts_with("not judged: the partitions and groups of 1 broker (2)"), "{one}");

    assert!(!check(&["--json"]).stdout.contains("coverage"));
    let lines = check(&["--json", "--coverage", "--port", "21092"]).stdout;
    let coverage: Json = serde_json::from_str(lines.lines().last().unwrap()).unwrap();
    assert_eq!([&coverage["brokers_seen"], &coverage["brokers_listed"]], [1, 2]);
}

#[test]
fn missing_bytes_are_part_of_the_coverage() {
    let mut traffic = answered_with(("ListGroups", 2), [0]);
    traffic.lose(1, kafscope::internals::schema::Direction::Request, 1000);
    traffic.exchange(1, "app", ("ListGroups", 2), &json!({}), &json!({}));
    let lines = traffic.json(&["check", "--coverage"]);
    assert_eq!(values(&lines, "coverage", "missing_bytes"), [1000]);
    assert!(traffic.run(&["check"]).stdout.contains("the messages in the missing bytes"));
}
