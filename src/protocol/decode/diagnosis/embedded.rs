//! Diagnoses the content of bytes and records fields.

use super::{Budget, Case, Fix, Repair, Subject, cost, diagnose_records_field, diagnose_within};
use crate::protocol::decode::edit::Edit;
use crate::protocol::decode::{
    DecodeAs, Framing, request, response, structure_from,
    trial::{correction, trace::EmbeddedContent, wording},
};
use crate::protocol::event::{Code, Descend, DynSink, Node, Problem, Severity, Shape, Sink, Value};
use crate::protocol::payload::{group_data, group_structures};
use crate::protocol::records::{looks_like_records, why_not_records};
use crate::protocol::schema::{ApiKey, Direction, FieldContent, Plan, TypePlan};
use crate::protocol::wire::{BufferId, Span};

/// Length of the version prefix of an embedded structure.
const VERSION_LEN: usize = 2;

impl Case<'_> {
    /// Returns the repairs for the first embedded content that has any, within `budget`.
    pub(super) fn embedded_repairs(&self, budget: &mut Budget) -> Vec<Repair> {
        let contents = self.baseline.iter().flat_map(|baseline| &baseline.contents);
        let decoding = self.decoding();
        // The request of a response may state a protocol type that the response does not.
        let may_be_typed = self.is_api_confirmed && self.direction == Direction::Response;
        contents
            .map(|content| (*content, decoding.structure_of(content)))
            .filter(|(content, structure)| {
                let is_group_data = content.plan.inside.and_then(group_structures).is_some();
                let is_records = matches!(content.plan.ty, TypePlan::Records);
                // Decompressed records have a buffer of their own.
                let is_inside = |span: &Span| {
                    overlap(*span, content.span) || is_records && span.buffer != BufferId::FRAME
                };
                may_be_typed && is_group_data && structure.is_none()
                    || decoding.problem_spans.iter().any(is_inside)
            })
            .map_while(|(content, structure)| {
                let has_remaining = budget.has_remaining();
                has_remaining.then(|| self.diagnose_content(content, structure, budget))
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
        self.decoding().problem_spans
    }

    fn decoding(&self) -> Decoding {
        let mut decoding = Decoding::default();
        let sink = &mut DynSink(&mut decoding);
        match self.subject {
            Subject::Message(DecodeAs::Requests, framing) => {
                request(self.catalogue, framing, self.bytes, sink);
            }
            Subject::Message(DecodeAs::Responses { api, version }, framing) => {
                response(self.catalogue, framing, self.bytes, api, version, sink);
            }
            Subject::Structure(plan) => structure_from(plan, self.start, self.bytes, sink),
        }
        decoding
    }

    /// `structure` is what the decoder takes the content for.
    fn diagnose_content(
        &self,
        content: EmbeddedContent,
        structure: Option<&str>,
        budget: &mut Budget,
    ) -> Vec<Repair> {
        let (at, end) = (content.span.at, content.span.end());
        let bytes = self.bytes.get(at..end).unwrap_or_default();
        budget.spend(bytes.len());
        if matches!(content.plan.ty, TypePlan::Records) {
            let found = diagnose_records_field(bytes);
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
            FieldContent::Subscription | FieldContent::Assignment => match structure {
                Some(name) => self.group_data(name, bytes, budget),
                None => self.untyped_group_data(inside, bytes, budget),
            },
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
            let length = Edit::new(at.checked_sub(old.len())?..at, new).consequence_if(true);
            Some(Fix {
                doubt: fix.doubt,
                recompresses: fix.recompresses,
                ..self.fix([vec![length], fix.edits].concat())
            })
        };
        let mut repair = repair.shifted(at);
        repair.fixes = repair.fixes.into_iter().filter_map(with_lengths).collect();
        repair
    }

    /// Diagnoses group metadata as consumer and as Connect protocol and keeps the cheaper result.
    /// Other group types have their own formats, so expensive repairs are discarded.
    fn untyped_group_data(
        &self,
        inside: FieldContent,
        bytes: &[u8],
        budget: &mut Budget,
    ) -> Vec<Repair> {
        let names = group_structures(inside).into_iter().flatten();
        let found = names.map(|name| self.group_data(name, bytes, budget));
        let best = found.min_by_key(|repairs| lowest_cost(repairs)).unwrap_or_default();
        match lowest_cost(&best) {
            ..=cost::MAX_IN_UNKNOWN_PROTOCOL => best,
            _ => Vec::new(),
        }
    }

    /// Diagnoses group metadata as the structure `name`, whose version prefix may be missing.
    fn group_data(&self, name: &str, bytes: &[u8], budget: &mut Budget) -> Vec<Repair> {
        let mut best = self.versioned(name, bytes, budget);
        let definition = self.catalogue.definition(name).and_then(Result::ok);
        let Some(definition) = definition.filter(|_| group_data(name, bytes).is_none()) else {
            return best;
        };
        let plans = definition.ever.iter().filter_map(|version| self.catalogue.plan(name, version));
        for plan in plans {
            if lowest_cost(&best) <= cost::VERSION_PREFIX_MISSING {
                break;
            }
            let found = self.without_version(plan, bytes, budget);
            if lowest_cost(&found) < lowest_cost(&best) {
                best = found;
            }
        }
        best
    }

    /// Diagnoses `bytes` as the fields of `plan` without their version prefix.
    fn without_version(
        &self,
        plan: &'static Plan,
        bytes: &[u8],
        budget: &mut Budget,
    ) -> Vec<Repair> {
        let missing = format!("the int16 version before {} is missing", plan.name);
        let span = Span::new(BufferId::FRAME, 0, 0);
        if plan.fits(bytes) {
            let repair = Repair::new(span, missing, cost::VERSION_PREFIX_MISSING);
            return vec![
                repair.with_fixes([Fix::of([Edit::placeholder(0, plan.version.to_be_bytes())])]),
            ];
        }
        let mut repairs = diagnose_within(self.catalogue, Subject::Structure(plan), bytes, budget);
        // Another layout, or one that only comes close, is no evidence of a missing version.
        repairs.retain(|repair| !repair.fixes.is_empty());
        for repair in &mut repairs {
            repair.span = span;
            repair.message = format!("{missing}, and {}", repair.message);
            repair.cost += cost::VERSION_PREFIX_MISSING;
            // With a further mistake, other versions fit as well.
            repair.fixes.clear();
        }
        repairs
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

/// What the decoder makes of the content of a message's fields.
#[derive(Default)]
struct Decoding {
    problem_spans: Vec<Span>,
    /// The offset of each content after its length prefix, and the structure that it is decoded as.
    structures: Vec<(usize, &'static str)>,
    /// The structure whose length prefix is the next value.
    entered: Option<&'static str>,
}

impl Decoding {
    fn structure_of(&self, content: &EmbeddedContent) -> Option<&'static str> {
        let mut structures = self.structures.iter();
        structures.find_map(|&(at, name)| (at == content.span.at).then_some(name))
    }
}

impl Sink for Decoding {
    fn enter(&mut self, node: &Node, buffer: BufferId, _: usize) -> Descend {
        self.entered = match node.shape {
            Shape::Content { ty, .. } if buffer == BufferId::FRAME => Some(ty),
            _ => None,
        };
        Descend::Into
    }

    fn value(&mut self, _: &Node, _: Value<'_>, span: Span) {
        self.structures.extend(self.entered.take().map(|name| (span.end(), name)));
    }

    fn leave(&mut self, _: usize) {}

    fn problem(&mut self, problem: Problem) {
        if problem.severity == Severity::Error || problem.code == Code::Embedded {
            self.problem_spans.push(problem.span);
        }
    }
}

fn lowest_cost(repairs: &[Repair]) -> u32 {
    repairs.first().map_or(u32::MAX, |first| first.cost)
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
    use crate::protocol::schema::Catalogue;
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
