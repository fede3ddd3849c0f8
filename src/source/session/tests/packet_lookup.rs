//! Finding the message in a packet, including in reordered captures.

use super::*;

/// Header offsets in a sample packet: 16-byte record header, Ethernet, IPv4 without options, TCP.
const IP: usize = 16 + 14;
const TCP: usize = IP + 20;

const NEVER_STOP: &dyn Fn() -> bool = &|| false;

fn payload_offset(packet: &[u8]) -> usize {
    TCP + usize::from(packet[TCP + 12] >> 4) * 4
}

/// Splits the payload of each packet into two packets.
fn halved(packets: Vec<Vec<u8>>) -> Vec<Vec<u8>> {
    let mut halves = Vec::new();
    for packet in packets {
        let payload_offset = payload_offset(&packet);
        let len = packet.len().saturating_sub(payload_offset);
        if len < 8 {
            halves.push(packet);
            continue;
        }
        let (first, second) = packet.split_at(payload_offset + len / 2);
        let second = [&packet[..payload_offset], second].concat();
        for (mut half, offset) in [(first.to_vec(), 0), (second, len as u32 / 2)] {
            let seq = u32::from_be_bytes(half[TCP + 4..TCP + 8].try_into().unwrap());
            half[TCP + 4..TCP + 8].copy_from_slice(&seq.wrapping_add(offset).to_be_bytes());
            let len = (half.len() - 16) as u32;
            half[8..12].copy_from_slice(&len.to_le_bytes());
            half[12..16].copy_from_slice(&len.to_le_bytes());
            half[IP + 2..IP + 4].copy_from_slice(&((len - 14) as u16).to_be_bytes());
            halves.push(half);
        }
    }
    halves
}

/// Reorders packets while keeping the timestamps in their original positions.
fn reorder(packets: &mut [Vec<u8>], order: impl FnOnce(&mut [Vec<u8>])) {
    let times: Vec<[u8; 8]> =
        packets.iter().map(|packet| packet[..8].try_into().unwrap()).collect();
    order(packets);
    for (packet, time) in packets.iter_mut().zip(times) {
        packet[..8].copy_from_slice(&time);
    }
}

/// Checks the lookup of every packet against the origins of all messages. Returns the number of
/// packets that precede the first packet of their message.
fn assert_lookups(session: &Session) -> usize {
    let index = session.index();
    let mut starting: BTreeMap<u64, BTreeSet<(u32, bool)>> = BTreeMap::new();
    let mut carried = starting.clone();
    let mut n_early = 0;
    for exchange in index.exchanges() {
        for direction in [Direction::Request, Direction::Response] {
            let Some(message) = exchange.message(direction) else {
                continue;
            };
            let name = (exchange.n, direction == Direction::Request);
            starting.entry(message.packet).or_default().insert(name);
            for origin in session.bytes(message).origins {
                carried.entry(origin.packet).or_default().insert(name);
                n_early += usize::from(origin.packet < message.packet);
            }
        }
    }
    for packet in 0..=index.n_packets() + 1 {
        let actual = session.message_in_packet(&index, packet, NEVER_STOP);
        let actual = actual.map(|(found, side)| (found.n, side == Direction::Request));
        match starting.get(&packet).or(carried.get(&packet)) {
            Some(expected) => assert!(
                actual.is_some_and(|actual| expected.contains(&actual)),
                "packet {packet}: {actual:?} of {expected:?}"
            ),
            None => assert_eq!(actual, None, "packet {packet}"),
        }
    }
    n_early
}

#[test]
#[ignore = "slow"]
fn every_packet_maps_to_a_message_that_it_carries() {
    for name in ["full_same_as_snaplen.pcap", "rst_abort_tansu.pcap"] {
        let (head, packets) = packets(&sample(name));
        let mut packets = halved(packets);
        assert_eq!(assert_lookups(&index(vec![file(&head, &packets)])), 0);
        // The second half of each comes before the first.
        reorder(&mut packets, |packets| {
            for at in 0..packets.len() - 1 {
                let same = |offset: usize| packets[at][offset] == packets[at + 1][offset];
                if at % 2 == 0 && (IP + 12..TCP + 4).all(same) {
                    packets.swap(at, at + 1);
                }
            }
        });
        assert!(assert_lookups(&index(vec![file(&head, &packets)])) > 5);
    }
}

/// The end of a message arrives after hundreds of other multi-packet messages.
#[test]
#[ignore = "slow"]
fn a_much_delayed_packet_maps_to_its_message() {
    let (head, packets) = packets(&sample("full_same_as_snaplen.pcap"));
    let mut packets = halved(packets);
    let session = index(vec![file(&head, &packets)]);
    let late = {
        let index = session.index();
        let early = index.exchanges().find_map(|exchange| exchange.request);
        session.bytes(&early.unwrap()).origins[1].packet
    };
    reorder(&mut packets, |packets| {
        packets[late as usize - 1..].rotate_left(1);
    });
    let session = index(vec![file(&head, &packets)]);
    assert_lookups(&session);
    let index = session.index();
    let last = packets.len() as u64;
    let (found, side) = session.message_in_packet(&index, last, NEVER_STOP).unwrap();
    let message = found.message(side).unwrap();
    let nearer = |other: &Message| other.packet > message.packet && other.packet < last;
    let between = index.exchanges().filter_map(|exchange| exchange.request);
    assert!(between.filter(nearer).count() > 64);
    // A cancelled search finds nothing.
    assert_eq!(session.message_in_packet(&index, last, &|| true), None);
}

#[test]
fn packets_of_merged_inputs_map_to_their_messages() {
    let (head, packets) = packets(&sample("rst_abort_tansu.pcap"));
    let packets = halved(packets);
    let of = |parity: usize| {
        let mine = packets.iter().enumerate().filter(|(at, _)| at % 2 == parity);
        file(&head, mine.map(|(_, packet)| packet))
    };
    assert_lookups(&index(vec![of(0), of(1)]));
}
