//! Mistakes in the encoding of batches, records and messages are named, and their repair restores
//! the correct bytes.

use std::io::Write;

use flate2::{Compression, write::ZlibEncoder};
use kafscope::internals::{
    encode::{Writer, body, example, response_frame},
    records::Codec,
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::{Batch, CODECS, compress, message, number},
    payload::hex,
    program::kafscope,
    random::Random,
    sweep::property,
};

const TIME: i64 = 1_700_000_000_000;

/// Runs `decode` on a Fetch response with these records.
fn decode(flag: &str, records: &[u8]) -> String {
    let args = ["decode", "--response", "--api", "Fetch", "--version", "11", flag];
    kafscope(&args, fetch(records)).stdout
}

fn fetch(records: &[u8]) -> String {
    let catalogue = Catalogue::current();
    let plan = catalogue.api_plan(ApiKey::FETCH, Direction::Response, 11).unwrap();
    let mut value = example(plan);
    value["Responses"][0]["Partitions"][0]["Records"] = hex(records).into();
    hex(&response_frame(catalogue, ApiKey::FETCH, 11, 7, &body(plan, &value).unwrap()))
}

#[track_caller]
fn assert_diagnosed(records: &[u8], cause: &str) {
    let decoded: Json = serde_json::from_str(&decode("--json", records)).unwrap();
    let problems = decoded["problems"].as_array().unwrap();
    let diagnosis = problems.iter().find(|problem| problem["code"] == json!("diagnosis"));
    let text = diagnosis.map_or("", |problem| problem["message"].as_str().unwrap());
    assert!(text.contains(cause), "{cause}: {}\n{problems:#?}", hex(records));
}

#[track_caller]
fn assert_repaired(records: &[u8], cause: &str, correct: &[u8]) {
    assert_diagnosed(records, cause);
    assert_eq!(decode("--repair", records).trim(), fetch(correct), "{cause}: {}", hex(records));
}

/// Writes the integer `name` of a record, or returns false to have it written correctly.
type Encoder = fn(&mut Writer, &str, i64) -> bool;

/// A batch of a few records with keys, values and headers.
fn batch(seed: u64, encoder: Encoder) -> Batch {
    let mut random = Random(seed);
    let put = |writer: &mut Writer, name: &str, value: i64| match name {
        _ if encoder(writer, name, value) => {}
        "attributes" => writer.i8(0),
        _ => writer.varint(value),
    };
    let count = 2 + random.below(3) as i32;
    let mut records = Writer::default();
    for idx in 0..i64::from(count) {
        let mut record = Writer::default();
        put(&mut record, "attributes", 0);
        put(&mut record, "timestamp", 7 * idx);
        put(&mut record, "offset", idx);
        for name in ["key", "value", "header key", "header value"] {
            if name == "header key" {
                put(&mut record, "headers", 1);
            }
            let text = random.word() + "é";
            put(&mut record, name, text.len() as i64);
            record.raw(text.as_bytes());
        }
        let record = record.into_bytes();
        put(&mut records, "length", record.len() as i64);
        records.raw(&record);
    }
    Batch {
        last_offset_delta: count - 1,
        max_timestamp: TIME + 7 * i64::from(count - 1),
        count,
        records: records.into_bytes(),
        ..Batch::new(40, TIME)
    }
}

fn correct(seed: u64) -> Batch {
    batch(seed, |_, _, _| false)
}

fn when(is_affected: bool, write: impl FnOnce()) -> bool {
    is_affected.then(write).is_some()
}

#[test]
#[ignore = "slow"]
fn wrong_encodings_of_record_fields_are_named_and_repaired() {
    let cases: [(Encoder, &str); 11] = [
        (|w, name, n| when(name != "attributes", || w.uvarint(n as u64)), "use plain varints"),
        (|w, name, n| when(name == "timestamp", || w.i64(n)), "timestamp deltas are int64"),
        (|w, name, n| when(name == "offset", || w.i32(n as i32)), "offset deltas are int32"),
        (|w, name, n| when(name == "offset", || w.uvarint(n as u64)), "deltas are plain varints"),
        (|w, name, _| when(name == "attributes", || w.i16(0)), "int16 like those of the batch"),
        (|w, name, n| when(name == "header key", || w.i16(n as i16)), "header keys are int16"),
        (|w, name, n| when(name == "value", || w.uvarint(n as u64 + 1)), "lengths are compact"),
        (|w, name, n| when(name == "value", || w.varint(n - 1)), "lengths count characters"),
        (|w, name, n| when(name != "attributes", || w.varint(2 * n)), "zig-zag encoded twice"),
        (|w, name, n| when(name == "length", || w.varint(n - 2)), "length is 2 too low"),
        (
            |w, name, n| {
                when(name == "timestamp", || w.i64(n)) || when(name == "key", || w.i32(n as i32))
            },
            "the key lengths are int32, expected zig-zag varints; and the timestamp deltas are",
        ),
    ];
    for (seed, (encoder, cause)) in (0..).zip(cases.iter().cycle().take(3 * cases.len())) {
        assert_repaired(&batch(seed, *encoder).bytes(), cause, &correct(seed).bytes());
    }
}

fn different_mistakes_in_the_lengths_of_a_header_are_a_guess(n_rounds: u64) {
    let mixed: [Encoder; 2] = [
        |w, name, n| {
            when(name == "header key", || w.uvarint(n as u64 + 1))
                || when(name == "header value", || w.uvarint(n as u64))
        },
        |w, name, n| {
            when(name == "header key", || w.i16(n as i16))
                || when(name == "header value", || w.i32(n as i32))
        },
    ];
    let alike: Encoder = |w, name, n| when(name.starts_with("header "), || w.uvarint(n as u64 + 1));
    for seed in 0..n_rounds {
        let broken = batch(seed, mixed[seed as usize % 2]);
        for records in [broken.bytes(), broken.compressed(Codec::Gzip).bytes()] {
            assert_diagnosed(&records, "possibly");
            assert_eq!(decode("--repair", &records), "");
        }
        let cause = "header keys and values are compact";
        assert_repaired(&batch(seed, alike).bytes(), cause, &correct(seed).bytes());
    }
}

property!(different_mistakes_in_the_lengths_of_a_header_are_a_guess, quick: 1, slow: 4);

#[test]
fn a_record_length_without_its_high_bits_is_named() {
    let valid = Batch::new(0, TIME).record(0, None, Some(&[b'a'; 32_760]), &[]);
    let mut broken = valid.clone();
    broken.records.splice(..3, [0]);
    let cause = "record 0 is 0, expected 32768: its varint has lost the high bits";
    assert_repaired(&broken.bytes(), cause, &valid.bytes());
}

#[test]
fn a_batch_after_surplus_bytes_is_not_taken_for_a_partial_one() {
    let valid = correct(1).bytes();
    for surplus in [&[0, 0, 0, 99][..], &[0xff; 12]] {
        let records = [surplus, &valid].concat();
        assert_diagnosed(&records, &format!("start with {} bytes", surplus.len()));
        assert_eq!(decode("--repair", &records), "");
    }
    for surplus in [&[0; 1][..], &[0; 4], &[0; 8]] {
        let cause = format!("start with {} byte", surplus.len());
        assert_repaired(&[surplus, &valid].concat(), &cause, &valid);
    }
    assert!(!decode("--json", &valid[..valid.len() - 9]).contains("\"error\""));
}

#[test]
fn a_header_field_that_is_missing_or_has_another_width_is_named() {
    let valid = correct(2).bytes();
    for (range, written, cause) in [
        (0..8, &[0, 0, 0, 40][..], "base_offset is an int32, expected an int64"),
        (12..16, &[], "partition_leader_epoch (int32) is missing"),
        (21..23, &[0], "attributes is an int8, expected an int16"),
        (51..53, &[0xff; 4], "producer_epoch is an int32, expected an int16"),
        (53..57, &[], "base_sequence (int32) is missing"),
    ] {
        let mut broken = valid.clone();
        broken.splice(range.clone(), written.iter().copied());
        if range.start > 8 {
            let length = broken.len() as i32 - 12;
            broken[8..12].copy_from_slice(&length.to_be_bytes());
        }
        assert_diagnosed(&broken, cause);
    }
}

#[test]
#[ignore = "slow"]
fn records_in_another_codec_or_container_are_named() {
    let plain = correct(3);
    let stored = |codec: Option<Codec>, records: Vec<u8>| {
        Batch { attributes: codec.map_or(0, number), records, ..plain.clone() }.bytes()
    };
    for actual in CODECS {
        let compressed = compress(actual, &plain.records);
        let other = if actual == Codec::Gzip { Codec::Zstd } else { Codec::Gzip };
        for declared in [None, Some(other)] {
            let (broken, cause) = (stored(declared, compressed.clone()), format!("with {actual}"));
            assert_repaired(&broken, &cause, &stored(Some(actual), compressed.clone()));
        }
        let broken = stored(Some(actual), plain.records.clone());
        assert_repaired(&broken, "are not compressed", &plain.bytes());
    }
    let mut zlib = ZlibEncoder::new(Vec::new(), Compression::fast());
    zlib.write_all(&plain.records).unwrap();
    let mut frames = snap::write::FrameEncoder::new(Vec::new());
    frames.write_all(&plain.records).unwrap();
    for (codec, records, cause) in [
        (Codec::Gzip, zlib.finish().unwrap(), "a zlib stream"),
        (Codec::Snappy, frames.into_inner().unwrap(), "the Snappy framing format"),
        (Codec::Lz4, lz4_flex::block::compress(&plain.records), "a bare LZ4 block, but"),
        (Codec::Lz4, lz4_flex::block::compress_prepend_size(&plain.records), "a prefix of 4 bytes"),
    ] {
        assert_diagnosed(&stored(Some(codec), records), cause);
    }
}

#[test]
fn compressed_records_are_diagnosed_too() {
    let broken = batch(4, |w, name, n| when(name == "timestamp", || w.i64(n)));
    let run = kafscope(&["decode"], hex(&broken.compressed(Codec::Gzip).bytes()));
    let cause = "after decompression, the timestamp deltas are int64";
    assert!(run.stdout.contains(cause), "{}", run.stdout);
}

#[test]
fn a_message_with_the_wrong_magic_or_size_is_named_and_repaired() {
    for (timestamp, magic, cause) in [
        (Some(TIME), 0, "layout of magic 1: it has a timestamp"),
        (None, 1, "layout of magic 0: it has no timestamp"),
        (Some(TIME), 2, "layout of magic 1: it is not a record batch"),
    ] {
        let valid = message(5, 0, timestamp, Some(b"key"), Some(b"value"));
        let mut broken = valid.clone();
        broken[16] = magic;
        let mut crc = flate2::Crc::new();
        crc.update(&broken[16..]);
        broken[12..16].copy_from_slice(&crc.sum().to_be_bytes());
        assert_repaired(&broken, cause, &valid);
        let mut broken = valid.clone();
        broken[11] -= 4;
        assert_repaired(&broken, "message_size is", &valid);
    }
}

#[test]
fn an_unset_last_offset_delta_is_no_missing_field_of_the_records() {
    let mut batch = Batch::new(0, TIME).record(0, None, Some(b"order"), &[]);
    // The only record has the offset delta 1.
    batch.records[3] = 2;
    let decoded: Json = serde_json::from_str(&decode("--json", &batch.bytes())).unwrap();
    assert!(decoded["problems"].to_string().contains("offset_delta"), "{decoded}");
    assert!(!decoded["problems"].to_string().contains("missing"), "{decoded}");
}

#[test]
#[ignore = "slow"]
fn a_cut_batch_is_encoded_as_it_was_or_refused() {
    let batch = |offset| Batch::new(offset, TIME).record(0, None, Some(b"order"), &[]).bytes();
    for len in [0, 1, 7, 8, 9, 11, 12, 13, 17, 60, 61, 65] {
        let records = [&batch(0), &batch(1)[..len]].concat();
        let run = kafscope(&["encode", "--hex"], decode("--json", &records));
        let is_same = run.stdout.trim() == fetch(&records);
        assert!(is_same || len > 0 && !run.stderr.is_empty(), "{len}: {}", run.stdout);
    }
}
