//! The text in the value column of one tree row, in forms of several widths.

use unicode_width::UnicodeWidthStr;

use super::{open_message::OpenMessage, summary::Summariser};
use crate::analysis::model::{Wording, escape, is_quoted, length_note};
use crate::message::tree::NodeId;
use crate::output::render::cut_to_width;
use crate::protocol::event::{Shape, Value};

/// The most that one value widens its column.
const MAX_WIDTH: usize = 100;

/// The width up to which the summary of a folded node gains details.
const FOLDED_WIDTH: usize = 56;

/// The most that the summary of an unfolded node takes, since the rows below it repeat it.
const UNFOLDED_WIDTH: usize = 32;

/// The most that a value takes at the expense of other columns. A UUID fits.
const ESSENTIAL_VALUE_WIDTH: usize = 36;

/// The same for a summary without an error.
const ESSENTIAL_SUMMARY_WIDTH: usize = 16;

/// Number of bytes shown of a text value.
const MAX_TEXT_BYTES: usize = 256;

/// A value or a summary.
pub(super) struct ValueCell {
    /// The shortest form first. Later ones add a length prefix or details.
    forms: Vec<String>,
    /// The width that it gets if there is space to spare.
    pub wish: usize,
    pub has_error: bool,
    /// Whether the node has no value of its own, so that the text describes its content.
    pub is_summary: bool,
}

impl ValueCell {
    /// The cell of node `id`, for which other outputs print `printed`.
    pub(super) fn new(message: &OpenMessage, id: NodeId, printed: Option<&str>) -> ValueCell {
        // The documented layouts have no summaries.
        match message.has_children(id) && message.wording() == Wording::Counted {
            true => ValueCell::of_compound(message, id, printed),
            false => ValueCell::of_leaf(message, id, printed.unwrap_or_default()),
        }
    }

    /// The longest form that fits in `width` cells, or else the start of the shortest.
    pub(super) fn text(&self, width: usize) -> String {
        let fitting = self.forms.iter().rfind(|form| form.width() <= width);
        let form = fitting.or(self.forms.first());
        cut_to_width(form.map_or("", String::as_str), width)
    }

    /// The width for which other columns make room.
    pub(super) fn essential_width(&self) -> usize {
        let limit = match self.is_summary && !self.has_error {
            true => ESSENTIAL_SUMMARY_WIDTH,
            false => ESSENTIAL_VALUE_WIDTH,
        };
        self.forms.first().map_or(0, |form| form.width().min(limit))
    }

    fn of_leaf(message: &OpenMessage, id: NodeId, printed: &str) -> ValueCell {
        let tree = &message.tree;
        let forms = match tree.value(id).filter(|_| !tree.is_hidden(id)) {
            Some(value @ (Value::String(bytes, prefix) | Value::Bytes(bytes, prefix))) => {
                let note = length_note(prefix, Some(bytes.len()));
                // `printed` has only the start of a long text.
                let bare = match (is_quoted(value), bytes.get(..MAX_TEXT_BYTES)) {
                    (true, Some(start)) if start.len() < bytes.len() => {
                        format!("\"{}…\"", escape(whole_characters(start)))
                    }
                    (true, _) => format!("\"{}\"", escape(bytes)),
                    (false, _) => printed.strip_suffix(&note).unwrap_or(printed).to_owned(),
                };
                let full = format!("{bare}{note}");
                vec![bare, full]
            }
            Some(Value::Null(prefix)) => {
                let bare = printed.replacen(&length_note(prefix, None), "", 1);
                vec![bare, printed.to_owned()]
            }
            _ => vec![printed.to_owned()],
        };
        ValueCell {
            wish: forms.last().map_or(0, |form| form.width().min(MAX_WIDTH)),
            is_summary: false,
            has_error: message.leaves.is_error(id),
            forms,
        }
    }

    fn of_compound(message: &OpenMessage, id: NodeId, printed: Option<&str>) -> ValueCell {
        let (tree, leaves) = (message.tree.as_ref(), &message.leaves);
        let is_folded = !message.is_unfolded(id);
        let size = match tree.node(id).map(|node| node.shape) {
            Some(Shape::Struct { .. }) => "",
            _ => printed.unwrap_or_default(),
        };
        let summary = Summariser { tree, leaves }.summary(id, size, is_folded);
        let essence = summary.essence.width();
        let mut text = summary.essence;
        let mut forms = vec![text.clone()];
        let n_details = summary.details.len();
        for (idx, detail) in summary.details.iter().enumerate() {
            text.push_str(detail);
            let is_cut = idx + 1 < n_details;
            forms.push(format!("{text}{}", if is_cut { " …" } else { "" }));
        }
        let widths = forms.iter().map(|form| form.width());
        let detailed = widths.filter(|&width| width <= FOLDED_WIDTH).max();
        let detailed = detailed.unwrap_or(essence).min(MAX_WIDTH);
        ValueCell {
            wish: match (is_folded, summary.has_error) {
                (true, _) => detailed,
                (false, true) => essence.min(FOLDED_WIDTH),
                (false, false) => essence.min(UNFOLDED_WIDTH),
            },
            is_summary: size.is_empty(),
            has_error: summary.has_error,
            forms,
        }
    }
}

/// Drops an incomplete UTF-8 sequence from the end of `text`.
pub(super) fn whole_characters(text: &[u8]) -> &[u8] {
    let rest = text.utf8_chunks().last().map_or(0, |it| it.invalid().len());
    text.get(..text.len() - rest).unwrap_or(text)
}
