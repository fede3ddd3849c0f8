//! Draws the object tree.

use ratatui::{buffer::Buffer, layout::Rect, style::Modifier};

use super::{
    ancestors::ancestors_line, open_message::OpenMessage, scroll_marks::ScrollMarks,
    tree_lines::TreeLines, tree_options::TreeOptions, tree_window::TreeWindow,
};
use crate::analysis::model::{Truncation, Wording, node_text};
use crate::message::annotate::Interpretation;
use crate::message::tree::NodeId;
use crate::protocol::event::{Severity, counted};
use crate::tui::{
    Pane, Side,
    keys::Action,
    widgets::{
        DrawContext, draw_title,
        scrollbar::{self, Mark},
        scrolled_line::{self, Segment},
        text_at, truncate_start,
    },
};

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
            (true, true) => format!("no {side} in the capture; r shows the other side"),
            (true, false) => format!("no {side} in the capture"),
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
    let label = message.label.as_deref().or(pane.label);
    let mut text = label.unwrap_or(pane.side.name()).to_owned();
    if let Some(columns) =
        node_text(&message.tree, NodeId::ROOT, Wording::Counted, Truncation::Short)
    {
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
    if errors > 0 {
        text.push_str(&format!(", {} ({key})", counted(errors, "error")));
    }
    let below_title = draw_title(ui.theme, focused, &text, area, buffer);
    let window = TreeWindow::new(pane.options, message, area);
    if let Some(parent) = window.pinned() {
        let line = ancestors_line(message, parent);
        let line = truncate_start(&line, usize::from(area.width));
        let style = ui.theme.dim().add_modifier(Modifier::BOLD);
        text_at(buffer, below_title, 0, 0, &line, style);
    }
    draw_scrollbar(ui, window, buffer);
    draw_rows(ui, pane.options, window, focused, buffer);
}

/// The number of cells by which the longest visible line exceeds a pane that occupies `area`.
pub(crate) fn overflow(
    ui: DrawContext<'_>,
    options: &TreeOptions,
    message: &OpenMessage,
    area: Rect,
) -> usize {
    let window = TreeWindow::new(options, message, area);
    let lines = TreeLines::new(options, window, None);
    excess(&lines.segments(ui.theme), content_area(window))
}

/// Whether a pane that occupies `area` shows descriptions.
pub(super) fn has_descriptions(options: &TreeOptions, message: &OpenMessage, area: Rect) -> bool {
    visible_lines(options, TreeWindow::new(options, message, area)).has_descriptions()
}

fn visible_lines<'m>(options: &TreeOptions, window: TreeWindow<'m>) -> TreeLines<'m> {
    let width = usize::from(content_area(window).width);
    let is_fitted = window.message.hscroll == 0;
    TreeLines::new(options, window, is_fitted.then_some(width))
}

fn excess(lines: &[Vec<Segment>], area: Rect) -> usize {
    let widest = lines.iter().map(|line| scrolled_line::width(line)).max();
    widest.unwrap_or(0).saturating_sub(usize::from(area.width))
}

/// The area of the rows without the scrollbar.
fn content_area(window: TreeWindow<'_>) -> Rect {
    let area = window.rows_area();
    Rect { width: area.width.saturating_sub(scrollbar::WIDTH), ..area }
}

fn draw_scrollbar(ui: DrawContext<'_>, window: TreeWindow<'_>, buffer: &mut Buffer) {
    let message = window.message;
    let marks = ScrollMarks::for_tree(message);
    let line_of = window.line_numbers();
    let lines = |rows: Vec<usize>| Vec::from_iter(rows.into_iter().map(&line_of));
    let (problems, matches) = (lines(marks.problems), lines(marks.matches));
    let bar = scrollbar::Scrolled {
        len: line_of(message.rows().len()),
        first: line_of(message.scroll),
        marks: &[(Mark::Problem, &problems), (Mark::Hit, &matches)],
    };
    scrollbar::draw(ui.theme, &bar, window.rows_area(), buffer);
}

fn draw_rows(
    ui: DrawContext<'_>,
    options: &TreeOptions,
    window: TreeWindow<'_>,
    focused: bool,
    buffer: &mut Buffer,
) {
    let (message, area) = (window.message, content_area(window));
    let lines = visible_lines(options, window).segments(ui.theme);
    // Vertical scrolling may have brought shorter rows into view.
    let skip = message.hscroll.min(excess(&lines, area));
    for (y, segments) in (0..area.height).zip(&lines) {
        scrolled_line::draw(buffer, area, y, segments, skip, ui.theme.dim());
    }
    let selected = window.lines().position(|id| id == message.selected());
    if let Some(line) = selected.and_then(|y| area.rows().nth(y)) {
        ui.theme.paint_selection(focused, line, buffer);
    }
}
