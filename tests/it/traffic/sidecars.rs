//! Captures beside a sidecar and around NAT. The recording has 12 exchanges on each leg of a relay.

use serde_json::Value;

use crate::support::{
    network_scene::{CLIENT, METADATA, Network, SERVER, Socket, metadata},
    program::kafscope,
    random::Random,
};

/// Header offsets in a packet record.
const IP: usize = 16 + 14;
const TCP: usize = IP + 20;
const RELAY_PORT: u16 = 58785;

fn recording() -> Vec<u8> {
    zstd::decode_all(&include_bytes!("../../data/captures/sidecar_redirect.pcap.zst")[..]).unwrap()
}

/// The packet records of the relay's own connection, or of the redirected one.
fn leg(is_upstream: bool) -> Vec<Vec<u8>> {
    let (mut rest, mut records) = (recording().split_off(24), Vec::<Vec<u8>>::new());
    while !rest.is_empty() {
        let len = 16 + u32::from_le_bytes(rest[8..12].try_into().unwrap()) as usize;
        records.push(rest.drain(..len).collect());
    }
    records.retain(|it| (port(it, 0) == RELAY_PORT || port(it, 2) == RELAY_PORT) == is_upstream);
    records
}

fn port(record: &[u8], at: usize) -> u16 {
    u16::from_be_bytes([record[TCP + at], record[TCP + at + 1]])
}

fn pcap(records: &[Vec<u8>]) -> Vec<u8> {
    [&recording()[..24], &records.concat()].concat()
}

fn list(capture: Vec<u8>) -> Vec<Value> {
    let run = kafscope(&["list", "-", "--json"], capture);
    run.stdout.lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

fn assert_one_connection(exchanges: &[Value]) {
    for exchange in exchanges {
        assert_eq!(exchange["connection"], 1, "{exchange}");
        assert_eq!(exchange["server"], "10.0.0.11:9092", "{exchange}");
    }
    assert_eq!(exchanges.last().unwrap()["status"], "answered");
}

#[test]
#[ignore = "slow"]
fn redirected_directions_are_joined_wherever_the_capture_starts() {
    let records = leg(false);
    assert_eq!(list(pcap(&records)).len(), 12);
    for skip in 0..12 {
        assert_one_connection(&list(pcap(&records[skip..])));
    }
}

#[test]
fn the_server_is_renamed_when_it_answers_many_packets_later() {
    let mut records = leg(false);
    records.splice(..0, vec![records[0].clone(); 3000]);
    assert_one_connection(&list(pcap(&records)));
}

#[test]
fn directions_that_do_not_acknowledge_each_other_stay_apart() {
    let mut records = leg(false);
    records.iter_mut().filter(|it| port(it, 0) == 9092).for_each(|it| it[TCP + 8] ^= 0x40);
    assert_eq!(list(pcap(&records)).len(), 24);
}

/// Each packet before and after the addresses of client and server are changed by `masks`.
fn translated(masks: [u8; 2], n_hops: u8) -> Vec<u8> {
    let forward = |outside: Vec<u8>| {
        let is_response = port(&outside, 0) == 9092;
        let mut inside = outside.clone();
        inside[IP + 12] ^= masks[usize::from(is_response)];
        inside[IP + 16] ^= masks[usize::from(!is_response)];
        let mut both = if is_response { [inside, outside] } else { [outside, inside] };
        both[1][IP + 8] -= n_hops;
        both
    };
    pcap(&Vec::from_iter(leg(true).into_iter().flat_map(forward)))
}

#[test]
fn a_connection_counts_once_on_both_sides_of_nat() {
    for (masks, n_hops) in [([0, 64], 0), ([0, 64], 1), ([64, 0], 1), ([64, 64], 1)] {
        let exchanges = list(translated(masks, n_hops));
        assert_eq!(exchanges.len(), 12, "{masks:?}");
        assert_one_connection(&exchanges);
    }
}

/// One connection at each point of a chain of address translations, starting at the client.
struct Chain {
    points: Vec<Socket>,
    /// The points at which the packets of client and server are captured, as bits.
    captured: [usize; 2],
}

impl Chain {
    fn new(net: &mut Network, random: &mut Random, steps: &[usize], captured: [usize; 2]) -> Chain {
        let mut socket = net.socket(1, 9092);
        socket.next = [(); 2].map(|()| (1 << 20) + random.below(4_000_000_000) as u32);
        let mut points = vec![socket];
        for (hop, step) in (1..).zip(steps) {
            let [client, server] = &mut socket.ends;
            let new_port = client.1 + 1_000;
            match step {
                // SNAT, without and with a new port.
                0 => client.0[1] = hop,
                1 => *client = ([10, hop, 0, 1], new_port),
                // DNAT.
                2 => *server = ([10, hop, 1, 1], 9092 + u16::from(hop)),
                // REDIRECT, without and with a new source port.
                3 => *server = ([127, 0, 0, 1], 15_000 + u16::from(hop)),
                _ => (client.1, *server) = (new_port, ([127, 0, 0, 1], 15_000 + u16::from(hop))),
            }
            points.push(socket);
        }
        Chain { points, captured }
    }

    fn send(&mut self, net: &mut Network, from: usize, flags: &str, payload: &[u8]) {
        let n_points = self.points.len();
        for nth in 0..n_points {
            let at = if from == CLIENT { nth } else { n_points - 1 - nth };
            let mut elsewhere = Network::new();
            let net = if self.captured[from] >> at & 1 == 1 { &mut *net } else { &mut elsewhere };
            net.wait(1);
            net.mac = 2 * at as u8;
            net.packet(&mut self.points[at], from, flags, payload);
        }
    }

    fn exchange(&mut self, net: &mut Network) {
        let [request, response] = net.frames(METADATA, &metadata(&[1], 1));
        self.send(net, CLIENT, ".", &request);
        self.send(net, SERVER, ".", &[]);
        self.send(net, SERVER, ".", &response);
    }
}

#[test]
#[ignore = "slow"]
fn a_connection_is_listed_once_whatever_is_translated_and_captured() {
    let mut random = Random(78);
    for nth in 0..30 {
        let steps = Vec::from_iter((0..=nth % 3).map(|_| random.below(5)));
        let subsets = 1..1 << (steps.len() + 1);
        let (mut net, mut n_connections) = (Network::new(), 0);
        for of_client in subsets.clone() {
            for of_server in subsets.clone() {
                let mut chain = Chain::new(&mut net, &mut random, &steps, [of_client, of_server]);
                if random.below(2) == 0 {
                    chain.send(&mut net, CLIENT, "S", &[]);
                    chain.send(&mut net, SERVER, "S.", &[]);
                    chain.send(&mut net, CLIENT, ".", &[]);
                }
                chain.exchange(&mut net);
                chain.exchange(&mut net);
                n_connections += 1;
            }
        }
        let exchanges = list(net.file);
        assert_eq!(exchanges.len(), 2 * n_connections, "{steps:?}");
        for (idx, exchange) in exchanges.iter().enumerate() {
            assert_eq!(exchange["status"], "answered", "{steps:?} {exchange}");
            assert_eq!(exchange["connection"], idx / 2 + 1, "{steps:?} {exchange}");
        }
    }
}

#[test]
fn a_burst_of_connections_behind_nat_is_listed_once() {
    let (mut net, mut random) = (Network::new(), Random(84));
    let mut chains =
        Vec::from_iter((0..500).map(|_| Chain::new(&mut net, &mut random, &[1], [3, 3])));
    let [request, response] = net.frames(METADATA, &metadata(&[1], 1));
    for (from, flags, payload) in [
        (CLIENT, "S", &[][..]),
        (SERVER, "S.", &[]),
        (CLIENT, ".", &request),
        (SERVER, ".", &response),
    ] {
        // All packets pass one point before any reaches the other.
        for (at, ttl) in [(from, 64), (1 - from, 63)] {
            net.ttl = ttl;
            chains.iter_mut().for_each(|it| net.packet(&mut it.points[at], from, flags, payload));
        }
    }
    assert_eq!(list(net.file).len(), chains.len());
}

#[test]
fn a_copy_that_is_answered_differently_is_another_connection() {
    for answers in [&[0, 1][..], &[1, 0], &[]] {
        let mut net = Network::new();
        let mut chain = Chain::new(&mut net, &mut Random(1), &[1], [0b11, 0b01]);
        if !answers.is_empty() {
            chain.send(&mut net, CLIENT, "S", &[]);
        }
        for &at in answers {
            let mut socket = chain.points[at];
            socket.next[SERVER] = socket.next[SERVER].wrapping_sub(1) ^ (at as u32) << 30;
            net.packet(&mut socket, SERVER, "S.", &[]);
        }
        for _ in 0..5 {
            chain.exchange(&mut net);
            for from in [SERVER, CLIENT] {
                net.packet(&mut chain.points[1], from, "R", &[]);
            }
            net.wait(3_000);
        }
        let answered = list(net.file).into_iter().filter(|it| it["status"] == "answered");
        assert_eq!(answered.count(), 5, "{answers:?}");
    }
}

#[test]
fn identical_clients_are_neither_translated_nor_relayed() {
    let report = kafscope(&["check", "-"], translated([64, 0], 0)).stdout;
    assert!(report.contains("24 exchanges") && !report.contains("[capture]"), "{report}");
}

#[test]
fn both_legs_are_kept_and_the_suggested_filter_selects_one() {
    let report = kafscope(&["check", "-"], recording()).stdout;
    assert!(report.contains("24 exchanges on 2 connections"), "{report}");
    assert!(report.contains("wrote 11 records") && !report.contains("repeat"), "{report}");
    let note = report.lines().find(|line| line.contains("captured twice")).unwrap();
    let filter = note.split('\'').nth(1).unwrap();
    assert!(kafscope(&["stats", "-"], recording()).stderr.contains(filter));
    for filter in [filter, "connection == 2"] {
        let report = kafscope(&["check", "-", "--filter", filter], recording()).stdout;
        assert!(report.contains("wrote 11 records") && !report.contains("twice"), "{report}");
    }
}

#[test]
fn each_command_says_once_that_both_legs_are_listed() {
    for command in [&["list", "-"][..], &["records", "-"], &["export", "-", "--format", "csv"]] {
        let run = kafscope(command, recording());
        assert_eq!(run.stderr.matches("captured twice").count(), 1, "{}", run.stderr);
        assert!(!run.stdout.contains("retry"), "{}", run.stdout);
        let note = run.stderr.lines().find(|line| line.contains("captured twice")).unwrap();
        let filter = ["--filter", note.split('\'').nth(1).unwrap()];
        let one_leg = kafscope(&[command, &filter].concat(), recording());
        assert!(one_leg.status == 0 && !one_leg.stderr.contains("twice"), "{}", one_leg.stderr);
    }
}
