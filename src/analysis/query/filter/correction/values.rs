//! Reads loosely written values: bare strings, numbers with units, times and error codes.

use crate::analysis::query::filter::literal::{text_literal, time_operand};
use crate::protocol::explain::ErrorCode;

/// The content of a string literal without escapes, or text that needs only quotes to be one.
pub(super) fn bare(value: &str) -> Option<&str> {
    let inside = |quote: char| value.strip_prefix(quote)?.strip_suffix(quote);
    match inside('"').or_else(|| inside('\'')) {
        Some(text) => (!text.contains(['"', '\'', '\\'])).then_some(text),
        None => {
            let is_syntax = |c: char| "\"'()[]<>=!?\\".contains(c);
            (!value.is_empty() && !value.contains(is_syntax)).then_some(value)
        }
    }
}

/// `value` as a string literal. Anything that is not a bare string is unchanged.
pub(super) fn quoted(value: &str) -> String {
    match bare(value) {
        Some(text) if value != "null" => text_literal(text),
        _ => value.to_owned(),
    }
}

/// The literal for a number with more digits than a double holds. An integer beyond the range of
/// CEL's `int` needs a suffix.
pub(super) fn long_number(value: &str) -> Option<String> {
    let text = bare(value).filter(|text| text.len() > f64::DIGITS as usize)?;
    text.parse::<f64>().ok()?;
    let suffix = if text.parse::<i64>().is_ok() || text.contains(['.', 'e', 'E']) {
        ""
    } else if text.parse::<u64>().is_ok() {
        "u"
    } else {
        ".0"
    };
    Some(format!("{text}{suffix}"))
}

/// A number with an optional unit, in the unit of the variable `name`.
pub(super) fn number(name: &str, value: &str) -> Option<f64> {
    let call = value.strip_prefix("duration(");
    let text = bare(call.and_then(|call| call.strip_suffix(')')).unwrap_or(value))?;
    let digits = text.trim_end_matches(char::is_alphabetic);
    let unit = text.get(digits.len()..)?.to_lowercase();
    let is_millis = name.ends_with("_ms") || name.ends_with("Ms");
    let (factor, divisor) = match (is_millis, unit.as_str()) {
        (_, "") | (true, "ms") | (false, "b") => (1.0, 1.0),
        (true, "us" | "µs") => (1.0, 1e3),
        (true, "s" | "sec") | (false, "k" | "kb") => (1e3, 1.0),
        (true, "m" | "min") => (6e4, 1.0),
        (false, "mb") => (1e6, 1.0),
        (false, "kib") => (1024.0, 1.0),
        (false, "mib") => (1_048_576.0, 1.0),
        _ => return None,
    };
    Some(digits.trim().parse::<f64>().ok()? * factor / divisor)
}

/// The condition that compares the timestamp `subject` with a date or a time of day, if `value` is
/// one.
pub(super) fn time_conditions(subject: &str, operator: &str, value: &str) -> Vec<String> {
    let operand = bare(value).and_then(time_operand);
    operand.iter().map(|operand| format!("{subject} {operator} {operand}")).collect()
}

/// The name of the error that `value` gives by code, or by name in any case.
pub(super) fn error_name(value: &str) -> Option<&'static str> {
    let text = bare(value)?;
    let mut errors = ErrorCode::all().filter(|code| *code != ErrorCode::NONE);
    let is_named =
        |code: &ErrorCode| code.name().is_some_and(|name| name.eq_ignore_ascii_case(text));
    errors.find(|code| is_named(code) || text.parse() == Ok(code.0))?.name()
}
