//! Pop-ups over the panes: the help, the copy and save menus and the full value of a field or row.

mod field_details;
mod help;
pub(super) mod legend;
mod row_details;

use std::sync::Arc;

use parking_lot::Mutex;
use ratatui::{
    buffer::Buffer,
    crossterm::event::{KeyCode, KeyEvent, KeyModifiers},
    layout::{Position, Rect},
    style::Style,
    widgets::{Clear, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::{
    export::{CopyFormat, copy_choices},
    keys::Action,
    message::OpenMessage,
    widgets::{DrawContext, draw_title, end_title, text_at, title_width},
};
use crate::analysis::history::waits::Transfer;
use crate::analysis::model::{escape_unquoted, escape_user_input};
use crate::output::render::{ExchangeWait, cut_to_width, wrap_anywhere};
use crate::tui::source::records::RowFields;
pub(crate) use help::Help;

/// Minimum width of the help and of field details, if the screen allows.
const MIN_WIDTH: u16 = 100;

/// Width of a menu.
const MENU_WIDTH: u16 = 56;

/// Maximum width of wrapped text.
const MAX_TEXT_WIDTH: usize = 100;

/// An open pop-up.
#[derive(Clone, Debug)]
pub(crate) struct Overlay {
    content: Content,
    /// The first visible line.
    scroll: usize,
    /// Whether a key that does not scroll closes the pop-up and has its usual effect.
    is_notice: bool,
    transfer: TransferNote,
    /// The lines of a field for a screen of this width, since a large value takes long to wrap.
    wrapped: Arc<Mutex<Option<(u16, Lines)>>>,
}

/// What limited the slow transfer of a row. Finding that out reads the packets again.
#[derive(Clone, Debug, Default)]
enum TransferNote {
    #[default]
    None,
    Wanted(Transfer),
    Awaited(Transfer),
    Known(String),
}

type Lines = Arc<[(String, Style)]>;

#[derive(Clone, Debug)]
enum Content {
    Help(Help),
    Menu(Menu),
    /// Each line has a label, which is not wrapped, and a text.
    Field {
        title: String,
        lines: Vec<(String, String)>,
        wait: Option<ExchangeWait>,
    },
}

#[derive(Clone, Debug)]
struct Menu {
    title: &'static str,
    /// The key, label and result of each row.
    rows: Vec<(char, String, OverlayEvent)>,
    selected: usize,
}

/// The result of input to an overlay.
#[derive(Clone, Debug)]
pub(crate) enum OverlayEvent {
    StayOpen,
    Close,
    /// Close, and copy the message or its selection.
    Copy(CopyFormat),
    /// Close, and copy a text, which has this name.
    CopyText {
        name: String,
        text: String,
    },
    /// Close, and act on this key of the save menu.
    Save(char),
    /// Close, and perform this action.
    Perform(Action),
}

impl Overlay {
    fn new(content: Content) -> Overlay {
        let (transfer, wrapped) = Default::default();
        Overlay { content, scroll: 0, is_notice: false, transfer, wrapped }
    }

    pub(crate) fn help(help: Help) -> Overlay {
        Overlay::new(Content::Help(help))
    }

    /// Shows lines of unescaped text that are too long for the status line.
    pub(crate) fn notice(title: String, lines: &[String]) -> Overlay {
        let lines = lines.iter().map(|line| (String::new(), escape_unquoted(line)));
        let lines = lines.collect();
        Overlay { is_notice: true, ..Overlay::new(Content::Field { title, lines, wait: None }) }
    }

    pub(crate) fn copy_menu(message: &OpenMessage) -> Overlay {
        let rows = copy_choices(message).into_iter();
        let rows = rows.map(|(key, format, label)| (key, label, OverlayEvent::Copy(format)));
        Overlay::menu("copy: a letter or Enter; Esc closes", rows.collect())
    }

    /// Offers to copy each named text, by a letter of its name that no other has taken.
    pub(crate) fn copy_menu_of(texts: Vec<(String, String)>) -> Overlay {
        let mut rows: Vec<(char, String, OverlayEvent)> = Vec::new();
        for (name, text) in texts {
            let initial = name.chars().take(1).flat_map(|c| [c, c.to_ascii_uppercase()]);
            let mut keys = initial.chain(name.chars()).chain('a'..='z').chain('A'..='Z');
            let is_free = |c: &char| {
                c.is_ascii_alphabetic() && !"jkq".contains(*c) && rows.iter().all(|it| it.0 != *c)
            };
            let start = text.chars().take_while(|&c| c != '\n').take(MENU_WIDTH.into());
            let label = format!("{name}: {}", escape_user_input(&start.collect::<String>()));
            let key = keys.find(is_free).unwrap_or(' ');
            rows.push((key, label, OverlayEvent::CopyText { name, text }));
        }
        Overlay::menu("copy: a letter or Enter; Esc closes", rows)
    }

    pub(crate) fn save_menu(rows: Vec<(char, String)>) -> Overlay {
        let rows = rows.into_iter().map(|(key, label)| (key, label, OverlayEvent::Save(key)));
        Overlay::menu("save: a letter or Enter; Esc closes", rows.collect())
    }

    fn menu(title: &'static str, rows: Vec<(char, String, OverlayEvent)>) -> Overlay {
        Overlay::new(Content::Menu(Menu { title, rows, selected: 0 }))
    }

    /// Shows the selected field of `message` in full.
    pub(crate) fn field(message: &OpenMessage) -> Option<Overlay> {
        let (title, lines) = field_details::describe(message)?;
        let lines = lines.into_iter().map(|line| (String::new(), line)).collect();
        Some(Overlay::new(Content::Field { title, lines, wait: None }))
    }

    /// Shows the named fields of a row in full.
    pub(crate) fn row(title: String, row: &RowFields) -> Overlay {
        let lines = row_details::lines(&row.fields);
        let slow = row.wait.and_then(|wait| wait.slow_transfer);
        let transfer = slow.map_or_default(TransferNote::Wanted);
        Overlay { transfer, ..Overlay::new(Content::Field { title, lines, wait: row.wait }) }
    }

    /// The transfer that a task must explain, once.
    pub(crate) fn request_transfer(&mut self) -> Option<Transfer> {
        let TransferNote::Wanted(transfer) = self.transfer else { return None };
        self.transfer = TransferNote::Awaited(transfer);
        Some(transfer)
    }

    pub(crate) fn set_transfer(&mut self, explained: &Transfer, summary: &str) {
        if matches!(&self.transfer, TransferNote::Awaited(own) if own == explained) {
            (self.transfer, self.wrapped) =
                (TransferNote::Known(format!("{summary}.")), Arc::default());
        }
    }

    /// Handles a key in a menu or the help, which take precedence over the
    /// keymap's `action`. Returns `None` for other keys.
    pub(crate) fn menu_key(
        &mut self,
        ui: DrawContext<'_>,
        event: KeyEvent,
        action: Option<Action>,
    ) -> Option<OverlayEvent> {
        if let Content::Help(help) = &mut self.content {
            if help.search_key(event, action) {
                self.scroll = 0;
                return Some(OverlayEvent::StayOpen);
            }
            let chosen = || help.action(ui).map_or(OverlayEvent::StayOpen, OverlayEvent::Perform);
            return (event.code == KeyCode::Enter).then(chosen);
        }
        let Content::Menu(Menu { rows, selected: row, .. }) = &mut self.content else {
            return None;
        };
        let is_ctrl = event.modifiers.contains(KeyModifiers::CONTROL);
        let chosen = match event.code {
            KeyCode::Enter => rows.get(*row),
            KeyCode::Char(c) if !is_ctrl => rows.iter().find(|(key, ..)| *key == c),
            _ => None,
        };
        match (chosen, action) {
            (Some((.., chosen)), _) => return Some(chosen.clone()),
            (None, Some(Action::Up)) => *row = row.saturating_sub(1),
            (None, Some(Action::Down)) => *row = (*row + 1).min(rows.len().saturating_sub(1)),
            (None, _) => return Some(OverlayEvent::Close),
        }
        Some(OverlayEvent::StayOpen)
    }

    /// Scrolls or closes the overlay.
    pub(crate) fn perform(&mut self, ui: DrawContext<'_>, action: Action) -> OverlayEvent {
        let lines = self.lines(ui);
        let height = usize::from(self.area(ui, &lines).height).saturating_sub(2);
        let max_scroll = lines.len().saturating_sub(height);
        // Pages overlap by one line, for context.
        let page = height.saturating_sub(1).max(1);
        let scroll = match action {
            Action::Quit | Action::Help | Action::Back => return OverlayEvent::Close,
            Action::Up | Action::Down if matches!(self.content, Content::Help(_)) => self.scroll,
            Action::Up => self.scroll.saturating_sub(1),
            Action::Down => self.scroll + 1,
            Action::PageUp => self.scroll.saturating_sub(page),
            // `OtherSide` is the space bar, which pages down as in `less`.
            Action::PageDown | Action::OtherSide => self.scroll + page,
            Action::Top => 0,
            Action::Bottom => max_scroll,
            Action::Open | Action::Toggle if self.is_notice => return OverlayEvent::Close,
            _ if self.is_notice => return OverlayEvent::Perform(action),
            _ => self.scroll,
        };
        self.scroll = scroll.min(max_scroll);
        if let Content::Help(help) = &mut self.content {
            self.scroll = help.follow(ui, action, (self.scroll, height));
        }
        OverlayEvent::StayOpen
    }

    /// A click on a menu row chooses it; any other click closes the overlay.
    pub(crate) fn click(&self, ui: DrawContext<'_>, at: Position) -> OverlayEvent {
        match (&self.content, self.line_at(ui, at)) {
            (Content::Menu(menu), Some(row)) => {
                menu.rows.get(row).map_or(OverlayEvent::Close, |row| row.2.clone())
            }
            _ => OverlayEvent::Close,
        }
    }

    pub(crate) fn draw(&self, ui: DrawContext<'_>, buffer: &mut Buffer) {
        let lines = self.lines(ui);
        let area = self.area(ui, &lines);
        Clear.render(area, buffer);
        let text = match &self.content {
            Content::Help(help) => &help.title(),
            Content::Menu(menu) => menu.title,
            Content::Field { title, .. } => title,
        };
        let shown = usize::from(area.height).saturating_sub(2);
        let first = self.first_line(shown);
        let position = (lines.len() > shown)
            .then(|| format!("to line {} of {}", lines.len().min(first + shown), lines.len()));
        let reserved = position.as_ref().map_or(0, |text| text.len() + 2) + 2;
        let text = cut_to_width(text, title_width(area).saturating_sub(reserved));
        draw_title(ui.theme, true, &text, area, buffer);
        if let Some(text) = position {
            end_title(buffer, area, &text, ui.theme.accent());
        }
        draw_border(ui, area, buffer);
        for (row, (line, style)) in lines.iter().skip(first).take(shown).enumerate() {
            let row = u16::try_from(row + 1).unwrap_or(u16::MAX);
            text_at(
                buffer,
                area,
                1,
                row,
                &cut_to_width(line, usize::from(area.width).saturating_sub(2)),
                *style,
            );
        }
    }

    /// The index of the line at a screen position.
    fn line_at(&self, ui: DrawContext<'_>, at: Position) -> Option<usize> {
        let area = self.area(ui, &self.lines(ui));
        let row = at.y.checked_sub(area.y.saturating_add(1))?;
        let first = self.first_line(usize::from(area.height).saturating_sub(2));
        (area.contains(at) && row + 2 < area.height).then_some(usize::from(row) + first)
    }

    /// The first of the `height` visible lines. A menu scrolls with its selection.
    fn first_line(&self, height: usize) -> usize {
        match &self.content {
            Content::Menu(menu) => (menu.selected + 1).saturating_sub(height.max(1)),
            _ => self.scroll,
        }
    }

    /// A centred area for `lines`.
    fn area(&self, ui: DrawContext<'_>, lines: &[(String, Style)]) -> Rect {
        let screen = ui.screen;
        let needed = match self.content {
            Content::Menu(_) => MENU_WIDTH,
            Content::Help(_) | Content::Field { .. } => {
                let widest = lines.iter().map(|(line, _)| line.width()).max();
                let widest = u16::try_from(widest.unwrap_or(0) + 2).unwrap_or(u16::MAX);
                widest.max(MIN_WIDTH)
            }
        };
        let width = screen.width.min(needed);
        let height = u16::try_from(lines.len() + 3).unwrap_or(u16::MAX);
        let height = match self.content {
            // The help keeps its place while a search narrows it.
            Content::Help(_) => screen.height,
            _ => screen.height.min(height),
        };
        Rect {
            x: (screen.width - width) / 2,
            y: screen.y + (screen.height - height) / 2,
            width,
            height,
        }
    }

    fn lines(&self, ui: DrawContext<'_>) -> Lines {
        if !matches!(self.content, Content::Field { .. }) {
            return self.format_lines(ui).into();
        }
        let mut wrapped = self.wrapped.lock();
        wrapped.take_if(|(width, _)| *width != ui.screen.width);
        let (_, lines) =
            wrapped.get_or_insert_with(|| (ui.screen.width, self.format_lines(ui).into()));
        Arc::clone(lines)
    }

    fn format_lines(&self, ui: DrawContext<'_>) -> Vec<(String, Style)> {
        match &self.content {
            Content::Help(help) => help.styled_lines(ui),
            Content::Menu(menu) => menu_lines(ui, menu),
            Content::Field { lines, wait, .. } => {
                let width = usize::from(ui.screen.width).saturating_sub(4);
                let width = width.clamp(1, MAX_TEXT_WIDTH);
                let lines = lines.iter().flat_map(|(label, line)| {
                    let margin = label.width();
                    let parts = wrap_anywhere(line, width.saturating_sub(margin).max(1));
                    parts.into_iter().enumerate().map(move |(nth, part)| match nth {
                        0 => format!("{label}{part}"),
                        _ => format!("{:margin$}{part}", ""),
                    })
                });
                let transfer = match &self.transfer {
                    TransferNote::None => None,
                    TransferNote::Wanted(_) | TransferNote::Awaited(_) => {
                        Some("Reading the packets of the transfer...")
                    }
                    TransferNote::Known(summary) => Some(summary.as_str()),
                };
                let wait = wait.iter();
                let wait =
                    wait.flat_map(|it| row_details::wait_lines(it, transfer, width, ui.theme));
                wait.chain(lines.map(|line| (line, Style::new()))).collect()
            }
        }
    }
}

/// Draws the corners, sides and bottom, which set the overlay apart from the panes under it.
fn draw_border(ui: DrawContext<'_>, area: Rect, buffer: &mut Buffer) {
    let (right, bottom) = (area.width.saturating_sub(1), area.height.saturating_sub(1));
    let edge = ui.theme.accent();
    text_at(buffer, area, 0, 0, "┍", edge);
    text_at(buffer, area, right, 0, "┑", edge);
    for y in 1..bottom {
        text_at(buffer, area, 0, y, "│", edge);
        text_at(buffer, area, right, y, "│", edge);
    }
    if bottom > 0 && right > 0 {
        let line = "─".repeat(usize::from(right) - 1);
        text_at(buffer, area, 0, bottom, &format!("└{line}┘"), edge);
    }
}

fn menu_lines(ui: DrawContext<'_>, menu: &Menu) -> Vec<(String, Style)> {
    let rows = menu.rows.iter().enumerate();
    rows.map(|(row, (letter, label, _))| {
        let style = if row == menu.selected { ui.theme.selection() } else { Style::new() };
        (format!("{letter}  {label}"), style)
    })
    .collect()
}
