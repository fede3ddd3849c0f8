//! The `info` field: what an exchange asked and what was answered, in one line.
//!
//! It states only what the two messages contain. An error comes first, because the end of a cell may
//! be cut.

mod apis;
mod digest;
mod phrases;

use crate::analysis::model::{ExchangeFields, trouble_words};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::Direction;
use crate::source::session::Kind;
use apis::Sides;
use digest::Digest;
use phrases::{joined, shortened, subjects};

/// The most characters of the field.
const MAX_CHARS: usize = 200;

/// The most characters of a name in a line that would otherwise be too long.
const MAX_NAME_CHARS: usize = 48;

/// The text of the field. It is not escaped.
pub(crate) fn info(row: ExchangeFields<'_>) -> String {
    match line(row, MAX_CHARS) {
        text if text.chars().count() <= MAX_CHARS => text,
        _ => shortened(line(row, MAX_NAME_CHARS), MAX_CHARS),
    }
}

fn line(row: ExchangeFields<'_>, max_name_chars: usize) -> String {
    let exchange = row.exchange;
    let digest = |direction| Digest::of(row, direction, max_name_chars);
    let [request, response] = [Direction::Request, Direction::Response].map(digest);
    let sides = Sides { request: &request, response: &response, n_records: exchange.records };
    let (ask, answer) = apis::wording(exchange.api_key());
    let asked = match request.is_whole {
        _ if exchange.kind != Kind::Api => "SASL token".to_owned(),
        true => ask(sides),
        false => request.first_subject(),
    };
    let mut clauses = Vec::from_iter(trouble_words(exchange).map(str::to_owned));
    let codes = row.index.errors(exchange);
    if codes.is_empty() {
        let answered = if response.is_whole { answer(sides) } else { String::new() };
        let arrow = if answered.is_empty() { "" } else { "→" };
        clauses.push(joined(" ", [asked, arrow.to_owned(), answered]));
    } else {
        clauses.splice(..0, errors(codes, &request, &response, asked));
    }
    match joined("; ", clauses) {
        text if text.is_empty() => "no error".to_owned(),
        text => text,
    }
}

/// A clause for each of the error `codes` with what it concerns, and then what was `asked`.
fn errors(codes: &[i16], request: &Digest, response: &Digest, mut asked: String) -> Vec<String> {
    let mut clauses = Vec::new();
    for &code in codes {
        let failure = response.failures.iter().find(|failure| failure.code == code);
        let subject = match failure.filter(|failure| !failure.subject.is_empty()) {
            Some(failure) if failure.count > 1 => {
                format!("{} and {} more", failure.subject, failure.count - 1)
            }
            Some(failure) => failure.subject.clone(),
            None => std::mem::take(&mut asked),
        };
        // Omit what was asked if the error already names the request's only subject.
        let is_said = subject == asked || request.topics.len() == 1 && subject == subjects(request);
        if is_said && asked.starts_with(&subject) {
            asked.clear();
        }
        clauses.push(joined(": ", [ErrorCode(code).to_string(), subject]));
    }
    clauses.push(asked);
    clauses
}
