//! Finds the times to which a filter confines `time`, as `--since` and `--until` do.

use cel::{
    IdedExpr,
    common::ast::{Expr, LiteralValue, operators as op},
};
use jiff::Timestamp;

use super::clock::TimeOfDay;
use crate::analysis::history::periods::{Period, Periods};
use crate::protocol::event::DAY;

/// The bounds on `time` among the terms that a filter joins with `&&`.
#[derive(Default)]
pub(super) struct Window {
    since: Vec<Bound>,
    until: Vec<Bound>,
}

enum Bound {
    /// Nanoseconds since the Unix epoch.
    Instant(i64),
    Daily(TimeOfDay),
}

impl Window {
    /// Adds `term` if it is a bound, and returns whether it is.
    pub(super) fn add(&mut self, term: &IdedExpr) -> bool {
        let Expr::Call(call) = &term.expr else { return false };
        let (small, large) = match (call.func_name.as_str(), call.args.as_slice()) {
            (op::LESS | op::LESS_EQUALS, [a, b]) => (a, b),
            (op::GREATER | op::GREATER_EQUALS, [a, b]) => (b, a),
            _ => return false,
        };
        let is_time = |arg: &IdedExpr| matches!(&arg.expr, Expr::Ident(name) if name == "time");
        match (Bound::of(small), Bound::of(large)) {
            (Some(bound), None) if is_time(large) => self.since.push(bound),
            (None, Some(bound)) if is_time(small) => self.until.push(bound),
            _ => return false,
        }
        true
    }

    /// The selected times of a capture; `None` if there are no bounds. Two times of day select that
    /// period of every day. Any other stands for its occurrence nearest to the capture's middle.
    pub(super) fn periods(&self, capture: Period) -> Option<Periods> {
        match (self.since.as_slice(), self.until.as_slice()) {
            ([], []) => None,
            ([Bound::Daily(since)], [Bound::Daily(until)]) => {
                let first = since.nearest_to(capture.start.saturating_sub(DAY / 2));
                let length = until.nearest_to(first.saturating_add(DAY / 2)) - first;
                let starts = (first..=capture.end.saturating_add(DAY / 2)).step_by(DAY as usize);
                Some(starts.map(|start| Period::new(start, start.saturating_add(length))).collect())
            }
            (since, until) => {
                let instant = |bound: &Bound| match bound {
                    Bound::Instant(time) => *time,
                    Bound::Daily(time) => time.nearest_to(capture.start.midpoint(capture.end)),
                };
                let start = since.iter().map(instant).max().unwrap_or(i64::MIN);
                let end = until.iter().map(instant).min().unwrap_or(i64::MAX);
                Some((start <= end).then_some(Period::new(start, end)).into_iter().collect())
            }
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
