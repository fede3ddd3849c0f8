//! `check`: findings, false positives and exit status.

mod advice;
mod answers;
mod causes;
mod claims;
mod cuts;
mod excuses;
mod failed_attempts;
mod healthy;
mod incidents_groups;
mod incidents_network;
mod incidents_partitions;
mod incidents_requests;
mod members;
mod namesakes;
mod no_progress;
mod outages;
mod partial;
mod proxied;
mod reach;
mod reactions;
mod reads;
mod restarts;
mod retries;
mod selection;
mod survival;
mod symptoms;
mod throughput;
mod topology;
mod two_faults;
mod verdicts;
mod versions;
mod who;
mod writes;

use kafscope::internals::schema::Direction;
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{SegmentKind, Traffic, lines},
    program::kafscope,
    sound_answers::admission,
};

/// Formats each finding as its severity, kind, subject and count.
fn brief(findings: &[Json]) -> Vec<String> {
    let text = |finding: &Json| {
        let of = |name: &str| finding[name].as_str().unwrap().to_owned();
        let (severity, kind) = (of("severity"), of("kind"));
        format!("{severity} {kind} {} {}", of("subject"), finding["count"])
    };
    findings.iter().map(text).collect()
}

fn healthy_traffic() -> Traffic {
    let mut traffic = Traffic::new();
    let request = json!({"ClientSoftwareName": "lib", "ClientSoftwareVersion": "0.9"});
    traffic.exchange(1, "app", ("ApiVersions", 3), &request, &json!({}));
    let records = json!([{"records": [{"value": "61"}]}]);
    let request = json!({"Acks": -1, "TopicData": [
        {"Name": "orders", "PartitionData": [{"Index": 0, "Records": records}]}]});
    let response = json!({"Responses": [
        {"Name": "orders", "PartitionResponses": [{"Index": 0}]}]});
    traffic.exchange(1, "app", ("Produce", 9), &request, &response);
    traffic
}

fn heartbeat(traffic: &mut Traffic, error: i16) {
    let response = json!({"ErrorCode": error});
    traffic.exchange(1, "app", ("Heartbeat", 4), &json!({"GroupId": "g"}), &response);
}

#[test]
fn healthy_traffic_has_no_findings() {
    let run = healthy_traffic().run(&["check"]);
    assert_eq!(run.status, 0, "{}{}", run.stdout, run.stderr);
    let summary = "no known incident in 2 exchanges on 1 connection\nexamined: ";
    assert!(run.stdout.starts_with(summary), "{}", run.stdout);
    assert!(healthy_traffic().json(&["check"]).is_empty());
}

#[test]
fn error_responses_are_notes_that_fail_only_when_asked() {
    let mut traffic = healthy_traffic();
    for _ in 0..8 {
        heartbeat(&mut traffic, 25);
    }
    let found = traffic.json(&["check"]);
    assert_eq!(brief(&found), ["note error-response Heartbeat: UNKNOWN_MEMBER_ID 8"]);
    assert_eq!(found[0]["exchanges"], json!([3, 4, 5, 6, 7]));
    let all = traffic.json(&["check", "--all"]);
    assert_eq!(all.len(), 8);
    assert_eq!(all[7]["exchanges"], json!([10]));
    let status = |severity| traffic.run(&["check", "--fail-on", severity]).status;
    assert_eq!(traffic.run(&["check"]).status, 0);
    let statuses = ["note", "warning", "error", "never"].map(status);
    assert_eq!(statuses, [1, 0, 0, 0]);
    assert_eq!(traffic.run(&["check", "--fail-on", "nonsense"]).status, 2);
    let text = traffic.run(&["check"]).stdout;
    assert!(text.contains("(8 times: first in exchanges 3, 4, 5, 6, 7)"), "{text}");
}

#[test]
fn a_malformed_message_is_found_with_its_diagnosis() {
    let mut traffic = healthy_traffic();
    heartbeat(&mut traffic, 0);
    // A DeleteTopics request with one trailing byte, sent twice.
    let body = "0014 0006 00000063 0003 617070 00 02 02 61 00000000000000000000000000000000 00 00007530 00 00";
    let body = crate::support::vectors::unhex(&body.replace(' ', ""));
    let frame = [&(body.len() as u32).to_be_bytes(), &body[..]].concat();
    for _ in 0..2 {
        traffic.send(1, Direction::Request, &frame);
    }
    let found = traffic.json(&["check"]);
    let malformed: Vec<&Json> = found.iter().filter(|line| line["kind"] == "malformed").collect();
    assert_eq!(malformed.len(), 1, "{found:?}");
    assert_eq!(malformed[0]["subject"], "DeleteTopics 6 request");
    assert_eq!(malformed[0]["count"], 2);
    let message = malformed[0]["message"].as_str().unwrap();
    assert!(message.starts_with("fault: "), "no diagnosis: {message}");
    assert!(message.contains("; [trailing-bytes] 1 trailing byte"), "{message}");
    assert_eq!(traffic.run(&["check", "--fail-on", "error"]).status, 1);
}

#[test]
fn a_wrong_checksum_in_a_fetch_is_found_inside_the_records() {
    let mut traffic = healthy_traffic();
    let records = json!([{"crc": 1, "records": [{"value": "61"}]}]);
    let request = json!({"Topics": [{"Topic": "orders", "Partitions": [{"Partition": 7}]}]});
    let response = json!({"Responses": [{"Topic": "orders", "Partitions": [
        {"PartitionIndex": 7, "Records": records}]}]});
    traffic.exchange(1, "app", ("Fetch", 12), &request, &response);
    let found = brief(&traffic.json(&["check"]));
    let [found] = found.as_slice() else {
        panic!("{found:?}");
    };
    let subject = "checksum Fetch 12 response at Responses[].Partitions[].Records";
    assert!(found.contains(subject), "{found}");
    assert_eq!(traffic.run(&["check"]).status, 1);
}

#[test]
fn unanswered_unexpected_and_slow_responses_are_found() {
    let mut traffic = healthy_traffic();
    traffic.ask(1, "app", ("Heartbeat", 4), &json!({"GroupId": "g"}));
    heartbeat(&mut traffic, 0);
    // An unsolicited response with correlation id 77.
    traffic.send(1, Direction::Response, &[0, 0, 0, 11, 0, 0, 0, 77, 0, 0, 0, 0, 0, 0, 0]);
    let request = traffic.ask(1, "app", ("Metadata", 9), &json!({"Topics": []}));
    traffic.wait(800_000);
    traffic.answer(&request, &json!({}));
    traffic.wait(100_000);
    traffic.ask(1, "app", ("Heartbeat", 4), &json!({"GroupId": "g"}));
    let found = brief(&traffic.json(&["check", "--slow", "500"]));
    let expected = [
        "warning unanswered Heartbeat 1",
        "warning unexpected-response response 1",
        "warning slow Metadata 1",
        "note unanswered Heartbeat 1",
    ];
    assert_eq!(found, expected);
    assert_eq!(traffic.run(&["check", "--slow", "-1"]).status, 2);
}

/// Brokers respond in order, so a response sent after a request may belong to an earlier one.
#[test]
fn unanswered_request_is_a_note_if_the_client_disconnects() {
    let group = json!({"GroupId": "g"});
    for sign in [SegmentKind::Fin, SegmentKind::Reset] {
        let mut traffic = healthy_traffic();
        let request = traffic.ask(1, "app", ("Heartbeat", 4), &group);
        traffic.ask(1, "app", ("Metadata", 9), &json!({"Topics": []}));
        traffic.close(1, Direction::Request, sign);
        traffic.answer(&request, &json!({}));
        traffic.wait(5_000_000);
        heartbeat(&mut traffic, 0);
        let found = brief(&traffic.json(&["check"]));
        assert!(found.contains(&"note unanswered Metadata 1".to_owned()), "{found:?}");
    }
    // A response to a later request shows that the broker skipped this one.
    let mut traffic = healthy_traffic();
    traffic.ask(1, "app", ("Metadata", 9), &json!({"Topics": []}));
    traffic.exchange(1, "app", ("Heartbeat", 4), &group, &json!({}));
    traffic.close(1, Direction::Request, SegmentKind::Fin);
    let found = brief(&traffic.json(&["check"]));
    assert!(found.contains(&"warning unanswered Metadata 1".to_owned()), "{found:?}");
}

#[test]
fn lost_bytes_are_found_and_not_blamed_on_the_broker() {
    let mut traffic = healthy_traffic();
    heartbeat(&mut traffic, 0);
    traffic.ask(1, "app", ("Heartbeat", 4), &json!({"GroupId": "g"}));
    traffic.lose(1, Direction::Response, 15);
    for _ in 0..3 {
        heartbeat(&mut traffic, 0);
    }
    traffic.wait(2_000_000);
    heartbeat(&mut traffic, 0);
    let found = brief(&traffic.json(&["check"]));
    assert!(found.contains(&"warning gap 10.0.1.1 1".to_owned()), "{found:?}");
    let unanswered = found.iter().find(|text| text.contains("unanswered")).unwrap();
    assert!(unanswered.starts_with("note "), "{unanswered}");
}

#[test]
fn removed_versions_are_found_with_the_clients_that_use_them() {
    let mut traffic = healthy_traffic();
    let request = json!({"Topics": [{"Name": "orders"}]});
    for (connection, client) in [(1, "app"), (1, "app"), (3, "other")] {
        traffic.exchange(connection, client, ("CreateTopics", 1), &request, &request);
    }
    traffic.exchange(2, "old\u{202e}", ("DeleteTopics", 0), &json!({"TopicNames": []}), &json!({}));
    let found = traffic.json(&["check"]);
    let expected =
        ["warning removed-version CreateTopics 1 3", "warning removed-version DeleteTopics 0 1"];
    assert_eq!(brief(&found), expected);
    let message = found[0]["message"].as_str().unwrap();
    let named = "used by client app (lib 0.9) from 10.0.0.1, client other from 10.0.0.3";
    assert!(message.ends_with(named), "{message}");
    assert_eq!(found[0]["exchanges"], json!([3, 4, 5]));
    let versions = json!([{"api_key": 19, "api": "CreateTopics", "version": 1, "count": 3}]);
    assert_eq!(found[0]["versions"], versions);
    let software = json!({"name": "lib", "version": "0.9"});
    let clients = json!([
        {"client_id": "app", "software": software, "address": "10.0.0.1", "count": 2},
        {"client_id": "other", "software": null, "address": "10.0.0.3", "count": 1},
    ]);
    assert_eq!(found[0]["clients"], clients);
    let all = traffic.run(&["check", "--all"]).stdout;
    let one = "CreateTopics 1: client other from 10.0.0.3 uses CreateTopics 1";
    assert!(all.contains(one), "{all}");
    let text = traffic.run(&["check"]).stdout;
    assert!(text.contains("old\\u{202e}") && !text.contains('\u{202e}'), "{text}");
}

#[test]
fn another_protocol_on_the_port_is_found_with_the_size_that_a_broker_sees() {
    let mut traffic = healthy_traffic();
    traffic.send(4, Direction::Request, b"GET /metrics HTTP/1.1\r\nHost: broker\r\n\r\n");
    let found = traffic.json(&["check"]);
    let expected = "warning not-kafka HTTP from 10.0.0.4 to 10.0.1.1:9092 1";
    assert_eq!(brief(&found), [expected]);
    let message = found[0]["message"].as_str().unwrap();
    assert!(message.contains("a size of 1195725856"), "{message}");
}

/// The client reads the greeting, so no broker interprets it as a size.
#[test]
fn no_size_is_reported_if_the_server_speaks_first() {
    let mut traffic = healthy_traffic();
    let greeting = b"\x4a\0\0\0\x0a8.0.36\0\x08\0\0\0abcdefgh\0\xff\xff\xff\x02\0\xff\xdf\x15\0\0\0\0\0\0\0\0\0\0";
    traffic.send(4, Direction::Response, greeting);
    let found = traffic.json(&["check"]);
    let message = found[0]["message"].as_str().unwrap();
    assert!(message.starts_with("other connections to this port use Kafka"), "{message}");
    assert!(!message.contains("size"), "{message}");
}

#[test]
fn proxy_header_identifies_the_client() {
    let mut traffic = healthy_traffic();
    let header = b"PROXY TCP4 192.0.2.1 10.0.1.1 50000 9092\r\n";
    traffic.send(4, Direction::Request, header);
    let values = json!({"GroupId": "g"});
    traffic.exchange(4, "app", ("Heartbeat", 4), &values, &json!({}));
    let found = traffic.json(&["check"]);
    assert_eq!(brief(&found), ["note proxied 10.0.0.4 1"]);
    assert_eq!(found[0]["connections"], json!([2]));
    let rows = traffic.json(&["list", "--filter", "proxied_client != null"]);
    let of = |name: &str| rows[0][name].as_str().unwrap();
    assert_eq!((rows.len(), of("api")), (1, "Heartbeat"));
    assert_eq!(of("proxied_client"), "192.0.2.1:50000");
}

#[test]
fn lone_proxy_header_is_reported_with_its_size() {
    let line: &[u8] = b"PROXY TCP4 192.0.2.1 10.0.1.1 50000 9092\r\n";
    let local = b"\r\n\r\n\0\r\nQUIT\n\x20\0\0\0";
    for (header, size) in [(line, "1347571544"), (local, "218762506")] {
        for step in [1, header.len()] {
            let mut traffic = healthy_traffic();
            for piece in header.chunks(step) {
                traffic.send(4, Direction::Request, piece);
            }
            let text = traffic.run(&["check"]).stdout;
            assert!(text.contains("PROXY protocol header") && text.contains(size), "{text}");
        }
    }
}

#[test]
fn unknown_link_type_is_reported() {
    let mut file = healthy_traffic().file();
    file[20..24].copy_from_slice(&147u32.to_le_bytes());
    let expected = "packet 1 has unknown link type 147 (reserved for private use); packets of this type are \
     skipped";
    let list = kafscope(&["list", "-"], &file);
    assert_eq!(list.status, 1);
    assert!(list.stderr.contains(expected), "{}", list.stderr);
    let check = kafscope(&["check", "-"], &file);
    assert!(check.stdout.contains(expected), "{}", check.stdout);
}

#[test]
fn each_distinct_invalid_size_is_reported() {
    let root = env!("CARGO_MANIFEST_DIR");
    let path = format!("{root}/tests/data/captures/rst_abort_tansu.pcap.zst");
    let text = kafscope(&["check", &path], "").stdout;
    for expected in [
        "as sizes of 2039703296, -5 and 2147483647 (3 times: connections 4, 7, 8)",
        "as a size of 1195725856 (connection 5)",
        "in 16 exchanges on 5 connections; 5 connections without exchanges",
    ] {
        assert!(text.contains(expected), "{expected}: {text}");
    }
}

/// Sends the first 20 bytes of a 45-byte Metadata request.
fn send_truncated(traffic: &mut Traffic) {
    let frame = [&[0, 0, 0, 41, 0, 3, 0, 1, 0, 0, 0, 99, 0, 3][..], b"app", &[0, 0, 0]].concat();
    traffic.send(1, Direction::Request, &frame);
}

#[test]
#[ignore = "slow"]
fn connection_closed_mid_message_is_not_blamed_on_the_capture() {
    let output = |ends: &[(Direction, SegmentKind)], lost: u32| -> String {
        let mut traffic = healthy_traffic();
        send_truncated(&mut traffic);
        if lost > 0 {
            traffic.lose(1, Direction::Request, lost);
        }
        for &(direction, sign) in ends {
            traffic.close(1, direction, sign);
        }
        let shown = traffic.run(&["show", "--filter", "n == 3"]);
        let listed = traffic.run(&["list"]).stdout;
        let checked = traffic.run(&["check"]).stdout;
        format!("{}{}{listed}{checked}", shown.stdout, shown.stderr)
    };
    for (ends, cause) in [
        (&[(Direction::Request, SegmentKind::Fin)][..], "the client closed it"),
        (&[(Direction::Request, SegmentKind::Reset)], "the client aborted it"),
        (&[(Direction::Response, SegmentKind::Reset)], "the broker aborted it"),
        (
            &[(Direction::Response, SegmentKind::Fin), (Direction::Response, SegmentKind::Reset)],
            "the broker aborted it",
        ),
    ] {
        let text = output(ends, 0);
        let expected = format!("the connection ended after 20 of 45 bytes: {cause}");
        assert!(text.contains(&expected), "{text}");
        assert!(text.contains("the connection ended in the middle of the message"), "{text}");
        assert!(text.contains("  connection ended"), "{text}");
    }
    for (ends, lost) in [
        (&[][..], 0),
        (&[(Direction::Response, SegmentKind::Fin)], 0),
        (&[(Direction::Request, SegmentKind::Fin)], 25),
        (&[(Direction::Request, SegmentKind::Reset)], 25),
    ] {
        let text = output(ends, lost);
        assert!(text.contains("the last 25 bytes were not captured"), "{text}");
        assert!(text.contains("the message was only partly captured"), "{text}");
        assert!(text.contains("  bytes missing"), "{text}");
    }
}

#[test]
fn close_by_the_broker_is_reported() {
    let output = |api: (&str, i16), closes: Direction| -> String {
        let mut traffic = healthy_traffic();
        traffic.ask(1, "app", api, &json!({}));
        let other = match closes {
            Direction::Request => Direction::Response,
            Direction::Response => Direction::Request,
        };
        traffic.close(1, closes, SegmentKind::Fin);
        traffic.close(1, other, SegmentKind::Fin);
        traffic.run(&["check"]).stdout
    };
    let text = output(("ApiVersions", 3), Direction::Response);
    assert!(text.contains("no response: the broker closed the connection (exchange 3)"), "{text}");
    let text = output(("Metadata", 9), Direction::Response);
    assert!(text.contains("no response: the broker closed the connection (exchange 3)"), "{text}");
    let text = output(("Metadata", 9), Direction::Request);
    assert!(!text.contains("the broker closed"), "{text}");
}

#[test]
fn real_captures_have_their_expected_findings() {
    let kinds = |name: &str| -> Vec<String> {
        let path = format!("{}/tests/data/captures/{name}.zst", env!("CARGO_MANIFEST_DIR"));
        let found = lines(&kafscope(&["check", "--json", &path], ""));
        let mut kinds: Vec<String> = brief(&found)
            .iter()
            .map(|text| text.split(' ').take(2).collect::<Vec<_>>().join(" "))
            .collect();
        kinds.dedup();
        kinds
    };
    let has = |name: &str, expected: &[&str]| {
        let kinds = kinds(name);
        for kind in expected {
            assert!(kinds.iter().any(|found| found == kind), "{name}: {kind} in {kinds:?}");
        }
    };
    has("snaplen200_tansu.pcap", &["warning snap-cut", "note incomplete"]);
    has(
        "rst_abort_tansu.pcap",
        &["warning unknown-api", "warning unknown-version", "warning not-kafka"],
    );
    has("midstream_tansu.pcap", &["note unexpected-response"]);
    has("kafka0822_cluster.pcap", &["warning removed-version"]);
    // Unlike Apache Kafka, this broker responds to Produce requests with acks=0. It also fails
    // an InitProducerId request, and lists topics to those who ask for none.
    let clean = kinds("full_same_as_snaplen.pcap");
    assert_eq!(
        clean,
        [
            "warning persistent-error",
            "note error-response",
            "warning unexpected-response",
            "note irregular",
            "note error-response"
        ]
    );
}

#[test]
fn malformed_response_has_no_throttle_time() {
    let mut traffic = Traffic::new();
    traffic.ask(1, "app", ("Heartbeat", 1), &json!({"GroupId": "group"}));
    traffic.send(1, Direction::Response, b"\0\0\0\x0c\0\0\0\x01\0\x1b\0\0\0\0\0\0");
    let row = &traffic.json(&["list"])[0];
    assert!(row["status"] == "answered" && row["throttle_ms"].is_null(), "{row}");
}

/// Two connections with two heartbeats each. The second connection loses bytes between them.
fn with_a_loss() -> Traffic {
    let mut traffic = Traffic::new();
    let beat = |traffic: &mut Traffic, connection| {
        let request = json!({"GroupId": "group"});
        traffic.exchange(connection, "app", ("Heartbeat", 4), &request, &json!({}));
    };
    for connection in [1, 1, 2] {
        beat(&mut traffic, connection);
    }
    traffic.lose(2, Direction::Request, 40);
    beat(&mut traffic, 2);
    traffic
}

#[test]
fn filter_excludes_gaps_on_other_connections() {
    let status = |filter| with_a_loss().run(&["check", "--filter", filter]).status;
    assert_eq!((status("connection == 1"), status("connection == 2")), (0, 1));
}

#[test]
fn tail_of_a_message_is_not_mistaken_for_another_protocol() {
    let mut traffic = with_a_loss();
    traffic.send(3, Direction::Request, b"");
    traffic.lose(3, Direction::Request, 1400);
    traffic.send(3, Direction::Request, &[b'x'; 500]);
    let text = traffic.run(&["check"]).stdout;
    assert!(text.contains("no Kafka message found") && !text.contains("not-kafka"), "{text}");
}

#[test]
fn each_removed_version_has_its_own_reason() {
    let mut traffic = Traffic::new();
    let (join, joined) = admission(json!({"GroupId": "g"}));
    for version in [2, 1] {
        traffic.exchange(1, "app", ("JoinGroup", version), &join, &joined);
    }
    traffic.exchange(1, "app", ("ShareGroupHeartbeat", 0), &json!({"GroupId": "g"}), &json!({}));
    let found = traffic.json(&["check"]);
    let expected =
        ["warning removed-version ShareGroupHeartbeat 0 1", "note removed-version JoinGroup 1 1"];
    assert_eq!(brief(&found), expected);
    assert!(found[0]["message"].as_str().unwrap().contains("KIP-932"));
    assert!(found[1]["message"].as_str().unwrap().contains("4.0.0"));
}

#[test]
fn tls_without_a_handshake_suggests_reconnecting() {
    let base = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/checks/tls-late");
    let (capture, keylog) = (format!("{base}.pcap"), format!("{base}.keylog"));
    for command in ["list", "check", "stats"] {
        let run = kafscope(&[command, &capture, "--keylog", &keylog], "");
        let text = run.stdout + &run.stderr;
        assert!(text.contains("make the client reconnect"), "{text}");
    }
    let rows = lines(&kafscope(&["stats", "--json", &capture], ""));
    assert!(rows[0]["reason"].as_str().unwrap().contains("handshake"));
}
