//! Avro, Protobuf and JSON keys and values. The fixtures come from Confluent's Python serializers
//! (`tests/interop/value_fixtures.py`).

mod framings;
mod interpreted;
mod projection;
mod proxies;
mod registry;
mod schemas;
mod shortcuts;

use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::{Batch, CODECS, Header, message},
    capture_builder::{Traffic, lines},
    program::kafscope,
    sound_answers::acknowledgement,
    vectors::unhex,
};

const AVRO: [&str; 4] = [
    "--value-schema",
    "tests/data/value-formats/order.avsc",
    "--value-schema",
    "other=tests/data/value-formats/customer.avsc",
];
const PROTO: &str = "tests/data/value-formats/shop/order.proto";

fn fixtures() -> Json {
    serde_json::from_str(include_str!("../../data/value-formats/serialized.json")).unwrap()
}

fn value(name: &str) -> Vec<u8> {
    unhex(fixtures()["records"][name]["value"].as_str().unwrap())
}

/// A batch with a record for each named fixture.
fn batch_of(names: &[&str]) -> Batch {
    names.iter().fold(Batch::new(0, 0), |batch, &name| {
        let header = fixtures()["records"][name]["header"].as_str().map(unhex);
        let headers = header.iter().map(|id| ("__value_schema_id", Some(&id[..])));
        let headers: Vec<Header<'_>> = headers.collect();
        batch.record(0, None, Some(&value(name)), &headers)
    })
}

fn batch_with(value: &[u8]) -> Vec<u8> {
    Batch::new(0, 0).record(0, None, Some(value), &[]).bytes()
}

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// A capture that produces `records` to each topic.
fn produce(topics: &[&str], records: &[u8]) -> Traffic {
    let partitions = json!([{"Index": 0, "Records": hex(records)}]);
    let topic = |name| json!({"Name": name, "PartitionData": partitions});
    let topics: Vec<Json> = topics.iter().map(topic).collect();
    let request = json!({"Acks": 1, "TopicData": topics});
    let mut traffic = Traffic::new();
    traffic.exchange(1, "shop", ("Produce", 9), &request, &acknowledgement(&request, 0));
    traffic
}

/// The JSON line of `records`, after checking that the leaves of its tree cover the bytes.
fn decoded(records: &[u8], flags: &[&str]) -> Json {
    let args = ["decode", "--as", "records", "--json", "--tree"];
    let run = kafscope(&[&args[..], flags].concat(), hex(records));
    assert_eq!(run.status, 0, "{}", run.stderr);
    let line = lines(&run).remove(0);
    assert_eq!(line["problems"], json!([]));
    assert_tiled(&line["tree"]);
    line
}

fn assert_tiled(node: &Json) {
    let number = |node: &Json, name: &str| node[name].as_u64().unwrap();
    let children = node["children"].as_array().unwrap();
    let mut at = number(node, "offset");
    for child in children {
        if child["buffer"] == node["buffer"] {
            assert_eq!(number(child, "offset"), at, "{child}");
            at += number(child, "size");
        }
        assert_tiled(child);
    }
    let end = number(node, "offset") + number(node, "size");
    assert!(children.is_empty() || at == end, "{node}");
}

fn embedded(line: &Json, member: &str) -> Vec<Json> {
    let entries = line["embedded"].as_array().into_iter().flatten();
    entries.map(|entry| entry[member].clone()).collect()
}

fn node<'t>(tree: &'t Json, name: &str) -> Option<&'t Json> {
    let mut children = tree["children"].as_array().unwrap().iter();
    (tree["name"] == name).then_some(tree).or_else(|| children.find_map(|child| node(child, name)))
}

fn avro_order() -> Json {
    json!({
        "id": "order-17", "amount": -120.5, "balance": "12345678901234567890.0001", "count": -3,
        "serial": 1_i64 << 62, "paid": true, "weight": 0.1, "ratio": -2.5, "state": "SHIPPED",
        "digest": "cafe", "blob": "00ff", "nothing": null, "note": "fragile",
        "tags": ["red", "größe"], "history": {"monday": ["NEW", "SHIPPED"], "tuesday": []},
        "created": 1_767_225_600_000_250_i64, "due": 20485,
        "trace": "550e8400-e29b-41d4-a716-446655440000",
        "customer": {"name": "kiln", "referrer": {"name": "wheel", "referrer": null}},
    })
}

fn protobuf_order() -> Json {
    json!({
        "id": "order-17", "amount": -150, "total": {"currency": "EUR", "cents": -1205},
        "lines": [{"sku": "bowl", "quantity": 2}, {"sku": "mug", "quantity": 0}],
        "deltas": [1, -2, 300], "stock": {"bowl": 7}, "state": "SHIPPED", "cash": false,
        "created": {"seconds": 1_767_225_600, "nanos": 0}, "serial": u64::MAX, "offset": -4,
        "ratio": -2.5, "weight": 0.1, "blob": "00ff", "retries": 0,
    })
}

/// Writes a schema to a temporary directory, and returns that and the file's path.
fn schema_file(name: &str, text: &str) -> (tempfile::TempDir, String) {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join(name);
    std::fs::write(&path, text).unwrap();
    (dir, path.to_str().unwrap().to_owned())
}

/// Decodes `value` with a schema file that has this name and text, and returns its entry.
fn with_schema(name: &str, schema: &str, value: &[u8]) -> Json {
    let (_dir, path) = schema_file(name, schema);
    let flags = ["--value-schema", &path];
    decoded(&batch_with(value), &flags)["embedded"][0].take()
}

#[test]
fn avro_decodes_with_and_without_framing() {
    let bare = value("avro-header");
    let guid = [&[1][..], &[7; 16], &bare].concat();
    let batch = batch_of(&["avro", "avro-header"]).record(0, None, Some(&bare), &[]);
    let bytes = batch.record(0, None, Some(&guid), &[]).bytes();
    let line = decoded(&bytes, &AVRO);
    assert_eq!(embedded(&line, "value"), vec![avro_order(); 4]);
    assert_eq!(line["embedded"][0]["schema_id"], 2);
    assert_eq!(line["embedded"][0]["as"], "Avro");
    assert_eq!(line["value"][0]["records"][0]["value"], hex(&value("avro")));

    let field = |name| node(&line["tree"], name).unwrap();
    let at = field("id")["offset"].as_u64().unwrap() as usize;
    assert_eq!((&bytes[at..at + 9], &field("id")["size"]), (&b"\x10order-17"[..], &json!(9)));
    assert_eq!(field("amount")["value"], "-120.50");
    assert_eq!(field("created")["about"], "2026-01-01T00:00:00.00025Z");
    assert_eq!(field("due")["about"], "2026-02-01");
    assert_eq!(field("tuesday")["type"], "[]State");
}

#[test]
fn avro_blocks_scalars_and_rarer_logical_types() {
    let decode = |schema: &str, value: &[u8]| with_schema("s.avsc", schema, value)["value"].take();
    // A block with a size, then one without.
    let blocks = decode(r#"{"type":"array","items":"int"}"#, b"\x03\x04\x02\x04\x02\x06\0");
    assert_eq!(blocks, json!([1, 2, 3]));
    assert_eq!(decode(r#""string""#, b"\x04hi"), "hi");
    let big = r#"{"type":"bytes","logicalType":"big-decimal"}"#;
    assert_eq!(decode(big, b"\x06\x02\x05\x06"), 0.005);
    let duration = r#"{"type":"fixed","name":"D","size":12,"logicalType":"duration"}"#;
    let expected = json!({"months": 1, "days": 2, "milliseconds": 3});
    assert_eq!(decode(duration, b"\x01\0\0\0\x02\0\0\0\x03\0\0\0"), expected);
    // The data starts like a prefix, and the default is invalid.
    let record = r#"{"type":"record","name":"R","fields":[
        {"name":"a","type":"int","default":"none"},{"name":"b","type":"float"}]}"#;
    assert_eq!(decode(record, b"\0\0\0\x80\x3f"), json!({"a": 0, "b": 1.0}));
}

#[test]
fn protobuf_message_indexes_select_the_type() {
    let names =
        ["protobuf", "nested", "second", "protobuf-header", "nested-header", "second-header"];
    let line = decoded(&batch_of(&names).bytes(), &["--value-schema", PROTO]);
    let each =
        [protobuf_order(), json!({"sku": "mug", "quantity": 0}), json!({"order_id": "order-17"})];
    assert_eq!(embedded(&line, "value"), [each.clone(), each].concat());
    assert_eq!(node(&line["tree"], "cash").unwrap()["about"], "field 9, oneof payment");

    let named = format!("{PROTO}:Refund");
    let line = decoded(&batch_with(&value("second-header")), &["--value-schema", &named]);
    assert_eq!(embedded(&line, "value"), [json!({"order_id": "order-17"})]);
}

#[test]
fn protobuf_merges_fields_as_parsers_must() {
    // `total` twice, `deltas` unpacked and packed, both members of a oneof, an undeclared enum
    // number, a map entry without a value, and an unknown field twice.
    let bytes = b"\x1a\x03\x0a\x01X\x1a\x02\x10\x02\x28\x02\x2a\x01\x04\x42\x01c\x48\x01\x38\x09\
                  \x32\x03\x0a\x01k\xa0\x06\x01\xa0\x06\x02";
    let line = decoded(&batch_with(bytes), &["--value-schema", PROTO]);
    let order = &line["embedded"][0]["value"];
    assert_eq!(order["total"], json!({"currency": "X", "cents": 1}));
    assert_eq!(order["deltas"], json!([1, 2]));
    assert_eq!((order.get("card"), &order["cash"]), (None, &json!(true)));
    assert_eq!((&order["state"], &order["stock"]), (&json!(9), &json!({"k": 0})));
    assert_eq!(order["100"], json!([1, 2]));

    let proto2 =
        "syntax = 'proto2'; import 'confluent/meta.proto'; import 'google/type/date.proto';
        message M { optional group G = 1 { optional int32 n = 2; }
                    optional google.type.Date d = 3 [(confluent.field_meta) = { doc: 'due' }]; }";
    let entry = with_schema("m.proto", proto2, b"\x0b\x10\x05\x0c\x1a\x02\x18\x09");
    assert_eq!(entry["value"], json!({"g": {"n": 5}, "d": {"year": 0, "month": 0, "day": 9}}));
}

#[test]
fn protobuf_without_a_schema_shows_numbers_and_wire_types() {
    let line = decoded(&batch_of(&["protobuf", "second-header"]).bytes(), &[]);
    assert_eq!(embedded(&line, "guess"), [json!(true), Json::Null]);
    let order = &line["embedded"][0]["value"];
    assert_eq!(order["1"], "order-17");
    assert_eq!(order["4"], json!([{"1": "bowl", "2": 2}, {"1": "mug"}]));
    for (name, ty) in [("1", "len"), ("7", "varint"), ("12", "i32"), ("13", "i64")] {
        assert_eq!(node(&line["tree"], name).unwrap()["type"], ty);
    }

    let bare = batch_with(&value("protobuf-header"));
    let line = decoded(&bare, &[]);
    assert_eq!(line.get("embedded"), None);
    assert!(line.to_string().contains("looks like Protobuf"));
    let line = decoded(&bare, &["--value-schema", "protobuf"]);
    assert_eq!(line["embedded"][0]["value"], *order);
}

#[test]
fn json_needs_no_flag() {
    let text = r#" { "a" : [1, -2.5e3, true, null, {}, [ ]], "b\n\u001b": "\"\ud83d\ude00", "a2": 18446744073709551615 } "#;
    let batch =
        batch_of(&["json", "json-header"]).record(0, Some(b"[1]"), Some(text.as_bytes()), &[]);
    let order = json!({"id": "größe", "amount": 150});
    let expected = [order.clone(), order, json!([1]), serde_json::from_str(text).unwrap()];
    for codec in CODECS {
        let line = decoded(&batch.clone().compressed(codec).bytes(), &[]);
        assert_eq!(embedded(&line, "value"), expected);
    }
    let legacy = decoded(&message(0, 0, None, None, Some(b"[1]")), &[]);
    assert_eq!(embedded(&legacy, "value"), [json!([1])]);

    let shown = kafscope(&["decode", "--as", "records"], hex(&batch.bytes())).stdout;
    assert!(shown.contains(r"b\n\u{1b}") && !shown.contains('\u{1b}'), "{shown}");
    let off = ["--value-schema", "bytes", "--key-schema", "bytes"];
    assert_eq!(decoded(&batch.bytes(), &off).get("embedded"), None);
    for other in [&b"[INFO] started"[..], b"17", b"", b"[1,]", b"{\"a\":01}", &42_i64.to_be_bytes()]
    {
        assert_eq!(decoded(&batch_with(other), &[]).get("embedded"), None);
    }
}

#[test]
fn bad_values_keep_their_bytes_and_give_the_reason() {
    let truncated = &value("avro")[..10];
    let line = decoded(&batch_with(truncated), &AVRO);
    let reason =
        "does not match order.avsc: string needs 8 bytes, but only 4 remain at byte 6 (id)";
    assert_eq!(line["embedded"][0]["error"], reason);
    assert_eq!(line["embedded"][0]["value"], json!({"_undecoded": hex(&truncated[5..])}));
    let args = [&["decode", "--as", "records"][..], &AVRO].concat();
    assert!(kafscope(&args, hex(&batch_with(truncated))).stdout.contains(reason));

    let line = decoded(&batch_of(&["avro"]).bytes(), &[]);
    let leaf = node(&line["tree"], "value").unwrap();
    assert_eq!(leaf["value"], hex(&value("avro")));
    assert!(leaf["about"].as_str().unwrap().contains("schema 2 needs --schema-registry"));
}

#[test]
#[ignore = "slow"]
fn every_truncation_and_corruption_is_covered_by_leaves() {
    for (name, flags) in [
        ("avro", &AVRO[..]),
        ("protobuf", &["--value-schema", PROTO]),
        ("protobuf", &[]),
        ("json", &[]),
    ] {
        let original = value(name);
        let mut batch = Batch::new(0, 0);
        for at in 0..original.len() {
            let mut corrupt = original.clone();
            corrupt[at] ^= [0x01, 0x80, 0xff][at % 3];
            batch = batch.record(0, None, Some(&original[..at]), &[]).record(
                0,
                None,
                Some(&corrupt),
                &[],
            );
        }
        let line = decoded(&batch.bytes(), flags);
        assert!(embedded(&line, "error").iter().any(Json::is_null), "{name}");
    }
}

#[test]
fn depth_and_counts_are_bounded() {
    let assert_limit = |entry: Json, limit: &str| {
        assert!(entry["error"].as_str().unwrap().contains(limit), "{entry}");
    };
    let nulls = r#"{"type":"array","items":"null"}"#;
    assert_limit(with_schema("s.avsc", nulls, b"\xfe\xff\xff\xff\xff\xff\x7f\0"), "fields");
    let endless = r#"{"type":"record","name":"R","fields":[{"name":"r","type":"R"}]}"#;
    assert_limit(with_schema("s.avsc", endless, b"x"), "levels");
    for (format, byte) in [("json", b'['), ("protobuf", 0x0b)] {
        let mut line = decoded(&batch_with(&[byte; 20_000]), &["--value-schema", format]);
        assert_limit(line["embedded"][0].take(), "levels");
    }
}

#[test]
fn schemas_apply_by_topic_and_to_keys_or_values() {
    let refund = value("second-header");
    let batch = Batch::new(0, 0).record(0, Some(&refund), Some(&refund), &[]);
    let traffic = produce(&["refunds", "orders", "logs"], &batch.bytes());
    let flags = [
        format!("--value-schema=refunds={PROTO}:shop.Refund"),
        format!("--key-schema=orders={PROTO}:Order.Line"),
    ];
    let run =
        kafscope(&["show", "-", "1", "--request", "--json", &flags[0], &flags[1]], traffic.file());
    let line = lines(&run).pop().unwrap();
    let path =
        |topic, part| format!("TopicData[{topic}].PartitionData[0].Records[0].records[0].{part}");
    assert_eq!(embedded(&line, "path"), [path(0, "value"), path(1, "key")]);
    let expected = [json!({"order_id": "order-17"}), json!({"sku": "order-17", "quantity": 0})];
    assert_eq!(embedded(&line, "value"), expected);
}

#[test]
fn filters_see_fields_in_embedded_and_hex_in_the_body() {
    let traffic = produce(&["orders"], &batch_of(&["avro"]).bytes());
    let record = "request.body.TopicData[0].PartitionData[0].Records[0].records[0]";
    let is_hex = format!("{record}.value == '{}'", hex(&value("avro")));
    for (filter, status) in [
        ("embedded.exists(e, e.schema_id == 2 && e.value.amount < -100)", 0),
        ("embedded.exists(e, e.value.amount > 100)", 1),
        (&is_hex, 0),
    ] {
        let run = traffic.run(&[&["list", "--filter", filter][..], &AVRO].concat());
        assert_eq!(run.status, status, "{filter}: {}", run.stderr);
    }
}

#[test]
#[ignore = "slow"]
fn redaction_leaves_no_fields() {
    let batch = batch_of(&["protobuf", "json", "avro"]).bytes();
    for input in [produce(&["orders"], &batch).file(), hex(&batch).into_bytes()] {
        for format in ["json", "html"] {
            let args = ["export", "-", "--format", format, "--value-schema", PROTO];
            assert!(kafscope(&args, &input).stdout.contains("SHIPPED"));
            let run = kafscope(&[&args[..], &["--redact"]].concat(), &input);
            assert_eq!(run.status, 0, "{}", run.stderr);
            for private in ["SHIPPED", "order-17", "größe", "sku", "Protobuf"] {
                assert!(!run.stdout.contains(private), "{private} in {format}");
            }
        }
    }
}

#[test]
fn a_pasted_registry_value_shows_its_fields() {
    let paste = |name, flags: &[&str]| {
        let run = kafscope(&[&["decode", "--json", "--tree"], flags].concat(), hex(&value(name)));
        let line = lines(&run).remove(0);
        assert_eq!(line["name"], "SchemaRegistryValue");
        assert_tiled(&line["tree"]);
        line
    };
    let line = paste("avro", &[&["--as", "SchemaRegistryValue"][..], &AVRO].concat());
    assert_eq!(
        line["value"],
        json!({"magic": 0, "schema_id": 2, "data": hex(&value("avro")[5..])})
    );
    assert_eq!(embedded(&line, "value"), [avro_order()]);
    assert_eq!(paste("json", &[])["embedded"][0]["value"]["amount"], 150);
    assert_eq!(paste("second", &[])["value"]["message_indexes"], "0202");
}

#[test]
fn unusable_schema_files_are_errors() {
    for (argument, expected) in [
        ("missing.avsc", "cannot load schema missing.avsc: "),
        (AVRO[1], "shop.Customer"),
        (&format!("{PROTO}:Invoice"), "no message Invoice (it has: shop.Order, shop.Refund)"),
        ("README.md", "README.md:1:"),
    ] {
        let run = kafscope(&["decode", "--value-schema", argument], "00");
        assert_eq!(run.status, 2);
        assert!(run.stderr.contains(expected), "{}", run.stderr);
    }
}
