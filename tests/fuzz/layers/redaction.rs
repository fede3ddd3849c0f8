//! Fuzzes redaction: a marker in record keys, values, header values and credentials must not
//! survive, however the exchange that carries it is segmented, lost or corrupted.
//!
//! The input is: the exchange, the segment size, flags, two bytes with a bit for each segment that
//! is lost, and then edits of four bytes each. An edit can move the marker into a public field, so
//! after one the marker may survive if that is how the original decodes.

use std::sync::LazyLock;

use kafscope::internals::{
    capture::Capture,
    encode::{self, request_frame, response_frame},
    event::{Code, Role, Section, Severity},
    fuzzing::redacted_capture,
    records::{Codec, Polynomial, compress},
    schema::{ApiKey, Catalogue, Direction},
    session::{Options, SchemaSummariser, Session},
    tree::{NodeId, Tree, TreeBudget},
    wire::BufferId,
};
use serde_json::{Value as Json, json};

use super::pcap::{self, Segment};

const MARKER: &str = "ZqXjZqXjZqXjZqXj";

/// Longer than any length field, which remains whatever its bytes are.
const NEEDLE: &[u8] = b"ZqXjZqXj";

/// Longer than a request in a record value. One that fills a segment passes for traffic.
const MIN_SEGMENT_LEN: usize = 64;

const MAX_EDITS: usize = 16;

const JOINS_MIDSTREAM: u8 = 1;
const LACKS_RESPONSES: u8 = 2;
const RETRANSMITS: u8 = 4;

/// A request and its response.
type Frames = [Vec<u8>; 2];

pub(crate) static EXCHANGES: LazyLock<Vec<Frames>> = LazyLock::new(exchanges);

pub(super) fn run(data: &[u8]) {
    let Some((&[exchange, segment_len, flags, lost @ ..], edits)) = data.split_first_chunk::<5>()
    else {
        return;
    };
    let mut frames = EXCHANGES[usize::from(exchange) % EXCHANGES.len()].clone();
    let edits = edits.as_chunks::<4>().0.iter().take(MAX_EDITS);
    let is_edited = edits.len() > 0;
    edits.for_each(|edit| apply(edit, &mut frames));
    let segment_len = MIN_SEGMENT_LEN + 4 * usize::from(segment_len);
    let original = index(capture(&frames, segment_len, flags, u16::from_be_bytes(lost)));

    let redacted = redacted_capture(&original).unwrap();
    let has_marker = |tree: &Tree| tree.buffers().iter().any(|it| has_needle(&it.raw_bytes));
    if has_needle(&redacted) || trees(&index(redacted)).iter().any(has_marker) {
        // The parameters of a TLS handshake are public too.
        let may_be_tls = frames.concat().windows(2).any(|pair| pair == [22, 3]);
        assert!(
            is_edited && (may_be_tls || trees(&original).iter().any(has_public_marker)),
            "the marker survives redaction"
        );
    }
}

/// An edit is an operation, a position and a byte.
fn apply(edit: &[u8], frames: &mut Frames) {
    let frame = &mut frames[usize::from(edit[0] & 1)];
    let at = usize::from(u16::from_be_bytes([edit[1], edit[2]])) % frame.len();
    match edit[0] >> 1 & 3 {
        0 => frame[at] = edit[3],
        1 => frame[at] = frame[at].wrapping_add(edit[3]),
        2 => frame.insert(at, edit[3]),
        _ => drop(frame.drain(at.max(1)..frame.len().min(at + 1 + usize::from(edit[3] & 15)))),
    }
}

/// One connection with `frames` between two ApiVersions exchanges.
fn capture(frames: &Frames, segment_len: usize, flags: u8, mut lost: u16) -> Vec<u8> {
    static HELLOS: LazyLock<[Frames; 2]> =
        LazyLock::new(|| [1, 3].map(|id| exchange("ApiVersions", 0, id, [json!({}), json!({})])));
    let mut file = pcap::file(pcap::RAW);
    let mut n_packets = 0;
    let mut send = |side: usize, next: [u32; 2], flags: u8, payload: &[u8]| {
        let segment = Segment {
            from_server: side == 1,
            port: 0,
            seq: next[side],
            ack: next[1 - side],
            flags,
        };
        n_packets += 1;
        pcap::packet(&mut file, n_packets, &pcap::segment(segment, payload));
    };
    let mut next = [1, 1];
    let skipped = usize::from(flags & JOINS_MIDSTREAM != 0);
    if skipped == 0 {
        send(0, [0, 0], 0x02, &[]);
        send(1, [1, 0], 0x12, &[]);
    }
    for (nth, frames) in [&HELLOS[0], frames, &HELLOS[1]].iter().enumerate().skip(skipped) {
        let n_sides = if flags & LACKS_RESPONSES == 0 { 2 } else { 1 };
        for (side, frame) in frames.iter().enumerate().take(n_sides) {
            for payload in frame.chunks(segment_len) {
                let is_lost = nth == 1 && lost & 1 == 1;
                lost >>= u8::from(nth == 1);
                let n_copies = if flags & RETRANSMITS == 0 { 1 } else { 2 };
                for _ in (0..n_copies).filter(|_| !is_lost) {
                    send(side, next, 0x18, payload);
                }
                next[side] += payload.len() as u32;
            }
        }
    }
    file
}

fn index(file: Vec<u8>) -> Session {
    let session = Session::new(Capture::from_bytes(vec![file]).unwrap(), Options::default());
    session.run(&mut SchemaSummariser::new(Catalogue::current()));
    session
}

fn trees(session: &Session) -> Vec<Tree> {
    let exchanges: Vec<_> = session.index().exchanges().collect();
    let messages = exchanges.iter().flat_map(|exchange| {
        [Direction::Request, Direction::Response].map(|direction| {
            session.decode_message(Catalogue::current(), exchange, direction, TreeBudget::WHOLE)
        })
    });
    messages.flatten().map(|message| message.tree).collect()
}

fn has_needle(bytes: &[u8]) -> bool {
    bytes.windows(NEEDLE.len()).any(|part| part == NEEDLE)
}

/// Whether part of the marker is in a public field of the header or of a well-formed body.
fn has_public_marker(tree: &Tree) -> bool {
    let is_within = |id: NodeId, roles: &[Role]| {
        let mut nodes = std::iter::successors(Some(id), |&id| tree.parent(id));
        nodes.any(|id| roles.contains(&tree.node(id).unwrap().role))
    };
    let is_well_formed = tree.problems().iter().all(|found| {
        let harmless = [Code::Gap, Code::TrailingBytes, Code::FrameSize];
        found.problem.severity < Severity::Error
            || harmless.contains(&found.problem.code)
            || is_within(found.node, &[Role::Records, Role::Batch, Role::Message])
    });
    let is_control = (tree.nodes()).any(|id| tree.node(id).unwrap().role == Role::ControlType);
    let is_public = |id: NodeId| {
        let is_compressed = (tree.parent(id))
            .is_some_and(|parent| tree.node(parent).unwrap().role == Role::Compressed);
        let is_private = is_compressed
            || tree.is_hidden(id)
            || is_within(id, &[Role::Secret, Role::Undecoded])
            || is_within(id, &[Role::Payload]) && !is_control;
        !is_private && (is_well_formed || tree.node(id).unwrap().section == Section::Header)
    };
    (0..).zip(tree.buffers()).any(|(number, buffer)| {
        let parts = buffer.raw_bytes.windows(NEEDLE.len()).enumerate();
        (parts.filter(|(_, part)| *part == NEEDLE))
            .flat_map(|(at, _)| at..at + NEEDLE.len())
            .any(|at| tree.at(BufferId(number), at).is_some_and(is_public))
    })
}

fn exchanges() -> Vec<Frames> {
    let hex = |bytes: &[u8]| String::from_iter(bytes.iter().map(|byte| format!("{byte:02x}")));
    let marker = MARKER.as_bytes();
    let mut exchanges = Vec::new();
    let mut add = |api, versions: [i16; 2], request: Json, response: Json| {
        for version in versions {
            exchanges.push(exchange(api, version, 2, [request.clone(), response.clone()]));
        }
    };
    let topic = json!({"Topics": [{"Name": MARKER}]});
    let requests = (100..112).flat_map(|id| {
        let [request, _] = exchange("Metadata", 1, id, [topic.clone(), json!({})]);
        request
    });
    for records in [
        [batch(None, marker), batch(None, marker)].concat(),
        batch(Some((Codec::Gzip, 1)), marker),
        batch(Some((Codec::Lz4, 3)), marker),
        batch(None, &Vec::from_iter(requests)),
        batch(None, &batch(None, marker)),
        [message(marker), message(marker)].concat(),
    ] {
        let partitions = json!([{"Records": hex(&records)}]);
        let produced =
            json!({"Acks": 1, "TopicData": [{"Name": "t", "PartitionData": partitions}]});
        add("Produce", [7, 9], produced, json!({}));
        let fetched = json!({"Responses": [{"Topic": "t", "Partitions": partitions}]});
        add("Fetch", [4, 12], json!({}), fetched);
    }
    for token in [
        format!("\0user\0{MARKER}"),
        format!("n,,n={MARKER},r={MARKER},tokenauth=true"),
        format!("c=biws,r=abc,p={MARKER}"),
        format!("n,,\x01auth=Bearer {MARKER}\x01\x01"),
    ] {
        let token = json!({"AuthBytes": hex(token.as_bytes())});
        add("SaslAuthenticate", [1, 2], token, json!({}));
    }
    let configs =
        json!({"Resources": [{"Configs": [{"Name": "ssl.key.password", "Value": MARKER}]}]});
    add("AlterConfigs", [1, 2], configs, json!({}));
    let token = json!({"TokenId": MARKER, "Hmac": hex(marker)});
    add("CreateDelegationToken", [1, 3], json!({}), token);
    exchanges
}

fn exchange(api: &str, version: i16, id: i32, [request, response]: [Json; 2]) -> Frames {
    let (catalogue, api) = (Catalogue::current(), ApiKey::parse(api).unwrap());
    let body = |direction, values| {
        encode::body(catalogue.api_plan(api, direction, version).unwrap(), values).unwrap()
    };
    let (request, response) =
        (body(Direction::Request, &request), body(Direction::Response, &response));
    [
        request_frame(catalogue, api, version, id, Some("app"), &request),
        response_frame(catalogue, api, version, id, &response),
    ]
}

/// A batch of one record, whose key and header value are the marker. `codec` comes with its number.
fn batch(codec: Option<(Codec, u8)>, value: &[u8]) -> Vec<u8> {
    let sized = |bytes: &[u8]| {
        let len = 2 * bytes.len();
        match len {
            0..128 => [&[len as u8], bytes].concat(),
            _ => [&[len as u8 | 0x80, (len >> 7) as u8], bytes].concat(),
        }
    };
    let marker = sized(MARKER.as_bytes());
    let record = sized(&[&[0, 0, 0], &*marker, &sized(value), b"\x02\x02h", &marker].concat());
    let (record, attributes) = match codec {
        Some((codec, number)) => (compress(codec, &record).unwrap(), number),
        None => (record, 0),
    };
    let time = 1_700_000_000_000_i64.to_be_bytes();
    let head: &[u8] = &[0, attributes, 0, 0, 0, 0];
    let covered = [head, &time, &time, &[0xff; 14], &[0, 0, 0, 1], &record].concat();
    let crc = Polynomial::Crc32c.of(&covered).to_be_bytes();
    entry(&[&[0, 0, 0, 0, 2][..], &crc, &covered].concat())
}

/// A message of magic 0 with this key and value.
fn message(data: &[u8]) -> Vec<u8> {
    let len = (data.len() as u32).to_be_bytes();
    let covered = [&[0, 0][..], &len, data, &len, data].concat();
    entry(&[&Polynomial::Crc32.of(&covered).to_be_bytes()[..], &covered].concat())
}

/// Prefixes the offset and size.
fn entry(content: &[u8]) -> Vec<u8> {
    [&[0; 8][..], &(content.len() as u32).to_be_bytes(), content].concat()
}
