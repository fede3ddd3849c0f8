//! "Follow TCP Stream" output of Wireshark and tshark, as a hex dump, raw digits or YAML.
//!
//! Each direction is reassembled across packets and split at frame boundaries. Parts are ordered by
//! when they were completed, so a response follows its request.

use std::ops::Range;

use crate::hextext::findings::{Findings, RawCandidate, RawPart};
use crate::hextext::lex::bytes::{byte, hex_pair, line_end, slice};
use crate::hextext::outcome::Family;
use crate::hextext::plain::base64;
use crate::hextext::size_prefix::frame_starts;

/// The heading that tshark prints above a stream.
const TITLE: &[u8] = b"Follow: ";

/// The tag that introduces a packet's bytes in YAML.
const BLOCK: &[u8] = b"!!binary |";

/// Bytes per row of a hex dump.
const ROW_BYTES: usize = 16;

/// A contiguous chunk sent in one direction.
struct Segment {
    side: Side,
    part: RawPart,
    /// Index of the stream within the paste.
    stream: usize,
    /// Stream offset of the first byte, if the format prints one.
    offset: Option<usize>,
}

/// The peer that sent a segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Side {
    First,
    Second,
}

const SIDES: [Side; 2] = [Side::First, Side::Second];

/// Finds followed streams.
pub(crate) fn find(code: &[u8], found: &mut Findings) {
    let Some(segments) = yaml(code)
        .or_else(|| rows(code, b",hex", dump_row))
        .or_else(|| rows(code, b",raw", raw_row))
    else {
        return;
    };
    let Some(first) = segments
        .iter()
        .find_map(|it| it.part.offsets.first().copied())
    else {
        return;
    };
    let count = segments.len();
    found.add(RawCandidate {
        family: Family::Hex,
        notation: "followed stream",
        confidence: 97,
        why: "the text shows both directions of a stream in Wireshark's format".into(),
        parts: messages(segments),
        warnings: vec![(
            first,
            format!("reassembled both directions from {count} chunks"),
        )],
        comments: Vec::new(),
    });
}

/// Parses YAML blocks: `peer: 0` with `data: !!binary |`, or `peer0_3: !!binary |` in older
/// versions.
fn yaml(code: &[u8]) -> Option<Vec<Segment>> {
    memchr::memmem::find(code, BLOCK)?;
    let mut segments: Vec<Segment> = Vec::new();
    let mut side = None;
    let mut stream = 0;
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
        } else if let Some(name) = text.strip_suffix(BLOCK) {
            if let Some(peer) = name.strip_prefix(b"peer") {
                side = of_peer(peer);
            }
            segments.push(Segment {
                side: side?,
                part: RawPart::default(),
                stream,
                offset: None,
            });
            in_block = true;
        }
    }
    Some(segments)
}

fn of_peer(number: &[u8]) -> Option<Side> {
    match number.first() {
        Some(b'0') => Some(Side::First),
        Some(b'1') => Some(Side::Second),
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
        let side = match len < text.len() {
            true => Side::Second,
            false => Side::First,
        };
        segments.push(Segment {
            side,
            part,
            stream,
            offset,
        });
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
        at += if part.bytes.len() == ROW_BYTES / 2 {
            4
        } else {
            3
        };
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

/// Yields all lines, without trailing whitespace.
fn lines(code: &[u8]) -> impl Iterator<Item = Range<usize>> {
    let mut at = 0;
    std::iter::from_fn(move || {
        let start = at;
        let end = (start < code.len()).then(|| line_end(code, start))?;
        at = end + 1;
        Some(start..start + slice(code, start..end).trim_ascii_end().len())
    })
}

/// Reassembly state for one direction of a stream.
#[derive(Default)]
struct Reassembly {
    /// Bytes that do not form a complete frame yet.
    rest: RawPart,
    n_bytes: usize,
}

/// Reassembles the segments into messages.
fn messages(segments: Vec<Segment>) -> Vec<RawPart> {
    let mut parts = Vec::new();
    let mut sides = [Reassembly::default(), Reassembly::default()];
    let mut stream = None;
    for segment in segments {
        if stream.replace(segment.stream) != Some(segment.stream) {
            end(&mut sides, &mut parts);
        }
        let [first, second] = &mut sides;
        let direction = match segment.side {
            Side::First => first,
            Side::Second => second,
        };
        direction.append(segment, &mut parts);
    }
    end(&mut sides, &mut parts);
    parts
}

/// Emits the incomplete data that remains at the end of a stream.
fn end(sides: &mut [Reassembly; 2], parts: &mut Vec<RawPart>) {
    for direction in std::mem::take(sides) {
        direction.finish(parts);
    }
}

impl Reassembly {
    /// Appends a segment and emits the frames that it completes.
    fn append(&mut self, segment: Segment, parts: &mut Vec<RawPart>) {
        let Segment { part, offset, .. } = segment;
        let first = part.offsets.first().copied().unwrap_or(0);
        match offset.map(|offset| offset.checked_sub(self.n_bytes)) {
            None | Some(Some(0)) => {}
            Some(Some(missing)) => {
                self.rest.push_gap(Some(missing as u64), first);
                self.n_bytes += missing;
            }
            // The offset restarted: a new stream without a heading.
            Some(None) => {
                std::mem::take(self).finish(parts);
                self.n_bytes = offset.unwrap_or(0);
            }
        }
        self.n_bytes += part.bytes.len();
        self.rest.bytes.extend(part.bytes);
        self.rest.offsets.extend(part.offsets);
        // After a gap, frame boundaries are unknown.
        if !self.rest.gaps.is_empty() {
            return;
        }
        let mut from = 0;
        while let Some(size) = self.rest.bytes.get(from..).and_then(|it| it.first_chunk()) {
            let size = usize::try_from(i32::from_be_bytes(*size)).ok();
            let to = size.and_then(|size| size.checked_add(from + 4));
            let Some(to) = to.filter(|to| *to <= self.rest.bytes.len()) else {
                break;
            };
            from = to;
        }
        if from > 0 {
            let after = RawPart {
                bytes: self.rest.bytes.split_off(from),
                offsets: self.rest.offsets.split_off(from),
                ..RawPart::default()
            };
            parts.push(std::mem::replace(&mut self.rest, after));
        }
    }

    fn finish(self, parts: &mut Vec<RawPart>) {
        if !self.rest.bytes.is_empty() {
            parts.push(self.rest);
        }
    }
}
