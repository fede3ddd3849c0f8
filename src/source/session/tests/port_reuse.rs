//! Ports that are reused in a different role.

use super::*;

/// Offsets of the TCP ports and flags in a sample packet: after the 16-byte record header,
/// Ethernet, and IPv4 without options.
const PORTS: usize = 16 + 14 + 20;
const FLAGS: usize = PORTS + 13;

fn port(packet: &[u8], at: usize) -> u16 {
    u16::from_be_bytes([packet[at], packet[at + 1]])
}

#[test]
fn a_broker_port_may_later_be_a_client_port() {
    let (head, packets) = packets(&sample("full_same_as_snaplen.pcap"));
    let first = packets.first().unwrap();
    assert_eq!(first[FLAGS], 2, "the first packet is a SYN");
    let (client, broker) = (port(first, PORTS), port(first, PORTS + 2));
    let of_client =
        |packet: &&Vec<u8>| port(packet, PORTS) == client || port(packet, PORTS + 2) == client;
    let before = collect_messages(&index(vec![file(&head, &packets)]));
    let single = collect_messages(&index(vec![file(&head, packets.iter().filter(of_client))]));
    assert!(single.exchanges > 1);
    // Repeat the connection an hour later, from the broker's former port to a new one.
    let later = packets.iter().filter(of_client).map(|packet| {
        let mut packet = packet.clone();
        let seconds = u32::from_le_bytes(packet[..4].try_into().unwrap()) + 3600;
        packet[..4].copy_from_slice(&seconds.to_le_bytes());
        for at in [PORTS, PORTS + 2] {
            let new = if port(&packet, at) == client { broker } else { 5555 };
            packet[at..at + 2].copy_from_slice(&new.to_be_bytes());
        }
        packet
    });
    let later: Vec<_> = later.collect();
    let both = collect_messages(&index(vec![file(&head, packets.iter().chain(&later))]));
    assert_eq!(both.exchanges, before.exchanges + single.exchanges);
    assert_eq!(both.orphans, 0);
    let n_from_reused_port = both.messages.keys().filter(|key| key.0 == broker).count();
    assert_eq!(n_from_reused_port, single.messages.len());
}
