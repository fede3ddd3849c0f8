//! Record decoding in every format and codec: offsets, timestamps, keys, values, headers, checksums
//! and consistency checks.

use std::assert_matches;

use kafscope::internals::{
    decode::{StructurePrefix, structure},
    event::{Code, Severity},
    model::{DecodedAs, json_message},
    records::{Codec, looks_like_records},
    schema::Catalogue,
    tree::{Builder, Tree},
};
use serde_json::{Value as Json, json};

use crate::support::{
    audit::Audit,
    batch_builder::{Batch, CODECS, captured, compress, message},
    records::decode,
};

/// Offsets, timestamps, keys and values of all records.
fn records(batches: &Json) -> Vec<(i64, Option<i64>, Json, Json)> {
    batches
        .as_array()
        .unwrap()
        .iter()
        .flat_map(|batch| batch["records"].as_array().unwrap())
        .map(|record| {
            (
                record["offset"].as_i64().unwrap(),
                record["timestamp"].as_i64(),
                record["key"].clone(),
                record["value"].clone(),
            )
        })
        .collect()
}

fn problems(tree: &Tree) -> Vec<(Severity, Code, String)> {
    let problems = tree.problems().iter();
    problems
        .map(|found| {
            let path = tree.problem_path(found);
            let problem = &found.problem;
            (problem.severity, problem.code, format!("{path}: {}", problem.message))
        })
        .collect()
}

/// The only problem, as text.
fn problem(bytes: &[u8], severity: Severity, code: Code) -> String {
    let (tree, _) = decode(bytes);
    let mut problems = problems(&tree);
    assert_eq!(problems.len(), 1, "{problems:?}");
    let (found_severity, found_code, message) = problems.remove(0);
    assert_eq!((found_severity, found_code), (severity, code), "{message}");
    message
}

fn sample() -> Batch {
    Batch::new(1_000, 1_700_000_000_000)
        .record(0, Some(b"k"), Some(b"v"), &[("h", Some(b"1")), ("n", None)])
        .record(-5, None, Some(b""), &[])
        .record(i64::from(i32::MAX) * 9, Some(b""), None, &[])
}

#[test]
fn decodes_a_batch_with_absolute_offsets_and_timestamps() {
    let batch = sample();
    let (tree, json) = decode(&batch.bytes());
    assert_eq!(problems(&tree), []);
    let latest = 1_700_000_000_000 + i64::from(i32::MAX) * 9;
    assert_eq!(
        json,
        json!([{
            "base_offset": 1000, "batch_length": batch.bytes().len() - 12,
            "partition_leader_epoch": 7, "magic": 2,
            "crc": u32::from_be_bytes(*batch.bytes()[17..].first_chunk().unwrap()),
            "attributes": 0, "last_offset_delta": 2, "base_timestamp": 1_700_000_000_000_i64,
            "max_timestamp": latest, "producer_id": -1, "producer_epoch": -1, "base_sequence": -1,
            "records_count": 3,
            "records": [
                {"offset": 1000, "timestamp": 1_700_000_000_000_i64, "key": "6b", "value": "76",
                 "headers": [{"key": "h", "value": "31"}, {"key": "n", "value": null}]},
                {"offset": 1001, "timestamp": 1_699_999_999_995_i64, "key": null, "value": "",
                 "headers": []},
                {"offset": 1002, "timestamp": latest, "key": "", "value": null, "headers": []},
            ],
        }])
    );
}

#[test]
fn every_codec_yields_the_same_records_in_a_separate_buffer() {
    let (_, plain) = decode(&sample().bytes());
    for codec in CODECS {
        let (tree, json) = decode(&sample().compressed(codec).bytes());
        assert_eq!(problems(&tree), [], "{codec}");
        assert_eq!(records(&json), records(&plain), "{codec}");
        assert_eq!(tree.buffers().len(), 2, "{codec}");
        let (tree, json) = decode(&Batch::new(0, 0).compressed(codec).bytes());
        assert_eq!(problems(&tree), [], "{codec}");
        assert_eq!(json[0]["records"], json!([]), "{codec}");
    }
}

#[test]
fn a_decompressed_byte_maps_to_its_field() {
    let (tree, _) = decode(&sample().compressed(Codec::Zstd).bytes());
    let value = tree.nodes().find(|&id| tree.path(id) == "records[0].records[0].value").unwrap();
    let span = tree.span(value);
    assert_eq!(span.buffer.0, 1);
    assert_eq!(tree.at(span.buffer, span.at), Some(value));
    assert_eq!(tree.raw_bytes(span), [2, b'v']);
}

#[test]
fn log_append_time_applies_to_all_records() {
    let mut batch = sample();
    batch.attributes |= 8;
    batch.max_timestamp = 42;
    let (tree, json) = decode(&batch.bytes());
    assert_eq!(problems(&tree), []);
    assert!(records(&json).iter().all(|record| record.1 == Some(42)));

    let inner =
        [message(0, 0, Some(1), None, Some(b"a")), message(1, 0, Some(2), None, Some(b"b"))]
            .concat();
    let set = compress(Codec::Gzip, &inner);
    let (_, json) = decode(&message(9, 1 | 8, Some(77), None, Some(&set)));
    let times: Vec<_> = records(&json).iter().map(|r| (r.0, r.1)).collect();
    assert_eq!(times, [(8, Some(77)), (9, Some(77))]);
}

#[test]
fn decodes_captured_batches_in_every_codec() {
    let captured = captured();
    let json = |wanted: &str| {
        let (_, bytes) = captured.iter().find(|(name, _)| *name == wanted).unwrap();
        let (tree, json) = decode(bytes);
        assert_eq!(problems(&tree), [], "{wanted}");
        json
    };
    for name in ["none", "gzip", "snappy", "lz4", "zstd"] {
        let found = records(&json(name));
        assert_eq!(found.len(), 10, "{name}");
        let offsets: Vec<_> = found.iter().map(|record| record.0).collect();
        let first = offsets[0];
        assert_eq!(offsets, (first..first + 10).collect::<Vec<_>>());
    }
    for (name, offsets) in [("v0-gzip", 7..14), ("v0-snappy", 14..21)] {
        let found = records(&json(name));
        let found: Vec<_> = found.iter().map(|record| (record.0, record.1)).collect();
        let expected: Vec<_> = offsets.map(|offset| (offset, None)).collect();
        assert_eq!(found, expected, "{name}");
    }
    assert_eq!(json("control0")[0]["records"][0]["control"], "commit");
    assert_eq!(json("control1")[0]["records"][0]["control"], "abort");
    assert_eq!(json("xerial")[0]["records"][1]["value"], Json::Null);
}

#[test]
fn inner_offsets_are_relative_to_the_wrapper_message() {
    let inner = [
        message(0, 0, Some(10), Some(b"x"), Some(b"a")),
        message(1, 0, Some(11), None, Some(b"b")),
        message(4, 0, Some(12), None, None),
    ]
    .concat();
    for codec in [Codec::Gzip, Codec::Snappy, Codec::Lz4] {
        let set = compress(codec, &inner);
        let bits = crate::support::batch_builder::number(codec) as u8;
        let offsets = |offset: i64| {
            let (tree, json) = decode(&message(offset, bits, Some(12), None, Some(&set)));
            assert_eq!(problems(&tree), []);
            let found: Vec<_> = records(&json).iter().map(|record| record.0).collect();
            assert_eq!(json[0]["base_offset"], found[0]);
            found
        };
        assert_eq!(offsets(104), [100, 101, 104]);
        // Some producers leave the wrapper's offset at 0.
        assert_eq!(offsets(0), [0, 1, 4]);
    }
    let set = compress(Codec::Gzip, &inner);
    let wrong =
        problem(&message(3, 1, Some(12), None, Some(&set)), Severity::Error, Code::Inconsistent);
    assert_eq!(
        wrong,
        "records[0].value: wrapper message has offset 3, expected at least 4, the last \
         inner offset"
    );
}

#[test]
fn decodes_nested_message_sets_and_mixed_formats() {
    let innermost = message(5, 0, None, None, Some(b"deep"));
    let middle = message(5, 1, None, None, Some(&compress(Codec::Gzip, &innermost)));
    let outer = compress(Codec::Snappy, &middle);
    let bytes = [
        message(5, 2, None, None, Some(&outer)),
        message(6, 0, Some(60), None, Some(b"one")),
        Batch::new(7, 70).record(0, None, Some(b"two"), &[]).bytes(),
        message(8, 0, None, None, Some(b"zero")),
    ]
    .concat();
    let (tree, json) = decode(&bytes);
    assert_eq!(problems(&tree), []);
    let found: Vec<_> = records(&json).iter().map(|r| (r.0, r.1)).collect();
    assert_eq!(found, [(5, None), (6, Some(60)), (7, Some(70)), (8, None)]);
    assert_eq!(tree.buffers().len(), 3);
}

#[test]
fn a_wrong_checksum_is_reported_with_its_likely_cause() {
    let good = sample().bytes();
    let crc = u32::from_be_bytes(*good[17..].first_chunk().unwrap());
    let mut gzip = flate2::Crc::new();
    gzip.update(&good[21..]);
    let covered = &good[21..];
    let crc_of = |parts: &[&[u8]]| crc32c::crc32c(&parts.concat());
    let mut reversed_words = covered.to_vec();
    reversed_words.as_chunks_mut::<8>().0.iter_mut().for_each(|word| word.reverse());
    for (stored, hint) in [
        (!crc, "the stored value is the bitwise NOT"),
        (crc.swap_bytes(), "in reverse byte order"),
        (gzip.sum(), "the CRC-32 of these bytes"),
        (crc_of(&[&[0], covered]), "these bytes plus one at the start"),
        (crc_of(&[&[0; 4], covered]), "from crc on, with the crc field zeroed"),
        (crc_of(&[&[2], covered]), "from magic on, without the crc field"),
        (crc_of(&[&[2, 0, 0, 0, 0], covered]), "from magic on, with the crc field zeroed"),
        (crc_of(&[&good[..17], &[0; 4], covered]), "from base_offset on"),
        (crc_of(&[&good[12..17], covered]), "from partition_leader_epoch on, without the crc"),
        (crc_of(&[&good[61..]]), "from the records on"),
        (crc_of(&[&good[21..57], &[0; 4], &good[61..]]), "with 0 for records_count"),
        (crc32c::crc32c_append(u32::MAX, covered), "with an initial value of 0"),
        (crc_of(&[&reversed_words]), "each 8-byte word reversed"),
        (gzip.sum().swap_bytes(), "the CRC-32 of these bytes in reverse byte order"),
        (crc32c::crc32c(&good[22..]), "these bytes without the first"),
        (crc32c::crc32c(&good[21..good.len() - 1]), "these bytes without the last"),
        (crc32c::crc32c(&[&good[21..], &[0]].concat()), "these bytes plus one at the end"),
        (0, "probably never computed"),
        (crc ^ 0x10, "computed 0x"),
    ] {
        let mut bytes = good.clone();
        bytes[17..21].copy_from_slice(&stored.to_be_bytes());
        let message = problem(&bytes, Severity::Error, Code::Checksum);
        assert!(message.starts_with("records[0].crc: crc is 0x"), "{message}");
        assert!(message.contains(hint), "{message}");
    }
    let mut bytes = message(0, 0, Some(3), None, Some(b"value"));
    let covered = crc32c::crc32c(&bytes[16..]);
    bytes[12..16].copy_from_slice(&covered.to_be_bytes());
    let text = problem(&bytes, Severity::Error, Code::Checksum);
    assert!(text.ends_with("CRC-32C of these bytes, but this format uses CRC-32 (IEEE)"), "{text}");
    let mut bytes = message(0, 0, Some(3), Some(b"key"), None);
    bytes[12..16].copy_from_slice(&message(0, 0, Some(3), Some(b"key"), Some(b""))[12..16]);
    let text = problem(&bytes, Severity::Error, Code::Checksum);
    assert!(text.ends_with("with 0 for the value's length instead of -1"), "{text}");
}

#[test]
fn reports_header_fields_that_contradict_the_records() {
    let mut batch = sample();
    batch.count = 4;
    let message = problem(&batch.bytes(), Severity::Error, Code::Inconsistent);
    assert_eq!(
        message,
        "records[0].records_count: records_count is 4, but the batch has 3 records"
    );
    batch.count = -1;
    let message = problem(&batch.bytes(), Severity::Error, Code::Inconsistent);
    assert!(message.ends_with("records_count is -1, but a count cannot be negative"), "{message}");
    let mut batch = sample();
    batch.last_offset_delta = 1;
    problem(&batch.bytes(), Severity::Error, Code::Inconsistent);
    batch.last_offset_delta = 5;
    let message = problem(&batch.bytes(), Severity::Note, Code::Inconsistent);
    assert!(message.contains("compaction"), "{message}");
    let mut batch = sample();
    batch.max_timestamp -= 1;
    problem(&batch.bytes(), Severity::Warning, Code::Inconsistent);
    let mut batch = sample();
    batch.attributes = 5;
    let message = problem(&batch.bytes(), Severity::Error, Code::Inconsistent);
    assert!(message.contains("unknown compression codec 5"), "{message}");
    let mut batch = Batch::new(0, 0).record(0, None, Some(b"value"), &[]);
    // The record's length is one byte more than its content.
    batch.records[0] += 2;
    batch.records.push(0);
    let message = problem(&batch.bytes(), Severity::Error, Code::Inconsistent);
    assert!(message.contains("record length is 12, but its content ends after 11"), "{message}");
}

#[test]
fn decodes_a_batch_with_a_wrong_length_but_a_valid_checksum() {
    let mut bytes = sample().bytes();
    bytes[10] = 1;
    let (tree, json) = decode(&bytes);
    assert_eq!(records(&json).len(), 3);
    assert_eq!(problems(&tree)[0].1, Code::Inconsistent);
}

#[test]
fn zstd_in_legacy_messages_is_decoded_with_a_warning() {
    let set = compress(Codec::Zstd, &message(0, 0, Some(1), None, Some(b"v")));
    let bytes = message(0, 4, Some(1), None, Some(&set));
    let message = problem(&bytes, Severity::Warning, Code::Inconsistent);
    assert!(message.contains("KIP-110"), "{message}");
    assert_eq!(records(&decode(&bytes).1).len(), 1);
}

/// A Fetch response, version 4, with these records.
fn decode_fetch(records: &[u8]) -> (Tree, Json) {
    let mut body = vec![0; 4];
    body.extend([0, 0, 0, 1, 0, 1, b't', 0, 0, 0, 1]);
    body.extend([0; 4 + 2 + 8 + 8 + 4]);
    body.extend((records.len() as i32).to_be_bytes());
    body.extend(records);
    let plan = Catalogue::current().plan("FetchResponse", 4).unwrap();
    let (tree, ()) = Builder::build(body, |bytes, sink| {
        let mut audit = Audit::new(bytes.len());
        structure(plan, StructurePrefix::None, bytes, &mut audit);
        audit.finish();
        structure(plan, StructurePrefix::None, bytes, sink);
    });
    let json = json_message(&tree, &DecodedAs::Structure(plan));
    let records = json["value"]["Responses"][0]["Partitions"][0]["Records"].clone();
    (tree, records)
}

#[test]
fn a_truncated_batch_in_a_fetch_response_is_a_note() {
    let first = Batch::new(0, 10).record(0, None, Some(b"whole"), &[]);
    let (first, second) = (first.bytes(), sample().compressed(Codec::Lz4).bytes());
    let complete = [first.clone(), second.clone()].concat();
    for len in 0..=complete.len() {
        let (tree, json) = decode_fetch(&complete[..len]);
        let problems = problems(&tree);
        if [0, first.len(), complete.len()].contains(&len) {
            assert_eq!(problems, [], "{len}");
        } else if len < 12 {
            // Too short to recognise, but most likely a partial batch.
            assert!(json.is_string(), "{len}");
            assert_eq!(problems[0].1, Code::PartialBatch, "{len}");
        } else {
            assert_eq!(problems.len(), 1, "{len} {problems:?}");
            assert_eq!(problems[0].0, Severity::Note);
            assert_eq!(problems[0].1, Code::PartialBatch);
            let left = len.saturating_sub(first.len());
            let last = json.as_array().unwrap().last().unwrap();
            assert_eq!(last.get("base_offset").is_some(), left == 0 || left >= 8);
        }
    }
    assert_eq!(decode_fetch(&[]).1, json!([]));
}

#[test]
fn non_record_bytes_stay_a_single_value() {
    for bytes in [&[0, 1][..], &[0; 40], &[0xff; 80], b"GET / HTTP/1.1\r\nHost: example.com\r\n"] {
        assert!(!looks_like_records(bytes), "{bytes:?}");
        let (tree, json) = decode_fetch(bytes);
        assert_matches!(problems(&tree)[..], [(Severity::Note, Code::Embedded, _)]);
        assert!(json.is_string());
    }
    // Deterministic pseudo-random bytes.
    let mut state = 0x2545_f491_4f6c_dd1d_u64;
    let mut random = || {
        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        state as u8
    };
    for len in 0..2_000 {
        let bytes: Vec<u8> = (0..len % 300).map(|_| random()).collect();
        assert!(!looks_like_records(&bytes), "{bytes:?}");
    }
    // A batch with one corrupt byte is still recognised.
    let good = sample().bytes();
    for at in 0..good.len() {
        for mask in [0x01, 0x80, 0xff] {
            let mut bytes = good.clone();
            bytes[at] ^= mask;
            assert!(looks_like_records(&bytes), "{at} {mask:02x}");
        }
    }
}
