//! Constant folding for filters.
//!
//! Timestamps, durations, patterns and subnets are parsed once at compile time, so an invalid one is
//! reported at its position and a valid one costs nothing per exchange. Calls are also redirected
//! here where the `cel` crate departs from the specification (UTC, RE2).

use std::sync::Arc;

use cel::{
    Context, ExecutionError, IdedExpr, Value,
    common::ast::{CallExpr, EntryExpr, Expr, LiteralValue},
    extractors::This,
};
use chrono::{DateTime, FixedOffset};

use super::{functions::Function, re2, source_map::SourceMap};
use crate::analysis::query::{error::QueryError, subnet::Subnet};

const EXPECTED_SUBNET: &str = "inSubnet expects a literal such as \"10.0.0.0/8\"";

/// Replaces constant calls in `expr` with variables and functions that are added to `context`.
///
/// # Errors
/// An invalid timestamp, duration, time zone, pattern or subnet.
pub(super) fn fold(
    expr: &mut IdedExpr,
    source_map: &SourceMap<'_>,
    context: &mut Context<'static, 'static>,
) -> Result<(), QueryError> {
    ConstantFolder { source_map, context, n_folded: 0 }.fold(expr)
}

/// The direct subexpressions of `expr`. Those of a macro start with its list.
pub(super) fn operands(expr: &mut IdedExpr) -> Vec<&mut IdedExpr> {
    match &mut expr.expr {
        Expr::Call(call) => {
            let target = call.target.as_deref_mut();
            target.into_iter().chain(&mut call.args).collect()
        }
        Expr::Comprehension(parts) => vec![
            &mut parts.iter_range,
            &mut parts.accu_init,
            &mut parts.loop_cond,
            &mut parts.loop_step,
            &mut parts.result,
        ],
        Expr::List(list) => list.elements.iter_mut().collect(),
        Expr::Map(map) => {
            let mut operands = Vec::new();
            for entry in &mut map.entries {
                if let EntryExpr::MapEntry(entry) = &mut entry.expr {
                    operands.extend([&mut entry.key, &mut entry.value]);
                }
            }
            operands
        }
        Expr::Select(select) => vec![&mut *select.operand],
        Expr::Ident(_) | Expr::Literal(_) | Expr::Struct(_) | Expr::Unspecified => Vec::new(),
    }
}

struct ConstantFolder<'f> {
    source_map: &'f SourceMap<'f>,
    context: &'f mut Context<'static, 'static>,
    n_folded: usize,
}

impl ConstantFolder<'_> {
    fn fold(&mut self, expr: &mut IdedExpr) -> Result<(), QueryError> {
        if let Expr::Call(call) = &expr.expr
            && let Some(folded) = self.call(expr, call)?
        {
            expr.expr = folded;
        }
        if let Some(list) = self.literal_list(expr) {
            expr.expr = self.constant(list);
        }
        for operand in operands(expr) {
            self.fold(operand)?;
        }
        if let Some(call) = self.conforming_call(expr) {
            expr.expr = Expr::Call(call);
        }
        Ok(())
    }

    /// The value of a list of literals, which would otherwise be built for every exchange.
    fn literal_list(&self, expr: &IdedExpr) -> Option<Value> {
        let Expr::List(list) = &expr.expr else {
            return None;
        };
        let is_literal = |element: &IdedExpr| matches!(element.expr, Expr::Literal(_));
        // Lists of fewer than two elements are not folded, because the evaluator recognises
        // expanded macros by such lists.
        let is_constant = list.elements.len() > 1 && list.elements.iter().all(is_literal);
        is_constant.then(|| Value::resolve(expr, self.context).ok())?
    }

    /// The replacement for a call of `timestamp` or `matches` with a computed argument.
    fn conforming_call(&mut self, expr: &IdedExpr) -> Option<CallExpr> {
        let Expr::Call(call) = &expr.expr else {
            return None;
        };
        let func_name = self.name();
        let args = match call.func_name.as_str() {
            "timestamp" => {
                self.context.add_function(&func_name, in_utc).ok()?;
                vec![expr.clone()]
            }
            "matches" => {
                self.context.add_function(&func_name, is_match).ok()?;
                let target = call.target.as_deref();
                target.into_iter().chain(&call.args).cloned().collect()
            }
            _ => return None,
        };
        Some(CallExpr { func_name, target: None, args })
    }

    fn call(&mut self, expr: &IdedExpr, call: &CallExpr) -> Result<Option<Expr>, QueryError> {
        let Some(last) = call.args.last() else {
            return Ok(None);
        };
        let name = call.func_name.as_str();
        let Expr::Literal(LiteralValue::String(text)) = &last.expr else {
            if name == "inSubnet" {
                return Err(self.source_map.error(last, EXPECTED_SUBNET.to_owned()));
            }
            return Ok(None);
        };
        match name {
            "timestamp" | "duration" => {
                let value = Value::resolve(expr, self.context);
                let value = value.map_err(|_| {
                    let expected = match name {
                        "timestamp" => "a time such as 2026-11-01T10:00:00Z",
                        _ => "a duration such as 1h30m, 1.5s or 200ms",
                    };
                    self.source_map.error(last, format!("{name} expects {expected}"))
                })?;
                Ok(Some(self.constant(match value {
                    Value::Timestamp(time) => Value::Timestamp(in_utc(time)),
                    value => value,
                })))
            }
            "matches" => {
                let pattern = re2::compile(text.inner()).map_err(|error| {
                    let error = error.to_string();
                    let reason = error.lines().last().unwrap_or_default();
                    let reason = reason.trim_start_matches("error: ");
                    self.source_map.error(last, format!("invalid regular expression: {reason}"))
                })?;
                Ok(self.text_test(call, move |text| pattern.is_match(text)))
            }
            "inSubnet" => {
                let subnet = Subnet::parse(text.inner())
                    .ok_or_else(|| self.source_map.error(last, EXPECTED_SUBNET.to_owned()))?;
                Ok(self.text_test(call, move |text| subnet.contains_text(text)))
            }
            _ if Function::takes_time_zone(name) => self.check_time_zone(call, last).map(|()| None),
            _ => Ok(None),
        }
    }

    /// A call of `test` on the receiver of `call`, which may be its first argument.
    fn text_test(
        &mut self,
        call: &CallExpr,
        test: impl Fn(&str) -> bool + Send + Sync + 'static,
    ) -> Option<Expr> {
        let func_name = self.name();
        let function = move |This(text): This<Arc<String>>| test(&text);
        // The name is freshly generated, so registering it is not expected to fail.
        self.context.add_function(&func_name, function).ok()?;
        let receiver = match (&call.target, &call.args[..]) {
            (Some(target), _) => target.clone(),
            (None, [receiver, _]) => Box::new(receiver.clone()),
            _ => return None,
        };
        Some(Expr::Call(CallExpr { func_name, target: Some(receiver), args: Vec::new() }))
    }

    /// Validates the time zone argument of `call` by evaluating the call on a fixed timestamp.
    fn check_time_zone(&mut self, call: &CallExpr, zone: &IdedExpr) -> Result<(), QueryError> {
        let node = |expr| IdedExpr { id: zone.id, expr };
        let epoch = self.constant(Value::Timestamp(DateTime::UNIX_EPOCH.fixed_offset()));
        let probe =
            node(Expr::Call(CallExpr { target: Some(Box::new(node(epoch))), ..call.clone() }));
        Value::resolve(&probe, self.context).map(drop).map_err(|_| {
            let message = "unknown time zone; expected one such as Europe/Berlin or +02:00";
            self.source_map.error(zone, message.to_owned())
        })
    }

    fn constant(&mut self, value: Value) -> Expr {
        let name = self.name();
        self.context.add_variable_from_value(name.clone(), value);
        Expr::Ident(name)
    }

    /// A fresh identifier that cannot appear in source text.
    fn name(&mut self) -> String {
        self.n_folded += 1;
        format!("@{}", self.n_folded)
    }
}

/// A CEL timestamp is an instant; the `cel` crate would keep the offset it was written with.
fn in_utc(time: DateTime<FixedOffset>) -> DateTime<FixedOffset> {
    time.to_utc().fixed_offset()
}

fn is_match(text: Arc<String>, pattern: Arc<String>) -> Result<bool, ExecutionError> {
    let pattern =
        re2::compile(&pattern).map_err(|error| ExecutionError::function_error("matches", error))?;
    Ok(pattern.is_match(&text))
}
