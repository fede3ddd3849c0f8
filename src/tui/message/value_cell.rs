//! The text in the value column of one tree row: a field's value, or a summary of its content.

use unicode_width::UnicodeWidthStr;

use super::{open_message::OpenMessage, summary::Summariser};
use crate::analysis::model::{Wording, escape, is_quoted, length_note};
use crate::message::tree::NodeId;
use crate::output::render::cut_to_width;
use crate::protocol::event::{Shape, Value};
use crate::protocol::explain::stream_time;

/// The start of a value, as in `= 42`.
pub(super) const EQUALS: &str = "= ";

/// The most that a summary without an error claims. It gets more only where the row is blank.
const NEEDED_SUMMARY_WIDTH: usize = 12;

/// Number of bytes shown of a text value.
const MAX_TEXT_BYTES: usize = 256;

/// A value or a summary.
pub(super) struct ValueCell {
    /// The shortest form first. Later forms of a summary have more details.
    forms: Vec<String>,
    /// The note on a string's length prefix, such as ` (compact, len+1=7)`.
    length_note: String,
    /// The width for which the name and the type move aside.
    pub needed_width: usize,
    /// The width that it takes if there is blank space after the type.
    pub wanted_width: usize,
    pub has_error: bool,
}

impl ValueCell {
    /// The cell of node `id`, for which other outputs print `printed`.
    pub(super) fn new(message: &OpenMessage, id: NodeId, printed: Option<&str>) -> ValueCell {
        // The documented layouts have no summaries.
        let has_summary = message.has_children(id) && message.wording() == Wording::Counted;
        let summary = has_summary.then(|| ValueCell::of_summary(message, id, printed));
        summary.flatten().unwrap_or_else(|| ValueCell::of_value(message, id, printed))
    }

    pub(super) fn drop_length_note(&mut self) {
        self.length_note.clear();
        self.wanted_width = self.needed_width;
    }

    /// The longest form that fits in `width` cells, or else the start of the shortest.
    pub(super) fn text(&self, width: usize) -> String {
        let fitting = self.forms.iter().rfind(|form| form.width() <= width);
        let form = fitting.or(self.forms.first()).map_or("", String::as_str);
        cut_to_width(&format!("{form}{}", self.length_note), width)
    }

    fn of_value(message: &OpenMessage, id: NodeId, printed: Option<&str>) -> ValueCell {
        let tree = &message.tree;
        let printed = printed.unwrap_or_default();
        let value = tree.value(id).filter(|_| !tree.is_hidden(id));
        let note = match value {
            Some(Value::String(bytes, prefix) | Value::Bytes(bytes, prefix)) => {
                length_note(prefix, Some(bytes.len()))
            }
            Some(Value::Null(prefix)) => length_note(prefix, None),
            _ => String::new(),
        };
        let (bare, length_note) = match (value, printed.strip_suffix(&note)) {
            // `printed` has only the start of a long text.
            (Some(value @ (Value::String(bytes, _) | Value::Bytes(bytes, _))), _)
                if is_quoted(value) =>
            {
                match tree.node(id).and_then(|node| stream_time(node, value)) {
                    Some(time) => (format!("stream time {time}"), note),
                    None => (quoted(bytes), note),
                }
            }
            (_, Some(bare)) => (bare.to_owned(), note),
            (_, None) => (printed.to_owned(), String::new()),
        };
        let text = if bare.is_empty() { bare } else { format!("{EQUALS}{bare}") };
        ValueCell {
            needed_width: text.width(),
            wanted_width: text.width() + length_note.width(),
            forms: vec![text],
            length_note,
            has_error: message.leaves.is_error(id),
        }
    }

    /// Summarises a folded node or an array element. The rows below any other node say it all.
    fn of_summary(message: &OpenMessage, id: NodeId, printed: Option<&str>) -> Option<ValueCell> {
        let (tree, leaves) = (message.tree.as_ref(), &message.leaves);
        let node = tree.node(id)?;
        if message.is_unfolded(id) && node.index.is_none() {
            return None;
        }
        let size = match node.shape {
            Shape::Struct { .. } => "",
            _ => printed.unwrap_or_default(),
        };
        let summary = Summariser { tree, leaves }.summary(id, size);
        let mut text = match size {
            "" => summary.essence,
            _ => format!("{EQUALS}{}", summary.essence),
        };
        let needed_width = match summary.has_error {
            true => text.width(),
            false => text.width().clamp(1, NEEDED_SUMMARY_WIDTH.max(EQUALS.len() + size.len())),
        };
        let mut forms = vec![text.clone()];
        for (detail, n_details) in summary.details.iter().zip(1..) {
            text.push_str(detail);
            let is_cut = n_details < summary.details.len();
            forms.push(format!("{text}{}", if is_cut { " …" } else { "" }));
        }
        (!text.is_empty()).then(|| ValueCell {
            forms,
            length_note: String::new(),
            needed_width,
            wanted_width: needed_width,
            has_error: summary.has_error,
        })
    }
}

fn quoted(text: &[u8]) -> String {
    match text.get(..MAX_TEXT_BYTES) {
        Some(start) if start.len() < text.len() => {
            format!("\"{}…\"", escape(whole_characters(start)))
        }
        _ => format!("\"{}\"", escape(text)),
    }
}

/// Drops an incomplete UTF-8 sequence from the end of `text`.
pub(super) fn whole_characters(text: &[u8]) -> &[u8] {
    let rest = text.utf8_chunks().last().map_or(0, |chunk| chunk.invalid().len());
    text.get(..text.len() - rest).unwrap_or(text)
}
