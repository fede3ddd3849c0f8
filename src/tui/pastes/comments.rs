//! Finds and lists the comments of all pasted messages.

use std::borrow::Cow;

use super::Pastes;
use crate::message::tree::{Secrecy, Tree};
use crate::tui::{Step, message::OpenMessage};

impl Pastes {
    /// The nearest other message that shows a comment.
    pub(crate) fn next_with_comment(&self, secrecy: Secrecy, step: Step) -> Option<usize> {
        let shows_one = |tree: &Tree| tree.comments().iter().any(|it| it.text(secrecy).is_some());
        let has_comment = |&nth: &usize| self.current(nth).1.is_some_and(shows_one);
        match step {
            Step::Forward => (self.selected + 1..self.len()).find(has_comment),
            Step::Back => (0..self.selected).rfind(has_comment),
        }
    }

    pub(crate) fn has_comments(&self) -> bool {
        (0..self.len()).any(|nth| self.current(nth).1.is_some_and(|it| !it.comments().is_empty()))
    }

    /// A line for each comment, with the number of its message and its field. `open` is the selected one.
    pub(crate) fn comment_lines(
        &self,
        open: Option<&OpenMessage>,
        secrecy: Secrecy,
    ) -> Vec<String> {
        let mut lines = Vec::new();
        for ((tree, _), number) in self.items(open).zip(1..) {
            let mut tree = Cow::Borrowed(tree);
            if tree.secrecy() != secrecy && !tree.comments().is_empty() {
                tree.to_mut().set_secrecy(secrecy);
            }
            for (id, _, text) in tree.shown_comments() {
                let path = Some(tree.path(id)).filter(|path| !path.is_empty());
                lines.push(format!(
                    "{number}  {}  ; {text}",
                    path.as_deref().unwrap_or(tree.name(id))
                ));
            }
        }
        lines
    }
}
