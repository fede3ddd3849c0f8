//! Tells without a tree that a message has no secret, which is true of most.
//!
//! Invariant: it sees a sign in every message in which `secrets` finds one.

use super::{may_be_secret, metadata_log::is_metadata_log, quotes::QUOTING_RESPONSES};
use crate::protocol::event::{Descend, Node, Problem, RejectedAt, Section, Shape, Sink, Value};
use crate::protocol::schema::secrets::{may_hold_url, secret_fields, tokens::has_secret, urls};
use crate::protocol::wire::{BufferId, Span};

/// A sink that notes whether the tree of a fully captured message could mask anything.
#[derive(Default)]
pub struct SecretSigns {
    pub has_any: bool,
}

impl Sink for SecretSigns {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        if let Shape::Message { .. } | Shape::Body { .. } = node.shape {
            self.has_any |=
                secret_fields(node.name).is_some() || QUOTING_RESPONSES.contains(&node.name);
        }
        if self.has_any { Descend::Skip } else { Descend::Into }
    }

    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
        if let Value::String(text, _) = value
            && node.section != Section::Record
        {
            self.has_any |= has_secret(text)
                || may_hold_url(node.name) && !urls::secret_ranges(text).is_empty();
        }
        self.has_any |= may_be_secret(node, value) || is_metadata_log(node, value) == Some(true);
    }

    fn leave(&mut self, _: usize) {}

    fn problem(&mut self, _: Problem) {
        self.has_any = true;
    }

    fn rejection(&mut self, _: RejectedAt, _: Problem) {
        self.has_any = true;
    }

    fn wants_content(&self) -> bool {
        true
    }

    fn keeps_nodes(&self) -> bool {
        false
    }
}
