//! The keys that filter, sort, mark and arrange the exchange list. Some work from other views too,
//! for which `is_shown` is false.

use super::{DONE, Frame, Response};
use crate::analysis::model::ExchangeField;
use crate::analysis::query::{conjunction, text_literal};
use crate::output::render::time_of_day;
use crate::protocol::schema::ApiKey;
use crate::tui::{
    Effect, Pane, Step,
    keys::Action,
    list::{Hidden, SLOWEST_FIRST},
    message::field_filter,
    prompt::PromptKind,
    shared::{Notice, Shared},
    source::records::RecordId,
};

/// Cells by which one key press resizes a list column.
const COLUMN_STEP: isize = 2;

/// Handles an action on the list or its columns; returns `None` for others.
pub(super) fn perform(
    action: Action,
    is_shown: bool,
    shared: &mut Shared,
    frame: &Frame,
) -> Option<Response> {
    let area = frame.areas.exchanges;
    let is_in_list = shared.layout.focus == Pane::Exchanges;
    match action {
        Action::Filter | Action::ClearFilter | Action::FilterLikeThis | Action::Sort
            if !shared.has_capture() =>
        {
            shared.notify("cannot filter or sort: no capture is open");
        }
        Action::Filter => {
            let filter = shared.list.filter_label().to_owned();
            shared.open_prompt_with_default(PromptKind::Filter, &filter);
            if is_shown {
                shared.show_filter_examples();
            }
        }
        Action::FilterLikeThis => prompt_filter_from_selection(is_shown, shared),
        Action::ClearFilter => return Some(Response::Query(shared.list.cleared())),
        Action::HideRoutine => return Some(toggle_routine(is_shown, shared)),
        Action::OnlyConnection => {
            return Some(Response::Effect(toggle_only_connection(is_shown, shared)));
        }
        Action::MarkTime => return mark_time(is_shown, shared),
        Action::TimeFormat => cycle_time_format(is_shown, shared),
        Action::Sort => return Some(next_sort_preset(shared)),
        Action::OrderByColumn => return Some(sort_by_cursor_column(shared)),
        Action::TraceRecord => return trace_selected_record(shared),
        Action::Next(target) => return Some(Response::Effect(shared.seek(target, Step::Forward))),
        Action::Previous(target) => return Some(Response::Effect(shared.seek(target, Step::Back))),
        Action::Earlier => shared.retrace_jump(Step::Back),
        Action::Later => shared.retrace_jump(Step::Forward),
        Action::Bookmark => return toggle_bookmark(shared),
        Action::NextBookmark => return next_bookmark(Step::Forward, is_shown, shared),
        Action::PreviousBookmark => return next_bookmark(Step::Back, is_shown, shared),
        Action::Follow => shared.toggle_follow(),
        Action::ColumnLeft => shared.list.move_column_cursor(-1, area),
        Action::ColumnRight => shared.list.move_column_cursor(1, area),
        Action::ScrollLeft if is_in_list => shared.list.move_column_cursor(-1, area),
        Action::ScrollRight if is_in_list => shared.list.move_column_cursor(1, area),
        Action::Narrower | Action::Wider => {
            let by = if action == Action::Wider { COLUMN_STEP } else { -COLUMN_STEP };
            shared.notice = shared.list.widen_column(by, area).map(Notice::Text);
            shared.list.save_widths(shared.history.edit());
        }
        Action::FitColumn => {
            shared.notice = shared.list.fit_column(shared.history.edit()).map(Notice::Text)
        }
        Action::FieldAsColumn => {
            let (Ok(notice) | Err(notice)) = shared.toggle_field_column("");
            shared.notify(notice);
        }
        _ => return None,
    }
    DONE
}

/// What a view hides. Only the list of exchanges has a default, and the second level.
pub(crate) fn hidden(is_shown: bool, shared: &Shared) -> Hidden {
    if is_shown && shared.has_packets() {
        shared.list.hidden()
    } else if shared.list.hides_routine() {
        Hidden::Routine
    } else {
        Hidden::Nothing
    }
}

/// What the key for routine traffic hides next.
pub(super) fn next_hidden(is_shown: bool, shared: &Shared) -> Hidden {
    match hidden(is_shown, shared) {
        Hidden::Nothing => Hidden::Routine,
        Hidden::Routine if is_shown => Hidden::Uneventful,
        Hidden::RoutineByDefault | Hidden::Routine | Hidden::Uneventful => Hidden::Nothing,
    }
}

pub(crate) fn toggle_routine(is_shown: bool, shared: &mut Shared) -> Response {
    if !shared.has_packets() {
        shared.notify("only a capture has routine traffic to hide");
        return Response::NONE;
    }
    shared.list.hide(next_hidden(is_shown, shared));
    shared.notify(match shared.list.hidden() {
        Hidden::Nothing => "showing routine traffic",
        Hidden::RoutineByDefault | Hidden::Routine => {
            "hiding heartbeats, empty fetches, replication and controller traffic"
        }
        Hidden::Uneventful => {
            "also hiding expected errors, and successful writes, reads, commits and logins"
        }
    });
    Response::Query(shared.list.query().clone())
}

fn toggle_only_connection(is_shown: bool, shared: &mut Shared) -> Effect {
    let row = if is_shown { shared.list.selected_row() } else { None };
    let connection = row.and_then(|row| row.text(ExchangeField::Connection).parse().ok());
    if let Some(effect) = shared.list.leave_connection() {
        shared.search.update_list_marks(&shared.list);
        return effect;
    }
    let Some(connection) = connection else {
        shared.notify("select an exchange of a capture to list its connection");
        return Effect::None;
    };
    let key = shared.keymap.name_of(Action::OnlyConnection);
    shared.notify(format!("only connection {connection}; {key} returns"));
    shared.list.show_connection(connection)
}

/// Marks the time of the selected exchange. The second mark sets the filter.
fn mark_time(is_shown: bool, shared: &mut Shared) -> Option<Response> {
    let (Some(time), true) = (shared.list.selected_row().and_then(|row| row.time), is_shown) else {
        shared.notify("select an exchange of a capture to mark its time");
        return DONE;
    };
    let Some(other) = shared.list.scope.time_mark.take() else {
        shared.list.scope.time_mark = Some(time);
        let (time, key) = (time_of_day(time), shared.keymap.name_of(Action::MarkTime));
        shared.notify(format!("marked {time}; select the other end and press {key}"));
        return DONE;
    };
    let base = shared.list.filter_without_range();
    Some(Response::Query(shared.with_time_range(base, time.min(other)..=time.max(other))))
}

fn cycle_time_format(is_shown: bool, shared: &mut Shared) {
    if !is_shown || !shared.has_packets() {
        return shared.notify("only the list of exchanges has other time formats");
    }
    let list = &mut shared.list;
    let number = list.selected_exchange().map(|idx| idx + 1);
    let selected = number.zip(list.selected_row().and_then(|row| row.time));
    list.time_format = list.time_format.next(selected);
    shared.notify(format!("time: {}", shared.list.time_format.description()));
}

fn next_sort_preset(shared: &mut Shared) -> Response {
    let query = shared.list.with_next_sort_preset();
    shared.notify(match (query.sort.as_str(), query.sort.strip_prefix('-')) {
        ("", _) => "in capture order".to_owned(),
        (SLOWEST_FIRST, _) => {
            "slowest first, by time to the last byte; intended waits last".to_owned()
        }
        (_, Some(column)) => format!("sorted by {column}, descending"),
        (column, None) => format!("sorted by {column}"),
    });
    Response::Query(query)
}

pub(super) fn sort_by_cursor_column(shared: &mut Shared) -> Response {
    shared.list.sorted_by_cursor_column().map_or(Response::NONE, Response::Query)
}

/// Opens the filter prompt with a condition on the selected field, or else on the API.
fn prompt_filter_from_selection(is_shown: bool, shared: &mut Shared) {
    let is_in_list = shared.layout.focus == Pane::Exchanges;
    let message = if is_in_list { None } else { shared.panes.message() };
    let api = shared.list.selected_row().map(|row| row.text(ExchangeField::Api));
    let condition = match api.map(|api| ApiKey::parse(api).and_then(ApiKey::name)) {
        // Filters do not see the fields of a message whose API is unknown or a guess.
        Some(None) if is_shown => {
            shared.list.selected_exchange().map(|idx| format!("n == {}", idx + 1))
        }
        api => message
            .and_then(field_filter)
            .or_else(|| Some(format!("api == {}", text_literal(api??)))),
    };
    if let Some(condition) = condition {
        let filter = conjunction(&shared.list.query().filter, &condition);
        shared.open_prompt(PromptKind::Filter, &filter);
    }
}

/// Traces the record at the cursor of the object tree.
fn trace_selected_record(shared: &mut Shared) -> Option<Response> {
    let message = shared.panes.message();
    match (shared.panes.loaded(), message.and_then(|it| it.selected_record())) {
        (_, None) => shared.notify("select a record, or one of its fields, to trace it"),
        (Some((idx, _)), Some(nth)) if message.is_some_and(|it| it.is_unmodified()) => {
            return Some(Response::Trace(RecordId { idx, nth }));
        }
        _ => shared.notify("records of pasted or edited messages cannot be traced"),
    }
    DONE
}

fn toggle_bookmark(shared: &mut Shared) -> Option<Response> {
    match shared.list.selected_exchange() {
        Some(idx) if shared.bookmarks.remove(idx) => {
            shared.notify("bookmark removed");
            return Some(Response::Effect(Effect::SaveBookmarks));
        }
        Some(_) => shared.open_prompt(PromptKind::Note, ""),
        None => {}
    }
    DONE
}

/// Goes to the next comment of the open message, or else to the next bookmark or commented message.
fn next_bookmark(step: Step, is_shown: bool, shared: &mut Shared) -> Option<Response> {
    let is_in_message = is_shown && shared.layout.focus != Pane::Exchanges;
    if is_in_message && shared.panes.message_mut().is_some_and(|it| it.select_next_comment(step)) {
        return DONE;
    }
    let side = is_in_message.then(|| shared.listed_side());
    let current = shared.list.selected_exchange().unwrap_or(0);
    match shared
        .bookmarks
        .next_from((current, side), step)
        .filter(|&(idx, _)| idx < shared.status.len)
    {
        Some((idx, Some(side))) => return Some(Response::Comment((idx, side), step)),
        Some((idx, None)) => return Some(Response::Exchange(idx)),
        None => shared.notify("no further bookmark or comment; b sets one"),
    }
    DONE
}
