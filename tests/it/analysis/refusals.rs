//! Final errors: which count, whom their findings name, and the fields that they cite.

use kafscope::internals::{explain::ErrorCode, schema::Direction};
use serde_json::{Value as Json, json};

use crate::support::network_scene::metadata;
use crate::support::{
    capture_builder::{SegmentKind, Traffic},
    program::kafscope,
    random::Random,
};

/// The warnings, once the capture has gone on for long enough to rule out a retry.
fn warnings(mut traffic: Traffic) -> Vec<Json> {
    traffic.wait(5_000_000);
    traffic.exchange(9, "other", ("ListGroups", 2), &json!({}), &json!({}));
    traffic.json(&["check"]).into_iter().filter(|line| line["severity"] == "warning").collect()
}

/// The paths of the most telling evidence and of the piece after it.
fn pair(finding: &Json) -> [&str; 2] {
    let primary = finding["most_telling"].as_u64().unwrap() as usize;
    [primary, primary + 1].map(|idx| finding["evidence"][idx]["path"].as_str().unwrap())
}

#[test]
fn each_group_gets_its_own_remedy_even_with_one_client_id() {
    let mut random = Random(3);
    let remedies: Vec<_> =
        (0..6).map(|_| [(1_000, "raise"), (3_600_000, "lower")][random.below(2)]).collect();
    let mut traffic = Traffic::new();
    for (idx, (timeout, _)) in remedies.iter().enumerate() {
        let request = json!({"GroupId": format!("g{idx}"), "SessionTimeoutMs": timeout});
        traffic.exchange(1, "app", ("JoinGroup", 5), &request, &json!({"ErrorCode": 26}));
    }
    let found = warnings(traffic);
    assert_eq!(found.len(), remedies.len());
    for (idx, (_, verb)) in remedies.iter().enumerate() {
        let own = found.iter().find(|line| line["groups"] == json!([format!("g{idx}")])).unwrap();
        assert!(own["advice"].as_str().unwrap().starts_with(verb), "{own}");
        assert_eq!(pair(own), ["SessionTimeoutMs", "ErrorCode"]);
    }
}

#[test]
fn one_final_error_counts_unless_the_api_is_administrative() {
    for (api, n_warnings) in [
        (("AddOffsetsToTxn", 3), 1),
        (("ShareAcknowledge", 1), 1),
        (("ApiVersions", 3), 1),
        (("UpdateFeatures", 0), 0),
        (("DescribeAcls", 2), 0),
    ] {
        let mut traffic = Traffic::new();
        traffic.exchange(1, "app", api, &json!({}), &json!({"ErrorCode": 42}));
        assert_eq!(warnings(traffic).len(), n_warnings, "{api:?}");
    }
}

#[test]
fn a_refused_creation_counts_if_the_topic_is_missed() {
    let creating = |is_dry_run: bool, lookup_errors: &[i16]| {
        let mut traffic = Traffic::new();
        let result = |code: i16| json!({"Topics": [{"Name": "orders", "ErrorCode": code}]});
        let topics = json!([{"Name": "orders"}]);
        let request = json!({"Topics": topics, "validateOnly": is_dry_run});
        traffic.exchange(1, "admin", ("CreateTopics", 5), &request, &result(38));
        for &code in lookup_errors {
            traffic.wait(1_000_000);
            let response = if code == 0 { metadata(&[1], 1) } else { result(code) };
            traffic.exchange(2, "app", ("Metadata", 9), &json!({"Topics": topics}), &response);
        }
        warnings(traffic)
    };
    assert!(creating(false, &[]).is_empty());
    assert!(creating(false, &[3, 0]).is_empty());
    assert!(creating(true, &[3]).is_empty());
    for (n_lookups, kind) in [(1, "persistent-error"), (6, "unknown-topic")] {
        let found = creating(false, &vec![3; n_lookups]);
        assert_eq!(found.len(), 1, "{found:#?}");
        assert_eq!(found[0]["kind"], kind);
        assert!(found[0]["advice"].as_str().unwrap().starts_with("lower the replication factor"));
        assert_eq!(pair(&found[0]), ["Topics[0].ReplicationFactor", "Topics[0].ErrorCode"]);
    }
}

#[test]
fn a_refused_write_is_counted_among_those_of_its_client_and_topic() {
    let mut traffic = Traffic::new();
    for (client, topic, code) in
        [("a", "stock", 87), ("a", "stock", 0), ("a", "orders", 0), ("b", "stock", 0)]
    {
        let batch = json!({"records": [{"key": "61"}, {"key": null}]});
        let data = json!({"Name": topic, "PartitionData": [{"Records": [batch]}]});
        let result = json!({"ErrorCode": code, "ErrorMessage": "message without key"});
        let response = json!({"Responses": [{"Name": topic, "PartitionResponses": [result]}]});
        traffic.exchange(
            1,
            client,
            ("Produce", 9),
            &json!({"Acks": -1, "TopicData": [data]}),
            &response,
        );
    }
    let found =
        warnings(traffic).into_iter().find(|line| line["kind"] == "produce-failures").unwrap();
    assert_eq!(found["figures"]["requests"], 2);
    let [refused, error] = pair(&found);
    assert!(refused.ends_with("records[1].key") && error.ends_with("ErrorCode"), "{found}");
}

#[test]
fn a_refused_version_is_one_warning_with_a_fix() {
    let mut traffic = Traffic::new();
    traffic.exchange(1, "app", ("Metadata", 9), &json!({}), &json!({}));
    traffic.ask(1, "app", ("ListOffsets", 0), &json!({}));
    traffic.close(1, Direction::Response, SegmentKind::Fin);
    let text = traffic.run(&["check"]).stdout;
    assert!(text.contains("[unanswered]") && text.contains("upgrade the client"), "{text}");
    let kinds: Vec<_> = warnings(traffic).iter().map(|line| line["kind"].clone()).collect();
    assert_eq!(kinds, ["removed-version"]);
}

#[test]
fn an_error_message_is_quoted_in_place_of_the_brokers_log() {
    let mut random = Random(42);
    let reasons = Vec::from_iter(
        ErrorCode::all()
            .skip(2)
            .chain([ErrorCode(-1)])
            .map(|code| (code.0, format!("No {} here.", random.word()))),
    );
    let topics = reasons.iter().map(|(code, reason)| {
        json!({"Name": format!("t{code}"), "ErrorCode": code, "ErrorMessage": reason})
    });
    let mut traffic = Traffic::new();
    let response = json!({"Topics": Vec::from_iter(topics)});
    traffic.exchange(1, "app", ("CreateTopics", 7), &json!({}), &response);
    let text = kafscope(&["show", "-", "1"], traffic.file()).stdout;
    for (code, reason) in &reasons {
        let start = format!("note [error {code}]");
        let note = text.lines().find(|line| line.starts_with(&start)).expect(&start);
        assert!(note.contains(&format!("ErrorMessage: \"{reason}\"")), "{note}");
        let logs = ["broker's log", "controller's log", "coordinator's log"];
        assert!(!logs.iter().any(|log| note.replace("log.dirs", "").contains(log)), "{note}");
    }
}

#[test]
fn the_brokers_log_is_the_advice_if_the_reason_is_withheld() {
    let stock = "The server experienced an unexpected error when processing the request.";
    for (message, is_withheld) in
        [(None, true), (Some(""), true), (Some(stock), true), (Some("Disk\x1b full"), false)]
    {
        let mut traffic = Traffic::new();
        let response = json!({"ErrorCode": -1, "ErrorMessage": message});
        traffic.exchange(1, "app", ("FindCoordinator", 2), &json!({"Key": "g"}), &response);
        let text = kafscope(&["show", "-", "1"], traffic.file()).stdout;
        assert_eq!(text.contains("broker's log"), is_withheld, "{text}");
        assert!(!text.contains('\x1b'));
        let json = kafscope(&["show", "-", "1", "--json"], traffic.file()).stdout;
        assert_eq!(json.contains(r#""message":"Disk\u001b full""#), !is_withheld, "{json}");
    }
}
