//! `encode` makes up no value for a message that was truncated when it was decoded.

use kafscope::internals::{
    encode::request_frame,
    schema::{ApiKey, Catalogue},
};
use serde_json::{Value as Json, json};

use crate::support::{
    payload::{encoded, hex},
    program::{Run, kafscope},
    random::Random,
};

fn request(api: &str, version: i16, value: &Json) -> Vec<u8> {
    let body = encoded(&format!("{api}Request"), version, value);
    request_frame(Catalogue::current(), ApiKey::parse(api).unwrap(), version, 7, Some("app"), &body)
}

fn decoded(bytes: &[u8]) -> Json {
    serde_json::from_str(&kafscope(&["decode", "--request", "--json"], hex(bytes)).stdout).unwrap()
}

fn encode(message: &Json) -> Run {
    kafscope(&["encode", "--hex"], message.to_string())
}

#[test]
#[ignore = "slow"]
fn a_cut_message_is_refused_unless_it_has_all_values() {
    let mut random = Random(9);
    let topic = json!({"Name": random.word(), "PartitionIndexes": Vec::from_iter(0..6)});
    let frames = [
        request("OffsetFetch", 5, &json!({"GroupId": random.word(), "Topics": [topic]})),
        request("DeleteGroups", 2, &json!({"GroupsNames": [random.word(), random.word()]})),
    ];
    for frame in frames {
        for len in 18..frame.len() {
            let run = encode(&decoded(&frame[..len]));
            assert!(run.status == 2 || run.stdout.trim() == hex(&frame), "{len}: {}", run.stdout);
        }
    }
}

#[test]
fn the_missing_field_is_named_until_it_is_given() {
    let value = json!({"Topics": [{"Name": "orders"}], "timeoutMs": 500, "validateOnly": true});
    let frame = request("CreateTopics", 4, &value);
    let mut message = decoded(&frame[..frame.len() - 5]);
    for name in ["timeoutMs", "validateOnly"] {
        let run = encode(&message);
        assert_eq!((run.status, run.stdout.as_str()), (2, ""));
        assert!(run.stderr.contains(&format!("{name} is missing")), "{}", run.stderr);
        message["value"][name] = value[name].clone();
    }
    let run = encode(&message);
    assert_eq!((run.status, run.stdout.trim()), (0, hex(&frame).as_str()));

    // A message that was whole may leave any field to its default.
    let mut whole = decoded(&frame);
    whole["value"].as_object_mut().unwrap().remove("timeoutMs");
    assert_eq!(encode(&whole).status, 0);
}

#[test]
fn a_wrong_count_is_refused_but_not_called_a_truncation() {
    let mut frame = request("DeleteGroups", 1, &json!({"GroupsNames": ["billing"]}));
    // The last byte of the count.
    frame[20] = 90;
    let run = encode(&decoded(&frame));
    assert_eq!((run.status, run.stdout.as_str()), (2, ""));
    assert!(run.stderr.contains("GroupsNames[1] is missing, because a count"), "{}", run.stderr);
}
