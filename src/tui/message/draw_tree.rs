//! Draws the object tree.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};
use unicode_width::UnicodeWidthStr;

use super::{open_message::OpenMessage, scroll_marks::ScrollMarks};
use crate::{
    annotate::Interpretation,
    event::Severity,
    model::{NodeText, Truncation, Wording, node_text},
    tree::NodeId,
    tui::{
        Pane, Side,
        keys::Action,
        layout::TREE_HEADER_ROWS,
        widgets::{
            DrawContext, draw_title,
            scrollbar::{self, Mark},
            scrolled_line::{self, Segment},
            text_at, truncate,
        },
    },
};

/// Preferred minimum width of the value column.
const MIN_VALUE_WIDTH: usize = 20;

/// Minimum width of the value column when the type column would otherwise not fit.
const NARROW_VALUE_WIDTH: usize = 16;

/// Cells reserved for the ellipsis at the end of a truncated line.
const ELLIPSIS_WIDTH: usize = 2;

/// Minimum width of the type column.
const MIN_TYPE_WIDTH: usize = 8;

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

/// The content of one tree pane.
pub(super) struct TreePane<'a> {
    pub message: Option<&'a OpenMessage>,
    pub options: &'a TreeOptions,
    pub side: Side,
    /// False for the second tree of a side-by-side pair.
    pub is_active: bool,
    /// Replaces the side in the title.
    pub label: Option<&'static str>,
    /// Whether the message is still being decoded.
    pub is_loading: bool,
    /// Whether loading has finished, so that no message means that it was not captured.
    pub is_loaded: bool,
}

pub(super) fn draw(ui: DrawContext<'_>, pane: &TreePane<'_>, area: Rect, buffer: &mut Buffer) {
    if area.is_empty() {
        return;
    }
    let focused = pane.is_active && ui.focus == Pane::Tree;
    let Some(message) = pane.message else {
        let side = pane.label.unwrap_or(pane.side.name());
        let area = draw_title(ui.theme, focused, side, area, buffer);
        let text = match (pane.is_loaded, pane.is_active) {
            (true, true) => format!("the {side} was not captured; r shows the other side"),
            (true, false) => format!("the {side} was not captured"),
            (false, _) if pane.is_loading => "decoding ...".to_owned(),
            (false, _) => return,
        };
        text_at(buffer, area, 1, 0, &text, ui.theme.dim());
        return;
    };
    let errors = message
        .tree
        .problems()
        .iter()
        .filter(|found| found.problem.severity == Severity::Error)
        .count();
    let mut text = pane.label.unwrap_or(pane.side.name()).to_owned();
    if let Some(columns) = node_text(
        &message.tree,
        NodeId::ROOT,
        Wording::Counted,
        Truncation::Short,
    ) {
        text = match columns.name == columns.ty {
            true => format!("{text}: {} {}", columns.name, columns.range),
            false => format!("{text}: {} {} {}", columns.name, columns.ty, columns.range),
        };
    }
    if message.is_edited() {
        text.push_str(", edited");
    }
    if *message.interpretation() != Interpretation::Captured {
        text.push_str(", reinterpreted");
    }
    let key = ui.keymap.name_of(Action::NextProblem);
    match errors {
        0 => {}
        1 => text.push_str(&format!(", 1 error ({key})")),
        errors => text.push_str(&format!(", {errors} errors ({key})")),
    }
    let area = draw_title(ui.theme, focused, &text, area, buffer);
    let marks = ScrollMarks::for_tree(message);
    let bar = scrollbar::Scrolled {
        len: message.rows().len(),
        first: message.scroll,
        marks: &[
            (Mark::Problem, &marks.problems),
            (Mark::Hit, &marks.matches),
        ],
    };
    scrollbar::draw(ui.theme, &bar, area, buffer);
    draw_rows(
        ui,
        pane.options,
        message,
        focused,
        content_area(area),
        buffer,
    );
}

/// The visible rows, laid out.
struct Lines {
    /// The row number and text segments of each line.
    rows: Vec<(usize, Vec<Segment>)>,
}

impl Lines {
    fn width(&self) -> usize {
        let widths = self
            .rows
            .iter()
            .map(|(_, segments)| scrolled_line::width(segments));
        widths.max().unwrap_or(0)
    }
}

/// How column widths are chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Sizing {
    /// Columns shrink to fit the pane.
    FitPane,
    /// Columns are as wide as their text, for horizontal scrolling.
    FitText,
}

/// The number of cells by which the longest visible line exceeds a pane that occupies `area`.
pub(crate) fn overflow(
    ui: DrawContext<'_>,
    options: &TreeOptions,
    message: &OpenMessage,
    area: Rect,
) -> usize {
    let area = content_area(Rect {
        height: area.height.saturating_sub(TREE_HEADER_ROWS as u16),
        ..area
    });
    let lines = lines(ui, options, message, area, Sizing::FitText);
    lines.width().saturating_sub(usize::from(area.width))
}

/// The pane without its scrollbar.
fn content_area(area: Rect) -> Rect {
    Rect {
        width: area.width.saturating_sub(scrollbar::WIDTH),
        ..area
    }
}

fn draw_rows(
    ui: DrawContext<'_>,
    options: &TreeOptions,
    message: &OpenMessage,
    focused: bool,
    area: Rect,
    buffer: &mut Buffer,
) {
    let sizing = match message.hscroll {
        0 => Sizing::FitPane,
        _ => Sizing::FitText,
    };
    let lines = lines(ui, options, message, area, sizing);
    // Vertical scrolling may have brought shorter rows into view.
    let max_scroll = lines.width().saturating_sub(usize::from(area.width));
    let skip = message.hscroll.min(max_scroll);
    for (idx, (row, segments)) in lines.rows.iter().enumerate() {
        let y = u16::try_from(idx).unwrap_or(u16::MAX);
        scrolled_line::draw(buffer, area, y, segments, skip, ui.theme.dim());
        if *row == message.cursor {
            let line = Rect {
                y: area.y + y,
                height: 1,
                ..area
            };
            buffer.set_style(line, ui.theme.selection(focused));
        }
    }
}

/// Lays out the visible rows.
fn lines(
    ui: DrawContext<'_>,
    options: &TreeOptions,
    message: &OpenMessage,
    area: Rect,
    sizing: Sizing,
) -> Lines {
    let shown: Vec<(usize, NodeId, NodeText)> = message
        .rows()
        .iter()
        .enumerate()
        .skip(message.scroll)
        .take(usize::from(area.height))
        .filter_map(|(row, &id)| {
            let columns = node_text(&message.tree, id, Wording::Counted, Truncation::Short)?;
            Some((row, id, columns))
        })
        .collect();
    let available = match sizing {
        // Reserve space so that the ellipsis of a truncated description does not cover the offset.
        Sizing::FitPane => usize::from(area.width).saturating_sub(ELLIPSIS_WIDTH),
        Sizing::FitText => usize::MAX / 4,
    };
    let widths = Widths::of(options, message, &shown, available);
    let rows = shown.iter().map(|(row, id, columns)| {
        let node = message.tree.node(*id);
        let section = node.map(|node| node.section).unwrap_or_default();
        let mut x = 0;
        let mut segments = Vec::new();
        for column in &options.columns {
            let (text, width, style) = match column {
                TreeColumn::Name => {
                    let text = label(message, *id, columns);
                    (text, widths.name, ui.theme.section(section))
                }
                TreeColumn::Value => {
                    let text = columns.value.clone().unwrap_or_default();
                    (text, widths.value, Style::new())
                }
                TreeColumn::Type => (columns.ty.to_string(), widths.ty, ui.theme.dim()),
                TreeColumn::Place => (columns.range.clone(), widths.range, ui.theme.dim()),
                TreeColumn::Meaning if !options.show_descriptions => continue,
                TreeColumn::Meaning => (columns.meaning.clone(), widths.meaning, ui.theme.dim()),
            };
            let text = truncate(&text, width).into_owned();
            segments.push(Segment { x, text, style });
            x = x.saturating_add(width + 2);
        }
        (*row, segments)
    });
    Lines {
        rows: rows.collect(),
    }
}

/// The node name, indented by depth and prefixed with its fold marker.
fn label(message: &OpenMessage, id: NodeId, columns: &NodeText) -> String {
    let marker = match (message.has_children(id), message.is_unfolded(id)) {
        (false, _) => "  ",
        (true, true) => "▾ ",
        (true, false) => "▸ ",
    };
    let indent = "  ".repeat(message.tree.depth(id));
    format!("{indent}{marker}{}", columns.name)
}

/// The width of each tree column.
struct Widths {
    name: usize,
    value: usize,
    ty: usize,
    range: usize,
    meaning: usize,
}

impl Widths {
    /// Sizes each column to its longest cell, then shrinks the columns to fit in `available` cells.
    fn of(
        options: &TreeOptions,
        message: &OpenMessage,
        shown: &[(usize, NodeId, NodeText)],
        available: usize,
    ) -> Widths {
        let widest = |width: &dyn Fn(NodeId, &NodeText) -> usize, limit: usize| {
            let widths = shown.iter().map(|(_, id, columns)| width(*id, columns));
            widths.max().unwrap_or(0).min(limit)
        };
        let ty = widest(&|_, columns| columns.ty.width(), 28);
        let range = widest(&|_, columns| columns.range.width(), 28);
        let name = widest(
            &|id, columns| label(message, id, columns).width(),
            available / 2,
        );
        let value = |columns: &NodeText| columns.value.as_deref().unwrap_or_default().width();
        let value = widest(&|_, columns| value(columns), available / 2);
        // A long value is truncated first, then the type, so that the offset stays visible.
        let others = name + ty + range + 6;
        // On a small screen, shrink the value further if that lets the type fit.
        let min_value = match available.saturating_sub(name + MIN_TYPE_WIDTH + 4) {
            rest @ NARROW_VALUE_WIDTH..MIN_VALUE_WIDTH => rest,
            _ => MIN_VALUE_WIDTH,
        };
        let value = value.min(available.saturating_sub(others).max(min_value));
        let others = name + value + range + 6;
        let ty = ty.min(available.saturating_sub(others).max(MIN_TYPE_WIDTH));
        // Only the last column has unlimited width.
        let meaning = match options.columns.last() {
            Some(TreeColumn::Meaning) => usize::MAX / 2,
            _ => widest(&|_, columns| columns.meaning.width(), available / 3),
        };
        Widths {
            name,
            value,
            ty,
            range,
            meaning,
        }
    }
}
