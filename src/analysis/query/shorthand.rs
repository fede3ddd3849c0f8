//! Expands a bare word into one filter condition for each kind of name that it is in the capture.
//! `orders-37` is a partition unless it is such a name. A valid filter, such as `routine`, keeps its meaning.

use std::collections::BTreeSet;

use super::{Column, Filter, ObservedValues, QueryError, RecordFilter, text_literal};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;

/// The variables whose values a bare word may be.
const NAME_VARIABLES: [&str; 4] = ["topics", "group", "transactional_id", "client_id"];

/// Nearly every name contains a shorter word.
const MIN_SOUGHT_CHARS: usize = 2;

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
        let partition = partition_name(word).filter(|_| is_partition(word, observed));
        names = protocol_names(word).chain(partition).collect();
    }
    any_of(&names, fetches(word, observed))
}

/// Like [`exchange_filter`] for a capture that has not been read, in which `word` may be any name.
pub(crate) fn provisional_filter(word: &str) -> Option<String> {
    if !is_plain_word(word) || Filter::parse(word).is_ok() {
        return None;
    }
    any_of(&Vec::from_iter(possible_names(word).chain(partition_name(word))), None)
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
        "topics" | "partitions" | "errors" => format!("{literal} in {variable}"),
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
    let partition = partition_records(word).filter(|_| names.is_empty());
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
    conditions.extend(fetches(word, observed).into_iter().chain(partition));
    Some(conditions.join(" || "))
}

/// The condition for the records of the partition that `word` may name.
pub(crate) fn partition_records(word: &str) -> Option<String> {
    let (topic, index) = split_partition(word)?;
    Some(format!("topic == {} && partition == {index}", text_literal(topic)))
}

/// An error for a `word` that is no name, which offers the names that contain it; `None` if there are
/// none. An ellipsis stands for any text, as in a short name.
pub(crate) fn similar_names(word: &str, observed: &ObservedValues) -> Option<QueryError> {
    let wanted = word.trim_end_matches('?').to_lowercase();
    if has_syntax(word) || Column::named(word).is_ok() || wanted.chars().count() < MIN_SOUGHT_CHARS
    {
        return None;
    }
    let all = NAME_VARIABLES.into_iter().filter_map(|variable| observed.of(variable)).flatten();
    // A name that needs an escape cannot be typed as a word.
    let all = all.filter_map(|literal| literal.strip_prefix('"')?.strip_suffix('"'));
    let all = all.filter(|name| !name.contains('\\'));
    let mut names =
        BTreeSet::from_iter(all.clone().filter(|name| contains(name, &wanted)).map(str::to_owned));
    if let Some((topic, index)) = split_partition(&wanted).filter(|_| names.is_empty()) {
        let topics = all.filter(|name| contains(name, topic)).map(|name| format!("{name}-{index}"));
        names.extend(topics.filter(|partition| is_partition(partition, observed)));
    }
    (!names.is_empty()).then(|| QueryError::unknown_name(word, &Vec::from_iter(names)))
}

/// Whether `name` has the parts of the lower-case `pattern` in their order.
fn contains(name: &str, pattern: &str) -> bool {
    let name = name.to_lowercase();
    let mut parts = pattern.split('…').filter(|part| !part.is_empty());
    parts.try_fold(name.as_str(), |rest, part| Some(rest.split_once(part)?.1)).is_some()
}

/// The topic and the index in a word such as `orders-37`.
fn split_partition(word: &str) -> Option<(&str, i32)> {
    let (topic, digits) = word.rsplit_once('-').filter(|(topic, _)| !topic.is_empty())?;
    let index = digits.parse().ok().filter(|index: &i32| index.to_string() == digits)?;
    Some((topic, index))
}

fn partition_name(word: &str) -> Option<Name> {
    split_partition(word).map(|_| Name { variable: "partitions", literal: text_literal(word) })
}

fn is_partition(word: &str, observed: &ObservedValues) -> bool {
    let topics = split_partition(word).zip(observed.of("topics"));
    topics.is_some_and(|((topic, _), topics)| topics.contains(&text_literal(topic)))
}

fn names_in_capture(word: &str, observed: &ObservedValues) -> Vec<Name> {
    let occurs = |name: &Name| {
        observed.of(name.variable).is_some_and(|values| values.contains(&name.literal))
    };
    possible_names(word).filter(occurs).collect()
}

fn possible_names(word: &str) -> impl Iterator<Item = Name> {
    let names = NAME_VARIABLES.map(|variable| Name { variable, literal: text_literal(word) });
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
