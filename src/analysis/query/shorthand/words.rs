//! Splits a filter that consists of several bare names, such as `Produce orders` or `Produce || Fetch`.

use super::{Rows, has_syntax, protocol_names};

/// The words of CEL, and the operators that people bring from other filter languages.
const KEYWORDS: [&str; 7] = ["in", "true", "false", "null", "and", "or", "not"];

/// The words of `text`; `None` if it has only one, if any is a variable or an operator, or if together
/// they are one name, as `Offset Fetch` is.
pub(super) fn split(text: &str, rows: Rows) -> Option<Vec<&str>> {
    let operands = text.split("||").flat_map(|alternative| alternative.split("&&"));
    if operands.clone().any(|operand| operand.trim().is_empty()) {
        return None;
    }
    let words = Vec::from_iter(operands.flat_map(str::split_whitespace));
    let is_one_name = !text.contains("||")
        && [words.concat(), words.join("_")].iter().any(|it| protocol_names(it).count() > 0);
    (words.len() > 1 && !is_one_name && words.iter().all(|word| may_be_name(word, rows)))
        .then_some(words)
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
    let has_operator = is_keyword || word.starts_with('-') || word.contains(',');
    // A number may be a key, but after an API it is meant as a version.
    let is_number = rows == Rows::Exchanges && word.parse::<i64>().is_ok();
    word.contains(char::is_alphanumeric)
        && !has_operator
        && !is_number
        && !has_syntax(word.trim_matches(['[', ']']))
        && !rows.is_variable(word)
}
