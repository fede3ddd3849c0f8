//! The text of the `error` column: Kafka error names, then anything else wrong with the exchange.

use std::io::Write;

use super::ExchangeFields;
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::source::session::{Exchange, Index, Status};

/// The text of the `error` column; empty if nothing is wrong.
pub fn error_text(index: &Index, exchange: &Exchange) -> String {
    let mut text = Vec::new();
    push_error(&mut text, index, exchange);
    String::from_utf8(text).unwrap_or_default()
}

/// Appends the text of the `error` column.
pub(crate) fn push_error(out: &mut Vec<u8>, index: &Index, exchange: &Exchange) {
    let from = out.len();
    for &code in index.errors(exchange) {
        push_separator(out, from);
        match ErrorCode(code).name() {
            Some(name) => out.extend_from_slice(name.as_bytes()),
            None => drop(write!(out, "{}", ErrorCode(code))),
        }
    }
    for text in trouble_words(exchange) {
        push_separator(out, from);
        out.extend_from_slice(text.as_bytes());
    }
}

/// What is wrong with an exchange apart from error codes.
pub(crate) fn trouble_words(exchange: &Exchange) -> impl Iterator<Item = &'static str> {
    let messages = [&exchange.request, &exchange.response].into_iter().flatten();
    let masked = messages.clone().any(|message| message.is_masked).then_some(word::MASKED);
    let mut incomplete = messages.filter(|message| message.lacks_bytes()).peekable();
    let loss = if incomplete.peek().is_none() {
        None
    } else if incomplete.all(|message| message.ended.is_some()) {
        Some(word::CONNECTION_ENDED)
    } else {
        Some(word::BYTES_MISSING)
    };
    let problem = (exchange.problems > 0).then(|| problem_term(exchange));
    let status = match exchange.status {
        Status::Answered | Status::NoResponseExpected => None,
        Status::Unanswered => Some(word::NO_RESPONSE),
        Status::ResponseNotCaptured => Some(word::RESPONSE_NOT_CAPTURED),
        Status::Late => Some(word::LATE),
        Status::Duplicate => Some(word::DUPLICATE),
        Status::Unexpected => Some(word::UNEXPECTED),
        Status::RequestNotCaptured => Some(word::REQUEST_NOT_CAPTURED),
    };
    [problem, masked, loss, status].into_iter().flatten()
}

impl ExchangeFields<'_> {
    /// Whether the `error` column says that a message is malformed.
    pub(crate) fn is_malformed(&self) -> bool {
        self.exchange.problems > 0 && problem_term(self.exchange) == word::MALFORMED
    }
}

/// The terms that the `error` column uses besides error names.
mod word {
    pub(super) const MALFORMED: &str = "malformed";
    pub(super) const UNKNOWN_API: &str = "unknown API";
    pub(super) const UNKNOWN_VERSION: &str = "unknown version";
    pub(super) const MASKED: &str = "masked";
    pub(super) const BYTES_MISSING: &str = "bytes missing";
    pub(super) const CONNECTION_ENDED: &str = "connection ended";
    pub(super) const NO_RESPONSE: &str = "no response";
    pub(super) const RESPONSE_NOT_CAPTURED: &str = "response not captured";
    pub(super) const LATE: &str = "late";
    pub(super) const DUPLICATE: &str = "duplicate";
    pub(super) const UNEXPECTED: &str = "unexpected";
    pub(super) const REQUEST_NOT_CAPTURED: &str = "request not captured";
}

/// Every term that the `error` column can contain besides error names.
pub const ERROR_WORDS: [&str; 12] = [
    word::MALFORMED,
    word::UNKNOWN_API,
    word::UNKNOWN_VERSION,
    word::MASKED,
    word::BYTES_MISSING,
    word::CONNECTION_ENDED,
    word::NO_RESPONSE,
    word::RESPONSE_NOT_CAPTURED,
    word::LATE,
    word::DUPLICATE,
    word::UNEXPECTED,
    word::REQUEST_NOT_CAPTURED,
];

/// The term for an exchange with decoding problems. An unknown API or version is not malformed.
fn problem_term(exchange: &Exchange) -> &'static str {
    let Some((key, version)) = exchange.api else {
        return word::MALFORMED;
    };
    let api = ApiKey(key);
    let plan = Catalogue::current().api_plan(api, Direction::Request, version);
    match (api.name(), plan) {
        (None, _) => word::UNKNOWN_API,
        (_, None) => word::UNKNOWN_VERSION,
        _ => word::MALFORMED,
    }
}

/// Appends a comma unless `out[from..]` is empty.
fn push_separator(out: &mut Vec<u8>, from: usize) {
    if out.len() > from {
        out.extend_from_slice(b", ");
    }
}
