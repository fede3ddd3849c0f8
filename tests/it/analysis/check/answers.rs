//! Responses that parse, but break a rule of their API.

use kafscope::internals::schema::Direction;
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::Batch,
    capture_builder::{Traffic, lines},
    payload::{encoded, hex},
    planted_secrets::{export, framed},
    program::kafscope,
    recording::{findings_of, recordings},
    tui_tree::Tui,
};

const METADATA: (&str, i16) = ("Metadata", 8);

fn asking_for(topic: &str) -> Json {
    json!({ "Topics": [{ "Name": topic }] })
}

fn metadata(topic: &str, leader: i32) -> Json {
    let partition = json!({ "LeaderId": leader, "ReplicaNodes": [leader], "IsrNodes": [leader] });
    json!({
        "Brokers": [{ "NodeId": 1, "Host": "broker-1", "Port": 9092 }],
        "Topics": [{ "Name": topic, "Partitions": [partition] }],
    })
}

/// A request and its response with this correlation id, as two lines of hex.
fn paste(
    (api, key, version): (&str, i16, i16),
    id: i32,
    request: &Json,
    response: &Json,
) -> String {
    let (key, id) = (key.to_be_bytes(), id.to_be_bytes());
    let request = encoded(&format!("{api}Request"), version, request);
    let response = encoded(&format!("{api}Response"), version, response);
    let request = framed(&[&key, &version.to_be_bytes(), &id, b"\0\x04shop", &request]);
    format!("{}\n{}\n", hex(&request), hex(&framed(&[&id, &response])))
}

/// The code and path of each problem in `messages`.
fn problems(messages: &[Json]) -> Vec<String> {
    let all = messages.iter().flat_map(|it| it["problems"].as_array().into_iter().flatten());
    all.map(|it| format!("{} {}", it["code"].as_str().unwrap(), it["path"].as_str().unwrap()))
        .collect()
}

fn pasted_problems(text: &str) -> Vec<String> {
    problems(&lines(&kafscope(&["decode", "--json"], text)))
}

fn inconsistencies(findings: &[Json]) -> Vec<&Json> {
    let is_rule =
        |it: &&Json| it["subject"].as_str().is_some_and(|it| it.contains(" response from "));
    findings.iter().filter(is_rule).collect()
}

#[test]
fn a_broken_rule_is_reported_once_and_shown_at_its_field() {
    let mut traffic = Traffic::new();
    for leader in [1, 0, 0, 1, 2] {
        traffic.exchange(1, "shop", METADATA, &asking_for("orders"), &metadata("orders", leader));
    }
    let findings = traffic.json(&["check"]);
    let [finding] = inconsistencies(&findings)[..] else { panic!("{findings:?}") };
    let path = "Topics[0].Partitions[0].LeaderId";
    assert_eq!((&finding["severity"], &finding["count"]), (&json!("warning"), &json!(3)));
    assert_eq!(
        (&finding["exchanges"], &finding["evidence"][0]["path"]),
        (&json!([2, 3, 5]), &json!(path))
    );
    assert!(
        finding["message"].as_str().unwrap().contains("LeaderId is 0, but Brokers has only 1; ")
    );
    assert_eq!(
        problems(&traffic.json(&["show", "--filter", "true"])),
        vec![format!("inconsistent {path}"); 3]
    );
    let redacted = export(&traffic.file(), "html", &["--redact"]).0;
    assert!(String::from_utf8(redacted).unwrap().contains("but Brokers has only 1"));
    assert_eq!(traffic.json(&["list", "--filter", "problems.size() > 0"]).len(), 3);
    assert_eq!(traffic.run(&["check", "--fail-on", "warning"]).status, 1);
}

#[test]
fn the_tui_goes_to_the_field() {
    let mut traffic = Traffic::new();
    for leader in [1, 1, 0] {
        traffic.exchange(1, "shop", METADATA, &asking_for("orders"), &metadata("orders", leader));
    }
    for keys in ["e", "] p"] {
        let screen = Tui::open(&traffic, 160, 50).press(keys).text();
        assert!(screen.contains("LeaderId is 0, but Brokers has only 1"), "{screen}");
    }
}

#[test]
fn the_same_response_is_right_for_one_request_and_wrong_for_another() {
    let mut traffic = Traffic::new();
    for topic in ["orders", "refunds", "orders"] {
        traffic.exchange(1, "shop", METADATA, &asking_for(topic), &metadata("orders", 1));
    }
    let findings = traffic.json(&["check", "--all"]);
    let exchanges = Vec::from_iter(inconsistencies(&findings).iter().map(|it| &it["exchanges"]));
    assert_eq!(exchanges, [&json!([2])]);
}

#[test]
fn a_reused_correlation_id_leaves_only_the_rules_about_the_response() {
    let pasted = |topic, leader| {
        paste(("Metadata", 3, 8), 7, &asking_for(topic), &metadata("orders", leader))
    };
    let text = pasted("orders", 1) + &pasted("refunds", 0);
    let expected = ["inconsistent Topics[0].Partitions[0].LeaderId"];
    assert_eq!(pasted_problems(&text), expected);

    let mut traffic = Traffic::new();
    for (line, direction) in text.lines().zip([Direction::Request, Direction::Response].repeat(2)) {
        traffic.send(1, direction, &hex::decode(line).unwrap());
    }
    assert_eq!(problems(&traffic.json(&["show", "--filter", "true"])), expected);
}

#[test]
fn the_library_judges_a_response_by_itself_and_repair_changes_nothing() {
    let text = paste(("Metadata", 3, 8), 7, &asking_for("orders"), &metadata("orders", 0));
    let response = hex::decode(text.lines().nth(1).unwrap()).unwrap();
    let problems = kafscope::decode_response(&response, "Metadata", 8).problems();
    assert_eq!(
        Vec::from_iter(problems.iter().map(|it| it.severity)),
        [kafscope::Severity::Warning]
    );
    assert_eq!(kafscope(&["decode", "--fail-on", "warning"], &text).status, 1);
    let body = hex(&response[8..]);
    assert_eq!(
        kafscope(&["decode", "--as", "MetadataResponse:8", "--fail-on", "warning"], body).status,
        1
    );
    let repaired = kafscope(&["decode", "--repair"], &text).stdout;
    assert_eq!(repaired.replace([' ', '\n'], ""), text.replace('\n', ""));
}

#[test]
fn a_problem_quotes_no_credential() {
    let topic = "https://admin:hunter2-hunter2@registry";
    let mut traffic = Traffic::new();
    traffic.exchange(1, "shop", METADATA, &asking_for(topic), &metadata("orders", 1));
    let shown = inconsistencies(&traffic.json(&["check"]))[0]["message"].to_string();
    assert!(shown.contains("has no entry for ***") && !shown.contains("hunter2"), "{shown}");
}

fn fetch(batch_offsets: &[i64], replica: i32) -> [Json; 2] {
    let batch = |&offset: &i64| {
        Batch::new(offset, 1_700_000_000_000).record(0, None, Some(b"v"), &[]).bytes()
    };
    let records = hex(&Vec::from_iter(batch_offsets.iter().flat_map(batch)));
    let partition = json!({ "HighWatermark": 9, "LastStableOffset": 9, "PreferredReadReplica": replica, "Records": records });
    [
        json!({ "ReplicaId": -1, "Topics": [{ "Topic": "orders", "Partitions": [{ "FetchOffset": 0 }] }] }),
        json!({ "Responses": [{ "Topic": "orders", "Partitions": [partition] }] }),
    ]
}

#[test]
fn a_row_does_not_explain_a_value_that_a_rule_refutes() {
    for (offsets, is_explained) in [(&[][..], true), (&[0], false)] {
        let [request, response] = fetch(offsets, 0);
        let shown =
            kafscope(&["decode", "--wide"], paste(("Fetch", 1, 11), 7, &request, &response)).stdout;
        assert_eq!(shown.contains("should fetch from this replica"), is_explained, "{shown}");
    }
}

#[test]
fn descending_offsets_are_cited_at_the_faulty_batch() {
    for (offsets, nth) in [(&[0, 0][..], 1), (&[0, 3, 3], 2), (&[0, 1, 0], 2)] {
        let (mut traffic, [request, response]) = (Traffic::new(), fetch(offsets, -1));
        traffic.exchange(1, "shop", ("Fetch", 11), &request, &response);
        let findings = traffic.json(&["check"]);
        let finding = findings.iter().find(|it| it["kind"] == "broken-guarantee").unwrap();
        let path = format!("Responses[0].Partitions[0].Records[{nth}].base_offset");
        assert_eq!(finding["evidence"][0]["path"], path);
    }
}

#[test]
#[ignore = "slow"]
fn sync_group_takes_the_protocol_type_from_join_group() {
    let without_version = "0000000100066f72646572730000000100000000ffffffff";
    for (protocol_type, is_reported) in [("consumer", true), ("sr", false), ("connect", false)] {
        let join = json!({ "GroupId": "billing", "ProtocolType": protocol_type, "Protocols": [{ "Name": "p" }] });
        let joined =
            json!({ "GenerationId": 1, "ProtocolName": "p", "Leader": "a", "MemberId": "b" });
        let assignment = json!({ "MemberId": "b", "Assignment": without_version });
        let sync = json!({ "GroupId": "billing", "MemberId": "b", "Assignments": [assignment] });
        let synced = json!({ "Assignment": without_version });
        let mut traffic = Traffic::new();
        traffic.exchange(1, "shop", ("JoinGroup", 5), &join, &joined);
        traffic.exchange(1, "shop", ("SyncGroup", 3), &sync, &synced);
        let text = paste(("JoinGroup", 11, 5), 1, &join, &joined)
            + &paste(("SyncGroup", 14, 3), 2, &sync, &synced);
        for found in
            [pasted_problems(&text), problems(&traffic.json(&["show", "--filter", "true"]))]
        {
            let n_diagnoses = found.iter().filter(|it| it.starts_with("diagnosis")).count();
            assert_eq!(
                (n_diagnoses, found.is_empty()),
                (2 * usize::from(is_reported), !is_reported),
                "{found:?}"
            );
        }
        let findings = traffic.json(&["check"]);
        assert_eq!(findings.iter().any(|it| it["kind"] == "irregular"), is_reported);
    }
}

#[test]
fn empty_assignments_for_new_partitions_were_probably_meant_to_be_null() {
    let results = json!({ "Results": [{ "Name": "orders", "ErrorCode": 39 }] });
    for (assignments, n_problems) in
        [(json!([]), 1), (Json::Null, 0), (json!([{ "BrokerIds": [1] }]), 0)]
    {
        let request =
            json!({ "Topics": [{ "Name": "orders", "Count": 2, "Assignments": assignments }] });
        let text = paste(("CreatePartitions", 37, 1), 7, &request, &results);
        assert_eq!(pasted_problems(&text), vec!["inconsistent Topics[0].Assignments"; n_problems]);
    }
}

#[test]
fn the_reference_lists_the_rules_of_that_version() {
    let page = |version| kafscope(&["layout", "Fetch", version, "--only", "about"], "").stdout;
    assert!(page("11").contains("PreferredReadReplica must be -1 if Records is set"));
    assert!(
        page("10").contains("Rules of the response")
            && !page("10").contains("PreferredReadReplica")
    );
}

#[test]
#[ignore = "slow"]
fn no_recording_of_kafka_breaks_a_rule() {
    for name in recordings() {
        assert_eq!(inconsistencies(findings_of(&name)), [&Json::Null; 0], "{name}");
    }
}
