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

/// An error or warning about a filter, column list or sort order. `Display` gives the message and
/// [`QueryError::pointer`] the position.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueryError {
    /// The complete filter, column list or sort order that the user gave.
    text: String,
    /// The offending span, in characters.
    at: Range<usize>,
    message: Message,
    /// The whole input as it was probably meant.
    correction: Option<String>,
}

impl QueryError {
    /// An error at the character range `at` of `text`.
    pub(super) fn new(text: &str, at: Range<usize>, message: impl Into<Message>) -> QueryError {
        QueryError { text: text.to_owned(), at, message: message.into(), correction: None }
    }

    /// The error for a bare `word` that only occurs within `names`.
    pub(super) fn unknown_name(
        word: &str,
        names: &[String],
        correction: Option<String>,
    ) -> QueryError {
        let fault = match names {
            [] => format!(
                "no topic, group, transactional id or client id matches {}",
                escape_user_input(word)
            ),
            _ => format!("the capture has no name {}", escape_user_input(word)),
        };
        let message = Message { fault, hint: Hint::Spellings(names.to_vec()) };
        QueryError { correction, ..QueryError::new(word, 0..word.chars().count(), message) }
    }

    /// The same error in an input that has other text `before` and `after` this one's.
    pub(super) fn between(self, before: &str, after: &str) -> QueryError {
        let (n_before, whole) = (before.chars().count(), |part| format!("{before}{part}{after}"));
        QueryError {
            at: self.at.start + n_before..self.at.end + n_before,
            text: whole(self.text),
            correction: self.correction.map(whole),
            message: self.message,
        }
    }

    /// Offers `correction`, and drops a hint that it replaces or contradicts.
    pub(super) fn with_correction(mut self, correction: String) -> QueryError {
        let agrees = self.suggested_name().is_some_and(|name| correction.contains(name));
        if !agrees {
            self.message.hint = Hint::default();
        }
        self.correction = Some(correction);
        self
    }

    /// Ends the message with `advice`, in place of any other hint.
    pub(super) fn with_advice(mut self, advice: &'static str) -> QueryError {
        self.message.hint = Hint::Advice(advice);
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
        match &self.message.hint {
            Hint::Spellings(names) => names.first().map(String::as_str),
            Hint::Advice(_) => None,
        }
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
        f.write_str(&abridged(format!("{}{}", self.message.fault, self.message.hint)))
    }
}

impl std::error::Error for QueryError {}

/// What is wrong with a query, and how to put it right.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Message {
    pub(super) fault: String,
    pub(super) hint: Hint,
}

impl<T: Into<String>> From<T> for Message {
    fn from(fault: T) -> Message {
        Message { fault: fault.into(), hint: Hint::default() }
    }
}

/// The end of a message, which a corrected filter can replace.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Hint {
    /// Names that may have been meant, likeliest first. There may be none.
    Spellings(Vec<String>),
    Advice(&'static str),
}

impl Default for Hint {
    fn default() -> Hint {
        Hint::Spellings(Vec::new())
    }
}

impl Hint {
    pub(super) fn is_empty(&self) -> bool {
        *self == Hint::default()
    }
}

impl fmt::Display for Hint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let names = match self {
            Hint::Advice(advice) => return write!(f, "; {advice}"),
            Hint::Spellings(names) => names,
        };
        match names.split_at(names.len().min(MAX_SUGGESTIONS)) {
            ([], _) => Ok(()),
            (all, []) => write!(f, "; did you mean {}?", all.join(" or ")),
            (first, more) => {
                write!(f, "; did you mean {} and {} more?", first.join(", "), more.len())
            }
        }
    }
}

/// The most spelling suggestions that an error lists. Any others are only counted.
const MAX_SUGGESTIONS: usize = 3;

/// Suggests names that are similar to `name` or start with it.
pub(super) fn suggestion<'a>(name: &str, names: impl Iterator<Item = &'a str>) -> Hint {
    // A very long name resembles no known name, and its edit distances are slow to compute.
    if name.len() > MAX_FULL_INPUT_CHARS {
        return Hint::default();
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
    Hint::Spellings(candidates.into_iter().map(str::to_owned).collect())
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
        let suggestion = |name, names: &[&str]| suggestion(name, names.iter().copied()).to_string();
        let names = &["Topics", "TopicStates", "TopicData", "Acks"];
        assert_eq!(suggestion("topics", names), "; did you mean Topics?");
        let both = "; did you mean TopicData or TopicStates?";
        assert_eq!(suggestion("Topic", &["TopicStates", "TopicData"]), both);
        let many = ["TopicErrors", "TopicStates", "TopicData", "TopicIds", "TopicId", "Topics"];
        for (word, expected) in [
            ("TopicI", "; did you mean TopicId or TopicIds?"),
            ("Topic", "; did you mean Topics, TopicId, TopicIds and 3 more?"),
            ("TOPICID", "; did you mean TopicId?"),
        ] {
            assert_eq!(suggestion(word, &[&many[..], &["Topics"]].concat()), expected);
        }
        assert_eq!(suggestion("Akcs", names), "; did you mean Acks?");
        assert_eq!(suggestion("Partition", names), "");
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
