//! Sinks for callers that need only some fields, or only the problems.
//!
//! The decoder is compiled once for each type of sink. These reach it as a [`DynSink`], as does any
//! other sink that is not on a hot path, so that they share one copy.

use std::sync::Arc;

use uuid::Uuid;

use super::{Descend, Node, Problem, RejectedAt, Shape, Sink, Value};
use crate::protocol::wire::{BufferId, Span};

/// Any sink, called through its vtable.
pub(crate) struct DynSink<'s>(pub(crate) &'s mut dyn Sink);

/// The parts of a message that a [`FieldSink`] or [`ProblemSink`] covers.
#[derive(Clone, Copy)]
pub(crate) struct Scope {
    /// Whether to enter a compound.
    pub(crate) enters: fn(&Node) -> bool,
    /// Whether to decode the content of bytes fields.
    pub(crate) has_content: bool,
}

impl Scope {
    pub(crate) const ALL: Scope = Scope { enters: |_| true, has_content: true };

    /// Everything but the content of bytes fields.
    pub(crate) const OUTER: Scope = Scope { has_content: false, ..Scope::ALL };

    /// The body.
    pub(crate) const BODY: Scope = Scope {
        enters: |node| !matches!(node.shape, Shape::Frame | Shape::Header { .. }),
        ..Scope::ALL
    };

    /// The body without its arrays.
    pub(crate) const SCALARS: Scope = Scope {
        enters: |node| (Scope::BODY.enters)(node) && !matches!(node.shape, Shape::Array { .. }),
        ..Scope::ALL
    };

    fn descend(self, node: &Node) -> Descend {
        if (self.enters)(node) { Descend::Into } else { Descend::Skip }
    }
}

/// Passes each leaf in a scope to a closure.
pub(crate) struct FieldSink<'f>(pub(crate) Scope, pub(crate) OnField<'f>);

pub(crate) type OnField<'f> = &'f mut dyn FnMut(&Node, Value<'_>, Span);

/// Passes each problem in a scope to a closure.
pub(crate) struct ProblemSink<'f>(pub(crate) Scope, pub(crate) &'f mut dyn FnMut(Problem));

impl Sink for FieldSink<'_> {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        self.0.descend(node)
    }

    fn value(&mut self, node: &Node, value: Value<'_>, span: Span) {
        self.1(node, value, span);
    }

    fn leave(&mut self, _: usize) {}

    fn problem(&mut self, _: Problem) {}

    fn wants_content(&self) -> bool {
        self.0.has_content
    }
}

impl Sink for ProblemSink<'_> {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        self.0.descend(node)
    }

    fn value(&mut self, _: &Node, _: Value<'_>, _: Span) {}

    fn leave(&mut self, _: usize) {}

    fn problem(&mut self, problem: Problem) {
        self.1(problem);
    }

    fn wants_content(&self) -> bool {
        self.0.has_content
    }
}

impl Sink for DynSink<'_> {
    fn enter(&mut self, node: &Node, buffer: BufferId, at: usize) -> Descend {
        self.0.enter(node, buffer, at)
    }

    fn value(&mut self, node: &Node, value: Value<'_>, span: Span) {
        self.0.value(node, value, span);
    }

    fn leave(&mut self, at: usize) {
        self.0.leave(at);
    }

    fn problem(&mut self, problem: Problem) {
        self.0.problem(problem);
    }

    fn rejection(&mut self, stage: RejectedAt, problem: Problem) {
        self.0.rejection(stage, problem);
    }

    fn buffer(&mut self, buffer: BufferId, source: Span, bytes: &Arc<Vec<u8>>) {
        self.0.buffer(buffer, source, bytes);
    }

    fn short_string(&mut self, node: &Node, text: Span, len: usize) {
        self.0.short_string(node, text, len);
    }

    fn wants_content(&self) -> bool {
        self.0.wants_content()
    }

    fn keeps_nodes(&self) -> bool {
        self.0.keeps_nodes()
    }

    fn topic_name(&self, id: Uuid) -> Option<&str> {
        self.0.topic_name(id)
    }
}
