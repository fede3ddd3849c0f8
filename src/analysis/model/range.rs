//! The offset and size of a span, as all outputs write them.

use crate::message::tree::Tree;
use crate::protocol::wire::Span;

/// Formats a span as offset and length, prefixed with the buffer number if it is decompressed data.
pub fn range(span: Span) -> String {
    numbered_range(span.buffer.0.into(), span)
}

/// Like [`range`], for a span of `tree`, in which a buffer's number may differ from its id.
pub(crate) fn range_in(tree: &Tree, span: Span) -> String {
    numbered_range(tree.buffer_number(span.buffer), span)
}

fn numbered_range(number: u32, span: Span) -> String {
    match number {
        0 => format!("[0x{:04x}, {}B]", span.at, span.len),
        _ => format!("[{number}:0x{:04x}, {}B]", span.at, span.len),
    }
}
