//! Encode and decode round trips for every message, version and kind of record batch.

use kafscope::internals::{
    decode::{StructurePrefix, structure},
    encode::{body, example, records, smallest},
    event::{Code, Prefix, Severity, Value},
    model::{DecodedAs, json_message},
    records::{Attributes, Codec},
    schema::{ApiKey, Catalogue, Direction, FieldPlan, Kind, Plan, StructPlan, TypePlan},
    tree::{Builder, NodeProblem, Secrecy, Tree},
};
use proptest::prelude::*;
use serde_json::{Map, Value as Json, json};

use crate::support::{
    batch_builder::{Batch, CODECS, captured, compress, message, number},
    program::kafscope,
    records::decode,
};

/// A body as `decode --json --show-secrets` prints it, and its number of problems. Warnings of
/// refused values do not count: made-up enumerations and topic ids are often invalid.
fn decoded(plan: &'static Plan, bytes: &[u8]) -> (Json, usize) {
    let (mut tree, ()) = Builder::build(bytes.to_vec(), |bytes, sink| {
        structure(plan, StructurePrefix::None, bytes, sink);
    });
    tree.set_secrecy(Secrecy::Show);
    let line = json_message(&tree, &DecodedAs::Structure(plan));
    let is_refused = |it: &&Json| it["severity"] == "warning" && it["code"] == "inconsistent";
    let problems = line["problems"].as_array().unwrap().iter();
    (line["value"].clone(), problems.filter(|it| !is_refused(it)).count())
}

/// Generates valid but meaningless values.
struct Rng(u64);

impl Rng {
    fn below(&mut self, bound: u64) -> u64 {
        // SplitMix64.
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = self.0;
        mixed = (mixed ^ mixed >> 30).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ mixed >> 27).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ mixed >> 31) % bound
    }

    fn integer(&mut self, min: i64, max: i64) -> Json {
        let any = i128::from(min)
            + i128::from(self.below(u64::MAX)) % (i128::from(max) - i128::from(min) + 1);
        match self.below(5) {
            0 => min,
            1 => max,
            2 => 0,
            _ => any as i64,
        }
        .into()
    }

    fn hex(&mut self) -> Json {
        let bytes = (0..self.below(5)).map(|_| format!("{:02x}", self.below(256)));
        bytes.collect::<Vec<_>>().concat().into()
    }

    fn text(&mut self) -> Json {
        ["", "a", "orders", "é\u{1f98a}\n", &"x".repeat(200)][self.below(5) as usize].into()
    }

    fn structure(&mut self, plan: &'static StructPlan) -> Json {
        let mut object = Map::new();
        for field in &plan.fields {
            object.insert(field.node.name.into(), self.field(field));
        }
        if plan.flexible {
            for (_, field) in &plan.tagged {
                if self.below(2) == 0 {
                    object.insert(field.node.name.into(), self.field(field));
                }
            }
            if self.below(4) == 0 {
                let tags = [(1000 + self.below(7)).to_string(), (1u64 << 20).to_string()];
                let unknown: Map<_, _> = tags.map(|tag| (tag, self.hex())).into_iter().collect();
                object.insert("_unknown".into(), unknown.into());
            }
        }
        object.into()
    }

    fn field(&mut self, plan: &'static FieldPlan) -> Json {
        if plan.nullable && self.below(4) == 0 {
            return Json::Null;
        }
        match &plan.ty {
            TypePlan::Bool => (self.below(2) == 0).into(),
            TypePlan::Int8 => self.integer(i8::MIN.into(), i8::MAX.into()),
            TypePlan::Int16 => self.integer(i16::MIN.into(), i16::MAX.into()),
            TypePlan::Uint16 => self.integer(0, u16::MAX.into()),
            TypePlan::Int32 => self.integer(i32::MIN.into(), i32::MAX.into()),
            TypePlan::Uint32 => self.integer(0, u32::MAX.into()),
            TypePlan::Int64 => self.integer(i64::MIN, i64::MAX),
            TypePlan::Float64 => {
                [json!(0.5), json!(-1e300), json!("inf")][self.below(3) as usize].clone()
            }
            TypePlan::Uuid => {
                let (high, low) = (self.below(u64::MAX), self.below(u64::MAX));
                uuid::Uuid::from_u64_pair(high, low).to_string().into()
            }
            TypePlan::String => self.text(),
            TypePlan::Bytes => self.hex(),
            TypePlan::Records => (0..self.below(3)).map(|_| self.entry()).collect(),
            TypePlan::Struct(structure) => self.structure(structure),
            TypePlan::Array(element) => (0..self.below(3)).map(|_| self.field(element)).collect(),
        }
    }

    /// A minimal batch or message set entry with a random magic and codec.
    fn entry(&mut self) -> Json {
        let magic = self.below(3);
        let codec = self.below(if magic == 2 { 5 } else { 4 });
        let is_control = magic == 2 && codec == 0 && self.below(4) == 0;
        let n = match (magic, codec) {
            (0 | 1, 0) => 1,
            (0 | 1, _) => 1 + self.below(4),
            _ => self.below(5),
        };
        let mut offset = self.below(1 << 40);
        let mut records = Vec::new();
        for _ in 0..n {
            let mut record = json!({
                "offset": offset,
                "timestamp": 1_700_000_000_000 + self.below(1 << 34),
                "key": self.optional(Rng::hex),
                "value": self.optional(Rng::hex),
                "headers": [],
            });
            offset += 1 + self.below(3);
            match magic {
                0 => record["timestamp"] = Json::Null,
                1 => {}
                _ => record["headers"] = self.headers(),
            }
            if is_control {
                record["key"] = "00000001".into();
                record["control"] = "commit".into();
            }
            records.push(record);
        }
        let bits = [0, 0x10, 0x40][self.below(3) as usize];
        let attributes = codec | if magic == 2 { bits } else { 0 } | u64::from(is_control) << 5;
        json!({"magic": magic, "attributes": attributes, "records": records})
    }

    fn headers(&mut self) -> Json {
        (0..self.below(3))
            .map(|_| json!({"key": self.text(), "value": self.optional(Rng::hex)}))
            .collect()
    }

    fn optional(&mut self, value: fn(&mut Rng) -> Json) -> Json {
        match self.below(4) {
            0 => Json::Null,
            _ => value(self),
        }
    }
}

/// Whether `got` contains everything in `want`. Decoding adds computed members to records.
fn covers(want: &Json, got: &Json) -> bool {
    match (want, got) {
        (Json::Object(want), Json::Object(got)) => {
            want.iter().all(|(key, want)| got.get(key).is_some_and(|got| covers(want, got)))
        }
        (Json::Array(want), Json::Array(got)) => {
            want.len() == got.len() && want.iter().zip(got).all(|(want, got)| covers(want, got))
        }
        _ => want == got,
    }
}

/// All messages in all versions.
fn plans() -> impl Iterator<Item = &'static Plan> {
    let catalogue = Catalogue::current();
    catalogue.names().flat_map(|name| {
        let definition = catalogue.definition(name).unwrap().unwrap();
        let versions = definition.ever.iter();
        versions.map(|version| catalogue.plan(name, version).unwrap())
    })
}

/// Each round has a value for every `step`th plan.
fn messages_round_trip(n_rounds: u32, step: usize) {
    proptest!(ProptestConfig::with_cases(n_rounds), |(seed: u64)| {
        let mut rng = Rng(seed);
        for plan in plans().step_by(step) {
            let value = rng.structure(&plan.body);
            let name = format!("{} {}", plan.name, plan.version);
            let bytes = body(plan, &value).unwrap_or_else(|error| panic!("{name}: {error}"));
            let (again, _) = decoded(plan, &bytes);
            prop_assert!(covers(&value, &again), "{name}\n want {value}\n got  {again}");
            // Compression is deterministic.
            prop_assert_eq!(body(plan, &again), Ok(bytes), "{}", name);
        }
    });
}

#[test]
fn some_messages_round_trip() {
    messages_round_trip(1, 5);
}

#[test]
#[ignore = "slow"]
fn every_message_and_version_round_trips() {
    messages_round_trip(8, 1);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 8, failure_persistence: None, ..Default::default() })]

    #[test]
    fn every_kind_of_batch_round_trips(seed: u64) {
        let mut rng = Rng(seed);
        for _ in 0..50 {
            let value = Json::Array(vec![rng.entry(), rng.entry()]);
            let bytes = records(&value).unwrap();
            let (tree, again) = decode(&bytes);
            prop_assert!(covers(&value, &again), "want {value}\n got  {again}");
            // Control records have random keys and values, which may cause notes, or a warning if
            // the value has no version. Other records must have no problems.
            let is_control = value.to_string().contains("\"control\":");
            let is_expected = |found: &NodeProblem| {
                let problem = &found.problem;
                let is_embedded =
                    problem.code == Code::Embedded && problem.severity == Severity::Note;
                is_control && (is_embedded || problem.message.ends_with("a valid EndTxnMarker"))
            };
            prop_assert!(tree.problems().iter().all(is_expected), "{value}\n {:?}", tree.problems());
            check_round_trip(&bytes);
        }
    }

    #[test]
    fn fully_decoded_corrupt_bytes_round_trip(seed: u64, flips in 1..3) {
        // The JSON of a corrupt uncompressed batch either preserves the corruption or fails to
        // encode.
        let mut rng = Rng(seed);
        for bytes in [uncompressed_batch().bytes(), [legacy_message(0), legacy_message(1)].concat()] {
            let mut n_compared = 0;
            let mut attempts = 0..1000;
            while n_compared < 10 {
                prop_assert!(attempts.next().is_some(), "only {n_compared} cases were compared");
                let mut bytes = bytes.clone();
                for _ in 0..flips {
                    let at = rng.below(bytes.len() as u64) as usize;
                    bytes[at] ^= 1 << rng.below(8);
                }
                let (tree, json) = decode(&bytes);
                if let Ok(again) = records(&json)
                    && !json.to_string().contains('\u{fffd}')
                    && !has_long_varints(&tree)
                    && json.as_array().unwrap().iter().all(is_uncompressed)
                {
                    prop_assert_eq!(&again, &bytes, "{}", json);
                    n_compared += 1;
                }
            }
        }
    }
}

/// Whether any varint is longer than necessary, which the JSON does not record.
fn has_long_varints(tree: &Tree) -> bool {
    let len = |value: i64| {
        let bits = 64 - (value << 1 ^ value >> 63).leading_zeros() as usize;
        bits.div_ceil(7).max(1)
    };
    tree.nodes().any(|id| {
        let shortest = match tree.value(id) {
            Some(Value::Varint(value)) => len(value.into()),
            Some(Value::Varlong(value)) => len(value),
            Some(Value::Bytes(bytes, Prefix::Varint) | Value::String(bytes, Prefix::Varint)) => {
                len(bytes.len() as i64) + bytes.len()
            }
            Some(Value::Null(Prefix::Varint)) => 1,
            _ => return false,
        };
        tree.span(id).len > shortest
    })
}

fn is_uncompressed(batch: &Json) -> bool {
    Attributes(batch["attributes"].as_i64().unwrap() as i16).codec_number() == 0
}

fn uncompressed_batch() -> Batch {
    Batch::new(1_000, 1_700_000_000_000)
        .record(0, Some(b"k"), Some(b"v"), &[("h", Some(b"1")), ("n", None)])
        .record(-5, None, Some(b""), &[])
        .record(i64::from(i32::MAX) * 9, Some(b""), None, &[])
}

/// A message of magic 0 or 1.
fn legacy_message(magic: u8) -> Vec<u8> {
    let timestamp = (magic == 1).then_some(1_700_000_000_000);
    message(77, 0, timestamp, Some(b"key"), Some(b"value"))
}

/// Sizes and checksums of compressed entries depend on the compressor.
fn without_sizes(json: &Json) -> Json {
    match json {
        Json::Array(items) => items.iter().map(without_sizes).collect(),
        Json::Object(object) => {
            let is_compressed = object.get("magic").is_some() && !is_uncompressed(json);
            let depends = ["batch_length", "message_size", "crc", "computed_crc"];
            object
                .iter()
                .filter(|(name, _)| !(is_compressed && depends.contains(&name.as_str())))
                .map(|(name, value)| (name.clone(), without_sizes(value)))
                .collect::<Map<_, _>>()
                .into()
        }
        other => other.clone(),
    }
}

/// Uncompressed entries must round-trip byte for byte, compressed ones value for value.
fn check_round_trip(bytes: &[u8]) {
    let (_, json) = decode(bytes);
    let again = records(&json).unwrap_or_else(|error| panic!("{error}: {json}"));
    if json.as_array().unwrap().iter().all(is_uncompressed) {
        assert_eq!(again, bytes, "{json}");
    }
    let (_, last) = decode(&again);
    assert_eq!(without_sizes(&last), without_sizes(&json));
}

#[test]
fn smallest_instances_round_trip() {
    for plan in plans() {
        let bytes = smallest(plan);
        let (json, problems) = decoded(plan, &bytes);
        // Brokers reject a batch without records, and an empty software name, version or cluster id.
        let n_rejections = match (plan.name, plan.version) {
            ("ProduceRequest", _) => 1,
            ("ApiVersionsRequest", 3 | 4) => 2,
            ("ApiVersionsRequest", 5..) => 3,
            _ => 0,
        };
        assert_eq!(problems, n_rejections, "{} {}", plan.name, plan.version);
        let again = body(plan, &json);
        assert_eq!(again.as_ref(), Ok(&bytes), "{} {}", plan.name, plan.version);
    }
}

#[test]
fn captured_batches_round_trip() {
    for (name, bytes) in captured() {
        println!("{name}");
        check_round_trip(&bytes);
    }
}

#[test]
fn invalid_batches_keep_their_errors() {
    let valid = uncompressed_batch();
    check_round_trip(&valid.bytes());
    let mut invalid = valid.clone();
    invalid.count = 7;
    invalid.last_offset_delta = -3;
    invalid.max_timestamp = 5;
    check_round_trip(&invalid.bytes());
    // With log-append time, the producer's timestamp deltas are preserved.
    invalid.attributes = 8;
    let (_, json) = decode(&invalid.bytes());
    assert_eq!(json[0]["records"][1]["timestamp_delta"], json!(-5));
    check_round_trip(&invalid.bytes());
    // The first record's attributes byte, which is unused.
    let mut bytes = valid.bytes();
    bytes[62] = 0x81;
    let (_, json) = decode(&bytes);
    assert_eq!(json[0]["records"][0]["attributes"], json!(-127));
    assert!(json[0]["computed_crc"].is_u64() && json[0]["computed_crc"] != json[0]["crc"]);
    check_round_trip(&bytes);
    // A length one byte too large, with a valid checksum.
    let mut bytes = valid.bytes();
    bytes[11] += 1;
    check_round_trip(&bytes);
    // Header only.
    let bytes = &valid.bytes()[..61];
    check_round_trip(bytes);
}

#[test]
fn a_wrong_checksum_of_a_compressed_entry_stays_wrong() {
    for codec in CODECS {
        let mut entries = vec![uncompressed_batch().compressed(codec).bytes()];
        if codec != Codec::Zstd {
            let compressed = compress(codec, &[legacy_message(1), legacy_message(1)].concat());
            entries.push(message(77, number(codec) as u8, Some(3), None, Some(&compressed)));
        }
        for (bytes, at) in entries.iter().zip([17, 12]) {
            check_round_trip(bytes);
            let mut bytes = bytes.clone();
            bytes[at] ^= 1;
            let (_, json) = decode(&bytes);
            let again = records(&json).unwrap();
            let (tree, last) = decode(&again);
            assert_eq!(last[0]["crc"], json[0]["crc"]);
            assert!(!tree.problems().is_empty(), "{codec}");
        }
    }
}

#[test]
fn corrupt_compressed_data_is_written_unchanged() {
    for codec in CODECS {
        let mut batch = uncompressed_batch().compressed(codec);
        batch.records = vec![0xff; 9];
        let (_, json) = decode(&batch.bytes());
        assert_eq!(json[0]["records"], json!("ffffffffffffffffff"));
        assert_eq!(records(&json).unwrap(), batch.bytes(), "{codec}");
    }
}

#[test]
fn batch_fields_have_defaults() {
    let bytes = records(&json!([{"records": [{"key": "6b", "value": "76"}, {}]}])).unwrap();
    let (tree, json) = decode(&bytes);
    assert!(tree.problems().is_empty());
    let batch = &json[0];
    for (name, value) in [
        ("base_offset", 0),
        ("batch_length", bytes.len() as i64 - 12),
        ("partition_leader_epoch", -1),
        ("magic", 2),
        ("attributes", 0),
        ("last_offset_delta", 1),
        ("base_timestamp", -1),
        ("max_timestamp", -1),
        ("producer_id", -1),
        ("producer_epoch", -1),
        ("base_sequence", -1),
        ("records_count", 2),
    ] {
        assert_eq!(batch[name], json!(value), "{name}");
    }
    assert_eq!(
        batch["records"],
        json!([
            {"offset": 0, "timestamp": -1, "key": "6b", "value": "76", "headers": []},
            {"offset": 1, "timestamp": -1, "key": null, "value": null, "headers": []},
        ])
    );
    // A marker needs no attributes.
    let marker = json!([{"records": [{"key": "00000000", "control": "abort"}]}]);
    let (_, json) = decode(&records(&marker).unwrap());
    assert_eq!(json[0]["attributes"], json!(32));
    // Omitted offsets continue from the last explicit one.
    let offsets =
        json!([{"magic": 1, "attributes": 1, "records": [{"offset": 5}, {}, {"offset": 9}]}]);
    let (_, json) = decode(&records(&offsets).unwrap());
    assert_eq!(json[0]["offset"], json!(9));
    assert_eq!(json[0]["records"][1]["offset"], json!(6));
}

#[test]
fn unknown_tag_errors_give_the_cause() {
    let catalogue = Catalogue::current();
    let plan = catalogue.api_plan(ApiKey::FETCH, Direction::Request, 13).unwrap();
    let error_for = |tag: &str| {
        let mut value = example(plan);
        value["ClusterId"] = "c".into();
        value["_unknown"] = json!({ tag: "abcd" });
        body(plan, &value).map_err(|error| error.to_string())
    };
    assert_eq!(
        error_for("x"),
        Err("_unknown: expected a tag number from 0 to 4294967295, found \"x\"".to_owned())
    );
    assert_eq!(
        error_for("0"),
        Err("_unknown: expected a tag that is not also given as a named field, found \"0\""
            .to_owned())
    );
    assert!(error_for("7").is_ok());
}

#[test]
fn batch_errors_give_the_path() {
    let error_for = |json: Json| records(&json).unwrap_err().to_string();
    assert_eq!(
        error_for(json!([{"records": [{}, {"kye": "6b"}]}])),
        "records[0].records[1].kye: a record has no such member; did you mean key?"
    );
    assert_eq!(
        error_for(json!([{"records": [{}, {}, {"key": "6"}]}])),
        "records[0].records[2].key: expected a hex string, found \"6\""
    );
    assert_eq!(
        error_for(json!([{"crc": -1}])),
        "records[0].crc: expected an integer from 0 to 4294967295, found -1"
    );
    assert_eq!(error_for(json!([{"magic": 3}])), "records[0].magic: expected 0, 1 or 2, found 3");
    assert!(
        error_for(json!([{"_undecoded": "00"}]))
            .starts_with("records[0]._undecoded: cannot encode undecoded bytes")
    );
    assert_eq!(
        error_for(json!([{"magic": 1, "records": []}])),
        "records[0].records: expected exactly one message (the entry is not compressed), found \
         []"
    );
    assert_eq!(
        error_for(json!([{"magic": 0, "offset": 4, "records": [{"offset": 5}]}])),
        "records[0].offset: expected 5 (the value of the message in records), found 4"
    );
    assert_eq!(
        error_for(json!([{"base_offset": 0, "records": [{"offset": 1_i64 << 40}]}])),
        "records[0].records[0].offset: expected an offset within 2^31 of base_offset 0, found \
         1099511627776"
    );
    let produce = Catalogue::current().plan("ProduceRequest", 9).unwrap();
    let invalid =
        json!({"TopicData": [{"PartitionData": [{"Records": [{"records": [{"key": 6}]}]}]}]});
    assert_eq!(
        body(produce, &invalid).unwrap_err().to_string(),
        "TopicData[0].PartitionData[0].Records[0].records[0].key: expected a hex string, found \
         6"
    );
}

#[test]
#[ignore = "slow"]
fn stored_structures_keep_their_leading_version() {
    let catalogue = Catalogue::current();
    let mut n_stored = 0;
    for name in catalogue.names() {
        let definition = catalogue.definition(name).unwrap().unwrap();
        if !matches!(definition.kind, Kind::CoordinatorKey | Kind::CoordinatorValue)
            && !["ConsumerProtocolAssignment", "EndTxnMarker"].contains(&name)
        {
            continue;
        }
        let plan = catalogue.plan(name, definition.newest()).unwrap();
        let lead = match definition.kind {
            Kind::CoordinatorKey => plan.api_key.unwrap(),
            _ => plan.version,
        };
        let bytes = [&lead.to_be_bytes()[..], &smallest(plan)].concat();
        let decoded = kafscope(&["decode", "--as", name, "--json"], &bytes);
        let line: Json = serde_json::from_str(&decoded.stdout).unwrap();
        assert_eq!(line["lead"], lead, "{name}");
        let hex: String = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
        let value = line["value"].to_string();
        for (args, input) in [
            (&["encode", "--hex"][..], &decoded.stdout),
            (&["encode", "--hex", "--as", name], &decoded.stdout),
            (&["encode", "--hex", "--as", name], &value),
        ] {
            assert_eq!(kafscope(args, input).stdout.trim(), hex, "{name} {args:?}");
        }
        // With an explicit version there is no leading number.
        let spec = format!("{name}:{}", plan.version);
        let bare = kafscope(&["encode", "--hex", "--as", &spec], &value);
        assert_eq!(bare.stdout.trim(), &hex[4..], "{spec}");
        n_stored += 1;
    }
    assert!(n_stored > 30);
}

#[test]
fn single_batch_is_accepted_as_a_list_of_one() {
    let batch = json!({ "records": [{ "key": "6b", "value": "76" }] });
    let bytes = records(&batch).unwrap();
    assert_eq!(bytes, records(&json!([batch])).unwrap());
    assert_eq!(
        records(&json!(3)).unwrap_err().to_string(),
        "records: expected a batch or an array of batches, found 3"
    );
    // The omitted timestamp is displayed as absent.
    let shown = kafscope(&["decode", "--as", "RecordBatch", "--only", "tree"], &bytes);
    assert!(shown.stdout.contains("no timestamp; "), "{}", shown.stdout);
}
