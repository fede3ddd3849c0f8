//! What all views share: the input with its filter and selection, the settings, the dialogues, and
//! the data that outlasts a view.

use std::ops::RangeInclusive;

use super::{
    Bookmarks, Effect, Lane, Pane, Query, SeekOrigin, Side, Status, Step, Target, Task,
    TerminalColours, Theme,
    comparison::Operand,
    export::Saver,
    header::TrafficCounter,
    history::TrackedHistory,
    keys::Keymap,
    layers::Layers,
    layout::ScreenLayout,
    list::{ExchangeList, JumpList, JumpLocation},
    live::LiveState,
    message::{MessageId, MessagePanes, OpenMessage, field_column, has_notes},
    overlay::Overlay,
    pastes::Pastes,
    prompt::{Completer, Prompt, PromptKind},
    records::RecordLists,
    reference::EditedLayouts,
    search::Search,
    source::traffic::Traffic,
    tables::Tables,
    widgets::DrawContext,
};
use crate::analysis::{query::Column, trouble::Counts};
use crate::message::tree::Tree;

pub(super) const NO_MESSAGE: &str = "no message is open";

#[derive(Debug, Default)]
pub(super) struct Shared {
    // The input.
    pub title: String,
    pub status: Status,
    pub live: LiveState,
    pub traffic: TrafficCounter,

    // The settings.
    pub theme: Theme,
    pub colours: TerminalColours,
    pub keymap: Keymap,
    pub layout: ScreenLayout,
    pub history: TrackedHistory,

    // The selection, with the filter that every view follows.
    pub list: ExchangeList,
    pub panes: MessagePanes,
    pub search: Search,
    pub layers: Layers,
    pub bookmarks: Bookmarks,
    /// Whether a comment on a captured message was written since the bookmarks were last saved.
    pub has_unstored_comments: bool,
    /// The message whose first comment in this direction is selected once it has loaded.
    pub wanted_comment: Option<(MessageId, Step)>,
    pub jumps: JumpList,
    pub trouble_seek: TroubleSeek,
    /// The message that the next one will be compared with.
    pub marked: Option<Operand>,

    // What is kept while its view is closed.
    pub closed_pastes: Pastes,
    pub records: RecordLists,
    pub tables: Tables,
    pub edited_layouts: EditedLayouts,

    // The dialogues.
    /// Shown in the status line until the next key press.
    pub notice: Option<Notice>,
    pub overlay: Option<Overlay>,
    pub prompt: Option<Prompt>,
    pub completer: Completer,
    pub saver: Saver,
}

/// A message in the status line.
#[derive(Debug)]
pub(super) enum Notice {
    Text(String),
    /// Says why the list is empty, and is withdrawn when an exchange matches.
    EmptyList(String),
}

impl Notice {
    pub(super) fn text(&self) -> &str {
        let (Notice::Text(text) | Notice::EmptyList(text)) = self;
        text
    }
}

/// Which flagged exchange was last asked for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum TroubleSeek {
    #[default]
    Next,
    Previous,
    /// None followed the selection.
    Latest,
}

// The input.
impl Shared {
    /// Whether exchanges may still be added or completed.
    pub(super) fn is_indexing(&self) -> bool {
        self.status.progress < 1.0 && self.status.failure.is_none()
    }

    /// Whether a capture or log segments are open, even if they are empty or could not be indexed.
    pub(super) fn has_capture(&self) -> bool {
        let status = &self.status;
        status.len > 0 || status.absence.is_some() || status.failure.is_some() || self.is_indexing()
    }

    /// Whether the input is a packet capture.
    pub(super) fn has_packets(&self) -> bool {
        self.has_capture() && !self.list.has_batches()
    }

    /// What the exchanges are, with the findings as far as they are known.
    pub(super) fn counts(&self) -> Counts {
        let own = self.traffic.traffic().map_or_default(|traffic| traffic.counts);
        self.tables.findings().map_or(own, |findings| own.corrected(findings.correction))
    }

    pub(super) fn draw_context(&self) -> DrawContext<'_> {
        let ui = DrawContext::new(self.theme, &self.keymap, &self.layout, self.traffic.names());
        DrawContext { colours: self.colours, ..ui }
    }

    /// Cancels the background work that the user is waiting for, if there is any.
    pub(super) fn cancel_work(&mut self) -> Option<Effect> {
        self.search
            .cancel()
            .map(|stop| self.list.resume_query().unwrap_or(stop))
            .or_else(|| self.saver.progress().map(|_| Effect::Stop(Lane::Save)))
            .or_else(|| self.search.cancel_count())
    }
}

// The dialogues.
impl Shared {
    pub(super) fn notify(&mut self, notice: impl Into<String>) {
        self.notice = Some(Notice::Text(notice.into()));
    }

    pub(super) fn open_prompt(&mut self, kind: PromptKind, text: &str) {
        self.prompt = Some(Prompt::new(kind, text, self.history.get().lines(kind)));
        self.completer.start(kind);
    }

    /// Opens a prompt with text that typing replaces.
    pub(super) fn open_prompt_with_default(&mut self, kind: PromptKind, text: &str) {
        self.open_prompt(kind, text);
        if let Some(prompt) = &mut self.prompt {
            prompt.is_default = true;
        }
    }

    /// Shows examples above a prompt for a filter of exchanges, while that is empty.
    pub(super) fn show_filter_examples(&mut self) {
        if let Some(prompt) = &mut self.prompt
            && prompt.kind == PromptKind::Filter
            && prompt.text().is_empty()
        {
            prompt.note = self.completer.filter_examples();
        }
    }

    /// The text that was last searched for, in any view.
    pub(super) fn last_search(&self) -> Option<String> {
        self.history.get().lines(PromptKind::Search).pop()
    }

    pub(super) fn end_search(&mut self) {
        self.layers.search = None;
        self.search.end();
    }
}

// The exchange list.
impl Shared {
    /// The side of the selected exchange that should be shown.
    pub(super) fn listed_side(&self) -> Side {
        let (idx, row) = (self.list.selected_exchange(), self.list.selected_row());
        self.panes.choice.side_for(idx, row, self.panes.active_id)
    }

    /// Selects an exchange and records the jump.
    pub(super) fn jump_to(&mut self, idx: usize) {
        if let Some(current) = self.jump_location() {
            self.jumps.push(current);
        }
        self.reveal(idx);
        self.list.follows = false;
    }

    /// Goes back or forward in the jump list.
    pub(super) fn retrace_jump(&mut self, step: Step) {
        let location = match (step, self.jump_location()) {
            (Step::Back, None) => return,
            (Step::Back, Some(current)) => self.jumps.back(current).ok_or("no earlier position"),
            (Step::Forward, _) => self.jumps.forward().ok_or("no later position"),
        };
        match location {
            Ok(JumpLocation { idx, side }) => {
                self.reveal(idx);
                self.panes.choice.pin((idx, side));
            }
            Err(notice) => self.notify(notice),
        }
    }

    fn jump_location(&self) -> Option<JumpLocation> {
        Some(JumpLocation { idx: self.list.selected_exchange()?, side: self.listed_side() })
    }

    fn reveal(&mut self, idx: usize) {
        if idx < self.list.n_discarded() {
            let n = idx + 1;
            return self.notify(format!("exchange {n} was discarded; --window keeps more"));
        }
        let had_filter = !self.list.query().filter.is_empty();
        if self.list.reveal(idx) {
            self.search.update_list_marks(&self.list);
            self.notify(if had_filter {
                "cleared the filter because it hides this exchange"
            } else {
                "showing all exchanges, because this one was hidden"
            });
        }
        self.panes.choice.unpin();
    }

    /// Looks for the next other exchange that matches `target`.
    pub(super) fn seek(&mut self, target: Target, step: Step) -> Effect {
        // Skip the other side of the selected exchange.
        let side = if target == Target::Trouble { step.last_side() } else { self.listed_side() };
        self.seek_from(side, target, step)
    }

    /// Looks for the next message that matches `target`, after `side` of the selected exchange.
    pub(super) fn seek_from(&mut self, side: Side, target: Target, step: Step) -> Effect {
        if target == Target::Trouble {
            self.trouble_seek = match step {
                Step::Forward => TroubleSeek::Next,
                Step::Back => TroubleSeek::Previous,
            };
        }
        Effect::Run(Task::Seek { from: SeekOrigin { side, ..self.seek_origin() }, target, step })
    }

    /// Looks for the latest flagged exchange, if none follows the selected one and that is not flagged.
    pub(super) fn seek_latest_trouble(&mut self) -> Option<Effect> {
        let is_flagged = self.list.selected_row()?.standing.is_flagged();
        if self.trouble_seek != TroubleSeek::Next || is_flagged || self.list.has_batches() {
            return None;
        }
        let effect = self.seek(Target::Trouble, Step::Back);
        self.trouble_seek = TroubleSeek::Latest;
        Some(effect)
    }

    pub(super) fn seek_origin(&self) -> SeekOrigin {
        let cursor = self.panes.message().map_or_default(OpenMessage::cursor_address);
        SeekOrigin {
            idx: self.list.selected_exchange().unwrap_or(0),
            side: self.listed_side(),
            byte: cursor.at,
            buffer: cursor.buffer.0,
            members: self.list.listed(),
        }
    }

    /// The query for the exchanges within `times` that match the filter `base`.
    pub(super) fn with_time_range(&mut self, base: String, times: RangeInclusive<i64>) -> Query {
        let duration = self.traffic.traffic().and_then(Traffic::duration);
        self.list.with_time_range(base, times, duration)
    }

    pub(super) fn toggle_follow(&mut self) {
        self.list.toggle_follow();
        self.notify(if self.list.follows {
            "following new exchanges"
        } else {
            "stopped following"
        });
    }

    /// Stops following once the user opens a message or sorts, unless they asked to follow.
    pub(super) fn update_following(&mut self) {
        let is_reading = self.layout.focus != Pane::Exchanges || !self.list.query().sort.is_empty();
        if self.live.follows_by_default && (is_reading || !self.list.follows) {
            (self.live.follows_by_default, self.list.follows) = (false, false);
        }
    }

    /// Toggles the list column for `name` and returns a notice. `name` is a column, a field path
    /// as shown in the tree, or empty for the selected field.
    pub(super) fn toggle_field_column(&mut self, name: &str) -> Result<String, String> {
        let column = match self.panes.message() {
            None if name.is_empty() => return Err(NO_MESSAGE.to_owned()),
            Some(message) if name.is_empty() => Some(field_column(message, message.selected())?),
            Some(message) if Column::named(name).is_err() => {
                let field = message.find_field(name);
                field.and_then(|id| field_column(message, id).ok())
            }
            _ => None,
        };
        let column = column.as_deref().unwrap_or(name);
        self.list.toggle_column(column, self.history.edit())
    }
}

// The open message.
impl Shared {
    /// Requests a new decode of the active message after an edit or a change of interpretation.
    pub(super) fn redecode(&self) -> Effect {
        let request = self.panes.message().map(|it| it.reread_request(self.panes.loaded()));
        request.map(Task::Reread).map_or(Effect::None, Effect::Run)
    }

    /// An edit that was being decoded when its message was covered has lost the result.
    pub(super) fn redecode_if_pending(&self) -> Effect {
        if self.panes.message().is_some_and(|it| !it.is_decoded()) {
            self.redecode()
        } else {
            Effect::None
        }
    }

    /// Selects the first problem of the open message in the direction of `step`.
    pub(super) fn restart_problems(&mut self, step: Step) {
        if !self.panes.message_mut().is_some_and(|it| it.select_first_problem(step)) {
            self.notify("this message has no problems or errors");
        }
    }

    pub(super) fn toggle_secrets(&mut self) {
        let notice = self.panes.toggle_secrets();
        self.notify(notice);
        self.records.invalidate();
    }

    /// The tree of the open message, if it has notes.
    pub(super) fn noted_tree(&self) -> Option<&Tree> {
        let tree = self.panes.message()?.tree.as_ref();
        has_notes(tree).then_some(tree)
    }
}
