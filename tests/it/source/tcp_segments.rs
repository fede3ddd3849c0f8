//! The TCP segments of messages and connections.

use etherparse::{PacketBuilder, TcpOptionElement};
use serde_json::{Value as Json, json};

use crate::support::{capture_builder::lines, program::kafscope};

const CLUSTER: &str = "samples/cluster.pcap.zst";

/// ApiVersions v0 with correlation id 1, and its response.
const REQUEST: &[u8] = b"\0\0\0\x0b\0\x12\0\0\0\0\0\x01\0\x01c";
const RESPONSE: &[u8] = b"\0\0\0\x10\0\0\0\x01\0\0\0\0\0\x01\0\x12\0\0\0\x03";

const CLIENT: usize = 0;
const SERVER: usize = 1;

/// A capture of one pair of ports, written segment by segment with relative numbers.
struct Wire {
    packets: Vec<Vec<u8>>,
    micros: u32,
    initial: [u32; 2],
    window: u16,
    n_cut: usize,
}

impl Wire {
    /// The client's sequence numbers wrap around within its first request.
    fn new() -> Wire {
        Wire {
            packets: Vec::new(),
            micros: 0,
            initial: [u32::MAX - 5, 7_000],
            window: 100,
            n_cut: 0,
        }
    }

    fn handshake(&mut self) {
        self.send(CLIENT, "S", 0, 0, b"");
        self.send(SERVER, "SA", 0, 1, b"");
        self.send(CLIENT, "A", 1, 1, b"");
    }

    fn send(&mut self, from: usize, flags: &str, seq: u32, ack: u32, payload: &[u8]) {
        let (hosts, ports, to) = ([[10, 0, 0, 1], [10, 0, 0, 2]], [40_000, 9092], 1 - from);
        let seq = self.initial[from].wrapping_add(seq);
        let ip = PacketBuilder::ethernet2([2; 6], [4; 6]).ipv4(hosts[from], hosts[to], 64);
        let mut tcp = ip.tcp(ports[from], ports[to], seq, self.window);
        for flag in flags.chars() {
            tcp = match flag {
                'S' => tcp.syn().options(&[TcpOptionElement::WindowScale(2)]).unwrap(),
                'A' => tcp.ack(self.initial[to].wrapping_add(ack)),
                'F' => tcp.fin(),
                _ => tcp.rst(),
            };
        }
        let mut frame = Vec::new();
        tcp.write(&mut frame, payload).unwrap();
        let captured = frame.len() - std::mem::take(&mut self.n_cut);
        self.micros += 100;
        let (seconds, micros) = (self.micros / 1_000_000, self.micros % 1_000_000);
        let header = [seconds, micros, captured as u32, frame.len() as u32].map(u32::to_le_bytes);
        self.packets.push([header.as_flattened(), &frame[..captured]].concat());
    }

    fn segments(&self, connection: &str) -> Vec<Json> {
        let args = ["show", "-", "--json", "--connection", connection];
        lines(&kafscope(&args, pcap(&self.packets)))
    }
}

fn pcap(packets: &[Vec<u8>]) -> Vec<u8> {
    let header = [0xa1b2_c3d4, 0x0004_0002, 0, 0, 65_535, 1].map(u32::to_le_bytes);
    [header.as_flattened(), &packets.concat()].concat()
}

fn column(segments: &[Json], name: &str) -> Json {
    segments.iter().map(|it| it[name].clone()).collect()
}

/// The packet number and analysis of each flagged segment.
fn flagged(segments: &[Json]) -> Json {
    let flagged = segments.iter().filter(|it| it["analysis"] != json!([]));
    flagged.map(|it| json!([it["packet"], it["analysis"]])).collect()
}

fn show(args: &[&str]) -> Vec<Json> {
    lines(&kafscope(&[&["show", "--json"], args].concat(), ""))
}

#[test]
fn lists_a_connection_from_its_handshake_to_its_close() {
    let segments = show(&[CLUSTER, "--connection", "11"]);
    assert_eq!(segments.len(), 42);
    assert_eq!(column(&segments[..3], "flags"), json!([["SYN"], ["SYN", "ACK"], ["ACK"]]));
    assert_eq!(segments[41]["packet"], 280);
    assert_eq!(flagged(&segments), json!([[239, ["retransmission"]]]));
    let text = kafscope(&["show", CLUSTER, "--connection", "11"], "").stdout;
    let row = text.lines().find(|line| line.contains("retransmission"));
    assert_eq!(
        Vec::from_iter(row.unwrap().split_whitespace()).join(" "),
        "239 13:07:54.946175 10.2 ms s>c PSH,ACK 1730 428 3 65484 retransmission response 45 010c-010e"
    );
}

#[test]
fn a_response_has_the_segments_from_its_request_to_its_acknowledgment() {
    let message = &show(&[CLUSTER, "45", "--response", "--provenance"])[0];
    assert_eq!(
        column(message["segments"].as_array().unwrap(), "packet"),
        json!([202, 203, 204, 207, 208, 234, 235, 236, 239, 240])
    );
    assert!(show(&[CLUSTER, "45"])[0].get("segments").is_none());
}

#[test]
fn segments_carry_every_byte_that_provenance_attributes_to_their_packet() {
    for path in [CLUSTER, "samples/tls.pcapng", "samples/malformed.pcap", "samples/tcpdump.txt"] {
        let messages = show(&[path, "--filter", "true", "--provenance"]);
        assert!(!messages.is_empty(), "{path}");
        for message in &messages {
            let range = |it: &Json| {
                let start = it["offset"].as_u64().unwrap();
                start..start + it["size"].as_u64().unwrap()
            };
            for origin in message["provenance"].as_array().unwrap() {
                let mut segments = message["segments"].as_array().unwrap().iter();
                let segment = segments.find(|it| it["packet"] == origin["packet"]).unwrap();
                let mut carried = segment["carries"].as_array().unwrap().iter().map(range);
                let own = range(origin);
                assert!(
                    carried.any(|it| it.start <= own.start && own.end <= it.end),
                    "{path}: {origin} {segment}"
                );
            }
        }
    }
}

#[test]
fn classifies_retransmissions_and_reordering() {
    let mut wire = Wire::new();
    wire.handshake();
    wire.send(CLIENT, "A", 9, 1, &REQUEST[8..]);
    wire.send(CLIENT, "A", 1, 1, &REQUEST[..8]);
    wire.send(SERVER, "A", 6, 16, &RESPONSE[5..10]);
    wire.send(CLIENT, "A", 16, 1, b"");
    wire.send(SERVER, "A", 11, 16, &RESPONSE[10..]);
    wire.send(CLIENT, "A", 16, 1, b"");
    wire.send(SERVER, "A", 1, 16, &RESPONSE[..5]);
    wire.micros += 300_000;
    wire.send(SERVER, "A", 11, 16, &RESPONSE[10..]);
    wire.send(CLIENT, "A", 16, 21, b"");
    wire.send(SERVER, "A", 11, 16, &RESPONSE[10..]);
    wire.send(CLIENT, "A", 15, 21, b"\0");
    wire.send(SERVER, "A", 21, 16, b"");
    let segments = wire.segments("1");
    assert_eq!(
        flagged(&segments),
        json!([
            [4, ["previous-segment-not-captured"]],
            [5, ["out-of-order"]],
            [6, ["previous-segment-not-captured"]],
            [7, ["duplicate-ack"]],
            [9, ["duplicate-ack"]],
            [10, ["fast-retransmission"]],
            [11, ["retransmission"]],
            [13, ["spurious-retransmission"]],
            [14, ["keep-alive"]],
        ])
    );
    let duplicates = segments.iter().filter(|it| it["duplicate"] == true);
    assert_eq!(column(&Vec::from_iter(duplicates.cloned()), "packet"), json!([11, 13]));
    let carried = json!([{"exchange": 1, "direction": "request", "offset": 8, "size": 7}]);
    assert_eq!((&segments[3]["seq"], &segments[3]["carries"]), (&json!(9), &carried));
    assert_eq!(segments[13]["carries"], json!([]));
}

#[test]
fn shows_a_full_and_a_zero_window() {
    let mut wire = Wire::new();
    wire.handshake();
    wire.window = 2;
    wire.send(CLIENT, "A", 1, 1, REQUEST);
    wire.send(SERVER, "A", 1, 16, &RESPONSE[..8]);
    wire.window = 0;
    wire.send(CLIENT, "A", 16, 9, b"");
    wire.window = 50;
    wire.send(SERVER, "A", 9, 16, &RESPONSE[8..9]);
    wire.send(CLIENT, "A", 16, 9, b"");
    let segments = wire.segments("1");
    assert_eq!(column(&segments, "window"), json!([100, 100, 400, 8, 8, 0, 200, 200]));
    assert_eq!(
        flagged(&segments),
        json!([
            [5, ["window-full"]],
            [6, ["zero-window"]],
            [7, ["zero-window-probe"]],
            [8, ["window-update"]],
        ])
    );
}

#[test]
fn lists_lost_and_truncated_bytes_in_their_place() {
    let mut wire = Wire::new();
    wire.send(CLIENT, "A", 1, 1, REQUEST);
    wire.send(SERVER, "A", 1, 16, RESPONSE);
    wire.send(CLIENT, "A", 16, 21, REQUEST);
    wire.send(SERVER, "A", 21, 31, &RESPONSE[..10]);
    wire.n_cut = 2;
    wire.send(SERVER, "A", 35, 31, &RESPONSE[14..]);
    wire.send(CLIENT, "A", 31, 41, b"");
    let segments = wire.segments("1");
    assert_eq!(column(&segments, "packet"), json!([1, 2, 3, 4, null, 5, 6]));
    assert_eq!(column(&segments, "missing"), json!([0, 0, 0, 0, 4, 2, 0]));
    assert_eq!(
        flagged(&segments),
        json!([[null, ["lost"]], [5, ["previous-segment-not-captured", "truncated"]]])
    );
    assert_eq!(segments[4]["seq"], 31);
    assert_eq!(segments[4]["carries"][0]["offset"], 10);
    assert_eq!(segments[0]["window_scaled"], false);
}

#[test]
fn separates_connections_on_the_same_ports_even_without_exchanges() {
    let mut wire = Wire::new();
    wire.send(CLIENT, "S", 0, 0, b"");
    wire.micros += 1_000_000;
    wire.send(CLIENT, "S", 0, 0, b"");
    wire.send(SERVER, "RA", 0, 1, b"");
    wire.initial = [900_000_000, 80_000_000];
    wire.handshake();
    let refused = wire.segments("1");
    assert_eq!(column(&refused, "flags"), json!([["SYN"], ["SYN"], ["RST", "ACK"]]));
    assert_eq!(flagged(&refused), json!([[2, ["retransmission"]]]));
    assert_eq!(column(&wire.segments("2"), "packet"), json!([4, 5, 6]));
}

#[test]
fn numbers_the_packets_of_merged_inputs_in_their_own_files() {
    let mut wire = Wire::new();
    wire.handshake();
    wire.send(CLIENT, "A", 1, 1, REQUEST);
    wire.send(SERVER, "A", 1, 16, RESPONSE);
    let dir = tempfile::tempdir().unwrap();
    for (name, parity) in [("a.pcap", 0), ("b.pcap", 1)] {
        let own = Vec::from_iter(wire.packets.iter().skip(parity).step_by(2).cloned());
        std::fs::write(dir.path().join(name), pcap(&own)).unwrap();
    }
    let segments = show(&[dir.path().to_str().unwrap(), "--connection", "1"]);
    assert_eq!(column(&segments, "packet_in_file"), json!([1, 1, 2, 2, 3]));
    assert!(segments[3]["file"].as_str().unwrap().ends_with("b.pcap"));
    assert_eq!(segments[4]["window"], 400);
}

#[test]
fn rejects_a_connection_that_does_not_exist_or_comes_with_exchanges() {
    let run = kafscope(&["show", CLUSTER, "--connection", "999"], "");
    assert_eq!((run.status, run.stdout.as_str()), (1, ""));
    assert!(run.stderr.contains("there is no connection 999"));
    assert_eq!(kafscope(&["show", CLUSTER, "3", "--connection", "1"], "").status, 2);
}
