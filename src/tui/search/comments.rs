//! Merges the matches in the comments of a capture with those in its bytes. The worker that searches the
//! bytes does not know the comments.

use std::cmp::Reverse;

use super::{Scope, Search};
use crate::tui::{Hit, SeekOrigin, Side, list::ExchangeList};

/// The cursor when a search has started.
#[derive(Clone, Copy, Debug)]
pub(super) struct Origin {
    idx: usize,
    side: Side,
    /// The buffer and the offset; `None` if the whole message is searched.
    byte: Option<(u16, usize)>,
}

impl Origin {
    pub(super) fn of(from: &SeekOrigin, is_whole: bool) -> Origin {
        let byte = (!is_whole).then_some((from.buffer, from.byte));
        Origin { idx: from.idx, side: from.side, byte }
    }
}

impl Search {
    /// The first of the `comments` in the rows of `list`, if the search reaches it before `found`.
    pub(in crate::tui) fn nearest(
        &self,
        comments: impl Iterator<Item = Hit>,
        found: Option<&Hit>,
        list: &ExchangeList,
    ) -> Option<Hit> {
        let origin = self.origin?;
        let start = (list.position_of(origin.idx), origin.side, origin.byte);
        // The order in which the search visits matches: those ahead, and then those after wrapping.
        let order = |hit: &Hit| {
            let position = list.listed_position(hit.idx)?;
            let key = (position, hit.side, Some((hit.span.buffer.0, hit.span.at)));
            Some(if self.is_backward {
                (key >= start, Err(Reverse(key)))
            } else {
                (key <= start, Ok(key))
            })
        };
        let ordered = comments.filter_map(|hit| Some((order(&hit)?, hit)));
        let (first @ (is_wrapped, _), comment) = ordered.min_by_key(|(order, _)| *order)?;
        // After the last message, such a search returns to the rows.
        let is_due = !(is_wrapped && self.scope == Scope::AfterRows);
        (is_due && found.and_then(order).is_none_or(|other| first < other)).then_some(comment)
    }

    /// Ends the running search at a `hit` in a comment.
    pub(in crate::tui) fn finish_in_comment(&mut self, hit: Hit) {
        (self.progress, self.hit, self.is_in_comment) = (None, Some(hit), true);
    }
}
