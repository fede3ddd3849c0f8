//! Errors in filters, column lists and sort orders, with their position and spelling suggestions.

use std::{fmt, ops::Range};

use crate::analysis::model::escape_user_input;
use crate::protocol::schema::nearest;

/// An error quotes the whole filter if the filter has at most this many characters.
const MAX_FULL_INPUT_CHARS: usize = 200;

/// The number of characters of a long filter that are shown before, within and after an error.
const CONTEXT_CHARS: usize = 24;

/// The maximum length of an error message. Only one that quotes a huge name or literal is longer.
const MAX_MESSAGE_CHARS: usize = 1000;

/// The words that introduce spelling suggestions in an error message.
const DID_YOU_MEAN: &str = "; did you mean ";

/// The hint for an unknown name that resembles no other.
pub(super) const EXPECTED_NAME: &str = "; expected a column name or a quoted string";

/// An error or warning about a filter, column list or sort order. `Display` gives the message and
/// [`QueryError::pointer`] the position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueryError {
    /// The complete filter, column list or sort order that the user gave.
    text: String,
    /// The offending span, in characters.
    at: Range<usize>,
    message: String,
    /// The whole input as it was probably meant.
    correction: Option<String>,
}

impl QueryError {
    /// An error at the character range `at` of `text`.
    pub(super) fn new(text: &str, at: Range<usize>, message: impl Into<String>) -> QueryError {
        QueryError {
            text: text.to_owned(),
            at,
            message: abridged(message.into()),
            correction: None,
        }
    }

    /// The error for a bare `word` that only occurs within `names`.
    pub(super) fn unknown_name(
        word: &str,
        names: &[String],
        correction: Option<String>,
    ) -> QueryError {
        let hint = did_you_mean(&Vec::from_iter(names.iter().map(String::as_str)));
        let message = match names {
            [] => format!(
                "no topic, group, transactional id or client id matches {}",
                escape_user_input(word)
            ),
            _ => format!("the capture has no name {}{hint}", escape_user_input(word)),
        };
        QueryError { correction, ..QueryError::new(word, 0..word.chars().count(), message) }
    }

    /// Offers `correction`, and drops the hints that it replaces or contradicts.
    pub(super) fn with_correction(mut self, correction: String) -> QueryError {
        let agrees = self.suggested_name().is_some_and(|name| correction.contains(name));
        let hints = [EXPECTED_NAME, "; to test"].into_iter();
        let hints = hints.chain((!agrees).then_some(DID_YOU_MEAN));
        let end = hints.filter_map(|hint| self.message.find(hint)).min();
        self.message.truncate(end.unwrap_or(self.message.len()));
        self.correction = Some(correction);
        self
    }

    /// Replaces the rejected filter at the end of `line` with the corrected filter, if one was
    /// found.
    pub(crate) fn corrected(&self, line: &str) -> Option<String> {
        let before = line.trim_end().strip_suffix(self.text.trim())?;
        Some(format!("{before}{}", self.correction.as_ref()?))
    }

    /// The first name that the message offers in place of the offending span.
    pub(super) fn suggested_name(&self) -> Option<&str> {
        let (_, names) = self.message.rsplit_once(DID_YOU_MEAN)?;
        names.split([' ', ',', '?']).next()
    }

    /// The input before, within and after the offending span.
    pub(super) fn split_input(&self) -> [String; 3] {
        let mut chars = self.text.chars();
        [self.at.start, self.at.len(), usize::MAX].map(|n| chars.by_ref().take(n).collect())
    }

    /// The input, escaped for a terminal, with carets under the offending span. A third line has
    /// the corrected filter, if one was found.
    pub fn pointer(&self) -> String {
        let part = |range: Range<usize>| {
            let chars = self.text.chars().skip(range.start).take(range.len());
            // Multi-line input is shown on one line.
            let text: String = chars.map(|c| if c.is_whitespace() { ' ' } else { c }).collect();
            escape_user_input(&text)
        };
        let end = self.at.end.max(self.at.start + 1);
        let start = self.at.start;
        let len = self.text.chars().count();
        let context = if len > MAX_FULL_INPUT_CHARS { CONTEXT_CHARS } else { MAX_FULL_INPUT_CHARS };
        let end = end.min(start + context);
        let from = start.saturating_sub(context);
        let to = end + context;
        let ellipsis = |is_truncated| if is_truncated { "…" } else { "" };
        let before = ellipsis(from > 0).to_owned() + &part(from..start);
        let marked = part(start..end);
        let width = |text: &str| unicode_width::UnicodeWidthStr::width(text);
        let correction = self.correction.as_deref().map(|filter| {
            let filter = escape_user_input(&filter.replace(['\n', '\r', '\t'], " "));
            format!("\n  try: {filter}")
        });
        let correction = correction.unwrap_or_default();
        format!(
            "  {before}{marked}{}\n  {}{}{correction}",
            part(end..to) + ellipsis(to < len),
            " ".repeat(width(&before)),
            "^".repeat(width(&marked).max(1))
        )
    }
}

/// Drops the middle of an overlong message.
fn abridged(message: String) -> String {
    let len = message.chars().count();
    if len <= MAX_MESSAGE_CHARS {
        return message;
    }
    let kept = MAX_FULL_INPUT_CHARS / 2;
    let tail: String = message.chars().skip(len - kept).collect();
    format!("{message:.kept$}…{tail}")
}

impl fmt::Display for QueryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for QueryError {}

/// The most spelling suggestions that an error lists. Any others are only counted.
const MAX_SUGGESTIONS: usize = 3;

/// Suggests names that are similar to `name` or start with it, e.g. `; did you mean A or B?` or `;
/// did you mean A, B, C and 4 more?`. Returns an empty string if there are none.
pub(super) fn suggestion<'a>(name: &str, names: impl Iterator<Item = &'a str>) -> String {
    // A very long name resembles no known name, and its edit distances are slow to compute.
    if name.len() > MAX_FULL_INPUT_CHARS {
        return String::new();
    }
    // One or two letters are within edit distance of almost anything.
    let is_short = name.chars().count() < 3;
    let names: Vec<&str> = names.filter(|known| !is_short || known.starts_with(name)).collect();
    // A prefix match takes precedence over a similar spelling.
    let begins = |known: &&str| !is_short && known.starts_with(name);
    let mut candidates: Vec<&str> = names.iter().copied().filter(begins).collect();
    candidates.sort_by_key(|known| (known.len(), *known));
    candidates.dedup();
    let same = |known: &&&str| known.eq_ignore_ascii_case(name);
    if let Some(same) = names.iter().find(same) {
        candidates = vec![same];
    }
    if candidates.is_empty() {
        candidates.extend(nearest(name, names.iter().copied()));
    }
    did_you_mean(&candidates)
}

fn did_you_mean(candidates: &[&str]) -> String {
    match candidates.split_at_checked(MAX_SUGGESTIONS) {
        _ if candidates.is_empty() => String::new(),
        Some((first, more)) if !more.is_empty() => {
            let first = first.join(", ");
            let more = more.len();
            format!("{DID_YOU_MEAN}{first} and {more} more?")
        }
        _ => format!("{DID_YOU_MEAN}{}?", candidates.join(" or ")),
    }
}

/// The CEL operator for `and`, `or` or `not`.
pub(super) fn operator(word: &str) -> Option<&'static str> {
    match word.to_ascii_lowercase().as_str() {
        "and" => Some("&&"),
        "or" => Some("||"),
        "not" => Some("!"),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn suggests_completions_and_similar_spellings() {
        let names = || ["Topics", "TopicStates", "TopicData", "Acks"].into_iter();
        assert_eq!(suggestion("topics", names()), "; did you mean Topics?");
        let both = "; did you mean TopicData or TopicStates?";
        assert_eq!(suggestion("Topic", ["TopicStates", "TopicData"].into_iter()), both);
        let many = ["TopicErrors", "TopicStates", "TopicData", "TopicIds", "TopicId", "Topics"];
        for (word, expected) in [
            ("TopicI", "; did you mean TopicId or TopicIds?"),
            ("Topic", "; did you mean Topics, TopicId, TopicIds and 3 more?"),
            ("TOPICID", "; did you mean TopicId?"),
        ] {
            assert_eq!(suggestion(word, many.into_iter().chain(["Topics"])), expected);
        }
        assert_eq!(suggestion("Akcs", names()), "; did you mean Acks?");
        assert_eq!(suggestion("Partition", names()), "");
    }

    #[test]
    fn carets_mark_the_span() {
        let pointer = |text, at| QueryError::new(text, at, "").pointer();
        assert_eq!(pointer("api == 1", 4..6), "  api == 1\n      ^^");
        assert_eq!(pointer("日本 x", 3..4), "  日本 x\n       ^");
        assert_eq!(pointer("a\n b", 3..9), "  a  b\n     ^");
        assert_eq!(pointer("a &&", 4..5), "  a &&\n      ^");
        assert_eq!(pointer("\u{1b}[2Ja", 4..5), "  \\u{1b}[2Ja\n           ^");
    }
}
