//! Records that lack bytes are masked if what remains looks like a Connect config, and only then.

use kafscope::internals::{
    encode::request_frame,
    records::Codec,
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::json;

use crate::support::{
    batch_builder::Batch,
    payload::{encoded, hex},
    planted_secrets::{MARKER, connected, leaks},
    random::Random,
};

fn produce(partition: i32, batch: &Batch) -> Vec<u8> {
    let partitions = json!([{"Index": partition, "Records": hex(&batch.bytes())}]);
    let values = json!({"Acks": 0, "TopicData": [{"Name": "any", "PartitionData": partitions}]});
    let body = encoded("ProduceRequest", 7, &values);
    request_frame(Catalogue::current(), ApiKey(0), 7, 100, Some("app"), &body)
}

/// What `show` prints for a request of which the bytes `lost` were not captured.
fn shown_without(frame: &[u8], lost: std::ops::Range<usize>) -> String {
    let mut traffic = connected();
    traffic.send(1, Direction::Request, &frame[..lost.start]);
    traffic.lose(1, Direction::Request, lost.len() as u32);
    traffic.send(1, Direction::Request, &frame[lost.end..]);
    traffic.exchange(1, "app", ("ApiVersions", 0), &json!({}), &json!({}));
    traffic.run(&["show", "--filter", "api == 'Produce'", "--json"]).stdout
}

#[test]
fn dotted_members_after_a_gap_are_masked_where_the_config_topic_can_be() {
    let mut random = Random(6);
    for (partition, neighbour, name, is_masked) in [
        (0, None, "connection.url", true),
        (0, Some("commit-cdc"), "connection.url", true),
        (0, None, "url", false),
        (3, None, "log.level", false),
        (0, Some("pod-17"), "log.level", false),
    ] {
        let filler = "f".repeat(100 + random.below(200));
        let value = format!(r#"{{"properties":{{"a":"{filler}","{name}":"{MARKER}"}}}}"#);
        let mut batch = Batch::new(0, 0);
        if let Some(key) = neighbour {
            batch = batch.record(0, Some(key.as_bytes()), Some(b"{}"), &[]);
        }
        let batch = batch.record(0, Some(b"connector-cdc"), Some(value.as_bytes()), &[]);
        let frame = produce(partition, &batch);
        let key_at = memchr::memmem::find(&frame, b"connector-").unwrap();
        let shown = shown_without(&frame, key_at - 6..key_at + 40 + random.below(50));
        assert_eq!(!leaks(&shown), is_masked, "{partition} {neighbour:?} {name}: {shown}");
    }
}

#[test]
fn the_end_of_a_config_is_masked_after_the_start_of_its_key() {
    let mut random = Random(8);
    for (partition, key, end, is_masked) in [
        (0, "connector-cdc", "}}", true),
        (0, "task-cdc-0", "\n  }\n}", true),
        (0, "target-state-cdc", "}}", false),
        (0, "task-17", r#"},"n":1}"#, false),
        (3, "task-17", "}}", false),
        (0, "order-17", "}}", false),
    ] {
        let value = format!(r#"{{"properties":{{"database.password":"{MARKER}"{end}"#);
        let batch = Batch::new(0, 0).record(0, Some(key.as_bytes()), Some(value.as_bytes()), &[]);
        let frame = produce(partition, &batch);
        let at = |text: &str| memchr::memmem::find(&frame, text.as_bytes()).unwrap();
        for _ in 0..4 {
            let shown = shown_without(&frame, at(key) + 3 + random.below(20)..at("word"));
            assert_eq!(!leaks(&shown), is_masked, "{partition} {key}: {shown}");
        }
    }
}

#[test]
fn a_cut_compressed_batch_is_masked_only_if_its_start_has_a_secret() {
    let mut random = Random(7);
    for (key, is_masked) in [("connector-cdc", true), ("order-17", false)] {
        let configs = json!({"a.password": MARKER, "b": hex(&random.bytes(600))});
        let value = json!({"properties": configs}).to_string();
        let batch = Batch::new(0, 0).record(0, Some(key.as_bytes()), Some(value.as_bytes()), &[]);
        let batch = batch.compressed(Codec::Gzip);
        let frame = produce(0, &batch);
        let shown = shown_without(&frame, frame.len() - 20 - random.below(200)..frame.len());
        assert_eq!(!shown.contains(&hex(&batch.records[12..32])), is_masked, "{key}: {shown}");
    }
}
