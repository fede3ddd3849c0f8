//! Lays out the object tree as SVG text lines, with name, type, value and range in aligned columns.

use unicode_width::UnicodeWidthStr;

use super::{SvgImage, TextSpan, Truncation};
use crate::analysis::model::{node_text, row_comments};
use crate::message::tree::{NodeId, Tree};
use crate::output::render::{
    document::{html::section_class, section::MessageSection},
    message::ValueText,
    names::Names,
    text::{cut_to_width, wrap_anywhere},
};

/// Maximum column widths; the name's includes its tree-drawing prefix.
const MAX_NAME_WIDTH: usize = 44;
const MAX_TYPE_WIDTH: usize = 24;
const MAX_VALUE_WIDTH: usize = 44;
const MAX_COMMENT_WIDTH: usize = 60;

/// The cells of one line.
struct TreeRow {
    /// The CSS classes of the name and the value.
    classes: (&'static str, &'static str),
    branch: String,
    name: String,
    ty: String,
    value: String,
    range: String,
    comments: String,
}

/// Adds the first `max_rows` rows of the tree.
pub(super) fn tree(image: &mut SvgImage, message_section: &MessageSection<'_>, max_rows: usize) {
    let rows = rows(message_section, max_rows);
    let widest = |width: &dyn Fn(&TreeRow) -> usize| rows.iter().map(width).max().unwrap_or(0);
    let name_width = widest(&|row| row.branch.width() + row.name.width());
    let type_width = widest(&|row| row.ty.width());
    let value_width = widest(&|row| row.value.width());
    let range_width = widest(&|row| row.range.width());
    let pad = |used: usize, width: usize| " ".repeat(width.saturating_sub(used) + 2);
    image.lines.push(Vec::new());
    for row in rows {
        let name_pad = pad(row.branch.width() + row.name.width(), name_width);
        let type_pad = pad(row.ty.width(), type_width);
        let value_pad = pad(row.value.width(), value_width);
        let mut line = vec![
            TextSpan::new("soft", row.branch),
            TextSpan::new(row.classes.0, row.name),
            TextSpan::new("soft", format!("{name_pad}{}{type_pad}", row.ty)),
            TextSpan::new(row.classes.1, row.value),
            TextSpan::new("soft", format!("{value_pad}{}", row.range)),
        ];
        if row.comments.is_empty() {
            image.lines.push(line);
            continue;
        }
        let range_at = name_width + type_width + value_width + 6;
        let mut indent = pad(row.range.width(), range_width);
        for text in wrap_anywhere(&row.comments, MAX_COMMENT_WIDTH) {
            line.push(TextSpan::new("comment", indent + &text));
            image.lines.push(std::mem::take(&mut line));
            indent = pad(0, range_at + range_width);
        }
    }
    let more = message_section.tree.n_whole_nodes() - message_section.tree.len().min(max_rows);
    if more > 0 {
        // The fields within the keys and values of a deferred batch are not counted.
        let is_exact = message_section.tree.deferred_batches().next().is_none();
        let bound = if is_exact { "" } else { "at least " };
        image.wrapped("soft", &format!("{bound}{more} more nodes"));
    }
}

fn rows(message_section: &MessageSection<'_>, max_rows: usize) -> Vec<TreeRow> {
    let tree = message_section.tree;
    let mut open: Vec<usize> = Vec::new();
    let row = |id: NodeId| {
        let columns = node_text(tree, id, message_section.wording, Truncation::Short)?;
        let branch = branch(tree, id, &mut open);
        let available = MAX_NAME_WIDTH.saturating_sub(branch.width());
        let value = ValueText::of_field(tree, id, columns.value.as_deref());
        Some(TreeRow {
            classes: match tree.fault(id) {
                Some(_) => (tree.fault_severity().name(), tree.fault_severity().name()),
                None if tree.is_guessed(id) => ("soft", "soft"),
                None => (section_class(tree.node(id)?.section), "ink"),
            },
            name: cut_to_width(&columns.name, available),
            branch,
            ty: cut_to_width(&columns.ty, MAX_TYPE_WIDTH),
            value: value.fitted(MAX_VALUE_WIDTH, Names::NONE),
            range: columns.range,
            comments: row_comments(tree, id),
        })
    };
    tree.nodes().take(max_rows).filter_map(row).collect()
}

/// The tree-drawing prefix of a node. `open` is the stack of its ancestors' end indexes, and is
/// updated for the next node.
fn branch(tree: &Tree, id: NodeId, open: &mut Vec<usize>) -> String {
    while open.last().is_some_and(|&end| end <= id.idx()) {
        open.pop();
    }
    let end = tree.after(id).map_or(tree.len(), NodeId::idx);
    // A vertical line continues where an ancestor has later siblings.
    let mut branch: String = open
        .iter()
        .skip(1)
        .zip(open.iter())
        .map(|(inner, outer)| if inner < outer { "│  " } else { "   " })
        .collect();
    if let Some(&outer) = open.last() {
        branch.push_str(if end < outer { "├─ " } else { "└─ " });
    }
    if end > id.idx() + 1 {
        open.push(end);
    }
    branch
}
