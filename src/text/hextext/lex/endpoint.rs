//! Finds the port numbers in log lines, so that their digits are not read as data.

use std::{
    net::{IpAddr, Ipv4Addr},
    ops::Range,
};

use super::bytes::{byte, slice, word_end};

/// The longest host name, which bounds the search backwards from a port.
const MAX_HOST_LEN: usize = 255;

/// The most punctuation between a name and its port, as in `port": "9092`.
const MAX_SEPARATOR_LEN: usize = 5;

/// The ports of a text, each with its host and librdkafka's broker id, in order.
#[derive(Debug)]
pub(crate) struct Endpoints(Vec<Range<usize>>);

impl Endpoints {
    pub(crate) fn of(code: &[u8]) -> Endpoints {
        let mut found: Vec<Range<usize>> = Vec::new();
        let mut at = 0;
        while at < code.len() {
            let word = at..word_end(code, at);
            at = word.end + 1;
            let previous_end = found.last().map_or(0, |last| last.end);
            if is_port_number(slice(code, word.clone()))
                && let Some(start) = endpoint_start(code, &word, previous_end)
            {
                let id = word.end + 1..word_end(code, word.end + 1);
                let has_id = byte(code, word.end) == b'/' && is_decimal(slice(code, id.clone()));
                let end = if has_id { id.end } else { word.end };
                found.push(start.max(previous_end)..end);
                at = end + 1;
            }
        }
        Endpoints(found)
    }

    /// The end of the endpoint that contains `at`.
    pub(crate) fn end(&self, at: usize) -> Option<usize> {
        let found = self.0.get(self.0.partition_point(|range| range.end <= at))?;
        (found.start <= at).then_some(found.end)
    }
}

fn is_decimal(word: &[u8]) -> bool {
    !word.is_empty() && word.iter().all(u8::is_ascii_digit)
}

fn is_port_number(word: &[u8]) -> bool {
    matches!(word, [b'1'..=b'9', _, ..]) && parse::<u16>(word).is_some()
}

fn parse<T: std::str::FromStr>(text: &[u8]) -> Option<T> {
    std::str::from_utf8(text).ok()?.parse().ok()
}

/// The start of the endpoint that ends in `port`, if the text before it shows that it is a port.
fn endpoint_start(code: &[u8], port: &Range<usize>, previous_end: usize) -> Option<usize> {
    let before = slice(code, port.start.saturating_sub(MAX_HOST_LEN)..port.start);
    let separator = tail(before, |byte| b" \t:=.,\"'([>".contains(&byte));
    if !(1..=MAX_SEPARATOR_LEN).contains(&separator.len()) {
        return None;
    }
    let is_attached = matches!(separator, [.., b':' | b'.']);
    let host_end = port.start - if is_attached { 1 } else { separator.len() };
    let before = slice(code, host_end.saturating_sub(MAX_HOST_LEN)..host_end);
    let bracket = usize::from(before.ends_with(b"]"));
    let before = slice(before, 0..before.len() - bracket);
    let host = tail(before, |byte| byte.is_ascii_alphanumeric() || b".-_:%".contains(&byte));
    let host_start = host_end - bracket - host.len();

    // In a row of equally wide groups, the number is one of them: `data:1234 5678`.
    let next = slice(code, port.end + 1..word_end(code, port.end + 1));
    let is_in_row = b" :.-".contains(&byte(code, port.end))
        && next.len() == port.len()
        && next.iter().all(u8::is_ascii_hexdigit)
        && !(next.len() == 4 && next.starts_with(b"00"));
    if let Some(address) = address(host) {
        let is_port = match separator {
            [.., b':'] => !is_in_row || byte(code, port.end) == b' ',
            [.., b'.'] => port.len() > 2,
            // `nc 10.0.0.1 9092`, `('::1', 9092)`
            _ => port.len() > 3 && !is_in_row,
        };
        return is_port.then_some(host_start + host.len() - address.len());
    }
    if port.len() < 3 || is_in_row {
        return None;
    }
    let name = tail(host, |byte| byte.is_ascii_alphabetic()).to_ascii_lowercase();
    let is_named = name.ends_with(b"port")
        || [&b"ports"[..], b"spt", b"dpt", b"htons", b"localhost"].contains(&name.as_slice());
    // `ports 9092, 9093`, `('kafka', 9092)`
    let is_listed = match separator {
        [b',', ..] => host_end == previous_end,
        [b'"' | b'\'', b',', ..] => port.len() > 3,
        _ => false,
    };
    if is_named || is_listed {
        return Some(port.start);
    }
    // A word and a number alone on their line are a field of a message: `crc:1234`.
    let is_field = host.len() == name.len()
        && (host_start == 0 || byte(code, host_start - 1) == b'\n')
        && matches!(byte(code, port.end), b'\n' | b'\r' | 0);
    let is_port = separator.ends_with(b":") && port.len() > 3 && !is_field && !is_hex_group(host);
    is_port.then(|| host_end - bracket - tail(host, |byte| byte != b':').len())
}

/// The IP address that `host` is, after any `label:` and without its zone.
fn address(host: &[u8]) -> Option<&[u8]> {
    let without_zone = host.split(|&byte| byte == b'%').next()?;
    if is_ip_address(without_zone) {
        return Some(host);
    }
    let last = tail(host, |byte| byte.is_ascii_digit() || byte == b'.');
    parse::<Ipv4Addr>(last).map(|_| last)
}

/// Eight hex groups of equal width have the syntax of an IPv6 address too, but are data.
fn is_ip_address(text: &[u8]) -> bool {
    let has_width = |width| text.split(|&byte| byte == b':').all(|group| group.len() == width);
    parse::<IpAddr>(text).is_some() && !has_width(2) && !has_width(4)
}

/// Whether the word before a colon is the offset of a dump row, or the previous group of hex.
fn is_hex_group(host: &[u8]) -> bool {
    let word = tail(host, |byte| byte != b':');
    let word = word.trim_prefix(b"0x");
    let is_name = matches!(word, [] | [b'a'..=b'z'] | [b'a'..=b'z', _]) && word.len() == host.len();
    word.iter().all(u8::is_ascii_hexdigit) && !is_name
}

/// The longest suffix of `text` whose bytes all satisfy `is_part`.
fn tail(text: &[u8], is_part: impl Fn(u8) -> bool) -> &[u8] {
    text.rsplit(|&byte| !is_part(byte)).next().unwrap_or(text)
}
