//! Draws the bottom lines: notices, details of the selected field, key hints and indexing progress.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};
use unicode_width::UnicodeWidthStr;

use super::{App, Screen, hints};
use crate::analysis::model::{Truncation, escape_str, escape_user_input, node_text};
use crate::message::tree::{NodeId, NodeProblem};
use crate::output::render::{cut_to_width, latency_text, provenance};
use crate::protocol::event::{Code, Problem, Role, Severity, Value, counted};
use crate::protocol::explain::ErrorCode;
use crate::tui::{
    Pane,
    keys::Action,
    message::OpenMessage,
    source::records::RecordRow,
    widgets::{draw_wrapped, text_at, truncate_start},
};

/// Maximum number of raw bytes shown for the selected field.
const MAX_RAW_BYTES: usize = 8;

/// A path is not shortened to fewer cells than this.
const MIN_PATH_WIDTH: usize = 12;

/// The width of the mark at the end of a line that is cut: `… v more`.
const MORE_WIDTH: usize = 9;

/// From this width, the hint line also has the number of exchanges of a fully indexed input.
const MIN_COUNT_WIDTH: u16 = 100;

/// Draws notices and progress, then any problem at the cursor, then the selected field's details.
pub(super) fn draw(app: &App, area: Rect, buffer: &mut Buffer) {
    if let Some(first) = app.pending_key {
        let continuations = app.keymap.continuations(first).join(", ");
        let text = format!("{first} ... {continuations}");
        draw_wrapped(buffer, area, &[(&text, app.theme.dim())], "");
        return;
    }
    // Details never share a line with a message, and give way to it.
    let n_lines = draw_parts(buffer, area, &messages(app), "");
    let rest = Rect { y: area.y + n_lines, height: area.height - n_lines, ..area };
    let has_more = !app.screen().covers_panes();
    let more = has_more.then(|| format!(" {} more", app.keymap.name_of(Action::Whole)));
    draw_parts(buffer, rest, &details(app, rest), &more.unwrap_or_default());
}

/// Whether there is more to show than the selected field.
pub(super) fn is_long(app: &App) -> bool {
    let (screen, pane) = (app.screen(), app.layout.enlarged());
    let has_origin = |message: &OpenMessage| message.origin().is_some();
    screen.covers_panes()
        || (screen, pane) == (Screen::Linked, Pane::Exchanges)
        || pane == Pane::Grid && app.panes.message().is_some_and(has_origin)
        || app.panes.message().is_some_and(OpenMessage::has_trouble)
        || !messages(app).is_empty()
}

/// Notices, progress and warnings.
fn messages(app: &App) -> Vec<(String, Style)> {
    let mut parts = Vec::new();
    if let Some(n_searched) = app.search.progress() {
        let unit = match app.pastes.is_shown() {
            true => "messages",
            false => app.list.unit.plural(),
        };
        let text = format!("searching, {n_searched} {unit} so far; Esc cancels");
        parts.push((text, app.theme.notice()));
    }
    if let Some(n_searched) = app.records.search_progress() {
        let text = format!("searching, {n_searched} records so far; Esc cancels");
        parts.push((text, app.theme.notice()));
    }
    if let Some(notice) = &app.notice {
        let text = escape_user_input(notice.text());
        parts.push((text, app.theme.notice()));
    }
    if let Some((name, n_bytes)) = app.saver.progress() {
        let text =
            format!("saving {}, {n_bytes} bytes so far; Esc cancels", escape_user_input(name));
        parts.push((text, app.theme.notice()));
    }
    parts.extend(app.opening_progress().map(|text| (text, app.theme.notice())));
    parts.extend(app.live.failure().map(|text| (text, app.theme.error())));
    parts.extend(app.live.warning().map(|text| (text, app.theme.warning())));
    parts.extend(app.live.drop_warning().map(|text| (text, app.theme.notice())));
    let summary = app.search.summary(&app.panes, app.status.len);
    if let Some(summary) = summary.filter(|_| app.screen() != Screen::Records) {
        parts.push((summary, app.theme.mark()));
    }
    if let Some(marked) = &app.marked {
        let key = app.keymap.name_of(Action::Compare);
        let text = format!("{key} on another message compares it with {}", marked.label);
        parts.push((text, app.theme.mark()));
    }
    let note = app.list.selected_exchange().and_then(|idx| app.bookmarks.note(idx));
    if let Some(note) = note.filter(|note| !note.is_empty() && app.screen() != Screen::Records) {
        parts.push((format!("note: {}", escape_user_input(note)), app.theme.mark()));
    }
    let is_in_list = app.layout.enlarged() == Pane::Exchanges && app.screen() == Screen::Exchanges;
    let stalled = (app.list.selected_row()).filter(|row| is_in_list && row.is_stalled);
    if let Some(nanos) = stalled.and_then(|row| row.latency_to_last) {
        let text = format!("+ response stalled: last byte after {}", latency_text(nanos));
        parts.push((text, app.theme.warning()));
    }
    if let Some(link) = app.origin() {
        let headline = cut_to_width(&link.list.headline, usize::from(app.layout.size.0));
        parts.push((headline, app.theme.mark()));
    }
    parts
}

/// The details of the selection, for `area`.
fn details(app: &App, area: Rect) -> Vec<(String, Style)> {
    let mut parts = Vec::new();
    match (app.screen(), app.panes.message()) {
        // The pager covers the message, so show its selected line instead if that is truncated.
        (Screen::Pager, _) => {
            let line = (app.pagers.top()).and_then(|it| it.truncated_line(app.pager_area()));
            parts.extend(line.map(|text| (text, Style::new())));
        }
        (Screen::Table, _) => {}
        (Screen::Linked, _) if app.layout.focus == Pane::Exchanges => {
            let table = app.tables.top();
            let note = table.and_then(|table| table.note());
            parts.extend(note.map(|note| (note.to_owned(), app.theme.notice())));
            let row = table.and_then(|table| table.selected());
            let details = row.iter().flat_map(|row| &row.details);
            parts.extend(details.map(|it| {
                let text = format!("{} {}", it.label, it.text);
                (text.trim_start().to_owned(), it.tone.style(app.theme))
            }));
        }
        (Screen::Records, _) => {
            let details = app.records.selected().map(RecordRow::details);
            parts.extend(details.into_iter().flatten().map(|text| (text, Style::new())));
        }
        (_, Some(message)) => field(app, message, area, &mut parts),
        (_, None) => {}
    }
    parts
}

fn draw_parts(buffer: &mut Buffer, area: Rect, parts: &[(String, Style)], more: &str) -> u16 {
    let parts = parts.iter().map(|(text, style)| (text.as_str(), *style));
    draw_wrapped(buffer, area, &Vec::from_iter(parts), more)
}

/// Whether the notice overflows a one-line status area, and so also takes over the hint line until
/// the next key press.
pub(super) fn overflows_into_hints(app: &App, area: Rect) -> bool {
    let notice = app.notice.as_ref();
    area.height == 1 && notice.is_some_and(|notice| notice.text().width() > usize::from(area.width))
}

fn field(app: &App, message: &OpenMessage, area: Rect, parts: &mut Vec<(String, Style)>) {
    let id = message.selected();
    let Some(columns) = node_text(&message.tree, id, message.wording(), Truncation::Short) else {
        return;
    };
    let span = message.span();
    let here = message.tree.problems().iter().find(|found| {
        let location = found.problem.span;
        location.buffer == span.buffer
            && (span.covers(location) || location.contains(span.buffer, message.byte))
            && (found.node == id || message.tree.value(id).is_some())
    });
    let found = message.current_problem().or(here);
    if let Some(found) = found {
        // Put the offset first, so that a long problem message cannot push it off the screen.
        parts.push((columns.range.clone(), app.theme.dim()));
        problem(app, message, &found.problem, parts);
    }
    let path = message.tree.path(id);
    let path = if path.is_empty() { columns.name } else { path };
    // A long path must not push the type off a single line.
    let goes_on = message.tree.value(id).is_some() || !columns.meaning.is_empty();
    let reserved = format!("  {}  {}", columns.range, columns.ty).width();
    let reserved = reserved + if goes_on { MORE_WIDTH } else { 0 };
    let room = (area.area() as usize).saturating_sub(reserved);
    let path = truncate_start(&path, room.max(MIN_PATH_WIDTH));
    parts.push((path.into_owned(), Style::new()));
    if found.is_none() {
        parts.push((columns.range, app.theme.dim()));
    }
    parts.push((columns.ty.into_owned(), app.theme.dim()));
    if message.tree.value(id).is_some() && !message.tree.overlaps_gap(span) {
        let bytes = message.tree.bytes(span);
        let text = match message.tree.is_hidden(id) {
            true => "**".to_owned(),
            false => raw(bytes),
        };
        parts.push((text, Style::new()));
    }
    if let Some(code) = error_code(message, id) {
        for text in [code.meaning(), code.advice()].into_iter().flatten() {
            parts.push((text.to_owned(), Style::new()));
        }
    }
    parts.push((columns.meaning, app.theme.dim()));
    if let Some((origin, file)) = message.origin() {
        let file = if message.has_several_files() { file } else { "the file" };
        let location = provenance::byte(origin, message.byte, file);
        let used: usize = parts.iter().map(|(text, _)| text.width() + 2).sum();
        if area.height > 1 || used + location.width() <= usize::from(area.width) {
            parts.push((location, app.theme.dim()));
        }
    }
}

/// Adds a problem and, if it is an error, the diagnosis of the message.
fn problem(app: &App, message: &OpenMessage, problem: &Problem, parts: &mut Vec<(String, Style)>) {
    let text = escape_str(&problem.message);
    let text = format!("{}: {text}", problem.severity.name());
    parts.push((text, app.theme.severity(problem.severity)));
    if problem.severity != Severity::Error {
        return;
    }
    let is_diagnosis = |found: &&NodeProblem| found.problem.code == Code::Diagnosis;
    if let Some(found) = message.tree.problems().iter().find(is_diagnosis) {
        let text = escape_str(&found.problem.message);
        let key = hints::repair_hint(app).and_then(|_| app.keymap.key_of(Action::Repair));
        let offer = key.map_or(String::new(), |key| format!(" ({} repairs)", key.name()));
        parts.push((format!("diagnosis{offer}: {text}"), Style::new()));
    }
}

/// The field's error code, if it is one and is not `NONE`.
fn error_code(message: &OpenMessage, id: NodeId) -> Option<ErrorCode> {
    let node = message.tree.node(id)?;
    match message.tree.value(id)? {
        Value::Int16(code) if node.role == Role::ErrorCode => {
            Some(ErrorCode(code)).filter(|&code| code != ErrorCode::NONE)
        }
        _ => None,
    }
}

fn raw(bytes: &[u8]) -> String {
    let mut text: Vec<String> =
        bytes.iter().take(MAX_RAW_BYTES).map(|byte| format!("{byte:02x}")).collect();
    if bytes.len() > MAX_RAW_BYTES {
        text.push("…".to_owned());
    }
    text.join(" ")
}

/// Draws the key hints and the indexing progress.
pub(super) fn draw_hints(app: &App, area: Rect, buffer: &mut Buffer) {
    let status = &app.status;
    let count = match (app.pastes.shown(), status.len) {
        (Some((_, 1)), _) => "1 message".to_owned(),
        (Some((_, n)), _) => format!("{n} messages"),
        (None, 1) => format!("1 {}", app.list.unit.singular()),
        (None, 0) if !app.has_capture() => "no capture".to_owned(),
        (None, n) => format!("{n} {}", app.list.unit.plural()),
    };
    let mut state = match &status.failure {
        Some(failure) => escape_user_input(failure),
        None if app.pastes.is_shown() => count,
        None if app.live.is_capturing() => format!("live, {count}"),
        None if app.live.is_only_forwarding() => format!("not recording, {count}"),
        // The input has been read to its current end, and more may follow.
        None if (0.999..1.0).contains(&status.progress) => {
            format!("waiting for more, {count}")
        }
        None if status.progress < 1.0 && !status.is_sized => format!("indexing, {count}"),
        None if status.progress < 1.0 => {
            format!("indexing {:.0}%, {count}", 100.0 * status.progress)
        }
        // The list's title has the count too, and the hints need the space.
        None if area.width < MIN_COUNT_WIDTH
            && status.len > 0
            && !app.list.has_batches()
            && app.summary_area().is_some() =>
        {
            String::new()
        }
        None => count,
    };
    let mut append = |text: String| {
        state.push_str(if state.is_empty() { "" } else { ", " });
        state.push_str(&text);
    };
    app.discard_notice().into_iter().for_each(&mut append);
    let traffic = app.traffic.traffic().filter(|_| app.summary_area().is_none());
    match traffic.map_or(0, |traffic| traffic.n_errors) {
        0 => {}
        n => append(counted(n, "error")),
    }
    match status.n_notes {
        0 => {}
        n => append(format!("{} (N)", counted(n, "note"))),
    }
    let available = usize::from(area.width);
    let start = available.saturating_sub(state.width());
    let margin = if state.is_empty() { 0 } else { 2 };
    let mut x = 0;
    for (keys, label) in hints::fitting(app, start.saturating_sub(margin)) {
        x = text_at(buffer, area, x, 0, &keys, app.theme.key());
        let label = format!(" {label}{}", hints::GAP);
        x = text_at(buffer, area, x, 0, &label, app.theme.dim());
    }
    if state.is_empty() {
        return;
    }
    let style = match status.failure {
        Some(_) => app.theme.error(),
        None => Style::new(),
    };
    let x = u16::try_from(start.saturating_sub(2)).unwrap_or(0);
    text_at(buffer, area, x, 0, &format!("  {state}"), style);
}
