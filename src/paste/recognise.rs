//! Stateless tests of what a byte sequence is.

use crate::{
    annotate::decode_message,
    decode::{DecodeAs, StructureCandidate, log, split_messages, structure_candidates},
    event::Severity,
    log_segment::Segment,
    payload::Token,
    records::looks_like_records,
    schema::Catalogue,
    tree::Builder,
};

/// A broker's default maximum request size, which also bounds a record batch.
const MAX_BATCH_BYTES: i32 = 100 << 20;

/// Whether `bytes` consist entirely of valid requests.
pub fn is_request(catalogue: &'static Catalogue, bytes: &[u8]) -> bool {
    split_messages(catalogue, DecodeAs::Requests, bytes)
        .into_iter()
        .all(|piece| {
            let frame = bytes.get(piece.range).unwrap_or_default();
            let (tree, _) = decode_message(catalogue, DecodeAs::Requests, piece.framing, frame);
            !tree.has_errors()
        })
}

/// Whether `bytes` start like a known request with a printable client id.
pub(super) fn starts_like_request(catalogue: &'static Catalogue, bytes: &[u8]) -> bool {
    let first = split_messages(catalogue, DecodeAs::Requests, bytes)
        .into_iter()
        .next();
    first.is_some_and(|piece| {
        let frame = bytes.get(piece.range).unwrap_or_default();
        let (_, header) = decode_message(catalogue, DecodeAs::Requests, piece.framing, frame);
        let client_id = header.client_id.unwrap_or_default();
        let is_printable = client_id.chars().all(|c| c.is_ascii_graphic());
        header.plan.is_some() && !client_id.is_empty() && is_printable
    })
}

/// Whether `bytes` match a standalone structure by more than their length.
pub(super) fn is_likely_structure(catalogue: &'static Catalogue, bytes: &[u8]) -> bool {
    structure_candidates(catalogue, bytes)
        .first()
        .is_some_and(StructureCandidate::is_likely)
}

/// Whether `frame` is a size-prefixed SASL token.
pub fn is_sasl_token(frame: &[u8]) -> bool {
    let token = frame.get(4..).unwrap_or_default();
    is_size_prefixed(frame) && (Token::of(token).is_some() || Token::resembles(token))
}

/// Whether the first four bytes hold the length of the rest.
pub(super) fn is_size_prefixed(bytes: &[u8]) -> bool {
    bytes
        .split_first_chunk()
        .is_some_and(|(size, rest)| usize::try_from(i32::from_be_bytes(*size)) == Ok(rest.len()))
}

/// Whether `bytes` are record batches or message set entries: either the first entry is valid, or
/// everything present decodes without errors.
pub fn is_record_data(bytes: &[u8]) -> bool {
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
    let len = bytes
        .get(offset..)
        .and_then(|len| len.first_chunk().copied());
    len.map(i32::from_be_bytes)
        .is_none_or(|len| (-1..=size).contains(&len))
}
