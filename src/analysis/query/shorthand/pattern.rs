//! Expands a bare word that is written as a screen shows it: a name in which `*` and `…` stand for any
//! text, or a client id at the end of an address, as in `sarama@…7525`.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use regex::Regex;

use super::{KnownNames, NAME_VARIABLES, has_syntax, split_partition};
use crate::analysis::query::{ObservedValues, observed::WILDCARDS, text_literal};

/// Follows the name of a topic if it is inferred. No topic can have it in its name.
const INFERRED_MARK: char = '?';

/// A pattern for whole names.
struct Pattern(Regex);

/// The alternatives that `word` stands for; none if it is no pattern, or matches no name.
pub(super) fn conditions(word: &str, known: KnownNames<'_>) -> Vec<String> {
    let mut conditions = Vec::from_iter(pod_condition(word, known));
    if has_syntax(word) || !word.contains(WILDCARDS) && !word.contains(INFERRED_MARK) {
        return conditions;
    }
    let word = word.replace(INFERRED_MARK, "");
    let Some(pattern) = Pattern::new(&word) else {
        return conditions;
    };
    let observed = known.observed();
    for variable in NAME_VARIABLES.into_iter().filter(|it| pattern.may_match(it, known)) {
        conditions.push(match variable {
            "topics" => pattern.list_condition("topics", "", observed),
            _ => pattern.condition(variable),
        });
    }
    conditions.extend(observed.fetches_of(|group| pattern.0.is_match(group)));
    if (conditions.is_empty() || matches!(known, KnownNames::SoFar(_)))
        && let Some((topic, index)) = split_partition(&word)
        && Pattern::new(topic).is_some_and(|topic| topic.may_match("topics", known))
    {
        conditions.push(pattern.list_condition("partitions", &format!("-{index}"), observed));
    }
    conditions
}

/// Selects a client id at one address. The start of that may be left out, in whole groups of digits,
/// unless it is a prefix such as `10.0.*`.
fn pod_condition(word: &str, known: KnownNames<'_>) -> Option<String> {
    let (id, address) = word.rsplit_once('@')?;
    let address = address.trim_matches(['[', ']']).to_ascii_lowercase();
    let is_in_address =
        |c: char| c.is_ascii_hexdigit() || ".:".contains(c) || WILDCARDS.contains(&c);
    if address.is_empty() || !address.chars().all(is_in_address) || has_syntax(&id.replace(' ', ""))
    {
        return None;
    }
    let id = Pattern::new(id).filter(|id| id.may_match("client_id", known))?;
    let mut host = match address.parse::<IpAddr>() {
        Ok(address) => format!(r"^\[?{}", regex::escape(&address.to_string())),
        Err(_) if address.starts_with('*') => expression(&address),
        Err(_) if address.parse::<SocketAddr>().is_ok() => return None,
        Err(_) if address.ends_with('*') && !address.starts_with(WILDCARDS) => {
            format!(r"^\[?{}", expression(&address))
        }
        Err(_) => {
            let end = address.trim_start_matches(WILDCARDS).trim_start_matches(['.', ':']);
            format!(r"(^|[\[.:]){}", expression(end))
        }
    };
    // Both loopback addresses are shown as one host.
    if Regex::new(&format!("{host}$")).ok()?.is_match(&Ipv4Addr::LOCALHOST.to_string()) {
        host = format!(r"({host}|^\[{})", Ipv6Addr::LOCALHOST);
    }
    let endpoint = text_literal(&format!(r"{host}\]?:\d+$"));
    let client = "(proxied_client != null ? proxied_client : client)";
    Some(format!("{} && {client}.matches({endpoint})", id.condition("client_id")))
}

/// The regular expression for text with wildcards.
fn expression(text: &str) -> String {
    Vec::from_iter(text.split(WILDCARDS).map(regex::escape)).join(".*")
}

impl Pattern {
    fn new(word: &str) -> Option<Pattern> {
        Regex::new(&format!("^{}$", expression(word))).ok().map(Pattern)
    }

    fn may_match(&self, variable: &str, known: KnownNames<'_>) -> bool {
        match known {
            KnownNames::All(observed) => observed.names(variable).any(|name| self.0.is_match(name)),
            KnownNames::SoFar(_) => true,
        }
    }

    fn condition(&self, variable: &str) -> String {
        format!("{variable} != null && {variable}.matches({})", text_literal(self.0.as_str()))
    }

    /// Tests the topics or partitions in `list`. A filter sees an inferred name only if it quotes it.
    fn list_condition(&self, list: &str, suffix: &str, observed: &ObservedValues) -> String {
        let mut test = format!("name.matches({})", text_literal(self.0.as_str()));
        let inferred = observed.inferred_topics().map(|topic| format!("{topic}{suffix}"));
        let inferred = inferred.filter(|name| self.0.is_match(name)).map(|it| text_literal(&it));
        let inferred = Vec::from_iter(inferred);
        if !inferred.is_empty() {
            test += &format!(" || name in [{}]", inferred.join(", "));
        }
        format!("{list}.exists(name, {test})")
    }
}
