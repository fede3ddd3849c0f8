//! Seeded properties of identification: context counts as evidence, and a standalone batch is
//! diagnosed and decoded as thoroughly as a message.

use kafscope::internals::{
    encode::{request_frame, response_frame},
    schema::{Catalogue, Direction, Plan},
};
use kafscope::{DecodeOptions, Paste, decode_bytes, decode_text};
use serde_json::Value as Json;

use crate::support::{
    batch_builder::{Batch, CODECS, message},
    random::{Random, api_plans, example_body},
    sweep,
};

const TIMESTAMP: i64 = 1_767_000_000_000;

fn raw(bytes: &[u8]) -> Paste {
    decode_bytes(bytes, &DecodeOptions::new()).unwrap()
}

/// Decodes a paste of labelled parts.
fn labelled(parts: &[(&str, &[u8])]) -> Paste {
    let mut text = String::new();
    for (label, bytes) in parts {
        let hex: Vec<String> = bytes.iter().map(|byte| format!("{byte:02x}")).collect();
        text += &format!("{label}:\n{}\n\n", hex.join(" "));
    }
    decode_text(&text, &DecodeOptions::new()).unwrap()
}

fn last(paste: &Paste) -> Json {
    paste.messages.last().unwrap().to_json()
}

fn problems(item: &Json) -> impl Iterator<Item = &Json> {
    item["problems"].as_array().unwrap().iter()
}

fn has_error(item: &Json) -> bool {
    problems(item).any(|problem| problem["severity"] == "error")
}

/// A seeded sample of the versions of all responses.
fn responses(random: &mut Random) -> Vec<&'static Plan> {
    let plans = api_plans(Direction::Response);
    plans.filter(|_| random.below(sweep::size(14, 5)) == 0).collect()
}

fn response(plan: &'static Plan, correlation_id: i32, body: &[u8]) -> Vec<u8> {
    let (catalogue, api) = (Catalogue::current(), plan.api().unwrap());
    response_frame(catalogue, api, plan.version, correlation_id, body)
}

/// The example body with a byte added or removed, or cut short.
fn malformed_body(plan: &'static Plan, random: &mut Random) -> Vec<u8> {
    let mut body = example_body(plan);
    let at = random.below(body.len());
    match random.below(4) {
        0 => body.push(0),
        1 => body.insert(at, 0),
        2 => drop(body.remove(at)),
        _ => body.truncate(at),
    }
    body
}

#[test]
#[ignore = "slow"]
fn a_label_and_a_correct_size_identify_a_malformed_response() {
    let mut random = Random(1);
    let plans = responses(&mut random);
    let mut misses = Vec::new();
    for &plan in &plans {
        let id = random.below(1 << 30) as i32;
        let frame = response(plan, id, &malformed_body(plan, &mut random));
        let api = plan.api().unwrap().name().unwrap();
        let paste = labelled(&[(&format!("{api} response"), &frame)]);
        let found = last(&paste);
        if found["api"] != api || found["correlation_id"] != id {
            // The mistake can make it a valid response to another API.
            assert!(found["kind"] == "response", "{api}: {:?}", paste.notes);
            misses.push(format!("{api} {}: {:?}", plan.version, paste.notes));
        }
    }
    assert!(20 * misses.len() <= plans.len(), "{}", misses.join("\n"));
}

#[test]
#[ignore = "slow"]
fn a_version_in_the_label_decides_between_layouts_that_fit() {
    for version in 3..=8 {
        let plan = Catalogue::current().plan("MetadataResponse", version).unwrap();
        let body = example_body(plan);
        let label = format!("Metadata v{version} response");
        let found = last(&labelled(&[(&label, &body[..body.len() / 2])]));
        assert_eq!(found["version"], version, "{label}");
    }
}

#[test]
fn a_size_that_is_too_large_is_no_evidence_for_a_message_that_ends_early() {
    // A Produce response without a size, whose start also reads as a size and a Produce request.
    let start = b"\0\0\0\xd3\0\0\0\0\0\0\0\x01\0\x0adye-orders\0\0\0\x01";
    let bytes = [&start[..], &[0; 15], &[9], &[0xff; 8]].concat();
    assert_ne!(last(&raw(&bytes))["kind"], "request");
}

#[test]
fn a_valid_batch_outranks_a_layout_that_takes_it_for_a_partial_one() {
    // The start of a Fetch response's body, without the length of its records.
    let start = [&b"\0\0\0\0\0\0\0\x01\0\x05spool\0\0\0\x01"[..], &[0; 26]].concat();
    let mut random = Random(9);
    for _ in 0..20 {
        let bytes = [start.clone(), batch(&mut random, 0).0].concat();
        let found = last(&raw(&bytes));
        assert_eq!((&found["kind"], problems(&found).count()), (&"records".into(), 0), "{found}");
    }
}

#[test]
#[ignore = "slow"]
fn a_label_alone_does_not_make_other_data_kafka() {
    let mut random = Random(2);
    let mut presented = Vec::new();
    for n in 0..sweep::size(60, 200) {
        let len = 16 + random.below(100);
        let bytes = random.non_kafka(n % 10, len);
        let label = ["Metadata response", "Fetch response", "ApiVersions"][n % 3];
        let notes = labelled(&[(label, &bytes)]).notes;
        if !notes.concat().contains("not recognised as Kafka") {
            presented.push(format!("{bytes:02x?} {notes:?}"));
        }
    }
    assert!(presented.len() <= sweep::size(1, 2), "{}", presented.join("\n"));
}

#[test]
#[ignore = "slow"]
fn a_correlation_id_identifies_a_malformed_response_with_any_size() {
    let catalogue = Catalogue::current();
    let mut random = Random(3);
    let plans = responses(&mut random);
    let mut misses = Vec::new();
    for &plan in &plans {
        let (api, version) = (plan.api().unwrap(), plan.version);
        let id = 2 + random.below(1 << 20) as i32;
        let request_plan = catalogue.api_plan(api, Direction::Request, version);
        let body = example_body(request_plan.unwrap());
        let request = request_frame(catalogue, api, version, id, Some("kiln"), &body);
        let mut frame = response(plan, id, &malformed_body(plan, &mut random));
        let size = frame.len() as u32 - 4;
        let size = [size, 0, size + 4, size.swap_bytes()][random.below(4)];
        frame[..4].copy_from_slice(&size.to_be_bytes());
        let paste = labelled(&[("sent", &request), ("received", &frame)]);
        let found = last(&paste);
        if found["api_key"] != api.0 || found["version"] != version || found["correlation_id"] != id
        {
            misses.push(format!("{api} {version} {frame:02x?}: {:?}", paste.notes));
        }
    }
    assert!(misses.is_empty(), "{}", misses.join("\n"));
}

#[test]
#[ignore = "slow"]
fn a_reading_with_an_error_neither_matches_exactly_nor_wins_a_tie() {
    let mut random = Random(4);
    let mut misread = Vec::new();
    let plans = responses(&mut random);
    for &plan in &plans {
        let valid = response(plan, random.below(40) as i32, &example_body(plan));
        let mut wrong_size = valid.clone();
        wrong_size[3] ^= 1 << random.below(8);
        for bytes in [&valid[4..], &wrong_size] {
            let paste = raw(bytes);
            let found = last(&paste);
            if !has_error(&found) {
                continue;
            }
            let notes = paste.notes.concat();
            assert!(!notes.contains("matches exactly"), "{notes}");
            if bytes != wrong_size {
                misread.push(format!("{} {bytes:02x?}: {notes}", plan.name));
            }
        }
    }
    // A correlation id can happen to be the correct size.
    assert!(50 * misread.len() <= plans.len(), "{}", misread.join("\n"));
    let (mut corrupt, _) = batch(&mut random, 0);
    corrupt[17] ^= 1;
    assert!(raw(&corrupt).notes.concat().contains("matches in part"));
}

#[test]
#[ignore = "slow"]
fn a_size_that_includes_itself_is_not_taken_for_a_correlation_id() {
    let mut random = Random(8);
    for plan in responses(&mut random) {
        let mut frame = response(plan, 1 + random.below(40) as i32, &example_body(plan));
        let size = frame.len() as u32;
        frame[..4].copy_from_slice(&size.to_be_bytes());
        let api = plan.api().unwrap();
        let paste = labelled(&[(&format!("{api} response"), &frame)]);
        let is_valid = last(&paste)["kind"] == "response" && !has_error(&last(&paste));
        // The label wins if the bytes are exactly a response of another version without its size.
        let is_other_version = last(&paste)["version"] != plan.version
            && paste.notes.concat().contains("matches exactly");
        assert!(!is_valid || is_other_version, "{api} {frame:02x?}: {:?}", paste.notes);
    }
}

#[test]
#[ignore = "slow"]
fn text_with_a_stray_control_character_is_not_a_message() {
    let mut random = Random(5);
    for _ in 0..50 {
        let words: Vec<String> = (0..200).map(|_| random.word()).collect();
        let mut text = words.join(" ").into_bytes();
        text.insert(random.below(text.len()), 0);
        let notes = raw(&text).notes.concat();
        assert!(notes.contains("not recognised as Kafka"), "{notes}");
    }
}

/// An uncompressed batch with the end offset of each record.
fn batch(random: &mut Random, base_offset: i64) -> (Vec<u8>, Vec<usize>) {
    let mut batch = Batch::new(base_offset, TIMESTAMP);
    let mut ends = Vec::new();
    for delta in 0..1 + random.below(8) {
        let value = random.word().repeat(1 + random.below(12));
        batch = batch.record(delta as i64, None, Some(value.as_bytes()), &[]);
        ends.push(batch.bytes().len());
    }
    (batch.bytes(), ends)
}

/// Up to three batches or legacy messages, some compressed.
fn log(random: &mut Random) -> Vec<u8> {
    let first = random.below(12) as i64;
    let entries = (first..=first + random.below(3) as i64).map(|offset| {
        let value = format!("{}\n", random.word());
        let single = Batch::new(offset, TIMESTAMP).record(0, None, Some(value.as_bytes()), &[]);
        match random.below(4) {
            0 => message(offset, 0, Some(TIMESTAMP), None, Some(value.as_bytes())),
            1 => single.compressed(CODECS[random.below(4)]).bytes(),
            _ => batch(random, offset).0,
        }
    });
    entries.flatten().collect()
}

fn diagnoses(item: &Json) -> String {
    let found = problems(item).filter(|problem| problem["code"] == "diagnosis");
    found.map(|problem| problem["message"].to_string()).collect()
}

#[test]
#[ignore = "slow"]
fn text_conversion_of_records_is_diagnosed() {
    let mut random = Random(6);
    for _ in 0..60 {
        let log = log(&mut random);
        assert_eq!(diagnoses(&last(&raw(&log))), "");
        let lines: Vec<&[u8]> = log.split(|&byte| byte == b'\n').collect();
        let latin_1: String = log.iter().copied().map(char::from).collect();
        let conversions =
            [(lines.join(&b"\r\n"[..]), "CRLF"), (latin_1.into_bytes(), "two-byte UTF-8")];
        for (converted, expected) in conversions {
            let found = last(&raw(&converted));
            assert_eq!(found["kind"], "records", "{converted:02x?}");
            let is_named = diagnoses(&found).contains(expected);
            assert_eq!(is_named, converted != log, "{converted:02x?} {found}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_cut_batch_shows_exactly_its_whole_records() {
    let mut random = Random(7);
    for _ in 0..100 {
        let base_offset = random.below(1 << 20) as i64;
        let (bytes, ends) = batch(&mut random, base_offset);
        let len = 61 + random.below(bytes.len() - 61);
        let n_whole = ends.iter().filter(|&&end| end <= len).count();
        let records = |item: &Json| item["value"][0]["records"].as_array().cloned();
        let found = last(&raw(&bytes[..len]));
        let all = records(&last(&raw(&bytes))).unwrap();
        assert_eq!(records(&found).unwrap_or_default(), all[..n_whole]);
        let codes: Vec<&Json> = problems(&found).map(|problem| &problem["code"]).collect();
        assert_eq!(codes, ["partial-batch"]);
    }
}
