//! What masking changes in the wire bytes of a message, if every length is to stay the same.

use std::ops::Range;

use super::{
    malformed::header,
    partial::{body, kept_lengths, role},
    serialize::checksum,
};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Code, Problem, Role, Severity};
use crate::protocol::wire::{BufferId, Cursor, Span, gaps};

/// The changes to the frame of a message.
pub(crate) struct InPlace {
    /// The secrets, in order.
    pub(crate) hidden: Vec<Range<usize>>,
    /// The offset and the new bytes of the CRC of each batch with a secret, in order.
    pub(crate) checksums: Vec<(usize, [u8; 4])>,
    /// The compressed batches with a secret. All their records are hidden, because masked ones would
    /// compress to another length.
    pub(crate) n_compressed: usize,
    /// Whether the message is malformed and has a secret, so that masking hides its fault.
    pub(crate) is_malformed: bool,
}

/// Masks what the whole, strict `tree` or its shown reading masks.
pub(crate) fn mask_in_place(mut tree: Tree) -> InPlace {
    if let Some(recovered) = tree.recovered().cloned() {
        tree.keep_secrets_of(&recovered);
    }
    let checksums = tree.nodes().filter_map(|id| {
        if !matches!(tree.node(id)?.role, Role::Checksum { .. }) {
            return None;
        }
        let (field, batch) = (tree.span(id), tree.span(tree.parent(id)?));
        let covered = Span::new(field.buffer, field.at, batch.end());
        if field.buffer != BufferId::FRAME || !tree.hides_any(covered) {
            return None;
        }
        let (_, crc) = checksum(&tree, id, tree.masked(covered).to_mut())?;
        Some((field.at, crc.to_be_bytes()))
    });
    let lengths = lengths_before_gaps(&tree);
    let in_frame = tree.hidden().iter().filter(|it| it.buffer == BufferId::FRAME);
    let hidden = in_frame.flat_map(|it| gaps::captured(it.at..it.end(), &lengths));
    let sources = tree.buffers().iter().filter_map(|buffer| buffer.source);
    let compressed = sources.filter(|&it| it.buffer == BufferId::FRAME && tree.hides_any(it));
    InPlace {
        hidden: hidden.collect(),
        checksums: checksums.collect(),
        n_compressed: compressed.count(),
        is_malformed: tree.has_secrets()
            && tree.decoding_problems().any(|it| is_fault(&it.problem)),
    }
}

fn is_fault(problem: &Problem) -> bool {
    problem.severity == Severity::Error && problem.code != Code::Gap
}

/// The lengths of the fields and records that a gap cuts, in order. They are undecoded with their
/// content, but as filler they would make the message look malformed.
fn lengths_before_gaps(tree: &Tree) -> Vec<Range<usize>> {
    let mut lengths = kept_lengths(tree);
    if let Some((id, len)) = cut_length(tree) {
        lengths.entry(id).or_insert(len);
    }
    let spans = lengths.into_iter().map(|(id, len)| Span { len, ..tree.span(id) });
    let in_frame = spans.filter(|span| span.buffer == BufferId::FRAME);
    let mut ranges = Vec::from_iter(in_frame.map(|span| span.at..span.end()));
    ranges.sort_unstable_by_key(|range| range.start);
    ranges
}

/// The undecoded leaf that follows the last field before a gap, and the size of the length that it
/// starts with. `None` if the message has any error but the gap.
fn cut_length(tree: &Tree) -> Option<(NodeId, usize)> {
    let leaf = tree.after(body(tree)?)?;
    if !tree.has_gaps()
        || role(tree, leaf) != Role::Undecoded
        || tree.problems().iter().any(|it| is_fault(&it.problem))
    {
        return None;
    }
    let span = tree.span(leaf);
    let len = if tree.field(header(tree)?, "tagged_fields").is_some() {
        let mut cursor = Cursor::new(tree.raw_bytes(span), span.buffer);
        cursor.uvarint().map_or(span.len, |_| cursor.at())
    } else if tree.ends_in_string() {
        size_of::<i16>()
    } else {
        size_of::<i32>()
    };
    Some((leaf, len.min(span.len)))
}
