//! Decides which bytes of one message remain in a masked excerpt.

use std::ops::Range;

use crate::message::redact::{InPlace, mask_in_place};
use crate::message::tree::TreeBudget;
use crate::protocol::event::{Node, Role, Scope, Shape};
use crate::protocol::wire::gaps;
use crate::source::session::{Direction, Exchange, Kind, Session, Status};

const SIZE_PREFIX_LEN: usize = 4;

/// The size prefix and the correlation id, which every version of a response header has.
const MIN_RESPONSE_HEADER_END: usize = 8;

#[derive(Default)]
pub(super) struct MessageMask {
    /// The parts that remain, in order.
    pub(super) kept: Vec<Range<usize>>,
    /// The new CRCs.
    pub(super) checksums: Vec<(usize, [u8; 4])>,
    /// See the fields of the same name in [`InPlace`].
    pub(super) n_compressed: usize,
    pub(super) is_malformed: bool,
}

impl MessageMask {
    /// Masks the secrets of a message. `None` if it was not captured, or was decrypted.
    pub(super) fn of_secrets(
        session: &Session,
        exchange: &Exchange,
        direction: Direction,
    ) -> Option<MessageMask> {
        let sent = exchange.message(direction).filter(|it| !it.place.is_derived())?;
        if sent.is_fully_captured() && !session.may_have_secrets(exchange, direction) {
            let kept = Vec::from_iter(std::iter::once(0..sent.size as usize));
            return Some(MessageMask { kept, ..MessageMask::default() });
        }
        let catalogue = session.options.catalogue;
        let mut message =
            session.open_message(catalogue, exchange, direction, TreeBudget::USUAL)?;
        // An outline has neither the CRCs of its batches nor masks for decompressed data.
        if message.tree.is_outline() && message.tree.shown().has_secrets() {
            message = session.open_message(catalogue, exchange, direction, TreeBudget::WHOLE)?;
        }
        let InPlace { hidden, checksums, n_compressed, is_malformed } = mask_in_place(message.tree);
        // A copy of uncaptured bytes may have come too late to be reassembled.
        let captured = gaps::captured(0..message.gathered.bytes.len(), &message.gathered.missing);
        let kept = captured.flat_map(|part| gaps::captured(part, &hidden)).collect();
        Some(MessageMask { kept, checksums, n_compressed, is_malformed })
    }

    /// Like [`MessageMask::of_secrets`], and masks all but the size and the header too.
    pub(super) fn of_body(
        session: &Session,
        exchange: &Exchange,
        direction: Direction,
    ) -> Option<MessageMask> {
        let end = header_end(session, exchange, direction);
        // In a malformed message, a secret can be in the header.
        let public = MessageMask::of_secrets(session, exchange, direction)?.kept.into_iter();
        let kept = public.take_while(|part| part.start < end).map(|it| it.start..it.end.min(end));
        Some(MessageMask { kept: kept.collect(), ..MessageMask::default() })
    }
}

/// Includes an `Acks` of 0, without which the request would seem unanswered.
fn header_end(session: &Session, exchange: &Exchange, direction: Direction) -> usize {
    let mut end = match (exchange.kind, direction) {
        (Kind::Api, Direction::Response) => MIN_RESPONSE_HEADER_END,
        _ => SIZE_PREFIX_LEN,
    };
    let outside_body =
        Scope { enters: |node| !matches!(node.shape, Shape::Body { .. }), has_content: false };
    let is_field =
        |it: &Node| !matches!(it.role, Role::Undecoded | Role::Secret | Role::NotCaptured);
    session.raw_visit_fields(exchange, direction, outside_body, &mut |node, _, span| {
        if is_field(node) {
            end = span.end();
        }
    });
    if exchange.status == Status::NoResponseExpected {
        let outside_arrays =
            Scope { enters: |node| !matches!(node.shape, Shape::Array { .. }), has_content: false };
        session.raw_visit_fields(exchange, direction, outside_arrays, &mut |node, _, span| {
            if node.name == "Acks" {
                end = span.end();
            }
        });
    }
    end
}
