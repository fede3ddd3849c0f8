//! Unusual and damaged pcap files.

use std::assert_matches;

use super::*;

const DAY: u32 = 86_400;
const NOW: u32 = 1_700_000_000;

/// A little-endian record with arbitrary header fields.
fn record(seconds: u32, fraction: u32, captured: u32, original: u32, data: &[u8]) -> Vec<u8> {
    [&words(&[seconds, fraction, captured, original], false)[..], data].concat()
}

fn valid_record(seconds: u32, data: &[u8]) -> Vec<u8> {
    let len = data.len() as u32;
    record(seconds, 0, len, len, data)
}

fn head(snap_len: u32) -> Vec<u8> {
    words(&[0xa1b2_c3d4, 0x0004_0002, 0, 0, snap_len, 1], false)
}

fn read(file: &[u8]) -> (Vec<Vec<u8>>, Vec<CaptureWarning>) {
    let (found, notes) = packets(&open(file));
    let bytes = found.into_iter().map(|packet| packet.3).collect();
    (bytes, notes.into_iter().map(|note| note.trouble).collect())
}

#[test]
fn reads_the_modified_format() {
    for big_endian in [false, true] {
        let mut file = pcap(0xa1b2_cd34, big_endian);
        // Insert the interface, protocol and packet type after each header.
        let mut at = 24;
        for data in DATA {
            at += 16;
            file.splice(at..at, [0, 0, 0, 2, 8, 0, 4, 0]);
            at += 8 + data.len();
        }
        let (found, warnings) = read(&file);
        assert_eq!(found, DATA);
        assert_eq!(warnings, []);
    }
}

#[test]
fn names_unsupported_capture_formats() {
    for (prefix, name) in [
        (&b"snoop\0\0\0\0\0\0\x02"[..], "snoop"),
        (b"\x1c\0\x01\xac\0\0\0\0\0\0\0\0", "Ixia"),
        (b"RTSS\0\0\0\0\0\0\0\0", "Network Monitor"),
    ] {
        let error = Capture::from_bytes(vec![prefix.to_vec()]).unwrap_err();
        assert!(error.to_string().contains(name), "{error}");
    }
}

#[test]
fn accepts_implausible_records_if_the_file_continues() {
    let implausible = [
        ("longer than the snap length", record(NOW, 0, 300, 300, &[7; 300])),
        ("longer than the original", record(NOW, 0, 60, 54, &[7; 60])),
        ("nothing captured", record(NOW, 0, 0, 70, b"")),
        ("zero length", record(NOW, 0, 0, 0, b"")),
        ("zero original length", record(NOW, 0, 5, 0, b"12345")),
        ("another century", record(4_200_000_000, 0, 5, 5, b"12345")),
        ("nanoseconds by mistake", record(NOW, 999_000_000, 5, 5, b"12345")),
    ];
    for (name, implausible) in implausible {
        let file = [
            &head(96)[..],
            &valid_record(NOW, b"one"),
            &implausible,
            &valid_record(NOW + 1, b"two"),
        ]
        .concat();
        let (found, warnings) = read(&file);
        assert_eq!((found.len(), warnings.len()), (3, 0), "{name}: {warnings:?}");
        assert_eq!((&found[0][..], &found[2][..]), (&b"one"[..], &b"two"[..]));
        // As the last record, and as the only kind of record.
        let (found, warnings) =
            read(&[&head(96)[..], &valid_record(NOW, b"one"), &implausible].concat());
        assert_eq!((found.len(), warnings.len()), (2, 0), "{name}");
        if name != "zero length" {
            let (found, warnings) = read(&[&head(96)[..], &implausible.repeat(4)].concat());
            assert_eq!((found.len(), warnings.len()), (4, 0), "{name}");
        }
    }
}

#[test]
fn resumes_after_garbage() {
    let long = |progress: u8| valid_record(NOW, &[progress; 200]);
    for garbage in [
        vec![0; 4096],
        vec![0xff; 77],
        (0..=255).collect(),
        b"text without a line ending, as from a payload".to_vec(),
        // The tail of a packet whose start is lost.
        long(3)[100..].to_vec(),
    ] {
        let file =
            [&head(0)[..], &long(1), &garbage, &long(2), &valid_record(NOW + DAY, b"end")].concat();
        let (found, warnings) = read(&file);
        assert_eq!(found, [vec![1; 200], vec![2; 200], b"end".to_vec()]);
        let len = garbage.len() as u64;
        assert_eq!(warnings, [CaptureWarning::Skipped { len }]);
        let (found, warnings) = read(&[&head(0)[..], &long(1), &garbage].concat());
        assert_eq!((found.len(), warnings.len()), (1, 1), "{warnings:?}");
    }
}

#[test]
fn resumes_after_garbage_in_compressed_input() {
    let file = [
        &head(0)[..],
        &valid_record(NOW, &[1; 200]),
        &[0xff; 500],
        &valid_record(NOW, &[2; 200]),
        &valid_record(NOW, &[3; 200]),
    ]
    .concat();
    let (found, warnings) = read(&zstd::encode_all(&file[..], 1).unwrap());
    assert_eq!(found, [[1; 200], [2; 200], [3; 200]]);
    assert_eq!(warnings, [CaptureWarning::Skipped { len: 500 }]);
}

#[test]
fn reads_multi_member_and_truncated_compressed_files() {
    let file = pcap(0xa1b2_c3d4, false);
    let (front, back) = file.split_at(40);
    let gzip = |bytes: &[u8]| {
        let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::default());
        encoder.write_all(bytes).unwrap();
        encoder.finish().unwrap()
    };
    let zstd = |bytes: &[u8]| zstd::encode_all(bytes, 1).unwrap();
    let skippable = [0x50, 0x2a, 0x4d, 0x18, 3, 0, 0, 0, 1, 2, 3];
    for complete in [
        [gzip(front), gzip(back)].concat(),
        [gzip(b""), gzip(front), gzip(b""), gzip(back)].concat(),
        [zstd(front), zstd(back)].concat(),
        [&skippable[..], &zstd(front), &skippable, &zstd(back)].concat(),
    ] {
        let (found, warnings) = read(&complete);
        assert_eq!(found, DATA);
        assert_eq!(warnings, []);
        for len in 0..complete.len() {
            // Either opening fails, or a prefix is read and the loss is reported.
            let Ok(capture) = Capture::from_bytes(vec![complete[..len].to_vec()]) else {
                continue;
            };
            let (found, notes) = packets(&capture);
            assert!(found.len() <= DATA.len());
            assert!(
                found.len() == DATA.len() || !notes.is_empty(),
                "truncated at {len}: {found:?}"
            );
        }
    }
}

/// The packets, each with the number of bytes read after it, and the notes.
type ReadResult<'c> = (Vec<(Packet<'c>, u64)>, Vec<Note>);

/// Reads a capture in fast-path batches of `batch_len` packets. Also returns how many packets the
/// fast path read.
fn read_in_batches(capture: &Capture, batch_len: usize) -> (ReadResult<'_>, usize) {
    let mut reader = PacketReader::new();
    let (mut packets, mut n_batched) = (Vec::new(), 0);
    loop {
        let mut left = batch_len;
        if batch_len > 0 {
            reader.read_batch(capture, |packet, done| {
                packets.push((*packet, done));
                n_batched += 1;
                left -= 1;
                left > 0
            });
        }
        match reader.next(capture) {
            Step::Packet(packet) => packets.push((packet, reader.bytes_read())),
            Step::Pending => panic!("the input is complete"),
            Step::End => return ((packets, reader.take_notes()), n_batched),
        }
    }
}

#[test]
fn fast_path_matches_general_path_for_pcap() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/topics.pcap");
    let complete = std::fs::read(path).unwrap();
    let mut files = vec![complete.clone(), complete[..complete.len() - 5].to_vec()];
    // Corrupt each byte of one record's header and the start of its data.
    let record = 24
        + (0..3).fold(0, |at, _| {
            let len = complete[24 + at + 8..][..4].try_into().unwrap();
            at + 16 + u32::from_le_bytes(len) as usize
        });
    for at in record..record + 20 {
        for value in [0, 0x7f, 0xff] {
            let mut file = complete.clone();
            file[at] = value;
            files.push(file);
        }
    }
    for file in files {
        assert_paths_agree(vec![file]);
    }
}

fn assert_paths_agree(files: Vec<Vec<u8>>) {
    let capture = Capture::from_bytes(files.clone()).unwrap();
    let (one_by_one, _) = read_in_batches(&capture, 0);
    assert!(one_by_one.0.len() > 3);
    for batch_len in [1, 2, 1000] {
        let capture = Capture::from_bytes(files.clone()).unwrap();
        let (batched, n_batched) = read_in_batches(&capture, batch_len);
        assert_eq!(batched, one_by_one);
        assert!(n_batched > 0);
        for (packet, _) in batched.0.iter().step_by(97) {
            let mut again = PacketReader::at(&capture, packet.record, packet.number, packet.time);
            assert_matches!(again.next(&capture), Step::Packet(found) if found == *packet);
        }
    }
}

#[test]
fn fast_path_matches_general_path_for_pcapng() {
    let complete =
        std::fs::read(concat!(env!("CARGO_MANIFEST_DIR"), "/samples/tls.pcapng")).unwrap();
    let capture = Capture::from_bytes(vec![complete.clone()]).unwrap();
    let ((packets, _), _) = read_in_batches(&capture, 0);
    let block = packets[5].0.header.offset() as usize;
    // Corrupt one block's trailing length and the next block's header.
    for at in block - 4..block + 28 {
        for value in [0, 1, 0xff] {
            let mut file = complete.clone();
            file[at] = value;
            assert_paths_agree(vec![file]);
        }
    }
}

#[test]
fn fast_path_matches_general_path_for_merged_files() {
    let file = |micros: std::ops::Range<u32>| {
        let head = [0xa1b2_c3d4, 0x0004_0002, 0, 0, 0xffff, 1];
        let records = micros.flat_map(|micros| [1_700_000_000, micros, 4, 4, micros]);
        head.into_iter().chain(records).flat_map(u32::to_le_bytes).collect()
    };
    // Consecutive, touching and overlapping time ranges.
    for second in [600, 599, 300] {
        assert_paths_agree(vec![file(0..600), file(second..1_200), file(1_200..1_300)]);
    }
}
