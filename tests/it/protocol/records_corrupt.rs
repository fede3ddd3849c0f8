//! Corrupt, hostile and huge records: no panics, every byte accounted for, bounded time and memory.

use std::sync::Arc;

use kafscope::internals::{
    decode::{Framing, log, record_set, request},
    encode::{request_frame, smallest},
    event::{Code, Descend, Node, Problem, Role, Severity, Sink, Value},
    records::Codec,
    schema::{ApiKey, Catalogue, Direction},
    wire::{BufferId, Span},
};

use crate::support::{
    audit::Audit,
    batch_builder::{Batch, CODECS, captured, compress, message, number},
    sweep,
};

fn audited(bytes: &[u8]) -> Vec<Problem> {
    let mut audit = Audit::new(bytes.len());
    log(bytes, &mut audit);
    audit.finish()
}

/// Samples of every supported format and codec.
fn samples() -> Vec<Vec<u8>> {
    let mut samples: Vec<Vec<u8>> = captured().into_iter().map(|(_, bytes)| bytes).collect();
    let batch = Batch::new(3, 5)
        .record(1, Some(b"key"), Some(b"value"), &[("h", Some(b"x"))])
        .record(2, None, None, &[]);
    let set = [message(0, 0, Some(5), Some(b"k"), Some(b"v")), message(1, 0, Some(6), None, None)]
        .concat();
    for codec in CODECS {
        samples.push(batch.clone().compressed(codec).bytes());
        let set = compress(codec, &set);
        if codec != Codec::Zstd {
            samples.push(message(9, number(codec) as u8, Some(6), None, Some(&set)));
        }
    }
    samples.push([batch.bytes(), set.clone(), batch.bytes()].concat());
    samples
}

#[test]
#[ignore = "slow"]
fn every_byte_is_covered_after_truncation_or_corruption() {
    for sample in samples() {
        assert_eq!(audited(&sample), []);
        for end in 0..sample.len() {
            audited(&sample[..end]);
        }
        let mut bytes = sample.clone();
        let size = i32::from_be_bytes(*sample[8..].first_chunk().unwrap());
        let is_single = size as usize + 12 == sample.len();
        for at in 0..sample.len() {
            for mask in
                [0x01, 0x80, 0xff].into_iter().skip(at % sweep::step(3)).step_by(sweep::step(3))
            {
                bytes[at] ^= mask;
                let problems = audited(&bytes);
                bytes[at] ^= mask;
                // The checksum does not cover an entry's offset or leader epoch.
                let is_covered = at >= 16 || (8..12).contains(&at);
                if is_covered && is_single {
                    let is_reported = problems.iter().any(|p| p.severity > Severity::Note);
                    assert!(is_reported, "byte {at} ^ {mask:02x} of {sample:02x?}");
                }
            }
        }
    }
}

/// Skips records, and panics if they are decompressed anyway.
struct SkippingSink;

impl Sink for SkippingSink {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        match node.role {
            Role::Records | Role::Compressed => Descend::Skip,
            _ => Descend::Into,
        }
    }
    fn value(&mut self, node: &Node, _: Value<'_>, _: Span) {
        assert_ne!(node.name, "crc");
    }
    fn leave(&mut self, _: usize) {}
    fn problem(&mut self, problem: Problem) {
        panic!("{problem:?}");
    }
    fn buffer(&mut self, _: BufferId, _: Span, _: &Arc<Vec<u8>>) {
        panic!("skipped records were decompressed");
    }
}

#[test]
fn skipped_records_are_not_decoded() {
    let bytes = Batch::new(0, 0).record(0, None, None, &[]);
    let mut bytes = bytes.compressed(Codec::Gzip).bytes();
    bytes[17] ^= 1;
    log(&bytes, &mut SkippingSink);

    let catalogue = Catalogue::current();
    let produce = catalogue.api_plan(ApiKey(0), Direction::Request, 13).unwrap();
    let frame = request_frame(catalogue, ApiKey(0), 13, 1, None, &smallest(produce));
    request(catalogue, Framing::Sized, &frame, &mut SkippingSink);
}

/// Collects the offsets of inner messages, and notes.
#[derive(Default)]
struct OffsetSink {
    inside: Vec<Option<i64>>,
    notes: Vec<String>,
}

impl Sink for OffsetSink {
    fn enter(&mut self, _: &Node, _: BufferId, _: usize) -> Descend {
        Descend::Into
    }
    fn value(&mut self, node: &Node, _: Value<'_>, span: Span) {
        if node.name == "offset" && span.buffer != BufferId::FRAME {
            self.inside.push(match node.role {
                Role::Offset { absolute } => Some(absolute),
                _ => None,
            });
        }
    }
    fn leave(&mut self, _: usize) {}
    fn problem(&mut self, problem: Problem) {
        if problem.severity == Severity::Note {
            self.notes.push(problem.message);
        }
    }
}

/// The offsets in a compressed message of magic 1 count back from its last one.
#[test]
fn offsets_are_unknown_where_the_last_message_may_be_missing() {
    let set: Vec<u8> =
        (0..3).flat_map(|n| message(n, 0, Some(5), Some(b"k"), Some(&[b'v'; 9]))).collect();
    let offsets = |offset: i64, compressed: &[u8]| {
        let mut offsets = OffsetSink::default();
        let bytes = message(offset, 1, Some(5), None, Some(compressed));
        log(&bytes, &mut offsets);
        (offsets.inside, offsets.notes)
    };
    let gzip = compress(Codec::Gzip, &set);
    let known = vec![Some(100), Some(101), Some(102)];
    assert_eq!(offsets(102, &gzip), (known, vec![]));
    // Truncated in the compression trailer, and truncated before compression.
    let unknown = "inner offsets are unknown: they are relative to the last message (offset 102), \
         which may be missing";
    let in_trailer = gzip.len() - 2;
    let truncated = compress(Codec::Gzip, &set[..set.len() - 5]);
    for compressed in [&gzip[..in_trailer], &truncated] {
        assert_eq!(offsets(102, compressed), (vec![None; 3], vec![unknown.to_owned()]));
    }
    // With the wrapper offset 0 that producers send, inner offsets are used as they are.
    assert_eq!(offsets(0, &truncated).0, [Some(0), Some(1), Some(2)]);
}

/// Counts events and decompressed bytes.
#[derive(Default)]
struct CountingSink {
    nodes: usize,
    decompressed: usize,
    codes: Vec<Code>,
}

impl Sink for CountingSink {
    fn enter(&mut self, _: &Node, _: BufferId, _: usize) -> Descend {
        self.nodes += 1;
        Descend::Into
    }
    fn value(&mut self, _: &Node, _: Value<'_>, _: Span) {
        self.nodes += 1;
    }
    fn leave(&mut self, _: usize) {}
    fn problem(&mut self, problem: Problem) {
        self.codes.push(problem.code);
    }
    fn buffer(&mut self, _: BufferId, _: Span, bytes: &Arc<Vec<u8>>) {
        self.decompressed += bytes.len();
    }
}

fn counted(bytes: &[u8]) -> CountingSink {
    let mut count = CountingSink::default();
    log(bytes, &mut count);
    count
}

#[test]
#[ignore = "slow"]
fn a_decompression_bomb_is_truncated_and_reported() {
    let zeros = vec![0; 300 << 20];
    for codec in CODECS {
        let mut batch = Batch::new(0, 0);
        batch.records = compress(codec, &zeros);
        batch.attributes = number(codec);
        let bytes = batch.bytes();
        let count = counted(&bytes);
        assert!(count.codes.contains(&Code::Bound), "{codec}");
        assert!(count.decompressed <= (128 << 20) + 8 * bytes.len(), "{codec}");
        assert!(count.nodes < 10_000, "{codec} {}", count.nodes);
        assert!(count.codes.len() < 100, "{codec} {}", count.codes.len());
    }
}

#[test]
#[ignore = "slow"]
fn large_records_are_decoded_completely() {
    let value = vec![b'x'; 100 << 20];
    let batch = Batch::new(0, 0).record(0, None, Some(&value), &[]);
    for codec in CODECS {
        let count = counted(&batch.clone().compressed(codec).bytes());
        assert_eq!(count.codes, [], "{codec}");
        assert!(count.decompressed > value.len(), "{codec}");
    }
}

#[test]
fn decompression_bombs_share_one_limit() {
    let one = Batch::new(0, 0).record(0, None, Some(&vec![0; 20 << 20]), &[]);
    let bytes = one.compressed(Codec::Zstd).bytes().repeat(100);
    let count = counted(&bytes);
    assert!(count.codes.contains(&Code::Bound));
    assert!(count.decompressed <= (128 << 20) + 8 * bytes.len());
}

#[test]
fn tiny_records_and_headers_count_towards_the_limit() {
    // A million records of minimal size.
    let mut batch = Batch::new(0, 0).record(0, None, None, &[]);
    batch.records = batch.records.repeat(1 << 20);
    let count = counted(&batch.compressed(Codec::Zstd).bytes());
    assert!(count.codes.contains(&Code::Bound));
    assert!(count.nodes < 600_000);
    // One record with millions of headers.
    let headers = vec![("", None); 4 << 20];
    let batch = Batch::new(0, 0).record(0, None, None, &headers);
    let count = counted(&batch.compressed(Codec::Gzip).bytes());
    assert!(count.codes.contains(&Code::Bound));
    assert!(count.nodes < 600_000);
}

#[test]
fn many_empty_compressed_frames_cause_at_most_one_problem() {
    let gzip = compress(Codec::Gzip, b"").repeat(50_000);
    let lz4 = compress(Codec::Lz4, b"").repeat(50_000);
    let mut snappy = b"\x82SNAPPY\0\0\0\0\x01\0\0\0\x01".to_vec();
    snappy.resize(1 << 20, 0);
    let zstd = compress(Codec::Zstd, b"").repeat(50_000);
    for (codec, records) in CODECS.into_iter().zip([gzip, snappy, lz4, zstd]) {
        let mut batch = Batch::new(0, 0);
        batch.attributes = number(codec);
        batch.records = records;
        let count = counted(&batch.bytes());
        // Empty zstd frames are cheap enough to be read to the end.
        let expected = Vec::from_iter((codec != Codec::Zstd).then_some(Code::Bound));
        assert_eq!(count.codes, expected, "{codec}");
        assert!(count.nodes < 100, "{codec} {}", count.nodes);
    }
}

#[test]
fn message_set_nesting_is_limited() {
    let mut set = message(0, 0, None, None, Some(b"v"));
    for _ in 0..8 {
        set = message(0, 1, None, None, Some(&compress(Codec::Gzip, &set)));
    }
    let problems = audited(&set);
    assert_eq!(problems.len(), 1);
    assert_eq!(problems[0].code, Code::Bound);
}

#[test]
fn out_of_order_offsets_are_reported_once() {
    // Without key, value and headers a record takes seven bytes, the fourth of which is the delta.
    let with = |deltas: [u8; 3]| {
        let mut batch = (0..3).fold(Batch::new(5, 0), |batch, _| batch.record(0, None, None, &[]));
        for (record, delta) in batch.records.chunks_mut(7).zip(deltas) {
            record[3] = 2 * delta;
        }
        batch.last_offset_delta = i32::from(deltas[2]);
        batch
    };
    let messages = |bytes: &[u8], direction| -> Vec<String> {
        let mut audit = Audit::new(bytes.len());
        record_set(direction, bytes, &mut audit);
        let problems = audit.finish().into_iter();
        problems.map(|found| found.message).collect()
    };
    assert_eq!(messages(&with([0, 1, 2]).bytes(), Direction::Request), [""; 0]);
    assert_eq!(messages(&with([3, 5, 9]).bytes(), Direction::Response), [""; 0]);
    assert_eq!(
        messages(&with([0, 0, 0]).bytes(), Direction::Response),
        ["offset_delta is 0, expected more than the previous record's 0"]
    );
    assert_eq!(
        messages(&with([0, 2, 3]).bytes(), Direction::Request),
        ["offset_delta is 2, expected 1: producers number records consecutively"]
    );
    let mut batch = with([0, 1, 2]);
    batch.base_offset = i64::MAX - 1;
    let problems = audited(&batch.bytes());
    assert_eq!(problems.len(), 1, "{problems:?}");
    assert!(problems[0].message.contains("overflows an int64"), "{problems:?}");
}

#[test]
fn explains_why_a_control_record_cannot_be_decoded() {
    for (key, value, reason) in [
        (&b"\0\0\0\x01"[..], &b"\0\0\0\0\0\x05"[..], None),
        (b"\0\0", b"x", Some("needs a 4-byte key")),
        (b"\0\0\0\x09", b"x", Some("unknown control record type 9")),
        (b"\0\0\0\x01", b"\0\x01\0\0\0\x05", Some("EndTxnMarker has no version 1")),
        (b"\0\0\0\x01", b"\0", Some("has 1 byte, expected a valid EndTxnMarker")),
    ] {
        let mut batch = Batch::new(0, 0).record(0, Some(key), Some(value), &[]);
        batch.attributes = 0x20;
        let problems = audited(&batch.bytes());
        assert_eq!(problems.len(), usize::from(reason.is_some()), "{problems:?}");
        if let Some(reason) = reason {
            assert!(problems[0].message.contains(reason), "{problems:?}");
        }
    }
}
