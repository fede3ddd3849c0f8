//! Faults that the pasted bytes prove: invalid control records, early offsets and miscounted runs.

use kafscope::{DecodeOptions, Problem, Severity, decode_text};
use serde_json::json;

use crate::support::{
    batch_builder::Batch,
    payload::{encoded, hex},
    program::kafscope,
    random::Random,
    sweep::property,
};

/// A Produce v3 request up to its records.
const PRODUCE: &[u8] = b"\0\0\0\x03\0\0\0\x05\0\x03app\xff\xff\0\x01\0\0\x75\x30\0\0\0\x01\0\x04door\0\0\0\x01\0\0\0\0";

fn problems(paste: &str) -> Vec<Problem> {
    let paste = decode_text(paste, &DecodeOptions::new()).unwrap();
    paste.messages.iter().flat_map(|message| message.problems()).collect()
}

fn framed(header: &[u8], body: &[u8]) -> Vec<u8> {
    [&((header.len() + body.len()) as u32).to_be_bytes(), header, body].concat()
}

#[test]
fn a_control_record_needs_a_valid_value() {
    let faults = |ty: u8, value: Option<&[u8]>| {
        let mut batch =
            Batch::new(5, 1_700_000_000_000).record(0, Some(&[0, 0, 0, ty]), value, &[]);
        batch.attributes = 0x30;
        let problems = problems(&hex(&batch.bytes()));
        problems.iter().filter(|problem| problem.severity != Severity::Note).count()
    };
    for ty in [0, 1] {
        let invalid: [&[u8]; 4] = [&[], &[0], &[0, 0, 0], &[0xff, 0xff, 0, 0, 0, 1]];
        for value in invalid.map(Some).into_iter().chain([None]) {
            assert_eq!(faults(ty, value), 1, "{value:?}");
        }
        // Kafka reads a later version as the one that it knows.
        assert_eq!([0, 1].map(|version| faults(ty, Some(&[0, version, 0, 0, 0, 7]))), [0, 0]);
    }
    assert_eq!(faults(99, None), 0);
}

#[test]
fn a_search_by_time_finds_no_earlier_record() {
    let n_warnings = |wanted: i64, found: i64, offset: i64| {
        let topics =
            |partitions| json!({"Topics": [{"Name": "readings", "Partitions": partitions}]});
        // The response has the partitions in another order.
        let request = topics(json!([
            {"PartitionIndex": 0, "Timestamp": wanted},
            {"PartitionIndex": 1, "Timestamp": 9000},
        ]));
        let response = topics(json!([
            {"PartitionIndex": 1, "Timestamp": 9000, "Offset": 3},
            {"PartitionIndex": 0, "Timestamp": found, "Offset": offset},
        ]));
        let request =
            framed(b"\0\x02\0\x04\0\0\0\x05\0\x01c", &encoded("ListOffsetsRequest", 4, &request));
        let response = framed(&[0, 0, 0, 5], &encoded("ListOffsetsResponse", 4, &response));
        let problems = problems(&format!("{}\n{}", hex(&request), hex(&response)));
        problems.iter().filter(|problem| problem.severity == Severity::Warning).count()
    };
    assert_eq!(n_warnings(2000, 1999, 17), 1);
    for (wanted, found, offset) in [(2000, 2000, 17), (2000, -1, -1), (-1, -1, 17), (-3, 5, 17)] {
        assert_eq!(n_warnings(wanted, found, offset), 0, "{wanted} {found} {offset}");
    }
}

fn the_crc_proves_a_miscounted_run_in_a_batch_or_a_request(n_rounds: usize) {
    let mut random = Random(4);
    for round in 0..n_rounds {
        let value = format!("{} {}", random.word(), "z".repeat(3 + random.below(9)));
        let batch =
            Batch::new(0, 1_700_000_000_000).record(0, None, Some(value.as_bytes()), &[]).bytes();
        let original = [batch.clone(), framed(PRODUCE, &framed(&[], &batch))][round % 2].clone();
        let runs = original.len() - batch.len() + 21..original.len() - 1;
        let runs = Vec::from_iter(runs.filter(|&at| original[at] == original[at + 1]));
        let (at, mut copy) = (runs[random.below(runs.len())], original.clone());
        if random.below(2) == 0 {
            copy.insert(at, original[at]);
        } else {
            copy.remove(at);
        }
        let run = kafscope(&["decode", "--repair"], hex(&copy));
        assert!(run.stderr.contains("the copy is miscounted"), "{}: {}", hex(&copy), run.stderr);
        assert_eq!((run.stdout.replace([' ', '\n'], ""), run.status), (hex(&original), 0));
    }
}

property!(the_crc_proves_a_miscounted_run_in_a_batch_or_a_request, quick: 2, slow: 24);

#[test]
fn a_byte_after_a_valid_batch_is_no_miscount() {
    let batch = Batch::new(0, 1_700_000_000_000).record(0, None, Some(b"opened"), &[]).bytes();
    let problems = problems(&(hex(&framed(PRODUCE, &framed(&[], &batch))) + "00"));
    assert!(!problems.is_empty() && problems.iter().all(|it| !it.message.contains("miscounted")));
}

#[test]
fn a_miscounted_batch_is_found_inside_correct_sizes() {
    let mut batch = Batch::new(0, 1_700_000_000_000).record(0, None, Some(b"opened"), &[]).bytes();
    let original = hex(&framed(PRODUCE, &framed(&[], &batch)));
    batch.insert(50, 0xff);
    let run = kafscope(&["decode", "--repair"], hex(&framed(PRODUCE, &framed(&[], &batch))));
    assert_eq!(run.stdout.trim(), original, "{}", run.stderr);
}

#[test]
fn an_encoder_that_writes_a_narrow_field_is_still_blamed() {
    let mut batch = Batch::new(0, 1_700_000_000_000).record(0, None, Some(b"opened"), &[]).bytes();
    batch.remove(51);
    let crc = crc32c::crc32c(&batch[21..]);
    batch[17..21].copy_from_slice(&crc.to_be_bytes());
    let problems = problems(&hex(&batch));
    assert!(problems.iter().any(|it| it.message.contains("is an int8")), "{problems:?}");
}
