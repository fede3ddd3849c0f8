//! A repair changes no more than decoding needs, and never passes records that their receiver
//! rejects.

use kafscope::internals::{
    encode::{body, example, request_frame, response_frame},
    records::Codec,
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::Batch,
    program::{Run, kafscope},
    random::Random,
    sweep::{self, property},
    vectors::unhex,
};

const TIME: i64 = 1_700_000_000_000;

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02x}")).collect()
}

fn produce_body(version: i16, records: &[u8]) -> Vec<u8> {
    let plan = Catalogue::current().api_plan(ApiKey::PRODUCE, Direction::Request, version).unwrap();
    let mut value = example(plan);
    value["TopicData"][0]["PartitionData"] = json!([{ "Index": 0, "Records": hex(records) }]);
    body(plan, &value).unwrap()
}

fn produce(version: i16, records: &[u8]) -> Vec<u8> {
    let body = produce_body(version, records);
    request_frame(Catalogue::current(), ApiKey::PRODUCE, version, 7, Some("shop"), &body)
}

fn random_batch(random: &mut Random) -> Vec<u8> {
    let mut batch = Batch::new(0, TIME);
    for _ in 0..=random.below(3) {
        let value = format!("{}\r\n{}", random.word(), random.word());
        batch = batch.record(0, Some(random.word().as_bytes()), Some(value.as_bytes()), &[]);
    }
    batch.bytes()
}

fn repair(flags: &str, bytes: &[u8]) -> Run {
    let command = format!("decode --repair {flags}");
    let args: Vec<&str> = command.split_whitespace().collect();
    kafscope(&args, hex(bytes))
}

#[track_caller]
fn assert_refused(flags: &str, bytes: &[u8], reason: &str) {
    let run = repair(flags, bytes);
    assert_eq!((run.status, run.stdout.as_str()), (1, ""), "{}\n{}", hex(bytes), run.stderr);
    assert!(run.stderr.contains(reason), "{}\n{}", hex(bytes), run.stderr);
}

#[track_caller]
fn assert_repaired(flags: &str, bytes: &[u8], expected: &[u8]) {
    let run = repair(flags, bytes);
    assert_eq!(run.stdout.trim(), hex(expected), "{}\n{}", hex(bytes), run.stderr);
}

/// A Produce v9 request without a transactional id, and the offset of its topic name.
fn produce_without_transaction() -> (Vec<u8>, usize) {
    let batch = hex(&Batch::new(0, TIME).record(0, None, Some(b"v"), &[]).bytes());
    let head = "00000069000000090000000000016100000001000003e802076f7264657273020000000046";
    (unhex(&format!("{head}{batch}000000")), 0x18)
}

#[test]
#[ignore = "slow"]
fn a_string_that_has_lost_bytes_is_not_shortened() {
    let (catalogue, api, mut random) = (Catalogue::current(), ApiKey(42), Random(3));
    for version in [1, 2].repeat(10) {
        let name = format!("orders-{}", random.word());
        let plan = catalogue.api_plan(api, Direction::Request, version).unwrap();
        let body = body(plan, &json!({"GroupsNames": [name, "audit"]})).unwrap();
        let mut frame = request_frame(catalogue, api, version, 7, Some("shop"), &body);
        let at = memchr::memmem::find(&frame, name.as_bytes()).unwrap() + random.below(5);
        frame.drain(at..=at + random.below(3));
        assert_refused("", &frame, "is not printed");
    }
    let without_s = unhex("0000001e002a000200000007000a6b616673636f70652d310002076f7264657200");
    assert_refused("", &without_s, "data may have been lost");
}

#[test]
fn a_legal_null_is_kept() {
    let (valid, name_at) = produce_without_transaction();
    // The name's length is n instead of n+1; then the counts around it are too.
    for offsets in [&[name_at][..], &[name_at - 1, name_at, name_at + 7, name_at + 12]] {
        let mut broken = valid.clone();
        for &at in offsets {
            broken[at] -= 1;
        }
        assert_repaired("", &broken, &valid);
    }
}

#[test]
fn the_diagnosis_blames_the_wrong_byte_and_is_printed_last() {
    let (mut broken, name_at) = produce_without_transaction();
    broken[name_at] -= 1;
    let line: Json =
        serde_json::from_str(&kafscope(&["decode", "--json"], &broken).stdout).unwrap();
    let problems = line["problems"].as_array().unwrap();
    let diagnosis = problems.iter().find(|problem| problem["code"] == "diagnosis").unwrap();
    assert_eq!((&diagnosis["offset"], &diagnosis["size"]), (&json!(name_at), &json!(1)));
    for args in [&["decode"][..], &["decode", "--only", "tree"]] {
        let text = kafscope(args, &broken).stdout;
        let last: Vec<&str> = text.lines().rev().skip(1).take(3).collect();
        assert!(text.lines().last().unwrap().contains("a strict receiver fails"), "{text}");
        assert!(last[2].starts_with("note [diagnosis] [0x0018, 1B]"), "{text}");
        assert_eq!(last[0].trim(), "^^", "{text}");
    }
}

fn produced_records_that_are_not_a_batch_are_an_error(n_rounds: usize) {
    let mut random = Random(4);
    for version in (0..=13).step_by(sweep::step(4)).take(n_rounds) {
        let batch = random_batch(&mut random);
        let mut contents = vec![batch[22..].to_vec(), br#"{"order":17,"amount":100}"#.to_vec()];
        let len = 1 + random.below(80);
        contents.push(random.non_kafka(1, len));
        if version >= 3 {
            contents.push(Vec::new());
        }
        for content in contents {
            let frame = produce(version, &content);
            let run = kafscope(&["decode", "--request", "--fail-on", "error"], hex(&frame));
            assert_eq!(run.status, 1, "{}", run.stdout);
            assert_refused("--request", &frame, "no repair is known");
            // A further mistake is not repaired either, since the result would be rejected too.
            assert_refused("--request", &[&frame[..], b"\n"].concat(), "is not printed");
        }
    }
}

property!(produced_records_that_are_not_a_batch_are_an_error, quick: 1, slow: 14);

#[test]
#[ignore = "slow"]
fn zeros_before_a_batch_are_removed_and_other_bytes_are_not() {
    let mut random = Random(5);
    for version in 3..=13 {
        let batch = random_batch(&mut random);
        let valid = produce(version, &batch);
        let at = valid.windows(batch.len()).position(|window| window == batch).unwrap();
        for n_extra in [1, 4, 1 + random.below(16)] {
            let with = |extra: &[u8]| [&valid[..at], extra, &valid[at..]].concat();
            assert_repaired("--request", &with(&vec![0; n_extra]), &valid);
            assert_refused("--request", &with(&random.bytes(n_extra)), "and the record batch");
        }
    }
}

#[test]
fn a_batch_that_brokers_refuse_is_not_valid() {
    let one = |base_offset| Batch::new(base_offset, TIME).record(0, None, Some(b"v"), &[]);
    let zstd = one(0).compressed(Codec::Zstd).bytes();
    let abort_marker = Batch::new(0, TIME).record(0, Some(&[0; 4]), Some(&[0; 6]), &[]);
    let mut without_sequence = one(0).bytes();
    without_sequence[43..51].fill(0);
    for (records, reason) in [
        (zstd.clone(), "only from version 7"),
        (one(0).bytes().repeat(2), "second record batch"),
        (one(5).bytes(), "base_offset is 5"),
        (Batch::new(0, TIME).bytes(), "records_count is 0"),
        (Batch { attributes: 0x30, ..abort_marker }.bytes(), "control batch"),
    ] {
        assert_refused("--request", &produce(6, &records), reason);
        assert_refused("--as ProduceRequest:6", &produce_body(6, &records), reason);
    }
    // Its CRC is wrong too, and correcting that is not enough.
    assert_refused("--request", &produce(6, &without_sequence), "base_sequence is -1");
    assert_repaired("--request", &produce(7, &zstd), &produce(7, &zstd));
}

#[test]
#[ignore = "slow"]
fn only_a_fetch_may_end_in_a_partial_batch() {
    let catalogue = Catalogue::current();
    let mut random = Random(6);
    for version in (4..=17).step_by(sweep::step(4)) {
        let plan = catalogue.api_plan(ApiKey::FETCH, Direction::Response, version).unwrap();
        let fetch = |records: &[u8]| {
            let mut value = example(plan);
            value["Responses"][0]["Partitions"][0]["Records"] = hex(records).into();
            response_frame(catalogue, ApiKey::FETCH, version, 7, &body(plan, &value).unwrap())
        };
        let flags = format!("--response --api Fetch --version {version}");
        let batch = random_batch(&mut random);
        let partial = &batch[..1 + random.below(batch.len() - 1)];
        for records in [partial.to_vec(), [&batch, partial].concat()] {
            let valid = fetch(&records);
            assert_repaired(&flags, &valid, &valid);
            assert_repaired(&flags, &[&valid[..], b"\n"].concat(), &valid);
            assert_refused("--request", &produce(9, &records), "no repair is known");
            assert_refused("--as RecordBatch", &records, "is not printed");
        }
        assert_refused(&flags, &fetch(&random.non_kafka(1, 40)), "expected a record batch");
    }
}
