//! Decodes a message into the caller's sink without building a tree, for callers that need a few
//! fields of many messages. Malformed messages are not diagnosed.
//!
//! The events are not masked, so each name starts with `raw_`. Outputs use `Session::decode_masked`.

use crate::protocol::decode::{Decoded, request_given, response_given};
use crate::protocol::event::{Context, DynSink, FieldSink, OnField, Scope, Sink};
use crate::protocol::schema::{ApiKey, Catalogue};
use crate::source::session::{
    Direction, Exchange, Kind, Message, Session, misread::has_broken_layout,
};

impl Session {
    /// Decodes one direction of an exchange into `sink`. Returns `None` and emits nothing if the
    /// message was not captured or has no known API, as for a raw SASL token or a response without
    /// its request.
    pub fn raw_decode_into<S: Sink>(
        &self,
        catalogue: &'static Catalogue,
        exchange: &Exchange,
        direction: Direction,
        sink: &mut S,
    ) -> Option<Decoded> {
        // Valid content is recognised without the request, which saves decoding that.
        self.decode_given(catalogue, exchange, direction, exchange.problems > 0, sink)
    }

    /// With `needs_request`, that tells what the bytes fields contain.
    pub(super) fn decode_given<S: Sink>(
        &self,
        catalogue: &'static Catalogue,
        exchange: &Exchange,
        direction: Direction,
        needs_request: bool,
        sink: &mut S,
    ) -> Option<Decoded> {
        let message = exchange.message(direction)?;
        let (api, version) = exchange.api.filter(|_| exchange.kind == Kind::Api)?;
        let frame = self.frame(message);
        let (framing, bytes) = (frame.framing(), &frame.bytes);
        let context =
            if needs_request { self.context(catalogue, exchange) } else { Context::default() };
        Some(match direction {
            Direction::Request => request_given(catalogue, framing, bytes, context.group, sink),
            Direction::Response => {
                let version = exchange.response_version.unwrap_or(version);
                response_given(catalogue, framing, bytes, (ApiKey(api), version), context, sink)
            }
        })
    }

    /// Like [`Self::raw_decode_into`], for a sink that is not worth its own copy of the decoder.
    pub(crate) fn raw_decode_dyn(
        &self,
        exchange: &Exchange,
        direction: Direction,
        sink: &mut dyn Sink,
    ) -> Option<Decoded> {
        self.raw_decode_into(Catalogue::current(), exchange, direction, &mut DynSink(sink))
    }

    /// Whether a fully captured message lacks the layout of its definition, so that no conclusion
    /// may rest on its fields.
    pub(crate) fn is_misread(&self, exchange: &Exchange, direction: Direction) -> bool {
        exchange.problems > 0
            && exchange.message(direction).is_some_and(Message::is_fully_captured)
            && has_broken_layout(exchange.api_key(), direction, |sink| {
                self.raw_decode_dyn(exchange, direction, sink);
            })
    }

    /// The offset of the first byte of a message that was not captured.
    pub(crate) fn first_gap(&self, message: &Message) -> Option<usize> {
        (!message.is_fully_captured())
            .then(|| self.frame(message).missing.first().map_or(0, |gap| gap.start))
    }

    /// Passes the leaves in `scope` of one direction of an exchange to `on_field`.
    pub(crate) fn raw_visit_fields(
        &self,
        exchange: &Exchange,
        direction: Direction,
        scope: Scope,
        on_field: OnField<'_>,
    ) {
        self.raw_decode_dyn(exchange, direction, &mut FieldSink(scope, on_field));
    }
}
