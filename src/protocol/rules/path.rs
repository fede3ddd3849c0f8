//! The paths by which rules name fields, such as `Brokers[].NodeId` or `request.MemberId`.

use super::fields::Field;
use crate::protocol::schema::{FieldPlan, StructPlan, TypePlan};

/// The version in the request's header, which no body defines.
pub(super) const REQUEST_VERSION: &str = "request.request_api_version";

#[derive(Clone, Debug)]
pub(super) struct Path {
    /// As the table spells it, without `request.`.
    pub text: &'static str,
    pub is_in_request: bool,
    pub steps: Vec<Step>,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Step {
    pub name: &'static str,
    /// Whether it stands for each element of the list `name`.
    pub is_each: bool,
}

impl Path {
    pub(super) fn new(path: &'static str) -> Path {
        let in_request = path.strip_prefix("request.");
        let text = in_request.unwrap_or(path);
        let steps = text.split('.').map(|step| {
            let list = step.strip_suffix("[]");
            Step { name: list.unwrap_or(step), is_each: list.is_some() }
        });
        Path { text, is_in_request: in_request.is_some(), steps: steps.collect() }
    }

    /// The name of the outermost field.
    pub(super) fn first(&self) -> &'static str {
        self.steps.first().map_or("", |step| step.name)
    }

    /// The name of the innermost field.
    pub(super) fn last(&self) -> &'static str {
        self.steps.last().map_or("", |step| step.name)
    }

    /// Whether `is_wanted` holds for any field at this path below `start`.
    pub(super) fn any<'a>(
        &self,
        start: Field<'a>,
        is_wanted: &mut dyn FnMut(Field<'a>) -> bool,
    ) -> bool {
        any_at(start, &self.steps, is_wanted)
    }

    /// Whether the path starts in `plan` or in any struct below it.
    pub(super) fn occurs_in(&self, plan: &StructPlan) -> bool {
        let mut inner = plan.in_order().into_iter().filter_map(|(field, _)| struct_of(field));
        self.starts_in(plan) || inner.any(|plan| self.occurs_in(plan))
    }

    /// Whether `plan` has this path.
    pub(super) fn starts_in(&self, plan: &StructPlan) -> bool {
        let found = self.steps.iter().try_fold(Some(plan), |plan, step| {
            let mut fields = plan?.in_order().into_iter();
            Some(struct_of(fields.find(|(field, _)| field.node.name == step.name)?.0))
        });
        found.is_some()
    }
}

fn any_at<'a>(
    start: Field<'a>,
    steps: &[Step],
    is_wanted: &mut dyn FnMut(Field<'a>) -> bool,
) -> bool {
    let Some((step, rest)) = steps.split_first() else {
        return is_wanted(start);
    };
    match start.get(step.name) {
        Some(list) if step.is_each => list.children().any(|it| any_at(it, rest, is_wanted)),
        Some(field) => any_at(field, rest, is_wanted),
        None => false,
    }
}

/// The struct that a field is, or is a list of.
fn struct_of(field: &FieldPlan) -> Option<&StructPlan> {
    match &field.ty {
        TypePlan::Struct(plan) => Some(plan),
        TypePlan::Array(element) => struct_of(element),
        _ => None,
    }
}
