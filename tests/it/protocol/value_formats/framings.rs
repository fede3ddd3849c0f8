//! The framings of keys and values, in records and in pastes.

use std::io::Write;

use flate2::{Compression, write::ZlibEncoder};
use serde_json::{Value as Json, json};

use super::{
    AVRO, PROTO, assert_tiled, avro_order, batch_with, decoded, embedded, hex, node, produce,
    protobuf_order, schema_file, value,
};
use crate::support::{
    batch_builder::Batch, capture_builder::lines, program::kafscope, vectors::unhex,
};

const VERSION_ID: &str = "5c1e7a90-3bd4-4f62-9a07-e84d21c6f3b5";
/// The fingerprint of `order.avsc`, according to fastavro.
const FINGERPRINT: &str = "207d9ce08ff1b251";
const APICURIO: &[u8] = &[0, 0, 0, 0, 0, 0, 0, 0, 17];
const ROW: &str = r#"{"type":"record","name":"Row","fields":[{"name":"price","type":"float"},
    {"name":"qty","type":"int"},{"name":"note","type":"string"}]}"#;

fn glue(data: &[u8]) -> Vec<u8> {
    [&[3, 0][..], &unhex(&VERSION_ID.replace('-', "")), data].concat()
}

fn glue_zlib(data: &[u8]) -> Vec<u8> {
    let mut prefix = glue(&[]);
    prefix[1] = 5;
    let mut encoder = ZlibEncoder::new(prefix, Compression::fast());
    encoder.write_all(data).unwrap();
    encoder.finish().unwrap()
}

/// The same Avro order with each framing.
fn framed_orders() -> [Vec<u8>; 6] {
    let bare = value("avro-header");
    [
        [unhex("c301"), unhex(FINGERPRINT), bare.clone()].concat(),
        [APICURIO, &bare].concat(),
        glue(&bare),
        glue_zlib(&bare),
        value("avro"),
        bare,
    ]
}

fn batch_of_values(values: &[Vec<u8>]) -> Batch {
    let add = |batch: Batch, value: &Vec<u8>| batch.record(0, None, Some(value), &[]);
    values.iter().fold(Batch::new(0, 0), add)
}

fn records(topic: &str, values: &[Vec<u8>], flags: &[&str]) -> Vec<Json> {
    let traffic = produce(&[topic], &batch_of_values(values).bytes());
    lines(&traffic.run(&[&["records", "--json"], flags].concat()))
}

fn paste(bytes: &[u8], flags: &[&str]) -> Json {
    let args = [&["decode", "--json", "--tree"], flags].concat();
    let line = lines(&kafscope(&args, hex(bytes))).remove(0);
    assert_tiled(&line["tree"]);
    line
}

#[test]
#[ignore = "slow"]
fn every_framing_is_detected_in_records_and_pastes() {
    let orders = framed_orders();
    let line = decoded(&batch_of_values(&orders).bytes(), &AVRO);
    assert_eq!(embedded(&line, "value"), vec![avro_order(); 6]);
    assert_eq!(embedded(&line, "guess"), vec![Json::Null; 6]);
    assert_eq!(line["embedded"][0]["schema_fingerprint"], FINGERPRINT);
    assert_eq!(line["embedded"][1]["schema_id"], 17);
    assert_eq!(line["embedded"][3]["schema_guid"], VERSION_ID);
    let inner = node(&line["tree"], "decompressed").unwrap();
    assert_eq!(inner["size"], value("avro-header").len());

    let rows = records("orders", &orders, &AVRO);
    for (row, order) in rows.iter().zip(&orders) {
        assert_eq!(row["value_fields"], avro_order());
        assert_eq!(embedded(&paste(order, &AVRO), "value"), [avro_order()]);
    }
}

#[test]
fn a_wrong_fingerprint_or_checksum_is_reported() {
    let [mut single, _, _, mut compressed, ..] = framed_orders();
    single[2] = 0x21;
    *compressed.last_mut().unwrap() ^= 1;
    let truncated = compressed[..40].to_vec();
    let bomb = glue_zlib(&vec![0; 17 << 20]);
    let rows = records("orders", &[single, compressed, truncated, bomb], &AVRO);
    let reasons = [
        "the fingerprint is 217d9ce08ff1b251, expected 207d9ce08ff1b251",
        "cannot decompress",
        "cannot decompress",
        "exceeds the limit",
    ];
    for (row, reason) in rows.iter().zip(reasons) {
        let error = row["value_error"].as_str().unwrap();
        assert!(error.contains(reason), "{error}");
    }
}

#[test]
fn each_framing_selects_the_protobuf_type() {
    let (refund, name) = (value("second-header"), b"\x08\x0a\x06Refund");
    // Sorted: Order, Order.Line, Order.StockEntry, Refund.
    let indexed = [&[3][..], &refund].concat();
    let values = [
        glue(&indexed),
        glue_zlib(&indexed),
        [APICURIO, name, &refund].concat(),
        [&[0, 0, 0, 0, 17][..], name, &refund].concat(),
    ];
    let headers = [
        ("apicurio.value.globalId", Some(&APICURIO[1..])),
        ("apicurio.protobuf.type", Some(&b"Refund"[..])),
    ];
    let batch = batch_of_values(&values).record(0, None, Some(&refund), &headers);
    let line = decoded(&batch.bytes(), &["--value-schema", PROTO]);
    let expected = json!({"order_id": "order-17"});
    assert_eq!(embedded(&line, "value"), vec![expected; 5]);
    assert_eq!(line["embedded"][4]["schema_id"], 17);

    let line = paste(&value("protobuf-header"), &["--value-schema", PROTO]);
    assert_eq!(embedded(&line, "value"), [protobuf_order()]);
}

#[test]
fn framed_json_needs_no_schema_and_binary_keys_are_left_alone() {
    let text = br#"{"id":7}"#;
    for framed in [glue(text), glue_zlib(text), [APICURIO, text].concat()] {
        let line = decoded(&batch_with(&framed), &[]);
        assert_eq!(embedded(&line, "value"), [json!({"id": 7})]);
        assert_eq!(embedded(&paste(&framed, &[]), "value"), [json!({"id": 7})]);
    }
    let windowed = [42_i64, 1_767_225_600_000].map(i64::to_be_bytes).concat();
    let line = decoded(&batch_with(&windowed), &[]);
    assert!(!line.to_string().contains("--schema-registry"), "{line}");
}

#[test]
fn an_ambiguous_value_gets_the_likelier_reading_as_a_guess() {
    let (_dir, schema) = schema_file("row.avsc", ROW);
    let values = [
        b"\0\0\x80\x41\x3c\x3e240148 replacement for order 77".to_vec(),
        // Without its prefix, this is a price of 0, a quantity of 30 and a binary note.
        b"\0\0\0\0\x3c\x10\0\x40\x41\x06\x06abc".to_vec(),
        b"\0\0\x48\x41\x06\x0afirst".to_vec(),
    ];
    let rows = records("orders", &values, &["--value-schema", &schema]);
    let found = |row: &Json| json!([row["value_fields"]["qty"], row["value_guess"]]);
    let found: Vec<Json> = rows.iter().map(found).collect();
    assert_eq!(json!(found), json!([[30, true], [3, true], [3, null]]));
    let line = decoded(&batch_with(&values[0]), &["--value-schema", &schema]);
    assert_eq!(line["embedded"][0]["guess"], true);

    // CSV keeps its released columns, so the guess shows on standard error.
    let traffic = produce(&["orders"], &batch_of_values(&values).bytes());
    let csv = traffic.run(&["records", "--csv", "--value-schema", &schema]);
    assert!(csv.stdout.lines().next().unwrap().ends_with(",value_error"));
    assert!(csv.stderr.contains("with and without framing"));

    // With exactly two NULs, this also has the syntax of a PLAIN token.
    let line = paste(&values[2], &["--value-schema", &schema]);
    assert_eq!(line["embedded"][0]["value"]["note"], "first");

    for (framing, qty) in [("none", 30), ("confluent", -25), ("orders=confluent", -25)] {
        let flags = ["--value-schema", &schema, "--value-framing", framing];
        let row = records("orders", &values[..1], &flags).remove(0);
        assert_eq!(row["value_fields"]["qty"], qty);
        assert_eq!(row.get("value_guess"), None);
    }
}

#[test]
fn a_stated_framing_excludes_the_others() {
    for (framing, expected) in [
        ("single-object", &[0][..]),
        ("apicurio", &[1, 4]),
        ("glue", &[2, 3]),
        ("confluent", &[4]),
        ("none", &[5]),
        ("other=none", &[0, 1, 2, 3, 4, 5]),
    ] {
        let flags = [&AVRO[..], &["--value-framing", framing]].concat();
        let line = decoded(&batch_of_values(&framed_orders()).bytes(), &flags);
        let errors = embedded(&line, "error");
        let matching: Vec<usize> = (0..6).filter(|&idx| errors[idx].is_null()).collect();
        assert_eq!(matching, expected, "{framing}");
    }
    let run = kafscope(&["decode", "--key-framing", "aws"], "00");
    assert_eq!(run.status, 2);
    assert!(run.stderr.contains("unknown framing 'aws'"), "{}", run.stderr);
}

#[test]
fn top_level_bytes_have_no_length_after_confluents_id() {
    let (_dir, schema) = schema_file("blob.avsc", r#""bytes""#);
    let values = [
        b"\0\0\0\0\x01\x06abc".to_vec(),
        b"\0\0\0\0\x01hi".to_vec(),
        b"\x06abc".to_vec(),
        glue(b"\x06abc"),
    ];
    let line = decoded(&batch_of_values(&values).bytes(), &["--value-schema", &schema]);
    assert_eq!(embedded(&line, "value"), ["06616263", "6869", "616263", "616263"]);
}

#[test]
fn only_kafkas_own_topics_are_exempt_from_general_schemas() {
    let row = |topic| records(topic, &[value("avro")], &AVRO).remove(0);
    assert_eq!(row("__debezium-heartbeat.shop")["value_fields"], avro_order());
    assert_eq!(row("__consumer_offsets").get("value_fields"), None);
}

#[test]
#[ignore = "slow"]
fn a_schema_does_not_turn_pasted_messages_into_values() {
    let (_dir, blob) = schema_file("blob.avsc", r#""bytes""#);
    for message in [
        "0000000f 0012 0000 00000001 0005 6b696c6e73",
        "00000007 00000000 00000001 0006 6f7264657273 0003",
        "006b696c6e0073336372657431",
    ] {
        let read = |flags: &[&str]| paste(&unhex(&message.replace(' ', "")), flags)["tree"].take();
        for schema in [&blob, PROTO, "protobuf"] {
            assert_eq!(read(&["--value-schema", schema]), read(&[]), "{schema}");
        }
    }
}

#[test]
fn a_pasted_value_that_does_not_match_leads_to_the_reason() {
    let truncated = hex(&value("avro-header")[..30]);
    let run = kafscope(&[&["decode"][..], &AVRO].concat(), &truncated);
    let output = run.stdout + &run.stderr;
    assert!(output.contains("--as RecordValue"), "{output}");
    let args = [&["decode", "--as", "RecordValue"][..], &AVRO].concat();
    let shown = kafscope(&args, &truncated).stdout;
    assert!(shown.contains("does not match order.avsc"), "{shown}");
}

#[test]
#[ignore = "slow"]
fn redaction_removes_pasted_values() {
    for order in framed_orders() {
        let args = [&["export", "-", "--format", "html"][..], &AVRO].concat();
        assert!(kafscope(&args, hex(&order)).stdout.contains("fragile"));
        let run = kafscope(&[&args[..], &["--redact"]].concat(), hex(&order));
        assert_eq!(run.status, 0, "{}", run.stderr);
        assert!(!run.stdout.contains("fragile") && !run.stdout.contains("order-17"));
    }
}
