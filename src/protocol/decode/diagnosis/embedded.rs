//! Diagnoses the content of bytes and records fields.

use super::{Budget, Case, Fix, Repair, Subject, cost, diagnose_records, diagnose_within};
use crate::protocol::decode::{
    DecodeAs, Framing, request, response, structure_from,
    trial::{correction, trace::EmbeddedContent, wording},
};
use crate::protocol::event::{Code, DynSink, Problem, ProblemSink, Scope, Severity};
use crate::protocol::records::{looks_like_records, why_not_records};
use crate::protocol::schema::{ApiKey, FieldContent, TypePlan};
use crate::protocol::wire::{Edit, Span};

/// Length of the version prefix of an embedded structure.
const VERSION_LEN: usize = 2;

impl Case<'_> {
    /// Returns the repairs for the first embedded content that has any, within `budget`.
    pub(super) fn embedded_repairs(&self, budget: &mut Budget) -> Vec<Repair> {
        let contents = self.baseline.iter().flat_map(|baseline| &baseline.contents);
        let problem_spans = self.problem_spans();
        contents
            .filter(|content| problem_spans.iter().any(|span| overlap(*span, content.span)))
            .map_while(|content| {
                let has_remaining = budget.has_remaining();
                has_remaining.then(|| self.diagnose_content(*content, budget))
            })
            .find(|repairs| !repairs.is_empty())
            .unwrap_or_default()
    }

    /// Finds the first `records` field that holds something else, unless the decoder reports it.
    pub(super) fn foreign_records(&self) -> Option<Repair> {
        let contents = &self.baseline.as_ref()?.contents;
        let (content, bytes) = contents.iter().find_map(|content| {
            let bytes = self.bytes.get(content.span.at..content.span.end())?;
            // A chunk of a snapshot may start in the middle of a batch, and a fetch may end in one.
            let is_foreign = matches!(content.plan.ty, TypePlan::Records)
                && content.plan.inside.is_none()
                && bytes.iter().take(2).any(|&byte| byte != 0)
                && !looks_like_records(bytes);
            is_foreign.then_some((content, bytes))
        })?;
        let is_inside =
            |span: &Span| span.at <= content.span.at && span.end() == content.span.end();
        let name = wording::name(content.plan);
        (!self.problem_spans().iter().any(is_inside)).then(|| {
            Repair::new(
                content.span,
                format!("in {name}: {}", why_not_records(bytes)),
                cost::CERTAIN,
            )
        })
    }

    /// The spans at which the decoder reports errors or undecodable content.
    pub(super) fn problem_spans(&self) -> Vec<Span> {
        let mut spans = Vec::new();
        let mut collect = |problem: Problem| {
            if problem.severity == Severity::Error || problem.code == Code::Embedded {
                spans.push(problem.span);
            }
        };
        let sink = &mut DynSink(&mut ProblemSink(Scope::ALL, &mut collect));
        match self.subject {
            Subject::Message(DecodeAs::Requests, framing) => {
                request(self.catalogue, framing, self.bytes, sink);
            }
            Subject::Message(DecodeAs::Responses { api, version }, framing) => {
                response(self.catalogue, framing, self.bytes, api, version, sink);
            }
            Subject::Structure(plan) => structure_from(plan, self.start, self.bytes, sink),
        }
        spans
    }

    fn diagnose_content(&self, content: EmbeddedContent, budget: &mut Budget) -> Vec<Repair> {
        let (at, end) = (content.span.at, content.span.end());
        let bytes = self.bytes.get(at..end).unwrap_or_default();
        budget.spend(bytes.len());
        if matches!(content.plan.ty, TypePlan::Records) {
            let found = diagnose_records(bytes);
            return Vec::from_iter(found.map(|repair| self.lift(content, repair)));
        }
        let Some(inside) = content.plan.inside else {
            return Vec::new();
        };
        let repairs = match inside {
            FieldContent::Request if ApiKey(int16(bytes).unwrap_or(-1)) != ApiKey::ENVELOPE => {
                let subject = Subject::Message(DecodeAs::Requests, Framing::Bare);
                diagnose_within(self.catalogue, subject, bytes, budget)
            }
            FieldContent::Principal => self.versioned("DefaultPrincipalData", bytes, budget),
            FieldContent::Subscription | FieldContent::Assignment => {
                self.group(inside, bytes, budget)
            }
            _ => Vec::new(),
        };
        let name = wording::name(content.plan);
        let in_message = |repair: Repair| Repair {
            message: format!("in {name}: {}", repair.message),
            ..self.lift(content, repair)
        };
        repairs.into_iter().map(in_message).collect()
    }

    /// Turns a repair of `content` into one of the message, whose lengths change with it.
    fn lift(&self, content: EmbeddedContent, repair: Repair) -> Repair {
        let Span { at, len, .. } = content.span;
        let with_lengths = |fix: Fix| {
            let old = correction::length(content.plan, len as i64)?;
            let new = correction::length(content.plan, Edit::len_after(&fix.edits, len) as i64)?;
            let length = Edit::new(at.checked_sub(old.len())?..at, new);
            Some(Fix { doubt: fix.doubt, ..self.fix([vec![length], fix.edits].concat()) })
        };
        let mut repair = repair.shifted(at);
        repair.fixes = repair.fixes.into_iter().filter_map(with_lengths).collect();
        repair
    }

    /// Diagnoses group metadata as consumer and as Connect protocol and keeps the cheaper result.
    /// Other group types have their own formats, so expensive repairs are discarded.
    fn group(&self, inside: FieldContent, bytes: &[u8], budget: &mut Budget) -> Vec<Repair> {
        let names = match inside {
            FieldContent::Subscription => {
                ["ConsumerProtocolSubscription", "ConnectProtocolMetadata"]
            }
            _ => ["ConsumerProtocolAssignment", "ConnectProtocolAssignment"],
        };
        let found = names.map(|name| self.versioned(name, bytes, budget));
        let cost = |repairs: &Vec<Repair>| repairs.first().map_or(u32::MAX, |first| first.cost);
        let best = found.into_iter().min_by_key(cost).unwrap_or_default();
        match cost(&best) {
            ..=cost::MAX_IN_UNKNOWN_PROTOCOL => best,
            _ => Vec::new(),
        }
    }

    /// Diagnoses a structure that starts with its version.
    fn versioned(&self, name: &str, bytes: &[u8], budget: &mut Budget) -> Vec<Repair> {
        let plan = int16(bytes).and_then(|version| self.catalogue.plan(name, version));
        let (Some(plan), Some(body)) = (plan, bytes.get(VERSION_LEN..)) else {
            return Vec::new();
        };
        let repairs = diagnose_within(self.catalogue, Subject::Structure(plan), body, budget);
        repairs.into_iter().map(|repair| repair.shifted(VERSION_LEN)).collect()
    }
}

fn overlap(one: Span, other: Span) -> bool {
    // Inclusive, because missing bytes at the end of content have an empty span.
    one.buffer == other.buffer && one.at <= other.end() && other.at <= one.end()
}

fn int16(bytes: &[u8]) -> Option<i16> {
    bytes.first_chunk().copied().map(i16::from_be_bytes)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::decode::limits;
    use crate::protocol::encode::{body, example, request_frame};
    use crate::protocol::schema::{Catalogue, Direction};
    use serde_json::json;

    /// Content without an explanation consumes the budget of the whole message.
    #[test]
    fn all_embedded_content_shares_one_budget() {
        let catalogue = Catalogue::current();
        let join_group = ApiKey(11);
        let plan = catalogue.api_plan(join_group, Direction::Request, 7).unwrap();
        let mut value = example(plan);
        value["Protocols"] = json!([
            { "Name": "one", "Metadata": "0001ffff07ffff0505ff0003000000fefefe" },
            { "Name": "two", "Metadata": "000100000001 02 74 ffffffff00000000".replace(' ', "") },
        ]);
        let body = body(plan, &value).unwrap();
        let bytes = request_frame(catalogue, join_group, 7, 7, Some("client"), &body);
        let subject = Subject::Message(DecodeAs::Requests, Framing::Sized);
        let case = Case::new(catalogue, subject, &bytes);
        assert!(case.fits());
        let found = case.embedded_repairs(&mut Budget::of(limits::MAX_TRIAL_BYTES));
        assert!(found[0].message.starts_with("in Metadata: the length of Topics"));
        assert_eq!(case.embedded_repairs(&mut Budget::of(1)), []);
        assert_eq!(case.embedded_repairs(&mut Budget::of(0)), []);
    }
}
