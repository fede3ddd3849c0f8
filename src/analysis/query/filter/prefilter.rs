//! Rejects a record from the few bytes of its key or value that decide a filter.
//!
//! Invariant: a record that matches is never rejected. The data need not be validated for that: in
//! a malformed value every path is an error, and an error cannot make a CEL expression true.

use cel::{
    Context, IdedExpr,
    common::{
        ast::{Expr, operators as op},
        value::CowVal,
    },
    context::VariableResolver,
};

use super::{
    convert::to_cel,
    evaluate,
    quantifiers::{Condition, Operand, Quantity, compare, junction},
    record_paths::RecordPaths,
    references::Step,
};
use crate::analysis::model::RecordRow;
use crate::protocol::records::Payload;
use crate::protocol::value_format::{Content, ExactJson, LazyValue};
use crate::source::record_scan::{Mark, Record};

/// A record filter, split at its logical operators.
pub(super) enum Prefilter {
    Not(Box<Prefilter>),
    Junction(Quantity, Vec<Prefilter>),
    Simple(Condition),
    /// A condition that needs the CEL evaluator.
    General(IdedExpr),
}

impl Prefilter {
    pub(super) fn of(expr: &IdedExpr, paths: &RecordPaths) -> Prefilter {
        if let Expr::Call(call) = &expr.expr {
            if let Some(quantity) = junction(call) {
                let operands = call.args.iter().map(|arg| Prefilter::of(arg, paths));
                return Prefilter::Junction(quantity, operands.collect());
            }
            if let (op::LOGICAL_NOT, [negated]) = (call.func_name.as_str(), call.args.as_slice()) {
                return Prefilter::Not(Box::new(Prefilter::of(negated, paths)));
            }
        }
        match Condition::of(expr, None, paths) {
            Some(condition) => Prefilter::Simple(condition),
            None => Prefilter::General(expr.clone()),
        }
    }

    /// Whether the result for `record` may be `wanted`. An error is neither true nor false.
    pub(super) fn may_be(
        &self,
        wanted: bool,
        record: &LazyRecord<'_>,
        context: &Context<'static, 'static>,
    ) -> bool {
        match self {
            Prefilter::Not(negated) => negated.may_be(!wanted, record, context),
            Prefilter::Junction(quantity, operands) => {
                let may_be = |operand: &Prefilter| operand.may_be(wanted, record, context);
                may_combine_to(wanted, *quantity, operands.iter().map(may_be))
            }
            Prefilter::Simple(condition) => Scope::Record(record).allows(condition, wanted),
            Prefilter::General(expr) => evaluate(expr, context, record).ok() != Some(!wanted),
        }
    }
}

/// Whether a junction or quantifier may be `wanted`, given whether each of its operands may be.
fn may_combine_to(
    wanted: bool,
    quantity: Quantity,
    mut operands: impl Iterator<Item = bool>,
) -> bool {
    match (quantity, wanted) {
        (Quantity::Exists, true) | (Quantity::All, false) => operands.any(|may_be| may_be),
        (Quantity::Exists, false) | (Quantity::All, true) => operands.all(|may_be| may_be),
    }
}

/// A record whose key or value has not been decoded.
pub(super) struct LazyRecord<'r> {
    key: Option<LazyValue<'r>>,
    value: Option<LazyValue<'r>>,
    paths: &'r RecordPaths,
    /// Resolves the variables that are not paths, such as `offset`.
    others: &'r dyn VariableResolver,
}

impl<'r> LazyRecord<'r> {
    /// `None` unless one of `paths` leads into a key or value that can be read lazily.
    pub(super) fn of(
        row: &RecordRow<'r>,
        paths: &'r RecordPaths,
        others: &'r dyn VariableResolver,
    ) -> Option<LazyRecord<'r>> {
        let Record { provenance, headers, marks, .. } = row.record;
        let lazy = |payload| {
            if !paths.leads_into(payload) || marks.has(Mark::Control) || row.is_internal() {
                return None;
            }
            let topic = provenance.topic.as_deref();
            LazyValue::of_payload(topic, payload, row.bytes(payload)?, headers.iter())
        };
        let key = lazy(Payload::Key);
        let value = lazy(Payload::Value);
        (key.is_some() || value.is_some()).then_some(LazyRecord { key, value, paths, others })
    }

    fn root(&self, payload: Payload) -> Option<LazyValue<'r>> {
        match payload {
            Payload::Key => self.key,
            Payload::Value => self.value,
        }
    }
}

/// Objects and arrays stay unresolved, because they would have to be decoded.
impl VariableResolver for LazyRecord<'_> {
    fn resolve<'b>(&'b self, name: &str) -> Option<CowVal<'b, 'b>> {
        if matches!(name, "key_fields" | "value_fields") {
            return None;
        }
        let Some((payload, steps)) = self.paths.named(name) else {
            return self.others.resolve(name);
        };
        let found = steps.iter().try_fold(self.root(*payload)?, |owner, step| match step {
            Step::Member(name) => owner.member(name),
            Step::Element(idx) => owner.elements()?.nth(usize::try_from(*idx).ok()?),
            Step::Any => None,
        });
        Some(CowVal::Owned(to_cel(ExactJson::of(found?.scalar()?).root())))
    }
}

/// What the operands of a condition can refer to. A condition on an element does not see the
/// record, because searching that for each element would take quadratic time.
#[derive(Clone, Copy)]
enum Scope<'r> {
    Record(&'r LazyRecord<'r>),
    Element(LazyValue<'r>),
}

/// Why a condition has no result.
#[derive(PartialEq)]
enum Unresolved {
    /// A member is missing, which is an error in CEL.
    Missing,
    /// Only decoding can tell.
    Unknown,
}

impl<'r> Scope<'r> {
    /// Whether the result of `condition` may be `wanted`.
    fn allows(self, condition: &Condition, wanted: bool) -> bool {
        self.try_allows(condition, wanted).unwrap_or_else(|why| why == Unresolved::Unknown)
    }

    fn try_allows(self, condition: &Condition, wanted: bool) -> Result<bool, Unresolved> {
        Ok(match condition {
            Condition::Not(negated) => self.allows(negated, !wanted),
            Condition::Junction(quantity, operands) => {
                let operands = operands.iter().map(|operand| self.allows(operand, wanted));
                may_combine_to(wanted, *quantity, operands)
            }
            Condition::Comparison(left, accepts, right) => {
                let left = match left {
                    Operand::Constant(constant) => constant,
                    path => &self.scalar(path)?,
                };
                let right = match right {
                    Operand::Constant(constant) => constant,
                    path => &self.scalar(path)?,
                };
                accepts(compare(left, right).ok_or(Unresolved::Unknown)?) == wanted
            }
            Condition::Nested(nested) => {
                let elements = self.find(&nested.array)?.elements().ok_or(Unresolved::Unknown)?;
                let allows = |element| Scope::Element(element).allows(&nested.condition, wanted);
                may_combine_to(wanted, nested.quantity, elements.map(allows))
            }
        })
    }

    fn scalar(self, path: &Operand) -> Result<Content, Unresolved> {
        self.find(path)?.scalar().ok_or(Unresolved::Unknown)
    }

    fn find(self, path: &Operand) -> Result<LazyValue<'r>, Unresolved> {
        match (path, self) {
            (Operand::Member(owner, name), _) => {
                self.find(owner)?.member(name).ok_or(Unresolved::Missing)
            }
            (Operand::Root(payload), Scope::Record(record)) => {
                record.root(*payload).ok_or(Unresolved::Unknown)
            }
            (Operand::Element, Scope::Element(element)) => Ok(element),
            _ => Err(Unresolved::Unknown),
        }
    }
}
