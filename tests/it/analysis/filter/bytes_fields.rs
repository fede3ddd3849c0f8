//! Bytes fields compare with text and bytes literals as well as with hex.

use kafscope::query::Filter;
use serde_json::json;

use super::matching_numbers;
use crate::support::timed_capture::{Traffic, session};

fn on_records(condition: &str) -> String {
    format!(
        "body.TopicData.exists(t, t.PartitionData.exists(p, \
         p.Records.exists(b, b.records.exists(r, {condition}))))"
    )
}

#[test]
fn text_and_hex_select_the_same_records() {
    let mut traffic = Traffic::new();
    let keys: [&[u8]; 6] = [b"key-1", b"42", b"B", b"\x06\xb0", "caf\u{e9}".as_bytes(), b"123"];
    for key in keys {
        let key: String = key.iter().map(|byte| format!("{byte:02x}")).collect();
        let record = json!({"key": key, "value": key, "headers": [{"key": "id", "value": key}]});
        let request = json!({"Acks": 1, "TopicData": [{"Name": "t", "PartitionData": [
            {"Index": 0, "Records": [{"records": [record]}]}]}]});
        traffic.exchange(0, 9, &request, &json!({}), 100);
    }
    let request = json!({"Assignments": [{"MemberId": "m-1", "Assignment": "6d2d31"}]});
    traffic.exchange(14, 5, &request, &json!({}), 100);
    let file = traffic.file();
    let session = session(file.path());
    let cases: [(&str, &[u32]); 16] = [
        ("r.key == 'key-1'", &[1]),
        ("'key-1' == r['value']", &[1]),
        ("r.key == '6b65792d31'", &[1]),
        ("r.key != 'key-1'", &[2, 3, 4, 5, 6]),
        ("r.key in ['key-1', '3432', b'B']", &[1, 2, 3]),
        ("r.key == '42'", &[3]),
        ("r.key == b'42'", &[2]),
        ("r.key == '123'", &[6]),
        ("r.key == 'caf\u{e9}'", &[5]),
        ("r.key.startsWith('key')", &[1]),
        ("r.key.endsWith('-1')", &[1]),
        ("r.key.contains('k')", &[1]),
        ("r.key.contains('6b')", &[1, 4]),
        ("r.headers.exists(h, h.key == 'id' && h.value == 'key-1')", &[1]),
        ("r.key.matches('^6b')", &[1]),
        ("r.key == 'key-2'", &[]),
    ];
    for (condition, expected) in cases {
        assert_eq!(matching_numbers(&session, &on_records(condition)), expected, "{condition}");
    }
    let filter = "body.Assignments.exists(a, a.Assignment == 'm-1' && a.MemberId == 'm-1')";
    assert_eq!(matching_numbers(&session, filter), [7]);
}

#[test]
fn hex_that_may_be_text_gets_a_warning() {
    let warnings = |condition| {
        let filter = Filter::parse(&on_records(condition)).unwrap();
        Vec::from_iter(filter.warnings().iter().map(ToString::to_string))
    };
    assert!(warnings("r.key == '42'")[0].contains(r#"write b"42""#));
    assert_eq!(warnings("r.value.contains('face')").len(), 1);
    for condition in ["r.key == '6b6579'", "r.key == '00000001'", "r.key == b'42'"] {
        assert!(warnings(condition).is_empty(), "{condition}");
    }
}

#[test]
fn a_record_field_points_to_the_records_command() {
    for filter in ["key == 'k1'", "value.contains('x')"] {
        let error = Filter::parse(filter).err().unwrap().to_string();
        assert!(error.contains("kafscope records"), "{error}");
    }
}
