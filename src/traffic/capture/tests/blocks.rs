//! Unusual and damaged pcapng files.

use std::assert_matches;

use super::*;
use crate::traffic::capture::annotation::Annotation;

/// An option with its padding.
fn option(code: u16, value: &[u8], be: bool) -> Vec<u8> {
    let short = |number: u16| swap(&number.to_be_bytes(), be);
    [short(code), short(value.len() as u16), padded(value)].concat()
}

fn section(options: &[u8], be: bool) -> Vec<u8> {
    let short = |number: u16| swap(&number.to_be_bytes(), be);
    let head = [words(&[0x1a2b_3c4d], be), short(1), short(0), vec![0xff; 8]];
    block(0x0a0d_0d0a, &[&head.concat(), options].concat(), be)
}

fn interface(link: u16, options: &[u8], be: bool) -> Vec<u8> {
    let short = |number: u16| swap(&number.to_be_bytes(), be);
    let head = [short(link), short(0), words(&[0], be)];
    block(1, &[&head.concat(), options].concat(), be)
}

/// A packet of interface `interface` at `ticks`.
fn packet(interface: u32, ticks: u32, data: &[u8], options: &[u8], be: bool) -> Vec<u8> {
    let len = data.len() as u32;
    let head = words(&[interface, 0, ticks, len, len], be);
    block(6, &[&head, &padded(data), options].concat(), be)
}

fn notes_of(file: &[u8]) -> (Vec<Vec<u8>>, Vec<CaptureWarning>) {
    let (found, notes) = packets(&open(file));
    let bytes = found.into_iter().map(|packet| packet.3).collect();
    (bytes, notes.into_iter().map(|note| note.trouble).collect())
}

#[test]
fn reads_comments_and_interface_names() {
    for be in [false, true] {
        let end = option(0, b"", be);
        let file = [
            section(&[option(1, b"the whole day", be), end.clone()].concat(), be),
            interface(1, &[option(2, b"eth0\0", be), option(1, b"uplink", be)].concat(), be),
            interface(101, &option(2, b"tun0", be), be),
            packet(0, 1, b"one", &[option(1, b"look here", be), end.clone()].concat(), be),
            packet(1, 2, b"two!", &[], be),
            // A custom option and two comments, without `opt_endofopt`.
            packet(
                0,
                3,
                b"three",
                &[
                    option(2988, b"\0\0\x7e\xd9private", be),
                    option(1, b"first", be),
                    option(1, "zweiter \u{e4}".as_bytes(), be),
                ]
                .concat(),
                be,
            ),
        ]
        .concat();
        let capture = open(&file);
        let mut reader = PacketReader::new();
        let mut found = Vec::new();
        while let Step::Packet(packet) = reader.next(&capture) {
            found.push(capture.annotation(packet.header));
        }
        let text = |texts: &[&str]| texts.iter().map(|&text| text.to_owned()).collect::<Vec<_>>();
        let section = text(&["the whole day"]);
        assert_eq!(
            found,
            [
                Annotation {
                    packet: text(&["look here"]),
                    interface: text(&["uplink"]),
                    section: section.clone(),
                    interface_name: Some("eth0".to_owned()),
                },
                Annotation {
                    section: section.clone(),
                    interface_name: Some("tun0".to_owned()),
                    ..Annotation::default()
                },
                Annotation {
                    packet: text(&["first", "zweiter \u{e4}"]),
                    interface: text(&["uplink"]),
                    section,
                    interface_name: Some("eth0".to_owned()),
                },
            ]
        );
        let reported: Vec<(u64, CaptureWarning)> =
            reader.take_notes().into_iter().map(|note| (note.packet, note.trouble)).collect();
        assert_eq!(reported, [(0, CaptureWarning::Comments { n: 3 })]);
        // A second reader counts nothing again.
        packets(&capture);
        assert_eq!(capture.n_comments(), 5);
    }
}

#[test]
fn ignores_malformed_options() {
    let cases: [&[u8]; 5] = [
        // An overrun, a premature end, an empty comment, garbage, and an end option with a length.
        &[1, 0, 0xff, 0xff, b'a', b'b', b'c', b'd'],
        &[0, 0, 0, 0, 1, 0, 4, 0, b'a', b'b', b'c', b'd'],
        &[1, 0, 0, 0],
        &[0xff; 12],
        &[0, 0, 9, 0],
    ];
    for options in cases {
        let file = [
            section(options, false),
            interface(1, options, false),
            packet(0, 1, b"data", options, false),
        ]
        .concat();
        let capture = open(&file);
        let (found, _) = packets(&capture);
        assert_eq!(found.len(), 1, "{options:?}");
        let mut reader = PacketReader::new();
        let Step::Packet(packet) = reader.next(&capture) else {
            panic!("{options:?}");
        };
        assert!(capture.annotation(packet.header).packet.join("").is_empty());
    }
}

#[test]
fn reads_host_names() {
    for be in [false, true] {
        let v6 = [[0xfd; 15].as_slice(), &[1]].concat();
        let records = [
            option(1, b"\x0a\0\0\x01broker-1\0alias\0", be),
            option(2, &[&v6[..], b"broker-2\0"].concat(), be),
            option(1, b"\x0a\0\0", be),
            option(9, b"unknown kind", be),
            option(0, b"", be),
            option(1, b"\x0a\0\0\x02behind the end\0", be),
        ];
        let file = [section(&[], be), block(4, &records.concat(), be)].concat();
        let capture = open(&file);
        packets(&capture);
        let host = |address: &str| capture.host(address.parse().unwrap());
        assert_eq!(host("10.0.0.1").as_deref(), Some("broker-1"));
        assert_eq!(host("fdfd:fdfd:fdfd:fdfd:fdfd:fdfd:fdfd:fd01").as_deref(), Some("broker-2"));
        assert_eq!(host("10.0.0.2"), None);
    }
}

#[test]
fn reports_a_mismatched_trailing_length() {
    let mut mismatched = packet(0, 1, b"one", &[], false);
    let len = mismatched.len();
    mismatched[len - 4..].copy_from_slice(&[0xee; 4]);
    let file = [
        section(&[], false),
        interface(1, &[], false),
        mismatched,
        packet(0, 2, b"two", &[], false),
    ]
    .concat();
    let (found, warnings) = notes_of(&file);
    assert_eq!(found, [b"one", b"two"]);
    let expected = CaptureWarning::TwoLengths { block_type: 6, length: 36 };
    assert_eq!(warnings, [expected]);
}

#[test]
fn resumes_after_garbage() {
    let front = [section(&[], false), interface(1, &[], false)].concat();
    let (one, two) = (packet(0, 1, b"one", &[], false), packet(0, 2, b"two", &[], false));
    for garbage in [
        vec![0; 1000],
        vec![0xff; 33],
        b"no line ends it.".to_vec(),
        // Blocks whose length is too large and too small.
        words(&[6, 0x1000, 0, 0], false),
        words(&[6, 12, 13, 0], false),
    ] {
        let file = [&front[..], &one, &garbage, &two].concat();
        let (found, warnings) = notes_of(&file);
        assert_eq!(found, [b"one", b"two"], "{garbage:?}");
        let len = garbage.len() as u64;
        assert_eq!(warnings, [CaptureWarning::Skipped { len }]);
        // Garbage at the end of the file.
        let (found, warnings) = notes_of(&[&front[..], &one, &garbage].concat());
        assert_eq!(found, [b"one"]);
        assert_eq!(warnings.len(), 1, "{warnings:?}");
    }
    // Another section in the other byte order.
    let other = [section(&[], true), interface(101, &[], true), packet(0, 5, b"big", &[], true)];
    let file = [&front[..], &one, &[1; 40], &other.concat()].concat();
    let (found, _) = notes_of(&file);
    assert_eq!(found, [b"one", b"big"]);
}

#[test]
fn skips_but_counts_a_packet_longer_than_its_block() {
    let mut wrong = packet(0, 1, b"one", &[], false);
    wrong[20] = 200;
    let file =
        [section(&[], false), interface(1, &[], false), wrong, packet(0, 2, b"two", &[], false)]
            .concat();
    let (found, notes) = packets(&open(&file));
    assert_eq!((found.len(), found[0].0), (1, 2));
    assert_matches!(notes[0].trouble, CaptureWarning::BadBlock { .. });
}

#[test]
fn a_damaged_file_yields_only_bytes_that_it_contains() {
    let file = pcapng();
    let mut n_packets = 0;
    for at in 0..file.len() {
        for value in [0, 1, 0x7f, 0xff] {
            let mut damaged = file.clone();
            damaged[at] = value;
            let Ok(capture) = Capture::from_bytes(vec![damaged.clone()]) else {
                assert!(at < 12, "only damage to a magic number is fatal, not at {at}");
                continue;
            };
            let mut reader = PacketReader::new();
            let (mut last_number, mut last_end) = (0, 0);
            while let Step::Packet(packet) = reader.next(&capture) {
                let context = format!("byte {at} set to {value}: {packet:?}");
                let block = packet.header.offset() as usize;
                let start = packet.place.offset() as usize;
                let end = start + packet.bytes.len();
                assert_eq!(damaged.get(start..end), Some(packet.bytes), "{context}");
                // The data lies within its own block, and blocks do not overlap.
                let block_end = reader.bytes_read() as usize;
                assert!(last_end <= block && block < start, "{context}");
                assert!(end <= block_end && block_end <= damaged.len(), "{context}");
                assert!(packet.number > last_number, "{context}");
                // No packet of the file has a comment.
                let annotation = capture.annotation(packet.header);
                assert!(annotation.packet.concat().is_empty(), "{context}");
                (last_number, last_end) = (packet.number, block_end);
                n_packets += 1;
            }
            for secret in capture.secrets() {
                let len = secret.len as usize;
                assert_eq!(capture.bytes(secret.place, len).len(), len, "byte {at}");
            }
        }
    }
    // One damaged byte rarely costs more than a few of the eight packets.
    assert!(n_packets > file.len() * 4 * 6, "{n_packets}");
}

#[test]
fn keeps_a_last_packet_that_is_truncated_after_its_data() {
    for be in [false, true] {
        let front =
            [section(&[], be), interface(1, &[], be), packet(0, 1, b"one", &[], be)].concat();
        let comment = [option(1, b"look here", be), option(0, b"", be)].concat();
        let short = |number: u16| swap(&number.to_be_bytes(), be);
        let old = [short(0), short(0), words(&[0, 7, 5, 5], be), padded(b"three")];
        for (last, data_end) in [
            (packet(0, 2, b"three", &[], be), 28 + 5),
            (packet(0, 2, b"three", &comment, be), 28 + 5),
            (packet(0, 2, b"", &[], be), 28),
            (block(2, &old.concat(), be), 28 + 5),
            (block(3, &[words(&[5], be), padded(b"three")].concat(), be), 12 + 5),
        ] {
            let complete = notes_of(&[&front[..], &last].concat()).0;
            assert_eq!(complete.len(), 2);
            for len in 1..last.len() {
                let file = [&front[..], &last[..len]].concat();
                let (found, notes) = packets(&open(&file));
                let n_found = if len < data_end { 1 } else { 2 };
                let found: Vec<_> = found.into_iter().map(|packet| packet.3).collect();
                assert_eq!(found, complete[..n_found], "{len} of {}", last.len());
                let reported: Vec<_> = notes
                    .iter()
                    .filter(|note| matches!(note.trouble, CaptureWarning::Cut { .. }))
                    .collect();
                assert_eq!(reported.len(), 1, "{len}: {notes:?}");
                assert_eq!(
                    (reported[0].packet, reported[0].place),
                    (2, FileOffset::new(0, front.len() as u64))
                );
                if len >= 8 {
                    let (needed, found) = (last.len() as u64, len as u64);
                    assert_eq!(reported[0].trouble, CaptureWarning::Cut { needed, found });
                }
            }
        }
    }
}

#[test]
fn reports_truncation_once_when_merging() {
    let front = [section(&[], false), interface(1, &[], false)].concat();
    let packets_at = |ticks: [u32; 2]| {
        let [one, two] = ticks.map(|ticks| packet(0, ticks, b"data", &[], false));
        [&front[..], &one, &two].concat()
    };
    let mut truncated = packets_at([1, 30]);
    truncated.truncate(truncated.len() - 2);
    let capture = Capture::from_bytes(vec![truncated, packets_at([10, 20]), packets_at([25, 40])]);
    let (found, notes) = packets(&capture.unwrap());
    let times: Vec<i64> = found.iter().map(|packet| packet.1 / 1000).collect();
    assert_eq!(times, [1, 10, 20, 25, 30, 40]);
    assert_eq!(notes.len(), 1, "{notes:?}");
}
