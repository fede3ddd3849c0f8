//! The credentials in Kafka Connect's config topic are masked, whatever the topic is called.

use kafscope::records::Codec;
use serde_json::{Value as Json, json};

use crate::support::{batch_builder::Batch, capture_builder::Traffic, random::Random};

const SECRET: &str = "ZZZZZZZZZZZZ";

fn batch(key: &str, value: &str) -> Batch {
    Batch::new(0, 0).record(0, Some(key.as_bytes()), Some(value.as_bytes()), &[])
}

fn fetched(records: &[u8]) -> Traffic {
    let hex: String = records.iter().map(|byte| format!("{byte:02x}")).collect();
    let response = json!({"Responses": [{"Topic": "any", "Partitions": [{"Records": hex}]}]});
    let mut traffic = Traffic::new();
    traffic.exchange(1, "worker", ("Fetch", 11), &json!({}), &response);
    traffic
}

fn config() -> String {
    json!({"properties": {"name": "cdc", "connection.url": SECRET}}).to_string()
}

fn leaks(text: &str) -> bool {
    ["ZZZZ", "5a5a5a", "5a 5a 5a"].iter().any(|form| text.contains(form))
}

#[test]
fn every_output_masks_them_unless_asked() {
    let session_key = json!({"key": SECRET, "algorithm": "HmacSHA256"}).to_string();
    let whole = batch("connector-cdc", &config()).bytes();
    let records = [
        whole.clone(),
        batch("task-cdc-0", &config()).compressed(Codec::Lz4).bytes(),
        batch("session-key", &session_key).bytes(),
        batch("task-cdc-1", &format!(r#"{{"schema":null,"payload":{}}}"#, config())).bytes(),
        batch("task-cdc-2", config().trim_end_matches('}')).bytes(),
        whole[..whole.len() - 3].to_vec(),
    ];
    let traffic = fetched(&records.concat());
    for command in [
        "records",
        "records --json",
        "records --csv",
        "records --raw",
        "show --filter true --wide",
        "show --filter true --json",
        "export --format markdown",
        "export --format html",
    ] {
        let mut args: Vec<&str> = command.split(' ').collect();
        let masked = traffic.run(&args);
        assert!(masked.stdout.contains("cdc"), "{command}: {}", masked.stderr);
        assert!(!leaks(&masked.stdout), "{command}: {}", masked.stdout);
        args.push("--show-secrets");
        assert!(leaks(&traffic.run(&args).stdout), "{command}");
    }
}

#[test]
fn filters_see_only_public_configs() {
    let traffic = fetched(&batch("connector-cdc", &config()).bytes());
    for (name, value, n_rows) in [("name", "cdc", 1), ("connection.url", SECRET, 0)] {
        let condition = format!("value.properties['{name}'] == '{value}'");
        assert_eq!(traffic.json(&["records", "--filter", &condition]).len(), n_rows);
        assert_eq!(traffic.json(&["records", "--show-secrets", "--filter", &condition]).len(), 1);
        let embedded = format!("embedded.exists(e, e.{condition})");
        assert_eq!(traffic.json(&["list", "--filter", &embedded]).len(), n_rows);
    }
}

#[test]
fn any_plugin_config_is_masked_and_other_records_are_not() {
    let mut random = Random(58);
    let mut records = Vec::new();
    let mut expected = Vec::new();
    for _ in 0..50 {
        let name = format!("plugin.{}", random.word());
        let secret = json!(String::from_utf8_lossy(&random.bytes(12)));
        let mask = json!("*".repeat(secret.to_string().len() - 2));
        let config = |value: &Json| json!({"properties": {&name: value, "topics": "a", "b": null}});
        let document = json!({"id": 1, "properties": {&name: secret}});
        for (key, value, shown) in [
            ("connector-a", config(&secret), config(&mask)),
            ("order-1", config(&secret), config(&secret)),
            ("task-1", document.clone(), document),
        ] {
            records.extend(batch(key, &value.to_string()).bytes());
            expected.push(shown);
        }
    }
    let rows = fetched(&records).json(&["records", "--columns", "value_fields"]);
    let shown: Vec<Json> = rows.iter().map(|row| row["value_fields"].clone()).collect();
    assert_eq!(shown, expected);
}
