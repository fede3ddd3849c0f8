//! The text in the value column of one tree row: a field's value, or a summary of its content.

use super::summary::Summariser;
use crate::analysis::model::{Wording, escape, is_quoted, length_note_of};
use crate::message::tree::NodeId;
use crate::output::render::{EQUALS, ValueText};
use crate::protocol::event::{Shape, Text, Value};
use crate::protocol::explain::stream_time;
use crate::tui::message::open::open_message::OpenMessage;

/// Number of bytes shown of a text value.
const MAX_TEXT_BYTES: usize = 256;

/// A value or a summary.
pub(in crate::tui::message) struct ValueCell {
    pub text: ValueText,
    pub has_error: bool,
}

impl ValueCell {
    /// The cell of node `id`, for which other outputs print `printed`.
    pub(in crate::tui::message) fn new(
        message: &OpenMessage,
        id: NodeId,
        printed: Option<&str>,
    ) -> ValueCell {
        if message.tree.fault(id).is_some() {
            let text = ValueText::of_field(&message.tree, id, printed);
            return ValueCell { text, has_error: true };
        }
        // The documented layouts have no summaries.
        let has_summary = message.has_children(id) && message.wording() == Wording::Counted;
        let summary = has_summary.then(|| ValueCell::of_summary(message, id, printed));
        summary.flatten().unwrap_or_else(|| ValueCell::of_value(message, id, printed))
    }

    fn of_value(message: &OpenMessage, id: NodeId, printed: Option<&str>) -> ValueCell {
        let tree = &message.tree;
        // `printed` has only the start of a long text.
        let longer = match tree.value(id).filter(|_| !tree.is_all_hidden(id)) {
            Some(value @ (Value::String(bytes, _) | Value::Bytes(bytes, _)))
                if is_quoted(value) =>
            {
                let time = tree.node(id).and_then(|node| stream_time(node, value));
                let text = time.map_or_else(|| quoted(bytes), |time| format!("stream time {time}"));
                Some(text + &length_note_of(tree, id))
            }
            _ => None,
        };
        let text = ValueText::of_field(tree, id, longer.as_deref().or(printed));
        ValueCell { text, has_error: message.leaves.is_error(id) }
    }

    /// Summarises a folded node or an array element. The rows below any other node say it all.
    fn of_summary(message: &OpenMessage, id: NodeId, printed: Option<&str>) -> Option<ValueCell> {
        let (tree, leaves) = (message.tree.as_ref(), &message.leaves);
        let node = tree.node(id)?;
        let summariser = Summariser { tree, leaves, inferred_names: &message.inferred_names };
        if let Some(content) = summariser.payload(id, !message.is_unfolded(id)) {
            let text = ValueText::of_summary(vec![EQUALS + Text::data(&content)], 0);
            return Some(ValueCell { text, has_error: false });
        }
        if message.is_unfolded(id) && node.index.is_none() {
            return None;
        }
        let size = match node.shape {
            Shape::Struct { .. } => "",
            _ => printed.unwrap_or_default(),
        };
        let summary = summariser.summary(id, size);
        let forms = summary.forms(if size.is_empty() { "" } else { EQUALS });
        (!forms.is_empty()).then(|| ValueCell {
            text: ValueText::of_summary(forms, summary.n_optional),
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
pub(in crate::tui::message) fn whole_characters(text: &[u8]) -> &[u8] {
    let rest = text.utf8_chunks().last().map_or(0, |chunk| chunk.invalid().len());
    text.get(..text.len() - rest).unwrap_or(text)
}
