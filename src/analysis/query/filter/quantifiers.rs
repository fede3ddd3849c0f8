//! Decides `exists` and `all` over an array of a key or value on its JSON form. Converting each
//! element to CEL and running the evaluator on it takes several times as long as decoding it.
//!
//! Invariant: a decision equals the evaluator's. Anything else, such as a missing member or a
//! comparison of different types, is left to it.

use std::cmp::Ordering;

use cel::{
    IdedExpr,
    common::ast::{CallExpr, ComprehensionExpr, Expr, LiteralValue, operators as op},
};
use serde_json::Value as Json;

use super::constants::operands;

/// Gives the value of a variable that stands for a constant path.
pub(super) type Paths<'p, 'j> = &'p dyn Fn(&str) -> Option<&'j Json>;

/// The quantifiers of a filter that the variables `%0`, `%1` and so on stand for, each with the
/// expression that it has replaced.
#[derive(Default)]
pub(super) struct Quantifiers(Vec<(Quantifier, IdedExpr)>);

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Quantity {
    Exists,
    All,
}

pub(super) struct Quantifier {
    quantity: Quantity,
    array: Operand,
    condition: Box<Condition>,
}

/// A condition on an element of the innermost quantifier.
enum Condition {
    Not(Box<Condition>),
    /// An `||` or an `&&`.
    Junction(Quantity, Vec<Condition>),
    Comparison(Operand, fn(Ordering) -> bool, Operand),
    Nested(Quantifier),
}

enum Operand {
    Constant(Json),
    Element,
    Variable(String),
    Member(Box<Operand>, String),
}

/// The kind and the condition of an `exists` or `all` macro.
pub(super) fn quantified(parts: &ComprehensionExpr) -> Option<(Quantity, &IdedExpr)> {
    let is_result =
        |expr: &IdedExpr| matches!(&expr.expr, Expr::Ident(it) if *it == parts.accu_var);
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

fn junction(call: &CallExpr) -> Option<Quantity> {
    match call.func_name.as_str() {
        op::LOGICAL_OR => Some(Quantity::Exists),
        op::LOGICAL_AND => Some(Quantity::All),
        _ => None,
    }
}

impl Quantifiers {
    /// Replaces the quantifiers in `expr` that are simple enough, and outside any other macro.
    pub(super) fn extract(&mut self, expr: &mut IdedExpr) {
        let Expr::Comprehension(parts) = &expr.expr else {
            return operands(expr).into_iter().for_each(|it| self.extract(it));
        };
        if let Some(quantifier) = Quantifier::of(parts, None) {
            let replaced = expr.clone();
            expr.expr = Expr::Ident(format!("%{}", self.0.len()));
            self.0.push((quantifier, replaced));
        }
    }

    /// What the variable `name` stands for, if it is one of these.
    pub(super) fn named(&self, name: &str) -> Option<&(Quantifier, IdedExpr)> {
        self.0.get(name.strip_prefix('%')?.parse::<usize>().ok()?)
    }
}

impl Quantifier {
    /// `outer` is the variable of the enclosing quantifier.
    fn of(parts: &ComprehensionExpr, outer: Option<&str>) -> Option<Quantifier> {
        let (quantity, condition) = quantified(parts)?;
        Some(Quantifier {
            quantity,
            array: Operand::of(&parts.iter_range, outer)?,
            condition: Box::new(Condition::of(condition, &parts.iter_var)?),
        })
    }

    /// `None` leaves the decision to the evaluator.
    pub(super) fn decide(&self, paths: Paths<'_, '_>) -> Option<bool> {
        self.decide_within(&Json::Null, paths)
    }

    fn decide_within(&self, outer: &Json, paths: Paths<'_, '_>) -> Option<bool> {
        let elements = self.array.value(outer, paths)?.as_array()?.iter();
        (self.quantity).combine(elements.map(|element| self.condition.decide(element, paths)))
    }
}

impl Quantity {
    fn combine(self, mut decisions: impl Iterator<Item = Option<bool>>) -> Option<bool> {
        let neutral = Some(self == Quantity::All);
        decisions.find(|&it| it != neutral).unwrap_or(neutral)
    }
}

impl Condition {
    fn of(expr: &IdedExpr, element: &str) -> Option<Condition> {
        let call = match &expr.expr {
            Expr::Comprehension(it) => return Quantifier::of(it, Some(element)).map(Self::Nested),
            Expr::Call(call) => call,
            _ => return None,
        };
        if let Some(quantity) = junction(call) {
            let conditions = call.args.iter().map(|it| Condition::of(it, element));
            return Some(Condition::Junction(
                quantity,
                conditions.collect::<Option<_>>()?,
            ));
        }
        let accepts = match call.func_name.as_str() {
            op::LOGICAL_NOT => {
                let negated = Condition::of(call.args.first()?, element)?;
                return Some(Condition::Not(Box::new(negated)));
            }
            op::EQUALS => Ordering::is_eq,
            op::NOT_EQUALS => Ordering::is_ne,
            op::LESS => Ordering::is_lt,
            op::LESS_EQUALS => Ordering::is_le,
            op::GREATER => Ordering::is_gt,
            op::GREATER_EQUALS => Ordering::is_ge,
            _ => return None,
        };
        let operand = |idx: usize| Operand::of(call.args.get(idx)?, Some(element));
        Some(Condition::Comparison(operand(0)?, accepts, operand(1)?))
    }

    fn decide(&self, element: &Json, paths: Paths<'_, '_>) -> Option<bool> {
        match self {
            Condition::Not(negated) => negated.decide(element, paths).map(|holds| !holds),
            Condition::Junction(quantity, conditions) => {
                quantity.combine(conditions.iter().map(|it| it.decide(element, paths)))
            }
            Condition::Comparison(left, accepts, right) => {
                compare(left.value(element, paths)?, right.value(element, paths)?).map(accepts)
            }
            Condition::Nested(quantifier) => quantifier.decide_within(element, paths),
        }
    }
}

impl Operand {
    fn of(expr: &IdedExpr, element: Option<&str>) -> Option<Operand> {
        Some(match &expr.expr {
            Expr::Literal(LiteralValue::Int(it)) => Operand::Constant((*it.inner()).into()),
            Expr::Literal(LiteralValue::Double(it)) => Operand::Constant((*it.inner()).into()),
            Expr::Literal(LiteralValue::String(it)) => Operand::Constant(it.inner().into()),
            Expr::Ident(name) if Some(name.as_str()) == element => Operand::Element,
            Expr::Ident(name) if name.starts_with('#') => Operand::Variable(name.clone()),
            Expr::Select(select) if !select.test => {
                let owner = Operand::of(&select.operand, element)?;
                Operand::Member(Box::new(owner), select.field.clone())
            }
            _ => return None,
        })
    }

    fn value<'v, 'j: 'v>(&'v self, element: &'v Json, paths: Paths<'_, 'j>) -> Option<&'v Json> {
        match self {
            Operand::Constant(constant) => Some(constant),
            Operand::Element => Some(element),
            Operand::Variable(name) => paths(name),
            Operand::Member(owner, name) => owner.value(element, paths)?.get(name),
        }
    }
}

/// Orders two strings, or two numbers that compare exactly.
fn compare(left: &Json, right: &Json) -> Option<Ordering> {
    let exact = |number: &Json| match number.as_i64() {
        Some(integer) => i32::try_from(integer).ok().map(f64::from),
        None => number.as_f64().filter(|_| number.is_f64()),
    };
    match (
        left.as_str().zip(right.as_str()),
        left.as_i64().zip(right.as_i64()),
    ) {
        (Some((left, right)), _) => Some(left.cmp(right)),
        (_, Some((left, right))) => Some(left.cmp(&right)),
        _ => exact(left)?.partial_cmp(&exact(right)?),
    }
}
