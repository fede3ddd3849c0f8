//! Writes comments, and keeps those of captured messages in the bookmarks.

use super::App;
use crate::tui::{
    Effect, Hit, Pane, Step, keys::Action, message::MessageId, prompt::PromptKind,
    shared::NO_MESSAGE,
};

impl App {
    pub(super) fn prompt_for_comment(&mut self) {
        let text = self
            .commented_id()
            .and_then(|_| self.shared.panes.message().ok_or(NO_MESSAGE)?.comment_to_edit());
        match text.map(str::to_owned) {
            Ok(text) => {
                self.shared.list.follows = false;
                self.shared.open_prompt(PromptKind::Comment, &text);
            }
            Err(reason) => self.notify(reason),
        }
    }

    pub(super) fn write_comment(&mut self, text: &str) -> Result<Effect, &'static str> {
        let id = self.commented_id()?;
        let message = self.shared.panes.message_mut().ok_or(NO_MESSAGE)?;
        let is_hidden = message.write_comment(text)?;
        let comments = message.original_comments();
        if is_hidden {
            let key = self.shared.keymap.name_of(Action::Secrets);
            self.notify(format!("this message has a secret, so its comments show only with {key}"));
        }
        let Some(id) = id else {
            return Ok(Effect::None);
        };
        self.shared.bookmarks.set_comments(id, comments);
        self.shared.has_unstored_comments = true;
        Ok(Effect::SaveBookmarks)
    }

    /// The captured message that a comment is written in; `None` for a pasted one.
    fn commented_id(&self) -> Result<Option<MessageId>, &'static str> {
        if self.covers_panes() {
            Err(NO_MESSAGE)
        } else if self.content().is_captured {
            self.shared.panes.loaded().map(Some).ok_or("the message is still being decoded")
        } else if self.views.are_panes_borrowed() {
            Err("only a pasted or captured message can have comments")
        } else {
            Ok(None)
        }
    }

    /// Gives the captured messages on the screen their comments, and selects one that is wanted.
    pub(in crate::tui) fn show_stored_comments(&mut self) {
        let shared = &mut self.shared;
        for id in [shared.panes.loaded(), shared.panes.other_side_id()].into_iter().flatten() {
            if let Some(message) = shared.panes.find_mut(id) {
                message.load_comments(shared.bookmarks.comments(id));
            }
        }
        if let Some((_, step)) =
            shared.wanted_comment.take_if(|(id, _)| shared.panes.loaded() == Some(*id))
            && let Some(message) = shared.panes.message_mut()
        {
            message.select_first_comment(step);
        }
    }

    /// Says that the bookmark file has every comment.
    pub(in crate::tui) fn set_comments_stored(&mut self) {
        self.shared.has_unstored_comments = false;
    }

    /// Goes to the first comment of message `id` in the direction of `step`.
    pub(super) fn jump_to_comment(&mut self, id: MessageId, step: Step) {
        self.jump_to_side(id);
        self.shared.wanted_comment = Some((id, step));
        self.shared.layout.leave_list_for(Pane::Tree);
    }

    /// The comment that the search reaches before `found`, which is its next match in the messages.
    pub(super) fn nearer_comment(&self, found: Option<&Hit>) -> Option<Hit> {
        let (search, list) = (&self.shared.search, &self.shared.list);
        let pattern = search.pattern()?;
        let matches = self.shared.bookmarks.all_comments().filter_map(|((idx, side), comment)| {
            let span = pattern.in_comment(&comment, search.secrecy())?;
            Some(Hit { idx, side, span, nth: (1, 1) })
        });
        search.nearest(matches, found, list)
    }
}
