//! One capture in several files.

use super::*;

/// The packets of the sample, split into segments of at most 300 payload bytes.
fn segments() -> (Vec<u8>, Vec<Vec<u8>>) {
    let (head, original) = packets(&sample("full_same_as_snaplen.pcap"));
    let mut segments = Vec::new();
    for packet in original {
        let tcp = 16 + 14 + 20;
        let payload = tcp + usize::from(packet[tcp + 12] >> 4) * 4;
        let (headers, rest) = packet.split_at(payload);
        let seq = u32::from_be_bytes(packet[tcp + 4..tcp + 8].try_into().unwrap());
        let chunks: Vec<&[u8]> = match rest {
            [] => vec![rest],
            rest => rest.chunks(300).collect(),
        };
        for (idx, chunk) in chunks.into_iter().enumerate() {
            let mut part = [headers, chunk].concat();
            let len = part.len() as u32 - 16;
            part[8..12].copy_from_slice(&len.to_le_bytes());
            part[12..16].copy_from_slice(&len.to_le_bytes());
            part[32..34].copy_from_slice(&(len as u16 - 14).to_be_bytes());
            let seq = seq.wrapping_add(idx as u32 * 300);
            part[tcp + 4..tcp + 8].copy_from_slice(&seq.to_be_bytes());
            segments.push(part);
        }
    }
    (head, segments)
}

/// Distributes the packets over files; `file_of` maps a packet index to a file index.
fn split(n_files: usize, mut file_of: impl FnMut(usize) -> usize) -> Vec<Vec<u8>> {
    let (head, packets) = segments();
    let mut files = vec![head; n_files];
    for (idx, packet) in packets.iter().enumerate() {
        files[file_of(idx)].extend_from_slice(packet);
    }
    files
}

/// Asserts that every origin refers to the right packet, both overall and within its file.
fn assert_traced(session: &Session, found: &FoundMessages) {
    let capture = session.capture();
    let mut walk = crate::traffic::capture::PacketReader::new();
    let mut all = Vec::new();
    let mut n_in_file = BTreeMap::new();
    while let crate::traffic::capture::Step::Packet(packet) = walk.next(capture) {
        let n = n_in_file.entry(packet.place.file()).or_insert(0);
        *n += 1;
        assert_eq!(packet.number_in_file, *n);
        all.push(packet);
    }
    for origin in found.messages.values().flatten().flat_map(|g| &g.origins) {
        let packet = &all[origin.packet as usize - 1];
        let place = FileOffset::new(origin.file, origin.offset);
        let end = packet.place.plus(packet.bytes.len() as u64);
        assert!(packet.place <= place && place < end, "{origin:?}");
        assert_eq!(origin.packet_in_file, packet.number_in_file);
        assert_eq!(origin.header, packet.header);
        assert_eq!(origin.time, packet.time);
    }
}

/// The bytes of all messages, without their origins.
fn message_bytes(found: &FoundMessages) -> Vec<(MessageKey, Vec<Vec<u8>>)> {
    let bytes = |all: &Vec<ReassembledMessage>| all.iter().map(|one| one.bytes.clone()).collect();
    let messages = found.messages.iter();
    messages.map(|(key, all)| (*key, bytes(all))).collect()
}

#[test]
fn packets_that_alternate_between_files_are_merged_by_time() {
    let original = index(split(1, |_| 0));
    let expected = collect_messages(&original);
    assert_traced(&original, &expected);
    for n_files in [2, 3, 17] {
        let mut random = random(n_files as u64);
        let session = index(split(n_files, |_| random(n_files)));
        let found = collect_messages(&session);
        assert_eq!(message_bytes(&found), message_bytes(&expected));
        assert_traced(&session, &found);
        // At least one message has segments in different files.
        let spread = found.messages.values().flatten().filter(|message| {
            let files: BTreeSet<usize> = message.origins.iter().map(|o| o.file).collect();
            files.len() > 1
        });
        assert!(spread.count() > 0);
        assert_eq!(session.index().notes(), []);
    }
}

#[test]
fn rotated_files_may_be_named_in_any_order() {
    let rotated = split(5, |idx| (idx / 200).min(4));
    let expected = index(split(1, |_| 0));
    for shift in 0..5 {
        let mut files = rotated.clone();
        files.rotate_left(shift);
        files.swap(0, 2);
        let session = index(files);
        let found = collect_messages(&session);
        assert_eq!(message_bytes(&found), message_bytes(&collect_messages(&expected)));
        assert_traced(&session, &found);
        let packets: Vec<u64> = session
            .index()
            .exchanges()
            .filter_map(|exchange| Some(exchange.request?.packet))
            .collect();
        let in_one: Vec<u64> = expected
            .index()
            .exchanges()
            .filter_map(|exchange| Some(exchange.request?.packet))
            .collect();
        assert_eq!(packets, in_one, "packet numbers must match the unsplit file");
    }
}

#[test]
fn merges_one_file_per_packet() {
    let n_packets = segments().1.len();
    let session = index(split(n_packets, |idx| n_packets - 1 - idx));
    let found = collect_messages(&session);
    assert_eq!((found.exchanges, found.orphans), (132, 0));
    assert_traced(&session, &found);
}

#[test]
fn traffic_captured_on_two_hosts_counts_once() {
    let original = sample("full_same_as_snaplen.pcap");
    let (head, packets) = packets(&original);
    let late = packets.iter().map(|packet| {
        let mut packet = packet.clone();
        // The second host's clock is 300 µs ahead.
        let micros = u32::from_le_bytes(packet[4..8].try_into().unwrap()) + 300;
        packet[4..8].copy_from_slice(&micros.to_le_bytes());
        packet
    });
    let session = index(vec![file(&head, late), original]);
    let found = collect_messages(&session);
    assert_eq!((found.exchanges, found.orphans), (132, 0));
    assert_traced(&session, &found);
}

#[test]
fn disorder_within_one_of_several_files_is_sorted() {
    let shuffled = sample("mangled_tansu_shuffled_times.pcap");
    let (head, packets) = packets(&shuffled);
    let halves = packets.split_at(packets.len() / 2);
    let session = index(vec![file(&head, halves.1), file(&head, halves.0)]);
    let found = collect_messages(&session);
    assert_eq!((found.exchanges, found.orphans), (222, 0));
}

#[test]
fn tolerates_truncated_and_empty_files() {
    let mut files = split(4, |idx| (idx / 200).min(3));
    let len = files[1].len();
    files[1].truncate(len - 5);
    let empty = files[0][..24].to_vec();
    files.insert(1, empty);
    let session = index(files);
    let found = collect_messages(&session);
    assert!(found.exchanges > 120);
    assert_traced(&session, &found);
    let index = session.index();
    let truncation_notes = index.notes().iter().filter(
        |note| matches!(&note.subject, Subject::Capture { input, .. } if input == "input 3"),
    );
    assert_eq!(truncation_notes.count(), 1, "{:?}", index.notes());
}

#[test]
fn merging_waits_for_decompression() {
    let mut random = random(9);
    let files = split(3, |_| random(3));
    let compressed = files.iter().map(|file| zstd::encode_all(&file[..], 1).unwrap());
    let session = index(compressed.collect());
    let found = collect_messages(&session);
    assert_eq!(message_bytes(&found), message_bytes(&collect_messages(&index(files))));
    assert_traced(&session, &found);
}
