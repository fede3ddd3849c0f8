//! Finds the strings that a record must contain to match a filter, so that records without them are
//! not decoded.
//!
//! Invariant: if the filter is true for a record, the requirement holds.

use cel::{
    IdedExpr,
    common::ast::{CallExpr, Expr, LiteralValue, operators as op},
};

use super::{
    quantifiers::{Quantity, quantified},
    references::{Reference, Scopes, Step},
};
use crate::analysis::model::RecordRow;
use crate::protocol::records::Payload;
use crate::protocol::value_format::Literal;

pub(super) enum Requirement {
    /// The raw bytes of the record's key or value must contain this text.
    InBytes(Payload, Box<Literal>),
    /// A decoded string or member name of the record's key or value must contain this text.
    InFields(Payload, Box<Literal>),
    All(Vec<Requirement>),
    Any(Vec<Requirement>),
}

impl Requirement {
    /// The text that a record must contain for `expr` to be true; `None` if there is no such text.
    pub(super) fn of(expr: &IdedExpr, scopes: &Scopes) -> Option<Requirement> {
        match &expr.expr {
            Expr::Call(call) => Requirement::of_call(call, scopes),
            Expr::Comprehension(parts) => match quantified(parts)? {
                (Quantity::Exists, condition) => Requirement::of(condition, &scopes.inside(parts)),
                (Quantity::All, _) => None,
            },
            _ => None,
        }
    }

    fn of_call(call: &CallExpr, scopes: &Scopes) -> Option<Requirement> {
        let operands = || call.args.iter().map(|arg| Requirement::of(arg, scopes));
        let within = |owner, text| Requirement::of_text(owner, text, scopes);
        match (call.func_name.as_str(), &call.target, call.args.as_slice()) {
            (op::LOGICAL_AND, ..) => {
                let all: Vec<_> = operands().flatten().collect();
                (!all.is_empty()).then_some(Requirement::All(all))
            }
            (op::LOGICAL_OR, ..) => operands().collect::<Option<_>>().map(Requirement::Any),
            (op::EQUALS, _, [a, b]) => within(a, b).or_else(|| within(b, a)),
            (op::IN, _, [element, owner]) => match &owner.expr {
                Expr::List(list) => {
                    let options = list.elements.iter().map(|text| within(element, text));
                    options.collect::<Option<_>>().map(Requirement::Any)
                }
                _ => {
                    let member = scopes.resolve(owner)?.element(Step::Any);
                    Requirement::in_fields(member, string(element)?)
                }
            },
            ("contains" | "startsWith" | "endsWith", Some(owner), [text]) => within(owner, text),
            _ => None,
        }
    }

    /// The requirement that the key or value to which `owner` refers contains `text`, if `text` is
    /// a string literal.
    fn of_text(owner: &IdedExpr, text: &IdedExpr, scopes: &Scopes) -> Option<Requirement> {
        let text = string(text)?;
        let payload = match &owner.expr {
            Expr::Ident(name) if name == "key" && !scopes.binds(name) => Payload::Key,
            Expr::Ident(name) if name == "value" && !scopes.binds(name) => Payload::Value,
            _ => return Requirement::in_fields(scopes.resolve(owner)?, text),
        };
        Some(Requirement::InBytes(payload, Box::new(Literal::new(text, true)?)))
    }

    fn in_fields(reference: Reference, text: &str) -> Option<Requirement> {
        let Reference::Payload(payload, steps) = reference else {
            return None;
        };
        let is_named =
            matches!(steps.last(), Some(Step::Member(name)) if name.parse::<u64>().is_err());
        Some(Requirement::InFields(payload, Box::new(Literal::new(text, is_named)?)))
    }

    pub(super) fn holds(&self, row: &RecordRow<'_>) -> bool {
        match self {
            Requirement::InBytes(payload, literal) => {
                row.bytes(*payload).is_some_and(|bytes| literal.is_in(bytes))
            }
            Requirement::InFields(payload, literal) => row.may_show(*payload, literal),
            Requirement::All(all) => all.iter().all(|requirement| requirement.holds(row)),
            Requirement::Any(any) => any.iter().any(|requirement| requirement.holds(row)),
        }
    }
}

fn string(expr: &IdedExpr) -> Option<&str> {
    match &expr.expr {
        Expr::Literal(LiteralValue::String(text)) => Some(text.inner()),
        _ => None,
    }
}
