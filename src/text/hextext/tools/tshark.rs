//! tshark's machine-readable output: `-T json`, `jsonraw`, `ek` and `pdml`.
//!
//! Each packet is one part: the whole frame if present, otherwise the TCP payload. Other fields
//! only repeat those bytes and are ignored. A truncated field is read as far as it goes, with a
//! warning.

use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate, RawPart},
    lex::bytes::hex_value,
    outcome::Family,
};

/// Strings that identify these formats.
const SIGNATURES: [&[u8]; 4] =
    [b"\"_source\"", b"\"layers\"", b"<pdml", b"<field name=\"tcp.payload\""];

/// Fields that hold packet bytes, in order of preference, with their descriptions.
const FIELDS: [(&[u8], &str); 5] = [
    (b"\"frame_raw\"", "the packet frames"),
    (b"\"tcp.payload_raw\"", "the TCP payloads"),
    (b"\"tcp.payload\"", "the TCP payloads"),
    (b"\"tcp_tcp_payload\"", "the TCP payloads"),
    (b"<field name=\"tcp.payload\"", "the TCP payloads"),
];

/// Maximum number of warnings about truncated fields.
const MAX_WARNINGS: usize = 5;

/// Finds packets.
pub(crate) fn find(code: &[u8], found: &mut Findings) {
    let has = |mark: &&[u8]| memchr::memmem::find(code, mark).is_some();
    if !SIGNATURES.iter().any(has) {
        return;
    }
    for (field, what) in FIELDS {
        let packets: Vec<Packet> = memchr::memmem::find_iter(code, field)
            .filter_map(|at| packet(code, at, field))
            .collect();
        let first = packets.iter().find_map(|packet| packet.part.offsets.first());
        let Some(first) = first else {
            continue;
        };
        let truncations = packets.iter().filter_map(Packet::truncation_warning).take(MAX_WARNINGS);
        let mut warnings = vec![(*first, format!("read only {what}; other fields are ignored"))];
        warnings.extend(truncations);
        return found.add(RawCandidate {
            family: Family::Hex,
            notation: "tshark packets",
            is_table: false,
            confidence: confidence::TSHARK_FIELDS,
            evidence: "the text has tshark's field names".into(),
            warnings,
            parts: packets.into_iter().map(|packet| packet.part).collect(),
            comments: Vec::new(),
        });
    }
}

/// The bytes of one packet.
struct Packet {
    part: RawPart,
    /// Text offset at which the field is truncated.
    truncated_at: Option<usize>,
}

impl Packet {
    /// The warning for a truncated field.
    fn truncation_warning(&self) -> Option<(usize, String)> {
        let at = self.truncated_at?;
        let text = match self.part.bytes.len() {
            0 => "this packet's field is truncated before its first byte".to_owned(),
            1 => "this packet's field is truncated after 1 byte".to_owned(),
            len => format!("this packet's field is truncated after {len} bytes"),
        };
        Some((at, text))
    }
}

/// Parses the possibly truncated field whose name is at `at`. Returns `None` if it has no string
/// value.
fn packet(code: &[u8], at: usize, field: &[u8]) -> Option<Packet> {
    let from = at + field.len();
    let rest = code.get(from..)?;
    let start = if field.starts_with(b"<") {
        let end = memchr::memchr2(b'<', b'>', rest).unwrap_or(rest.len());
        let attributes = rest.get(..end)?;
        // `show` comes first and has the same digits, so use it if `value` is missing.
        let after = |name: &[u8]| {
            let found = memchr::memmem::find(attributes, name);
            found.map(|len| from + len + name.len())
        };
        after(b" value=\"").or_else(|| after(b" show=\""))
    } else {
        // `: "00:..."`, and `: ["00..."` of raw fields.
        let is_value = |b: &&u8| b.is_ascii_whitespace() || b":[".contains(b);
        let end = from + rest.iter().take_while(is_value).count();
        match code.get(end) {
            Some(b'"') => Some(end + 1),
            Some(_) => return None,
            None => None,
        }
    };
    Some(match start {
        Some(start) => digits(code, start),
        None => Packet { part: RawPart::default(), truncated_at: Some(code.len()) },
    })
}

/// Reads the bytes from `at` to the closing quote.
fn digits(code: &[u8], mut at: usize) -> Packet {
    let mut part = RawPart::default();
    loop {
        match (code.get(at), code.get(at + 1)) {
            (Some(b'"'), _) => {
                let truncated_at = None;
                return Packet { part, truncated_at };
            }
            (Some(b':'), _) => at += 1,
            (Some(&high), Some(&low)) if high.is_ascii_hexdigit() && low.is_ascii_hexdigit() => {
                part.push(hex_value(high) << 4 | hex_value(low), at);
                at += 2;
            }
            _ => {
                if !part.bytes.is_empty() {
                    part.push_gap(None, at);
                }
                let truncated_at = Some(at);
                return Packet { part, truncated_at };
            }
        }
    }
}
