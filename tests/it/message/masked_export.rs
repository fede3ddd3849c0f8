//! A pcap export masks secrets in place, and is private.

use std::{
    fs::{self, Permissions},
    os::unix::fs::PermissionsExt,
};

use etherparse::{
    EtherType, Ethernet2Header, IpFragOffset, IpNumber, Ipv4Header, PacketBuilder, TcpHeader,
};
use kafscope::internals::{
    encode::{body, request_frame, response_frame},
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::{Batch, CODECS},
    capture_builder::{SegmentKind, Traffic, lines, values},
    planted_secrets::{MARKER, connected, export, leaks},
    program::kafscope,
    random::Random,
    recording::warnings,
    sound_answers::acknowledgement,
    sweep::{self, property},
    tui_shop::hex,
};

const PCAP_HEADER_LEN: usize = 24;
const PROXY_HEADER: &[u8] = b"PROXY TCP4 192.0.2.7 10.0.1.1 50000 9092\r\n";

/// How the segments of a connection reach the capture.
#[derive(Clone, Copy, Debug)]
enum Route {
    Plain,
    /// Also with the client's address translated, as on a node of a cluster.
    Nat,
    Fragmented,
    Vxlan,
    /// With the Ethernet FCS.
    Tap,
}

/// A capture of one connection, whose segments are cut and repeated at random.
struct Wire {
    route: Route,
    random: Random,
    /// The first sequence number and the bytes so far, of the client and the server.
    streams: [(u32, Vec<u8>); 2],
    n_packets: u16,
    records: Vec<u8>,
}

impl Wire {
    fn new(route: Route, seed: u64) -> Wire {
        let mut random = Random(seed);
        // The sequence numbers of the client wrap around.
        let streams = [(u32::MAX - random.below(400) as u32, Vec::new()), (5_000, Vec::new())];
        let mut wire = Wire { route, random, streams, n_packets: 1, records: Vec::new() };
        wire.segment(0, None);
        wire.segment(1, None);
        wire
    }

    fn send(&mut self, side: usize, bytes: &[u8]) {
        let mut at = self.streams[side].1.len();
        self.streams[side].1.extend(bytes);
        let len = self.streams[side].1.len();
        while at < len {
            let end = len.min(at + 1 + self.random.below(120));
            self.segment(side, Some(at..end));
            if self.random.below(3) == 0 {
                let start = at.saturating_sub(self.random.below(40));
                self.segment(side, Some(start..end));
            }
            at = end;
        }
    }

    /// Sends a part of a stream, or its SYN.
    fn segment(&mut self, side: usize, part: Option<std::ops::Range<usize>>) {
        let ((first, stream), (peer_first, peer)) = (&self.streams[side], &self.streams[1 - side]);
        let seq = part.as_ref().map_or(first - 1, |part| first.wrapping_add(part.start as u32));
        let mut ports = [40_001, 9092];
        ports.rotate_left(side);
        let mut tcp = TcpHeader::new(ports[0], ports[1], seq, 65_535);
        (tcp.syn, tcp.ack) = (part.is_none(), part.is_some() || side == 1);
        tcp.acknowledgment_number = peer_first.wrapping_add(peer.len() as u32);
        let payload = stream[part.unwrap_or_default()].to_vec();
        self.n_packets += 1;
        let mut clients = vec![[10, 0, 0, 1]];
        if matches!(self.route, Route::Nat) {
            clients.push([172, 16, 0, 1]);
            clients.rotate_left(side);
        }
        for (hops, client) in (0..).zip(clients) {
            let mut hosts = [client, [10, 0, 1, 1]];
            hosts.rotate_left(side);
            let mut ip = Ipv4Header::new(0, 64 - hops, IpNumber::TCP, hosts[0], hosts[1]).unwrap();
            ip.identification = self.n_packets;
            tcp.checksum = tcp.calc_checksum_ipv4(&ip, &payload).unwrap();
            self.datagram(ip, &[&tcp.to_bytes(), &payload[..]].concat());
        }
    }

    fn datagram(&mut self, mut ip: Ipv4Header, content: &[u8]) {
        let size = if matches!(self.route, Route::Fragmented) { 32 } else { content.len() };
        let mut fragments = Vec::from_iter(content.chunks(size).enumerate());
        if self.random.below(2) == 0 {
            fragments.reverse();
        }
        for (nth, fragment) in fragments {
            ip.dont_fragment = false;
            ip.more_fragments = (nth + 1) * size < content.len();
            ip.fragment_offset = IpFragOffset::try_new((nth * size / 8) as u16).unwrap();
            ip.set_payload_len(fragment.len()).unwrap();
            let link = Ethernet2Header {
                source: [2; 6],
                destination: [4; 6],
                ether_type: EtherType::IPV4,
            };
            let mut frame = link.to_bytes().to_vec();
            ip.write(&mut frame).unwrap();
            frame.extend(fragment);
            self.frame(frame);
        }
    }

    fn frame(&mut self, mut frame: Vec<u8>) {
        match self.route {
            Route::Vxlan => {
                let inner = [&[8, 0, 0, 0, 0, 0, 1, 0], &frame[..]].concat();
                let outer = PacketBuilder::ethernet2([6; 6], [8; 6]);
                frame.clear();
                let udp = outer.ipv4([10, 9, 0, 1], [10, 9, 0, 2], 64).udp(50_000, 4789);
                udp.write(&mut frame, &inner).unwrap();
            }
            Route::Tap => {
                let mut crc = flate2::Crc::new();
                crc.update(&frame);
                frame.extend(crc.sum().to_le_bytes());
            }
            Route::Plain | Route::Nat | Route::Fragmented => {}
        }
        let len = frame.len() as u32;
        for word in [1_793_016_000, u32::from(self.n_packets) * 100, len, len] {
            self.records.extend(word.to_le_bytes());
        }
        self.records.extend(frame);
    }

    fn file(&self) -> Vec<u8> {
        [&Traffic::new().file()[..], &self.records].concat()
    }
}

/// The request and the response of an exchange.
fn frames(id: i32, (api, version): (&str, i16), request: &Json, response: &Json) -> [Vec<u8>; 2] {
    let (catalogue, api) = (Catalogue::current(), ApiKey::parse(api).unwrap());
    let values = |side, json| body(catalogue.api_plan(api, side, version).unwrap(), json).unwrap();
    let (request, response) =
        (values(Direction::Request, request), values(Direction::Response, response));
    [
        request_frame(catalogue, api, version, id, Some("worker"), &request),
        response_frame(catalogue, api, version, id, &response),
    ]
}

fn connect_batch(secret: &str) -> Batch {
    let config = json!({"properties": {"name": "cdc", "database.password": secret}}).to_string();
    Batch::new(0, 0).record(0, Some(b"connector-cdc"), Some(config.as_bytes()), &[])
}

fn produce(batch: &Batch) -> Json {
    let partitions = json!([{"Records": hex(&batch.bytes())}]);
    json!({"Acks": 1, "TopicData": [{"Name": "configs", "PartitionData": partitions}]})
}

/// A login, and then a Connect config and an ordinary record that may share a packet.
fn session(route: Route, seed: u64, secret: &str) -> Vec<u8> {
    let (none, plain) = (json!({}), json!({"Mechanism": "PLAIN"}));
    let token = json!({"AuthBytes": hex(format!("\0alice\0{secret}").as_bytes())});
    let order = Batch::new(0, 0).record(0, Some(b"order-17"), Some(b"paid"), &[]);
    let mut wire = Wire::new(route, seed);
    if seed.is_multiple_of(2) {
        wire.send(0, PROXY_HEADER);
    }
    let rounds = [
        vec![frames(1, ("ApiVersions", 0), &none, &none)],
        vec![frames(2, ("SaslHandshake", 1), &plain, &json!({"Mechanisms": ["PLAIN"]}))],
        vec![frames(3, ("SaslAuthenticate", 1), &token, &none)],
        vec![
            frames(4, ("Produce", 7), &produce(&connect_batch(secret)), &none),
            frames(5, ("Produce", 7), &produce(&order), &none),
        ],
    ];
    for exchanges in rounds {
        for side in [0, 1] {
            wire.send(side, &Vec::from_iter(exchanges.iter().flat_map(|it| it[side].clone())));
        }
    }
    wire.file()
}

#[test]
#[ignore = "slow"]
fn the_export_is_the_capture_of_a_client_whose_secrets_are_asterisks() {
    let routes = [Route::Plain, Route::Nat, Route::Fragmented, Route::Vxlan, Route::Tap];
    for (seed, route) in (1..=sweep::size(10, 200)).zip(routes.into_iter().cycle()) {
        let capture = session(route, seed, MARKER);
        let expected = session(route, seed, &"*".repeat(MARKER.len()));
        let (masked, notes) = export(&capture, "pcap", &[]);
        assert!(masked[PCAP_HEADER_LEN..] == expected[PCAP_HEADER_LEN..], "{route:?} {seed}");
        assert!(notes.contains("bytes (secrets"), "{notes}");
        let (shown, _) = export(&capture, "pcap", &["--show-secrets"]);
        assert!(shown[PCAP_HEADER_LEN..] == capture[PCAP_HEADER_LEN..], "{route:?} {seed}");
        // Its first packet may have the end of the Connect config.
        let (excerpt, _) = export(&capture, "pcap", &["5"]);
        assert!(!leaks(&excerpt), "{route:?} {seed}");
    }
}

#[test]
fn a_compressed_batch_with_a_secret_is_masked_and_others_are_not() {
    let order = || Batch::new(0, 0).record(0, Some(b"order-17"), Some(b"paid"), &[]);
    for codec in CODECS {
        let mut traffic = connected();
        for (offset, batch) in [(0, connect_batch(MARKER)), (10, order())] {
            let request = produce(&batch.compressed(codec));
            traffic.exchange(
                1,
                "worker",
                ("Produce", 7),
                &request,
                &acknowledgement(&request, offset),
            );
        }
        let (masked, notes) = export(&traffic.file(), "pcap", &[]);
        assert!(notes.contains("masked all records of 1 compressed batch"), "{notes}");
        let records = kafscope(&["records", "--raw", "--show-secrets", "-"], &masked);
        assert_eq!(records.stdout, "paid\n", "{codec:?}");
        let findings = lines(&kafscope(&["check", "--json", "-"], &masked));
        assert_eq!(values(&findings, "finding", "kind"), ["masked"], "{codec:?}");
    }
}

fn exchanges_that_share_a_packet_with_a_selected_one_are_masked(n_rounds: u64) {
    let mut random = Random(5);
    for seed in 0..n_rounds {
        let mut wire = Wire::new(Route::Plain, seed);
        let selected = random.below(4);
        let exchanges = Vec::from_iter((0..4).map(|n| {
            let value = if n == selected { "chosen" } else { MARKER };
            let batch = Batch::new(0, 0).record(0, None, Some(value.as_bytes()), &[]);
            frames(n as i32, ("Produce", 7), &produce(&batch), &json!({}))
        }));
        for side in [0, 1] {
            wire.send(side, &Vec::from_iter(exchanges.iter().flat_map(|it| it[side].clone())));
        }
        let (excerpt, _) = export(&wire.file(), "pcap", &[&(selected + 1).to_string()]);
        assert!(!leaks(&excerpt), "{seed}");
        let records = kafscope(&["records", "--raw", "-"], &excerpt);
        assert_eq!(records.stdout, "chosen\n", "{seed}: {}", records.stderr);
        let kinds = Vec::from_iter(warnings(&excerpt).into_iter().map(|(kind, _)| kind));
        assert!(!kinds.contains(&json!("malformed")), "{seed}: {kinds:?}");
    }
}

property!(exchanges_that_share_a_packet_with_a_selected_one_are_masked, quick: 1, slow: sweep::size(10, 200));

#[test]
fn payload_that_is_not_listed_is_masked() {
    let mut traffic = connected();
    traffic.lose(1, Direction::Request, 30);
    traffic.send(1, Direction::Request, MARKER.as_bytes());
    let http = format!("GET / HTTP/1.1\r\nAuthorization: Basic {MARKER}\r\n\r\n");
    traffic.send(2, Direction::Request, http.as_bytes());
    let (masked, _) = export(&traffic.file(), "pcap", &[]);
    assert!(!leaks(&masked));
    assert_eq!(masked.len(), traffic.file().len());
    assert_eq!(warnings(&masked), warnings(&traffic.file()));
    assert!(leaks(export(&traffic.file(), "pcap", &["--show-secrets"]).0));
}

#[test]
fn secrets_in_messages_that_usually_have_none_are_masked() {
    let token = format!("n,,\u{1}auth=Bearer {MARKER}\u{1}\u{1}");
    let log = hex(&Batch::new(0, 0).record(0, None, Some(MARKER.as_bytes()), &[]).bytes());
    let topic = json!({"Topic": "__cluster_metadata", "Partitions": [{"Records": log}]});
    for (api, request, response) in [
        (("Heartbeat", 4), json!({"GroupId": token}), json!({})),
        (("Fetch", 11), json!({}), json!({"Responses": [topic]})),
    ] {
        let mut traffic = connected();
        traffic.exchange(1, "app", api, &request, &response);
        assert!(!leaks(traffic.run(&["show", "--filter", "true", "--wide"]).stdout), "{api:?}");
        assert!(!leaks(export(&traffic.file(), "pcap", &[]).0), "{api:?}");
    }
}

#[test]
#[ignore = "slow"]
fn a_message_that_the_snap_length_cuts_does_not_become_malformed() {
    let token = json!({"AuthBytes": hex(format!("\0alice\0{MARKER}").as_bytes())});
    let configs = json!([{"Name": "ssl.key.password", "Value": MARKER}]);
    let change = json!({"Resources": [{"ResourceName": "1", "Configs": configs}]});
    let requests = [
        (("SaslAuthenticate", 1), &token),
        (("SaslAuthenticate", 2), &token),
        (("AlterConfigs", 1), &change),
        (("AlterConfigs", 2), &change),
        (("Produce", 7), &produce(&connect_batch(MARKER))),
    ];
    for n_cut in (1..90).step_by(sweep::step(8)) {
        let mut traffic = connected();
        for (api, request) in requests {
            traffic.n_cut = n_cut.min(frames(0, api, request, &json!({}))[0].len() - 20);
            traffic.exchange(1, "app", api, request, &json!({}));
        }
        let (masked, _) = export(&traffic.file(), "pcap", &[]);
        assert!(!leaks(&masked), "{n_cut}");
        assert_eq!(warnings(&masked), warnings(&traffic.file()), "{n_cut}");
    }
}

#[test]
fn a_cut_client_id_does_not_mask_a_topic_with_the_same_start() {
    let topics = json!({"Topics": [{"Name": "connect-offsets"}]});
    let mut traffic = connected();
    traffic.n_cut = frames(0, ("CreateTopics", 7), &topics, &topics)[0].len() - 16;
    traffic.ask(1, "connect-cluster-shared-admin", ("CreateTopics", 7), &topics);
    let [_, response] = frames(2, ("CreateTopics", 7), &topics, &topics);
    traffic.send(1, Direction::Response, &response[..32]);
    traffic.lose(1, Direction::Response, response.len() as u32 - 32);
    traffic.n_cut = 0;
    traffic.exchange(1, "app", ("ApiVersions", 0), &json!({}), &json!({}));
    let shown = kafscope(&["show", "-", "2", "--response"], export(&traffic.file(), "pcap", &[]).0);
    assert!(shown.stdout.contains("\"connect-offsets\""), "{}", shown.stdout);
}

#[test]
fn one_direction_cannot_be_exported_as_packets() {
    for flag in ["--request", "--response"] {
        let run = connected().run(&["export", "--format", "pcap", flag]);
        assert_eq!((run.status, run.stdout.as_str()), (2, ""));
        assert!(run.stderr.contains(flag), "{}", run.stderr);
    }
}

#[test]
fn an_excerpt_embeds_only_the_keys_of_its_connections() {
    let capture = fs::read("samples/tls.pcapng").unwrap();
    let n_sessions = |flags: &[&str]| {
        let (file, _) = export(&capture, "pcap", flags);
        String::from_utf8_lossy(&file).matches("CLIENT_TRAFFIC_SECRET_0 ").count()
    };
    assert_eq!(n_sessions(&[]), 0);
    assert_eq!(n_sessions(&["1", "--show-secrets"]), 1);
    assert_eq!(n_sessions(&["--show-secrets"]), 2);
}

#[test]
#[ignore = "slow"]
fn plaintext_on_the_ports_of_a_tls_connection_is_masked() {
    let token = json!({"AuthBytes": hex(format!("\0alice\0{MARKER}").as_bytes())});
    let [login, _] = frames(1, ("SaslAuthenticate", 1), &token, &json!({}));
    let mut random = Random(4);
    for round in 0..30 {
        let mut traffic = Traffic::new();
        traffic.exchange(2, "app", ("ApiVersions", 0), &json!({}), &json!({}));
        let mut records = Vec::new();
        for direction in [Direction::Request, Direction::Response].repeat(2) {
            let header =
                if records.is_empty() { [22, 3, 1, 0, 65, 1] } else { [23, 3, 3, 0, 65, 1] };
            let content = (0..64).map(|_| random.below(256) as u8);
            let record = Vec::from_iter(header.into_iter().chain(content));
            traffic.send(1, direction, &record);
            traffic.lose(1, direction, [0, 1_400, 30 << 20][random.below(3)]);
            traffic.wait(1_000);
            records.push(record);
        }
        if let Some(&kind) = [SegmentKind::Fin, SegmentKind::Reset].get(round % 3) {
            traffic.close(1, Direction::Request, kind);
        }
        // The next connection has other sequence numbers, and its handshake is not captured.
        traffic.wait(1_000 << random.below(18));
        for direction in [Direction::Request, Direction::Response] {
            traffic.lose(1, direction, (100 + random.below(3_800) as u32) << 20);
        }
        for _ in 0..=random.below(3) {
            traffic.send(1, Direction::Request, &login);
            traffic.wait(1_000);
        }
        let (masked, _) = export(&traffic.file(), "pcap", &[]);
        assert!(!leaks(&masked), "{round}");
        let is_kept = |record: &Vec<u8>| masked.windows(record.len()).any(|it| it == record);
        assert!(records.iter().all(is_kept), "{round}");
    }
}

#[test]
#[ignore = "slow"]
fn files_that_may_have_secrets_are_private_also_when_they_replace_one() {
    let directory = tempfile::tempdir().unwrap();
    for (command, name, mode) in [
        ("export --force -o", "a.pcap", 0o600),
        ("export --force --show-secrets -o", "b.pcap", 0o600),
        ("export --show-secrets -o", "c.json", 0o600),
        ("records --show-secrets --parquet", "d.parquet", 0o600),
        ("export --force --redact -o", "e.pcap", 0o664),
        ("export -o", "f.json", 0o664),
        ("records --parquet", "g.parquet", 0o664),
    ] {
        let path = directory.path().join(name);
        let mut args = Vec::from_iter(command.split(' '));
        args.extend([path.to_str().unwrap(), "-"]);
        let mode_after_run = || {
            let run = kafscope(&args, session(Route::Plain, 1, MARKER));
            assert_eq!(run.status, 0, "{}", run.stderr);
            path.metadata().unwrap().permissions().mode() & 0o777
        };
        let new_mode = mode_after_run();
        assert!(mode != 0o600 || new_mode == mode, "{command}");
        fs::set_permissions(&path, Permissions::from_mode(0o664)).unwrap();
        assert_eq!(mode_after_run(), mode, "{command}");
    }
}
