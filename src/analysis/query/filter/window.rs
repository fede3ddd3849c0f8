//! Finds the period to which a filter confines `time`, as `--since` and `--until` do.

use cel::{
    IdedExpr,
    common::ast::{Expr, LiteralValue, operators as op},
};
use jiff::Timestamp;

use super::clock::TimeOfDay;
use crate::analysis::history::periods::Period;

/// The bounds on `time` among the terms that a filter joins with `&&`.
#[derive(Default)]
pub(super) struct Window {
    since: Vec<Bound>,
    until: Vec<Bound>,
    pub(super) n_other_terms: usize,
}

enum Bound {
    /// Nanoseconds since the Unix epoch.
    Instant(i64),
    Daily(TimeOfDay),
}

impl Window {
    pub(super) fn of(expr: &IdedExpr) -> Window {
        let mut window = Window::default();
        window.add(expr);
        window
    }

    fn add(&mut self, expr: &IdedExpr) {
        let Expr::Call(call) = &expr.expr else {
            self.n_other_terms += 1;
            return;
        };
        let is_time = |arg: &IdedExpr| matches!(&arg.expr, Expr::Ident(name) if name == "time");
        let (bounds, limit) = match (call.func_name.as_str(), call.args.as_slice()) {
            (op::LOGICAL_AND, terms) => return terms.iter().for_each(|term| self.add(term)),
            (op::GREATER | op::GREATER_EQUALS, [a, b]) if is_time(a) => (&mut self.since, b),
            (op::LESS | op::LESS_EQUALS, [a, b]) if is_time(a) => (&mut self.until, b),
            _ => {
                self.n_other_terms += 1;
                return;
            }
        };
        bounds.extend(Bound::of(limit));
    }

    /// The period, with each time of day at its occurrence nearest to `near`; `None` if the filter
    /// has no bounds.
    pub(super) fn period(&self, near: i64) -> Option<Period> {
        let instant = |bound: &Bound| match bound {
            Bound::Instant(time) => *time,
            Bound::Daily(time) => time.nearest_to(near),
        };
        match (self.since.iter().map(instant).max(), self.until.iter().map(instant).min()) {
            (None, None) => None,
            (start, end) => Some(Period::new(start.unwrap_or(i64::MIN), end.unwrap_or(i64::MAX))),
        }
    }
}

impl Bound {
    fn of(expr: &IdedExpr) -> Option<Bound> {
        match &expr.expr {
            Expr::Call(call) if call.func_name == "timestamp" => Bound::of(call.args.first()?),
            Expr::Literal(LiteralValue::String(text)) => match text.inner().parse::<Timestamp>() {
                Ok(instant) => instant.as_nanosecond().try_into().ok().map(Bound::Instant),
                Err(_) => TimeOfDay::parse(text.inner()).map(Bound::Daily),
            },
            _ => None,
        }
    }
}
