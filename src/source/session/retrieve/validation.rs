//! Counts the problems that indexing does not look for, such as a malformed record under a valid CRC.

use std::sync::atomic::Ordering::Relaxed;

use crate::protocol::event::{Code, Descend, Node, Problem, RejectedAt, Severity, Sink, Value};
use crate::protocol::schema::{ApiKey, Direction, error_codes::UNSUPPORTED_VERSION};
use crate::protocol::wire::{BufferId, Span};
use crate::source::session::{Exchange, Index, Session};

impl Session {
    /// The number of warnings and errors that the index has for an exchange or, if there are none, that
    /// validating its messages finds.
    pub(crate) fn count_problems(&self, exchange: &Exchange) -> u32 {
        if exchange.problems > 0 {
            return exchange.problems;
        }
        let mut counter = ProblemCounter { n_problems: 0, is_accepted: exchange.is_accepted() };
        for direction in [Direction::Request, Direction::Response] {
            if exchange.needs_validation(direction) {
                self.raw_decode_dyn(exchange, direction, &mut counter);
            }
        }
        let violations = self.violations(exchange);
        let warnings = violations.iter().filter(|it| it.problem.severity > Severity::Note);
        counter.n_problems.saturating_add(warnings.count() as u32)
    }

    /// The number of problems among the default fields of an exchange. Validation takes far longer than
    /// listing, so this is the index's count until [`Session::list_all_problems`] is called.
    pub(crate) fn count_listed_problems(&self, exchange: &Exchange) -> u32 {
        if self.lists_all_problems.load(Relaxed) {
            self.count_problems(exchange)
        } else {
            exchange.problems
        }
    }

    /// Makes every output show the problems by which a filter has selected its rows.
    pub(crate) fn list_all_problems(&self) {
        self.lists_all_problems.store(true, Relaxed);
    }
}

impl Exchange {
    /// Whether a message has records, or is a request that a broker may reject for its values.
    pub(crate) fn needs_validation(&self, direction: Direction) -> bool {
        match (direction, self.api_key()) {
            (Direction::Request, ApiKey::API_VERSIONS | ApiKey::CREATE_PARTITIONS) => {
                !self.is_accepted()
            }
            (Direction::Request, api) => api == ApiKey::PRODUCE,
            (Direction::Response, api) => api != ApiKey::PRODUCE && self.records > 0,
        }
    }
}

impl Index {
    /// Whether ApiVersions was refused with UNSUPPORTED_VERSION in the layout of the refused version,
    /// instead of version 0. Such a response decodes, so indexing counts no problem.
    pub(crate) fn is_misencoded_refusal(&self, exchange: &Exchange) -> bool {
        exchange.api_key() == ApiKey::API_VERSIONS
            && matches!((exchange.api, exchange.response_version), (Some((_, 1..)), None))
            && exchange.has_only_error_codes()
            && self.errors(exchange) == [UNSUPPORTED_VERSION]
    }
}

struct ProblemCounter {
    n_problems: u32,
    /// Whether the broker accepted the request, so that its rejections do not apply.
    is_accepted: bool,
}

impl Sink for ProblemCounter {
    fn enter(&mut self, _: &Node, _: BufferId, _: usize) -> Descend {
        Descend::Into
    }

    fn value(&mut self, _: &Node, _: Value<'_>, _: Span) {}

    fn leave(&mut self, _: usize) {}

    fn keeps_nodes(&self) -> bool {
        false
    }

    fn rejection(&mut self, _: RejectedAt, problem: Problem) {
        if !self.is_accepted {
            self.problem(problem);
        }
    }

    fn problem(&mut self, problem: Problem) {
        // Uncaptured bytes are no fault of the message.
        if problem.severity > Severity::Note && problem.code != Code::Gap {
            self.n_problems = self.n_problems.saturating_add(1);
        }
    }
}
