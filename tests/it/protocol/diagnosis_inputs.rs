//! Malformed and truncated input as users paste or capture it: what is shown, and what is blamed.

use kafscope::internals::{
    encode::{body, example, request_frame, response_frame},
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::{Batch, message},
    capture_builder::Traffic,
    program::kafscope,
};

const NOW: i64 = 1_767_000_000_000;

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x} ")).collect()
}

fn decode(flags: &str, bytes: &[u8]) -> String {
    let args: Vec<&str> = ["decode"].into_iter().chain(flags.split_whitespace()).collect();
    kafscope(&args, hex(bytes)).stdout
}

/// The lines of `output` that report a problem with this code.
fn problems<'o>(output: &'o str, code: &str) -> Vec<&'o str> {
    let code = format!(" [{code}] ");
    output.lines().filter(|line| line.contains(&code)).collect()
}

#[track_caller]
fn assert_problem(output: &str, code: &str, text: &str) {
    let is_found = problems(output, code).iter().any(|line| line.contains(text));
    assert!(is_found, "no [{code}] with {text:?} in\n{output}");
}

/// Encodes a structure from `values`, or its example if they are null.
fn encode(name: &str, version: i16, values: &Json) -> Vec<u8> {
    let plan = Catalogue::current().plan(name, version).unwrap();
    match values {
        Json::Null => body(plan, &example(plan)).unwrap(),
        _ => body(plan, values).unwrap(),
    }
}

fn request(api: &str, version: i16, id: i32, values: &Json) -> Vec<u8> {
    let body = encode(&format!("{api}Request"), version, values);
    let api = ApiKey::parse(api).unwrap();
    request_frame(Catalogue::current(), api, version, id, Some("kiln-7"), &body)
}

fn response(api: &str, version: i16, id: i32, values: &Json) -> Vec<u8> {
    let body = encode(&format!("{api}Response"), version, values);
    let api = ApiKey::parse(api).unwrap();
    response_frame(Catalogue::current(), api, version, id, &body)
}

fn response_flags(api: &str, version: i16) -> String {
    format!("--response --api {api} --version {version}")
}

/// Inserts `extra` at offset `at` of a frame and updates its size prefix.
fn insert(frame: &[u8], at: usize, extra: &[u8]) -> Vec<u8> {
    let content = [&frame[4..at], extra, &frame[at..]].concat();
    [&(content.len() as i32).to_be_bytes(), content.as_slice()].concat()
}

fn produce(version: i16, records: &[u8]) -> Vec<u8> {
    let partition = json!({"Index": 0, "Records": hex(records).replace(' ', "")});
    let topic = json!({"Name": "glaze-orders", "PartitionData": [partition]});
    let values = json!({"Acks": 1, "TimeoutMs": 5000, "TopicData": [topic]});
    request("Produce", version, 41, &values)
}

fn batch(timestamp: i64) -> Vec<u8> {
    let batch = Batch::new(0, timestamp).record(0, Some(b"k0"), Some(b"glaze-orders"), &[]);
    batch.bytes()
}

#[test]
fn surplus_bytes_do_not_blame_an_api_key_that_the_response_confirms() {
    // With four more bytes, this Metadata request is also a valid DeleteTopics request.
    let topics = json!({"Topics": [{"Name": "glaze-orders"}]});
    for (api, version, values, n_zeros) in [
        ("ApiVersions", 0, json!({}), 4),
        ("ApiVersions", 1, json!({}), 6),
        ("ListGroups", 0, json!({}), 4),
        ("Metadata", 1, topics, 4),
    ] {
        let frame = request(api, version, 42, &values);
        let padded = insert(&frame, frame.len(), &vec![0; n_zeros]);
        let mut traffic = Traffic::new();
        traffic.exchange(1, "kiln-7", ("Heartbeat", 0), &json!({}), &json!({}));
        traffic.send(1, Direction::Request, &padded);
        traffic.send(1, Direction::Response, &response(api, version, 42, &Json::Null));
        let output = kafscope(&["show", "-", "2"], traffic.file()).stdout;
        let expected = format!("{n_zeros} bytes of unexpected data (zeros) after the last field");
        assert_problem(&output, "diagnosis", &expected);
        assert!(!output.contains("API key may be wrong"), "{output}");
    }
}

#[test]
fn a_client_id_is_not_evidence_for_another_api() {
    let frame = request("ApiVersions", 0, 42, &json!({}));
    let output = decode("--request", &insert(&frame, frame.len(), &[0; 4]));
    let first = problems(&output, "diagnosis")[0];
    assert!(first.contains("(zeros) after the last field of ApiVersionsRequest"), "{output}");
    assert!(!output.contains("API key may be wrong"), "{output}");
}

#[test]
fn invalid_records_are_reported_with_or_without_a_later_error() {
    let text = b"kiln-watchers ".repeat(5);
    for version in [3, 9, 11] {
        let output = decode("", &produce(version, &text));
        assert_problem(&output, "embedded", "the magic byte would be 108");
    }
    let mut frame = produce(9, &text);
    *frame.last_mut().unwrap() = 9;
    let output = decode("", &frame);
    assert_problem(&output, "embedded", "expected a record batch");
    assert_problem(&output, "diagnosis", "end of ProduceRequest is 09");

    let frame = produce(2, &text);
    let output = decode("", &insert(&frame, frame.len(), &[0; 3]));
    assert_problem(&output, "embedded", "expected a record batch");

    let mut records = batch(NOW);
    records[11] += 12;
    let frame = produce(7, &records);
    let output = decode("", &insert(&frame, frame.len(), &[0; 3]));
    assert_problem(&output, "diagnosis", "it includes base_offset and itself");
    assert_problem(&output, "diagnosis", "after the last field");
}

#[test]
fn a_truncated_array_shows_the_elements_that_are_present() {
    let partitions: Vec<i32> = (0..300).map(|idx| 211 + 7 * idx).collect();
    let topic = json!({"Topic": "glaze-orders", "Partitions": partitions});
    let name = "ConsumerProtocolAssignment";
    let body = encode(name, 0, &json!({"AssignedPartitions": [topic]}));
    let bytes = [&[0, 0], body.as_slice()].concat();
    for len in 48..52 {
        let output = decode(&format!("--as {name}"), &bytes[..len]);
        assert!(output.contains("= 246 ") && !output.contains("= 253 "), "{output}");
        assert_problem(&output, "impossible-count", "declares 300 elements");
        assert_eq!(problems(&output, "short"), [""; 0]);
    }
    let topics: Vec<Json> = (0..200).map(|idx| json!({"Name": format!("t-{idx}")})).collect();
    for version in [1, 9] {
        let frame = request("Metadata", version, 7, &json!({"Topics": topics}));
        assert!(decode("", &frame[..60]).contains("\"t-5\""));
    }
}

#[test]
fn a_truncated_records_field_shows_the_batch_header() {
    for version in [7, 9] {
        let frame = produce(version, &batch(NOW));
        let output = decode("", &frame[..frame.len() - 10]);
        assert!(output.contains("2025-12-29T09:20:00.000Z"), "{output}");
        assert_problem(&output, "short", "records declares 82 bytes");
    }
}

#[test]
#[ignore = "slow"]
fn zeros_shorter_than_an_entry_header_are_a_partial_entry() {
    let legacy = |offset| message(offset, 0, None, None, Some(b"glaze-orders"));
    for entries in [[legacy(0), legacy(1)].concat(), batch(NOW)] {
        for n_zeros in [1, 3, 7, 11, 12, 40] {
            let output = decode("", &[entries.clone(), vec![0; n_zeros]].concat());
            let found = ["partial-batch", "preallocated"].map(|code| problems(&output, code).len());
            assert_eq!(found, if n_zeros < 12 { [1, 0] } else { [0, 1] }, "{output}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn impossible_timestamps_are_reported() {
    for (timestamp, expected) in [
        (NOW << 16, "after the year 2199"),
        (NOW * 1_000, "in microseconds"),
        (NOW * 1_000_000, "in nanoseconds"),
        (NOW.swap_bytes(), "little-endian"),
        (-NOW, "negative"),
    ] {
        let whole = batch(timestamp);
        let legacy = message(0, 0, Some(timestamp), None, Some(b"glaze-orders"));
        for bytes in [&whole[..], &whole[..70], &legacy, &produce(7, &whole)] {
            assert_problem(&decode("", bytes), "inconsistent", expected);
        }
    }
    for timestamp in [-1, 0, NOW] {
        assert_eq!(problems(&decode("", &batch(timestamp)), "inconsistent"), [""; 0]);
    }
}

#[test]
#[ignore = "slow"]
fn a_response_with_another_correlation_id_is_decoded_by_its_request() {
    for (api, version) in [("Heartbeat", 0), ("Heartbeat", 4), ("InitProducerId", 1)] {
        for (id, start) in [(731_905, 4), (731_905, 0), (1, 0), (1, 4)] {
            let request = hex(&request(api, version, id, &Json::Null)[start..]);
            let response = hex(&response(api, version, id + 1, &json!({"ErrorCode": 27}))[start..]);
            let text = format!("request:\n{request}\nresponse:\n{response}\n");
            let output = kafscope(&["decode"], text).stdout;
            assert!(output.contains(&format!("{api}Response")), "{output}");
            assert!(output.contains("REBALANCE_IN_PROGRESS"), "{output}");
        }
    }
}

#[test]
fn a_structure_with_a_version_prefix_is_diagnosed() {
    let member = json!({"memberId": "kiln-7-1", "clientId": "kiln-7", "clientHost": "/192.0.2.10"});
    let values = json!({"protocolType": "consumer", "generation": 12, "members": [member]});
    for version in [1, 3] {
        let body = encode("GroupMetadataValue", version, &values);
        let bytes = [&version.to_be_bytes(), body.as_slice()].concat();
        let at = bytes.windows(8).position(|text| text == b"kiln-7-1").unwrap() - 2;
        for extra in [&[0, 3][..], &[9, 9, 9], &[0x7f; 11]] {
            let bytes = [&bytes[..at], extra, &bytes[at..]].concat();
            let output = decode("--as GroupMetadataValue", &bytes);
            let len = extra.len();
            let first = problems(&output, "diagnosis")[0];
            assert!(first.contains(&format!("[0x{at:04x}, {len}B]")), "{output}");
            let expected = format!("{len} bytes of unexpected data before memberId");
            assert!(first.ends_with(&expected), "{output}");
        }
    }
}

#[test]
fn valid_messages_after_a_stub_are_decoded() {
    let keys = json!({"ApiKeys": [{"ApiKey": 3, "MinVersion": 0, "MaxVersion": 12}]});
    for version in [0, 3] {
        let whole = response("ApiVersions", version, 731_905, &keys);
        for stub in [&b"\0\0\0\x08\0\x0b\x2b\x01\0\0"[..], &whole[..9], &[0xff; 7]] {
            for (bytes, n_whole) in
                [([stub, &whole].concat(), 1), ([&whole[..], stub, &whole].concat(), 2)]
            {
                let output = decode(&response_flags("ApiVersions", version), &bytes);
                let is_shown = |line: &&str| line.contains("MaxVersion") && line.contains("= 12 ");
                assert_eq!(output.lines().filter(is_shown).count(), n_whole, "{output}");
            }
        }
    }
    let whole = request("FindCoordinator", 0, 7, &json!({"Key": "kiln-watchers"}));
    let output = decode("", &[&whole[..11], &whole].concat());
    assert!(output.contains("= \"kiln-watchers\""), "{output}");
}

#[test]
#[ignore = "slow"]
fn a_surplus_throttle_time_is_named_with_or_without_a_size_prefix() {
    for (api, version) in [("Metadata", 1), ("OffsetFetch", 1), ("JoinGroup", 0)] {
        let frame = insert(&response(api, version, 541, &Json::Null), 8, &[0; 4]);
        let flags = response_flags(api, version);
        // The same bytes are a valid response with a wrong size, which may be the first reading.
        let names_both = |number| {
            let output = decode(&format!("{flags} --reading {number}"), &frame[4..]);
            let lines = Vec::from_iter(output.lines().filter(|line| line.contains("[diagnosis]")));
            let names = |fault| lines.iter().any(|line| line.contains(fault));
            names("the size prefix is missing") && names("the response has ThrottleTimeMs")
        };
        assert!((1..=2).any(names_both), "{api}");
    }
    let frame = insert(&response("Metadata", 1, 541, &Json::Null), 8, &[0; 4]);
    let output = decode(&response_flags("Metadata", 1), &frame);
    let expected = "the response has ThrottleTimeMs (versions 3+), which version 1 does not have";
    assert_problem(&output, "diagnosis", expected);
}
