//! Finds the filter that an invalid one was probably meant to be.
//!
//! The text is split at its logical operators, and each invalid condition is replaced by the first
//! of its candidates that compiles. Invariant: a correction is a whole filter that compiles. It is
//! only offered, never run.

mod candidates;
mod lexical;
mod names;
mod values;
mod wireshark;

use std::cell::Cell;

pub(super) use self::names::Names;
use self::{
    candidates::candidates,
    lexical::{normalised, top_level},
};
use super::literal::text_literal;
use crate::analysis::query::error::QueryError;

/// The longest filter for which corrections are offered. Longer filters are not typed by hand.
const MAX_BYTES: usize = 400;

/// The most candidate corrections compiled for one filter, which bounds the delay of its error.
const MAX_ATTEMPTS: usize = 48;

/// The most misspellings that are corrected in one condition.
const MAX_RESPELLINGS: usize = 4;

/// What other languages call `size()`.
const SIZE_WORDS: [&str; 4] = ["size", "len", "length", "count"];

/// Adds the correction of `text` to its `error`, if there is one.
pub(super) fn with_correction(
    error: QueryError,
    text: &str,
    names: &Names,
    compile: &dyn Fn(&str) -> Result<(), QueryError>,
) -> QueryError {
    if text.len() > MAX_BYTES {
        return error;
    }
    let text = normalised(text);
    if let Some(advice) = wireshark::search_advice(&text) {
        return error.with_advice(advice);
    }
    let corrector = Corrector { names, compile, n_attempts: Cell::new(0) };
    match corrector.expression(&text) {
        Some(filter) if compile(&filter).is_ok() => error.with_correction(filter),
        _ => error,
    }
}

struct Corrector<'a> {
    names: &'a Names,
    compile: &'a dyn Fn(&str) -> Result<(), QueryError>,
    n_attempts: Cell<usize>,
}

impl Corrector<'_> {
    /// Corrects terms joined by `&&` and `||`.
    fn expression(&self, text: &str) -> Option<String> {
        for operator in ["||", "&&"] {
            let Some(at) = top_level(text).find(operator) else {
                continue;
            };
            let side = |text: &str| {
                let side = self.expression(text)?;
                Some(if operator == "&&" && top_level(&side).contains("||") {
                    format!("({side})")
                } else {
                    side
                })
            };
            let left = text.get(..at)?;
            let right = text.get(at + operator.len()..)?;
            return Some(format!("{} {operator} {}", side(left)?, side(right)?));
        }
        self.term(text.trim())
    }

    fn term(&self, text: &str) -> Option<String> {
        if let Some(negated) = text.strip_prefix('!') {
            let inner = self.term(negated.trim())?;
            return Some(if top_level(&inner).contains([' ', '=', '<', '>']) {
                format!("!({inner})")
            } else {
                format!("!{inner}")
            });
        }
        if top_level(text).replace('_', "") == "()"
            && let Some(inner) = text.strip_prefix('(').and_then(|rest| rest.strip_suffix(')'))
        {
            return Some(format!("({})", self.expression(inner)?));
        }
        if self.attempt(text)?.is_ok() {
            return Some(text.to_owned());
        }
        let mut all = candidates(text, self.names)?;
        all.push(text.to_owned());
        all.into_iter().find_map(|candidate| self.respelled(candidate))
    }

    /// Compiles a candidate correction, unless [`MAX_ATTEMPTS`] have been compiled already.
    fn attempt(&self, text: &str) -> Option<Result<(), QueryError>> {
        let n_attempts = self.n_attempts.replace(self.n_attempts.get() + 1);
        (n_attempts < MAX_ATTEMPTS).then(|| (self.compile)(text))
    }

    /// Quotes bare strings and replaces misspelt names until `text` compiles.
    fn respelled(&self, mut text: String) -> Option<String> {
        for _ in 0..=MAX_RESPELLINGS {
            let Err(error) = self.attempt(&text)? else {
                return Some(text);
            };
            let [before, word, after] = error.split_input();
            let is_word = word.starts_with(char::is_alphabetic);
            let replacement = match error.suggested_name() {
                _ if is_word && is_string_position(&before, &after) => text_literal(&word),
                _ if SIZE_WORDS.contains(&word.as_str()) && after.starts_with('(') => {
                    "size".to_owned()
                }
                _ if SIZE_WORDS.contains(&word.as_str()) && before.ends_with('.') => {
                    "size()".to_owned()
                }
                // Never suggest `dyn`, which is close to any short name and accepts any argument.
                Some("dyn") => return None,
                Some(name) if is_word => name.to_owned(),
                Some(name) => text_literal(name),
                None => return None,
            };
            text = format!("{before}{replacement}{after}");
        }
        None
    }
}

/// Whether a word between `before` and `after` stands where a string literal usually does.
fn is_string_position(before: &str, after: &str) -> bool {
    const OPENERS: [&str; 6] = ["==", "!=", "contains(", "sWith(", "matches(", "["];
    let before = before.trim_end();
    let after = after.trim_start();
    let is_argument = OPENERS.iter().any(|opener| before.ends_with(opener));
    let is_element = before.ends_with(',') && after.starts_with([',', ']']);
    (is_argument || is_element) && !after.starts_with(['.', '(', '['])
}
