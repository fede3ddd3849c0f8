//! Normal behaviour of healthy clusters and clients must not fail `check`.

use super::*;

/// Severities of the unanswered requests, or of their cause, if the capture ends after `seconds`.
fn severities_after(mut traffic: Traffic, seconds: u64) -> Vec<Json> {
    traffic.wait(seconds * 1_000_000);
    heartbeat(&mut traffic, 0);
    let found = traffic.json(&["check"]);
    let root = |it: &Json| found.iter().find(|other| other["kind"] == it["cause"]).cloned();
    let unanswered = found.iter().filter(|finding| finding["kind"] == "unanswered");
    unanswered.map(|it| root(it).unwrap_or_else(|| it.clone())["severity"].clone()).collect()
}

#[test]
#[ignore = "slow"]
fn request_may_wait_for_its_timeout_and_delay_the_next() {
    for (api, field) in [
        (("Fetch", 12), "MaxWaitMs"),
        (("ShareFetch", 1), "MaxWaitMs"),
        (("JoinGroup", 5), "RebalanceTimeoutMs"),
        (("JoinGroup", 0), "SessionTimeoutMs"),
        (("CreateTopics", 5), "timeoutMs"),
    ] {
        for (seconds, severity) in [(9, "note"), (14, "note"), (16, "warning")] {
            let mut traffic = healthy_traffic();
            traffic.ask(2, "app", api, &json!({field: 10_000}));
            traffic.ask(2, "app", ("Metadata", 9), &json!({}));
            assert_eq!(severities_after(traffic, seconds), [severity; 2], "{api:?}");
        }
    }
}

#[test]
fn rebalances_and_quotas_delay_responses() {
    for (seconds, severity) in [(9, "note"), (14, "note"), (16, "warning")] {
        let mut traffic = healthy_traffic();
        let join = json!({"RebalanceTimeoutMs": 10_000});
        traffic.exchange(2, "app", ("JoinGroup", 5), &join, &json!({}));
        traffic.ask(2, "app", ("SyncGroup", 3), &json!({}));
        let throttled = json!({"ThrottleTimeMs": 10_000});
        traffic.exchange(3, "app", ("Metadata", 9), &json!({}), &throttled);
        traffic.ask(3, "app", ("Metadata", 9), &json!({}));
        assert_eq!(severities_after(traffic, seconds), [severity; 2]);
    }
}

#[test]
fn a_stalled_produce_is_a_warning() {
    for (seconds, severity) in [(4, "note"), (6, "warning")] {
        let mut traffic = healthy_traffic();
        traffic.ask(2, "app", ("Produce", 9), &json!({"Acks": -1, "TimeoutMs": 30_000}));
        assert_eq!(severities_after(traffic, seconds), [severity]);
    }
}

#[test]
fn accepted_trailing_bytes_are_a_note_with_what_the_broker_read() {
    // Metadata 13 with four zero bytes for the null topic array.
    let request = |id: u8| {
        [&b"\0\0\0\x15\0\x03\0\x0d\0\0\0"[..], &[id], b"\0\x03app\0\0\0\0\0\x01\0\0"].concat()
    };
    let findings = |error: i16| {
        let mut traffic = healthy_traffic();
        traffic.send(1, Direction::Request, &request(3));
        traffic.orphan_response(1, ("Metadata", 13), &json!({"ErrorCode": error}));
        // The capture ends before the second response.
        traffic.send(1, Direction::Request, &request(4));
        traffic.json(&["check"])
    };
    let accepted = findings(0);
    assert_eq!(brief(&accepted)[0], "note irregular Metadata 13 request 2");
    let message = accepted[0]["message"].as_str().unwrap();
    assert!(message.contains("read Topics = null, AllowAutoTopicCreation = false"), "{message}");
    assert_eq!(brief(&findings(42))[0], "error malformed Metadata 13 request 2");
}
