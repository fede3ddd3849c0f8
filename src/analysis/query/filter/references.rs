//! Finds the body fields that a filter refers to, including through macro variables, and derives
//! the projection that messages are decoded with.

use cel::{
    IdedExpr,
    common::ast::{CallExpr, ComprehensionExpr, EntryExpr, Expr, LiteralValue, operators as op},
};

use super::topic_names::QuotedNames;
use crate::protocol::records::Payload::{self, Key, Value};
use crate::protocol::value_format;
use crate::source::session::Projection;

/// What a filter reads of an exchange.
#[derive(Debug, Default)]
pub(super) struct Reads {
    /// The fields that the filter reads of either body.
    pub(super) body: Projection,
    /// The parts that the filter reads of the keys and values in `embedded`.
    pub(super) embedded: value_format::Projection,
    /// Whether the filter reads any value other than message content.
    pub(super) has_index_values: bool,
    pub(super) quoted: QuotedNames,
}

impl Reads {
    /// Finds what the filter `expr` reads, without changing it. A value must be decoded in full
    /// unless the filter only selects from it or iterates over it.
    pub(super) fn of(expr: &mut IdedExpr) -> Reads {
        let mut reads = Reads { quoted: QuotedNames::of(expr), ..Reads::default() };
        visit(expr, &mut |expr, usage, scopes| {
            if let Some(reference) = scopes.resolve(expr) {
                reads.add(reference, usage);
            }
        });
        reads
    }

    fn add(&mut self, reference: Reference, usage: Usage) {
        match reference {
            Reference::Index | Reference::Payload(..) => self.has_index_values = true,
            Reference::Message if usage == Usage::Presence => self.has_index_values = true,
            Reference::Message => {
                self.has_index_values = true;
                self.body.keep_whole();
                self.embedded.is_whole = true;
            }
            Reference::Embedded(steps) => {
                self.body.keep_whole();
                match steps.as_slice() {
                    [_, Step::Member(name), within @ ..] if name == "value" => {
                        keep(&mut self.embedded, within, usage);
                    }
                    [_, Step::Member(_), ..] => {}
                    _ => self.embedded.is_whole |= usage == Usage::Whole,
                }
            }
            Reference::Field { path, is_element } => {
                let field = self.body.keep(&path);
                match usage {
                    Usage::Presence => {}
                    Usage::Entries if !is_element => field.keep_entries(),
                    Usage::Entries | Usage::Whole => field.keep_whole(),
                }
            }
        }
    }
}

/// Adds the part of a record's key or value at the path `steps` to the fields to decode, in as much
/// detail as `usage` requires.
pub(super) fn keep(root: &mut value_format::Projection, steps: &[Step], usage: Usage) {
    let kept = steps.iter().fold(root, |owner, step| match step {
        Step::Member(name) => owner.keep(name),
        Step::Element(idx) => owner.keep(&idx.to_string()),
        Step::Any => owner.keep_elements(0..usize::MAX),
    });
    match usage {
        Usage::Presence => {}
        Usage::Entries => _ = kept.keep_elements(0..usize::MAX),
        Usage::Whole => kept.is_whole = true,
    }
}

/// What a variable, or a chain of selections from one, refers to.
#[derive(Clone)]
pub(super) enum Reference {
    /// A value outside the message content.
    Index,
    /// A reference to the variable `request` or `response`.
    Message,
    /// A reference to the variable `embedded`, or to a path below it.
    Embedded(Vec<Step>),
    /// The value at `path` in a body, or an element of it.
    Field { path: Vec<String>, is_element: bool },
    /// A part of the key or value, in a filter of records.
    Payload(Payload, Vec<Step>),
}

#[derive(Clone, PartialEq)]
pub(super) enum Step {
    Member(String),
    Element(i64),
    Any,
}

impl Reference {
    fn select(self, name: &str) -> Reference {
        match (self, name) {
            (Reference::Message, "body") => {
                Reference::Field { path: Vec::new(), is_element: false }
            }
            (owner @ (Reference::Payload(..) | Reference::Embedded(_)), _) => {
                owner.element(Step::Member(name.to_owned()))
            }
            (Reference::Message, "embedded") => Reference::Embedded(Vec::new()),
            (Reference::Message | Reference::Index, _) => Reference::Index,
            (Reference::Field { mut path, .. }, _) => {
                path.push(name.to_owned());
                Reference::Field { path, is_element: false }
            }
        }
    }

    pub(super) fn element(self, step: Step) -> Reference {
        match self {
            Reference::Field { path, .. } => Reference::Field { path, is_element: true },
            Reference::Payload(payload, steps) => {
                Reference::Payload(payload, [steps, vec![step]].concat())
            }
            Reference::Embedded(steps) => Reference::Embedded([steps, vec![step]].concat()),
            other => other,
        }
    }
}

/// How much of a value its enclosing expression depends on.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Usage {
    /// The expression tests only whether the value exists or is null.
    Presence,
    /// The expression reads the value's size, or its entries through a macro variable.
    Entries,
    Whole,
}

/// The variables that macros have bound, innermost last. A variable that ranges over computed
/// values has no reference.
#[derive(Default)]
pub(super) struct Scopes(Vec<(String, Option<Reference>)>);

impl Scopes {
    /// The variables in scope inside a macro: those of the enclosing macros, and its own.
    pub(super) fn inside(&self, parts: &ComprehensionExpr) -> Scopes {
        let element = self.resolve(&parts.iter_range).map(|range| range.element(Step::Any));
        let own = [(parts.accu_var.clone(), None), (parts.iter_var.clone(), element)];
        Scopes([&self.0[..], &own].concat())
    }

    pub(super) fn binds(&self, name: &str) -> bool {
        self.0.iter().any(|(bound, _)| bound == name)
    }

    /// What `expr` refers to; `None` if it is computed.
    pub(super) fn resolve(&self, expr: &IdedExpr) -> Option<Reference> {
        match &expr.expr {
            Expr::Ident(name) => match self.0.iter().rev().find(|(bound, _)| bound == name) {
                Some((_, reference)) => reference.clone(),
                None if matches!(name.as_str(), "request" | "response") => Some(Reference::Message),
                None if name == "key_fields" => Some(Reference::Payload(Key, Vec::new())),
                None if name == "value_fields" => Some(Reference::Payload(Value, Vec::new())),
                None => Some(Reference::Message.select(name)),
            },
            Expr::Select(select) => Some(self.resolve(&select.operand)?.select(&select.field)),
            Expr::Call(call) if call.func_name == op::INDEX => {
                let [owner, idx] = &call.args[..] else {
                    return None;
                };
                match &idx.expr {
                    Expr::Literal(LiteralValue::String(name)) => {
                        Some(self.resolve(owner)?.select(name.inner()))
                    }
                    Expr::Literal(LiteralValue::Int(idx)) => {
                        Some(self.resolve(owner)?.element(Step::Element(*idx.inner())))
                    }
                    Expr::Literal(_) => Some(self.resolve(owner)?.element(Step::Any)),
                    _ => None,
                }
            }
            _ => None,
        }
    }
}

/// Calls `visitor` on each subexpression, parents first, except on the parts of a reference.
pub(super) fn visit(expr: &mut IdedExpr, visitor: &mut dyn FnMut(&mut IdedExpr, Usage, &Scopes)) {
    let scopes = Scopes::default();
    Walk { visitor, scopes }.expr(expr, Usage::Whole);
}

struct Walk<'v> {
    visitor: &'v mut dyn FnMut(&mut IdedExpr, Usage, &Scopes),
    scopes: Scopes,
}

impl Walk<'_> {
    fn expr(&mut self, expr: &mut IdedExpr, usage: Usage) {
        let usage = match &expr.expr {
            Expr::Select(select) if select.test => Usage::Presence,
            _ => usage,
        };
        (self.visitor)(expr, usage, &self.scopes);
        if self.scopes.resolve(expr).is_some() {
            return;
        }
        match &mut expr.expr {
            Expr::Select(select) => self.expr(&mut select.operand, Usage::Whole),
            Expr::Call(call) => {
                let usage = operand_usage(call);
                for operand in call.target.as_deref_mut().into_iter().chain(&mut call.args) {
                    self.expr(operand, usage);
                }
            }
            Expr::List(list) => {
                for element in &mut list.elements {
                    self.expr(element, Usage::Whole);
                }
            }
            Expr::Map(map) => {
                for entry in &mut map.entries {
                    if let EntryExpr::MapEntry(entry) = &mut entry.expr {
                        self.expr(&mut entry.key, Usage::Whole);
                        self.expr(&mut entry.value, Usage::Whole);
                    }
                }
            }
            Expr::Comprehension(parts) => {
                let inner = self.scopes.inside(parts);
                self.expr(&mut parts.iter_range, Usage::Entries);
                self.expr(&mut parts.accu_init, Usage::Whole);
                let outer = std::mem::replace(&mut self.scopes, inner);
                self.expr(&mut parts.loop_cond, Usage::Whole);
                self.expr(&mut parts.loop_step, Usage::Whole);
                self.expr(&mut parts.result, Usage::Whole);
                self.scopes = outer;
            }
            Expr::Ident(_) | Expr::Literal(_) | Expr::Struct(_) | Expr::Unspecified => {}
        }
    }
}

fn operand_usage(call: &CallExpr) -> Usage {
    let is_null = |arg: &IdedExpr| matches!(arg.expr, Expr::Literal(LiteralValue::Null));
    match call.func_name.as_str() {
        "size" => Usage::Entries,
        op::EQUALS | op::NOT_EQUALS if call.args.iter().any(is_null) => Usage::Presence,
        _ => Usage::Whole,
    }
}
