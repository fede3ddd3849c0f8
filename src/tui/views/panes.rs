//! The keys of the tree and the grid, for every view that shows them.

use super::{DONE, Frame, NO_PATTERN, PaneContent, Response};
use crate::tui::{
    Effect, Pane, Row, Side, Skipped, Step,
    comparison::Operand,
    keys::{Action, Hint},
    layout::{ListShare, MIN_PAIR_WIDTH},
    message::{MessageId, OpenMessage, describe_interpretation},
    overlay::{Help, Overlay, legend},
    prompt::PromptKind,
    shared::{Notice, Shared},
    widgets::DrawContext,
};

/// Handles an action on the layout of the panes or on their message; returns `None` for others.
pub(super) fn perform(action: Action, shared: &mut Shared, frame: &Frame) -> Option<Response> {
    if let Some(rows) = rows_moved(action, shared, frame) {
        shared.panes.move_cursor(shared.layout.focus, rows, &frame.areas);
        return DONE;
    }
    perform_on_layout(action, shared, frame).or_else(|| perform_on_message(action, shared, frame))
}

/// The rows by which `action` moves a cursor down, if it does.
pub(super) fn rows_moved(action: Action, shared: &Shared, frame: &Frame) -> Option<isize> {
    Some(match action {
        Action::Up => -1,
        Action::Down => 1,
        Action::PageUp => -shared.layout.page_rows(&frame.areas),
        Action::PageDown => shared.layout.page_rows(&frame.areas),
        Action::Top => isize::MIN,
        Action::Bottom => isize::MAX,
        _ => return None,
    })
}

fn perform_on_layout(action: Action, shared: &mut Shared, frame: &Frame) -> Option<Response> {
    let layout = &mut shared.layout;
    match action {
        Action::Open => enter_message(shared, frame.content.is_captured),
        Action::NextPane => cycle_focus(Step::Forward, shared, frame.content),
        Action::PreviousPane => cycle_focus(Step::Back, shared, frame.content),
        Action::Zoom => layout.zoomed ^= true,
        Action::Inspect => layout.show_inspector ^= true,
        Action::BothSides if layout.size.0 < MIN_PAIR_WIDTH => {
            shared.notify(format!("side by side needs at least {MIN_PAIR_WIDTH} columns"));
        }
        Action::BothSides => {
            layout.side_by_side = Some(!frame.content.is_paired && !layout.wants_pair())
        }
        Action::Taller => layout.resize_focused(&frame.areas, 1),
        Action::Lower => layout.resize_focused(&frame.areas, -1),
        Action::BorderLeft | Action::BorderRight => {
            let direction = if action == Action::BorderRight { 1 } else { -1 };
            if !layout.move_vertical_divider(&frame.areas, direction) {
                shared.notify("no panes are side by side");
            }
        }
        _ => return None,
    }
    DONE
}

fn perform_on_message(action: Action, shared: &mut Shared, frame: &Frame) -> Option<Response> {
    let focus = shared.layout.focus;
    match (action, shared.panes.message()) {
        (Action::Undo, _) => return Some(step_edits(OpenMessage::undo, "nothing to undo", shared)),
        (Action::Redo, _) => return Some(step_edits(OpenMessage::redo, "nothing to redo", shared)),
        (Action::Repair, _) => return Some(Response::Effect(repair(shared, frame))),
        (Action::NextProblem, _) => next_problem(Step::Forward, shared),
        (Action::PreviousProblem, _) => next_problem(Step::Back, shared),
        (Action::NextReading, _) => {
            let secrecy = shared.panes.secrecy();
            if !shared.panes.message_mut().is_some_and(|message| message.next_reading(secrecy)) {
                shared.notify("the message has only this reading");
            }
        }
        (Action::Meanings, _) => shared.panes.tree_options.describes_below ^= true,
        (Action::Secrets, _) => shared.toggle_secrets(),
        (Action::ScrollLeft, _) if focus == Pane::Tree => scroll_tree(-1, shared, frame),
        (Action::ScrollRight, _) if focus == Pane::Tree => scroll_tree(1, shared, frame),
        (Action::Edit, _) => {
            shared.notice = shared.panes.start_editing().map(str::to_owned).map(Notice::Text);
            if shared.panes.is_editing() {
                shared.layout.focus = Pane::Grid;
            }
        }
        (Action::SetValue, Some(message)) => match message.typed_value() {
            Ok(value) => shared.open_prompt_with_default(PromptKind::Value, &value),
            Err(reason) => shared.notify(reason),
        },
        (Action::Whole, message) => shared.overlay = message.and_then(Overlay::field),
        (Action::Select(arrow), _) => shared.panes.extend_range(arrow, frame.areas.grid),
        (Action::Copy, Some(message)) => shared.overlay = Some(Overlay::copy_menu(message)),
        (Action::Copy, None) => shared.notify("cannot copy: no message is open"),
        (Action::DecodeAs, Some(message)) => {
            let current = describe_interpretation(message);
            shared.open_prompt_with_default(PromptKind::DecodeAs, &current);
        }
        _ if action.is_within_message() => {
            if let Err(notice) = shared.panes.navigate(action, focus) {
                shared.notify(notice);
            }
        }
        _ => return None,
    }
    DONE
}

/// Moves the focus to the message and, if it is that of the list, to its error.
pub(super) fn enter_message(shared: &mut Shared, is_listed: bool) {
    shared.layout.focus = Pane::Tree;
    if is_listed
        && let Some(idx) = shared.list.selected_exchange()
        && shared.list.selected_row().is_some_and(Row::has_error_code)
    {
        shared.panes.show_error(idx);
    }
}

/// Cycles the focus through list, tree and grid; in a pair, through those of each side in turn.
fn cycle_focus(step: Step, shared: &mut Shared, content: PaneContent) {
    if content.list_share == ListShare::All {
        return;
    }
    let (first_pane, last_pane, first_side) = match step {
        Step::Forward if content.is_grid_first => (Pane::Grid, Pane::Tree, Side::Request),
        Step::Back if content.is_grid_first => (Pane::Tree, Pane::Grid, Side::Request),
        Step::Forward => (Pane::Tree, Pane::Grid, Side::Request),
        Step::Back => (Pane::Grid, Pane::Tree, Side::Response),
    };
    let is_on_first_side = content.side == first_side;
    let (focus, switches) = match shared.layout.focus {
        Pane::Exchanges => (first_pane, !is_on_first_side),
        focus if focus == first_pane => (last_pane, false),
        _ if content.is_paired && is_on_first_side => (first_pane, true),
        _ if content.has_list => (Pane::Exchanges, false),
        _ => (first_pane, false),
    };
    if switches && content.is_paired {
        content.switch_side(shared);
    }
    shared.layout.focus = focus;
}

impl PaneContent {
    /// Makes the other message of the exchange, or of a comparison, the active one.
    pub(crate) fn switch_side(self, shared: &mut Shared) {
        if !self.is_captured {
            return shared.panes.swap_pair();
        }
        let side = self.side.other();
        if self.is_paired
            && let Some(row) = shared.list.selected_row()
        {
            shared.panes.choice.focus(row, side);
        }
        if let Some(idx) = shared.list.selected_exchange() {
            shared.panes.choice.pin((idx, side));
            shared.panes.activate_other((idx, side));
        }
    }
}

/// Scrolls the tree one step left (`by` < 0) or right.
pub(crate) fn scroll_tree(by: isize, shared: &mut Shared, frame: &Frame) {
    let ui = DrawContext::new(shared.theme, &shared.keymap, &shared.layout, shared.traffic.names());
    if !shared.panes.scroll_horizontally(ui, &frame.areas, false, by) {
        shared.notify("all lines fit; nothing to scroll");
    }
}

/// Selects the next problem of the focused message. Returns whether there is one.
pub(super) fn select_next_problem(step: Step, shared: &mut Shared) -> bool {
    shared.layout.focus != Pane::Exchanges
        && shared.panes.message_mut().is_some_and(|it| it.select_next_problem(step))
}

fn next_problem(step: Step, shared: &mut Shared) {
    if !select_next_problem(step, shared) {
        shared.restart_problems(step);
    }
}

/// Selects the next match of the search within the open message.
pub(crate) fn find_in_message(step: Step, shared: &mut Shared) {
    shared.search.resume();
    let notice = match (shared.search.pattern(), shared.panes.message_mut()) {
        (Some(pattern), Some(message)) => match message.select_next_match(pattern, step) {
            Some((nth, len)) => format!("{nth} of {len} here"),
            None => {
                Skipped::in_tree(&message.tree).qualify("not found in this message", Some(pattern))
            }
        },
        _ => NO_PATTERN.to_owned(),
    };
    shared.notify(notice);
}

/// Undoes or redoes an edit with `step`, or shows `notice` if there is none.
fn step_edits(step: fn(&mut OpenMessage) -> bool, notice: &str, shared: &mut Shared) -> Response {
    if shared.panes.message_mut().is_some_and(step) {
        return Response::Effect(shared.redecode());
    }
    shared.notify(notice);
    Response::NONE
}

/// Applies the diagnosis, and shows what changed.
fn repair(shared: &mut Shared, frame: &Frame) -> Effect {
    let result = match shared.panes.message_mut() {
        Some(message) => message.repair(&shared.keymap),
        None => Err("no message is open".to_owned()),
    };
    let is_repaired = result.is_ok();
    let mut lines = result.unwrap_or_else(|reason| vec![reason]);
    if is_repaired {
        lines.push(format!("{} undoes", shared.keymap.name_of(Action::Undo)));
        // Undo works only in the message.
        if shared.layout.focus == Pane::Exchanges {
            enter_message(shared, frame.content.is_captured);
        }
    }
    // The status has two lines, and wraps between words.
    match lines.join("; ") {
        text if text.len() < usize::from(shared.layout.size.0) * 19 / 10 => shared.notify(text),
        _ => shared.overlay = Some(Overlay::notice("repair: Esc closes".to_owned(), &lines)),
    }
    if is_repaired { shared.redecode() } else { Effect::None }
}

/// The help for the focused pane. `list_name` is that of the part above the tree and the grid.
pub(super) fn help(list_name: &str, shared: &Shared, hints: Vec<Hint>) -> Help {
    let name = match shared.layout.focus {
        Pane::Exchanges => list_name,
        Pane::Tree => "object tree",
        Pane::Grid => "hex grid",
    };
    let help = Help::new(name, shared.layout.focus, hints);
    if shared.panes.message().is_some() { help.with_legends(&[legend::MESSAGE]) } else { help }
}

/// Message `id` of the input, with its edits if it is open.
pub(super) fn captured_operand(id: MessageId, shared: &Shared) -> Option<Operand> {
    let operand = Operand::captured(shared.list.unit.singular(), id);
    let is_edited = shared.panes.message().is_some_and(|it| !it.is_unmodified());
    if is_edited && shared.panes.loaded() == Some(id) {
        return snapshot(operand.label, shared);
    }
    Some(operand)
}

/// The open message as it is now.
pub(super) fn snapshot(mut label: String, shared: &Shared) -> Option<Operand> {
    let message = shared.panes.message()?;
    if !message.is_unmodified() {
        label.push_str(" (edited)");
    }
    Some(Operand::snapshot(label, message))
}
