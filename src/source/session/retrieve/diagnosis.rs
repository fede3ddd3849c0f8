//! Diagnoses a message with the other half of its exchange, and with nothing else of its capture.

use crate::message::annotate::{add_diagnosis_given, add_diagnosis_problems, is_suspect};
use crate::message::tree::{Tree, TreeBudget};
use crate::protocol::decode::{Anchors, DecodeAs, Framing, Premises, Subject};
use crate::protocol::event::{
    Code, Descend, FieldRef, Node, Problem, RejectedAt, Role, Severity, Sink, Value,
};
use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::protocol::wire::{BufferId, Span};
use crate::source::session::{Exchange, Session, index::MAX_SEARCHED};

impl Session {
    /// A tree with the problems that [`Session::open_message`] finds, or `None` if there are none.
    /// Read only its problems: it may lack the repair, and the secrets that the repair reveals.
    /// Beyond the search budget, a note takes the place of the diagnosis.
    pub(crate) fn problem_tree(&self, exchange: &Exchange, direction: Direction) -> Option<Tree> {
        if !self.is_redacting && self.is_flawless(exchange, direction) {
            return None;
        }
        let catalogue = Catalogue::current();
        let mut message = self.decode_message(catalogue, exchange, direction, TreeBudget::USUAL)?;
        if !self.is_redacting && is_suspect(message.gathered.framing(), &message.tree) {
            let (bytes, tree) = (&message.gathered.bytes, &mut message.tree);
            if self.search_budget.covers(exchange.message(direction)?) {
                self.with_premises(catalogue, exchange, direction, |subject, premises| {
                    add_diagnosis_problems(catalogue, subject, premises, bytes, tree);
                });
            } else if tree.has_errors() {
                tree.add_problem(budget_problem());
            }
        }
        Some(message.tree).filter(|tree| !tree.problems().is_empty())
    }

    /// Whether a message is known to have no problem without building its tree.
    fn is_flawless(&self, exchange: &Exchange, direction: Direction) -> bool {
        let mut check = FlawCheck::default();
        exchange.message(direction).is_some_and(|message| self.frame(message).missing.is_empty())
            && self.raw_decode_dyn(exchange, direction, &mut check).is_some()
            && !check.needs_tree
            && (direction == Direction::Request || self.violations(exchange).is_empty())
    }

    /// Attaches to `tree` the diagnosis of `bytes` as one direction of an exchange.
    pub(super) fn diagnose(
        &self,
        catalogue: &'static Catalogue,
        exchange: &Exchange,
        direction: Direction,
        bytes: &[u8],
        tree: &mut Tree,
    ) {
        self.with_premises(catalogue, exchange, direction, |subject, premises| {
            add_diagnosis_given(catalogue, subject, premises, bytes, tree)
        });
    }

    /// Calls `then` with what is known about a message, unless its API is unknown.
    fn with_premises<T>(
        &self,
        catalogue: &'static Catalogue,
        exchange: &Exchange,
        direction: Direction,
        then: impl FnOnce(Subject, Premises<'_>) -> T,
    ) -> Option<T> {
        let (key, version) = exchange.api?;
        let (claim, is_api_confirmed) = match direction {
            Direction::Request => {
                (DecodeAs::Requests, self.has_valid_response(catalogue, exchange))
            }
            Direction::Response => {
                let version = exchange.response_version.unwrap_or(version);
                (DecodeAs::Responses { api: ApiKey(key), version }, exchange.request.is_some())
            }
        };
        let request = exchange.request.filter(|_| direction == Direction::Response);
        let request = request.map(|request| self.frame(&request));
        let anchors = request.map(|it| Anchors::of(catalogue, it.framing(), &it.bytes));
        let premises = Premises {
            request: anchors.as_ref(),
            is_api_confirmed,
            is_direction_known: true,
            ..Premises::default()
        };
        Some(then(Subject::Message(claim, Framing::Sized), premises))
    }

    /// Whether the broker responded in the API that the request's header names.
    fn has_valid_response(&self, catalogue: &'static Catalogue, exchange: &Exchange) -> bool {
        self.decode_original(catalogue, exchange, Direction::Response, TreeBudget::USUAL)
            .is_some_and(|response| !response.tree.has_errors())
    }
}

fn budget_problem() -> Problem {
    Problem {
        severity: Severity::Note,
        code: Code::Bound,
        span: Span::default(),
        place: FieldRef::Here,
        message: format!(
            "not diagnosed: {MAX_SEARCHED} malformed messages came before it; `show` diagnoses it"
        ),
    }
}

/// Stops at the first problem, or at records, whose format may depend on the name of their topic.
#[derive(Default)]
struct FlawCheck {
    needs_tree: bool,
}

impl Sink for FlawCheck {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        self.needs_tree |= node.role == Role::Records;
        if self.needs_tree { Descend::Skip } else { Descend::Into }
    }

    fn value(&mut self, _: &Node, _: Value<'_>, _: Span) {}

    fn leave(&mut self, _: usize) {}

    fn problem(&mut self, _: Problem) {
        self.needs_tree = true;
    }

    fn rejection(&mut self, _: RejectedAt, problem: Problem) {
        self.problem(problem);
    }
}
