//! The plaintext of TLS records in Java's `-Djavax.net.debug=ssl:record:plaintext` output.
//!
//! Only application data is kept. Java logs the TLS 1.3 content type and padding of the records
//! that it writes but not of those it reads, and the IV, MAC and padding of all CBC records.

use std::collections::HashMap;

use super::clock::Timestamp;
use super::jsse_connections::{self, Record};
use super::model::{Conversation, Side};
use super::syntax::{Pattern, ROW_BYTES, Rows, contains, extent, group, lines, parse as number};
use crate::text::hextext::{
    findings::RawPart,
    lex::{bytes::slice, ellipsis},
};

/// The line above a dump of plaintext.
static BLOCK: Pattern = Pattern::new(r"(Padded p|P)laintext (before ENCRYPTION|after DECRYPTION)");

/// The line that describes the next record.
static RECORD: Pattern = Pattern::new(r"\|(WRITE|READ): (\S+) (\w+).*length = (\d{1,9})");

/// The thread id and name in a log line.
static THREAD: Pattern = Pattern::new(r"javax\.net\.ssl\|\w+\|(\w+\|[^|]*)\|");

static ROW: Pattern = Pattern::new(r"(?:^|\s)([0-9A-Fa-f]{4}): ");

const ALERT: u8 = 21;
const HANDSHAKE: u8 = 22;
const APPLICATION_DATA: u8 = 23;

/// Number of zeros that Java appends to a TLS 1.3 record.
const TLS13_PADDING: usize = 16;

/// The block size of AES, which is also the length of a CBC record's IV.
const BLOCK_LEN: usize = 16;

/// MAC lengths of the CBC suites: SHA-256, SHA-384 and SHA-1.
const MAC_LENS: [usize; 3] = [32, 48, 20];

/// What the log says about a record before its plaintext.
#[derive(Clone, Copy)]
struct Description {
    sender: Side,
    is_tls13: bool,
    content_type: u8,
    len: usize,
}

/// A dump of plaintext.
struct Block<'a> {
    record: Record<'a>,
    description: Option<Description>,
    is_padded: bool,
}

pub(super) fn parse(code: &[u8]) -> Option<Conversation> {
    if !contains(code, "CRYPTION") {
        return None;
    }
    let mut mac_len = None;
    let mut records = Vec::new();
    for mut block in blocks(code) {
        if block.is_padded {
            strip_cbc(&mut block, &mut mac_len);
        }
        match content_type(&mut block) {
            APPLICATION_DATA => records.push(block.record),
            ALERT => records.push(Record { data: RawPart::default(), ..block.record }),
            _ => {}
        }
    }
    Some(jsse_connections::assign(records))
}

fn blocks(code: &[u8]) -> Vec<Block<'_>> {
    let mut blocks: Vec<Block> = Vec::new();
    let mut descriptions: HashMap<&[u8], Description> = HashMap::new();
    let mut lines = lines(code).peekable();
    while let Some(line) = lines.next() {
        let text = slice(code, line.clone());
        let thread = || THREAD.find(text).map_or(&[][..], |found| group(&found, 1));
        if let Some(found) = RECORD.find(text) {
            let description = Description {
                sender: match group(&found, 1) {
                    b"WRITE" => Side::Local,
                    _ => Side::Remote,
                },
                is_tls13: group(&found, 2) == b"TLSv1.3",
                content_type: match group(&found, 3) {
                    b"application_data" => APPLICATION_DATA,
                    b"alert" => ALERT,
                    _ => HANDSHAKE,
                },
                len: number(group(&found, 4)).unwrap_or(0),
            };
            descriptions.insert(thread(), description);
        }
        let Some(found) = BLOCK.find(text) else {
            continue;
        };
        let mut rows = Rows::default();
        let mut elision = None;
        while let Some(row) = lines.peek() {
            let content = slice(code, row.clone()).trim_ascii();
            if rows.append(code, row, &ROW) {
                elision = None;
            } else if ellipsis::at(content, 0).is_some() {
                elision = Some(row.start);
            } else if !content.is_empty() {
                break;
            }
            lines.next();
        }
        if let Some(at) = elision.filter(|_| rows.data.bytes.len().is_multiple_of(ROW_BYTES)) {
            rows.data.push_gap(None, at);
        }
        let sender = match group(&found, 2) {
            b"before ENCRYPTION" => Side::Local,
            _ => Side::Remote,
        };
        let description = descriptions.remove(thread());
        blocks.push(Block {
            description: description.filter(|description| description.sender == sender),
            is_padded: group(&found, 1) != b"P",
            record: Record {
                thread: thread(),
                sender,
                time: Timestamp::find(slice(text, 0..extent(&found).start)),
                data: rows.data,
            },
        });
    }
    blocks
}

/// Removes the IV, MAC and padding of a CBC record. `mac_len` remembers the MAC length of the last
/// record whose own length was evident.
fn strip_cbc(block: &mut Block, mac_len: &mut Option<usize>) {
    let data = &mut block.record.data;
    let Some(&last) = data.bytes.last() else {
        return;
    };
    let end = data.bytes.len().saturating_sub(usize::from(last) + 1);
    let content = slice(&data.bytes, BLOCK_LEN..end);
    let is_cbc = data.bytes.len().is_multiple_of(BLOCK_LEN)
        && content.len() >= MAC_LENS.into_iter().min().unwrap_or(0)
        && data.bytes.iter().skip(end).all(|byte| *byte == last);
    if !is_cbc || !data.gaps.is_empty() {
        return;
    }
    // The content is a Finished message, a frame, or as long as the log states.
    let size = match content {
        [0x14 | 0, a, b, c, ..] => Some(4 + u32::from_be_bytes([0, *a, *b, *c]) as usize),
        _ => None,
    };
    let written = block.description.filter(|it| it.sender == Side::Local);
    let evident = [written.map(|it| it.len), size].into_iter().flatten();
    let mut evident = evident.filter_map(|len| content.len().checked_sub(len));
    *mac_len = evident.find(|len| MAC_LENS.contains(len)).or(*mac_len);
    let [usual, ..] = MAC_LENS;
    data.truncate(end.saturating_sub(mac_len.unwrap_or(usual)).max(BLOCK_LEN));
    *data = data.split_off(BLOCK_LEN);
}

/// Determines the type of a record, and removes it and the padding from a TLS 1.3 record.
fn content_type(block: &mut Block) -> u8 {
    let data = &mut block.record.data;
    let is_written = block.record.sender == Side::Local;
    match block.description {
        Some(stated) if is_written => {
            if stated.content_type == APPLICATION_DATA && (stated.is_tls13 || !data.gaps.is_empty())
            {
                let at = data.offsets.last().copied().unwrap_or(0);
                data.gaps.pop_if(|gap| gap.1.is_none());
                data.resize(stated.len as u64, at);
            }
            return stated.content_type;
        }
        // On the wire, all encrypted TLS 1.3 records claim to be application data.
        Some(stated) if stated.content_type != APPLICATION_DATA => return stated.content_type,
        _ => {}
    }
    if let Some((content, padding)) = data.bytes.split_last_chunk::<TLS13_PADDING>()
        && let [content @ .., inner @ ALERT..=APPLICATION_DATA] = content
        && is_written
        && *padding == [0; TLS13_PADDING]
    {
        let (len, inner) = (content.len(), *inner);
        data.truncate(len);
        return inner;
    }
    match data.bytes.as_slice() {
        // close_notify, user_canceled, or a fatal alert.
        [1, 0 | 90] | [2, 10..=120] => ALERT,
        bytes if is_handshake(bytes) => HANDSHAKE,
        _ => APPLICATION_DATA,
    }
}

/// Whether `bytes` are exactly a sequence of handshake messages.
fn is_handshake(mut bytes: &[u8]) -> bool {
    while let [1 | 2 | 4 | 8 | 11..=16 | 20 | 24 | 25, a, b, c, rest @ ..] = bytes {
        match rest.get(u32::from_be_bytes([0, *a, *b, *c]) as usize..) {
            Some(next) => bytes = next,
            None => return false,
        }
    }
    bytes.is_empty()
}
