//! Searches the pasted messages, including their edits, on a worker thread.

use std::{borrow::Cow, sync::Arc};

use crate::message::tree::{Secrecy, Tree, TreeBudget};
use crate::protocol::wire::Span;
use crate::tui::{DecodedMessage, Exchanges, Matches, Pattern, RereadRequest, Skipped, Step};

/// A snapshot of one message to search.
#[derive(Clone, Debug)]
pub(super) enum MessageSnapshot {
    /// Unchanged since it was pasted.
    Original(Arc<DecodedMessage>),
    /// Decoded again since it was pasted.
    Tree(Arc<Tree>),
    /// Edited bytes that must be decoded first.
    Edited(RereadRequest),
}

/// A request to find the next match in the pasted messages.
#[derive(Clone, Debug)]
pub struct PastedSearch {
    pub(super) pattern: Pattern,
    pub(super) secrecy: Secrecy,
    pub(super) step: Step,
    pub(super) messages: Vec<MessageSnapshot>,
    /// The open message, and the buffer and offset of its cursor.
    pub(super) from: (usize, (u16, usize)),
}

/// A match in a pasted message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PastedHit {
    pub(crate) pattern: Pattern,
    /// Index of the message.
    pub(crate) nth: usize,
    /// Index of this match in `matches`.
    pub(crate) at: usize,
    /// All matches in the message.
    pub(crate) matches: Vec<Span>,
}

impl PastedSearch {
    /// Finds the next match, wrapping around. `progress` receives the number of messages searched.
    pub(crate) fn run(
        &self,
        exchanges: &dyn Exchanges,
        stop: &dyn Fn() -> bool,
        progress: &mut dyn FnMut(usize),
    ) -> Result<PastedHit, Skipped> {
        let (start, cursor) = self.from;
        let position = |span: &Span| (span.buffer.0, span.at);
        let first_in_direction = |matches: &[Span]| match self.step {
            Step::Forward => (!matches.is_empty()).then_some(0),
            Step::Back => matches.len().checked_sub(1),
        };
        let hit = |nth, at, matches| PastedHit { pattern: self.pattern.clone(), nth, at, matches };
        let Matches { spans: here, mut skipped } = self.matches(exchanges, start);
        let next = match self.step {
            // The open message has no further field that matches, or it would have been selected.
            _ if self.pattern.is_field() => None,
            Step::Forward => here.iter().position(|span| position(span) > cursor),
            Step::Back => here.iter().rposition(|span| position(span) < cursor),
        };
        if let Some(at) = next {
            return Ok(hit(start, at, here));
        }
        let n_messages = self.messages.len();
        for distance in 1..n_messages {
            if stop() {
                return Err(skipped);
            }
            let nth = match self.step {
                Step::Forward => start + distance,
                Step::Back => start + n_messages - distance,
            } % n_messages;
            let matches = self.matches(exchanges, nth);
            if let Some(at) = first_in_direction(&matches.spans) {
                return Ok(hit(nth, at, matches.spans));
            }
            skipped = skipped.max(matches.skipped);
            progress(distance + 1);
        }
        first_in_direction(&here).map(|at| hit(start, at, here)).ok_or(skipped)
    }

    fn matches(&self, exchanges: &dyn Exchanges, nth: usize) -> Matches {
        let find = |tree: &Tree| self.pattern.matches(Cow::Borrowed(tree), self.secrecy);
        match self.messages.get(nth) {
            None => Matches::default(),
            Some(MessageSnapshot::Original(message)) => find(message.tree.shown()),
            Some(MessageSnapshot::Tree(tree)) => find(tree),
            Some(MessageSnapshot::Edited(request)) => {
                let message = exchanges.reread(request, TreeBudget::WHOLE);
                message.map_or_default(|message| find(message.tree.shown()))
            }
        }
    }
}
