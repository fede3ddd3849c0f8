//! Expands a bare word into one filter condition for each kind of name that it is in the capture.
//! A valid filter, such as `routine`, keeps its meaning.

use super::{Column, Filter, ObservedValues, RecordFilter, text_literal};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;

/// A bare word and the filter that it was expanded to.
#[derive(Clone, Debug, Default)]
pub(crate) struct Shorthand {
    pub word: String,
    pub filter: String,
}

impl Shorthand {
    /// The word in place of an expansion with several conditions; otherwise `filter` itself.
    pub(crate) fn abbreviate<'a>(&'a self, filter: &'a str) -> &'a str {
        if filter == self.filter && filter.contains(" || ") { &self.word } else { filter }
    }
}

/// A name, and the variable of an exchange that can have it.
struct Name {
    variable: &'static str,
    literal: String,
}

/// The exchange filter for `word`, if it is a name in the capture or that of an API or an error.
pub(crate) fn exchange_filter(word: &str, observed: &ObservedValues) -> Option<String> {
    if Filter::parse(word).is_ok() {
        return None;
    }
    let mut names = names_in_capture(word, observed);
    if names.is_empty() {
        names = protocol_names(word).collect();
    }
    any_of(&names, fetches(word, observed))
}

/// Like [`exchange_filter`] for a capture that has not been read, in which `word` may be any name.
pub(crate) fn provisional_filter(word: &str) -> Option<String> {
    if !is_plain_word(word) || Filter::parse(word).is_ok() {
        return None;
    }
    any_of(&Vec::from_iter(possible_names(word)), None)
}

/// Whether `text` has no CEL syntax and does not start with a variable.
pub(crate) fn is_plain_word(text: &str) -> bool {
    let root = text.split('.').next().unwrap_or_default();
    let is_variable =
        ["body", "request", "response"].contains(&root) || Column::named(root).is_ok();
    !text.is_empty() && !has_syntax(text) && !is_variable
}

fn has_syntax(text: &str) -> bool {
    text.contains(|c: char| c.is_whitespace() || "=!<>&|()[]\"'".contains(c))
}

fn any_of(names: &[Name], fetches: Option<String>) -> Option<String> {
    let conditions = names.iter().map(|Name { variable, literal }| match *variable {
        "topics" | "errors" => format!("{literal} in {variable}"),
        _ => format!("{variable} == {literal}"),
    });
    let conditions: Vec<String> = conditions.chain(fetches).collect();
    (!conditions.is_empty()).then(|| conditions.join(" || "))
}

/// The record filter for `word`, if it is a name in the capture or has no CEL syntax. Any word may
/// be a key.
pub(crate) fn record_filter(word: &str, observed: &ObservedValues) -> Option<String> {
    if word.is_empty() || RecordFilter::parse(word).is_ok() {
        return None;
    }
    let literal = text_literal(word);
    let mut names = names_in_capture(word, observed);
    if names.is_empty() {
        if has_syntax(word) {
            return None;
        }
        // The topics of log segments are not observed.
        names.push(Name { variable: "topics", literal: literal.clone() });
    }
    let mut conditions = vec![format!("key == {literal}")];
    conditions.extend(names.iter().map(|Name { variable, literal }| match *variable {
        "topics" => format!("topic == {literal}"),
        "errors" => format!("error == {literal}"),
        _ => format!("{variable} == {literal}"),
    }));
    conditions.extend(fetches(word, observed));
    Some(conditions.join(" || "))
}

fn names_in_capture(word: &str, observed: &ObservedValues) -> Vec<Name> {
    let occurs = |name: &Name| {
        observed.of(name.variable).is_some_and(|values| values.contains(&name.literal))
    };
    possible_names(word).filter(occurs).collect()
}

fn possible_names(word: &str) -> impl Iterator<Item = Name> {
    let variables = ["topics", "group", "transactional_id", "client_id"];
    let names = variables.map(|variable| Name { variable, literal: text_literal(word) });
    names.into_iter().chain(protocol_names(word))
}

/// The API and the error that `word` names, in any of their spellings.
fn protocol_names(word: &str) -> impl Iterator<Item = Name> {
    // A number could be an API key, an error code or an exchange.
    let is_number = word.parse::<i64>().is_ok();
    let api = ApiKey::parse(word).and_then(ApiKey::name);
    let error = ErrorCode::parse(word).and_then(ErrorCode::name);
    let names = [("api", api), ("errors", error)].into_iter().filter(move |_| !is_number);
    names.filter_map(|(variable, name)| Some(Name { variable, literal: text_literal(name?) }))
}

fn fetches(group: &str, observed: &ObservedValues) -> Option<String> {
    observed.fetches_of(group).map(str::to_owned)
}
