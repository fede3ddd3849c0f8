//! Recordings of Apache Kafka, compared with what Kafka's own classes read in them.
//! tests/interop makes the fixtures.

use std::{collections::BTreeMap, fs::File, io::read_to_string, sync::LazyLock};

use flate2::read::GzDecoder;
use serde_json::Value;

use crate::program::kafscope;

/// Fields that Kafka has renamed, from the former name to the current one, in lower case.
static RENAMES: LazyLock<BTreeMap<String, String>> = LazyLock::new(|| {
    serde_json::from_str(&include_str!("../interop/renames.json").to_lowercase()).unwrap()
});

macro_rules! recordings {
    ($($name:ident: $path:literal,)*) => {$(
        mod $name {
            #[test]
            fn every_field_equals_kafkas() {
                super::assert_fields_equal($path);
            }

            #[test]
            fn check_gives_no_warning() {
                super::assert_no_warning($path);
            }
        }
    )*};
}

recordings! {
    java_4_4: "4.4.0/java",
    go_4_4: "4.4.0/go",
    librdkafka_4_4: "4.4.0/librdkafka",
    java_3_9: "3.9.2/java",
    go_3_9: "3.9.2/go",
    librdkafka_3_9: "3.9.2/librdkafka",
}

#[test]
fn internal_records_of_4_4_equal_kafkas() {
    let types = assert_internal_records_equal("4.4.0/java");
    assert!(types.contains(&"ShareSnapshotValue".into()));
}

#[test]
fn internal_records_of_3_9_equal_kafkas() {
    assert_internal_records_equal("3.9.2/java");
}

fn assert_fields_equal(recording: &str) {
    for (expected, actual) in paired_messages(recording) {
        for (member, value) in expected.as_object().unwrap() {
            if member != "internal" {
                assert_eq!(
                    actual.get(member).map(canonical),
                    Some(canonical(value)),
                    "{member} of the {} of exchange {}",
                    actual["kind"],
                    actual["n"]
                );
            }
        }
    }
}

fn assert_no_warning(recording: &str) {
    let capture = fixture(recording, "pcap.gz");
    let run = kafscope(&["check", &capture, "--fail-on=warning"], "");
    assert_eq!(run.status, 0, "{}{}", run.stdout, run.stderr);
}

/// Returns the names of the structures that were compared.
fn assert_internal_records_equal(recording: &str) -> Vec<Value> {
    let mut types = Vec::new();
    for (expected, actual) in paired_messages(recording) {
        for (path, record) in expected["internal"].as_object().into_iter().flatten() {
            let place = format!("{} at {path} of exchange {}", record["as"], actual["n"]);
            let mut embedded = actual["embedded"].as_array().into_iter().flatten();
            let Some(entry) = embedded.find(|entry| entry["path"] == *path) else {
                panic!("{place} is not decoded");
            };
            for member in ["as", "value"] {
                assert_eq!(
                    canonical(&entry[member]),
                    canonical(&record[member]),
                    "{place}"
                );
            }
            types.push(record["as"].clone());
        }
    }
    for name in [
        "TopicRecord",
        "GroupMetadataValue",
        "ConsumerGroupMemberMetadataValue",
        "TransactionLogValue",
    ] {
        assert!(types.contains(&name.into()), "the fixture has no {name}");
    }
    types
}

/// Kafka's reading of each message, with kafscope's. Panics if only one of them has a message.
fn paired_messages(recording: &str) -> Vec<(Value, Value)> {
    let file = File::open(fixture(recording, "kafka.jsonl.gz")).unwrap();
    let mut expected = json_lines(&read_to_string(GzDecoder::new(file)).unwrap());
    let mut actual = exported_messages(recording);
    assert!(!expected.is_empty());
    assert_eq!(actual.len(), expected.len(), "number of messages");
    for messages in [&mut expected, &mut actual] {
        messages.sort_by_cached_key(|message| {
            ["client", "server", "kind", "correlation_id"].map(|member| message[member].to_string())
        });
    }
    expected.into_iter().zip(actual).collect()
}

/// Every message, with the number and addresses of its exchange added.
fn exported_messages(recording: &str) -> Vec<Value> {
    let capture = fixture(recording, "pcap.gz");
    let run = kafscope(&["export", &capture, "--format=json", "--show-secrets"], "");
    assert_eq!(run.status, 0, "{}", run.stderr);
    let mut exchange = Value::Null;
    let mut messages = Vec::new();
    for mut line in json_lines(&run.stdout) {
        if line["type"] == "exchange" {
            exchange = line;
        } else {
            for member in ["n", "client", "server"] {
                line[member] = exchange[member].clone();
            }
            messages.push(line);
        }
    }
    messages
}

/// Gives fields their current names in lower case, because Kafka's JSON converters change the case.
fn canonical(value: &Value) -> Value {
    match value {
        Value::Array(elements) => elements.iter().map(canonical).collect(),
        Value::Object(fields) => fields
            .iter()
            .map(|(name, value)| {
                let name = name.to_lowercase();
                (
                    RENAMES.get(&name).cloned().unwrap_or(name),
                    canonical(value),
                )
            })
            .collect(),
        scalar => scalar.clone(),
    }
}

fn json_lines(text: &str) -> Vec<Value> {
    text.lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .collect()
}

fn fixture(recording: &str, extension: &str) -> String {
    format!(
        "{}/tests/data/apache/{recording}.{extension}",
        env!("CARGO_MANIFEST_DIR")
    )
}
