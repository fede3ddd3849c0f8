//! The `info` field: what an exchange asked and what was answered, in one line.
//!
//! Invariant: a line states only what the tree shows unmasked, and does not depend on the order of
//! topics or partitions in either message. An error comes first, because the end of a cell may be cut.

mod apis;
mod digest;
mod errors;
mod phrases;
mod reader;

use crate::analysis::model::{
    ExchangeFields, has_only_error_codes, ignored_trailing_bytes, trouble_words,
};
use crate::protocol::event::n_trailing_bytes;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::Kind;
use apis::{Entry, FETCHED};
use digest::Digest;
use errors::Errors;
use phrases::{Detail, Sides, joined};
use reader::Messages;

/// The name of the column and of the filter variable.
pub(crate) const INFO: &str = "info";

/// The most characters of the field.
const MAX_CHARS: usize = 200;

/// The characters that are kept at each end of a name in a line that would otherwise be too long.
const NAME_END_CHARS: usize = 24;

/// The text of the field. It is not escaped.
pub(super) fn info(row: ExchangeFields<'_>) -> String {
    Info::of(row).text()
}

/// What has been read of an exchange for its line.
pub(crate) struct Info<'a> {
    messages: Messages<'a>,
    /// The API of the request in an envelope.
    forwarded: Option<ApiKey>,
    entry: Entry,
    request: Digest,
    response: Digest,
    errors: Errors,
    ignored_bytes: Option<usize>,
}

impl<'a> Info<'a> {
    pub(crate) fn of(row: ExchangeFields<'a>) -> Info<'a> {
        let messages = Messages { row };
        let api = row.exchange.api_key();
        let forwarded = (api == ApiKey::ENVELOPE).then(|| messages.forwarded_api()).flatten();
        let entry = apis::entry(forwarded.unwrap_or(api));
        let request = match entry.request {
            Some(paths) => messages.read(Direction::Request, paths),
            None => messages.subjects(Direction::Request),
        };
        let response = match entry.response {
            [] => Digest::default(),
            // Most fetches are empty, which the index knows without decoding them.
            FETCHED if row.exchange.records == 0 && has_only_error_codes(row.exchange) => {
                Digest { is_whole: row.exchange.response.is_some(), ..Digest::default() }
            }
            paths => messages.read(Direction::Response, paths),
        };
        let (errors, ignored_bytes) = (Errors::of(messages), ignored_trailing_bytes(row));
        Info { messages, forwarded, entry, request, response, errors, ignored_bytes }
    }

    /// The line with all details and whole names, as far as [`MAX_CHARS`] allows.
    pub(crate) fn text(&self) -> String {
        let fits = |text: &String| text.len() <= MAX_CHARS || text.chars().count() <= MAX_CHARS;
        let mut lines = [Detail::Full, Detail::Brief].into_iter().map(|detail| self.line(detail));
        lines.find(fits).unwrap_or_else(|| {
            let full = self.line(Detail::Full);
            let text = joined(" ", full.split(' ').map(without_middle));
            if fits(&text) {
                text
            } else {
                text.chars().take(MAX_CHARS - 1).chain(['…']).collect()
            }
        })
    }

    /// The line for ever narrower cells, after [`Self::text`].
    pub(crate) fn short_forms(&self) -> [String; 2] {
        [Detail::Brief, Detail::Gist].map(|detail| self.line(detail))
    }

    fn line(&self, detail: Detail) -> String {
        let Info { messages, entry, request, response, errors, .. } = self;
        let exchange = messages.row.exchange;
        let has_failed = !errors.is_empty();
        let sides = Sides { messages: *messages, request, response, has_failed, detail };
        let asked = match request.is_whole {
            _ if exchange.kind != Kind::Api => "SASL token".to_owned(),
            true => (entry.ask)(sides),
            false => sides.first_subject(),
        };
        let asked =
            joined(" ", [self.forwarded.map(|it| it.to_string()).unwrap_or_default(), asked]);
        let has_answer = response.is_whole && (!has_failed || entry.answers_despite_errors);
        let answer = if has_answer { (entry.answer)(sides) } else { String::new() };
        let exchanged = match detail {
            _ if answer.is_empty() => asked,
            Detail::Gist => joined(" ← ", [answer, asked]),
            Detail::Full | Detail::Brief => joined(" ", [asked, "→".to_owned(), answer]),
        };
        let mut clauses = errors.clauses(sides, exchanged);
        match self.ignored_bytes {
            Some(n) => clauses.push(sides.optional(n_trailing_bytes(n))),
            // What else went wrong follows the codes that have clauses of their own.
            None => {
                let at = usize::from(has_failed).max(clauses.len().saturating_sub(1));
                clauses.splice(at..at, trouble_words(exchange).map(str::to_owned));
            }
        }
        joined("; ", clauses)
    }
}

/// A word without its middle if it is long, because names differ at either end.
fn without_middle(word: &str) -> String {
    match word.chars().count().checked_sub(2 * NAME_END_CHARS) {
        Some(n_dropped @ 2..) => {
            let end = word.chars().skip(NAME_END_CHARS + n_dropped);
            word.chars().take(NAME_END_CHARS).chain(['…']).chain(end).collect()
        }
        _ => word.to_owned(),
    }
}
