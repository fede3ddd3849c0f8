//! Kafka 4.4: new APIs, renamed fields, enumerations and embedded structures.

use serde_json::{Value as Json, json};

use crate::support::program::kafscope;

fn output(args: &[&str], input: &str) -> String {
    let run = kafscope(args, input);
    assert_eq!(run.status, 0, "{args:?}: {}", run.stderr);
    run.stdout
}

fn capture(name: &str) -> String {
    format!("{}/tests/data/releases/{name}.pcap", env!("CARGO_MANIFEST_DIR"))
}

fn encode(spec: &str, value: &Json) -> String {
    output(&["encode", "--as", spec, "--hex"], &value.to_string())
}

fn decode(spec: &str, hex: &str) -> Json {
    serde_json::from_str(&output(&["decode", "--as", spec, "--json"], hex)).unwrap()
}

#[test]
fn a_renamed_field_is_encoded_and_decoded_under_both_names() {
    for (spec, former, current) in [
        ("TxnOffsetCommitRequest:3", "GenerationId", "GenerationIdOrMemberEpoch"),
        ("TxnOffsetCommitRequest:6", "GenerationId", "GenerationIdOrMemberEpoch"),
        ("StreamsGroupHeartbeatResponse:0", "AcceptableRecoveryLag", "AcceptableRecoveryLagLegacy"),
    ] {
        let hex = encode(spec, &json!({former: 7}));
        assert_eq!(encode(spec, &json!({current: 7})), hex);
        let mut line = decode(spec, &hex);
        assert_eq!([&line["value"][former], &line["value"][current]], [7, 7]);

        line["value"][former] = 8.into();
        let edited = kafscope(&["encode", "--hex"], line.to_string());
        assert_eq!(edited.stdout, encode(spec, &json!({current: 8})));
        assert!(edited.stderr.contains("are the same field; using 8"));
    }
}

#[test]
fn a_reused_name_is_not_an_alias() {
    let spec = "StreamsGroupHeartbeatResponse:1";
    let line = decode(spec, &encode(spec, &json!({"AcceptableRecoveryLag": i64::MAX})));
    assert_eq!(line["value"]["AcceptableRecoveryLag"], i64::MAX);
    assert_eq!(line["value"].get("AcceptableRecoveryLagLegacy"), None);
}

#[test]
fn filters_and_columns_accept_both_names() {
    let [former, current] = ["GenerationId", "GenerationIdOrMemberEpoch"].map(|name| {
        let column = format!("request.body.{name}");
        let filter = format!("api == 'TxnOffsetCommit' && {column} >= -1");
        let table =
            output(&["list", &capture("kafka44"), "--filter", &filter, "--columns", &column], "");
        table.lines().nth(1).unwrap().trim().parse::<i32>().unwrap()
    });
    assert_eq!(former, current);
}

#[test]
fn topic_names_without_a_version_encode_in_the_last_version_that_has_them() {
    let value = json!({"GenerationId": 7, "Topics": [{"Name": "orders"}]}).to_string();
    let args = ["encode", "TxnOffsetCommit", "--hex"];
    let pinned = |version| kafscope(&[&args[..], &["--version", version]].concat(), &value);
    assert_eq!(output(&args, &value), pinned("5").stdout);
    assert_eq!(pinned("6").status, 2);
}

#[test]
fn enumerations_are_named() {
    let text = output(&["show", &capture("enums"), "1-3", "--wide"], "")
        + &output(&["example", "StreamsGroupDescribe"], "");
    for name in
        ["1 (stable)", "5 (assignment delayed)", "3 (archiving)", "3 (sink)", "3 (available)"]
    {
        assert!(text.contains(name), "{name}: {text}");
    }
}

#[test]
fn tiered_storage_records_need_their_frame_version() {
    let line = output(&["show", &capture("remote-log"), "1", "--response", "--json"], "");
    let line: Json = serde_json::from_str(&line).unwrap();
    assert_eq!(line["embedded"].as_array().unwrap().len(), 2);
    assert_eq!(line["embedded"][0]["as"], "RemoteLogSegmentMetadataRecord");
}

#[test]
fn cooperative_sticky_data_of_librdkafka_is_decoded() {
    let line = output(&["show", &capture("cooperative-sticky"), "1", "--request", "--json"], "");
    let line: Json = serde_json::from_str(&line).unwrap();
    assert_eq!(line["embedded"][1]["as"], "StickyAssignorUserData");
    assert_eq!(line["problems"], json!([]));
}

#[test]
fn a_layout_shows_the_fields_of_a_nullable_struct() {
    let tree = output(&["layout", "ConsumerGroupHeartbeat", "--response", "--only", "tree"], "");
    assert!(tree.contains("TopicId"), "{tree}");
}

#[test]
fn a_streams_assignment_is_decoded_inside_sync_group() {
    let info = encode("StreamsAssignmentInfo:11", &json!({"Version": 11}));
    let assignment = encode("ConsumerProtocolAssignment", &json!({"UserData": info.trim()}));
    let sync = json!({"ProtocolName": "stream", "Assignment": assignment.trim()});
    let spec = "SyncGroupResponse:5";
    let line = decode(spec, &encode(spec, &sync));
    assert_eq!(line["embedded"][1]["as"], "StreamsAssignmentInfo");
    assert_eq!(line["problems"], json!([]));
}
