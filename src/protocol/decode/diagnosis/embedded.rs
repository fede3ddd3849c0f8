//! Diagnoses the content of bytes and records fields.

use super::{Case, Doubt, Fix, Repair, Subject, diagnose_records_field, miscounted_run, wording};
use crate::protocol::decode::{
    DecodeAs, Framing, costs::UNUSUAL, edit::Edit, form::Form, request, response, search::Budget,
    structure_from, trial::EmbeddedContent,
};
use crate::protocol::event::{Code, Descend, DynSink, Node, Problem, Severity, Shape, Sink, Value};
use crate::protocol::payload::{group_data, group_structures};
use crate::protocol::schema::{ApiKey, Direction, FieldContent, Plan, TypePlan};
use crate::protocol::wire::{BufferId, Span};

/// Length of the version prefix of an embedded structure.
const VERSION_LEN: usize = 2;

/// The bytes of content that take as long to check as one step of the search.
const BYTES_PER_STEP: usize = 32;

impl Case<'_> {
    /// Returns the repairs for the first embedded content that has any, within `budget`.
    pub(super) fn embedded_repairs(&self, budget: &mut Budget) -> Vec<Repair> {
        let contents = self.baseline.iter().flat_map(|baseline| &baseline.contents);
        let decoding = std::cell::LazyCell::new(|| self.decoding());
        // An earlier request may state a protocol type that this message does not.
        let may_be_typed = self.premises.is_api_confirmed && self.direction == Direction::Response
            || self.api == ApiKey::SYNC_GROUP;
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
                (!budget.is_spent()).then(|| self.diagnose_content(content, structure, budget))
            })
            .find(|repairs| !repairs.is_empty())
            .unwrap_or_default()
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
        budget.spend(1 + bytes.len() / BYTES_PER_STEP);
        if matches!(content.plan.ty, TypePlan::Records) {
            // Nobody copies the bytes of a connection by hand.
            let is_pasted = !self.premises.is_direction_known;
            let miscount = is_pasted.then(|| miscounted_run::diagnose_records(bytes)).flatten();
            let found = miscount.or_else(|| diagnose_records_field(bytes));
            return Vec::from_iter(found.map(|repair| self.lift(content, repair)));
        }
        let Some(inside) = content.plan.inside else {
            return Vec::new();
        };
        let repairs = match inside {
            FieldContent::Request if ApiKey(int16(bytes).unwrap_or(-1)) != ApiKey::ENVELOPE => {
                let subject = Subject::Message(DecodeAs::Requests, Framing::Bare);
                Case::new(self.catalogue, subject, bytes).diagnose(budget)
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
        let form = Form::of(content.plan);
        let with_lengths = |fix: Fix| {
            let start = at.checked_sub(form.write(len as i64).len()).filter(|_| !fix.is_several)?;
            let length = Edit::new(start..at, form.write(Edit::len_after(&fix.edits, len) as i64));
            let edits = self.fix([&[length.consequence_if(true)], &*fix.edits].concat()).edits;
            Some(Fix { edits, is_sized: false, ..fix })
        };
        let repair = repair.shifted(at);
        Repair { fix: repair.fix.and_then(with_lengths), ..repair }
    }

    /// Diagnoses group metadata as consumer and as Connect protocol and keeps the cheaper result.
    /// Other group types have their own formats, so a guess is discarded.
    fn untyped_group_data(
        &self,
        inside: FieldContent,
        bytes: &[u8],
        budget: &mut Budget,
    ) -> Vec<Repair> {
        let names = group_structures(inside).into_iter().flatten();
        let found = names.map(|name| self.group_data(name, bytes, budget));
        let mut best = found.min_by_key(|repairs| lowest_cost(repairs)).unwrap_or_default();
        best.retain(|repair| repair.is_confident() && repair.faults.len() <= 2);
        best
    }

    /// Diagnoses group metadata as the structure `name`, whose version prefix may be missing.
    fn group_data(&self, name: &str, bytes: &[u8], budget: &mut Budget) -> Vec<Repair> {
        let definition = self.catalogue.definition(name).and_then(Result::ok);
        let definition = definition.filter(|_| group_data(name, bytes).is_none());
        let versions = definition.into_iter().flat_map(|definition| definition.ever.iter());
        let plans =
            Vec::from_iter(versions.filter_map(|version| self.catalogue.plan(name, version)));
        if let Some(plan) = plans.iter().find(|plan| plan.fits(bytes)) {
            return vec![missing_version(plan)];
        }
        let mut best = self.versioned(name, bytes, budget);
        for plan in plans {
            let found = self.structure(plan, bytes, budget);
            if lowest_cost(&found).saturating_add(UNUSUAL as u32) < lowest_cost(&best) {
                best = Vec::from_iter(
                    found.into_iter().map(|repair| after_missing_version(plan, repair)),
                );
            }
        }
        best
    }

    /// Diagnoses a structure that starts with its version.
    fn versioned(&self, name: &str, bytes: &[u8], budget: &mut Budget) -> Vec<Repair> {
        let plan = int16(bytes).and_then(|version| self.catalogue.plan(name, version));
        let (Some(plan), Some(body)) = (plan, bytes.get(VERSION_LEN..)) else {
            return Vec::new();
        };
        let repairs = self.structure(plan, body, budget);
        repairs.into_iter().map(|repair| repair.shifted(VERSION_LEN)).collect()
    }

    fn structure(&self, plan: &'static Plan, bytes: &[u8], budget: &mut Budget) -> Vec<Repair> {
        let case = Case::new(self.catalogue, Subject::Structure(plan), bytes);
        if case.fits() { Vec::new() } else { case.search(budget) }
    }
}

fn missing_version(plan: &Plan) -> Repair {
    let message = format!("the int16 version before {} is missing", plan.name);
    Repair::new(0..0, message)
        .with_fixes([Fix::of([Edit::placeholder(0, plan.version.to_be_bytes())])])
}

/// Adds the missing version to `rest`. With a further fault, other versions fit as well.
fn after_missing_version(plan: &Plan, rest: Repair) -> Repair {
    let first = missing_version(plan);
    let faults = [first.faults, rest.faults].concat();
    let fix = first
        .fix
        .zip(rest.fix)
        .map(|(first, rest)| Fix { edits: [first.edits, rest.edits].concat(), ..rest });
    let message = format!("{}; and {}", first.message, rest.message);
    Repair { message, faults, fix, cost: rest.cost + UNUSUAL as u32, ..first }
        .doubted(Doubt::Ambiguous)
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

    #[test]
    fn embedded_content_shares_the_budget_of_its_message() {
        let catalogue = Catalogue::current();
        let join_group = ApiKey(11);
        let plan = catalogue.api_plan(join_group, Direction::Request, 7).unwrap();
        let mut value = example(plan);
        value["Protocols"] = json!([
            { "Name": "two", "Metadata": "000100000001 02 74 ffffffff00000000".replace(' ', "") },
        ]);
        let body = body(plan, &value).unwrap();
        let bytes = request_frame(catalogue, join_group, 7, 7, Some("client"), &body);
        let subject = Subject::Message(DecodeAs::Requests, Framing::Sized);
        let case = Case::new(catalogue, subject, &bytes);
        assert!(case.fits());
        let found = case.embedded_repairs(&mut Budget(limits::MAX_SEARCH_STEPS));
        assert!(found[0].message.starts_with("in Metadata: the length of Topics"));
        assert_eq!(case.embedded_repairs(&mut Budget(0)), []);
    }
}
