//! The `info` field: what an exchange asked and what was answered, in one line.
//!
//! Invariant: a line states only what the tree shows unmasked, and does not depend on the order of
//! topics or partitions in either message. An error comes first, because the end of a cell may be cut.

mod aborted;
mod apis;
mod digest;
mod errors;
mod length;
mod phrases;
mod reader;

use crate::analysis::model::{ExchangeFields, trouble_words};
use crate::analysis::trouble::ignored_trailing_bytes;
use crate::protocol::event::{MILLISECOND, Text, duration, n_trailing_bytes};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::Kind;
use apis::{Entry, read_empty_fetch};
use digest::Digest;
use errors::Errors;
use phrases::{Detail, Sides};
use reader::Messages;

/// The name of the column and of the filter variable.
pub(crate) const INFO: &str = "info";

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
            _ if api == ApiKey::FETCH && row.exchange.records == 0 => read_empty_fetch(messages),
            paths => messages.read(Direction::Response, paths),
        };
        let (errors, ignored_bytes) =
            (Errors::of(messages), ignored_trailing_bytes(row.session, row.index, row.exchange));
        Info { messages, forwarded, entry, request, response, errors, ignored_bytes }
    }

    /// The line with all details and whole names, as far as the length of the field allows.
    pub(crate) fn text(&self) -> String {
        let details = [Detail::Full, Detail::Brief, Detail::Terse];
        length::bounded(details.into_iter().map(|detail| self.line(detail, false)))
    }

    /// The line for ever narrower cells.
    pub(crate) fn forms(&self) -> Vec<Text> {
        let mut forms = vec![
            self.line(Detail::Full, false),
            self.line(Detail::Brief, false),
            self.line(Detail::Terse, false),
            self.line(Detail::Terse, true),
            self.line(Detail::Gist, false),
        ];
        forms.dedup();
        forms.retain(|form| !form.is_empty());
        forms
    }

    fn line(&self, detail: Detail, abbreviates: bool) -> Text {
        let Info { messages, entry, request, response, errors, .. } = self;
        let exchange = messages.row.exchange;
        let has_failed = !errors.is_empty();
        let sides =
            Sides { messages: *messages, request, response, has_failed, detail, abbreviates };
        let asked = match request.is_whole {
            _ if exchange.kind != Kind::Api => "SASL token".into(),
            true => (entry.ask)(sides),
            false => sides.first_subject(),
        };
        let forwarded = self.forwarded.map(|it| it.to_string()).unwrap_or_default();
        let asked = Text::joined(" ", [forwarded.into(), asked]);
        let has_answer = response.is_whole && (!has_failed || entry.answers_despite_errors);
        let answer = if has_answer { (entry.answer)(sides) } else { Text::default() };
        let mut clauses = errors.clauses(sides, entry.items, Text::joined(" → ", [asked, answer]));
        match self.ignored_bytes {
            Some(n) => clauses.push(sides.optional(n_trailing_bytes(n))),
            // What else went wrong follows the codes that have clauses of their own.
            None => {
                let at = usize::from(has_failed).max(clauses.len().saturating_sub(1));
                clauses.splice(at..at, trouble_words(exchange).map(Text::from));
            }
        }
        if let Some(ms @ 1..) = messages.row.index.throttle_ms(exchange) {
            clauses.push(format!("throttled {}", duration(i64::from(ms) * MILLISECOND)).into());
        }
        Text::joined("; ", clauses)
    }
}
