//! Draws the list of pasted messages, which takes the place of the exchange list.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};
use unicode_width::UnicodeWidthStr;

use super::Pastes;
use crate::analysis::model::{Truncation, Wording, escape_str, escape_unquoted, node_text};
use crate::message::tree::{NodeId, Tree};
use crate::output::render::cut_to_width;
use crate::protocol::decode::Decoded;
use crate::protocol::event::{Severity, Text};
use crate::tui::{
    Pane, Theme,
    layout::LIST_HEADER_ROWS,
    message::OpenMessage,
    widgets::{
        DrawContext, draw_title,
        scrollbar::{self, Mark},
        text_at, title_text,
    },
};

/// Headers of all columns but the last, `problem`, which fills the remaining width.
const TITLES: [&str; 5] = ["n", "message", "correlation id", "client id", "bytes"];

/// Whether each column is right-aligned.
const RIGHT_ALIGNED: [bool; 5] = [true, false, true, false, true];

/// Label for a message with edits.
const EDITED: &str = "edited";

/// Maximum column width.
const MAX_COLUMN_WIDTH: usize = 40;

/// A narrower list leaves the ids to the tree, so that there is room for the diagnosis.
const MIN_WIDTH_FOR_IDS: u16 = 110;

/// The pasted messages together with the outside state that their list displays.
pub(crate) struct PasteListWidget<'a> {
    pub pastes: &'a Pastes,
    /// The selected message, including its edits.
    pub open: Option<&'a OpenMessage>,
    /// Whether there is a capture to go back to.
    pub has_capture: bool,
}

impl PasteListWidget<'_> {
    pub(crate) fn draw(&self, ui: DrawContext<'_>, area: Rect, buffer: &mut Buffer) {
        if area.is_empty() {
            return;
        }
        let (name, mut suffix) = self.pastes.heading();
        if self.has_capture {
            suffix.push_str(": Esc goes back to the exchanges");
        }
        let text = title_text(name, &suffix, area);
        let area = draw_title(ui.theme, ui.focus == Pane::Exchanges, &text, area, buffer);
        let height = usize::from(area.height).saturating_sub(LIST_HEADER_ROWS - 1);
        let area = self.draw_scrollbar(ui, height, area, buffer);
        let items = self.pastes.items(self.open).zip(1..);
        let shown = items.skip(self.pastes.scroll).take(height);
        let rows: Vec<[String; 5]> = shown.map(|((tree, it), n)| cells(n, tree, it)).collect();
        let mut widths = TITLES.map(str::width);
        for cells in &rows {
            for (width, cell) in widths.iter_mut().zip(cells) {
                *width = (*width).max(cell.width()).min(MAX_COLUMN_WIDTH);
            }
        }
        if area.width < MIN_WIDTH_FOR_IDS {
            let [_, _, correlation_id, client_id, _] = &mut widths;
            *correlation_id = 0;
            *client_id = 0;
        }
        let problem_x = draw_cells(buffer, area, 0, (&TITLES, &widths), ui.theme.dim());
        text_at(buffer, area, problem_x, 0, "problem", ui.theme.dim());
        for (cells, row) in rows.iter().zip(1..) {
            let nth = self.pastes.scroll + usize::from(row) - 1;
            let cells = cells.each_ref().map(String::as_str);
            let x = draw_cells(buffer, area, row, (&cells, &widths), Style::new());
            let available = usize::from(area.width.saturating_sub(x));
            let status = self.status_text(nth);
            let problem = cut_to_width(&status, available);
            text_at(buffer, area, x, row, &problem, self.status_style(ui.theme, nth));
            if nth == self.pastes.selected() {
                let line = Rect { y: area.y + row, height: 1, ..area };
                ui.paint_selection(ui.focus == Pane::Exchanges, line, buffer);
            }
        }
    }

    /// Draws the scrollbar if the list is longer than `height`, and returns the remaining area.
    fn draw_scrollbar(
        &self,
        ui: DrawContext<'_>,
        height: usize,
        area: Rect,
        buffer: &mut Buffer,
    ) -> Rect {
        let len = self.pastes.len();
        if len <= height {
            return area;
        }
        let rows =
            Rect { y: area.y.saturating_add(1), height: area.height.saturating_sub(1), ..area };
        let with_problems: Vec<usize> =
            (0..len).filter(|&nth| self.pastes.has_problem(nth)).collect();
        let scrolled = scrollbar::Scrolled {
            len,
            first: self.pastes.scroll,
            marks: &[(Mark::Problem, &with_problems)],
        };
        scrollbar::draw(ui.theme, &scrolled, rows, buffer);
        Rect { width: area.width.saturating_sub(scrollbar::WIDTH), ..area }
    }

    /// The text in the `problem` column.
    fn status_text(&self, nth: usize) -> String {
        let (is_edited, problem) = self.pastes.state(nth);
        let error = self.pastes.listed_error(nth).map(|error| error.code.to_string());
        let problem = problem.map(|problem| escape_unquoted(&problem));
        let trouble = Text::joined("; ", [error, problem].into_iter().flatten());
        let edited = if is_edited { EDITED } else { "" };
        Text::joined(": ", [edited.into(), trouble]).into()
    }

    fn status_style(&self, theme: Theme, nth: usize) -> Style {
        let error = self.pastes.listed_error(nth);
        if error.is_some_and(|error| !error.is_protocol_step) {
            return theme.error();
        }
        let problems = self.pastes.messages.get(nth).map_or(&[][..], |it| it.tree.problems());
        match self.pastes.state(nth) {
            (false, None) if error.is_some() => theme.dim(),
            (_, None) => theme.notice(),
            (false, _) if problems.iter().all(|it| it.problem.severity < Severity::Error) => {
                theme.warning()
            }
            _ => theme.error(),
        }
    }
}

/// Draws one row of cells and returns the column after them.
fn draw_cells(
    buffer: &mut Buffer,
    area: Rect,
    row: u16,
    (cells, widths): (&[&str; 5], &[usize; 5]),
    style: Style,
) -> u16 {
    let mut x = 0;
    for ((cell, &width), right) in cells.iter().zip(widths).zip(RIGHT_ALIGNED) {
        if width == 0 {
            continue;
        }
        let text = cut_to_width(cell, width);
        let pad = " ".repeat(width.saturating_sub(text.width()));
        let text = if right { format!("{pad}{text}  ") } else { format!("{text}{pad}  ") };
        x = text_at(buffer, area, x, row, &text, style);
    }
    x
}

fn cells(n: usize, tree: &Tree, decoded: Option<&Decoded>) -> [String; 5] {
    let root = node_text(tree, NodeId::ROOT, Wording::Counted, Truncation::Short);
    let name = root.map_or_default(|root| root.name);
    let n_bytes = tree.frame_len();
    let correlation_id = decoded.and_then(|decoded| decoded.correlation_id);
    let client_id = decoded.and_then(|decoded| tree.client_id(decoded));
    [
        n.to_string(),
        decoded.map_or(name.clone(), |it| format!("{name} v{}", it.version)),
        correlation_id.map_or_default(|id| id.to_string()),
        client_id.map_or_default(escape_str),
        n_bytes.to_string(),
    ]
}
