//! Prepares parsed parts for decoding, so that each starts at a possible message boundary.

use crate::protocol::event::counted;
use crate::text::hextext::{LineColumn, ParseWarning, Part};
use crate::text::paste::captured::packets::{PacketPayloads, extract_payloads};
use crate::traffic::capture::Format;

/// Length of the shortest capture file header.
const MIN_CAPTURE_BYTES: usize = 24;

/// The name of the capture format, if `parts` are a dump of a capture file.
pub(super) fn capture_format(parts: &[Part]) -> Option<&'static str> {
    let bytes = &parts.first()?.bytes;
    let format = Format::detect(bytes).filter(|_| bytes.len() >= MIN_CAPTURE_BYTES)?;
    Some(format.name())
}

/// Strips packet headers and joins size prefixes to their frames. Returns a note if the parts were
/// packets.
pub(crate) fn prepare(parts: &mut Vec<Part>) -> Option<ParseWarning> {
    let mut note = None;
    if let Some(payloads) = extract_payloads(parts) {
        let first = parts.first().and_then(|part| part.places.first());
        note = Some(ParseWarning {
            place: first.copied().unwrap_or(LineColumn { line: 1, column: 1 }),
            text: describe_packets(&payloads),
        });
        *parts = payloads.parts;
    }
    *parts = join_size_prefixes(std::mem::take(parts));
    note
}

fn describe_packets(payloads: &PacketPayloads) -> String {
    let mut text = format!(
        "the input contains {}; skipped {} of packet headers",
        counted(payloads.n_packets, "packet"),
        counted(payloads.n_header_bytes, "byte"),
    );
    if payloads.n_empty > 0 {
        text += &format!("; {} carried no data", counted(payloads.n_empty, "packet"));
    }
    if payloads.n_repeated > 0 {
        let packets = counted(payloads.n_repeated, "packet");
        text += &format!("; {packets} carried only duplicate data");
    }
    text
}

/// Joins each 4-byte part to the next part if it holds that part's length. Programs often read,
/// and therefore log, the size and the frame separately.
fn join_size_prefixes(parts: Vec<Part>) -> Vec<Part> {
    let mut joined: Vec<Part> = Vec::new();
    for part in parts {
        match joined.last_mut() {
            Some(prefix) if part.bytes.len() > 4 && as_size(prefix) == Some(part.bytes.len()) => {
                // A length that is right proves that nothing is missing.
                prefix.append(&Part { holes: Vec::new(), notes: Vec::new(), ..part });
            }
            _ => joined.push(part),
        }
    }
    joined
}

/// The value of `part`, if it is exactly one non-negative int32.
fn as_size(part: &Part) -> Option<usize> {
    let bytes = part.bytes.as_slice().try_into().ok()?;
    usize::try_from(i32::from_be_bytes(bytes)).ok()
}
