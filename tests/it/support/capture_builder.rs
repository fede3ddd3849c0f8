//! Builds synthetic captures of traffic between several clients and a broker.

use std::collections::{HashMap, hash_map::Entry};

use etherparse::PacketBuilder;
use kafscope::internals::{
    encode::{body, request_frame, response_frame},
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::Value as Json;

use crate::support::{
    program::{Run, kafscope},
    sound_answers::completed,
};

/// A capture of connections to one server, each from its own client address.
pub(crate) struct Traffic {
    file: Vec<u8>,
    /// Timestamp of the next packet, in microseconds since 1970.
    pub(crate) now: u64,
    /// The next sequence numbers of client and server, by connection.
    next: HashMap<u8, [u32; 2]>,
    n_requests: i32,
    /// Number of payload bytes truncated from each request packet.
    pub(crate) n_cut: usize,
}

/// The kind of a TCP segment.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum SegmentKind {
    Syn,
    Data,
    Fin,
    Reset,
}

/// A request that awaits its response.
pub(crate) struct PendingRequest {
    connection: u8,
    api: ApiKey,
    version: i16,
    correlation_id: i32,
}

/// Timestamp of the first packet: noon UTC.
const START: u64 = 1_793_016_000_000_000;

impl Traffic {
    pub(crate) fn new() -> Traffic {
        let head = [0xa1b2_c3d4_u32, 0x0004_0002, 0, 0, 0x0004_0000, 1];
        Traffic {
            file: head.iter().flat_map(|word| word.to_le_bytes()).collect(),
            now: START,
            next: HashMap::new(),
            n_requests: 0,
            n_cut: 0,
        }
    }

    pub(crate) fn wait(&mut self, micros: u64) {
        self.now += micros;
    }

    /// Sends a request on a connection.
    pub(crate) fn ask(
        &mut self,
        connection: u8,
        client: &str,
        (api, version): (&str, i16),
        values: &Json,
    ) -> PendingRequest {
        let catalogue = Catalogue::current();
        let api = ApiKey::parse(api).unwrap();
        let plan = catalogue.api_plan(api, Direction::Request, version);
        let values = body(plan.unwrap(), values).unwrap();
        self.n_requests += 1;
        let pending = PendingRequest { connection, api, version, correlation_id: self.n_requests };
        let id = pending.correlation_id;
        let frame = request_frame(catalogue, api, version, id, Some(client), &values);
        self.send(connection, Direction::Request, &frame);
        pending
    }

    /// The microseconds since 1970.
    pub(crate) fn now(&self) -> u64 {
        self.now
    }

    /// Sends the response to a request.
    pub(crate) fn answer(&mut self, pending: &PendingRequest, values: &Json) {
        let catalogue = Catalogue::current();
        let plan = catalogue.api_plan(pending.api, Direction::Response, pending.version);
        let values = body(plan.unwrap(), &completed(pending.api, values)).unwrap();
        let id = pending.correlation_id;
        let frame = response_frame(catalogue, pending.api, pending.version, id, &values);
        self.send(pending.connection, Direction::Response, &frame);
    }

    /// Sends a response whose request is not in the capture.
    pub(crate) fn orphan_response(&mut self, connection: u8, api: (&str, i16), values: &Json) {
        self.n_requests += 1;
        let pending = PendingRequest {
            connection,
            api: ApiKey::parse(api.0).unwrap(),
            version: api.1,
            correlation_id: self.n_requests,
        };
        self.answer(&pending, values);
    }

    /// Sends a request and its response, advancing the clock by 1 ms after each.
    pub(crate) fn exchange(
        &mut self,
        connection: u8,
        client: &str,
        api: (&str, i16),
        request: &Json,
        response: &Json,
    ) {
        let pending = self.ask(connection, client, api, request);
        self.wait(1_000);
        self.answer(&pending, response);
        self.wait(1_000);
    }

    /// Skips `n` bytes of a stream, leaving a gap in the capture.
    pub(crate) fn lose(&mut self, connection: u8, direction: Direction, n: u32) {
        let side = usize::from(direction == Direction::Response);
        let next = self.next.get_mut(&connection).unwrap();
        next[side] = next[side].wrapping_add(n);
    }

    /// Sends what `send` adds, but leaves its packets out of the capture.
    pub(crate) fn uncaptured(&mut self, send: impl FnOnce(&mut Traffic)) {
        let len = self.file.len();
        send(self);
        self.file.truncate(len);
    }

    /// Adds a connection that was opened before the capture began.
    pub(crate) fn join(&mut self, connection: u8) {
        self.next.insert(connection, [1_001, 5_001]);
    }

    /// Opens a new connection between the endpoints of a closed one.
    pub(crate) fn reopen(&mut self, connection: u8) {
        let [client, server] = self.next[&connection].map(|seq| seq + 1_000_000);
        self.packet(connection, Direction::Request, [client, 0], SegmentKind::Syn, &[]);
        self.packet(connection, Direction::Response, [client + 1, server], SegmentKind::Syn, &[]);
        self.next.insert(connection, [client + 1, server + 1]);
    }

    /// Sends raw bytes, opening the connection first if necessary.
    pub(crate) fn send(&mut self, connection: u8, direction: Direction, bytes: &[u8]) {
        if let Entry::Vacant(entry) = self.next.entry(connection) {
            entry.insert([1_001, 5_001]);
            self.packet(connection, Direction::Request, [1_000, 0], SegmentKind::Syn, &[]);
            self.packet(connection, Direction::Response, [1_001, 5_000], SegmentKind::Syn, &[]);
        }
        for segment in bytes.chunks(1_400) {
            let next = self.next[&connection];
            self.packet(connection, direction, next, SegmentKind::Data, segment);
            let side = usize::from(direction == Direction::Response);
            let next = self.next.get_mut(&connection).unwrap();
            next[side] = next[side].wrapping_add(segment.len() as u32);
        }
    }

    /// Closes or resets a connection from one side.
    pub(crate) fn close(&mut self, connection: u8, direction: Direction, kind: SegmentKind) {
        let next = self.next[&connection];
        self.packet(connection, direction, next, kind, &[]);
        if kind == SegmentKind::Fin {
            self.lose(connection, direction, 1);
        }
    }

    fn packet(
        &mut self,
        connection: u8,
        direction: Direction,
        [client_seq, server_seq]: [u32; 2],
        kind: SegmentKind,
        payload: &[u8],
    ) {
        let client = ([10, 0, 0, connection], 40_000 + u16::from(connection));
        let server = ([10, 0, 1, 1], 9092);
        let ((from, from_port), (to, to_port), seq, ack) = match direction {
            Direction::Request => (client, server, client_seq, server_seq),
            Direction::Response => (server, client, server_seq, client_seq),
        };
        let mut tcp = PacketBuilder::ethernet2([2; 6], [4; 6])
            .ipv4(from, to, 64)
            .tcp(from_port, to_port, seq, 65_535);
        tcp = match kind {
            SegmentKind::Syn => tcp.syn(),
            SegmentKind::Data => tcp,
            SegmentKind::Fin => tcp.fin(),
            SegmentKind::Reset => tcp.rst(),
        };
        if kind != SegmentKind::Syn || direction == Direction::Response {
            tcp = tcp.ack(ack);
        }
        let mut packet = Vec::new();
        tcp.write(&mut packet, payload).unwrap();
        let len = packet.len() as u32;
        if direction == Direction::Request {
            packet.truncate(packet.len() - self.n_cut.min(payload.len()));
        }
        let time = [self.now / 1_000_000, self.now % 1_000_000];
        for word in [time[0] as u32, time[1] as u32, packet.len() as u32, len] {
            self.file.extend(word.to_le_bytes());
        }
        self.file.extend(packet);
    }

    /// The capture file.
    pub(crate) fn file(&self) -> Vec<u8> {
        self.file.clone()
    }

    /// Runs the program with the capture on standard input.
    pub(crate) fn run(&self, args: &[&str]) -> Run {
        kafscope(&[args, &["-"]].concat(), &self.file)
    }

    /// Runs the program with `--json` and parses its output.
    pub(crate) fn json(&self, args: &[&str]) -> Vec<Json> {
        lines(&self.run(&[args, &["--json"]].concat()))
    }
}

/// Parses the JSON lines that a run printed.
pub(crate) fn lines(run: &Run) -> Vec<Json> {
    assert_ne!(run.status, 2, "{}", run.stderr);
    let lines = run.stdout.lines();
    lines.map(|line| serde_json::from_str(line).unwrap()).collect()
}

/// The values of `field` in the lines of type `ty`.
pub(crate) fn values<'l>(lines: &'l [Json], ty: &str, field: &str) -> Vec<&'l Json> {
    let lines = lines.iter().filter(|line| line["type"] == *ty);
    lines.map(|line| &line[field]).collect()
}
