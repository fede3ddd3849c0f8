//! Splits a filter at `&&` and `||`, so that each term can select incidents by its own rule.

use cel::{
    IdedExpr,
    common::ast::{Expr, operators as op},
};

use super::{topic_names::member_of, window::Window};
use crate::analysis::history::{
    focus::{Condition, Name, Term},
    periods::{Period, Periods},
};

/// An expression as it was written, and as it is evaluated. Compiling keeps `&&` and `||` in place,
/// unless their value is constant.
type Part<'f> = (&'f IdedExpr, &'f IdedExpr);

pub(super) struct Splitter<'f> {
    pub(super) capture: Period,
    /// The compiled expression of each [`Term::Test`], by its index.
    pub(super) tests: Vec<&'f IdedExpr>,
}

impl<'f> Splitter<'f> {
    /// The condition of a conjunction, and the times to which its own bounds confine it.
    pub(super) fn conjunction(&mut self, part: Part<'f>) -> (Condition, Option<Periods>) {
        let (mut window, mut terms) = (Window::default(), operands(op::LOGICAL_AND, part));
        terms.retain(|(written, _)| !window.add(written));
        let window = window.periods(self.capture);
        let during = window.clone().map(|periods| Condition::Term(Term::During(periods)));
        let others = terms.into_iter().map(|term| self.disjunction(term));
        (Condition::All(during.into_iter().chain(others).collect()), window)
    }

    fn disjunction(&mut self, part: Part<'f>) -> Condition {
        let alternatives = operands(op::LOGICAL_OR, part);
        if alternatives.len() > 1 {
            let conditions = alternatives.into_iter().map(|it| self.conjunction(it).0);
            return Condition::Any(conditions.collect());
        }
        let ((written, compiled), idx) = (part, self.tests.len());
        self.tests.push(compiled);
        Condition::Term(Term::Test { idx, name: name(written) })
    }
}

/// The operands of a chain of one operator, or else `part` itself.
fn operands<'f>(operator: &str, part: Part<'f>) -> Vec<Part<'f>> {
    let (mut found, mut pending) = (Vec::new(), vec![part]);
    while let Some((written, compiled)) = pending.pop() {
        match (&written.expr, &compiled.expr) {
            (Expr::Call(a), Expr::Call(b))
                if a.func_name == operator && b.func_name == operator =>
            {
                pending.extend(a.args.iter().zip(&b.args).rev());
            }
            _ => found.push((written, compiled)),
        }
    }
    found
}

fn name(term: &IdedExpr) -> Option<Name> {
    if let Some(topic) = member_of("topics", term) {
        return Some(Name { topic: topic.to_owned(), partition: None });
    }
    let (topic, index) = member_of("partitions", term)?.rsplit_once('-')?;
    Some(Name { topic: topic.to_owned(), partition: Some(index.parse().ok()?) })
}
