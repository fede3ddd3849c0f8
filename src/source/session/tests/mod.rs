//! End-to-end indexing tests on intact and damaged captures.

use std::collections::{BTreeMap, BTreeSet};

use super::*;
use crate::traffic::capture::FileOffset;

mod encapsulation;
mod encrypted;
mod merged;
mod nat;
mod packet_lookup;
mod port_reuse;
mod proxy_protocol;
mod tls_taps;

fn sample(name: &str) -> Vec<u8> {
    let path = format!("{}/tests/data/captures/{name}.zst", env!("CARGO_MANIFEST_DIR"));
    zstd::decode_all(std::fs::File::open(path).unwrap()).unwrap()
}

fn index(inputs: Vec<Vec<u8>>) -> Session {
    let session = Session::new(Capture::from_bytes(inputs).unwrap(), Options::default());
    session.run(&mut NoSummary);
    session
}

/// Identifies a message: client port, direction, correlation id and size.
type MessageKey = (u16, Direction, i32, u32);

/// The reassembled messages of a session, with every occurrence of each key.
#[derive(Debug, Default)]
struct FoundMessages {
    messages: BTreeMap<MessageKey, Vec<ReassembledMessage>>,
    orphans: usize,
    exchanges: usize,
}

/// Reassembles all messages and checks that they are consistent with the index.
fn collect_messages(session: &Session) -> FoundMessages {
    let index = session.index();
    let times = || index.exchanges().map(|exchange| exchange.time());
    assert_eq!(index.times(), times().min().zip(times().max()));
    let mut found = FoundMessages::default();
    for exchange in index.exchanges() {
        found.exchanges += 1;
        found.orphans += usize::from(exchange.request.is_none());
        let connection = index.connection(exchange.connection).unwrap();
        for direction in [Direction::Request, Direction::Response] {
            let Some(message) = exchange.message(direction) else {
                continue;
            };
            let reassembled = session.bytes(message);
            let missing: usize = reassembled.missing.iter().map(|range| range.len()).sum();
            assert_eq!(message.size as usize, reassembled.bytes.len(), "{exchange:?}");
            assert_eq!(missing, (message.size - message.captured) as usize, "{exchange:?}");
            for origin in &reassembled.origins {
                let place = FileOffset::new(origin.file, origin.offset);
                let bytes = session.capture().bytes(place, origin.range.len());
                assert_eq!(bytes, &reassembled.bytes[origin.range.clone()]);
            }
            assert_eq!(reassembled.origins[0].packet, message.packet);
            let key = (connection.client.port, direction, exchange.correlation_id, message.size);
            found.messages.entry(key).or_default().push(reassembled);
        }
    }
    found
}

/// Splits a little-endian pcap file into its file header and its packet records.
fn packets(file: &[u8]) -> (Vec<u8>, Vec<Vec<u8>>) {
    let (head, mut rest) = file.split_at(24);
    let mut packets = Vec::new();
    while rest.len() >= 16 {
        let len = 16 + u32::from_le_bytes(rest[8..12].try_into().unwrap()) as usize;
        let (packet, after) = rest.split_at(len);
        packets.push(packet.to_vec());
        rest = after;
    }
    (head.to_vec(), packets)
}

fn file(head: &[u8], packets: impl IntoIterator<Item = impl AsRef<[u8]>>) -> Vec<u8> {
    packets.into_iter().fold(head.to_vec(), |mut file, packet| {
        file.extend_from_slice(packet.as_ref());
        file
    })
}

/// A seeded xorshift generator of numbers below a given bound.
fn random(seed: u64) -> impl FnMut(usize) -> usize {
    let mut state = (seed + 1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    move |below| {
        state ^= state << 13;
        state ^= state >> 7;
        state ^= state << 17;
        (state >> 33) as usize % below
    }
}

/// Asserts that every message in `found` is in `sent`, with the same captured bytes.
fn assert_nothing_invented(found: &FoundMessages, sent: &FoundMessages) {
    for (key, copies) in &found.messages {
        let original = sent.messages.get(key).unwrap_or_else(|| panic!("invented {key:?}"));
        assert!(copies.len() <= original.len(), "{key:?} was found more often than it was sent");
        for copy in copies {
            let same = original.iter().any(|original| {
                let mut masked = original.bytes.clone();
                for missing in &copy.missing {
                    masked[missing.clone()].fill(0);
                }
                masked == copy.bytes
            });
            assert!(same, "{key:?} has different bytes");
        }
    }
}

/// Of the messages whose packets are all in `kept`: how many were found complete, and the total.
fn recall(found: &FoundMessages, sent: &FoundMessages, kept: &BTreeSet<u64>) -> (usize, usize) {
    let mut n_expected = 0;
    let mut n_found = 0;
    for (key, originals) in &sent.messages {
        let n_kept = originals
            .iter()
            .filter(|original| original.origins.iter().all(|origin| kept.contains(&origin.packet)))
            .count();
        let n_complete = found
            .messages
            .get(key)
            .map_or(0, |copies| copies.iter().filter(|copy| copy.missing.is_empty()).count());
        n_expected += n_kept;
        n_found += n_complete.min(n_kept);
    }
    (n_found, n_expected)
}

#[test]
fn finds_every_message_in_a_clean_capture() {
    let session = index(vec![sample("full_same_as_snaplen.pcap")]);
    let found = collect_messages(&session);
    assert_eq!((found.exchanges, found.orphans), (132, 0));
    let index = session.index();
    assert_eq!(index.notes(), []);
    for exchange in index.exchanges() {
        assert!(exchange.latency().unwrap() >= 0, "{exchange:?}");
        let connection = index.connection(exchange.connection).unwrap();
        assert_eq!((connection.server.port, connection.confidence), (19092, 100));
        let client_id = exchange.client_id.map(|id| index.name(id).to_owned());
        assert!(client_id.is_none_or(|id| id.is_ascii()));
    }
}

#[test]
fn packets_captured_on_two_interfaces_count_once() {
    let found = collect_messages(&index(vec![sample("pcapng_two_ifaces.pcapng")]));
    assert_eq!((found.exchanges, found.orphans), (132, 0));
}

#[test]
fn a_shuffled_capture_is_sorted_by_timestamp() {
    let found = collect_messages(&index(vec![sample("mangled_tansu_shuffled_times.pcap")]));
    assert_eq!((found.exchanges, found.orphans), (222, 0));
}

#[test]
fn sorting_depends_only_on_input_size() {
    let shuffled = sample("mangled_tansu_shuffled_times.pcap");
    let reports_disorder = |session: &Session| {
        let index = session.index();
        let mut subjects = index.notes().iter().map(|note| &note.subject);
        subjects.any(|subject| matches!(subject, Subject::Disorder(_)))
    };
    let small = index(vec![zstd::encode_all(&shuffled[..], 1).unwrap()]);
    assert!(!reports_disorder(&small));
    let found_small = collect_messages(&small);
    assert_eq!((found_small.exchanges, found_small.orphans), (222, 0));
    // The same capture, padded beyond the size limit for compressed inputs.
    let mut large = shuffled;
    let mut record = large[24..40].to_vec();
    record[8..12].copy_from_slice(&(14u32 << 20).to_le_bytes());
    record.resize(16 + (14 << 20), 0);
    for _ in 0..5 {
        large.extend_from_slice(&record);
    }
    let compressed = index(vec![zstd::encode_all(&large[..], 1).unwrap()]);
    assert!(reports_disorder(&compressed));
    let plain = index(vec![large]);
    assert!(!reports_disorder(&plain));
    assert_eq!(collect_messages(&plain).exchanges, 222);
}

#[test]
fn the_snap_length_loses_bytes_but_no_messages() {
    let session = index(vec![sample("snaplen200_tansu.pcap")]);
    let truncated = collect_messages(&session);
    assert_eq!((truncated.exchanges, truncated.orphans), (132, 0));
    let complete = truncated.messages.values().flatten().filter(|copy| copy.missing.is_empty());
    assert!(complete.count() > 100);
}

#[test]
fn indexes_a_capture_that_starts_mid_stream() {
    let session = index(vec![sample("midstream_tansu.pcap")]);
    let found = collect_messages(&session);
    assert_eq!((found.exchanges, found.orphans), (128, 1));
    let index = session.index();
    let orphan = index.exchanges().find(|exchange| exchange.request.is_none()).unwrap();
    assert_eq!((orphan.api, orphan.correlation_id), (None, 8));
    assert_eq!(orphan.response.unwrap().size, 719);
}

#[test]
fn old_brokers_close_connections_mid_response() {
    let session = index(vec![sample("kafka0822_cluster.pcap")]);
    let found = collect_messages(&session);
    assert_eq!((found.exchanges, found.orphans), (280, 0));
    let truncated: Vec<u32> = session
        .index()
        .exchanges()
        .filter_map(|exchange| exchange.response)
        .filter(|response| !response.is_fully_captured())
        .map(|response| response.captured)
        .collect();
    assert_eq!(truncated, [12; 4]);
    let unanswered = session.index().exchanges().filter(|exchange| !exchange.answered).count();
    assert_eq!(unanswered, 22);
}

#[test]
fn identifies_protocols_other_than_kafka() {
    let session = index(vec![sample("rst_abort_tansu.pcap")]);
    let index = session.index();
    let named: Vec<(Protocol, i32)> = index
        .connections()
        .iter()
        .filter_map(|connection| Some((connection.protocol?, connection.first?.size)))
        .collect();
    assert_eq!(
        named,
        [
            (Protocol::Unknown, 0x7993_6700),
            (Protocol::Http, 1_195_725_856),
            (Protocol::Tls, 0x1603_0100),
            (Protocol::Unknown, -5),
            (Protocol::Unknown, i32::MAX),
        ]
    );
    let apis: Vec<(i16, i16)> = index.exchanges().filter_map(|exchange| exchange.api).collect();
    assert!(apis.contains(&(999, 0)) && apis.contains(&(3, 99)));
    assert_eq!(index.len(), 16);
    let last = index.exchanges().find(|exchange| exchange.api == Some((3, 1))).unwrap();
    let request = last.request.unwrap();
    assert_eq!((request.size, request.captured), (104, 17));
}

#[test]
fn indexes_only_the_given_ports() {
    let capture = Capture::from_bytes(vec![sample("kafka0822_cluster.pcap")]).unwrap();
    let session = Session::new(capture, Options { ports: vec![19591], ..Options::default() });
    session.run(&mut NoSummary);
    let index = session.index();
    assert!(!index.is_empty() && index.len() < 280);
    assert!(index.connections().iter().all(|connection| connection.server.port == 19591));
}

#[test]
fn duplicates_and_reordering_change_nothing() {
    let (head, packets) = packets(&sample("full_same_as_snaplen.pcap"));
    let sent = collect_messages(&index(vec![file(&head, &packets)]));
    for seed in 0..6 {
        let mut random = random(seed);
        let mut mangled = Vec::new();
        for packet in &packets {
            mangled.push(packet.clone());
            if random(10) == 0 {
                mangled.push(packet.clone());
            }
        }
        let reach = 1 << seed;
        for idx in 0..mangled.len() {
            let other = (idx + random(reach + 1)).min(mangled.len() - 1);
            mangled.swap(idx, other);
        }
        let found = collect_messages(&index(vec![file(&head, &mangled)]));
        assert_nothing_invented(&found, &sent);
        assert_eq!((found.exchanges, found.orphans), (132, 0), "reach {reach}");
    }
}

#[test]
fn lost_packets_affect_only_their_own_messages() {
    let (head, packets) = packets(&sample("full_same_as_snaplen.pcap"));
    let sent = collect_messages(&index(vec![file(&head, &packets)]));
    let (mut n_found, mut n_expected) = (0, 0);
    for seed in 0..40 {
        let mut random = random(seed);
        let one_in = [50, 20, 10, 5][seed as usize % 4];
        let mut kept = BTreeSet::new();
        let mut thinned = Vec::new();
        for (idx, packet) in packets.iter().enumerate() {
            if random(one_in) != 0 {
                kept.insert(idx as u64 + 1);
                thinned.push(packet);
            }
        }
        let found = collect_messages(&index(vec![file(&head, thinned)]));
        assert_nothing_invented(&found, &sent);
        let (n_complete, n_kept) = recall(&found, &sent, &kept);
        n_found += n_complete;
        n_expected += n_kept;
    }
    assert!(n_found * 1000 >= n_expected * 990, "{n_found} of {n_expected}");
}

#[test]
#[ignore = "slow"]
fn a_capture_may_start_or_end_at_any_packet() {
    let (head, packets) = packets(&sample("full_same_as_snaplen.pcap"));
    let sent = collect_messages(&index(vec![file(&head, &packets)]));
    let (mut n_found, mut n_expected) = (0, 0);
    for truncated in (0..packets.len()).step_by(7) {
        for kept in [0..truncated, truncated..packets.len()] {
            let found = collect_messages(&index(vec![file(&head, &packets[kept.clone()])]));
            assert_nothing_invented(&found, &sent);
            let kept = kept.map(|idx| idx as u64 + 1).collect();
            let (n_complete, n_kept) = recall(&found, &sent, &kept);
            n_found += n_complete;
            n_expected += n_kept;
        }
    }
    assert!(n_found * 1000 >= n_expected * 990, "{n_found} of {n_expected}");
}

#[test]
fn indexes_a_capture_of_one_direction() {
    let (head, packets) = packets(&sample("full_same_as_snaplen.pcap"));
    let sent = collect_messages(&index(vec![file(&head, &packets)]));
    for server_port in [19092u16.to_be_bytes()] {
        for at in [34, 36] {
            let side = packets.iter().filter(|packet| packet[16 + at..][..2] == server_port);
            let found = collect_messages(&index(vec![file(&head, side)]));
            assert_nothing_invented(&found, &sent);
            assert_eq!(found.exchanges, 132);
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_truncated_file_is_read_up_to_the_truncation() {
    let complete = sample("rst_abort_tansu.pcap");
    let sent = collect_messages(&index(vec![complete.clone()]));
    let mut before = 0;
    for len in (24..complete.len()).step_by(13) {
        let found = collect_messages(&index(vec![complete[..len].to_vec()]));
        for key in found.messages.keys() {
            assert!(sent.messages.contains_key(key), "invented {key:?}");
        }
        assert!(found.exchanges >= before.min(1));
        before = found.exchanges;
    }
}

#[test]
fn corrupt_bytes_do_not_panic() {
    let complete = sample("rst_abort_tansu.pcap");
    for seed in 0..60 {
        let mut random = random(seed);
        let mut damaged = complete.clone();
        for _ in 0..1 + random(200) {
            let at = 24 + random(damaged.len() - 24);
            damaged[at] = random(256) as u8;
        }
        let session = index(vec![damaged]);
        let index = session.index();
        for exchange in index.exchanges() {
            for message in [exchange.request, exchange.response].into_iter().flatten() {
                session.bytes(&message);
            }
        }
    }
}

#[test]
fn the_index_is_readable_during_indexing() {
    let session = Session::new(
        Capture::from_bytes(vec![sample("midstream_tansu.pcap")]).unwrap(),
        Options::default(),
    );
    thread::scope(|scope| {
        scope.spawn(|| session.run(&mut NoSummary));
        while !session.progress().finished {
            let index = session.index();
            let last = index.exchange(index.len());
            assert_eq!(last.is_none(), index.is_empty());
        }
    });
    let progress = session.progress();
    assert_eq!(progress.done, progress.total);
    assert_eq!(session.index().len(), 128);
}
