//! Decodes a message into a sink without the values that its tree masks or that redaction removes.
//!
//! Invariant: a column that reads its values from here shows nothing that the tree does not.

use crate::message::tree::Tree;
use crate::protocol::decode::Decoded;
use crate::protocol::event::{Descend, DynSink, Node, Problem, RejectedAt, Sink, Value};
use crate::protocol::schema::{
    ApiKey, Catalogue,
    secrets::{HIDDEN, secret_fields},
    token_secrets::has_secret,
};
use crate::protocol::wire::{BufferId, Span};
use crate::source::session::{Direction, Exchange, Session};

impl Session {
    /// Like [`Session::decode_dyn`], but a masked string arrives as [`HIDDEN`], and any other masked
    /// value is omitted. In a damaged message the first of them ends the events, because the later
    /// fields may be misread too. The result is then `None`.
    pub(crate) fn decode_masked(
        &self,
        exchange: &Exchange,
        direction: Direction,
        sink: &mut dyn Sink,
    ) -> Option<Decoded> {
        let message = exchange.message(direction)?;
        let is_damaged = exchange.problems > 0 || !message.is_fully_captured();
        let tree = self.masking_tree(exchange, direction, is_damaged);
        let original = self.is_redacting.then(|| self.frame(message));
        let is_forwarded = exchange.api_key() == ApiKey::ENVELOPE && sink.wants_content();
        let mut mask = Mask {
            sink,
            tree: tree.as_ref(),
            original: original.as_ref().map(|frame| &*frame.bytes),
            is_damaged,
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

    /// The tree of a message, unless it can mask only strings that have the form of a token.
    fn masking_tree(
        &self,
        exchange: &Exchange,
        direction: Direction,
        is_damaged: bool,
    ) -> Option<Tree> {
        let (catalogue, (key, _)) = (Catalogue::current(), exchange.api?);
        let definition = catalogue.api(ApiKey(key), direction);
        let has_secret_fields = definition.is_some_and(|it| secret_fields(&it.name).is_some());
        // Only a response confirms the API key. Under a wrong one, any field may be a secret.
        let may_have_secret = has_secret_fields || is_damaged && exchange.response.is_none();
        if !may_have_secret && exchange.problems == 0 && !self.is_redacting {
            return None;
        }
        // A diagnosis is slow, and finds more only where a secret may be.
        let message = match may_have_secret {
            true => self.open_message(catalogue, exchange, direction),
            false => self.decode_message(catalogue, exchange, direction),
        };
        Some(message?.tree)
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
            tree.hides_any(span) || sent.is_some_and(|sent| sent != tree.bytes(span))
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
                self.sink.value(node, Value::String(HIDDEN.as_bytes(), prefix), span);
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
