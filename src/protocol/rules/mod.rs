//! Rules that a well-formed response must keep, toward itself and toward its request. A response
//! that breaks one parses, but misleads or stops a client.
//!
//! A rule judges only what is there: all are silent if either message is malformed or incomplete.

mod answered;
mod fields;
mod judge;
mod path;
mod rule;
mod table;
mod wording;

#[cfg(test)]
mod tests;

pub(crate) use rule::Rule;
pub(crate) use wording::RULES_INTRO;

use fields::Fields;

use crate::protocol::decode::{self, Framing};
use crate::protocol::event::{Problem, Severity};
use crate::protocol::schema::{ApiKey, Catalogue};

/// The bytes of one message.
pub(crate) type Encoded<'a> = (Framing<'a>, &'a [u8]);

/// A field of a response that breaks a rule.
#[derive(Clone, Debug)]
pub(crate) struct Violation {
    pub rule: &'static Rule,
    /// Its span starts where the field does. For a list, it is that of the length.
    pub problem: Problem,
}

/// Whether any rule concerns the responses of `api`.
pub(crate) fn has_rules(api: ApiKey) -> bool {
    !table::rules(api).is_empty()
}

/// The rules that can apply to one version of a response, each with its highest severity.
pub(crate) fn descriptions(api: ApiKey, version: i16) -> Vec<(Severity, String)> {
    let describe =
        |rule: &Rule| Some((rule.highest_severity(), wording::description(rule, api, version)?));
    table::rules(api).iter().filter_map(describe).collect()
}

/// Holds a response of `api` and `version` against its rules. Without `request`, only those about
/// the response itself apply.
pub(crate) fn violations(
    (api, version): (ApiKey, i16),
    response: Encoded<'_>,
    request: Option<Encoded<'_>>,
) -> Vec<Violation> {
    let (catalogue, rules) = (Catalogue::current(), table::rules(api));
    let judged = || {
        let response = Fields::read(response, |(framing, bytes), sink| {
            decode::response(catalogue, framing, bytes, api, version, sink)
        })?;
        let request = match request {
            Some(request) => Some(Fields::read(request, |(framing, bytes), sink| {
                decode::request(catalogue, framing, bytes, sink)
            })?),
            None => None,
        };
        Some(judge::judge(rules, version, response.root(), request.as_ref().map(Fields::root)))
    };
    if rules.is_empty() { Vec::new() } else { judged().unwrap_or_default() }
}
