//! Names from release 0.1.0 that have since been moved or renamed.

use super::{PasteError, identify::raw_evidence::is_size_prefixed, prepare::capture_format};
use crate::message::annotate::decode_message;
use crate::message::tree::Builder;
use crate::protocol::decode::{DecodeAs, log, split_messages};
use crate::protocol::event::Severity;
use crate::protocol::payload::Token;
use crate::protocol::records::looks_like_records;
use crate::protocol::schema::Catalogue;
use crate::source::log_segment::Segment;
use crate::text::hextext::Part;

pub use super::{
    PacketPayloads as Unpacked, extract_payloads as unpack,
    gaps::{remaining_after_gap as owed, split_at as split, split_at_gaps as pieces},
    prepare::prepare,
    rank::{
        first_error as tree_problem, first_message_error as message_problem, measure_fit as fit,
    },
};

/// A broker's default maximum request size, which also bounds a record batch.
const MAX_BATCH_BYTES: i32 = 100 << 20;

/// An error message if `parts` are a dump of a capture file rather than of messages.
pub fn capture_in(parts: &[Part]) -> Option<String> {
    capture_format(parts).map(|format| PasteError::CaptureDump { format }.to_string())
}

/// Whether `bytes` consist entirely of valid requests.
pub fn is_request(catalogue: &'static Catalogue, bytes: &[u8]) -> bool {
    split_messages(catalogue, DecodeAs::Requests, bytes).into_iter().all(|piece| {
        let frame = bytes.get(piece.range).unwrap_or_default();
        let (tree, _) = decode_message(catalogue, DecodeAs::Requests, piece.framing, frame);
        !tree.has_errors()
    })
}

/// Whether `frame` is a size-prefixed SASL token.
pub fn is_token(frame: &[u8]) -> bool {
    let token = frame.get(4..).unwrap_or_default();
    is_size_prefixed(frame) && (Token::of(token).is_some() || Token::resembles(token))
}

/// Whether `bytes` are record batches or message set entries: either the first entry is valid, or
/// everything present decodes without errors.
pub fn is_log(bytes: &[u8]) -> bool {
    let size = bytes.get(8..).and_then(|size| size.first_chunk().copied());
    let is_plausible = size
        .map(i32::from_be_bytes)
        .is_some_and(|size| size <= MAX_BATCH_BYTES && is_key_length_plausible(bytes, size));
    Segment::starts_with_valid_batch(bytes)
        || is_plausible && looks_like_records(bytes) && {
            let (tree, ()) = Builder::build(bytes.to_vec(), log);
            let mut problems = tree.problems().iter();
            problems.all(|found| found.problem.severity < Severity::Error)
        }
}

/// For magic 0 and 1, whether the first entry's key fits within `size`. This stands in for the
/// checksum, which cannot be verified if the entry is truncated.
fn is_key_length_plausible(bytes: &[u8], size: i32) -> bool {
    let offset = match bytes.get(16) {
        Some(0) => 18,
        Some(1) => 26,
        _ => return true,
    };
    let len = bytes.get(offset..).and_then(|len| len.first_chunk().copied());
    len.map(i32::from_be_bytes).is_none_or(|len| (-1..=size).contains(&len))
}
