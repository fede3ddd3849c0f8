//! A decoder sink that collects the problems of a message or batch, with their field paths.

use super::{Severity, findings::Kind};
use crate::protocol::event::{
    Code, Descend, FieldRef, Node, Problem, RejectedAt, Shape, Sink, Value,
};
use crate::protocol::wire::{BufferId, Span};
use crate::source::session::Exchange;

/// Problems kept per message; a thoroughly corrupt message can have one for every record.
const MAX_PROBLEMS: usize = 1_000;

/// A problem and its field path. Array indexes are omitted so that repeats share a path.
#[derive(Debug)]
pub(super) struct PathProblem {
    pub(super) severity: Severity,
    pub(super) code: Code,
    pub(super) span: Span,
    pub(super) path: String,
    pub(super) message: String,
}

impl PathProblem {
    /// The kind of finding under which this decoding problem is reported.
    pub(super) fn kind(&self) -> Kind {
        match (self.code, self.severity) {
            (Code::Checksum, _) => Kind::Checksum,
            (Code::Masked, _) => Kind::Masked,
            (_, Severity::Error) => Kind::Malformed,
            _ => Kind::Irregular,
        }
    }
}

/// Collects warnings and errors while a message is decoded.
#[derive(Debug, Default)]
pub(super) struct ProblemCollector {
    open: Vec<PathStep>,
    pub(super) list: Vec<PathProblem>,
    /// Whether the broker accepted the request, so that its rejections do not apply.
    is_accepted: bool,
}

impl ProblemCollector {
    /// Drops the problems that only asterisks cause, given those that are `remaining` without them.
    pub(super) fn keep_only(&mut self, remaining: Vec<Problem>) {
        self.list
            .retain(|own| remaining.iter().any(|it| (it.code, it.span) == (own.code, own.span)));
        if self.list.iter().all(|own| own.code != Code::Masked)
            && let Some(note) = remaining.into_iter().find(|it| it.code == Code::Masked)
        {
            self.problem(note);
        }
    }

    /// A collector for the messages of `exchange`.
    pub(super) fn of(exchange: &Exchange) -> ProblemCollector {
        ProblemCollector { is_accepted: exchange.is_accepted(), ..ProblemCollector::default() }
    }
}

/// The path component of an open node.
#[derive(Clone, Copy, Debug)]
enum PathStep {
    Nothing,
    Field(&'static str),
    Element,
}

impl Sink for ProblemCollector {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        let step = match (node.shape, node.index) {
            (
                Shape::Message { .. }
                | Shape::Frame
                | Shape::Body { .. }
                | Shape::TaggedFields { .. }
                | Shape::TaggedField { .. },
                _,
            ) => PathStep::Nothing,
            (_, Some(_)) => PathStep::Element,
            _ => PathStep::Field(node.name),
        };
        self.open.push(step);
        Descend::Into
    }

    fn value(&mut self, _: &Node, _: Value<'_>, _: Span) {}

    fn leave(&mut self, _: usize) {
        self.open.pop();
    }

    fn keeps_nodes(&self) -> bool {
        false
    }

    fn rejection(&mut self, _: RejectedAt, problem: Problem) {
        if !self.is_accepted {
            self.problem(problem);
        }
    }

    fn problem(&mut self, problem: Problem) {
        // Other checks report unknown APIs, unknown message versions and uncaptured bytes. An
        // unknown version of an embedded structure is reported only here.
        let is_top_level =
            !self.open.is_empty() && self.open.iter().all(|step| matches!(step, PathStep::Nothing));
        let is_reported_elsewhere = match problem.code {
            Code::UnknownApi | Code::Gap => true,
            Code::UnknownVersion => is_top_level,
            _ => false,
        };
        if problem.severity < Severity::Warning && problem.code != Code::Masked
            || is_reported_elsewhere
            || self.list.len() >= MAX_PROBLEMS
        {
            return;
        }
        let last = match problem.place {
            FieldRef::Here => PathStep::Nothing,
            FieldRef::Field(name) => PathStep::Field(name),
            FieldRef::Element(_) => PathStep::Element,
        };
        let mut path = String::new();
        for step in self.open.iter().chain([&last]) {
            match step {
                PathStep::Nothing => {}
                PathStep::Element => path.push_str("[]"),
                PathStep::Field(name) => {
                    if !path.is_empty() {
                        path.push('.');
                    }
                    path.push_str(name);
                }
            }
        }
        self.list.push(PathProblem {
            severity: problem.severity,
            code: problem.code,
            span: problem.span,
            path,
            message: problem.message,
        });
    }
}
