//! The text elements that the notations share: lines, patterns, rows of hex pairs and addresses.

use std::net::{IpAddr, SocketAddr};
use std::ops::Range;
use std::str::FromStr;
use std::sync::OnceLock;

use regex::bytes::{Captures, Regex, RegexBuilder};

use crate::text::hextext::{
    findings::RawPart,
    lex::bytes::{byte, hex_pair, line_end, slice},
};

/// Bytes per row of a hex dump.
pub(super) const ROW_BYTES: usize = 16;

/// Maximum number of blanks between two pairs of a row. More precede the ASCII column of a short
/// row.
const MAX_ROW_SPACING: usize = 3;

/// A regular expression over bytes, compiled on first use.
pub(super) struct Pattern {
    source: &'static str,
    compiled: OnceLock<Option<Regex>>,
}

impl Pattern {
    pub(super) const fn new(source: &'static str) -> Pattern {
        Pattern { source, compiled: OnceLock::new() }
    }

    /// The first match in `text`.
    pub(super) fn find<'t>(&self, text: &'t [u8]) -> Option<Captures<'t>> {
        let compile = || RegexBuilder::new(self.source).unicode(false).build().ok();
        let regex = self.compiled.get_or_init(compile).as_ref();
        debug_assert!(regex.is_some(), "invalid pattern {}", self.source);
        regex?.captures(text)
    }
}

/// The text of a capture group; empty if it did not take part in the match.
pub(super) fn group<'t>(found: &Captures<'t>, idx: usize) -> &'t [u8] {
    found.get(idx).map_or(&[], |group| group.as_bytes())
}

/// The range of the whole match.
pub(super) fn extent(found: &Captures<'_>) -> Range<usize> {
    found.get(0).map_or(0..0, |all| all.range())
}

pub(super) fn parse<T: FromStr>(text: &[u8]) -> Option<T> {
    std::str::from_utf8(text).ok()?.parse().ok()
}

pub(super) fn contains(text: &[u8], word: &str) -> bool {
    memchr::memmem::find(text, word.as_bytes()).is_some()
}

/// Yields all lines, without trailing whitespace.
pub(super) fn lines(code: &[u8]) -> impl Iterator<Item = Range<usize>> {
    let mut at = 0;
    std::iter::from_fn(move || {
        let start = at;
        let end = (start < code.len()).then(|| line_end(code, start))?;
        at = end + 1;
        Some(start..start + slice(code, start..end).trim_ascii_end().len())
    })
}

/// Parses `10.0.0.1:9092`, `[::1]:9092` or Java's `0:0:0:0:0:0:0:1:9092`.
pub(super) fn socket_address(text: &[u8]) -> Option<SocketAddr> {
    let (host, port) = std::str::from_utf8(text).ok()?.trim().rsplit_once(':')?;
    let host = host.trim_matches(['[', ']']).split('%').next()?;
    let ip: IpAddr = host.parse().ok()?;
    Some(SocketAddr::new(ip.to_canonical(), port.parse().ok()?))
}

/// Appends up to `limit` hex pairs from the start of `range`, separated by at most `spacing` blanks.
pub(super) fn append_pairs(
    code: &[u8],
    range: Range<usize>,
    limit: usize,
    spacing: usize,
    part: &mut RawPart,
) {
    let mut at = range.start;
    for _ in 0..limit {
        let rest = slice(code, at..range.end);
        let n_blanks = rest.iter().take_while(|byte| **byte == b' ').count();
        at += n_blanks;
        let pair = slice(code, at..range.end).first_chunk::<2>();
        let Some(pair) = pair.filter(|pair| pair.iter().all(u8::is_ascii_hexdigit)) else {
            return;
        };
        let is_delimited = at + 2 == range.end || matches!(byte(code, at + 2), b' ' | b'|');
        if n_blanks > spacing || !is_delimited {
            return;
        }
        part.push(hex_pair(pair), at);
        at += 2;
    }
}

/// Collects the rows of one hex dump. Rows that are missing become gaps.
#[derive(Default)]
pub(super) struct Rows {
    pub(super) data: RawPart,
    next_offset: u64,
}

impl Rows {
    /// Appends the line if it continues the dump. `start` matches up to the first pair and captures
    /// the hex offset.
    pub(super) fn append(&mut self, code: &[u8], line: &Range<usize>, start: &Pattern) -> bool {
        let Some(found) = start.find(slice(code, line.clone())) else {
            return false;
        };
        let digits = String::from_utf8_lossy(group(&found, 1));
        let offset = u32::from_str_radix(&digits, 16).map(u64::from);
        let Some(missing) = offset.ok().and_then(|it| it.checked_sub(self.next_offset)) else {
            return false;
        };
        if missing > 0 {
            self.data.push_gap(Some(missing), line.start);
        }
        let n_before = self.data.bytes.len();
        let pairs = line.start + extent(&found).end..line.end;
        append_pairs(code, pairs, ROW_BYTES, MAX_ROW_SPACING, &mut self.data);
        self.next_offset += missing + (self.data.bytes.len() - n_before) as u64;
        true
    }

    /// Expects the next row at offset 0.
    pub(super) fn restart(&mut self) {
        self.next_offset = 0;
    }
}
