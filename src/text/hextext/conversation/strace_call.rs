//! The syntax of one line of strace output: a system call, or half of an interrupted one.

use std::net::{IpAddr, SocketAddr};
use std::ops::Range;

use super::clock::{Timestamp, fraction};
use super::syntax::{Pattern, contains, extent, group, parse};
use crate::text::hextext::{
    findings::RawPart,
    lex::{
        bytes::{byte, slice},
        scan::Scan,
        unescape::{self, EscapeRules},
    },
};

/// `write(` or `<... write resumed>`, after a prefix without strings.
static START: Pattern = Pattern::new(r#"^(|[^"]*?[\s\]])(?:<\.\.\. (\w+) resumed>|([a-z]\w*)\()"#);

/// `[pid 42]`, or `42` at the start of a line of `-o` output.
static THREAD: Pattern = Pattern::new(r"\[pid +(\d+)|^\s*(\d{1,9})(?:<[^>]*>)?\s");

/// A descriptor as the first argument, with the description that `-y` adds.
static DESCRIPTOR: Pattern = Pattern::new(r"^(\d{1,9})(?:<(.*?)>(?:\(deleted\))?)?(?:[,)]| <unf)");

/// The return value, its description, the error and the duration that `-T` adds.
static RESULT: Pattern =
    Pattern::new(r"\) += (-?\d{1,18}|\?)(?:<(\S*)>)?( E[A-Z]+)?(?:.*<(\d{1,6})\.(\d{1,9})>)?");

/// The capacity after a buffer of an `iovec`.
static IOV_LEN: Pattern = Pattern::new(r"^(?:\.\.\.)?, (?:iov_len=)?(\d{1,10})\}");

static PORT: Pattern = Pattern::new(r"sin6?_port=htons\((\d+)\)");

/// The start of a line that begins or resumes a call.
pub(super) struct CallStart<'a> {
    pub(super) thread: &'a [u8],
    pub(super) time: Option<Timestamp>,
    pub(super) name: &'a [u8],
    pub(super) is_resumed: bool,
    /// The rest of the line.
    pub(super) rest: Range<usize>,
}

impl<'a> CallStart<'a> {
    pub(super) fn parse(code: &'a [u8], line: &Range<usize>) -> Option<CallStart<'a>> {
        let found = START.find(slice(code, line.clone()))?;
        let prefix = group(&found, 1);
        let thread = THREAD.find(prefix);
        Some(CallStart {
            thread: thread.map_or(&[], |found| group(&found, 1).max(group(&found, 2))),
            time: Timestamp::find(prefix),
            name: group(&found, 2).max(group(&found, 3)),
            is_resumed: found.get(2).is_some(),
            rest: line.start + extent(&found).end..line.end,
        })
    }

    /// The descriptor in the first argument, its description, and the text after them.
    pub(super) fn descriptor(&self, code: &'a [u8]) -> Option<(u32, &'a [u8], Range<usize>)> {
        let found = DESCRIPTOR.find(slice(code, self.rest.clone()))?;
        let len = found.get(2).or(found.get(1))?.end();
        let rest = self.rest.start + len..self.rest.end;
        Some((parse(group(&found, 1))?, group(&found, 2), rest))
    }
}

/// The arguments and result of a call, as far as they have been printed.
#[derive(Default)]
pub(super) struct Arguments {
    /// The text between each pair of quotes.
    strings: Vec<Range<usize>>,
    /// The text outside quotes.
    unquoted: Vec<u8>,
}

/// What a call returned.
pub(super) struct Return<'a> {
    /// Negative for an error, and `None` if the process ended during the call.
    pub(super) value: Option<i64>,
    pub(super) description: &'a [u8],
    pub(super) duration: i64,
}

impl Arguments {
    pub(super) fn extend(&mut self, code: &[u8], range: Range<usize>) {
        let mut at = range.start;
        while at < range.end {
            if byte(code, at) != b'"' {
                self.unquoted.push(byte(code, at));
                at += 1;
                continue;
            }
            let start = at + 1;
            at = start;
            while at < range.end && byte(code, at) != b'"' {
                at += if byte(code, at) == b'\\' { 2 } else { 1 };
            }
            self.strings.push(start..at.min(range.end));
            at += 1;
        }
    }

    pub(super) fn mention(&self, word: &str) -> bool {
        contains(&self.unquoted, word)
    }

    pub(super) fn result(&self) -> Option<Return<'_>> {
        let found = RESULT.find(&self.unquoted)?;
        let seconds: i64 = parse(group(&found, 4)).unwrap_or(0);
        Some(Return {
            // `? ERESTARTSYS` transferred nothing.
            value: parse(group(&found, 1)).or(found.get(3).map(|_| -1)),
            description: group(&found, 2),
            duration: seconds * 1_000_000_000 + fraction(group(&found, 5)),
        })
    }

    /// The data of a call with one buffer.
    pub(super) fn buffer(&self, scan: &Scan) -> RawPart {
        let mut data = RawPart::default();
        // If the buffer is printed as a pointer, the first string belongs to an address.
        let is_argument = |body: &&Range<usize>| {
            let before = slice(&scan.code, 0..body.start - 1).trim_ascii_end();
            !before.ends_with(b"(") && !before.ends_with(b"=")
        };
        if let Some(body) = self.strings.first().filter(is_argument) {
            append_string(scan, body, &mut data);
        }
        data
    }

    /// The data of a call with an `iovec` array. Truncated buffers are followed by gaps.
    pub(super) fn vectors(&self, scan: &Scan) -> RawPart {
        let mut data = RawPart::default();
        for body in &self.strings {
            let before = slice(&scan.code, 0..body.start - 1);
            if !before.ends_with(b"iov_base=") && !before.ends_with(b"{") {
                continue;
            }
            let n_before = data.bytes.len();
            append_string(scan, body, &mut data);
            let after = slice(&scan.code, body.end + 1..scan.code.len());
            let len = IOV_LEN.find(after).and_then(|it| parse(group(&it, 1)));
            let missing = len.unwrap_or(0usize);
            let missing = missing.saturating_sub(data.bytes.len() - n_before);
            if missing > 0 {
                data.push_gap(Some(missing as u64), body.end);
            }
        }
        data
    }

    /// The Internet address among the arguments.
    pub(super) fn address(&self, scan: &Scan) -> Option<SocketAddr> {
        let port = parse(group(&PORT.find(&self.unquoted)?, 1))?;
        let mut host = RawPart::default();
        append_string(scan, self.strings.first()?, &mut host);
        let ip: IpAddr = parse(&host.bytes)?;
        Some(SocketAddr::new(ip.to_canonical(), port))
    }
}

/// Appends the bytes of a string up to any malformed escape. The length that the call returns turns
/// the remainder into a gap.
fn append_string(scan: &Scan, body: &Range<usize>, data: &mut RawPart) {
    let _ = unescape::append(scan, body.clone(), EscapeRules::Common, data);
    data.gaps.pop_if(|gap| gap.1.is_none());
}
