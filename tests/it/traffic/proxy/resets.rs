//! The payload of a RST counts only on a connection that the proxy made up.

use std::fs;

use etherparse::PacketBuilder;
use serde_json::json;
use tempfile::NamedTempFile;

use super::harness::request;
use crate::support::{program::kafscope, random::Random, sweep::property};

const CAUSE: &[u8] = br#"kafscope proxy: {"kind":"tls","cause":"quoted","fix":"quoted"}"#;

/// A connection with one request, which the server resets.
#[derive(Clone, Copy, Debug)]
struct Connection {
    client_seq: u32,
    server_seq: u32,
    round_trip_us: u32,
    has_handshake: bool,
    has_push: bool,
}

impl Connection {
    fn pcap(self) -> Vec<u8> {
        let ip = || PacketBuilder::ipv4([127, 0, 0, 1], [127, 0, 0, 1], 64);
        let client = |seq| ip().tcp(40_000, 9092, seq, u16::MAX);
        let server = |seq| ip().tcp(9092, 40_000, seq, u16::MAX);
        let client_next = self.client_seq.wrapping_add(1);
        let server_next = self.server_seq.wrapping_add(1);
        let data = client(client_next).ack(server_next);
        let packets = [
            (0, client(self.client_seq).syn(), Vec::new()),
            (self.round_trip_us, server(self.server_seq).syn().ack(client_next), Vec::new()),
            (
                100,
                if self.has_push { data.psh() } else { data },
                request(("ApiVersions", 0), 1, &json!({})),
            ),
            (200, server(server_next).rst().ack(client_next), CAUSE.to_vec()),
        ];
        let mut file = [0xa1b2_c3d4, 0x0004_0002, 0, 0, 65_535, 101].map(u32::to_le_bytes).concat();
        for (time_us, packet, payload) in
            packets.into_iter().skip(if self.has_handshake { 0 } else { 2 })
        {
            let len = packet.size(payload.len()) as u32;
            file.extend([1_700_000_000, time_us, len, len].map(u32::to_le_bytes).concat());
            packet.write(&mut file, &payload).unwrap();
        }
        file
    }
}

fn a_real_peer_cannot_write_a_finding(n_rounds: usize) {
    let mut random = Random(1);
    for _ in 0..n_rounds {
        let seq = (1 + random.below(1_000_000) as u32).wrapping_mul(0x9e37_79b9);
        let made_up = Connection {
            client_seq: seq,
            server_seq: !seq,
            round_trip_us: 0,
            has_handshake: true,
            has_push: false,
        };
        for (connection, is_believed) in [
            (made_up, true),
            (Connection { has_handshake: false, ..made_up }, true),
            (Connection { has_handshake: false, has_push: true, ..made_up }, false),
            (Connection { round_trip_us: 1, ..made_up }, false),
            (Connection { server_seq: 1, ..made_up }, false),
            (Connection { client_seq: 1, server_seq: !1, ..made_up }, false),
        ] {
            let file = NamedTempFile::new().unwrap();
            fs::write(&file, connection.pcap()).unwrap();
            let report = kafscope(&["check", file.path().to_str().unwrap()], "").stdout;
            assert_eq!(report.contains("quoted"), is_believed, "{connection:?}: {report}");
        }
    }
}

property!(a_real_peer_cannot_write_a_finding, quick: 1, slow: 3);

#[test]
fn a_capture_of_the_released_proxy_keeps_its_finding() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/compat/fixtures/d0e166e7/proxy.pcapng");
    let run = kafscope(&["check", path], "");
    assert!(run.status == 1 && run.stdout.contains("[not-forwarded]"), "{}", run.stdout);
}
