//! Finds the runs of frames in a stream that has stray bytes or a wrong size.

use std::ops::Range;

use crate::protocol::decode::{DecodeAs, framing::size};

/// After one request and its response, further bytes are rather a fault of those.
const MIN_FRAMES: usize = 3;

/// The most stray bytes after a frame that also follows some.
const MAX_STRAY_BYTES: usize = 8;

/// Bytes between two runs of valid frames, or at either end of a stream.
pub(super) struct Interruption {
    pub(super) range: Range<usize>,
    /// The start of the valid frame before it, or its own if there is none.
    pub(super) previous: usize,
}

/// The interruptions in order. `is_valid` is asked about the content of each frame in turn.
pub(super) fn interruptions(
    bytes: &[u8],
    mut is_valid: impl FnMut(&[u8]) -> bool,
) -> Vec<Interruption> {
    let frame_end = |at: usize| {
        let size = size(bytes.get(at..)?).filter(|&size| size >= DecodeAs::MIN_HEADER_LEN)?;
        at.checked_add(4 + size).filter(|&end| end <= bytes.len())
    };
    let chain = |at| std::iter::successors(frame_end(at), |&end| frame_end(end));
    if chain(0).last() == Some(bytes.len()) {
        return Vec::new();
    }
    let mut is_valid_at =
        |at| frame_end(at).and_then(|end| bytes.get(at + 4..end)).is_some_and(&mut is_valid);
    let (mut found, mut n_valid, mut start) = (Vec::new(), 0, 0);
    loop {
        // A malformed frame belongs to the run if its size leads to a valid one.
        let (mut at, mut last) = (start, start..start);
        for end in chain(start) {
            if is_valid_at(at) {
                (n_valid, last) = (n_valid + 1, at..end);
            }
            at = end;
        }
        if at == bytes.len() {
            break;
        }
        // A frame within a field would not be followed by another.
        let resumes = |&at: &usize| {
            let n_stray = if at - last.end <= MAX_STRAY_BYTES { MAX_STRAY_BYTES } else { 0 };
            frame_end(at).is_some_and(|end| {
                is_valid_at(at)
                    && (end..=end + n_stray).any(|next| next == bytes.len() || is_valid_at(next))
            })
        };
        start = (last.end + 1..bytes.len()).find(resumes).unwrap_or(bytes.len());
        found.push(Interruption { range: last.end..start, previous: last.start });
    }
    if n_valid < MIN_FRAMES { Vec::new() } else { found }
}
