//! The `records` command: members, outcomes, marks, selection and output formats.

mod apache;
mod formats;
mod marks;
mod numbers;

use std::{fs, io::Write};

use kafscope::internals::records::Codec;
use serde_json::{Value as Json, json};
use tempfile::TempDir;

use crate::support::{
    batch_builder::{Batch, compress, message, number},
    program::{Run, kafscope},
    timed_capture::Traffic,
};

const CLUSTER: &str = "samples/cluster.pcap.zst";
const TIME: i64 = 1_790_000_000_000;

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn run(input: &str, args: &[&str]) -> Run {
    kafscope(&[&["records", input], args].concat(), "")
}

fn lines(run: &Run) -> Vec<Json> {
    let lines = run.stdout.lines();
    lines.map(|line| serde_json::from_str(line).unwrap()).collect()
}

/// The values of `columns`, as an array for each record.
fn cells(input: &str, columns: &str, args: &[&str]) -> Json {
    let run = run(input, &[&["--json", "--columns", columns], args].concat());
    assert!(run.status < 2, "{}", run.stderr);
    let values = |line: Json| Json::from_iter(line.as_object().unwrap().values().cloned());
    lines(&run).into_iter().map(values).collect()
}

fn captured_cells(traffic: &Traffic, columns: &str) -> Json {
    cells(traffic.file().path().to_str().unwrap(), columns, &[])
}

/// A batch with one record for each key.
fn batch(base_offset: i64, keys: &[&str]) -> Batch {
    keys.iter().fold(Batch::new(base_offset, TIME), |batch, key| {
        batch.record(0, Some(key.as_bytes()), Some(b"v"), &[])
    })
}

/// A partition directory with one segment, and its path.
fn partition(name: &str, bytes: &[u8]) -> (TempDir, String) {
    let root = tempfile::tempdir().unwrap();
    let dir = root.path().join(name);
    fs::create_dir(&dir).unwrap();
    fs::write(dir.join("00000000000000000000.log"), bytes).unwrap();
    (root, dir.to_str().unwrap().to_owned())
}

/// A Produce request to `orders-0`, and a response with these members for the partition.
fn produce_bodies(records: &[u8], result: Json) -> (Json, Json) {
    let partition = json!({"Index": 0, "Records": hex(records)});
    (
        json!({"Acks": -1, "TopicData": [{"Name": "orders", "PartitionData": [partition]}]}),
        json!({"Responses": [{"Name": "orders", "PartitionResponses": [result]}]}),
    )
}

fn produce(traffic: &mut Traffic, records: &[u8], result: Json) {
    let (request, response) = produce_bodies(records, result);
    traffic.exchange(0, 9, &request, &response, 1);
}

/// Adds a Fetch of `orders-0` from `offset`. `partition` has further members of the response.
fn fetch(traffic: &mut Traffic, replica: i32, offset: i64, records: &[u8], mut partition: Json) {
    let topic = json!({"Topic": "orders", "Partitions": [{"FetchOffset": offset}]});
    let request = json!({"ReplicaId": replica, "Topics": [topic]});
    partition["Records"] = hex(records).into();
    let response = json!({"Responses": [{"Topic": "orders", "Partitions": [partition]}]});
    traffic.exchange(1, 12, &request, &response, 1);
}

/// Three records with JSON, binary and null values.
fn mixed() -> Vec<u8> {
    let order = br#"{"amount":150,"customer":{"name":"Ada"},"items":[7,8]}"#;
    let headers = [("trace", Some(&b"a1"[..])), ("bin", Some(b"\xff"))];
    Batch::new(0, TIME)
        .record(0, Some(b"order-17"), Some(order), &headers)
        .record(5, Some(b"\xff\x00"), Some(b"\xfeneedle"), &[("none", None)])
        .record(9, Some(b""), None, &[])
        .bytes()
}

#[test]
fn json_has_text_as_strings_and_other_bytes_as_hex() {
    let (_root, dir) = partition("orders-3", &mixed());
    let lines = lines(&run(&dir, &["--json"]));
    let expected = json!({
        "type": "record", "direction": "stored", "exchange": null, "client_id": null,
        "file": format!("{dir}/00000000000000000000.log"), "topic": "orders", "partition": 3,
        "batch": 1, "offset": 1, "timestamp": TIME + 5, "key": {"hex": "ff00"},
        "value": {"hex": "fe6e6565646c65"}, "headers": [{"key": "none", "value": null}], "marks": [],
    });
    assert_eq!(lines[1], expected);
    assert_eq!(lines[0]["key"], "order-17");
    assert_eq!(lines[0]["headers"][1]["value"], json!({"hex": "ff"}));
    assert_eq!([&lines[2]["key"], &lines[2]["value"]], [&json!(""), &Json::Null]);
}

#[test]
fn filters_select_records() {
    let (_root, dir) = partition("orders-0", &mixed());
    for (filter, offsets) in [
        (r#"key == "order-17""#, json!([[0]])),
        (r#"key_hex == "ff00""#, json!([[1]])),
        (r#"value.contains("needle")"#, json!([[1]])),
        ("value == null", json!([[2]])),
        ("value.amount > 100", json!([[0]])),
        ("value.amount > 150.5", json!([])),
        (r#"value["customer"].name == "Ada" && 8 in value.items"#, json!([[0]])),
        (r#"header.trace == "a1""#, json!([[0]])),
        (r#""none" in header"#, json!([[1]])),
        (r#"headers.exists(value, value.key == "none")"#, json!([[1]])),
        ("timestamp > 1790000000005", json!([[2]])),
        (r#"timestamp < timestamp("2026-09-21T14:13:20.001Z")"#, json!([[0]])),
        (r#"offset >= 2 && !control && topic.matches("^ord")"#, json!([[2]])),
    ] {
        let found = cells(&dir, "offset", &["--filter", filter]);
        assert_eq!(found, offsets, "{filter}");
    }
    let paths = "value.customer.name,value.items[1],header.trace";
    assert_eq!(cells(&dir, paths, &["--limit=1"]), json!([["Ada", 8, "a1"]]));
    let none = run(&dir, &["--filter", "offset > 9"]);
    let note = "kafscope: no records match the filter (3 total)\n";
    assert_eq!((none.status, &*none.stdout, &*none.stderr), (1, "", note));
}

#[test]
fn schemas_add_the_fields_or_the_reason() {
    let (_root, dir) = partition("orders-0", &mixed());
    let rows = lines(&run(&dir, &["--json", "--value-schema=json"]));
    assert_eq!(rows[0]["value_fields"]["customer"]["name"], "Ada");
    assert!(rows[1]["value_error"].is_string(), "{}", rows[1]);
    assert_eq!(rows[1]["value"], json!({"hex": "fe6e6565646c65"}));
    assert_eq!(lines(&run(&dir, &["--json"]))[0].get("value_fields"), None);
}

#[test]
fn invalid_arguments_are_explained() {
    for (args, expected) in [
        (["--filter", "ofset > 1"], "did you mean offset?"),
        (["--filter", "key == 1"], "a string is never equal to an integer"),
        (["--filter", r#"direction == "sent""#], "unknown direction sent"),
        (["--filter", r#""retri" in marks"#], "unknown mark retri"),
        (["--columns", "key,valeu"], "did you mean value?"),
        (["--columns", "value..a"], "expected a path"),
        (["--sort", "offset:up"], "expected asc or desc"),
        (["--delimiter", ","], "applies only to --raw"),
    ] {
        let run = run(CLUSTER, &args);
        assert!(run.status == 2 && run.stderr.contains(expected), "{}", run.stderr);
    }
}

#[test]
fn reads_every_codec_and_message_format() {
    let mut log = message(0, 0, None, Some(b"k"), Some(b"v"));
    let mut expected = vec![json!([0, null])];
    for codec in [Codec::Gzip, Codec::Snappy, Codec::Lz4, Codec::Zstd] {
        let next = expected.len() as i64;
        let inner = [0, 1].map(|offset| message(offset, 0, Some(TIME), None, Some(b"v")));
        let (bits, inner) = (number(codec) as u8, compress(codec, &inner.concat()));
        log.extend(message(next + 1, bits, Some(TIME), None, Some(&inner)));
        log.extend(batch(next + 2, &["a", "b"]).compressed(codec).bytes());
        expected.extend((next..next + 4).map(|offset| json!([offset, TIME])));
    }
    let (_root, dir) = partition("old-0", &log);
    assert_eq!(cells(&dir, "offset,timestamp", &[]), json!(expected));

    let inner = [0, 1].map(|offset| message(offset, 0, Some(TIME), None, Some(b"v")));
    let wrapper = message(0, 1, Some(TIME), None, Some(&compress(Codec::Gzip, &inner.concat())));
    let records = [wrapper, message(0, 0, Some(TIME), None, None)].concat();
    let (request, response) = produce_bodies(&records, json!({"BaseOffset": 40}));
    let mut traffic = Traffic::new();
    traffic.exchange(0, 2, &request, &response, 1);
    assert_eq!(captured_cells(&traffic, "offset"), json!([[40], [41], [42]]));
}

/// One batch here has more nodes than a tree may hold, and more rows than a worker buffers.
#[test]
#[ignore = "slow"]
fn order_and_limits_hold_across_chunks() {
    let mut log: Vec<u8> = (0..2_500).flat_map(|n| batch(n, &["k"]).bytes()).collect();
    log.extend(batch(2_500, &vec!["k"; 70_000]).compressed(Codec::Zstd).bytes());
    let (_root, dir) = partition("orders-0", &log);
    let offsets = |args: &[&str]| -> Vec<i64> {
        let run = run(&dir, &[&["--raw", "--columns=offset,file,record_time"], args].concat());
        assert_eq!(run.stderr, "");
        let first = |line: &str| line.split('\t').next().unwrap().parse().unwrap();
        run.stdout.lines().map(first).collect()
    };
    assert!(offsets(&[]) == Vec::from_iter(0..72_500));
    assert!(offsets(&["--limit=1234"]) == Vec::from_iter(0..1_234));
    assert_eq!(offsets(&["--sort=-offset", "--limit=2"]), [72_499, 72_498]);
    assert_eq!(offsets(&["--limit=0"]), [0; 0]);
}

#[test]
fn reports_what_it_cannot_read() {
    let mut undecodable = batch(1, &["b", "c"]);
    undecodable.attributes = 1;
    let mut wrong_crc = batch(3, &["d"]).bytes();
    wrong_crc[17] ^= 1;
    let cut = batch(4, &["e"]).bytes();
    let parts = [&batch(0, &["a"]).bytes(), &undecodable.bytes(), &wrong_crc, &cut[..65]];
    let (_root, dir) = partition("orders-0", &parts.concat());
    assert_eq!(cells(&dir, "key,marks", &[]), json!([["a", []], ["d", ["corrupt"]]]));
    let stderr = run(&dir, &[]).stderr;
    let notes: Vec<&str> = stderr.lines().collect();
    assert_eq!(notes.len(), 3, "{stderr}");
    assert!(notes[0].contains("batch 2 at byte 70: cannot read 2 of the 2 records"), "{stderr}");
    assert!(notes[1].contains("may be wrong") && notes[2].contains("partial batch"), "{stderr}");

    // A broker may cut off the last batch of a response, and nothing is lost.
    let mut traffic = Traffic::new();
    fetch(&mut traffic, -1, 0, &[parts[0], parts[3]].concat(), json!({}));
    produce(&mut traffic, b"these bytes are not a record batch", json!({}));
    let run = run(traffic.file().path().to_str().unwrap(), &["--raw"]);
    assert_eq!(run.stdout, "v\n");
    let note =
        "kafscope: exchange 2, orders-0: cannot read records: no batch starts the 34 bytes\n";
    assert_eq!(run.stderr, note);
}

#[test]
fn reports_records_that_were_not_captured() {
    let records = batch(0, &["a", "b", "c"]).bytes();
    let (request, response) = produce_bodies(&records, json!({"BaseOffset": 5}));
    let [mut sent, rest] = Traffic::new().exchange_in_parts(0, 9, &request, &response, 1);
    // Shorten the captured length of the request's packet, which follows the handshake.
    let at = 24 + 2 * (16 + 54) + 8;
    let len = u32::from_le_bytes(sent[at..at + 4].try_into().unwrap()) - 8;
    sent[at..at + 4].copy_from_slice(&len.to_le_bytes());
    sent.truncate(sent.len() - 8);
    let run = kafscope(&["records", "-", "--raw", "--columns=offset,key"], [sent, rest].concat());
    assert_eq!(run.stdout, "5\ta\n6\tb\n");
    assert!(run.stderr.contains("cannot read 1 of the 3 records"), "{}", run.stderr);
}

#[test]
fn masks_credentials_of_the_metadata_log() {
    let config = |name: &str| {
        let name = [&[name.len() as u8 + 1], name.as_bytes()].concat();
        let value = [&b"\x01\x04\x00\x04\x021"[..], &name, b"\x08hunter2\x00"].concat();
        Batch::new(0, TIME).record(0, None, Some(&value), &[]).bytes()
    };
    let log = [config("ssl.key.password"), config("cleanup.policy")].concat();
    let (_root, dir) = partition("__cluster_metadata-0", &log);
    let columns = "value_type,value.Value,masked";
    let expected = json!([["ConfigRecord", "***", true], ["ConfigRecord", "hunter2", false]]);
    assert_eq!(cells(&dir, columns, &[]), expected);
    assert_eq!(cells(&dir, "value.Value", &["--show-secrets"])[0][0], "hunter2");
    for topic in ["--topic=__cluster_metadata", "--topic=unknown"] {
        for format in ["--wide", "--json", "--csv", "--raw"] {
            let run = run(&dir, &[topic, format, "--limit=1"]);
            assert!(!run.stdout.contains("hunter2"), "{}", run.stdout);
            assert_eq!(run.status, if format == "--raw" { 2 } else { 0 }, "{}", run.stderr);
        }
    }
}

#[test]
fn prints_records_while_a_pipe_is_open() {
    use std::{
        io::{BufRead, BufReader},
        process::{Command, Stdio},
        sync::mpsc::{self, RecvTimeoutError},
        thread,
        time::Duration,
    };
    let (request, response) = produce_bodies(&batch(0, &["a"]).bytes(), json!({"BaseOffset": 9}));
    let parts = Traffic::new().exchange_in_parts(0, 9, &request, &response, 1);
    let mut child = Command::new(env!("CARGO_BIN_EXE_kafscope"))
        .args(["records", "-", "--raw", "--columns=offset,key"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut stdin = child.stdin.take().unwrap();
    stdin.write_all(&parts.concat()).unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap()).lines();
    let (sender, rows) = mpsc::channel();
    thread::spawn(move || lines.try_for_each(|line| sender.send(line.unwrap())));
    let next_row = || rows.recv_timeout(Duration::from_secs(60));
    let while_open = next_row();
    drop(stdin);
    let has_ended = next_row() == Err(RecvTimeoutError::Disconnected);
    if !has_ended {
        child.kill().unwrap();
    }
    let status = child.wait().unwrap();
    assert_eq!(while_open.as_deref(), Ok("9\ta"));
    assert!(has_ended && status.success(), "{status}");
}

#[test]
fn every_column_is_documented() {
    let error = run(CLUSTER, &["--columns", "zzzzzzzzzzzzzzzz"]).stderr;
    let (_, names) = error.split_once("available: ").unwrap();
    let names: Vec<&str> = names.split(", and ").next().unwrap().split(", ").collect();
    assert!(names.len() > 40);
    let help = kafscope(&["records", "--help"], "").stdout;
    for name in names {
        assert!(include_str!("../../../docs/RECORDS.md").contains(&format!("`{name}`")), "{name}");
        assert!(help.contains(name), "{name}");
    }
}

#[test]
fn control_records_have_decoded_values() {
    let snapshot =
        "tests/data/topic-ids/logs/__cluster_metadata-0/00000000000000000271-0000000001.checkpoint";
    let types = cells(snapshot, "value_type", &["--filter", "control"]);
    let types = types.as_array().unwrap();
    assert_eq!(types.first().unwrap()[0], "SnapshotHeaderRecord");
    assert_eq!(types.last().unwrap()[0], "SnapshotFooterRecord");
}
