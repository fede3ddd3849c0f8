//! The text of the visible rows of the object tree, in the documented layout.
//!
//! The indentation that all these rows share is left out; the line of ancestors stands for it.

use ratatui::style::{Modifier, Style};
use unicode_width::UnicodeWidthStr;

use super::{
    open_message::OpenMessage,
    tree_options::{TreeColumn, TreeOptions},
    tree_widths::{FULL_LEVEL, NARROW_LEVEL, Needs, Widths, with_gap},
    tree_window::TreeWindow,
    value_cell::ValueCell,
};
use crate::analysis::model::{NodeText, Truncation, node_text};
use crate::message::tree::NodeId;
use crate::output::render::cut_to_width;
use crate::tui::{Theme, widgets::scrolled_line::Segment};

/// The start of a value, as in `= 42`.
const EQUALS: &str = "= ";

/// The visible rows of a message, with the widths of their columns.
pub(super) struct TreeLines<'m> {
    window: TreeWindow<'m>,
    columns: Vec<TreeColumn>,
    rows: Vec<Row>,
    widths: Widths,
    max_indent: usize,
}

struct Row {
    id: NodeId,
    /// For each level of indentation, whether more rows follow at that level.
    levels: Vec<bool>,
    text: NodeText,
    value: ValueCell,
}

impl<'m> TreeLines<'m> {
    /// Fits the rows in `width` cells; without a width, every column is as wide as its text.
    pub(super) fn new(
        options: &TreeOptions,
        window: TreeWindow<'m>,
        width: Option<usize>,
    ) -> TreeLines<'m> {
        let mut ids = Vec::from_iter(window.lines());
        ids.dedup();
        let mut rows = Vec::from_iter(ids.iter().filter_map(|&id| Row::new(window.message, id)));
        let depths = rows.iter().map(|row| row.levels.len());
        let n_shared = depths.min().unwrap_or(0).saturating_sub(1);
        for row in &mut rows {
            row.levels.drain(..n_shared);
        }
        let mut columns = options.wanted();
        columns.retain(|&column| column != TreeColumn::Meaning || !window.describes_below);
        let needs = needs(&rows, &columns, width.is_some());
        let widths = Widths::fit(needs, width.unwrap_or(usize::MAX));
        TreeLines { max_indent: widths.max_indent(needs), window, columns, rows, widths }
    }

    pub(super) fn has_descriptions(&self) -> bool {
        self.window.describes_below || self.widths.meaning > 0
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
        let (message, id, widths) = (self.window.message, row.id, self.widths);
        let is_marked = (message.highlights).has_node(&message.tree, id, !message.is_unfolded(id));
        let marked = |style: Style| match is_marked {
            true => style.patch(theme.matching_row()),
            false => style,
        };
        let (mut segments, mut x) = (Vec::new(), 0);
        for column in &self.columns {
            let (text, width, style) = match column {
                TreeColumn::Name => {
                    let text = self.branch(row, is_marked);
                    let indent = text.width();
                    let style = if is_marked { theme.warning() } else { theme.dim() };
                    segments.push(Segment { x, text, style });
                    x += indent;
                    let section = message.tree.node(id).map(|node| node.section);
                    let style = match message.leaves.is_error(id) {
                        true => theme.error(),
                        false => theme.section(section.unwrap_or_default()),
                    };
                    let width = widths.name.saturating_sub(indent);
                    (cut_name(&row.text.name, width), width, marked(style))
                }
                TreeColumn::Type => (row.text.ty.to_string(), widths.ty, theme.dim()),
                TreeColumn::Value => {
                    let style = match row.value.has_error {
                        true => theme.error(),
                        false => Style::new(),
                    };
                    (row.value_text(widths), widths.value, marked(style))
                }
                TreeColumn::Place => (row.text.range.clone(), widths.place, theme.dim()),
                TreeColumn::Meaning => {
                    let text = cut_to_width(&row.text.meaning, widths.meaning);
                    (text, widths.meaning, theme.dim())
                }
            };
            if width > 0 {
                segments.push(Segment { x, text, style });
            }
            x += with_gap(width);
        }
        segments
    }

    /// The description of `row`, indented like a child.
    fn description_line(&self, theme: Theme, row: &Row) -> Vec<Segment> {
        let message = self.window.message;
        let is_open = message.has_children(row.id) && message.is_unfolded(row.id);
        let mut guides = String::new();
        if self.columns.first() == Some(&TreeColumn::Name) {
            guides = self.cut_indent(self.guides(&row.levels));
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
        let joint = if is_marked { '≠' } else { '+' };
        let tip = if is_folded { '▸' } else { '-' };
        let guides = self.guides(outer);
        self.cut_indent(match self.widths.level {
            FULL_LEVEL => format!("{guides}{joint}-{tip} "),
            _ => format!("{guides}{joint}{tip}"),
        })
    }

    fn guides(&self, levels: &[bool]) -> String {
        let guide = |&goes_on: &bool| {
            let line = if goes_on { '|' } else { ' ' };
            format!("{line:0$}", self.widths.level)
        };
        levels.iter().map(guide).collect()
    }

    /// Drops the outermost cells of an indentation that would leave too little for the name.
    fn cut_indent(&self, indent: String) -> String {
        let excess = indent.width().saturating_sub(self.max_indent);
        indent.chars().skip(excess).collect()
    }
}

impl Row {
    fn new(message: &OpenMessage, id: NodeId) -> Option<Row> {
        let tree = &message.tree;
        let text = node_text(tree, id, message.wording(), Truncation::Fit(usize::MAX))?;
        let path = std::iter::once(id).chain(tree.ancestors(id));
        let mut levels = Vec::from_iter(path.filter_map(|step| {
            let parent = tree.parent(step)?;
            let later = std::iter::successors(tree.after(step), |&next| tree.after(next));
            let mut siblings = later.take_while(|&next| tree.parent(next) == Some(parent));
            Some(siblings.any(|next| message.folding.is_listed(tree, next)))
        }));
        levels.reverse();
        Some(Row { value: ValueCell::new(message, id, text.value.as_deref()), id, levels, text })
    }

    fn value_prefix(&self) -> &'static str {
        match self.value.is_summary || self.value.wish == 0 {
            true => "",
            false => EQUALS,
        }
    }

    fn value_text(&self, widths: Widths) -> String {
        let prefix = self.value_prefix();
        match widths.value.checked_sub(prefix.len()) {
            // The type of a message or header has its version.
            _ if self.value.wish == 0 && widths.ty == 0 => {
                cut_to_width(&self.text.ty, widths.value)
            }
            Some(width @ 1..) => format!("{prefix}{}", self.value.text(width)),
            _ => self.value.text(widths.value),
        }
    }
}

/// What `rows` need for `columns`. If they are to be fitted, values ask for less than all details.
fn needs(rows: &[Row], columns: &[TreeColumn], is_fitted: bool) -> Needs {
    let widest = |column, width: &dyn Fn(&Row) -> usize| match columns.contains(&column) {
        true => rows.iter().map(width).max().unwrap_or(0),
        false => 0,
    };
    let name = |level: usize| {
        widest(TreeColumn::Name, &|row| level * row.levels.len() + row.text.name.width())
    };
    let value = |row: &Row| match (row.value.wish, is_fitted) {
        (0, _) => row.text.ty.width(),
        (wish, true) => row.value_prefix().len() + wish,
        (_, false) => row.value_prefix().len() + row.value.text(usize::MAX).width(),
    };
    Needs {
        narrow_name: name(NARROW_LEVEL),
        full_name: name(FULL_LEVEL),
        ty: widest(TreeColumn::Type, &|row| row.text.ty.width()),
        essential_value: widest(TreeColumn::Value, &|row| {
            row.value_prefix().len() + row.value.essential_width()
        }),
        value: widest(TreeColumn::Value, &value),
        place: widest(TreeColumn::Place, &|row| row.text.range.len()),
        meaning: widest(TreeColumn::Meaning, &|row| row.text.meaning.width()),
    }
}

/// Shortens a name to `width` cells, and keeps the index of an element if it can.
fn cut_name(name: &str, width: usize) -> String {
    let (stem, index) = name.split_at(name.rfind('[').unwrap_or(name.len()));
    match width.checked_sub(index.width()) {
        Some(room @ 2..) => format!("{}{index}", cut_to_width(stem, room)),
        _ => cut_to_width(name, width),
    }
}
