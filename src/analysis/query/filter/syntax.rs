//! Runs the CEL parser, and turns its errors into readable messages with a position.

use std::ops::Range;

use cel::{Env, IdedExpr, ParseErrors, common::ast::SourceInfo};

use super::limits::MAX_DEPTH;
use crate::analysis::query::error::{QueryError, operator};

pub(super) fn parse(env: &Env, text: &str) -> Result<(IdedExpr, SourceInfo), QueryError> {
    let parser = env.parser().max_recursion_depth(MAX_DEPTH as u16);
    parser.parse_with_source_info(text).map_err(|errors| syntax_error(text, &errors))
}

/// Describes the first of the parser's `errors`.
fn syntax_error(text: &str, errors: &ParseErrors) -> QueryError {
    let first = errors.errors.first();
    let column = first.map_or(1, |error| error.pos.1);
    let line = first.map_or(1, |error| error.pos.0);
    let at = position(text, line, column);
    let parser_message = first.map_or("", |error| error.msg.as_str());
    if parser_message.contains("Recursion limit of ") {
        let limit = format!("the limit is {MAX_DEPTH} levels of chained or nested operations");
        return QueryError::new(text, 0..1, format!("the expression is too deep: {limit}"));
    }
    match word_operator(text, at) {
        Some((span, word, operator)) => {
            QueryError::new(text, span, format!("found {word}, expected {operator}"))
        }
        None => QueryError::new(text, at..at + 1, syntax_message(text, at, parser_message)),
    }
}

/// Converts a 1-based line and column to a character index.
fn position(text: &str, line: isize, column: isize) -> usize {
    let line = usize::try_from(line - 1).unwrap_or(0);
    let before = text.split_inclusive('\n').take(line);
    let before: usize = before.map(|line| line.chars().count()).sum();
    before + usize::try_from(column - 1).unwrap_or(0)
}

/// Detects `and`, `or` or `not` at or just before `at`. Returns its span, the word and the CEL
/// operator.
fn word_operator(text: &str, at: usize) -> Option<(Range<usize>, String, &'static str)> {
    let chars: Vec<char> = text.chars().collect();
    let is_word = |idx: usize| chars.get(idx).is_some_and(|c| c.is_alphanumeric() || *c == '_');
    let spelled = |start: usize| {
        let end = (start..).find(|&idx| !is_word(idx))?;
        let word: String = chars.get(start..end)?.iter().collect();
        let operator = operator(&word)?;
        Some((start..end, word, operator))
    };
    let before = chars.get(..at.min(chars.len()))?;
    let end = before.iter().rposition(|c| !c.is_whitespace()).map_or(0, |idx| idx + 1);
    let start = (0..end).rev().find(|&idx| !is_word(idx)).map_or(0, |idx| idx + 1);
    let here = (at..chars.len()).find(|&idx| !chars.get(idx).is_some_and(|c| c.is_whitespace()));
    here.and_then(spelled).or_else(|| spelled(start))
}

/// Translates a parser message into a readable one.
fn syntax_message(text: &str, at: usize, parser_message: &str) -> String {
    let rest: String = text.chars().skip(at).collect();
    let found = match rest.trim_start().chars().next() {
        None => "the end".to_owned(),
        Some(c) if c.is_alphabetic() => {
            let word = rest.trim_start().chars();
            word.take_while(|c| c.is_alphanumeric() || *c == '_').collect()
        }
        Some(c) => c.to_string(),
    };
    let parser_message = parser_message.trim_prefix("Syntax error: ");
    if found == "=" && !rest.trim_start().starts_with("==") {
        return "found =, expected ==".to_owned();
    }
    if matches!(found.as_str(), "\"" | "'") && parser_message.starts_with("token recognition") {
        return format!("unterminated string: missing closing {found}");
    }
    if found == "|" || found == "&" {
        return format!("found {found}, expected {found}{found}");
    }
    if let Some(token) = parser_message.strip_prefix("missing ") {
        let token = token.split(" at ").next().unwrap_or(token);
        return format!("found {found}, expected {}", token.trim_matches('\''));
    }
    if parser_message.starts_with("mismatched") || parser_message.starts_with("no viable") {
        return format!("found {found}, expected a value, as in api == \"Fetch\"");
    }
    if parser_message.starts_with("extraneous") {
        return format!("found {found}, expected an operator such as && or ==, or the end");
    }
    if parser_message.starts_with("token recognition") {
        return format!("unexpected character {found}");
    }
    parser_message.to_owned()
}
