//! Strings and bytes, cut to the width that a summary has for one value.

use crate::analysis::model::{MAX_WHOLE_STRING_BYTES, escape, escape_payload, hex};
use crate::message::tree::{NodeId, Tree};
use crate::output::render::cut_to_width;
use crate::protocol::value_format::interpret::as_text;
use crate::protocol::wire::Span;

/// Width of one value.
pub(super) const MAX_VALUE_WIDTH: usize = 48;

/// Number of bytes shown of a value that is not text.
const MAX_HEX_BYTES: usize = 8;

pub(super) fn bytes_text(bytes: &[u8]) -> String {
    match (text_start(bytes), bytes.get(..MAX_HEX_BYTES)) {
        (Some(text), _) => format!("\"{}\"", short_text(text)),
        (None, Some(start)) if start.len() < bytes.len() => format!("0x{}…", hex(start)),
        (None, _) => format!("0x{}", hex(bytes)),
    }
}

/// A key or value that was decoded from text, such as JSON, as that text.
pub(super) fn payload_text(tree: &Tree, id: NodeId) -> Option<String> {
    let span = tree.value_span(id);
    let bytes = tree.masked(Span { len: span.len.min(4 * MAX_VALUE_WIDTH), ..span });
    let text = text_start(&bytes)?;
    Some(cut_to_width(&escape_payload(text, &tree.masked(span)), MAX_VALUE_WIDTH))
}

/// As much of `bytes` as a summary can show, if that is text.
fn text_start(bytes: &[u8]) -> Option<&[u8]> {
    let start = bytes.get(..4 * MAX_VALUE_WIDTH).unwrap_or(bytes);
    let text = start.utf8_chunks().next().map_or("", |chunk| chunk.valid());
    // The limit may split a character.
    let is_whole = text.len() == start.len() || text.len() + 4 > 4 * MAX_VALUE_WIDTH;
    (is_whole && as_text(text.as_bytes()).is_some()).then_some(text.as_bytes())
}

/// A name is whole here, and is shortened only when the line is fitted. A sentence is cut.
pub(super) fn string_text(text: &[u8]) -> String {
    let is_name = text.len() <= MAX_WHOLE_STRING_BYTES && !text.contains(&b' ');
    if is_name { escape(text) } else { short_text(text) }
}

fn short_text(text: &[u8]) -> String {
    let start = text.get(..4 * MAX_VALUE_WIDTH).unwrap_or(text);
    cut_to_width(&escape(start), MAX_VALUE_WIDTH)
}
