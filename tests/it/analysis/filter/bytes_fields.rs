//! Bytes fields compare with text and bytes literals as well as with hex.

use kafscope::internals::query::Filter;
use serde_json::json;

use super::matching_numbers;
use crate::support::{
    random::Random,
    sweep::property,
    timed_capture::{Traffic, session},
    tui_shop::hex,
    vectors::unhex,
};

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
        ("r.key == '42'", &[2, 3]),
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

fn hex_matches_as_hex_and_as_text(n_rounds: usize) {
    let mut random = Random(4);
    let seeded = [(); 4].map(|()| [random.below(256) as u8, random.below(256) as u8]);
    // These start like a number with leading zeros, and like encoded ASCII.
    for bytes in [[0x00, 0x15], *b"ke"].into_iter().chain(seeded).take(n_rounds) {
        let literal = hex(&bytes);
        let text = literal.as_bytes();
        let mut keys = vec![None];
        // The look-alikes are the text encoded twice, and the text shifted by half a byte.
        let shifted = unhex(&format!("0{}0", hex(text)));
        for core in [&bytes[..], text, hex(text).as_bytes(), &shifted] {
            let variants = [[core, b""], [core, b"x"], [b"x", core]];
            keys.extend(variants.map(|parts| Some(parts.concat())));
        }
        let mut traffic = Traffic::new();
        for key in &keys {
            let records = json!([{"records": [{"key": key.as_deref().map(hex)}]}]);
            let topic = json!({"Name": "t", "PartitionData": [{"Index": 0, "Records": records}]});
            traffic.exchange(0, 9, &json!({"Acks": 1, "TopicData": [topic]}), &json!({}), 100);
        }
        let file = traffic.file();
        let session = session(file.path());
        let check = |condition: &str, holds: &dyn Fn(Option<&[u8]>) -> bool| {
            let filter = on_records(&condition.replace('X', &literal));
            let expected = (1..).zip(&keys).filter(|(_, key)| holds(key.as_deref()));
            let expected = Vec::from_iter(expected.map(|(n, _)| n));
            assert_eq!(matching_numbers(&session, &filter), expected, "{filter}");
            assert!(Filter::parse(&filter).unwrap().warnings().is_empty(), "{filter}");
        };
        let is_either = |key: Option<&[u8]>| key == Some(&bytes) || key == Some(text);
        for condition in ["r.key == 'X'", "'X' == r.key", "r.key in ['X']", "r.key in ['y', 'X']"] {
            check(condition, &is_either);
        }
        for condition in ["r.key != 'X'", "'X' != r.key", "!(r.key in ['X'])", "!(r.key == 'X')"] {
            check(condition, &|key| !is_either(key));
        }
        for condition in ["r.key == b'X'", "r.key in [b'X']", "!(r.key != b'X')"] {
            check(condition, &|key| key == Some(text));
        }
        check("r.key.startsWith(b'X')", &|key| key.is_some_and(|it| it.starts_with(text)));
        check("r.key.startsWith('X')", &|key| {
            key.is_some_and(|it| hex(it).starts_with(&literal) || it.starts_with(text))
        });
        check("r.key.endsWith('X')", &|key| {
            key.is_some_and(|it| hex(it).ends_with(&literal) || it.ends_with(text))
        });
        check("r.key.contains('X')", &|key| {
            key.is_some_and(|it| hex(it).contains(&literal) || it.windows(4).any(|it| it == text))
        });
    }
}

property!(hex_matches_as_hex_and_as_text, quick: 1, slow: 6);

#[test]
fn a_record_field_points_to_the_records_command() {
    for filter in ["key == 'k1'", "value.contains('x')"] {
        let error = Filter::parse(filter).err().unwrap().to_string();
        assert!(error.contains("kafscope records"), "{error}");
    }
}
