//! Draws the bottom lines: notices, details of the selected field, key hints and indexing progress.

use ratatui::{buffer::Buffer, layout::Rect, style::Style};
use unicode_width::UnicodeWidthStr;

use super::{
    App,
    field_status::{
        FieldStatus, Part, add_fitting, fits, row_extras, row_parts, row_problems, row_wait,
    },
    hints,
};
use crate::analysis::check::Kind;
use crate::analysis::model::escape_user_input;
use crate::protocol::event::{Severity, Text, counted};
use crate::tui::{
    Pane, Side,
    keys::Action,
    views::{Frame, RecordsView},
    widgets::{draw_wrapped, text_at},
};

/// Draws notices and progress, then the details of the selection, then the key hints. The hints
/// give way to a notice or a field's value and description that would be cut.
pub(super) fn draw(app: &App, frame: &Frame, buffer: &mut Buffer) {
    let (shared, areas) = (&app.shared, &frame.areas);
    let details = app.views.top().details(shared, frame);
    let field_status = || match details {
        Some(_) => None,
        None => FieldStatus::new(shared, shared.panes.message()?, areas),
    };
    let mut area = areas.status;
    if let Some(first) = app.pending_key {
        let continuations = shared.keymap.continuations(first).join(", ");
        let text = format!("{first} ... {continuations}");
        draw_wrapped(buffer, area, &[(&text, shared.theme.dim())], "");
        return draw_hints(app, frame, buffer);
    }
    let notice_width = shared.notice.as_ref().map_or(0, |notice| notice.text().width());
    if area.height == 1 && notice_width > usize::from(area.width) {
        area = area.union(areas.hints);
    }
    // Details never share a line with a message, and give way to it.
    let n_lines = draw_parts(buffer, area, &messages(app), "");
    area = Rect { y: area.y + n_lines, height: area.height - n_lines, ..area };
    let is_in_list = app.shows_exchanges() && shared.layout.focus == Pane::Exchanges;
    let usual_area = area;
    if let Some(reason) = flag_reason(app, area.width.into())
        && !area.is_empty()
    {
        // It gives way to the message's own problems, and to the value of the selected field.
        let below = Rect { y: area.y + 1, height: area.height - 1, ..area };
        let has_room = if is_in_list {
            let problems = row_problems(shared, areas);
            problems.is_empty() || fits(&problems, below.union(areas.hints))
        } else {
            field_status().is_none_or(|field| field.fits_whole(below))
        };
        if has_room {
            text_at(buffer, area, 0, 0, &reason.0, reason.1);
            area = below;
        }
    }
    let mut make_room = |fits: &dyn Fn(Rect) -> bool| {
        if !fits(area) && !area.is_empty() {
            area = area.union(areas.hints);
        }
        area
    };
    let parts = if let Some(info) = shared.list.selected_info().filter(|_| is_in_list) {
        let problems = row_problems(shared, areas);
        // The reason for a flag displaces the row's dim facts, and only then the hints.
        let usual = row_parts(shared, &info, &problems, areas, usual_area);
        let (facts, essential): (Vec<_>, Vec<_>) =
            usual.iter().cloned().partition(|it| it.1 == shared.theme.dim());
        let is_enough =
            |area| fits(&problems, area) && (area == usual_area || fits(&essential, area));
        let area = make_room(&is_enough);
        let mut parts = match area {
            area if area.height > usual_area.height => {
                row_parts(shared, &info, &problems, areas, area)
            }
            area if area.height == usual_area.height || fits(&usual, area) => usual,
            _ => {
                let mut parts = essential;
                add_fitting(&mut parts, &facts, area);
                parts
            }
        };
        add_fitting(&mut parts, &row_extras(shared, areas), area);
        parts
    } else if let Some(field) = field_status() {
        let wait = if is_in_list { row_wait(shared) } else { None };
        wait.into_iter().chain(field.parts(make_room(&|area| field.fits(area)))).collect()
    } else {
        details.unwrap_or_default()
    };
    let has_more = !app.covers_panes();
    let more = has_more.then(|| format!(" {} more", shared.keymap.name_of(Action::Whole)));
    draw_parts(buffer, area, &parts, &more.unwrap_or_default());
    if area.bottom() <= areas.hints.y {
        draw_hints(app, frame, buffer);
    }
}

/// Why the selected exchange is flagged, in one line. A mere note would only repeat the row, and a
/// malformed message states its own fault.
fn flag_reason(app: &App, width: usize) -> Option<Part> {
    let shared = &app.shared;
    let citation = app.citation().filter(|it| it.finding.severity > Severity::Note)?;
    let finding = &citation.finding;
    let is_stated = shared.panes.message().is_some_and(|it| it.tree.root_cause().is_some());
    if is_stated && [Kind::Malformed, Kind::Checksum].map(Kind::name).contains(&finding.kind) {
        return None;
    }
    let lead = if citation.is_symptom { "symptom of " } else { "! " };
    let text = Text::from(lead) + finding.kind + ": " + &finding.headline;
    Some((shared.traffic.names().fit(&text, width), shared.theme.severity(finding.severity)))
}

/// Notices, progress and warnings.
fn messages(app: &App) -> Vec<Part> {
    let shared = &app.shared;
    let mut parts = Vec::new();
    if let Some(n_searched) = shared.search.progress() {
        let (_, unit) = app.views.list().nouns(shared);
        let text = format!("searching, {n_searched} {unit} so far; Esc cancels");
        parts.push((text, shared.theme.notice()));
    }
    if let Some(n_searched) = shared.records.search_progress() {
        let text = format!("searching, {n_searched} records so far; Esc cancels");
        parts.push((text, shared.theme.notice()));
    }
    if let Some(notice) = &shared.notice {
        let text = escape_user_input(notice.text());
        parts.push((text, shared.theme.notice()));
    }
    if let Some((name, n_bytes)) = shared.saver.progress() {
        let text =
            format!("saving {}, {n_bytes} bytes so far; Esc cancels", escape_user_input(name));
        parts.push((text, shared.theme.notice()));
    }
    parts.extend(app.opening_progress().map(|text| (text, shared.theme.notice())));
    parts.extend(shared.live.failure().map(|text| (text, shared.theme.error())));
    parts.extend(shared.live.warning().map(|text| (text, shared.theme.warning())));
    parts.extend(shared.live.drop_warning().map(|text| (text, shared.theme.notice())));
    let summary = shared.search.summary(&shared.panes, shared.status.len);
    if let Some(summary) = summary.filter(|_| !app.views.top().is::<RecordsView>()) {
        parts.push((summary, shared.theme.mark()));
    }
    if let Some(marked) = &shared.marked {
        let key = shared.keymap.name_of(Action::Compare);
        let text = format!("{key} on another message compares it with {}", marked.label);
        parts.push((text, shared.theme.mark()));
    }
    let note = shared.list.selected_exchange().and_then(|idx| shared.bookmarks.note(idx));
    if let Some(note) = note.filter(|note| !note.is_empty() && !app.views.top().is::<RecordsView>())
    {
        parts.push((format!("note: {}", escape_user_input(note)), shared.theme.mark()));
    }
    if let Some(idx) = shared.list.selected_exchange().filter(|_| app.shows_exchanges())
        && shared.layout.focus == Pane::Exchanges
    {
        let comments =
            [Side::Request, Side::Response].map(|side| shared.bookmarks.comments((idx, side)));
        let texts = comments.iter().flatten().filter_map(|it| it.text(shared.panes.secrecy()));
        parts.extend(
            texts.map(|text| (format!("; {}", escape_user_input(&text)), shared.theme.comment())),
        );
    }
    if let Some(link) = app.views.evidence_below() {
        let headline = shared.traffic.names().fit(&link.list.headline, shared.layout.size.0.into());
        parts.push((headline, shared.theme.mark()));
    }
    parts
}

fn draw_parts(buffer: &mut Buffer, area: Rect, parts: &[Part], more: &str) -> u16 {
    let parts = parts.iter().map(|(text, style)| (text.as_str(), *style));
    draw_wrapped(buffer, area, &Vec::from_iter(parts), more)
}

/// Draws the key hints and the indexing progress.
fn draw_hints(app: &App, frame: &Frame, buffer: &mut Buffer) {
    let (shared, area) = (&app.shared, frame.areas.hints);
    let (status, list, is_pasted) = (&shared.status, app.views.list(), !app.views.lists_input());
    let count = match (list.len(shared), list.nouns(shared)) {
        (0, _) if !shared.has_capture() => "no capture".to_owned(),
        (1, (noun, _)) => format!("1 {noun}"),
        (n, (_, nouns)) => format!("{n} {nouns}"),
    };
    let mut state = match &status.failure {
        Some(failure) => escape_user_input(failure),
        // The header has the count.
        None if is_pasted && app.summary_area().is_some() => String::new(),
        None if is_pasted => count,
        None if shared.live.is_capturing() => format!("live, {count}"),
        None if shared.live.is_only_forwarding() => format!("not recording, {count}"),
        // The input has been read to its current end, and more may follow.
        None if (0.999..1.0).contains(&status.progress) => {
            format!("waiting for more, {count}")
        }
        None if status.progress < 1.0 && !status.is_sized => format!("indexing, {count}"),
        None if status.progress < 1.0 => {
            format!("indexing {:.0}%, {count}", 100.0 * status.progress)
        }
        // The list's title has the count too, and the hints need the space.
        None if status.len > 0 && !shared.list.has_batches() && app.summary_area().is_some() => {
            String::new()
        }
        None => count,
    };
    let mut append = |text: String| {
        state.push_str(if state.is_empty() { "" } else { ", " });
        state.push_str(&text);
    };
    app.discard_notice().into_iter().for_each(&mut append);
    if let n @ 1.. = shared.counts().n_flagged
        && app.summary_area().is_none()
    {
        append(format!("{n} flagged"));
    }
    match status.n_notes {
        0 => {}
        n => append(format!("{} (N)", counted(n, "remark"))),
    }
    let available = usize::from(area.width);
    let start = available.saturating_sub(state.width());
    let margin = if state.is_empty() { 0 } else { 2 };
    let mut x = 0;
    for (keys, label) in hints::fitting(app, frame, start.saturating_sub(margin)) {
        x = text_at(buffer, area, x, 0, &keys, shared.theme.key());
        let label = format!(" {label}{}", hints::GAP);
        x = text_at(buffer, area, x, 0, &label, shared.theme.dim());
    }
    if state.is_empty() {
        return;
    }
    let style = match status.failure {
        Some(_) => shared.theme.error(),
        None => Style::new(),
    };
    let x = u16::try_from(start.saturating_sub(2)).unwrap_or(0);
    text_at(buffer, area, x, 0, &format!("  {state}"), style);
}
