//! Evaluates `exists` and `all` directly on a decoded array in a record's key or value. Converting
//! each element to JSON and CEL for the CEL evaluator takes several times as long as decoding.
//!
//! Invariant: every result equals the CEL evaluator's. Doubtful cases, such as a missing member or
//! a comparison of different types, are left to that evaluator.

use std::cmp::Ordering;

use cel::{
    IdedExpr,
    common::ast::{CallExpr, ComprehensionExpr, Expr, LiteralValue, operators as op},
};

use super::{
    comparisons::accepted_orders, constants::operands, record_paths::RecordPaths, references::Step,
};
use crate::protocol::records::Payload;
use crate::protocol::value_format::Content;

/// A function that returns a record's decoded key or value.
pub(super) type Roots<'r, 'c> = &'r dyn Fn(Payload) -> Option<&'c Content>;

/// The `exists` and `all` macros of a filter that were replaced by the variables `%0`, `%1` and so
/// on, each with its original expression.
#[derive(Default)]
pub(super) struct Quantifiers(Vec<(Quantifier, IdedExpr)>);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Quantity {
    Exists,
    All,
}

pub(super) struct Quantifier {
    pub quantity: Quantity,
    pub array: Operand,
    pub condition: Box<Condition>,
}

/// A condition on a record, or on one element of the innermost `exists` or `all`.
pub(super) enum Condition {
    Not(Box<Condition>),
    /// Conditions joined by `||` or `&&`.
    Junction(Quantity, Vec<Condition>),
    Comparison(Operand, fn(Ordering) -> bool, Operand),
    Nested(Quantifier),
}

pub(super) enum Operand {
    Constant(Content),
    Element,
    Root(Payload),
    Member(Box<Operand>, String),
}

/// The kind and the condition of an `exists` or `all` macro.
pub(super) fn quantified(parts: &ComprehensionExpr) -> Option<(Quantity, &IdedExpr)> {
    let is_result =
        |expr: &IdedExpr| matches!(&expr.expr, Expr::Ident(name) if *name == parts.accu_var);
    let Expr::Call(step) = &parts.loop_step.expr else {
        return None;
    };
    match step.args.as_slice() {
        [result, condition] if is_result(result) && is_result(&parts.result) => {
            Some((junction(step)?, condition))
        }
        _ => None,
    }
}

pub(super) fn junction(call: &CallExpr) -> Option<Quantity> {
    match call.func_name.as_str() {
        op::LOGICAL_OR => Some(Quantity::Exists),
        op::LOGICAL_AND => Some(Quantity::All),
        _ => None,
    }
}

impl Quantifiers {
    /// Replaces each outermost `exists` or `all` in `expr` with a variable, if the macro is simple
    /// enough to run without the CEL evaluator.
    pub(super) fn extract(&mut self, expr: &mut IdedExpr, paths: &RecordPaths) {
        let Expr::Comprehension(parts) = &expr.expr else {
            return operands(expr).into_iter().for_each(|operand| self.extract(operand, paths));
        };
        if let Some(quantifier) = Quantifier::of(parts, None, paths) {
            let replaced = expr.clone();
            expr.expr = Expr::Ident(format!("%{}", self.0.len()));
            self.0.push((quantifier, replaced));
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The `exists` or `all` macro that a generated variable such as `%0` stands for.
    pub(super) fn named(&self, name: &str) -> Option<&(Quantifier, IdedExpr)> {
        self.0.get(name.strip_prefix('%')?.parse::<usize>().ok()?)
    }
}

impl Quantifier {
    /// Compiles an `exists` or `all` macro, if it is simple enough. `outer` is the variable of the
    /// enclosing macro.
    fn of(
        parts: &ComprehensionExpr,
        outer: Option<&str>,
        paths: &RecordPaths,
    ) -> Option<Quantifier> {
        let (quantity, condition) = quantified(parts)?;
        Some(Quantifier {
            quantity,
            array: Operand::of(&parts.iter_range, outer, paths)?,
            condition: Box::new(Condition::of(condition, Some(&parts.iter_var), paths)?),
        })
    }

    /// The result of the `exists` or `all` for one record; `None` if the CEL evaluator must decide.
    pub(super) fn decide(&self, roots: Roots<'_, '_>) -> Option<bool> {
        self.decide_within(&Content::Null, roots)
    }

    fn decide_within(&self, outer: &Content, roots: Roots<'_, '_>) -> Option<bool> {
        let elements = match &self.array {
            Operand::Member(owner, name) => owner.value(outer, roots)?.elements_of(name),
            array => array.value(outer, roots)?.elements(),
        };
        let decisions = elements?.into_iter().map(|element| self.condition.decide(element, roots));
        self.quantity.combine(decisions)
    }
}

impl Quantity {
    fn combine(self, mut decisions: impl Iterator<Item = Option<bool>>) -> Option<bool> {
        let neutral = Some(self == Quantity::All);
        decisions.find(|&decision| decision != neutral).unwrap_or(neutral)
    }
}

impl Condition {
    /// Compiles `expr`, if it is simple enough. `element` is the variable of the enclosing macro.
    pub(super) fn of(
        expr: &IdedExpr,
        element: Option<&str>,
        paths: &RecordPaths,
    ) -> Option<Condition> {
        let call = match &expr.expr {
            Expr::Comprehension(parts) => {
                return Quantifier::of(parts, element, paths).map(Self::Nested);
            }
            Expr::Call(call) => call,
            _ => return None,
        };
        if let Some(quantity) = junction(call) {
            let conditions = call.args.iter().map(|arg| Condition::of(arg, element, paths));
            return Some(Condition::Junction(quantity, conditions.collect::<Option<_>>()?));
        }
        let accepts = match call.func_name.as_str() {
            op::LOGICAL_NOT => {
                let negated = Condition::of(call.args.first()?, element, paths)?;
                return Some(Condition::Not(Box::new(negated)));
            }
            name => accepted_orders(name)?,
        };
        let operand = |idx: usize| Operand::of(call.args.get(idx)?, element, paths);
        Some(Condition::Comparison(operand(0)?, accepts, operand(1)?))
    }

    fn decide(&self, element: &Content, roots: Roots<'_, '_>) -> Option<bool> {
        match self {
            Condition::Not(negated) => negated.decide(element, roots).map(|holds| !holds),
            Condition::Junction(quantity, conditions) => quantity
                .combine(conditions.iter().map(|condition| condition.decide(element, roots))),
            Condition::Comparison(left, accepts, right) => {
                let left = match left.value(element, roots) {
                    Some(value) => value,
                    None => &left.default(element, roots)?,
                };
                let right = match right.value(element, roots) {
                    Some(value) => value,
                    None => &right.default(element, roots)?,
                };
                compare(left, right).map(accepts)
            }
            Condition::Nested(quantifier) => quantifier.decide_within(element, roots),
        }
    }
}

impl Operand {
    fn of(expr: &IdedExpr, element: Option<&str>, paths: &RecordPaths) -> Option<Operand> {
        let constant = Operand::Constant;
        Some(match &expr.expr {
            Expr::Literal(LiteralValue::Int(int)) => constant(Content::Int(*int.inner())),
            Expr::Literal(LiteralValue::Double(float)) => constant(Content::Float(*float.inner())),
            Expr::Literal(LiteralValue::String(text)) => {
                constant(Content::Text(text.inner().into()))
            }
            Expr::Ident(name) if Some(name.as_str()) == element => Operand::Element,
            Expr::Ident(name) => {
                let (payload, steps) = paths.named(name)?;
                let member = |owner, step: &Step| match step {
                    Step::Member(name) => Some(Operand::Member(Box::new(owner), name.clone())),
                    Step::Element(_) | Step::Any => None,
                };
                steps.iter().try_fold(Operand::Root(*payload), member)?
            }
            Expr::Select(select) if !select.test => {
                let owner = Operand::of(&select.operand, element, paths)?;
                Operand::Member(Box::new(owner), select.field.clone())
            }
            _ => return None,
        })
    }

    fn value<'v, 'j: 'v>(
        &'v self,
        element: &'v Content,
        roots: Roots<'_, 'j>,
    ) -> Option<&'v Content> {
        match self {
            Operand::Constant(constant) => Some(constant),
            Operand::Element => Some(element),
            Operand::Root(payload) => roots(*payload),
            Operand::Member(owner, name) => owner.value(element, roots)?.member(name),
        }
    }

    /// The value of a Protobuf field that is omitted because it has its default.
    fn default(&self, element: &Content, roots: Roots<'_, '_>) -> Option<Content> {
        match self {
            Operand::Member(owner, name) => owner.value(element, roots)?.default_of(name),
            _ => None,
        }
    }
}

/// Orders two strings, or two numbers.
pub(super) fn compare(left: &Content, right: &Content) -> Option<Ordering> {
    match (left, right) {
        (Content::Text(left), Content::Text(right)) => Some(left.cmp(right)),
        _ => left.number()?.compare(right.number()?),
    }
}
