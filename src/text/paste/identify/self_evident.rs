//! Scores the types that need no layout: those that a signature or the syntax of a token shows.

use super::{
    evidence::{CONVINCING, Score, VALID_CHECKSUM},
    frame_type::{FrameType, Scored},
    raw_evidence::{SIGNATURE, token_score},
};
use crate::protocol::decode::Framing;
use crate::protocol::records::{Codec, decompressed};
use crate::source::log_segment::Segment;
use crate::text::paste::signatures;
use crate::traffic::capture::Format;

/// Bytes that are decompressed to see what a block contains.
pub(crate) const MAX_PROBE_BYTES: usize = 1 << 20;

/// The types that the first bytes announce, such as a compressed block or another protocol.
pub(crate) fn by_signature(bytes: &[u8]) -> Vec<Scored> {
    let mut found = Vec::new();
    let mut push = |ty, score| found.push(Scored { ty, score });
    let signature = || Score::of(SIGNATURE, "its signature");
    if bytes == [0; 4] {
        push(FrameType::EmptyFrame, Score::of(CONVINCING, "a size of 0"));
    }
    if let Some(name) = signatures::foreign(bytes) {
        push(FrameType::Foreign(name), signature());
    }
    let codec = signatures::codec(bytes);
    let content = decompressed(codec.unwrap_or(Codec::Snappy), bytes, MAX_PROBE_BYTES);
    match codec {
        Some(_) if Format::detect(&content).is_some() => {
            push(FrameType::Foreign("compressed packet capture"), signature());
        }
        Some(codec) => push(FrameType::Compressed(codec), signature()),
        None if Segment::starts_with_valid_batch(&content) => {
            let score = Score::of(SIGNATURE, VALID_CHECKSUM);
            push(FrameType::Compressed(Codec::Snappy), score);
        }
        None => {}
    }
    found
}

/// The framings in which `bytes` are a SASL token. `is_expected` says whether one with a size prefix is due.
pub(crate) fn as_token(bytes: &[u8], is_expected: bool) -> Vec<Scored> {
    let mut found = Vec::new();
    if let Some(score) = token_score(bytes) {
        found.push(Scored { ty: FrameType::SaslToken(Framing::Bare), score });
    }
    let Some(([0, 0, _, _], token)) = bytes.split_first_chunk() else {
        return found;
    };
    let expected = is_expected.then(|| Score::of(CONVINCING, "SaslHandshake version 0"));
    if let Some(mut score) = token_score(token).or(expected) {
        score.add_size_prefix(bytes, false);
        // A token with a wrong size must still be masked.
        score.bits = score.bits.max(CONVINCING + 1.0);
        found.push(Scored { ty: FrameType::SaslToken(Framing::Sized), score });
    }
    found
}
