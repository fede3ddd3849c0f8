//! Attaches the rules that a response breaks to the fields that break them.

use super::{NodeId, NodeProblem, Tree};
use crate::protocol::decode::Framing;
use crate::protocol::event::{Code, FieldRef, Problem};
use crate::protocol::rules::{Encoded, Violation, body_violations, violations};
use crate::protocol::schema::{ApiKey, Plan};

impl Tree {
    /// Holds this response against the rules of its API and version.
    pub(crate) fn judge(
        &mut self,
        layout: (ApiKey, i16),
        framing: Framing<'_>,
        request: Option<Encoded<'_>>,
    ) {
        self.judge_with(|bytes| violations(layout, (framing, bytes), request));
    }

    /// Like [`Tree::judge`], if this is the body of a response without its header.
    pub(crate) fn judge_body(&mut self, plan: &'static Plan) {
        self.judge_with(|bytes| body_violations(plan, bytes));
    }

    /// Attaches the violations that `judge` finds in the bytes of this message.
    pub(crate) fn judge_with(&mut self, judge: impl FnOnce(&[u8]) -> Vec<Violation>) {
        for violation in judge(self.raw_bytes(self.span(NodeId::ROOT))) {
            let field = self.nodes().find(|&id| self.is_place_of(id, &violation.problem));
            if let Some(id) = field {
                self.contradict(id, violation.rule.requirement(), violation.problem);
            }
        }
    }

    /// Whether other fields contradict the field `id`, so that it does not mean what it usually does.
    pub(crate) fn is_contradicted(&self, id: NodeId) -> bool {
        self.problems.iter().any(|NodeProblem { problem, .. }| {
            problem.code == Code::Inconsistent && self.is_place_of(id, problem)
        })
    }

    fn is_place_of(&self, id: NodeId, problem: &Problem) -> bool {
        let span = self.span(id);
        (span.buffer, span.at) == (problem.span.buffer, problem.span.at)
            && self.node(id).map(FieldRef::from) == Some(problem.place)
    }
}
