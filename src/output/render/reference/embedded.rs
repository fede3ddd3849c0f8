//! Names the structures that bytes fields hold.

use crate::protocol::schema::{
    ApiKey, Catalogue, Direction, FieldContent, FieldPlan, StructPlan, TypePlan,
};

/// The definitions that a field may hold, the usual one first.
fn structures_in(field: &FieldPlan) -> &'static [&'static str] {
    field.inside.map_or(&[], |kind| embedded_content(kind).1)
}

/// What a field of the struct `parent` holds, if that has a definition.
pub(super) fn remark(field: &FieldPlan, parent: &str) -> Option<String> {
    let (description, names) = embedded_content(field.inside?);
    let (name, first) = (field.node.name, names.first()?);
    Some(match usual_structure(field) {
        Some(_) => format!("{name} of {parent} holds {description}: see `layout {first}`"),
        None => format!("{name} of {parent} holds {description}, such as {}", names.join(" or ")),
    })
}

/// The definition that a field holds, unless that depends on the assignor.
pub(super) fn usual_structure(field: &FieldPlan) -> Option<&'static str> {
    match field.inside? {
        FieldContent::SubscriptionUserData | FieldContent::AssignmentUserData => None,
        _ => structures_in(field).first().copied(),
    }
}

/// The definitions that the request or the response of an API may hold.
pub(crate) fn embedded_structures(api: ApiKey, version: i16) -> Vec<&'static str> {
    fn collect(plan: &StructPlan, names: &mut Vec<&'static str>) {
        for (field, _) in plan.as_sent() {
            for name in structures_in(field) {
                if !names.contains(name) {
                    names.push(name);
                }
            }
            nested_struct(field).into_iter().for_each(|inner| collect(inner, names));
        }
    }
    let mut names = Vec::new();
    for direction in [Direction::Request, Direction::Response] {
        if let Some(plan) = Catalogue::current().api_plan(api, direction, version) {
            collect(&plan.body, &mut names);
        }
    }
    names
}

/// The struct that a field is, or is an array of.
pub(super) fn nested_struct(field: &FieldPlan) -> Option<&StructPlan> {
    match &field.ty {
        TypePlan::Array(element) => nested_struct(element),
        TypePlan::Struct(plan) => Some(plan),
        _ => None,
    }
}

/// Returns a description of the embedded content and the names of its possible definitions.
pub(crate) fn embedded_content(kind: FieldContent) -> (&'static str, &'static [&'static str]) {
    match kind {
        FieldContent::Subscription => (
            "the member's subscription metadata",
            &["ConsumerProtocolSubscription", "ConnectProtocolMetadata"],
        ),
        FieldContent::Assignment => (
            "the member's assignment",
            &["ConsumerProtocolAssignment", "ConnectProtocolAssignment"],
        ),
        FieldContent::SubscriptionUserData => (
            "assignor-specific user data",
            &[
                "StickyAssignorUserData",
                "CooperativeStickyAssignorUserData",
                "SubscriptionInfoData",
            ],
        ),
        FieldContent::AssignmentUserData => {
            ("assignor-specific user data", &["StreamsAssignmentInfo"])
        }
        FieldContent::Allocation => (
            "the worker's previous assignment, prefixed with its version",
            &["ConnectProtocolAssignment"],
        ),
        FieldContent::Request => ("a request with its header but no size prefix", &[]),
        FieldContent::Response => ("a response with its header but no size prefix", &[]),
        FieldContent::Principal => (
            "the principal that sent the forwarded request, prefixed with its version",
            &["DefaultPrincipalData"],
        ),
        FieldContent::Sasl => ("a SASL token", &[]),
        FieldContent::Telemetry => ("compressed OpenTelemetry metrics", &[]),
        FieldContent::MetadataLog => ("a chunk of a metadata log snapshot", &[]),
    }
}
