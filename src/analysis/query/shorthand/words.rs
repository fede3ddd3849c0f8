//! Splits a filter that consists of several bare names, such as `Produce orders` or `Produce && orders`.

use super::{Rows, has_syntax};

/// The words of CEL, and the operators that people bring from other filter languages.
const KEYWORDS: [&str; 7] = ["in", "true", "false", "null", "and", "or", "not"];

/// The words of `text`; `None` if it has only one, or if any is a variable or an operator.
pub(super) fn split(text: &str, rows: Rows) -> Option<Vec<&str>> {
    let operands = text.split("&&");
    if operands.clone().any(|operand| operand.trim().is_empty()) {
        return None;
    }
    let words = Vec::from_iter(operands.flat_map(str::split_whitespace));
    (words.len() > 1 && words.iter().all(|word| may_be_name(word, rows))).then_some(words)
}

/// A filter that requires all `conditions`.
pub(super) fn all_of(conditions: Vec<String>) -> String {
    let operands = conditions.into_iter().map(|condition| {
        if condition.contains(" || ") { format!("({condition})") } else { condition }
    });
    Vec::from_iter(operands).join(" && ")
}

fn may_be_name(word: &str, rows: Rows) -> bool {
    let is_keyword = KEYWORDS.iter().any(|keyword| keyword.eq_ignore_ascii_case(word));
    let is_operator = is_keyword || !word.contains(char::is_alphanumeric);
    !is_operator && !has_syntax(word.trim_matches(['[', ']'])) && !rows.is_variable(word)
}
