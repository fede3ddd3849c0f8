//! "Follow TCP Stream" output of Wireshark and tshark, as a hex dump, raw digits or YAML.

use std::collections::HashMap;
use std::net::SocketAddr;
use std::ops::Range;

use super::clock::Timestamp;
use super::model::{Connection, Conversation, Side};
use super::syntax::{ROW_BYTES, lines, socket_address};
use crate::text::hextext::{
    findings::RawPart,
    lex::bytes::{byte, hex_pair, slice},
    outcome::Family,
    plain::base64,
    size_prefix::frame_starts,
};

/// The heading that tshark prints above a stream.
const TITLE: &[u8] = b"Follow: ";

/// The tag that introduces a packet's bytes in YAML.
const BLOCK: &[u8] = b"!!binary |";

/// A contiguous chunk sent in one direction.
struct Segment {
    side: Side,
    part: RawPart,
    /// Index of the stream within the paste.
    stream: usize,
    /// Stream offset of the first byte, if the format prints one.
    offset: Option<usize>,
    time: Option<Timestamp>,
}

const SIDES: [Side; 2] = [Side::Local, Side::Remote];

pub(super) fn parse(code: &[u8]) -> Option<Conversation> {
    let segments = yaml(code)
        .or_else(|| rows(code, b",hex", dump_row))
        .or_else(|| rows(code, b",raw", raw_row))?;
    let addresses = addresses(code);
    let mut conversation = Conversation::new("followed stream", Family::Hex);
    conversation.is_selected = true;
    let mut current = None;
    let mut n_sent: HashMap<Side, usize> = HashMap::new();
    for segment in segments {
        let sent = n_sent.get(&segment.side).copied().unwrap_or(0);
        let offset = segment.offset.unwrap_or(sent);
        // An offset that restarts is a new stream without a heading.
        let continued = current.filter(|(stream, _)| *stream == segment.stream && offset >= sent);
        let (_, idx) = *current.insert(continued.unwrap_or_else(|| {
            n_sent.clear();
            let address = |side: Side| addresses.get(&(segment.stream, side)).copied();
            let connection = Connection {
                name: format!("stream {}", conversation.connections.len() + 1),
                local: address(Side::Local),
                remote: address(Side::Remote),
                ..Connection::default()
            };
            (segment.stream, conversation.open(connection))
        }));
        let mut data = RawPart::default();
        let sent = continued.map_or(0, |_| sent);
        let offset = segment.offset.unwrap_or(sent);
        if offset > sent {
            let at = segment.part.offsets.first().copied().unwrap_or(0);
            data.push_gap(Some((offset - sent) as u64), at);
        }
        data.append(&segment.part);
        n_sent.insert(segment.side, offset + data.bytes.len());
        conversation.push(idx, segment.side, segment.time, data);
    }
    Some(conversation)
}

/// The addresses in the heading of each stream: `Node 0: 10.0.0.1:50000`, or YAML's `peers`.
fn addresses(code: &[u8]) -> HashMap<(usize, Side), SocketAddr> {
    let mut addresses = HashMap::new();
    let (mut stream, mut side) = (0, None);
    let mut host: &[u8] = &[];
    let is_yaml = memchr::memmem::find(code, BLOCK).is_some();
    for line in lines(code) {
        let text = slice(code, line).trim_ascii();
        let mut address = None;
        if text == b"peers:" || !is_yaml && text.starts_with(TITLE) {
            stream += 1;
        } else if let Some(node) = text.strip_prefix(b"Node ") {
            side = of_peer(node);
            address = node.get(2..).and_then(socket_address);
        } else if let Some(peer) = text.strip_prefix(b"- peer: ") {
            side = of_peer(peer);
        } else if let Some(name) = text.strip_prefix(b"host: ") {
            host = name;
        } else if let Some(port) = text.strip_prefix(b"port: ") {
            address = socket_address(&[host, b":", port].concat());
        }
        addresses.extend(side.map(|side| (stream, side)).zip(address));
    }
    addresses
}

/// Parses YAML blocks: `peer: 0` with `data: !!binary |`, or `peer0_3: !!binary |` in older
/// versions.
fn yaml(code: &[u8]) -> Option<Vec<Segment>> {
    memchr::memmem::find(code, BLOCK)?;
    let mut segments: Vec<Segment> = Vec::new();
    let mut side = None;
    let mut stream = 0;
    let mut time = None;
    let mut in_block = false;
    for line in lines(code) {
        let text = slice(code, line.clone()).trim_ascii();
        if in_block && !text.is_empty() && text.iter().all(is_base64) {
            let last = segments.last_mut()?;
            let more = base64::decode_range(code, line);
            last.part.bytes.extend(more.bytes);
            last.part.offsets.extend(more.offsets);
            continue;
        }
        in_block = false;
        if text == b"peers:" {
            stream += 1;
        } else if let Some(peer) = text.strip_prefix(b"peer: ") {
            side = of_peer(peer);
        } else if text.starts_with(b"timestamp: ") {
            time = Timestamp::find(text);
        } else if let Some(name) = text.strip_suffix(BLOCK) {
            if let Some(peer) = name.strip_prefix(b"peer") {
                side = of_peer(peer);
            }
            segments.push(Segment {
                side: side?,
                part: RawPart::default(),
                stream,
                offset: None,
                time: time.take(),
            });
            in_block = true;
        }
    }
    Some(segments)
}

fn of_peer(number: &[u8]) -> Option<Side> {
    match number.first() {
        Some(b'0') => Some(Side::Local),
        Some(b'1') => Some(Side::Remote),
        _ => None,
    }
}

fn is_base64(byte: &u8) -> bool {
    byte.is_ascii_alphanumeric() || matches!(byte, b'+' | b'/' | b'=')
}

/// The bytes of a row, with its offset if it has one.
type StreamRow = (Option<usize>, RawPart);

/// Parses rows in which the second peer's data is indented. Without a heading, both directions must
/// be contiguous and consist of complete frames.
fn rows(
    code: &[u8],
    kind: &[u8],
    row: fn(&[u8], Range<usize>) -> Option<StreamRow>,
) -> Option<Vec<Segment>> {
    let may_be_titled = memchr::memmem::find(code, TITLE).is_some();
    if !may_be_titled && !has_both_sides(code) {
        return None;
    }
    let mut segments: Vec<Segment> = Vec::new();
    let mut stream = 0;
    let mut is_titled = false;
    for line in lines(code) {
        let text = slice(code, line.clone());
        if text.starts_with(TITLE) {
            is_titled = text.ends_with(kind);
            stream += 1;
        }
        let len = text.trim_ascii_start().len();
        let Some((offset, part)) = row(code, line.end - len..line.end) else {
            if len > 0 && !may_be_titled {
                return None;
            }
            continue;
        };
        if may_be_titled && !is_titled {
            continue;
        }
        let side = if len < text.len() { Side::Remote } else { Side::Local };
        segments.push(Segment { side, part, stream, offset, time: None });
    }
    let of_side = |side: Side| segments.iter().filter(move |segment| segment.side == side);
    let is_framed = |side: Side| {
        let chunks = of_side(side).map(|segment| &segment.part);
        let bytes: Vec<u8> = chunks.flat_map(|part| part.bytes.iter().copied()).collect();
        frame_starts(&bytes).first() == Some(&true)
    };
    let is_confirmed = || SIDES.into_iter().all(is_framed) && is_contiguous(&segments);
    (!segments.is_empty() && (may_be_titled || is_confirmed())).then_some(segments)
}

/// Whether some lines are indented, and some are not.
fn has_both_sides(code: &[u8]) -> bool {
    let is_indented = |line: Range<usize>| byte(code, line.start).is_ascii_whitespace();
    let mut indented = lines(code).filter(|line| !line.is_empty()).map(is_indented);
    let first = indented.next();
    first.is_some_and(|first| indented.any(|other| other != first))
}

/// Whether the offsets, if present, are contiguous in each direction.
fn is_contiguous(segments: &[Segment]) -> bool {
    SIDES.into_iter().all(|side| {
        let mut n_bytes = 0;
        let mut of_side = segments.iter().filter(|segment| segment.side == side);
        of_side.all(|segment| {
            let is_next = segment.offset.is_none_or(|offset| offset == n_bytes);
            n_bytes += segment.part.bytes.len();
            is_next
        })
    })
}

/// `00000010  66 6b 61 6a 73 2d 6c 61  62   fkajs-la b`.
fn dump_row(code: &[u8], line: Range<usize>) -> Option<StreamRow> {
    let digits = slice(code, line.start..line.start + 8);
    if digits.len() < 8 || slice(code, line.start + 8..line.start + 10) != b"  " {
        return None;
    }
    let offset = usize::from_str_radix(std::str::from_utf8(digits).ok()?, 16).ok()?;
    let mut part = RawPart::default();
    let mut at = line.start + 10;
    while part.bytes.len() < ROW_BYTES && at + 2 <= line.end {
        let pair = slice(code, at..at + 2).first_chunk::<2>()?;
        if !pair.iter().all(u8::is_ascii_hexdigit) {
            break;
        }
        part.push(hex_pair(pair), at);
        // There is an extra space in the middle of a row.
        at += if part.bytes.len() == ROW_BYTES / 2 { 4 } else { 3 };
    }
    (!part.bytes.is_empty()).then_some((Some(offset), part))
}

/// Hex digits and nothing else.
fn raw_row(code: &[u8], line: Range<usize>) -> Option<StreamRow> {
    let digits = slice(code, line.clone());
    if !digits.len().is_multiple_of(2) || !digits.iter().all(u8::is_ascii_hexdigit) {
        return None;
    }
    let mut part = RawPart::default();
    for (idx, pair) in digits.as_chunks::<2>().0.iter().enumerate() {
        part.push(hex_pair(pair), line.start + 2 * idx);
    }
    (!part.bytes.is_empty()).then_some((None, part))
}
