//! Every piece of evidence is a field or a segment, and the most telling one proves its finding.

use std::{assert_matches, collections::HashMap, fs, path::Path};

use kafscope::{Field, Message, OpenOptions, Trace, Value};
use serde_json::{Value as Json, json};

use crate::support::{
    planted_secrets::export,
    program::kafscope,
    recording::{findings_of, recordings_of_every_kind},
};
use Proof::{Int, Named, Segment, Text};

const INCIDENTS: &str = "tests/data/incidents";

/// What the most telling evidence of a recording's first finding must be.
enum Proof {
    /// A field by its name, with its value.
    Int(&'static str, i64),
    Text(&'static str, &'static str),
    /// A field by its name alone.
    Named(&'static str),
    /// A segment by its sender, and text in its JSON.
    Segment(&'static str, &'static str),
}

#[rustfmt::skip]
const PROOFS: &[(&str, Proof)] = &[
    ("java-4.4.0-aborted-reads", Int("type", 0)),
    ("java-4.4.0-advertised-listener-three-nodes", Int("Port", 19_099)),
    ("java-4.4.0-auth-failures-three-nodes", Int("ErrorCode", 58)),
    ("java-4.4.0-broker-unavailable-unclean-election", Int("EndOffset", 90)),
    ("java-4.4.0-inconsistent-assignors", Named("Protocols")),
    ("java-4.4.0-linger-wait", Named("base_timestamp")),
    ("java-4.4.0-network-stall-mtu", Segment("server", "retransmission")),
    ("java-4.4.0-offset-out-of-range-three-nodes", Int("ErrorCode", 1)),
    ("java-4.4.0-partitioner-mismatch", Text("key", "customer-10")),
    ("java-4.4.0-poll-timeout-kip848", Int("MemberEpoch", -1)),
    ("java-4.4.0-poll-timeout-three-nodes", Text("Reason", "poll timeout")),
    ("java-4.4.0-produce-failures-three-nodes", Named("batch_length")),
    ("java-4.4.0-producer-fenced-three-nodes", Named("producer_epoch")),
    ("java-4.4.0-producer-leak", Int("ProducerId", 1017)),
    ("java-4.4.0-security-mismatch-plain-to-tls-three-nodes", Segment("server", "\"size\":7,")),
    ("java-4.4.0-slow-broker", Segment("server", "\"delta_ms\":4038.")),
    ("java-4.4.0-throttled-three-nodes", Named("ThrottleTimeMs")),
    ("java-4.4.0-transaction-timeout", Int("ErrorCode", 48)),
    ("java-4.4.0-unknown-topic-three-nodes", Named("Name")),
    ("java-4.4.0-unknown-topic-refused", Int("ReplicationFactor", 3)),
    ("java-4.4.0-unread-records-paused", Int("BaseOffset", 166)),
    ("kafkago-4.4.0-lost-records-acks-zero", Segment("server", "FIN")),
    ("kafkago-4.4.0-min-bytes-wait", Int("MinBytes", 10_000)),
    ("kafkago-4.4.0-no-commits", Int("FetchOffset", 0)),
    ("kafkago-4.4.0-persistent-error-session-timeout", Int("SessionTimeoutMs", 5_000)),
    ("kafkago-4.4.0-sasl-session-expiry", Segment("server", "FIN")),
    ("kafkajs-4.4.0-commit-off-by-one", Int("CommittedOffset", 5)),
    ("kafkajs-4.4.0-duplicate-writes", Int("BaseOffset", 45)),
    ("kafkajs-4.4.0-idle-timeout-reset", Segment("server", "RST")),
    ("kafkajs-4.4.0-rebalance-wait", Segment("server", "\"exchange\":101")),
    ("kafkajs-4.4.0-request-too-large", Int("size", 1_200_193)),
    ("kafkajs-4.4.0-stuck-consumer-codec", Int("attributes", 2)),
    ("kafkajs-4.4.0-stuck-consumer-poison", Text("Record", "customer-862")),
    ("librdkafka-3.9.2-broker-unavailable", Segment("server", "RST")),
    ("librdkafka-3.9.2-commit-per-record", Int("CommittedOffset", 2)),
    ("librdkafka-3.9.2-connection-churn", Segment("client", "FIN")),
    ("librdkafka-3.9.2-consumer-lag", Int("CommittedOffset", 163)),
    ("librdkafka-3.9.2-hanging-transaction", Int("LastStableOffset", 45)),
    ("librdkafka-3.9.2-metadata-storm", Named("Topics")),
    ("librdkafka-3.9.2-network-stall-lost-requests", Segment("client", "retransmission")),
    ("librdkafka-3.9.2-network-stall-zero-window", Segment("client", "\"window\":0,")),
    ("librdkafka-3.9.2-tiny-batches", Int("records_count", 1)),
    ("librdkafka-4.4.0-busy-polling", Int("MaxWaitMs", 1)),
    ("librdkafka-4.4.0-idle-consumers-kip848", Named("Assignment")),
    ("librdkafka-4.4.0-non-member-commits", Int("GenerationIdOrMemberEpoch", -1)),
    ("librdkafka-4.4.0-offline-partition", Int("LeaderId", -1)),
    ("librdkafka-4.4.0-offset-rewind", Named("CommittedOffset")),
    ("librdkafka-4.4.0-rebalance-loop-kip848", Int("MemberEpoch", -1)),
    ("librdkafka-4.4.0-session-timeout", Int("ErrorCode", 25)),
    ("librdkafka-4.4.0-slow-replication", Segment("server", "\"exchange\":80")),
    ("minimal-3.9.2-network-stall-delayed-ack", Segment("server", "\"delta_ms\":48.")),
    ("minimal-4.4.0-stale-leader-fetch", Int("ErrorCode", 74)),
    ("python-4.4.0-idle-timeout-dropped", Segment("client", "retransmission")),
    ("python-4.4.0-new-group-skip", Int("FetchOffset", 56)),
    ("python-4.4.0-tls-unknown-ca", Segment("client", "\"size\":7,")),
    ("sarama-4.4.0-hot-partition", Text("key", "unknown")),
    ("sarama-4.4.0-offset-out-of-range-expired", Int("CommittedOffset", 20)),
];

#[test]
#[ignore = "slow"]
fn the_most_telling_evidence_proves_the_first_finding() {
    let mut wrong = Vec::new();
    for (name, proof) in PROOFS {
        let path = format!("{INCIDENTS}/{name}.pcap.zst");
        let first = &findings_of(&format!("{name}.pcap.zst"))[0];
        let piece = &first["evidence"][first["most_telling"].as_u64().unwrap() as usize];
        let (found, is_proof) = if let Segment(sender, text) = proof {
            let segment = segment(&path, piece);
            let found = segment.to_string();
            let is_proof = segment["sender"] == *sender && found.contains(text);
            (found, is_proof)
        } else {
            let message = message(&open(&path), piece);
            let field = message.field(piece["path"].as_str().unwrap()).unwrap();
            (format!("{field:?}"), proves(field, proof))
        };
        wrong.extend((!is_proof).then(|| format!("{name}: {found}")));
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}

fn proves(field: Field<'_>, proof: &Proof) -> bool {
    let has_text = |field: Field<'_>, text: &str| match field.value() {
        Some(Value::String(own)) => own.contains(text),
        Some(Value::Bytes(own)) => own == text.as_bytes(),
        _ => false,
    };
    match *proof {
        Int(name, value) => field.name() == name && field.value() == Some(Value::Int(value)),
        Text(name, text) => {
            let mut fields = field.children().chain([field]);
            field.name() == name && fields.any(|field| has_text(field, text))
        }
        Named(name) => field.name() == name,
        Segment(..) => false,
    }
}

#[test]
#[ignore = "slow"]
fn every_piece_of_evidence_has_a_place_and_words() {
    let samples = fs::read_dir("samples").unwrap();
    let samples = samples.map(|entry| entry.unwrap().path().display().to_string());
    let recordings = recordings_of_every_kind(10).into_iter();
    let paths = recordings.map(|name| format!("{INCIDENTS}/{name}")).chain(samples);
    let mut n_pieces = 0;
    for path in paths.filter(|path| path.contains(".pcap")) {
        let lines = json_lines(&["check", "--all", &path]);
        let symptoms = lines.iter().filter_map(|line| line["symptoms"].as_array());
        let trace = open(&path);
        for finding in lines.iter().chain(symptoms.flatten()) {
            let evidence = finding["evidence"].as_array().unwrap();
            assert_eq!(finding["count"], evidence.len(), "{path}: {finding}");
            assert!(finding["most_telling"].as_u64().unwrap() < evidence.len() as u64);
            for piece in evidence {
                assert_ne!(piece["detail"], "", "{path}: {piece}");
                let Some(field) = piece["path"].as_str() else {
                    assert!(piece["packet"].as_u64() > Some(0), "{path}: {piece}");
                    continue;
                };
                assert!(message(&trace, piece).field(field).is_some(), "{path}: {piece}");
                // That is where a pointer leads if the message lacks its field.
                let is_incident = finding["figures"].is_object();
                assert!(!(is_incident && field.contains("Header.")), "{path}: {piece}");
            }
            n_pieces += evidence.len();
        }
    }
    assert!(n_pieces > 1_000, "{n_pieces}");
}

#[test]
fn the_most_telling_piece_is_listed_even_if_it_is_late() {
    let path = format!("{INCIDENTS}/kafkajs-4.4.0-stuck-consumer-poison.pcap.zst");
    let first = json_lines(&["check", &path]).remove(0);
    assert_eq!(first["evidence"].as_array().unwrap().len(), 6);
    assert_eq!(first["most_telling"], 5);
    let text = kafscope(&["check", &path], "").stdout;
    let see =
        "see:      exchange 143, response, Responses[0].Partitions[0].Records[0].records[2]\n";
    assert!(text.contains(see), "{text}");
}

#[test]
fn separate_stalls_are_separate_periods() {
    let path = format!("{INCIDENTS}/librdkafka-4.4.0-slow-replication.pcap.zst");
    let first = json_lines(&["check", &path]).remove(0);
    assert!(first["message"].as_str().unwrap().contains("5 times"));
    let periods = first["periods"].as_array().unwrap().iter();
    let times = periods.flat_map(|period| period.as_array().unwrap());
    let times = Vec::from_iter(times.map(|time| time.as_str().unwrap()));
    assert_eq!(times.len(), 10);
    assert!(times.is_sorted(), "{times:?}");
    let text = kafscope(&["check", &path], "").stdout;
    assert!(text.contains(" and 2 more until "), "{text}");
}

#[test]
fn defects_point_at_their_fields() {
    let lines = json_lines(&["check", "samples/malformed.pcap"]);
    let place = |line: &Json| json!([line["evidence"][0]["side"], line["evidence"][0]["path"]]);
    let places = HashMap::<_, _>::from_iter(
        lines.iter().rev().map(|line| (line["kind"].as_str().unwrap(), place(line))),
    );
    assert_eq!(places["malformed"], json!(["response", "Topics.length"]));
    assert_eq!(places["error-response"], json!(["response", "Topics[0].ErrorCode"]));
}

#[test]
fn a_damaged_segment_points_at_the_field_of_its_batch() {
    let compressed = fs::read("tests/data/segments/orders-0/00000000000000000000.log.zst").unwrap();
    let mut bytes = zstd::decode_all(compressed.as_slice()).unwrap();
    // The CRC of the first batch starts at byte 17.
    bytes[17] ^= 1;
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("00000000000000000000.log");
    fs::write(&path, bytes).unwrap();
    let first = json_lines(&["check", path.to_str().unwrap()]).remove(0);
    let piece = &first["evidence"][0];
    assert_eq!((&first["kind"], &piece["batch"]), (&json!("checksum"), &json!(1)));
    assert!(piece["path"].as_str().unwrap().ends_with("crc"), "{piece}");
}

#[test]
#[ignore = "slow"]
fn masked_keys_are_never_evidence() {
    for name in [
        "java-4.4.0-partitioner-mismatch",
        "kafkajs-4.4.0-duplicate-writes",
        "kafkajs-4.4.0-stuck-consumer-poison",
        "sarama-4.4.0-hot-partition",
    ] {
        let original = fs::read(format!("{INCIDENTS}/{name}.pcap.zst")).unwrap();
        let (redacted, _) = export(&original, "pcap", &["--redact"]);
        let report = kafscope(&["check", "-", "--json", "--all"], redacted).stdout;
        assert!(!report.contains("partitioner-mismatch"), "{name}: {report}");
        assert!(!report.contains(".key\"") && !report.contains("**"), "{name}: {report}");
    }
}

fn json_lines(args: &[&str]) -> Vec<Json> {
    let run = kafscope(&[args, &["--json"]].concat(), "");
    assert_matches!(run.status, 0 | 1, "{}", run.stderr);
    let lines = run.stdout.lines();
    Vec::from_iter(lines.map(|line| serde_json::from_str(line).unwrap()))
}

fn open(path: impl AsRef<Path>) -> Trace {
    Trace::open([path], &OpenOptions::new()).unwrap()
}

fn message(trace: &Trace, piece: &Json) -> Message {
    let n = piece["exchange"].as_u64().unwrap() as u32;
    let exchange = trace.exchange(n).unwrap();
    match piece["side"].as_str().unwrap() {
        "request" => exchange.request().unwrap(),
        _ => exchange.response().unwrap(),
    }
}

fn segment(path: &str, piece: &Json) -> Json {
    let connection = piece["connection"].to_string();
    let mut segments = json_lines(&["show", path, "--connection", &connection]).into_iter();
    segments.find(|segment| segment["packet"] == piece["packet"]).unwrap()
}
