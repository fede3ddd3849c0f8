//! IP fragments of any size and order.

use std::ops::Range;

use super::*;

pub(super) fn fragments() -> [Vec<u8>; 3] {
    let whole = build(tcp_v4(), &(0..40).collect::<Vec<u8>>());
    let (header, payload) = whole.split_at(20);
    let part = |range: Range<usize>, more: bool| {
        let mut bytes = [header, &payload[range.clone()]].concat();
        let len = bytes.len() as u16;
        bytes[2..4].copy_from_slice(&len.to_be_bytes());
        let flags = (range.start as u16 / 8) | (u16::from(more) << 13);
        bytes[6..8].copy_from_slice(&flags.to_be_bytes());
        bytes
    };
    [part(0..24, true), part(24..48, true), part(48..60, false)]
}

#[test]
fn places_fragments_in_any_order() {
    let parts = fragments();
    for order in [[0, 1, 2], [2, 1, 0], [1, 0, 2], [2, 0, 1]] {
        let mut parser = SegmentParser::new();
        let mut runs = Vec::new();
        for idx in order {
            runs.extend(parser.read(&packet(101, &parts[idx])));
            while let Some(segment) = parser.released() {
                runs.push(segment);
            }
        }
        runs.sort_by_key(|segment| segment.seq);
        let found: Vec<(u32, u32)> =
            runs.iter().map(|segment| (segment.seq - 0x0102_0304, segment.payload.len)).collect();
        assert_eq!(found, [(0, 4), (4, 24), (28, 12)], "{order:?}");
    }
}

/// Splits an IPv4 packet into fragments that end at these payload offsets.
fn v4(whole: &[u8], ends: &[usize]) -> Vec<Vec<u8>> {
    let (header, payload) = whole.split_at(20);
    ranges(ends, payload.len())
        .map(|range| {
            let mut bytes = [header, &payload[range.clone()]].concat();
            let len = bytes.len() as u16;
            bytes[2..4].copy_from_slice(&len.to_be_bytes());
            let more = u16::from(range.end < payload.len()) << 13;
            let flags = (range.start as u16 / 8) | more;
            bytes[6..8].copy_from_slice(&flags.to_be_bytes());
            bytes
        })
        .collect()
}

/// Like `v4` for IPv6, with `next` as the protocol of the fragmented payload.
fn v6(whole: &[u8], next: u8, ends: &[usize]) -> Vec<Vec<u8>> {
    let (header, payload) = whole.split_at(40);
    ranges(ends, payload.len())
        .map(|range| {
            let more = u16::from(range.end < payload.len());
            let offset = (range.start as u16 | more).to_be_bytes();
            let fragment = [next, 0, offset[0], offset[1], 0, 0, 0, 7];
            let mut bytes = [header, &fragment, &payload[range]].concat();
            let len = (bytes.len() - 40) as u16;
            bytes[4..6].copy_from_slice(&len.to_be_bytes());
            bytes[6] = 44;
            bytes
        })
        .collect()
}

fn ranges(ends: &[usize], len: usize) -> impl Iterator<Item = Range<usize>> {
    let ends: Vec<usize> = ends.iter().copied().chain([len]).collect();
    let starts = [0].into_iter().chain(ends.clone());
    starts.zip(ends).map(|(start, end)| start..end)
}

/// The segments and payloads of consecutive packets, sorted by sequence number.
fn segments(link: u16, packets: &[&[u8]]) -> Vec<(Segment, Vec<u8>)> {
    let mut parser = SegmentParser::new();
    let mut found = Vec::new();
    for (idx, bytes) in packets.iter().enumerate() {
        let packet = Packet {
            number: idx as u64,
            record: FileOffset::new(0, 1000 * idx as u64),
            place: FileOffset::new(0, 1000 * idx as u64 + 16),
            ..packet(link, bytes)
        };
        found.extend(parser.read(&packet));
        while let Some(segment) = parser.released() {
            found.push(segment);
        }
    }
    found.sort_by_key(|segment| segment.seq);
    let payload = |segment: &Segment| {
        let bytes = packets[segment.payload.packet as usize];
        let at = (segment.payload.place.offset() % 1000 - 16) as usize;
        bytes[at..at + segment.payload.len as usize].to_vec()
    };
    let payloads: Vec<_> = found.iter().map(payload).collect();
    found.into_iter().zip(payloads).collect()
}

/// All permutations of `0..n`.
fn permutations(n: usize) -> Vec<Vec<usize>> {
    match n {
        0 => vec![Vec::new()],
        _ => permutations(n - 1)
            .into_iter()
            .flat_map(|order| {
                (0..n).map(move |at| {
                    let mut order = order.clone();
                    order.insert(at, n - 1);
                    order
                })
            })
            .collect(),
    }
}

/// Asserts that the fragments yield `payload` in every order, with FIN only on the last segment.
fn assert_reassembles(link: u16, parts: &[Vec<u8>], payload: &[u8]) {
    for order in permutations(parts.len()) {
        let packets: Vec<&[u8]> = order.iter().map(|&idx| &parts[idx][..]).collect();
        let found = segments(link, &packets);
        let mut next = 0x0102_0304;
        let mut bytes = Vec::<u8>::new();
        for (segment, payload) in &found {
            assert_eq!((segment.seq, segment.ack), (next, 99), "{order:?}");
            assert_eq!(segment.source.port, 50000);
            assert_eq!(segment.destination.port, 9092);
            assert_eq!(segment.missing, 0);
            next += segment.payload.len;
            bytes.extend(payload);
            let fin = found.last().unwrap().0.seq == segment.seq && next != 0x0102_0304;
            assert_eq!(segment.flags.has(Flags::FIN), fin, "{order:?}");
            // Rereading from `record` must reach the fragment that starts the header.
            let first = order.iter().position(|&idx| idx == 0).unwrap() as u64;
            assert!(segment.payload.record <= FileOffset::new(0, 1000 * first));
        }
        assert_eq!(bytes, payload, "{order:?}");
    }
}

#[test]
fn tcp_header_may_span_several_fragments() {
    let payload: Vec<u8> = (0..60).collect();
    let options = [1; 12];
    let splits: [&[usize]; 8] =
        [&[8], &[16], &[24], &[32], &[8, 16, 24], &[16, 24], &[8, 24, 48], &[8, 16, 40]];
    for ends in splits {
        for options in [&options[..0], &options[..]] {
            let whole = build(tcp_v4().fin().options_raw(options).unwrap(), &payload);
            assert_reassembles(101, &v4(&whole, ends), &payload);
            let whole = build(tcp_v6().fin().options_raw(options).unwrap(), &payload);
            assert_reassembles(229, &v6(&whole, 6, ends), &payload);
            // Destination options before the TCP header are fragmented with it.
            let whole = extended(&whole, &[(60, vec![0, 0, 1, 4, 0, 0, 0, 0])]);
            assert_reassembles(229, &v6(&whole, 60, ends), &payload);
        }
    }
}

#[test]
fn handles_fragments_after_a_mobility_header() {
    let payload: Vec<u8> = (0..60).collect();
    let whole = build(tcp_v6().fin(), &payload);
    let mobility = (135, vec![0, 1, 5, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
    let parts: Vec<Vec<u8>> = v6(&whole, 6, &[8, 40])
        .iter()
        .map(|part| {
            let mut part = extended(part, std::slice::from_ref(&mobility));
            part[40] = 44;
            part
        })
        .collect();
    assert_reassembles(229, &parts, &payload);
}

#[test]
fn separates_packets_that_reuse_an_identification() {
    let payload: Vec<u8> = (0..60).collect();
    let one = v4(&build(tcp_v4(), &payload), &[16, 40]);
    let later = PacketBuilder::ipv4([10, 0, 0, 1], [10, 0, 0, 2], 64)
        .tcp(50000, 9092, 0x0102_0304 + 60, 512)
        .ack(99);
    let two = v4(&build(later, &payload), &[16, 40]);
    let all: Vec<&[u8]> = one.iter().chain(&two).map(|part| &part[..]).collect();
    let found = segments(101, &all);
    let bytes: Vec<u8> = found.into_iter().flat_map(|(_, bytes)| bytes).collect();
    assert_eq!(bytes, [&payload[..], &payload].concat());
    // Duplicates from another interface yield the same bytes.
    let twice: Vec<&[u8]> = one.iter().flat_map(|part| [&part[..], part]).collect();
    let found = segments(101, &twice);
    assert!(found.iter().all(|(segment, bytes)| {
        let at = (segment.seq - 0x0102_0304) as usize;
        payload[at..at + bytes.len()] == *bytes
    }));
    assert_eq!(found.iter().map(|(_, bytes)| bytes.len()).max(), Some(40));
}

#[test]
fn counts_bytes_truncated_from_small_fragments() {
    let payload: Vec<u8> = (0..60).collect();
    let parts = v4(&build(tcp_v4(), &payload), &[16]);
    let mut parser = SegmentParser::new();
    assert_eq!(parser.read(&packet(101, &parts[0])), None);
    let truncated = Packet { original_len: parts[1].len() as u32, ..packet(101, &parts[1][..34]) };
    let first = parser.read(&truncated).unwrap();
    assert_eq!((first.payload.len, first.missing), (0, 0));
    let rest = parser.released().unwrap();
    assert_eq!((rest.seq, rest.payload.len, rest.missing), (0x0102_0304, 10, 50));
    assert_eq!(parser.released(), None);
}

#[test]
fn handles_thousands_of_small_fragments() {
    let whole = build(tcp_v4(), &[7; 1000]);
    let ends: Vec<usize> = (1..127).map(|n| n * 8).collect();
    let parts = v4(&whole, &ends);
    let backwards: Vec<&[u8]> = parts.iter().rev().map(|part| &part[..]).collect();
    let bytes: usize = segments(101, &backwards).iter().map(|it| it.1.len()).sum();
    assert_eq!(bytes, 1000);
    let mut parser = SegmentParser::new();
    for _ in 0..20 {
        for part in &parts[1..] {
            assert_eq!(parser.read(&packet(101, part)), None);
        }
    }
}

#[test]
fn only_the_first_fragment_has_the_authentication_header() {
    let payload: Vec<u8> = (0..60).collect();
    let plain = build(tcp_v4().fin(), &payload);
    let authenticated = |next: u8, inner: &[u8]| [&[next, 4][..], &[0; 22], inner].concat();
    // Transport mode and tunnel mode.
    for body in [authenticated(6, &plain[20..]), authenticated(4, &plain)] {
        let mut whole = [&plain[..20], &body].concat();
        whole[9] = 51;
        assert_reassembles(101, &v4(&whole, &[72, 88]), &payload);
        let whole = [&build(tcp_v6(), &[])[..40], &body].concat();
        assert_reassembles(229, &v6(&whole, 51, &[72, 88]), &payload);
    }
}
