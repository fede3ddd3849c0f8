//! The text of the visible rows of the object tree, in the documented layout.
//!
//! If names would overflow their column, indentation that the visible rows share is left out. The
//! ancestors in the pane's title stand for it.

use ratatui::style::{Modifier, Style};
use unicode_width::UnicodeWidthStr;

use super::{
    open_message::OpenMessage,
    row_cells::{RowCell, arrange},
    tree_format::{GAP, TreeFormat},
    tree_options::{TreeColumn, TreeOptions},
    tree_window::TreeWindow,
    value_cell::ValueCell,
};
use crate::analysis::model::{NodeText, Truncation, node_text};
use crate::message::tree::NodeId;
use crate::output::render::cut_to_width;
use crate::protocol::event::Role;
use crate::tui::{Theme, widgets::scrolled_line::Segment};

/// The width of `+-- `.
const JOINT_WIDTH: usize = 4;

/// A name keeps this many cells before its indentation is cut.
const MIN_NAME_WIDTH: usize = 10;

/// The visible rows of a message.
pub(super) struct TreeLines<'m> {
    window: TreeWindow<'m>,
    format: TreeFormat,
    rows: Vec<Row>,
    /// The outermost levels of indentation that are left out.
    n_hidden_levels: usize,
    /// Whether descriptions run past the right edge, for horizontal scrolling.
    is_scrolled: bool,
}

struct Row {
    id: NodeId,
    /// For each level of indentation, whether more rows follow at that level.
    levels: Vec<bool>,
    text: NodeText,
    value: ValueCell,
}

impl<'m> TreeLines<'m> {
    /// The rows of `window` for a pane with `width` cells beside its scrollbar.
    pub(super) fn new(
        options: &TreeOptions,
        window: TreeWindow<'m>,
        width: usize,
        is_scrolled: bool,
    ) -> TreeLines<'m> {
        let format = TreeFormat::new(&options.columns, width);
        let mut ids: Vec<NodeId> = window.lines().collect();
        ids.dedup();
        let rows: Vec<Row> =
            ids.into_iter().filter_map(|id| Row::new(window.message, id, &format)).collect();
        let n_hidden_levels = hidden_levels(window.message, &rows, &format);
        TreeLines { window, format, rows, n_hidden_levels, is_scrolled }
    }

    /// The text of each line of the window.
    pub(super) fn segments(&self, theme: Theme) -> Vec<Vec<Segment>> {
        let mut lines = Vec::new();
        for row in &self.rows {
            lines.push(self.line(theme, row));
            if self.window.describes_below && !row.text.meaning.is_empty() {
                lines.push(self.description_line(theme, row));
            }
        }
        lines
    }

    fn line(&self, theme: Theme, row: &Row) -> Vec<Segment> {
        let styles = RowStyles::new(theme, self.window.message, row);
        let branch = self.branch(row, styles.is_marked);
        let mut segments: Vec<Segment> = Vec::new();
        let cells = self.cells(row, branch.width());
        for cell in &cells {
            let (mut x, width) = (cell.cells.start, cell.cells.len());
            let (text, style) = match cell.column {
                TreeColumn::Name => {
                    let branch = cut_branch(&branch, &row.text.name, cell.needed);
                    let indent = branch.width();
                    segments.push(Segment { x, text: branch, style: styles.branch });
                    x += indent;
                    (cut_name(&row.text.name, cell.needed.saturating_sub(indent)), styles.name)
                }
                TreeColumn::Type => (cut_to_width(&row.text.ty, cell.needed), styles.secondary),
                TreeColumn::Value => (row.value.text(width), styles.value),
                TreeColumn::Place => (row.text.range.clone(), styles.secondary),
                TreeColumn::Meaning if self.window.describes_below => continue,
                TreeColumn::Meaning if self.is_scrolled && cell.column == last_column(&cells) => {
                    (row.text.meaning.clone(), styles.secondary)
                }
                TreeColumn::Meaning => (cut_to_width(&row.text.meaning, width), styles.secondary),
            };
            if width > 0 {
                segments.push(Segment { x, text, style });
            }
        }
        segments
    }

    /// The position of each column's text in `row`, whose branch is `indent` cells wide.
    fn cells(&self, row: &Row, indent: usize) -> Vec<RowCell> {
        let mut cells = Vec::new();
        for (column, range) in self.format.columns.iter().cloned() {
            let needed = match column {
                TreeColumn::Name => indent + row.text.name.width(),
                TreeColumn::Type => row.text.ty.width(),
                TreeColumn::Value => row.value.needed_width,
                TreeColumn::Place | TreeColumn::Meaning => 0,
            };
            let wanted = if column == TreeColumn::Value { row.value.wanted_width } else { needed };
            cells.push(RowCell { column, cells: range, needed, wanted });
        }
        if self.is_scrolled && self.format.cells(TreeColumn::Meaning).is_none() {
            let x = cells.last().map_or(0, |cell| cell.cells.end + GAP);
            let column = TreeColumn::Meaning;
            cells.push(RowCell { column, cells: x..usize::MAX, needed: 0, wanted: 0 });
        }
        make_room_for_place(&mut cells, row.text.range.len());
        for run in cells.split_mut(|cell| !cell.column.is_flexible()) {
            arrange(run);
        }
        cells
    }

    /// The description of `row`, indented like a child.
    fn description_line(&self, theme: Theme, row: &Row) -> Vec<Segment> {
        let message = self.window.message;
        let is_open = message.has_children(row.id) && message.is_unfolded(row.id);
        let mut guides = String::new();
        if self.format.cells(TreeColumn::Name).is_some_and(|cells| cells.start == 0) {
            guides = self.guides(row.levels.get(self.n_hidden_levels..).unwrap_or_default());
            guides.push_str(&self.guides(&[is_open]));
        }
        let description = Segment {
            x: guides.width(),
            text: row.text.meaning.clone(),
            style: theme.dim().add_modifier(Modifier::ITALIC),
        };
        let guides = Segment { x: 0, text: guides, style: theme.dim() };
        vec![guides, description]
    }

    /// The guide lines before a name, such as `|   +-- `.
    fn branch(&self, row: &Row, is_marked: bool) -> String {
        let Some((_, outer)) = row.levels.split_last() else {
            return String::new();
        };
        let message = self.window.message;
        let is_folded = message.has_children(row.id) && !message.is_unfolded(row.id);
        let tip = if is_folded { '▸' } else { '-' };
        match outer.get(self.n_hidden_levels..) {
            Some(shown) => {
                let joint = if is_marked { '≠' } else { '+' };
                format!("{}{joint}-{tip} ", self.guides(shown))
            }
            // The joint is in the indentation that is left out.
            None => format!("…-{tip} "),
        }
    }

    fn guides(&self, levels: &[bool]) -> String {
        let guide = |&goes_on: &bool| {
            let line = if goes_on { '|' } else { ' ' };
            format!("{line:0$}", self.format.level_width())
        };
        levels.iter().map(guide).collect()
    }
}

impl Row {
    fn new(message: &OpenMessage, id: NodeId, format: &TreeFormat) -> Option<Row> {
        let tree = &message.tree;
        let text = node_text(tree, id, message.wording(), Truncation::Fit(usize::MAX))?;
        let has_later_sibling = |step| {
            let parent = tree.parent(step)?;
            let later = std::iter::successors(tree.after(step), |&next| tree.after(next));
            let mut siblings = later.take_while(|&next| tree.parent(next) == Some(parent));
            Some(siblings.any(|next| message.folding.is_listed(tree, next)))
        };
        let path = std::iter::once(id).chain(tree.ancestors(id));
        let mut levels: Vec<bool> = path.filter_map(has_later_sibling).collect();
        levels.reverse();
        let mut value = ValueCell::new(message, id, text.value.as_deref());
        if format.is_narrow {
            value.drop_length_note();
        }
        Some(Row { id, levels, text, value })
    }

    /// The levels of indentation before the joint.
    fn n_guides(&self) -> usize {
        self.levels.len().saturating_sub(1)
    }
}

/// The styles of the parts of one row.
struct RowStyles {
    /// Whether the row differs from the compared message.
    is_marked: bool,
    branch: Style,
    name: Style,
    value: Style,
    secondary: Style,
}

impl RowStyles {
    fn new(theme: Theme, message: &OpenMessage, row: &Row) -> RowStyles {
        let (tree, id) = (&message.tree, row.id);
        let section = tree.node(id).map(|node| node.section).unwrap_or_default();
        let (mut name, mut value) = (theme.section(section), Style::new());
        let mut secondary = theme.dim();
        if message.is_blamed(id) {
            [name, value, secondary] = [theme.error(); 3];
        } else if message.is_misread(id) {
            [name, value, secondary] = [theme.unreliable(); 3];
        } else if message.leaves.is_error(id) {
            [name, value] = [theme.error(); 2];
        } else if row.value.has_error {
            value = theme.error();
        }
        let is_marked = message.highlights.has_node(tree, id, !message.is_unfolded(id));
        let mut branch = theme.dim();
        if is_marked {
            branch = theme.warning();
            [name, value] = [name, value].map(|style| style.patch(theme.matching_row()));
        }
        RowStyles { is_marked, branch, name, value, secondary }
    }
}

/// As many of the levels that `rows` share as their names need to fit their column.
///
/// The empty `tagged_fields` that close the enclosing structs do not count as sharing: they come
/// into view at the bottom, and would bring back the indentation of all rows above them.
fn hidden_levels(message: &OpenMessage, rows: &[Row], format: &TreeFormat) -> usize {
    let closes_struct =
        |row: &Row| message.tree.node(row.id).is_some_and(|node| node.role == Role::TaggedCount);
    let last_field = rows.iter().rposition(|row| !closes_struct(row));
    let fields = last_field.and_then(|last| rows.get(..=last)).unwrap_or(rows);
    let n_shared = fields.iter().map(Row::n_guides).min().unwrap_or(0);

    let level = format.level_width();
    let name_width = |row: &Row| level * row.n_guides() + JOINT_WIDTH + row.text.name.width();
    let widest = rows.iter().map(name_width).max().unwrap_or(0);
    let available = format.cells(TreeColumn::Name).map_or(0, |cells| cells.len());
    n_shared.min(widest.saturating_sub(available).div_ceil(level))
}

/// Gives an offset and size that are too long for their column some of a neighbour's cells: of the
/// next column, or at the end of the row of the previous one.
fn make_room_for_place(cells: &mut [RowCell], width: usize) {
    let Some(idx) = cells.iter().position(|cell| cell.column == TreeColumn::Place) else {
        return;
    };
    match cells.split_at_mut(idx) {
        (_, [place, next, ..]) => {
            next.cells.start = next.cells.start.max(place.cells.start + width + 1);
        }
        ([.., previous], [place]) => {
            place.cells.start = place.cells.start.min(place.cells.end.saturating_sub(width));
            previous.cells.end = place.cells.start.saturating_sub(GAP);
        }
        _ => {}
    }
}

fn last_column(cells: &[RowCell]) -> TreeColumn {
    cells.last().map_or(TreeColumn::Name, |cell| cell.column)
}

/// Drops the outermost cells of a branch that would leave too little of `width` for the name.
fn cut_branch(branch: &str, name: &str, width: usize) -> String {
    let excess = (branch.width() + name.width().min(MIN_NAME_WIDTH)).saturating_sub(width);
    branch.chars().skip(excess).collect()
}

/// Shortens a name to `width` cells, and keeps the index of an element if it can.
fn cut_name(name: &str, width: usize) -> String {
    let (stem, index) = name.split_at(name.rfind('[').unwrap_or(name.len()));
    match width.checked_sub(index.width()) {
        Some(room @ 2..) => format!("{}{index}", cut_to_width(stem, room)),
        _ => cut_to_width(name, width),
    }
}
