//! Builds captures of several brokers, with control over TCP.

use etherparse::{PacketBuilder, TcpOptionElement};
use kafscope::internals::{
    encode::{body, request_frame, response_frame},
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::{Value as Json, json};

use crate::support::{capture_builder::lines, program::kafscope, sound_answers::completed};

pub(crate) const CLIENT: usize = 0;

pub(crate) const SERVER: usize = 1;

pub(crate) const METADATA: (&str, i16) = ("Metadata", 9);

/// A capture of one client host and brokers at 10.0.1.N, with control over every packet.
pub(crate) struct Network {
    pub(crate) file: Vec<u8>,
    /// Each byte of the source MAC address, which tells capture points apart.
    pub(crate) mac: u8,
    pub(crate) ttl: u8,
    /// The IPv4 identification.
    pub(crate) ip_id: u16,
    pub(crate) syn_options: Vec<TcpOptionElement>,
    micros: u64,
    n_sockets: u16,
    correlation_id: i32,
}

#[derive(Clone, Copy)]
pub(crate) struct Socket {
    pub(crate) ends: [([u8; 4], u16); 2],
    pub(crate) next: [u32; 2],
    pub(crate) window: u16,
}

impl Network {
    pub(crate) fn new() -> Network {
        let head = [0xa1b2_c3d4_u32, 0x0004_0002, 0, 0, 0x0004_0000, 1];
        Network {
            file: head.iter().flat_map(|word| word.to_le_bytes()).collect(),
            mac: 2,
            ttl: 64,
            ip_id: 0,
            syn_options: Vec::new(),
            micros: 1_793_016_000_000_000,
            n_sockets: 0,
            correlation_id: 0,
        }
    }

    pub(crate) fn wait(&mut self, millis: u64) {
        self.micros += millis * 1_000;
    }

    /// Sends a segment with flags in tcpdump's notation.
    pub(crate) fn packet(&mut self, socket: &mut Socket, from: usize, flags: &str, payload: &[u8]) {
        let (source, destination) = (socket.ends[from], socket.ends[1 - from]);
        let mut tcp = PacketBuilder::ethernet2([self.mac; 6], [4; 6])
            .ipv4(source.0, destination.0, self.ttl)
            .tcp(source.1, destination.1, socket.next[from], socket.window);
        for flag in flags.chars() {
            tcp = match flag {
                'S' => tcp.syn().options(&self.syn_options).unwrap(),
                'F' => tcp.fin(),
                'R' => tcp.rst(),
                _ => tcp.ack(socket.next[1 - from]),
            };
        }
        socket.next[from] += payload.len() as u32 + u32::from(flags.contains(['S', 'F']));
        let mut packet = Vec::new();
        tcp.write(&mut packet, payload).unwrap();
        packet[18..20].copy_from_slice(&self.ip_id.to_be_bytes());
        let len = packet.len() as u64;
        for word in [self.micros / 1_000_000, self.micros % 1_000_000, len, len] {
            self.file.extend((word as u32).to_le_bytes());
        }
        self.file.extend(packet);
    }

    pub(crate) fn socket(&mut self, broker: u8, port: u16) -> Socket {
        self.n_sockets += 1;
        Socket {
            ends: [([10, 0, 0, 1], 40_000 + self.n_sockets), ([10, 0, 1, broker], port)],
            next: [1_000, 5_000],
            window: 65_535,
        }
    }

    pub(crate) fn connect(&mut self, broker: u8, port: u16) -> Socket {
        self.connect_from(1, broker, port)
    }

    /// Opens a connection from the client host 10.0.0.`host`.
    pub(crate) fn connect_from(&mut self, host: u8, broker: u8, port: u16) -> Socket {
        let mut socket = self.socket(broker, port);
        socket.ends[CLIENT].0[3] = host;
        self.packet(&mut socket, CLIENT, "S", &[]);
        self.packet(&mut socket, SERVER, "S.", &[]);
        self.packet(&mut socket, CLIENT, ".", &[]);
        socket
    }

    /// `n` refused attempts, 100 ms apart.
    pub(crate) fn refuse(&mut self, broker: u8, port: u16, n: usize) {
        for _ in 0..n {
            self.wait(100);
            let mut socket = self.socket(broker, port);
            self.packet(&mut socket, CLIENT, "S", &[]);
            self.packet(&mut socket, SERVER, "R.", &[]);
        }
    }

    pub(crate) fn close(&mut self, socket: &mut Socket, first: usize) {
        self.packet(socket, first, "F.", &[]);
        self.packet(socket, 1 - first, "F.", &[]);
    }

    /// A request with default values or for all topics, and its response.
    pub(crate) fn frames(&mut self, api: (&str, i16), response: &Json) -> [Vec<u8>; 2] {
        let request =
            if api.0 == "Metadata" && api.1 > 0 { json!({"Topics": null}) } else { json!({}) };
        self.encode(api, &request, response)
    }

    pub(crate) fn encode(
        &mut self,
        (api, version): (&str, i16),
        request: &Json,
        response: &Json,
    ) -> [Vec<u8>; 2] {
        let (catalogue, api) = (Catalogue::current(), ApiKey::parse(api).unwrap());
        let plan = |direction| catalogue.api_plan(api, direction, version).unwrap();
        let request = body(plan(Direction::Request), request).unwrap();
        let response = body(plan(Direction::Response), &completed(api, response)).unwrap();
        self.correlation_id += 1;
        let id = self.correlation_id;
        [
            request_frame(catalogue, api, version, id, Some("app"), &request),
            response_frame(catalogue, api, version, id, &response),
        ]
    }

    /// Sends a request; returns the response without sending it.
    pub(crate) fn ask(
        &mut self,
        socket: &mut Socket,
        api: (&str, i16),
        response: &Json,
    ) -> Vec<u8> {
        let [request, response] = self.frames(api, response);
        self.packet(socket, CLIENT, ".", &request);
        response
    }

    pub(crate) fn exchange(&mut self, socket: &mut Socket, api: (&str, i16), response: &Json) {
        let response = self.ask(socket, api, response);
        self.packet(socket, SERVER, ".", &response);
    }

    /// An exchange whose request has chosen values.
    pub(crate) fn call(
        &mut self,
        socket: &mut Socket,
        api: (&str, i16),
        request: &Json,
        response: &Json,
    ) {
        let [request, response] = self.encode(api, request, response);
        self.packet(socket, CLIENT, ".", &request);
        self.packet(socket, SERVER, ".", &response);
    }

    /// Opens a connection and fetches Metadata in which broker 2 is the leader.
    pub(crate) fn bootstrap(&mut self, broker: u8, port: u16) -> Socket {
        let mut socket = self.connect(broker, port);
        self.exchange(&mut socket, METADATA, &metadata(&[1, 2], 2));
        socket
    }

    /// The findings that are not notes, and `connection-churn`.
    pub(crate) fn findings(&self) -> Vec<Json> {
        let mut findings = lines(&kafscope(&["check", "--json", "-"], &self.file));
        findings.retain(|line| {
            line["severity"].as_str().is_some_and(|severity| severity != "note")
                || line["kind"] == "connection-churn"
        });
        findings
    }

    #[track_caller]
    pub(crate) fn only(&self, kind: &str) -> Json {
        let mut findings = self.findings();
        assert_eq!(findings.len(), 1, "{findings:#?}");
        assert_eq!(findings[0]["kind"], kind, "{findings:#?}");
        findings.remove(0)
    }

    #[track_caller]
    pub(crate) fn assert_healthy(&self) {
        assert_eq!(self.findings(), [] as [Json; 0]);
    }
}

pub(crate) fn metadata(brokers: &[i32], leader: i32) -> Json {
    let broker = |id| json!({"NodeId": id, "Host": format!("10.0.1.{id}"), "Port": 9092});
    let brokers: Vec<Json> = brokers.iter().map(broker).collect();
    json!({"Brokers": brokers, "Topics": [
        {"Name": "orders", "Partitions": [{"PartitionIndex": 0, "LeaderId": leader}]}]})
}

/// The length of a [`stall`] capture.
pub(crate) const N_SECONDS: usize = 30;

/// A connection to each of `n_brokers` brokers, whose ids begin at 1.
pub(crate) fn cluster(n_brokers: usize) -> (Network, Vec<Socket>) {
    let mut net = Network::new();
    let brokers = (1..=n_brokers).map(|id| net.connect(id as u8, 9092));
    let mut sockets: Vec<_> = brokers.collect();
    let ids: Vec<_> = (1..=n_brokers as i32).collect();
    net.exchange(&mut sockets[0], METADATA, &metadata(&ids, 1));
    (net, sockets)
}

/// Each broker gets a request every second. That to `stalled` at second `start` is answered after
/// `length` seconds, or never if the capture ends first.
pub(crate) fn stall(n_brokers: usize, stalled: usize, start: usize, length: usize) -> Network {
    let (mut net, mut sockets) = cluster(n_brokers);
    let mut held = Vec::new();
    for second in 0..=N_SECONDS {
        for (id, socket) in (1..).zip(&mut sockets) {
            if id == stalled && second == start {
                held = net.ask(socket, ("ApiVersions", 0), &json!({}));
                net.packet(socket, SERVER, ".", &[]);
            } else if id == stalled && second == start + length {
                net.packet(socket, SERVER, ".", &held);
            } else if id != stalled || !(start..start + length).contains(&second) {
                net.exchange(socket, ("ApiVersions", 0), &json!({}));
            }
        }
        net.wait(1_000);
    }
    net
}

/// A TLS record with `len` encrypted bytes. One of 19 bytes is an alert.
pub(crate) fn tls_record(len: u16) -> Vec<u8> {
    [&[23, 3, 3][..], &len.to_be_bytes(), &vec![7; len.into()]].concat()
}

/// The ClientHello or ServerHello of TLS 1.3.
pub(crate) fn tls_hello(from: usize) -> Vec<u8> {
    let (kind, choices): (u8, &[u8]) = match from {
        CLIENT => (1, &[0, 2, 0x13, 1, 1, 0, 0, 0]),
        _ => (2, &[0x13, 1, 0, 0, 6, 0, 43, 0, 2, 3, 4]),
    };
    let body = [&[3, 3][..], &[7; 32], &[0], choices].concat();
    let len = body.len() as u8;
    [&[22, 3, 3, 0, len + 4, kind, 0, 0, len][..], &body].concat()
}

/// The packets of a TLS 1.3 handshake, and of `n_requests` answered requests.
pub(crate) fn tls_session(n_requests: usize) -> Vec<(usize, Vec<u8>)> {
    let mut packets = vec![(CLIENT, tls_hello(CLIENT)), (SERVER, tls_hello(SERVER))];
    packets.extend([(SERVER, tls_record(1_197)), (CLIENT, tls_record(69))]);
    for _ in 0..n_requests {
        packets.extend([(CLIENT, tls_record(59)), (SERVER, tls_record(96))]);
    }
    packets
}
