//! Deviations from the protocol that a broker accepted in a request.
//!
//! Kafka's request parser stops at the last field and is lenient about some encodings. Real clients
//! depend on that: librdkafka's Metadata request for all topics has three trailing bytes.

use std::collections::HashSet;

use super::{outline::Outline, problems::PathProblem};
use crate::protocol::event::Code;
use crate::protocol::schema::{ApiKey, error_codes::*};
use crate::source::session::{Connection, Exchange, Index, Session};

/// What a broker answers to a request that it cannot parse.
const REJECTIONS: [i16; 3] = [CORRUPT_MESSAGE, UNSUPPORTED_VERSION, INVALID_REQUEST];

/// Identifies a deviation from the protocol: API key and version, field path and problem text.
type Deviation = (Option<(i16, i16)>, String, String);

/// The deviations from the protocol that brokers have accepted so far in the capture.
#[derive(Default)]
pub(super) struct Tolerated {
    accepted: HashSet<Deviation>,
    /// Whether a broker has rejected a deviation, so that Kafka's leniency cannot be assumed.
    has_strict_broker: bool,
}

impl Tolerated {
    /// Whether all `problems` of a request are harmless and the broker accepted it. A request whose
    /// response was not captured counts if the same deviations were accepted earlier, or are
    /// librdkafka's padding.
    pub(super) fn accepts(
        &mut self,
        session: &Session,
        index: &Index,
        exchange: &Exchange,
        problems: &[PathProblem],
    ) -> bool {
        if !problems.iter().all(|problem| leniency(problem).is_some()) {
            return false;
        }
        let mut keys = problems
            .iter()
            .map(|problem| (exchange.api, problem.path.clone(), problem.message.clone()));
        if exchange.response.is_none() {
            let connection = index.connection(exchange.connection);
            return !connection.is_some_and(Connection::is_closed_by_server)
                && (keys.all(|key| self.accepted.contains(&key))
                    || !self.has_strict_broker && is_padded_metadata(session, exchange, problems));
        }
        if index.errors(exchange).iter().any(|code| REJECTIONS.contains(code)) {
            self.has_strict_broker = true;
            return false;
        }
        self.accepted.extend(keys);
        true
    }
}

/// Whether the only problem is the three bytes that remain when a null compact array of topics is
/// written as an int32.
fn is_padded_metadata(session: &Session, exchange: &Exchange, problems: &[PathProblem]) -> bool {
    exchange.api_key() == ApiKey::METADATA
        && matches!(problems, [only] if only.code == Code::TrailingBytes && only.span.len == 3)
        && Outline::of_request(session, exchange).is_null("Topics")
}

/// Explains how the broker parsed an accepted request.
pub(super) fn explanation(
    session: &Session,
    exchange: &Exchange,
    problem: &PathProblem,
) -> Option<String> {
    if exchange.response.is_none() {
        return Some(format!("Kafka {}", leniency(problem)?));
    }
    let accepted = format!("the broker accepted the request: Kafka {}", leniency(problem)?);
    let outline = Outline::of_request(session, exchange);
    Some(if outline.is_empty() { accepted } else { format!("{accepted}, so it read {outline}") })
}

/// How Kafka's parser handles a problem, if it tolerates it.
fn leniency(problem: &PathProblem) -> Option<&'static str> {
    match problem.code {
        Code::TrailingBytes if problem.path.is_empty() => Some("ignores trailing bytes"),
        Code::InvalidByte => {
            Some("treats any non-zero bool as true and any negative presence byte as null")
        }
        Code::TagOrder => Some("accepts tagged fields in any order"),
        _ => None,
    }
}
