//! A number in a log line means what its own label says.

use serde_json::{Value as Json, json};

use crate::support::{program::kafscope, random::Random, sweep::property};

const KEY: &str = "API key";
const VERSION: &str = "API version";
const ID: &str = "correlation id";
const SIZE: &str = "size";

fn explained(text: &str) -> Vec<Json> {
    let output = kafscope(&["decode", "--json"], text).stdout;
    let lines = output.lines().map(|line| serde_json::from_str::<Json>(line).unwrap());
    lines.filter(|line| line["type"] == "number").collect()
}

#[track_caller]
fn assert_numbers(text: &str, expected: &[(&str, i64)]) {
    let found = explained(text);
    let found =
        found.iter().map(|it| (it["role"].as_str().unwrap(), it["value"].as_i64().unwrap()));
    assert_eq!(Vec::from_iter(found), expected, "{text}");
}

#[test]
#[ignore = "slow"]
fn the_labels_of_brokers_and_clients_are_understood() {
    let cases: [(&str, &[(&str, i64)]); 21] = [
        ("apiKey: 0 and apiVersion: 3", &[(KEY, 0), (VERSION, 3)]),
        ("api key LIST_OFFSETS with version 77", &[(KEY, 2), (VERSION, 77)]),
        ("api with key 11 (JoinGroup) and unsupported version 1", &[(KEY, 11), (VERSION, 1)]),
        (
            "(apiKey=METADATA, apiVersion=12, clientId=2, correlationId=66, headerVersion=2) node 1",
            &[(KEY, 3), (VERSION, 12), (ID, 66)],
        ),
        ("Correlation id for response (71) does not match request (70)", &[(ID, 71), (ID, 70)]),
        ("correlation ID didn't match, wanted 5, got 9", &[(ID, 5), (ID, 9)]),
        ("unknown request key (21536)", &[(KEY, 21536)]),
        ("invalid length len=300 remaining=2", &[(SIZE, 300)]),
        ("Sent FetchRequest (v11, 88 bytes @ 0, CorrId 5)", &[(ID, 5)]),
        ("string field clientId had invalid length 70000", &[("string length", 70000)]),
        ("topic orders: payload size 900", &[(SIZE, 900)]),
        ("ProduceRequest: unsupported record batch version (3)", &[]),
        ("batch.size = 16384", &[]),
        ("max.request.size: 1048576", &[]),
        ("Invalid request size, got 900", &[(SIZE, 900)]),
        ("size prefix 900", &[(SIZE, 900)]),
        ("Length of frame: 900", &[(SIZE, 900)]),
        ("Invalid size for partition 3", &[]),
        ("Unsupported version 99", &[(VERSION, 99)]),
        ("Invalid option for Java version 17", &[]),
        ("Invalid version for API key UPDATE_METADATA: 99", &[(KEY, 6), (VERSION, 99)]),
    ];
    for (line, expected) in cases {
        assert_numbers(line, expected);
    }
}

#[test]
fn a_version_belongs_to_the_api_of_its_own_line() {
    let found = explained("Error for apiKey: FETCH, apiVersion: 18\nbad apiVersion: 99\n");
    let facts = Vec::from_iter(found.iter().map(|number| number["facts"].clone()));
    assert_eq!(facts, [json!(["this is Fetch"]), json!(["this is Fetch v18"]), json!([])]);
}

#[test]
fn a_version_finds_its_api_later_in_the_line_or_above() {
    for text in [
        "unknown api key 3\nInvalid version 3 for API key 18",
        "{\n  \"apiKey\": 18,\n  \"apiVersion\": 3\n}",
        "api_key: 18\nversion: 3",
    ] {
        let version = explained(text).into_iter().find(|number| number["role"] == VERSION);
        assert_eq!(version.unwrap()["facts"], json!(["this is ApiVersions v3"]), "{text}");
    }
}

fn a_neighbouring_label_changes_no_meaning(n_rounds: usize) {
    let labels = [
        ("apiKey", Some(KEY)),
        ("api_version", Some(VERSION)),
        ("correlationId", Some(ID)),
        ("size", Some(SIZE)),
        ("node", None),
        ("headerVersion", None),
        ("timeout", None),
    ];
    let neighbours =
        ["apiKey=NONE", "size=unknown", "topic=orders", "correlationId=null", "max=no"];
    let mut random = Random(161);
    for _ in 0..n_rounds {
        let (mut fields, mut expected) = (vec!["Request failed".to_owned()], Vec::new());
        for _ in 0..3 {
            let ((label, role), value) = (labels[random.below(7)], 300 + random.below(600) as i64);
            fields.push(neighbours[random.below(5)].to_owned());
            fields.push(format!("{label}{}{value}", ["=", ": ", " = "][random.below(3)]));
            expected.extend(role.map(|role| (role, value)));
        }
        assert_numbers(&fields.join([", ", " ", " and "][random.below(3)]), &expected);
    }
}

property!(a_neighbouring_label_changes_no_meaning, quick: 3, slow: 40);

fn only_the_log_text_in_json_is_explained(n_rounds: usize) {
    let mut random = Random(6);
    for name in ["version", "size", "length", "Size"].into_iter().cycle().take(n_rounds) {
        let mut value =
            json!({"type": "request", name: random.below(500), "unit": "bytes", "n": 7});
        let written = |value: &Json| {
            let compact = value.to_string();
            let nested = json!({"log": compact}).to_string();
            [compact.replace('=', "\\u003d"), format!("{value:#}"), nested, compact]
        };
        written(&value).iter().for_each(|text| assert_numbers(text, &[]));
        let size = 1_195_725_856 + random.below(500) as i64;
        value["message"] = format!("Invalid receive (size = {size} larger than 104857600)").into();
        written(&value).iter().for_each(|text| assert_numbers(text, &[(SIZE, size)]));
    }
}

property!(only_the_log_text_in_json_is_explained, quick: 2, slow: 12);

#[test]
fn a_member_named_size_counts_if_it_spells_another_protocol() {
    let line = |size: i64| format!(r#"{{"msg":"invalid request size","size":{size}}}"#);
    for bytes in [b"GET ", b"SSH-", b"\x16\x03\x01\x02", b"\x15\x03\x03\x00"] {
        let size = i32::from_be_bytes(*bytes).into();
        assert_numbers(&line(size), &[(SIZE, size)]);
        assert_numbers(&line(size).replace("\"size\"", "\"offset\""), &[]);
    }
    // 48 MiB starts like RDP, and the last two like NTLM and TLS.
    for size in [512, 48 << 20, 0x4e54_0000, 0x1603_9000] {
        assert_numbers(&line(size), &[]);
    }
}
