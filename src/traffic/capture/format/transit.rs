//! Recognises what `2>&1`, a terminal or PowerShell did to a capture on its way to kafscope.
//!
//! `complete` says that the input has ended. Until then, a function that takes it returns `None`
//! if it needs more bytes, so its answer does not depend on how the bytes arrive.

use memchr::{memchr, memchr_iter, memchr2, memmem};

use super::pcap::{self, FILE_HEADER_LEN, PcapLayout};
use super::{pcapng, recovery};

/// The longest run of text that is skipped. A login banner fits.
const MAX_TEXT_LEN: usize = 16 << 10;

/// Enough bytes to detect either format, even with added carriage returns.
const MAGIC_LEN: usize = 20;

/// The most bytes at the start of a record or block that can look like text.
const MAX_TEXTUAL_HEADER_LEN: usize = 8;

/// Each terminal adds a CR before every LF. `ssh -t host kubectl exec -t` can involve two.
const MAX_TERMINALS: usize = 2;

/// How much of a pcap file is searched for the first LF and the record that follows it.
const MAX_PROBE_LEN: usize = 4 << 20;

/// A part of the summary that tcpdump prints when it exits.
pub(crate) const SUMMARY: &str = " received by filter";

/// What follows any lines of text at the start of an input.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Start {
    Capture { text_len: usize },
    Other,
}

impl Start {
    pub(crate) fn detect(bytes: &[u8], complete: bool) -> Option<Start> {
        let text = leading_text(bytes);
        let mut line_starts = [0].into_iter().chain(memchr_iter(b'\n', text).map(|at| at + 1));
        let has_magic = |bytes: &[u8]| pcap::has_magic(bytes) || pcapng_returns(bytes).is_some();
        match line_starts.find(|&at| bytes.get(at..).is_some_and(has_magic)) {
            Some(text_len) => Some(Start::Capture { text_len }),
            None => (complete || bytes.len() >= text.len() + MAGIC_LEN).then_some(Start::Other),
        }
    }
}

fn leading_text(bytes: &[u8]) -> &[u8] {
    let is_text = |byte: &&u8| matches!(byte, b' '..|b'\t'| b'\n' | b'\r' | 0x1b);
    let len = bytes.iter().take(MAX_TEXT_LEN).take_while(is_text).count();
    bytes.get(..len).unwrap_or_default()
}

/// The number of CRs to remove before each LF for `bytes` to start a pcapng file.
fn pcapng_returns(bytes: &[u8]) -> Option<usize> {
    let bytes = bytes.get(..MAGIC_LEN).unwrap_or(bytes);
    (0..=MAX_TERMINALS).find(|&n| pcapng::has_magic(&remove_returns(bytes, n)))
}

/// Removes up to `n` CRs before each LF.
pub(crate) fn remove_returns(bytes: &[u8], n: usize) -> Vec<u8> {
    let mut restored = Vec::with_capacity(bytes.len());
    let mut from = 0;
    for at in memchr_iter(b'\n', bytes) {
        restored.extend_from_slice(trim_returns(bytes.get(from..at).unwrap_or_default(), n));
        from = at;
    }
    restored.extend_from_slice(bytes.get(from..).unwrap_or_default());
    restored
}

/// `bytes` without up to `n` final CRs.
pub(crate) fn trim_returns(bytes: &[u8], n: usize) -> &[u8] {
    (0..n).fold(bytes, |bytes, _| bytes.trim_suffix(b"\r"))
}

/// The leading bytes that are the same whether or not a terminal has added CRs.
pub(crate) fn before_line_ending(bytes: &[u8]) -> &[u8] {
    let line = memchr(b'\n', bytes).and_then(|at| bytes.get(..at));
    trim_returns(line.unwrap_or(bytes), MAX_TERMINALS)
}

/// Whether an entire input is a capture that has to be restored before it can be read.
pub(crate) fn needs_restoring(bytes: &[u8]) -> bool {
    match Start::detect(bytes, true) {
        Some(Start::Capture { text_len }) => text_len > 0 || added_returns(bytes, true) > Some(0),
        _ => false,
    }
}

/// The number of CRs that terminals have provably added before each LF of a capture.
///
/// The magic number of pcapng contains LFs for this purpose. In pcap, the record with the first LF
/// must have the wrong length as it is, and the right one without the CRs.
pub(crate) fn added_returns(bytes: &[u8], complete: bool) -> Option<usize> {
    if let Some(n) = pcapng_returns(bytes) {
        return Some(n);
    }
    let complete = complete || bytes.len() >= MAX_PROBE_LEN;
    let bytes = bytes.get(..MAX_PROBE_LEN).unwrap_or(bytes);
    let n_returns = match memchr(b'\n', bytes) {
        Some(at) => at - before_line_ending(bytes).len(),
        None => return complete.then_some(0),
    };
    if n_returns == 0 {
        return Some(0);
    }
    for n in 0..=n_returns {
        let settled = if complete { bytes } else { trim_returns(bytes, n) };
        match lengths_hold(&remove_returns(settled, n), complete, n < n_returns) {
            Some(true) => return Some(n),
            None if !complete => return None,
            _ => {}
        }
    }
    Some(0)
}

/// Whether pcap records follow each other up to the one after the first LF, or to the end. `None`
/// if the bytes end inside a record. `may_be_lengthened` says that CRs remain before that LF.
fn lengths_hold(bytes: &[u8], complete: bool, may_be_lengthened: bool) -> Option<bool> {
    let layout = PcapLayout::parse(bytes)?;
    let (mut previous, mut rest) = bytes.split_at_checked(FILE_HEADER_LEN)?;
    let mut last_time = 0;
    loop {
        // Bytes that are left over from a lengthened record must not pass for a line of text.
        if !(may_be_lengthened && previous.contains(&b'\n')) {
            let is_start = |bytes: &[u8]| recovery::starts_trusted_header(layout, bytes, last_time);
            rest = rest.get(status_text_len(rest, complete, is_start)?..)?;
        }
        if rest.is_empty() {
            return complete.then_some(true);
        }
        let header = recovery::record_header(layout, rest)?;
        let is_trusted = layout.is_trusted(&header, last_time);
        if !is_trusted || previous.contains(&b'\n') {
            return Some(is_trusted);
        }
        (previous, rest) = rest.split_at_checked(layout.record_len(&header))?;
        last_time = header.time;
    }
}

/// The length of the status messages at the start of `bytes`, or 0 if there are none.
///
/// They are ASCII text with a line ending or CR, up to the end of the input or to a record, which
/// `is_start` recognises. Their wording does not matter.
pub(crate) fn status_text_len(
    bytes: &[u8],
    complete: bool,
    is_start: impl Fn(&[u8]) -> Option<bool>,
) -> Option<usize> {
    let n_ascii = leading_text(bytes).iter().take_while(|byte| byte.is_ascii()).count();
    if n_ascii == MAX_TEXT_LEN {
        // A counter on an idle link writes any amount of text, which is skipped in parts.
        let part = bytes.get(..MAX_TEXT_LEN / 2)?;
        return Some(if is_message(part) { part.len() } else { 0 });
    }
    if n_ascii == bytes.len() && !complete {
        return None;
    }
    let mut found = 0;
    for len in (n_ascii.saturating_sub(MAX_TEXTUAL_HEADER_LEN)..=n_ascii).rev() {
        let (text, rest) = bytes.split_at_checked(len)?;
        if !is_message(text) {
            break;
        }
        // A timestamp can begin with printable bytes, so the end of a word is the likelier boundary.
        let ends_word = text.last().is_some_and(u8::is_ascii_whitespace);
        match is_start(rest) {
            None if !complete => return None,
            None | Some(true) if ends_word => return Some(len),
            Some(true) => found = len,
            _ => {}
        }
    }
    Some(found)
}

fn is_message(text: &[u8]) -> bool {
    memchr2(b'\r', b'\n', text).is_some() && text.iter().any(u8::is_ascii_alphanumeric)
}

/// Whether `prefix` starts a little-endian capture that was decoded as text and written as UTF-16,
/// UTF-8 or ASCII. The magic number is then lost, but the version after it survives.
pub(crate) fn is_reencoded(prefix: &[u8]) -> bool {
    const PCAP_VERSION: &[u8] = b"\x02\0\x04\0\0\0\0\0\0\0\0\0";
    const PCAPNG_VERSION: &[u8] = b"\0\0M<+\x1a\x01\0\0\0";

    if Start::detect(prefix, true) != Some(Start::Other) {
        return false;
    }
    let prefix = prefix.get(..MAX_TEXT_LEN).unwrap_or(prefix);
    let to_ascii = |&[low, high]: &[u8; 2]| if high == 0 && low.is_ascii() { low } else { b'?' };
    let bytes = match prefix.strip_prefix(b"\xff\xfe") {
        Some(units) => units.as_chunks().0.iter().map(to_ascii).collect(),
        None => prefix.to_vec(),
    };
    let text = leading_text(&bytes);
    let rest = bytes.get(text.len()..).unwrap_or_default();
    let is_replaced = |text: &str| text.ends_with(|last: char| last == '?' || !last.is_ascii());
    let is_pcap = rest.starts_with(PCAP_VERSION) && str::from_utf8(text).is_ok_and(is_replaced);
    let has_blank_lines = memmem::find(&remove_returns(text, 1), b"\n\n\n").is_some();
    is_pcap || has_blank_lines && memmem::find(rest, PCAPNG_VERSION).is_some_and(|at| at <= 2)
}
