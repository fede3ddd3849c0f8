//! Connections that only resemble each other keep all their exchanges.

use std::{fs, time::Duration};

use serde_json::json;

use crate::support::{
    capture_builder::lines,
    network_scene::{CLIENT, Network, SERVER},
    planted_secrets::export,
    program::kafscope,
    random::Random,
    recording::{Recording, recordings},
    sweep,
};

/// The initial sequence numbers of the first connection in every capture that 0.7.0 made up.
const RELEASED_SEQS: [u32; 2] = [0x9e37_79b9, 0x61c8_8646];

/// The number of answered exchanges in captures that are opened together.
fn n_answered(captures: &[&[u8]]) -> usize {
    let dir = tempfile::tempdir().unwrap();
    for (idx, capture) in captures.iter().enumerate() {
        fs::write(dir.path().join(format!("{idx}.pcap")), capture).unwrap();
    }
    let run =
        kafscope(&["list", "--json", "--columns", "status", dir.path().to_str().unwrap()], "");
    lines(&run).iter().filter(|exchange| exchange["status"] == "answered").count()
}

#[test]
#[ignore = "slow"]
fn any_two_recordings_that_overlap_in_time_keep_their_exchanges() {
    let (names, mut random) = (recordings(), Random(84));
    for _ in 0..sweep::size(8, 100) {
        let [one, other] = [(); 2].map(|()| &names[random.below(names.len())]);
        let both = [Recording::read(one), Recording::read(other).with_other_addresses()];
        let start = both.iter().map(|it| it.packets[0].time).max().unwrap();
        let [first, second] = both.map(|recording| {
            let delay = start - recording.packets[0].time;
            recording.delayed(delay + Duration::from_millis(random.below(50) as u64)).to_pcap()
        });
        let n_apart = n_answered(&[&first]) + n_answered(&[&second]);
        assert_eq!(n_answered(&[&first, &second]), n_apart, "{one} and {other}");
    }
}

/// A generated client, which makes three requests from the time `start` in milliseconds.
#[derive(Clone, Copy, Debug)]
struct Client {
    host: u8,
    broker: u8,
    seqs: [u32; 2],
    ttl: u8,
    mac: u8,
    start: u64,
    /// The milliseconds before each request.
    pause: u64,
    has_handshake: bool,
}

impl Client {
    fn capture(&self, name: &str) -> Vec<u8> {
        let mut net = Network::new();
        (net.mac, net.ttl) = (self.mac, self.ttl);
        net.wait(self.start);
        let mut socket = net.socket(self.broker, 9092);
        (socket.ends[CLIENT].0[3], socket.next) = (self.host, self.seqs);
        if self.has_handshake {
            net.packet(&mut socket, CLIENT, "S", &[]);
            net.packet(&mut socket, SERVER, "S.", &[]);
        }
        for _ in 0..3 {
            net.wait(self.pause);
            net.call(&mut socket, ("Heartbeat", 0), &json!({"GroupId": name}), &json!({}));
        }
        net.file
    }
}

/// An Ethernet capture as raw IP.
fn without_ethernet(capture: &[u8]) -> Vec<u8> {
    let (header, mut rest) = capture.split_at(24);
    let mut file = [&header[..20], &101_u32.to_le_bytes()].concat();
    while !rest.is_empty() {
        let len = u32::from_le_bytes(rest[8..12].try_into().unwrap());
        let (record, later) = rest.split_at(16 + len as usize);
        let ip_len = (len - 14).to_le_bytes();
        file.extend([&record[..8], &ip_len, &ip_len, &record[30..]].concat());
        rest = later;
    }
    file
}

#[test]
#[ignore = "slow"]
fn generated_connections_with_equal_sequence_numbers_stay_apart() {
    let mut random = Random(85);
    for nth in 0..sweep::size(40, 400) {
        let seqs = [[0, 0], [1000, 5000], [3_000_000, 7_000_000], RELEASED_SEQS][nth % 4];
        let has_handshake = random.below(3) > 0;
        let one = Client {
            host: 1,
            broker: 1,
            seqs,
            ttl: 128,
            mac: 2,
            start: 0,
            pause: 200,
            has_handshake,
        };
        let (host, broker) = [(2, 1), (2, 2), (1, 2)][random.below(3)];
        let other = Client {
            host,
            broker,
            ttl: [128, 64][random.below(2)],
            mac: [2, 6][random.below(2)],
            start: [1, 50, 550][random.below(3)],
            pause: [20, 210][random.below(2)],
            ..one
        };
        let mut captures = [one.capture("shipping"), other.capture("billing")];
        if random.below(2) == 0 {
            captures = captures.map(|capture| without_ethernet(&capture));
        }
        assert_eq!(n_answered(&[&captures[0], &captures[1]]), 6, "{one:?} {other:?}");
    }
}

#[test]
fn exports_of_different_dumps_have_different_sequence_numbers() {
    let first_seq = |group: &str| {
        let [request, _] =
            Network::new().encode(("Heartbeat", 0), &json!({"GroupId": group}), &json!({}));
        let escaped = String::from_iter(request.iter().map(|byte| format!("\\x{byte:02x}")));
        let trace = format!("write(3, \"{escaped}\", {0}) = {0}\n", request.len());
        let (capture, _) = export(trace.as_bytes(), "pcap", &[]);
        capture[24 + 16 + 20 + 4..][..4].to_vec()
    };
    assert_eq!(first_seq("billing"), first_seq("billing"));
    assert_ne!(first_seq("billing"), first_seq("shipping"));
}
