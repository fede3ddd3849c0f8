//! Large Metadata responses are decoded once if they are equal, and never mistaken for each other.

use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{Traffic, lines},
    network_scene::{Network, SERVER},
    planted_secrets::{MARKER, export, leaks},
    program::kafscope,
    random::Random,
    sweep::property,
};

const METADATA: (&str, i16) = ("Metadata", 12);
const TOPIC_ID: &str = "01010101-0101-0101-0101-010101010101";

/// A response of over 4 KiB, with a `last` topic.
fn response(rack: &str, last: &Json) -> Json {
    let topics = (0..20).map(|n| json!({"Name": format!("{n:0200}")})).chain([last.clone()]);
    let broker = json!({"NodeId": 1, "Host": "10.0.1.1", "Port": 9092, "Rack": rack});
    json!({"Brokers": [broker], "Topics": Vec::from_iter(topics)})
}

fn each_response_keeps_its_own_summary_and_redaction(n_rounds: u64) {
    let private_rack = format!("https://{MARKER}@rack");
    let public_rack = "r".repeat(private_rack.len());
    for seed in 0..n_rounds {
        let (mut random, mut net) = (Random(seed), Network::new());
        let mut socket = net.connect(1, 9092);
        let (mut expected, mut n_private) = (Vec::new(), 0);
        for _ in 0..24 {
            // All variants have the same size.
            let (name, error, rack) = match random.below(4) {
                0 => ("orders", 0, &public_rack),
                1 => ("offers", 0, &public_rack),
                2 => ("orders", 3, &public_rack),
                _ => ("orders", 0, &private_rack),
            };
            let last = json!({"Name": name, "ErrorCode": error});
            let frame = net.ask(&mut socket, METADATA, &response(rack, &last));
            for segment in frame.chunks([1_448, 9_000][random.below(2)]) {
                net.packet(&mut socket, SERVER, ".", segment);
            }
            expected.push((json!(name), usize::from(error != 0)));
            n_private += usize::from(*rack == private_rack);
        }
        let (redacted, report) = export(&net.file, "pcap", &["--redact"]);
        assert!(!leaks(&redacted), "seed {seed}");
        assert!(report.contains(&format!(" {n_private} application-defined field")), "{report}");
        for capture in [&net.file, &redacted] {
            let rows = lines(&kafscope(&["list", "-", "--json"], capture));
            let summary = |row: &Json| {
                assert_eq!(row["status"], "answered");
                (row["topics"][20].clone(), row["errors"].as_array().unwrap().len())
            };
            assert_eq!(Vec::from_iter(rows.iter().map(summary)), expected, "seed {seed}");
        }
    }
}

property!(each_response_keeps_its_own_summary_and_redaction, quick: 1, slow: 12);

#[test]
fn a_topic_id_in_equal_responses_gets_the_name_that_comes_between_them() {
    let mut net = Network::new();
    let mut socket = net.connect(1, 9092);
    for name in [None, None, None, Some("orders"), None, None] {
        let last = json!({"Name": name, "TopicId": TOPIC_ID});
        net.exchange(&mut socket, METADATA, &response("rack", &last));
    }
    let rows = lines(&kafscope(&["list", "-", "--json"], &net.file));
    assert_eq!(Vec::from_iter(rows.iter().map(|row| &row["topics"][20])), ["orders"; 6]);
}

/// With `--tree`, no line is reused.
fn each_response_keeps_its_own_json_line(n_rounds: u64) {
    for seed in 0..n_rounds {
        let (mut random, mut traffic) = (Random(seed), Traffic::new());
        for _ in 0..24 {
            let (name, error) = [("orders", 0), ("offers", 0), ("orders", 3)][random.below(3)];
            // The same response is wrong for a request that names a topic which it lacks.
            let asked = [json!(null), json!([{"Name": "orders"}])][random.below(2)].clone();
            let response = response("rack", &json!({"Name": name, "ErrorCode": error}));
            traffic.exchange(1, "app", METADATA, &json!({"Topics": asked}), &response);
        }
        let mut expected = traffic.json(&["show", "--filter", "true", "--tree"]);
        for line in &mut expected {
            line.as_object_mut().unwrap().shift_remove("tree").unwrap();
        }
        assert!(expected.iter().any(|line| line["problems"] != json!([])), "seed {seed}");
        let shown = traffic.json(&["show", "--filter", "true"]);
        assert_eq!(json!(shown).to_string(), json!(expected).to_string(), "seed {seed}");
    }
}

property!(each_response_keeps_its_own_json_line, quick: 1, slow: 6);
