//! Lays out the visible rows of the object tree in columns.
//!
//! Names and values get their width first, then the location. Any other column is shown only if it
//! fits as a whole. A value that is longer than its column covers the next cells of its own row.

use ratatui::style::Style;
use unicode_width::UnicodeWidthStr;

use super::{open_message::OpenMessage, value_cell::ValueCell};
use crate::analysis::model::{NodeText, Truncation, Wording, node_text};
use crate::message::tree::NodeId;
use crate::output::render::cut_to_width;
use crate::protocol::event::Shape;
use crate::tui::{Theme, widgets::scrolled_line::Segment};

/// Cells between two columns.
const GAP: usize = 2;

/// The location is shown if it leaves this much for values.
const MIN_VALUE_WIDTH: usize = 20;

/// The type is shown if it leaves this much for values.
const COMFORTABLE_VALUE_WIDTH: usize = 40;

/// A description that is cut shorter than this says too little to be shown.
const MIN_MEANING_WIDTH: usize = 32;

/// A column of the object tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TreeColumn {
    Name,
    Value,
    Type,
    /// Offset and size.
    Place,
    /// The field description.
    Meaning,
}

impl TreeColumn {
    /// All columns in their default order.
    pub(crate) const ALL: [TreeColumn; 5] = [
        TreeColumn::Name,
        TreeColumn::Value,
        TreeColumn::Type,
        TreeColumn::Place,
        TreeColumn::Meaning,
    ];

    /// The name in `config.toml`.
    pub(crate) fn name(self) -> &'static str {
        match self {
            TreeColumn::Name => "name",
            TreeColumn::Value => "value",
            TreeColumn::Type => "type",
            TreeColumn::Place => "place",
            TreeColumn::Meaning => "meaning",
        }
    }
}

/// The columns that the tree shows.
#[derive(Clone, Debug)]
pub(crate) struct TreeOptions {
    pub columns: Vec<TreeColumn>,
    pub show_descriptions: bool,
}

impl Default for TreeOptions {
    fn default() -> TreeOptions {
        TreeOptions {
            columns: TreeColumn::ALL.to_vec(),
            show_descriptions: true,
        }
    }
}

/// The segments of the first `height` visible rows. They fit in `width` cells; without a width,
/// every column is as wide as its text.
pub(super) fn lines(
    theme: Theme,
    options: &TreeOptions,
    message: &OpenMessage,
    width: Option<usize>,
    height: usize,
) -> Vec<Vec<Segment>> {
    let visible = message.rows().iter().skip(message.scroll).take(height);
    let rows: Vec<Row> = visible.filter_map(|&id| Row::new(message, id)).collect();
    let mut columns = options.columns.clone();
    columns.retain(|&column| column != TreeColumn::Meaning || options.show_descriptions);
    let widths = match width {
        Some(width) => fit(&columns, &rows, width),
        None => Widths::of(&columns, |column| widest(&rows, |row| row.width(column))),
    };
    let line = |row: &Row| row.segments(theme, message, &columns, &widths);
    rows.iter().map(line).collect()
}

/// The text of one row.
struct Row {
    id: NodeId,
    /// The name, indented by depth and prefixed with its fold marker.
    label: String,
    value: ValueCell,
    text: NodeText,
}

impl Row {
    fn new(message: &OpenMessage, id: NodeId) -> Option<Row> {
        let mut text = node_text(&message.tree, id, Wording::Counted, Truncation::Short)?;
        // An element is named after its type, which would only widen the column.
        let tree = &message.tree;
        let is_struct = |id| {
            let node = tree.node(id);
            node.is_some_and(|it| matches!(it.shape, Shape::Struct { ty, .. } if ty == it.name))
        };
        let is_array = matches!(
            tree.node(id)?.shape,
            Shape::Array { .. } | Shape::TaggedFields { .. }
        );
        if is_struct(id) {
            text.ty = "struct".into();
        } else if is_array && tree.children(id).take(2).any(is_struct) {
            text.ty = "[]struct".into();
        }
        let marker = match (message.has_children(id), message.is_unfolded(id)) {
            (false, _) => "  ",
            (true, true) => "▾ ",
            (true, false) => "▸ ",
        };
        let indent = "  ".repeat(message.tree.depth(id));
        Some(Row {
            id,
            label: format!("{indent}{marker}{}", text.name),
            value: ValueCell::new(message, id, text.value.as_deref().unwrap_or_default()),
            text,
        })
    }

    /// The width of the full text in `column`.
    fn width(&self, column: TreeColumn) -> usize {
        match column {
            TreeColumn::Name => self.label.width(),
            TreeColumn::Value => self.value.full_width(),
            TreeColumn::Type => self.text.ty.width(),
            TreeColumn::Place => self.text.range.width(),
            TreeColumn::Meaning => self.text.meaning.width(),
        }
    }

    fn segments(
        &self,
        theme: Theme,
        message: &OpenMessage,
        columns: &[TreeColumn],
        widths: &Widths,
    ) -> Vec<Segment> {
        let section = message.tree.node(self.id).map(|node| node.section);
        let mut segments: Vec<Segment> = Vec::new();
        let (mut x, mut previous) = (0, None);
        let shown = columns.iter().copied().filter(|&it| widths.get(it) > 0);
        let mut shown = shown.peekable();
        while let Some(column) = shown.next() {
            let mut width = widths.get(column);
            while column == TreeColumn::Value
                && width < self.value.claim
                && let Some(next) = shown.next_if(|&next| next != TreeColumn::Name)
            {
                width += GAP + widths.get(next);
            }
            // A value that is too long for its column starts in the space after a short name.
            let spare = match (column, previous) {
                (TreeColumn::Value, Some(TreeColumn::Name)) => {
                    let name = widths.get(TreeColumn::Name);
                    let excess = self.value.min_width().saturating_sub(width);
                    name.saturating_sub(self.label.width()).min(excess)
                }
                _ => 0,
            };
            let cut = |text: &str| cut_to_width(text, width);
            let (text, style) = match column {
                TreeColumn::Name if message.leaves.is_error(self.id) => {
                    (cut(&self.label), theme.error())
                }
                TreeColumn::Name => (cut(&self.label), theme.section(section.unwrap_or_default())),
                TreeColumn::Value if self.value.has_error => {
                    (self.value.text(width + spare), theme.error())
                }
                TreeColumn::Value => (self.value.text(width + spare), Style::new()),
                TreeColumn::Type => (cut(&self.text.ty), theme.dim()),
                TreeColumn::Place => (cut(&self.text.range), theme.dim()),
                TreeColumn::Meaning => (cut(&self.text.meaning), theme.dim()),
            };
            segments.push(Segment {
                x: x - spare,
                text,
                style,
            });
            (x, previous) = (x + width + GAP, Some(column));
        }
        segments
    }
}

/// The width of each column; zero for one that is not shown.
#[derive(Default)]
struct Widths([usize; TreeColumn::ALL.len()]);

impl Widths {
    fn of(columns: &[TreeColumn], width: impl Fn(TreeColumn) -> usize) -> Widths {
        let mut widths = Widths::default();
        for &column in columns {
            widths.set(column, width(column));
        }
        widths
    }

    fn get(&self, column: TreeColumn) -> usize {
        self.0.get(column as usize).copied().unwrap_or(0)
    }

    fn set(&mut self, column: TreeColumn, width: usize) {
        if let Some(slot) = self.0.get_mut(column as usize) {
            *slot = width;
        }
    }

    /// The width that the other columns leave for `column`, out of `available` cells.
    fn room_for(&self, column: TreeColumn, available: usize) -> usize {
        let others = TreeColumn::ALL.into_iter().filter(|&other| other != column);
        let shown = others.map(|other| self.get(other)).filter(|&it| it > 0);
        available.saturating_sub(shown.map(|width| width + GAP).sum())
    }
}

/// Divides `available` cells among `columns`, in order of importance.
fn fit(columns: &[TreeColumn], rows: &[Row], available: usize) -> Widths {
    use TreeColumn::{Meaning, Name, Place, Type, Value};
    let full = Widths::of(columns, |column| widest(rows, |row| row.width(column)));
    let value =
        |width: fn(&ValueCell) -> usize| widest(rows, |row| width(&row.value)).min(full.get(Value));
    let (claim, wish) = (value(|cell| cell.claim), value(|cell| cell.wish));
    let mut widths = Widths::default();
    let max_name = (available * 3 / 5).max(available.saturating_sub(claim + GAP));
    widths.set(Name, full.get(Name).min(max_name));
    for (column, min_value) in [(Place, MIN_VALUE_WIDTH), (Type, COMFORTABLE_VALUE_WIDTH)] {
        let width = claim.min(min_value);
        widths.set(Value, width.min(widths.room_for(Value, available)));
        if full.get(column) <= widths.room_for(column, available) {
            widths.set(column, full.get(column));
        }
    }
    widths.set(Value, claim.min(widths.room_for(Value, available)));
    let min_meaning = full.get(Meaning).min(MIN_MEANING_WIDTH).min(available);
    if min_meaning <= widths.room_for(Meaning, available) {
        widths.set(Meaning, min_meaning);
    }
    // What is left goes to length prefixes and details, then descriptions, then the longest values.
    for (column, wanted) in [
        (Value, wish),
        (Meaning, full.get(Meaning)),
        (Value, full.get(Value)),
    ] {
        if column == Value || widths.get(column) > 0 {
            let width = wanted.min(widths.room_for(column, available));
            widths.set(column, width.max(widths.get(column)));
        }
    }
    widths
}

fn widest(rows: &[Row], width: impl Fn(&Row) -> usize) -> usize {
    rows.iter().map(width).max().unwrap_or(0)
}
