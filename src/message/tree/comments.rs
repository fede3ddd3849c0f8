//! People's comments on ranges of bytes, and the rows that show them.
//!
//! A comment is in the row of the smallest field with exactly its bytes, or else of the field of its
//! first byte. Rows are looked up on demand, so comments stay valid when a tree is built again.

use std::{borrow::Cow, ops::Range, sync::Arc};

use super::{NodeId, Secrecy, Tree};
use crate::protocol::event::Role;
use crate::protocol::schema::secrets::free_text;
use crate::protocol::wire::{BufferId, Span};

/// The bytes of a comment. Those of a heading are empty, and start at the byte below it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) struct Place {
    /// The number that outputs show for the buffer; 0 for the message itself.
    pub buffer: u32,
    pub at: usize,
    pub end: usize,
}

/// One line of text that a person has written.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Comment {
    pub place: Place,
    raw_text: String,
    /// Whether it may repeat a secret, and so shows only while secrets do.
    pub is_secret: bool,
}

/// The gaps that a paste has directly before and after a message.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Omissions {
    pub before: Option<Omission>,
    pub after: Option<Omission>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Omission {
    /// `None` if the paste does not say how many bytes it omits.
    pub len: Option<u64>,
}

impl Place {
    pub(crate) fn in_frame(bytes: Range<usize>) -> Place {
        Place { buffer: 0, at: bytes.start, end: bytes.end }
    }

    pub(crate) fn len(self) -> usize {
        self.end - self.at
    }
}

impl Comment {
    pub(crate) fn new(place: Place, text: &str) -> Comment {
        let raw_text = text.replace(char::is_control, " ").trim().to_owned();
        Comment { place, raw_text, is_secret: false }
    }

    /// Its text, even if that is secret.
    pub(crate) fn raw_text(&self) -> &str {
        &self.raw_text
    }

    /// Its text with any credential masked; `None` if all of it is hidden.
    pub(crate) fn text(&self, secrecy: Secrecy) -> Option<Cow<'_, str>> {
        match secrecy {
            Secrecy::Show => Some(Cow::Borrowed(&self.raw_text)),
            Secrecy::Hide if self.is_secret => None,
            Secrecy::Hide => Some(free_text::masked(&self.raw_text)),
        }
    }

    /// Its text, unless any of it is hidden.
    pub(crate) fn whole_text(&self, secrecy: Secrecy) -> Option<&str> {
        (self.text(secrecy)? == self.raw_text).then_some(&self.raw_text)
    }

    /// Sorts `comments` by their bytes, joins those that have the same, and drops empty ones.
    pub(crate) fn arranged(mut comments: Vec<Comment>) -> Vec<Comment> {
        comments.retain(|comment| !comment.raw_text.is_empty());
        comments.sort_by_key(|comment| comment.place);
        comments.dedup_by(|later, first| {
            if later.place == first.place {
                first.raw_text.extend(["; ", &later.raw_text]);
                first.is_secret |= later.is_secret;
            }
            later.place == first.place
        });
        comments
    }
}

impl Tree {
    /// All comments, hidden or not, in the order of their bytes.
    pub(crate) fn comments(&self) -> &[Comment] {
        &self.comments
    }

    pub(crate) fn set_comments(&mut self, comments: Vec<Comment>) {
        self.comments = Comment::arranged(comments).into();
        let comments = Arc::clone(&self.comments);
        self.update_other_reading(|other| other.comments = comments);
    }

    pub(crate) fn omissions(&self) -> Omissions {
        self.strict().omissions
    }

    pub(crate) fn set_omissions(&mut self, omissions: Omissions) {
        self.omissions = omissions;
        self.update_other_reading(|other| other.omissions = omissions);
    }

    /// The form of `span` that is the same in every tree of these bytes.
    pub(crate) fn place(&self, span: Span) -> Place {
        Place { buffer: self.buffer_number(span.buffer), at: span.at, end: span.end() }
    }

    /// The comments in the row of node `id`, hidden or not.
    pub(crate) fn comments_of(&self, id: NodeId) -> impl Iterator<Item = &Comment> {
        let may_have_others = id == NodeId::ROOT || self.deferred(id).is_some();
        let candidates = if self.comments.is_empty() || may_have_others {
            &self.comments
        } else {
            let Place { buffer, at, end } = self.place(self.span(id));
            let first_from = |at| {
                self.comments.partition_point(|it| (it.place.buffer, it.place.at) < (buffer, at))
            };
            self.comments.get(first_from(at)..first_from(end)).unwrap_or_default()
        };
        candidates.iter().filter(move |comment| self.is_row_of(id, comment.place))
    }

    /// The texts that the row of node `id` shows.
    pub(crate) fn comment_texts(&self, id: NodeId) -> impl Iterator<Item = Cow<'_, str>> {
        self.comments_of(id).filter_map(|comment| comment.text(self.secrecy))
    }

    pub(crate) fn is_commented(&self, id: NodeId) -> bool {
        self.comment_texts(id).next().is_some()
    }

    /// The row, the bytes and the text of each comment that shows, in the order of the rows.
    pub(crate) fn shown_comments(&self) -> impl Iterator<Item = (NodeId, Place, Cow<'_, str>)> {
        let n_searched = if self.comments.is_empty() { 0 } else { self.len() };
        self.nodes().take(n_searched).flat_map(move |id| {
            self.comments_of(id).filter_map(move |it| Some((id, it.place, it.text(self.secrecy)?)))
        })
    }

    /// Tests whether a grid underlines a byte of `buffer`. A comment on all of them marks none.
    pub(crate) fn commented_bytes(&self, buffer: BufferId) -> impl Fn(usize) -> bool + use<> {
        let whole = self.place(Span::new(buffer, 0, self.buffer_len(buffer)));
        let shown =
            self.comments.iter().filter(|it| !it.is_secret || self.secrecy == Secrecy::Show);
        let places =
            shown.map(|it| it.place).filter(|it| it.buffer == whole.buffer && *it != whole);
        let mut ranges = Vec::from_iter(places.map(|place| place.at..place.end));
        ranges.dedup_by(|later, first| {
            let is_joined = later.start <= first.end;
            if is_joined {
                first.end = first.end.max(later.end);
            }
            is_joined
        });
        move |at| {
            ranges.get(ranges.partition_point(|it| it.end <= at)).is_some_and(|it| it.start <= at)
        }
    }

    fn is_row_of(&self, id: NodeId, place: Place) -> bool {
        let own = |id| self.place(self.span(id));
        let has_start =
            |id| own(id).buffer == place.buffer && (own(id).at..own(id).end).contains(&place.at);
        let is_exact = |id| place.len() > 0 && own(id) == place;
        // The punctuation of JSON is not a field.
        let is_in_syntax = || {
            let is_payload = self.node(id).is_some_and(|node| node.role == Role::Payload);
            (is_payload || self.is_in_payload(id))
                && self.children(id).any(|child| self.is_syntax(child) && has_start(child))
        };
        if place == Place::in_frame(0..0) {
            return id == NodeId::ROOT;
        }
        if !has_start(id) {
            return self.stand_in(place) == Some(id);
        }
        if self.is_syntax(id) {
            return false;
        }
        if is_exact(id) {
            return !self.children(id).any(|child| is_exact(child) && !self.is_syntax(child));
        }
        (self.children(id).next().is_none() || is_in_syntax()) && !self.ancestors(id).any(is_exact)
    }

    /// The row of a comment whose first byte is in no node: the deferred batch that decompresses to its
    /// buffer, or else the root.
    fn stand_in(&self, place: Place) -> Option<NodeId> {
        match self.buffer_id(place.buffer) {
            Some(buffer) => (place.at >= self.buffer_len(buffer)).then_some(NodeId::ROOT),
            None => Some(self.batch_of_buffer(place.buffer).map_or(NodeId::ROOT, |it| it.node)),
        }
    }
}
