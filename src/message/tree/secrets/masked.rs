//! The content of a tree as outputs may show it.
//!
//! Invariant: [`Tree::value`] and [`Tree::masked`] follow the tree's [`Secrecy`]. Every accessor that
//! ignores it has a name that starts with `raw_`.

use std::{borrow::Cow, collections::HashMap, sync::OnceLock};

use super::{NodeId, Tree, damage::is_damaged};
use crate::protocol::event::{Prefix, Value};
use crate::protocol::schema::secrets::{HIDDEN, is_error_message};
use crate::protocol::wire::{BufferId, Span};

/// Whether outputs show or mask credentials.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Secrecy {
    #[default]
    Hide,
    Show,
}

/// The text of each [partly masked](Tree::partly_masked) string by the span of its leaf, built on
/// first use.
pub(in crate::message::tree) type PartlyMasked = OnceLock<HashMap<Span, Vec<u8>>>;

impl Tree {
    /// Sets whether secrets are shown. They are masked by default.
    pub fn set_secrecy(&mut self, secrecy: Secrecy) {
        self.secrecy = secrecy;
        self.update_other_reading(|other| other.set_secrecy(secrecy));
    }

    /// Whether outputs mask secrets.
    pub(crate) fn secrecy(&self) -> Secrecy {
        self.secrecy
    }

    /// The value of a leaf; `None` for a compound. A hidden leaf of any type gives a string with `***`
    /// in place of the secret.
    #[inline]
    pub fn value(&self, id: NodeId) -> Option<Value<'_>> {
        let value = self.raw_value(id)?;
        let span = self.span(id);
        if !self.hides_any(span) {
            return Some(value);
        }
        Some(Value::String(self.partly_masked(span).unwrap_or(HIDDEN.as_bytes()), Prefix::None))
    }

    /// The text of the leaf at `span` with `***` for each secret, if it is an error message or a
    /// config value of which only parts are hidden. In a damaged message, none is.
    pub(crate) fn partly_masked(&self, span: Span) -> Option<&[u8]> {
        if !self.hides_any(span) {
            return None;
        }
        let texts = self.partly_masked.get_or_init(|| {
            if is_damaged(self) {
                return HashMap::new();
            }
            let text = |id| Some((self.span(id), self.text_around_secrets(id)?));
            self.nodes().filter_map(text).collect()
        });
        texts.get(&span).map(Vec::as_slice)
    }

    fn text_around_secrets(&self, id: NodeId) -> Option<Vec<u8>> {
        let (node, span) = (self.node(id)?, self.value_span(id));
        let is_text = is_error_message(node.name) || node.name == "Value";
        if !is_text || !self.has_secret_in(span) || self.secret_parts(span).eq([span]) {
            return None;
        }
        let (mut text, mut at) = (Vec::new(), span.at);
        for secret in self.secret_parts(span) {
            text.extend(self.raw_bytes(Span::new(span.buffer, at, secret.at)));
            text.extend(HIDDEN.as_bytes());
            at = secret.end();
        }
        text.extend(self.raw_bytes(Span::new(span.buffer, at, span.end())));
        Some(text)
    }

    /// The bytes of `span`, with an asterisk for each hidden one.
    pub(crate) fn masked(&self, span: Span) -> Cow<'_, [u8]> {
        let mut bytes = Cow::Borrowed(self.raw_bytes(span));
        if !self.hides_any(span) {
            return bytes;
        }
        for secret in self.secret_parts(span) {
            let range = secret.at - span.at..secret.end() - span.at;
            bytes.to_mut().get_mut(range).unwrap_or_default().fill(b'*');
        }
        bytes
    }

    /// The [masked](Tree::masked) bytes of the whole message.
    pub(crate) fn masked_frame(&self) -> Cow<'_, [u8]> {
        self.masked(Span::new(BufferId::FRAME, 0, self.frame_len()))
    }

    /// The byte ranges that outputs must mask.
    pub fn hidden(&self) -> &[Span] {
        match self.secrecy {
            Secrecy::Hide => &self.secrets,
            Secrecy::Show => &[],
        }
    }

    /// Whether byte `at` of `buffer` must be masked.
    pub fn hides(&self, buffer: BufferId, at: usize) -> bool {
        self.hides_any(Span::new(buffer, at, at + 1))
    }

    /// Whether a node is a leaf of which any byte must be masked.
    pub fn is_hidden(&self, id: NodeId) -> bool {
        self.hides_any(self.span(id)) && self.raw_value(id).is_some()
    }

    /// Whether a node is a hidden leaf of which no text is shown.
    pub(crate) fn is_all_hidden(&self, id: NodeId) -> bool {
        self.is_hidden(id) && self.partly_masked(self.span(id)).is_none()
    }

    /// Whether any byte of `span` must be masked.
    #[inline]
    pub(crate) fn hides_any(&self, span: Span) -> bool {
        !self.hidden().is_empty() && self.has_secret_in(span)
    }

    /// Whether any byte of `span` is secret, shown or not.
    pub(crate) fn has_secret_in(&self, span: Span) -> bool {
        span.len > 0 && !self.secrets_in(span).is_empty()
    }

    /// The parts of `span` that are secret, in order.
    pub(crate) fn secret_parts(&self, span: Span) -> impl Iterator<Item = Span> {
        let secrets = self.secrets_in(span).iter();
        secrets.map(move |it| Span::new(span.buffer, it.at.max(span.at), it.end().min(span.end())))
    }

    /// The secrets that overlap `span`.
    pub(in crate::message::tree) fn secrets_in(&self, span: Span) -> &[Span] {
        let secrets = &self.secrets;
        let first = secrets.partition_point(|it| (it.buffer, it.end()) <= (span.buffer, span.at));
        let end = secrets.partition_point(|it| (it.buffer, it.at) < (span.buffer, span.end()));
        secrets.get(first..end).unwrap_or_default()
    }
}
