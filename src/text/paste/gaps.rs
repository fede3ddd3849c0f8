//! Splits a part where bytes are missing from the paste.

use std::ops::Range;

use crate::text::hextext::{Comment, Gap, Note, Part};

/// Splits `part` into chunks of contiguous bytes. Each gap stays at the end of the preceding chunk.
pub(crate) fn split_at_gaps(part: &Part) -> Vec<Part> {
    let mut chunks: Vec<Part> = Vec::new();
    let mut from = 0;
    let is_interior = |gap: &&Gap| gap.at > 0 && gap.at < part.bytes.len();
    let holes = part.holes.iter().filter(is_interior);
    let ends = holes.map(|gap| (gap.at, Some(*gap)));
    let last = part.holes.iter().find(|gap| gap.at == part.bytes.len());
    for (end, gap) in ends.chain([(part.bytes.len(), last.copied())]) {
        // Two gap markers at one offset form a single gap of unknown length.
        if end == from
            && let (Some(before), Some(gap)) = (chunks.last_mut(), gap)
        {
            before.holes = vec![Gap { at: before.bytes.len(), len: None, ..gap }];
            continue;
        }
        let holes =
            gap.map(|gap| Gap { at: end.saturating_sub(from), ..gap }).into_iter().collect();
        chunks.push(Part { holes, ..slice(part, from..end) });
        from = end;
    }
    chunks
}

/// The number of bytes after the gap that belong to the last message of `chunk`. Returns `None` if
/// the gap has an unknown length or extends past that message.
pub(crate) fn remaining_after_gap(chunk: &Part) -> Option<usize> {
    let gap = usize::try_from(chunk.holes.first()?.len?).ok()?;
    let mut rest = chunk.bytes.as_slice();
    while let Some((size, content)) = rest.split_first_chunk() {
        let size = usize::try_from(i32::from_be_bytes(*size)).ok()?;
        match content.get(size..) {
            Some(next) => rest = next,
            None => return (size - content.len()).checked_sub(gap),
        }
    }
    None
}

/// Splits `chunk` after its first `len` bytes.
pub(crate) fn split_at(chunk: &Part, len: usize) -> (Part, Part) {
    let len = len.min(chunk.bytes.len());
    let (mut start, mut rest) = (slice(chunk, 0..len), slice(chunk, len..chunk.bytes.len()));
    start.holes = chunk.holes.iter().filter(|gap| gap.at == len).copied().collect();
    let holes = chunk.holes.iter().filter(|gap| gap.at > len);
    rest.holes = holes.map(|gap| Gap { at: gap.at - len, ..*gap }).collect();
    (start, rest)
}

/// The bytes of `part` in `range`, with their comments but without gaps.
pub(super) fn slice(part: &Part, range: Range<usize>) -> Part {
    let first = part.notes.partition_point(|note| note.at < range.start);
    let notes = part.notes.iter().skip(first).take_while(|note| note.at < range.end);
    let shift = |note: &Note| Note {
        at: note.at.saturating_sub(range.start),
        end: note.end.min(range.end).saturating_sub(range.start),
        ..note.clone()
    };
    Part {
        label: part.label.clone(),
        heading: part.heading.clone(),
        way: part.way,
        bytes: part.bytes.get(range.clone()).unwrap_or_default().to_vec(),
        places: part.places.get(range.clone()).unwrap_or_default().to_vec(),
        holes: Vec::new(),
        notes: notes.map(shift).collect(),
        comments: comments_in(&part.comments, range, part.bytes.len()),
    }
}

/// Of the `comments` on `len` bytes, those that start in `range`, with offsets from its start. Those
/// below the last byte go with that byte.
pub(super) fn comments_in(comments: &[Comment], range: Range<usize>, len: usize) -> Vec<Comment> {
    let first_from = |at| comments.partition_point(|it| it.bytes.start < at);
    let end = if range.end >= len { comments.len() } else { first_from(range.end) };
    let offset = |at: usize| at.clamp(range.start, range.end) - range.start;
    let own = comments.get(first_from(range.start)..end).unwrap_or_default().iter();
    own.map(|it| Comment {
        bytes: offset(it.bytes.start)..offset(it.bytes.end),
        text: it.text.clone(),
    })
    .collect()
}
