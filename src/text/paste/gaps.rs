//! Splits a part where bytes are missing from the paste.

use crate::text::hextext::{Gap, Part};

/// Splits `part` into chunks of contiguous bytes. Each gap stays at the end of the preceding chunk.
pub fn split_at_gaps(part: &Part) -> Vec<Part> {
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
        let bytes = part.bytes.get(from..end).unwrap_or_default().to_vec();
        let at = bytes.len();
        chunks.push(Part {
            label: part.label.clone(),
            way: part.way,
            places: part.places.get(from..end).unwrap_or_default().to_vec(),
            holes: gap.map(|gap| Gap { at, ..gap }).into_iter().collect(),
            notes: Vec::new(),
            bytes,
        });
        from = end;
    }
    chunks
}

/// The number of bytes after the gap that belong to the last message of `chunk`. Returns `None` if
/// the gap has an unknown length or extends past that message.
pub fn remaining_after_gap(chunk: &Part) -> Option<usize> {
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
pub fn split_at(chunk: &Part, len: usize) -> (Part, Part) {
    let len = len.min(chunk.bytes.len());
    let part = |range: std::ops::Range<usize>| Part {
        label: chunk.label.clone(),
        way: chunk.way,
        bytes: chunk.bytes.get(range.clone()).unwrap_or_default().to_vec(),
        places: chunk.places.get(range).unwrap_or_default().to_vec(),
        ..Part::default()
    };
    let mut rest = part(len..chunk.bytes.len());
    let holes = chunk.holes.iter().filter(|gap| gap.at > len);
    rest.holes = holes.map(|gap| Gap { at: gap.at - len, ..*gap }).collect();
    (part(0..len), rest)
}
