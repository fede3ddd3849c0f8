//! Compares timestamps with times of day, as in `time > "13:07:53"`.
//!
//! A lower and an upper bound that are joined by `&&` select that period of any day, and may span
//! midnight. Any other time of day stands for its occurrence nearest to the timestamp.

use cel::{
    Context, IdedExpr,
    common::ast::{CallExpr, Expr, LiteralValue, operators as op},
};
use chrono::{DateTime, FixedOffset, Timelike};
use jiff::civil::Time;

use super::constants::operands;
use crate::protocol::event::DAY;

const SECOND: i64 = 1_000_000_000;

/// A time of day in UTC.
#[derive(Clone, Copy, Debug)]
pub(super) struct TimeOfDay {
    /// Nanoseconds since midnight.
    nanos: i64,
    /// The precision to which a time of day was written, in nanoseconds: one minute for `9:05`,
    /// which therefore equals 09:05:30.
    precision: i64,
}

impl TimeOfDay {
    /// Parses `9:05`, `09:05:30` or `09:05:30.25`.
    pub(super) fn parse(text: &str) -> Option<TimeOfDay> {
        let is_clock = text.chars().all(|c| matches!(c, '0'..='9' | ':' | '.'));
        let padding = if text.find(':')? == 1 { "0" } else { "" };
        let time: Time = format!("{padding}{text}").parse().ok()?;
        let precision = match text.split_once('.') {
            Some((_, digits)) => SECOND / 10_i64.checked_pow(digits.len().try_into().ok()?)?,
            None if text.matches(':').count() == 1 => 60 * SECOND,
            None => SECOND,
        };
        let nanos = time.duration_since(Time::midnight()).as_nanos();
        let nanos = i64::try_from(nanos).ok()?;
        is_clock.then_some(TimeOfDay { nanos, precision })
    }

    /// The end of the period that it stands for: 09:06 for `9:05`.
    pub(super) fn end(self) -> TimeOfDay {
        TimeOfDay { nanos: self.nanos + self.precision, ..self }
    }

    /// The occurrence within 12 hours of `time`. Both are in nanoseconds since the Unix epoch.
    pub(super) fn nearest_to(self, time: i64) -> i64 {
        let lead = (self.nanos - time.rem_euclid(DAY) + DAY / 2).rem_euclid(DAY) - DAY / 2;
        time.saturating_add(lead)
    }
}

/// Replaces each comparison of a timestamp with a time of day by a function that is added to
/// `context`. `literals` holds the expression ids of the times of day.
pub(super) fn rewrite(
    expr: &mut IdedExpr,
    literals: &[u64],
    context: &mut Context<'static, 'static>,
) {
    if literals.is_empty() {
        return;
    }
    let mut terms = Vec::new();
    collect_conjuncts(expr, &mut terms);
    let found = terms.iter().map(|term| Comparison::of(term, literals));
    let found: Vec<Option<Comparison>> = found.collect();
    for (term, comparison) in terms.into_iter().zip(&found) {
        if let Some(comparison) = comparison {
            let origin = comparison.origin(found.iter().flatten());
            comparison.install(term, origin, context);
        }
        for operand in operands(term) {
            rewrite(operand, literals, context);
        }
    }
}

fn collect_conjuncts<'e>(expr: &'e mut IdedExpr, terms: &mut Vec<&'e mut IdedExpr>) {
    if matches!(&expr.expr, Expr::Call(call) if call.func_name == op::LOGICAL_AND) {
        for operand in operands(expr) {
            collect_conjuncts(operand, terms);
        }
    } else {
        terms.push(expr);
    }
}

/// A timestamp compared with a time of day.
struct Comparison {
    subject: IdedExpr,
    bound: TimeOfDay,
    /// The comparison's results for a timestamp before, at and after the time of day.
    results: [bool; 3],
}

impl Comparison {
    fn of(expr: &IdedExpr, literals: &[u64]) -> Option<Comparison> {
        let Expr::Call(call) = &expr.expr else {
            return None;
        };
        let mut results = match call.func_name.as_str() {
            op::LESS => [true, false, false],
            op::LESS_EQUALS => [true, true, false],
            op::EQUALS => [false, true, false],
            op::NOT_EQUALS => [true, false, true],
            op::GREATER_EQUALS => [false, true, true],
            op::GREATER => [false, false, true],
            _ => return None,
        };
        let (subject, literal) = match call.args.as_slice() {
            [subject, literal] if literals.contains(&literal.id) => (subject, literal),
            [literal, subject] if literals.contains(&literal.id) => {
                results.reverse();
                (subject, literal)
            }
            _ => return None,
        };
        let Expr::Literal(LiteralValue::String(text)) = &literal.expr else {
            return None;
        };
        Some(Comparison {
            subject: subject.clone(),
            bound: TimeOfDay::parse(text.inner())?,
            results,
        })
    }

    /// The time at which a day starts for this comparison. In `time > "23:00" && time < "01:00"`
    /// that is 23:00, the lower bound. For a single bound, the day starts 12 hours before the
    /// bound.
    fn origin<'c>(&self, conjuncts: impl Iterator<Item = &'c Comparison>) -> i64 {
        let same = conjuncts.filter(|conjunct| is_same_variable(&conjunct.subject, &self.subject));
        let bounds: Vec<_> =
            same.map(|conjunct| (conjunct.results, conjunct.bound.nanos)).collect();
        match bounds.as_slice() {
            [([false, _, true], start), ([true, _, false], _)]
            | [([true, _, false], _), ([false, _, true], start)] => *start,
            _ => self.bound.nanos - DAY / 2,
        }
    }

    fn install(&self, expr: &mut IdedExpr, origin: i64, context: &mut Context<'static, 'static>) {
        let [before, at, after] = self.results;
        let bound = (self.bound.nanos - origin).rem_euclid(DAY);
        let width = if before == after { self.bound.precision } else { 1 };
        let compare = move |time: DateTime<FixedOffset>| {
            let time = time.to_utc();
            let seconds = i64::from(time.num_seconds_from_midnight());
            let nanos = seconds * SECOND + i64::from(time.nanosecond());
            match (nanos - origin).rem_euclid(DAY) - bound {
                ..0 => before,
                late if late < width => at,
                _ => after,
            }
        };
        // The generated function name cannot appear in a filter's text, and the id makes it unique.
        let func_name = format!("@clock{}", expr.id);
        if context.add_function(&func_name, compare).is_ok() {
            expr.expr =
                Expr::Call(CallExpr { func_name, target: None, args: vec![self.subject.clone()] });
        }
    }
}

fn is_same_variable(a: &IdedExpr, b: &IdedExpr) -> bool {
    match (&a.expr, &b.expr) {
        (Expr::Ident(a), Expr::Ident(b)) => a == b,
        (Expr::Select(a), Expr::Select(b)) => {
            a.field == b.field && is_same_variable(&a.operand, &b.operand)
        }
        _ => false,
    }
}
