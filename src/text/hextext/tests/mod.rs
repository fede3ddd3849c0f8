//! End-to-end tests of [`read`] on complete pastes.

mod debuggers;
mod display_escapes;
mod escapes;
mod follow_stream;
mod lists;
mod log_frames;
mod log_prefixes;
mod notations;
mod omissions;
mod rejections;
mod round_trip;
mod surrounding_text;

use super::*;

/// A Metadata v0 request: 22 bytes with text in the middle.
const METADATA: &[u8] = b"\0\0\0\x12\0\x03\0\0\0\0\x01\x2c\0\x04demo\0\0\0\0";

/// The best candidate.
fn best(paste: &str) -> Candidate {
    match read(paste.as_bytes()) {
        ParseOutcome::Bytes(candidates) => candidates[0].clone(),
        other => panic!("{other:?} for {paste}"),
    }
}

/// The bytes of each part of the best candidate.
fn parts(paste: &str) -> Vec<Vec<u8>> {
    best(paste).parts.into_iter().map(|part| part.bytes).collect()
}

/// Asserts that a paste is recognised as `notation` and contains the Metadata request.
#[track_caller]
fn assert_metadata(notation: &str, paste: &str) -> Candidate {
    let candidate = best(paste);
    assert_eq!(candidate.bytes(), METADATA, "{paste}");
    assert_eq!(candidate.notation, notation, "{paste}");
    for part in &candidate.parts {
        assert_eq!(part.bytes.len(), part.places.len());
    }
    candidate
}
