//! The text of the visible rows of the object tree, in the documented layout.
//!
//! If names would overflow their column, indentation that the visible rows share is left out. The
//! ancestors in the pane's title stand for it.

use ratatui::style::{Modifier, Style};
use unicode_width::UnicodeWidthStr;

use super::{tree_options::TreeOptions, tree_window::TreeWindow, value_cell::ValueCell};
use crate::analysis::model::{Truncation, node_text, range};
use crate::message::tree::{Batch, NodeId};
use crate::output::render::{Names, NeededWidths, RowText, TreeColumn, TreeFormat};
use crate::protocol::event::Role;
use crate::protocol::wire::Span;
use crate::tui::message::open::open_message::OpenMessage;
use crate::tui::{
    Theme,
    widgets::{DrawContext, scrolled_line::Segment},
};

/// A larger tree is not measured, and has the columns of a captured message.
pub(in crate::tui::message) const MAX_MEASURED_NODES: usize = 2_000;

/// The visible rows of a message.
pub(super) struct TreeLines<'m> {
    window: TreeWindow<'m>,
    format: TreeFormat,
    rows: Vec<Row>,
    /// The outermost levels of indentation that are left out.
    n_hidden_levels: usize,
}

struct Row {
    id: NodeId,
    text: RowText,
    has_error: bool,
}

impl OpenMessage {
    /// The widths that the rows need, if the columns follow this message. They are measured once,
    /// so neither keys nor edits move them.
    pub(in crate::tui::message) fn needed_widths(&self) -> Option<NeededWidths> {
        let is_measured = self.is_standalone && self.tree.len() <= MAX_MEASURED_NODES;
        is_measured.then(|| {
            *self.needed_widths.get_or_init(|| {
                let mut needed = NeededWidths::default();
                let listed = self.tree.nodes().filter(|&id| self.folding.is_listed(&self.tree, id));
                for row in listed.filter_map(|id| Row::new(self, id)) {
                    needed.add(&row.text);
                }
                needed
            })
        })
    }

    /// The width of the longest offset and size that a row can have.
    fn place_width(&self) -> usize {
        let width = |number: usize, len: usize| {
            let prefix = if number == 0 { 0 } else { number.ilog10() as usize + 2 };
            prefix + range(Span { at: len, len, ..Span::default() }).len()
        };
        let open = self.tree.open_buffers().skip(1).map(|(_, buffer)| buffer.len());
        let largest = open.chain(self.tree.batches().iter().map(Batch::n_decompressed)).max();
        width(0, self.frame_len()).max(width(self.tree.n_buffers() - 1, largest.unwrap_or(0)))
    }
}

impl<'m> TreeLines<'m> {
    /// The rows for `ids` in a pane with `width` cells beside its scrollbar. With `is_scrolled`,
    /// descriptions run past the right edge.
    pub(in crate::tui::message) fn new(
        options: &TreeOptions,
        window: TreeWindow<'m>,
        ids: impl Iterator<Item = NodeId>,
        width: usize,
        is_scrolled: bool,
    ) -> TreeLines<'m> {
        let mut columns = options.columns.clone();
        columns.retain(|&column| column != TreeColumn::Meaning || !window.describes_below);
        let mut format = TreeFormat::fitted(&columns, width, window.message.needed_widths());
        format.make_room_for_places(window.message.place_width());
        format.make_room_for_values(width, window.message.needed_widths());
        if is_scrolled && !window.describes_below {
            format.extend_descriptions();
        }
        let mut ids = Vec::from_iter(ids);
        ids.dedup();
        let rows: Vec<Row> =
            ids.into_iter().filter_map(|id| Row::new(window.message, id)).collect();
        let n_hidden_levels = hidden_levels(window.message, &rows, &format);
        TreeLines { window, format, rows, n_hidden_levels }
    }

    /// The text of each line of the window.
    pub(in crate::tui::message) fn segments(&self, ui: DrawContext<'_>) -> Vec<Vec<Segment>> {
        let (theme, message) = (ui.theme, self.window.message);
        let mut lines = Vec::new();
        for row in &self.rows {
            let styles = RowStyles::new(theme, message, row);
            let is_folded = message.has_children(row.id) && !message.is_unfolded(row.id);
            let mark = match (styles.is_marked, is_folded && message.is_faulty(row.id)) {
                (true, _) => '≠',
                (false, true) => '!',
                (false, false) => '+',
            };
            let joint = format!("{mark}-{} ", if is_folded { '▸' } else { '-' });
            lines.push(self.line(row, &joint, &styles, ui.names));
            let description =
                || self.window.is_described_below(row.id).then(|| vec![row.text.meaning.clone()]);
            let below = self.window.comment_lines(row.id).or_else(description).unwrap_or_default();
            lines.extend(
                below.into_iter().map(|text| self.description_line(theme, row, text, &styles)),
            );
        }
        lines
    }

    fn line(&self, row: &Row, joint: &str, styles: &RowStyles, names: &Names) -> Vec<Segment> {
        let (is_described_below, row) = (self.window.is_described_below(row.id), &row.text);
        let branch = match row.levels.get(self.n_hidden_levels..) {
            Some(shown) if !shown.is_empty() || row.levels.is_empty() => {
                self.format.indentation.branch(shown, joint)
            }
            // The joint is in the indentation that is left out.
            _ => String::from_iter(['…'].into_iter().chain(joint.chars().skip(1))),
        };
        let mut cells = self.format.row(&branch, row, names);
        cells.retain(|cell| cell.column != Some(TreeColumn::Meaning) || !is_described_below);
        let segments = cells.into_iter().map(|cell| {
            let style = match cell.column {
                None => styles.branch,
                Some(TreeColumn::Name) => styles.name,
                Some(TreeColumn::Value) => styles.value,
                Some(TreeColumn::Type | TreeColumn::Place) => styles.secondary,
                Some(TreeColumn::Meaning) => styles.meaning,
            };
            Segment { x: cell.x, text: cell.text, style }
        });
        segments.collect()
    }

    /// A line of the description of `row`, indented like a child.
    fn description_line(
        &self,
        theme: Theme,
        row: &Row,
        text: String,
        styles: &RowStyles,
    ) -> Vec<Segment> {
        let message = self.window.message;
        let is_open = message.has_children(row.id) && message.is_unfolded(row.id);
        let mut guides = String::new();
        if self.format.cells(TreeColumn::Name).is_some_and(|cells| cells.start == 0) {
            let shown = row.text.levels.get(self.n_hidden_levels..).unwrap_or_default();
            guides = self.format.indentation.guides(&[shown, &[is_open]].concat());
        }
        let description = Segment {
            x: guides.width(),
            text,
            style: styles.meaning.add_modifier(Modifier::ITALIC),
        };
        let guides = Segment { x: 0, text: guides, style: theme.dim() };
        vec![guides, description]
    }
}

impl Row {
    fn new(message: &OpenMessage, id: NodeId) -> Option<Row> {
        let text = node_text(&message.tree, id, message.wording(), Truncation::Fit(usize::MAX))?;
        let value = ValueCell::new(message, id, text.value.as_deref());
        let text = RowText::new(levels(message, id), text, value.text);
        Some(Row { id, text, has_error: value.has_error })
    }
}

/// For each level of indentation of node `id`, whether more rows follow at that level.
fn levels(message: &OpenMessage, id: NodeId) -> Vec<bool> {
    let tree = &message.tree;
    let has_later_sibling = |step| {
        let parent = tree.parent(step)?;
        let later = std::iter::successors(tree.after(step), |&next| tree.after(next));
        let mut siblings = later.take_while(|&next| tree.parent(next) == Some(parent));
        Some(siblings.any(|next| message.folding.is_listed(tree, next)))
    };
    let path = std::iter::once(id).chain(tree.ancestors(id));
    let mut levels: Vec<bool> = path.filter_map(has_later_sibling).collect();
    levels.reverse();
    levels
}

/// The styles of the parts of one row.
struct RowStyles {
    /// Whether the row differs from the compared message.
    is_marked: bool,
    branch: Style,
    name: Style,
    value: Style,
    secondary: Style,
    meaning: Style,
}

impl RowStyles {
    fn new(theme: Theme, message: &OpenMessage, row: &Row) -> RowStyles {
        let (tree, id) = (&message.tree, row.id);
        let section = tree.node(id).map_or_default(|node| node.section);
        let (mut name, mut value) = (theme.section(section), Style::new());
        let mut secondary = theme.dim();
        if message.is_faulty(id) {
            [name, value, secondary] = [message.fault_style(theme); 3];
        } else if id == NodeId::ROOT && (tree.is_guess() || tree.is_type_guessed()) {
            value = theme.warning();
        } else if message.is_doubtful(id) {
            [name, value, secondary] = [theme.unreliable(); 3];
        } else if message.leaves.is_error(id) {
            [name, value] = [theme.error(); 2];
        } else if row.has_error {
            value = theme.error();
        }
        let is_marked = message.highlights.has_node(tree, id, !message.is_unfolded(id));
        let mut branch = theme.dim();
        if is_marked {
            branch = theme.warning();
            [name, value] = [name, value].map(|style| style.patch(theme.matching_row()));
        }
        let is_commented = tree.is_commented(id) && !message.is_faulty(id);
        let meaning = if is_commented { theme.comment() } else { secondary };
        RowStyles { is_marked, branch, name, value, secondary, meaning }
    }
}

/// As many of the levels that `rows` share as their names need to fit their column. Further levels
/// are hidden only to keep the start of the deepest names.
///
/// The empty `tagged_fields` that close the enclosing structs do not count as sharing: they come
/// into view at the bottom, and would bring back the indentation of all rows above them.
fn hidden_levels(message: &OpenMessage, rows: &[Row], format: &TreeFormat) -> usize {
    let closes_struct =
        |row: &Row| message.tree.node(row.id).is_some_and(|node| node.role == Role::TaggedCount);
    let last_field = rows.iter().rposition(|row| !closes_struct(row));
    let fields = last_field.and_then(|last| rows.get(..=last)).unwrap_or(rows);
    let n_shared =
        fields.iter().map(|row| row.text.levels.len().saturating_sub(1)).min().unwrap_or(0);

    let available = format.cells(TreeColumn::Name).map_or(0, |cells| cells.len());
    let n_needed = |name_width: fn(&RowText) -> usize| {
        let of_row = |Row { text, .. }: &Row| {
            let overflows = |&n_levels: &usize| {
                format.indentation.width(n_levels) + name_width(text) > available
            };
            (2..=text.levels.len()).filter(overflows).count()
        };
        rows.iter().map(of_row).max().unwrap_or(0)
    };
    n_needed(|text| text.name.width()).min(n_shared).max(n_needed(RowText::min_name_width))
}
