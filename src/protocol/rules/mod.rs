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
use rule::Shape;

use crate::protocol::decode::{self, Framing, StructurePrefix};
use crate::protocol::event::{DynSink, Problem, ProblemSink, Scope, Severity};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, Kind, Plan};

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
    let (framing, bytes) = response;
    let judged = || {
        let fields = Fields::read(response, |sink| {
            decode::response(catalogue, framing, bytes, api, version, sink).plan.is_some()
        })?;
        let request = match request {
            Some((framing, bytes)) => Some(Fields::read((framing, bytes), |sink| {
                decode::request(catalogue, framing, bytes, sink).plan.is_some()
            })?),
            None => None,
        };
        Some(judge::judge(rules, version, fields.root(), request.as_ref().map(Fields::root)))
    };
    let found = if rules.is_empty() { Vec::new() } else { judged().unwrap_or_default() };
    unless_records_are_malformed(found, api, |sink| {
        decode::response(catalogue, framing, bytes, api, version, sink);
    })
}

/// Like [`violations`], for a body without a header. There are none unless `plan` is a response's.
pub(crate) fn body_violations(plan: &'static Plan, bytes: &[u8]) -> Vec<Violation> {
    let (Some(api), Kind::Response) = (plan.api(), plan.kind) else {
        return Vec::new();
    };
    let fields = Fields::read((Framing::Bare, bytes), |sink| {
        decode::structure(plan, StructurePrefix::None, bytes, sink);
        true
    });
    let found = fields.map(|it| judge::judge(table::rules(api), plan.version, it.root(), None));
    unless_records_are_malformed(found.unwrap_or_default(), api, |sink| {
        decode::structure(plan, StructurePrefix::None, bytes, sink);
    })
}

/// The rules about values trust the headers of batches. Checking those is costly, so it waits for
/// a violation.
fn unless_records_are_malformed(
    mut found: Vec<Violation>,
    api: ApiKey,
    decode: impl FnOnce(&mut DynSink<'_>),
) -> Vec<Violation> {
    if !found.is_empty() && api.records_direction() == Some(Direction::Response) {
        let mut on_problem = |problem: Problem| {
            if problem.severity == Severity::Error {
                found.retain(|it| matches!(it.rule.shape, Shape::Answered(_)));
            }
        };
        decode(&mut DynSink(&mut ProblemSink(Scope::OUTER, &mut on_problem)));
    }
    found
}
