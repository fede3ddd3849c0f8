//! Draws the object tree.

use ratatui::{buffer::Buffer, layout::Rect, style::Modifier};
use unicode_width::UnicodeWidthStr;

use super::{
    ancestors::{SEPARATOR, ancestors_line},
    tree_lines::TreeLines,
    tree_options::TreeOptions,
    tree_window::TreeWindow,
};
use crate::message::annotate::Interpretation;
use crate::message::tree::NodeId;
use crate::protocol::event::{Severity, Shape, counted};
use crate::tui::message::{
    open::{cache::MessageId, open_message::OpenMessage},
    scroll_marks::ScrollMarks,
};
use crate::tui::{
    Pane, Side,
    keys::Action,
    widgets::{
        DrawContext, TITLE_INDENT, add_to_title, draw_title,
        scrollbar::{self, Mark},
        scrolled_line::{self, Segment},
        text_at,
    },
};

/// The content of one tree pane.
pub(in crate::tui::message) struct TreePane<'a> {
    pub message: Option<&'a OpenMessage>,
    pub options: &'a TreeOptions,
    pub side: Side,
    /// False for the second tree of a side-by-side pair.
    pub is_active: bool,
    /// Replaces the side in the title.
    pub label: Option<&'a str>,
    /// Whether the message is still being decoded.
    pub is_loading: bool,
    /// Whether loading has finished, so that no message means that it was not captured.
    pub is_loaded: bool,
    /// Which message is shown, if it is no longer the selected one.
    pub stale: Option<MessageId>,
}

pub(in crate::tui::message) fn draw(
    ui: DrawContext<'_>,
    pane: &TreePane<'_>,
    area: Rect,
    buffer: &mut Buffer,
) {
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
    let text = title(ui, pane, message);
    draw_title(ui.theme, focused, &text, area, buffer);
    draw_ancestors(ui, focused, message, text.width(), area, buffer);
    let window = TreeWindow::new(pane.options, message, area);
    draw_scrollbar(ui, window, buffer);
    draw_rows(ui, pane.options, window, focused, buffer);
}

/// Names the message and its state: `request: FetchRequest v17, edited, 1 error (e)`.
fn title(ui: DrawContext<'_>, pane: &TreePane<'_>, message: &OpenMessage) -> String {
    let tree = &message.tree;
    let label = message.label.as_deref().or(pane.label).unwrap_or(pane.side.name());
    if let Some((idx, side)) = pane.stale {
        return format!("{label}: decoding ... (still showing {} {})", side.name(), idx + 1);
    }
    let mut text = format!("{label}: {}", tree.name(NodeId::ROOT));
    if let Some(Shape::Message { version: version @ 0.. } | Shape::Body { version }) =
        tree.node(NodeId::ROOT).map(|root| root.shape)
    {
        text.push_str(&format!(" v{version}"));
    }
    if message.is_edited() {
        text.push_str(", edited");
    }
    if *message.interpretation() != Interpretation::Captured {
        text.push_str(", reinterpreted");
    }
    if tree.is_type_guessed() {
        text.push_str(", guessed type");
    } else if tree.is_guess() {
        text.push_str(", low confidence");
    } else if tree.shown_reading().is_none() && tree.n_readings() > 0 {
        text.push_str(", strict");
    }
    // The diagnosis counts as one error in place of those that follow from it.
    let severities = tree.independent_problems().map(|(_, found)| found.problem.severity);
    let severities = severities.chain(tree.consequences().map(|(severity, _)| severity));
    if let n_errors @ 1.. = severities.filter(|&severity| severity == Severity::Error).count() {
        text.push_str(&format!(", {}", counted(n_errors, "error")));
        // In the list, that key goes to another row.
        if ui.focus != Pane::Exchanges {
            text.push_str(&format!(" ({})", ui.keymap.name_of(Action::NextProblem)));
        }
    }
    text
}

/// Names the ancestors of the selection after a title of `title_width` cells.
fn draw_ancestors(
    ui: DrawContext<'_>,
    focused: bool,
    message: &OpenMessage,
    title_width: usize,
    area: Rect,
    buffer: &mut Buffer,
) {
    let x = u16::try_from(title_width).unwrap_or(u16::MAX).saturating_add(TITLE_INDENT);
    let room = usize::from(area.width.saturating_sub(x)).saturating_sub(SEPARATOR.width());
    let line = ancestors_line(message, ui.names, room);
    if !line.is_empty() && room > 1 {
        let text = format!("{SEPARATOR}{line}");
        let style = ui.theme.title(focused).remove_modifier(Modifier::BOLD);
        add_to_title(buffer, area, x, &text, style);
    }
}

/// The number of cells by which the longest visible line exceeds a pane that occupies `area`.
pub(crate) fn overflow(
    ui: DrawContext<'_>,
    options: &TreeOptions,
    message: &OpenMessage,
    area: Rect,
) -> usize {
    let window = TreeWindow::new(options, message, area);
    let area = content_area(window);
    let lines = TreeLines::new(options, window, window.lines(), area.width.into(), true);
    excess(&lines.segments(ui), area)
}

/// The text that a pane that occupies `area` has for the selected node.
pub(in crate::tui::message) fn selected_text(
    ui: DrawContext<'_>,
    options: &TreeOptions,
    message: &OpenMessage,
    area: Rect,
) -> Vec<String> {
    let window = TreeWindow::new(options, message, area);
    let width = usize::from(content_area(window).width);
    let is_visible = message.hscroll == 0 && window.selected_line().is_some();
    let selected = is_visible.then(|| message.selected()).into_iter();
    let lines = TreeLines::new(options, window, selected, width, false).segments(ui);
    let whole = lines.into_iter().flatten().filter(|cell| cell.x + cell.text.width() <= width);
    whole.map(|cell| cell.text).collect()
}

fn excess(lines: &[Vec<Segment>], area: Rect) -> usize {
    let widest = lines.iter().map(|line| scrolled_line::width(line)).max();
    widest.unwrap_or(0).saturating_sub(usize::from(area.width))
}

/// The area of the rows without the scrollbar.
fn content_area(window: TreeWindow<'_>) -> Rect {
    let area = window.area;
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
    scrollbar::draw(ui.theme, &bar, window.area, buffer);
}

fn draw_rows(
    ui: DrawContext<'_>,
    options: &TreeOptions,
    window: TreeWindow<'_>,
    focused: bool,
    buffer: &mut Buffer,
) {
    let (message, area) = (window.message, content_area(window));
    let lines =
        TreeLines::new(options, window, window.lines(), area.width.into(), message.hscroll > 0);
    let lines = lines.segments(ui);
    // Vertical scrolling may have brought shorter rows into view.
    let skip = message.hscroll.min(excess(&lines, area));
    for (y, segments) in (0..area.height).zip(&lines) {
        scrolled_line::draw(buffer, area, y, segments, skip, ui.theme.dim());
    }
    if let Some(line) = window.selected_line().and_then(|y| area.rows().nth(y)) {
        ui.paint_selection(focused, line, buffer);
        if message.is_faulty(message.selected()) {
            buffer.set_style(line, message.fault_style(ui.theme));
        }
    }
}
