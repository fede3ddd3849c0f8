//! Tells whether the values of a malformed message may have been read from other fields.
//!
//! The decoder notices a missing or surplus field only later, when a length is impossible or bytes
//! remain. The values before that point are therefore as doubtful as those after it.

use crate::protocol::event::{Code, Descend, Node, Problem, RejectedAt, Role, Sink, Value};
use crate::protocol::schema::{ApiKey, Direction};
use crate::protocol::wire::{BufferId, Span};

/// Whether `decode` reports a problem which shows that fields are not where they should be.
pub(super) fn has_broken_layout(
    api: ApiKey,
    direction: Direction,
    decode: impl FnOnce(&mut dyn Sink),
) -> bool {
    // Working clients pad some requests, and the response shows how the broker read them. A Produce
    // request that reads as `acks=0` gets no response.
    let may_be_padded = direction == Direction::Request && api != ApiKey::PRODUCE;
    let mut check = LayoutCheck { may_be_padded, ..LayoutCheck::default() };
    decode(&mut check);
    check.is_broken
}

#[derive(Default)]
struct LayoutCheck {
    may_be_padded: bool,
    /// A `records` field has its own length, so a fault inside it moves no other field.
    is_in_records: bool,
    is_broken: bool,
}

impl Sink for LayoutCheck {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        self.is_in_records = node.role == Role::Records;
        if self.is_in_records { Descend::Skip } else { Descend::Into }
    }

    fn value(&mut self, _: &Node, _: Value<'_>, _: Span) {}

    fn leave(&mut self, _: usize) {
        self.is_in_records = false;
    }

    fn wants_content(&self) -> bool {
        false
    }

    fn problem(&mut self, problem: Problem) {
        self.is_broken |= match problem.code {
            _ if self.is_in_records => false,
            Code::Short | Code::LongVarint | Code::NegativeLength | Code::ImpossibleCount => true,
            Code::TrailingBytes => !self.may_be_padded,
            _ => false,
        };
    }

    fn rejection(&mut self, _: RejectedAt, _: Problem) {}
}
