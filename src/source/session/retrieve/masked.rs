//! Decodes a message into a sink without the values that its tree masks or that redaction removes.
//!
//! Invariant: a column or report that reads its values from here shows nothing that the tree does not.

use crate::message::{
    annotate::is_suspect,
    tree::{Tree, TreeBudget, has_added_credentials},
};
use crate::protocol::decode::Decoded;
use crate::protocol::event::{Descend, DynSink, Node, Problem, RejectedAt, Sink, Value};
use crate::protocol::schema::{
    ApiKey, Catalogue,
    secrets::{
        HIDDEN, fits_secret_request, may_hold_url, may_quote_secrets, secret_fields,
        tokens::has_secret, urls,
    },
};
use crate::protocol::wire::{BufferId, Span};
use crate::source::session::{Direction, Exchange, Session};

/// Whether masking may diagnose a malformed message, which takes milliseconds.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Diagnosis {
    WithinBudget,
    Never,
}

/// How the secrets of a message are found.
enum Masking {
    /// It can have none but strings in the form of a token, and URLs in error messages.
    TokensOnly,
    Tree(Box<Tree>),
}

impl Session {
    /// Like [`Session::raw_decode_dyn`], but a masked string arrives as in [`Tree::value`], and any other
    /// masked value is omitted. In a damaged message the first of them ends the events, because the
    /// later fields may be misread too. The result is then `None`.
    pub(crate) fn decode_masked(
        &self,
        exchange: &Exchange,
        direction: Direction,
        sink: &mut dyn Sink,
    ) -> Option<Decoded> {
        self.decode_masked_with(Diagnosis::WithinBudget, exchange, direction, sink)
    }

    /// Emits nothing if the secrets can be found only by a diagnosis, and none is allowed.
    pub(super) fn decode_masked_with(
        &self,
        diagnosis: Diagnosis,
        exchange: &Exchange,
        direction: Direction,
        sink: &mut dyn Sink,
    ) -> Option<Decoded> {
        let message = exchange.message(direction)?;
        let masking = self.masking(diagnosis, exchange, direction)?;
        let original = self.is_redacting.then(|| self.frame(message));
        let is_forwarded = exchange.api_key() == ApiKey::ENVELOPE && sink.wants_content();
        let mut mask = Mask {
            sink,
            tree: match &masking {
                Masking::TokensOnly => None,
                Masking::Tree(tree) => Some(tree),
            },
            original: original.as_ref().map(|frame| &*frame.bytes),
            is_damaged: exchange.problems > 0 || !message.is_fully_captured(),
            has_ended: false,
            is_withheld: false,
        };
        let (catalogue, needs_request) =
            (Catalogue::current(), is_forwarded || exchange.problems > 0);
        let decoded = self.decode_given(
            catalogue,
            exchange,
            direction,
            needs_request,
            &mut DynSink(&mut mask),
        );
        decoded.filter(|_| !mask.has_ended)
    }

    fn masking(
        &self,
        diagnosis: Diagnosis,
        exchange: &Exchange,
        direction: Direction,
    ) -> Option<Masking> {
        let (catalogue, message) = (Catalogue::current(), exchange.message(direction)?);
        let definition = catalogue.api(exchange.api_key(), direction);
        let has_secret_fields = definition.is_some_and(|it| secret_fields(&it.name).is_some());
        // Only a response confirms the API key. Under a wrong one, any field may be a secret.
        let is_unconfirmed = exchange.response.is_none();
        let is_damaged = exchange.problems > 0 || is_unconfirmed && !message.is_fully_captured();
        let may_quote = direction == Direction::Response && may_quote_secrets(exchange.api_key());
        let needs_tree = has_secret_fields || may_quote || is_damaged || self.is_redacting;
        // An added field can also be in an embedded structure.
        if !needs_tree && !has_added_credentials() {
            return Some(Masking::TokensOnly);
        }
        let mut decoded = self.decode_message(catalogue, exchange, direction, TreeBudget::USUAL)?;
        // An outline has no masks for decompressed data.
        if decoded.tree.is_outline() && decoded.tree.has_secrets() {
            decoded = self.decode_message(catalogue, exchange, direction, TreeBudget::WHOLE)?;
        }
        let bytes = &decoded.gathered.bytes;
        let may_find_more = !self.is_redacting
            && is_suspect(decoded.gathered.framing(), &decoded.tree)
            && (has_secret_fields || is_unconfirmed && fits_secret_request(bytes));
        if may_find_more {
            if diagnosis == Diagnosis::Never || !self.search_budget.covers(message) {
                return None;
            }
            self.diagnose(catalogue, exchange, direction, bytes, &mut decoded.tree);
        }
        Some(Masking::Tree(Box::new(decoded.tree)))
    }
}

struct Mask<'a> {
    sink: &'a mut dyn Sink,
    tree: Option<&'a Tree>,
    /// The frame as it was sent, if the tree is redacted.
    original: Option<&'a [u8]>,
    is_damaged: bool,
    has_ended: bool,
    /// Whether the innermost compound was skipped without the sink's knowledge.
    is_withheld: bool,
}

impl Mask<'_> {
    fn hides(&self, span: Span) -> bool {
        let original = self.original.filter(|_| span.buffer == BufferId::FRAME);
        let sent = original.and_then(|frame| frame.get(span.at..span.end()));
        self.tree.is_some_and(|tree| {
            tree.hides_any(span) || sent.is_some_and(|sent| sent != tree.raw_bytes(span))
        })
    }
}

impl Sink for Mask<'_> {
    fn enter(&mut self, node: &Node, buffer: BufferId, at: usize) -> Descend {
        // The node of an array has its count.
        self.has_ended |= self.is_damaged && self.hides(Span::new(buffer, at, at + 1));
        self.is_withheld = self.has_ended;
        if self.is_withheld { Descend::Skip } else { self.sink.enter(node, buffer, at) }
    }

    fn value(&mut self, node: &Node, value: Value<'_>, span: Span) {
        if self.has_ended {
            return;
        }
        let is_hidden = self.hides(span);
        self.has_ended = is_hidden && self.is_damaged;
        match value {
            Value::String(text, prefix) if is_hidden || has_secret(text) => {
                let text = self.tree.and_then(|tree| tree.partly_masked(span));
                let masked = Value::String(text.unwrap_or(HIDDEN.as_bytes()), prefix);
                self.sink.value(node, masked, span);
            }
            Value::String(text, prefix) if may_hold_url(node.name) => {
                let masked = urls::masked(text);
                self.sink.value(
                    node,
                    Value::String(masked.as_deref().unwrap_or(text), prefix),
                    span,
                );
            }
            _ if is_hidden => {}
            _ => self.sink.value(node, value, span),
        }
    }

    fn leave(&mut self, at: usize) {
        if !std::mem::take(&mut self.is_withheld) {
            self.sink.leave(at);
        }
    }

    fn problem(&mut self, problem: Problem) {
        self.sink.problem(problem);
    }

    fn rejection(&mut self, stage: RejectedAt, problem: Problem) {
        self.sink.rejection(stage, problem);
    }

    fn wants_content(&self) -> bool {
        self.sink.wants_content()
    }

    fn keeps_nodes(&self) -> bool {
        self.sink.keeps_nodes()
    }
}
