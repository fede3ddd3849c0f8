//! Makes comparisons with the fields of keys and values exact. CEL's own operators round numbers of
//! different types to doubles, and its parser rounds literals.

use std::cmp::Ordering;

use cel::{
    Context, ExecutionError, FunctionContext, IdedExpr, Value,
    common::{
        ast::{Expr, LiteralValue, operators as op},
        types::{CelBool, CelList, CelNull},
        value::{CowVal, Val},
    },
};

use super::{
    long_number::{LongNumber, numeric_order},
    references::{Reference, Scopes, visit},
    source_map::SourceMap,
};
use crate::protocol::value_format::is_rounded;

/// Starts the names of exact operators and literals, which cannot appear in source text.
const EXACT: char = '$';

type Outcome<'b, 'v> = Result<CowVal<'b, 'v>, ExecutionError>;
type Function =
    Box<dyn for<'b, 'v> Fn(&mut FunctionContext<'b, 'v>) -> Outcome<'b, 'v> + Send + Sync>;

/// Replaces the comparisons in `expr` that may meet a long number with functions in `context`.
pub(super) fn rewrite(
    expr: &mut IdedExpr,
    source_map: &SourceMap<'_>,
    context: &mut Context<'static, 'static>,
) {
    visit(expr, &mut |expr, _, scopes| {
        let Expr::Call(call) = &mut expr.expr else {
            return;
        };
        let is_exact_already = match call.func_name.as_str() {
            op::EQUALS | op::NOT_EQUALS | op::IN => call.args.iter().any(is_non_numeric),
            name => accepted_orders(name).is_none(),
        };
        if is_exact_already || !call.args.iter().any(|arg| may_be_field(arg, scopes)) {
            return;
        }
        let function = function(&call.func_name);
        call.func_name.insert(0, EXACT);
        // This can fail only if an earlier comparison has added the same function.
        let _ = context.add_function::<Function, _>(&call.func_name, function);
        call.args.iter_mut().for_each(|arg| restore_digits(arg, source_map, context));
    });
}

/// The orders for which a comparison operator, exact or not, is true.
pub(super) fn accepted_orders(operator: &str) -> Option<fn(Ordering) -> bool> {
    Some(match operator.trim_start_matches(EXACT) {
        op::EQUALS => Ordering::is_eq,
        op::NOT_EQUALS => Ordering::is_ne,
        op::LESS => Ordering::is_lt,
        op::LESS_EQUALS => Ordering::is_le,
        op::GREATER => Ordering::is_gt,
        op::GREATER_EQUALS => Ordering::is_ge,
        _ => return None,
    })
}

/// Whether `error` is about a value that is present, but cannot be compared or computed with.
pub(super) fn is_unusable_value(error: &ExecutionError) -> bool {
    match error {
        ExecutionError::UnsupportedBinaryOperator(_, a, b) => {
            !matches!((a, b), (Value::Null, _) | (_, Value::Null))
        }
        ExecutionError::FunctionError { .. }
        | ExecutionError::Overflow(..)
        | ExecutionError::DivisionByZero(_)
        | ExecutionError::RemainderByZero(_) => true,
        _ => false,
    }
}

fn is_non_numeric(expr: &IdedExpr) -> bool {
    match &expr.expr {
        Expr::Literal(literal) => !matches!(
            literal,
            LiteralValue::Int(_) | LiteralValue::UInt(_) | LiteralValue::Double(_)
        ),
        Expr::List(list) => list.elements.iter().all(is_non_numeric),
        _ => false,
    }
}

/// Whether `expr` may yield a field of a key or value unchanged.
fn may_be_field(expr: &IdedExpr, scopes: &Scopes) -> bool {
    let any = |exprs: &[IdedExpr]| exprs.iter().any(|expr| may_be_field(expr, scopes));
    match (scopes.resolve(expr), &expr.expr) {
        (Some(found), _) => matches!(found, Reference::Payload(..) | Reference::Embedded(_)),
        (_, Expr::Call(call)) => {
            matches!(call.func_name.as_str(), op::INDEX | op::CONDITIONAL | "dyn")
                && any(&call.args)
        }
        (_, Expr::List(list)) => any(&list.elements),
        (_, other) => !matches!(other, Expr::Literal(_)),
    }
}

/// Replaces each literal that the parser has rounded with a constant that has all its digits.
fn restore_digits(
    expr: &mut IdedExpr,
    source_map: &SourceMap<'_>,
    context: &mut Context<'static, 'static>,
) {
    if let Expr::List(list) = &mut expr.expr {
        list.elements.iter_mut().for_each(|element| restore_digits(element, source_map, context));
    } else if let Expr::Literal(LiteralValue::Double(nearest)) = &expr.expr {
        let sign = if nearest.is_sign_negative() { "-" } else { "" };
        let digits = format!("{sign}{}", source_map.token_text(expr));
        if is_rounded(*nearest.inner(), &digits)
            && let Some(number) = LongNumber::parse(&digits)
        {
            let name = format!("{EXACT}{}", expr.id);
            context.add_variable_as_val(name.clone(), Box::new(number));
            expr.expr = Expr::Ident(name);
        }
    }
}

/// The exact form of `in` or of a comparison operator.
fn function(operator: &str) -> Function {
    match (operator, accepted_orders(operator)) {
        (op::EQUALS, _) => binary(|a, b| Some(equals(a, b))),
        (op::NOT_EQUALS, _) => binary(|a, b| Some(!equals(a, b))),
        (_, Some(accepts)) => binary(move |a, b| {
            numeric_order(a, b).or_else(|| a.as_comparer()?.compare(b).ok()).map(accepts)
        }),
        (_, None) => binary(|element, owner| match owner.downcast_ref::<CelList<'_>>() {
            Some(list) => Some(list.inner().iter().any(|other| equals(element, &**other))),
            None => owner.as_container()?.contains(element).ok(),
        }),
    }
}

fn equals(a: &dyn Val, b: &dyn Val) -> bool {
    numeric_order(a, b).map_or_else(|| a.equals(b), Ordering::is_eq)
}

/// A CEL function that fails where `decide` has no result. A null operand then counts as missing.
fn binary(decide: impl Fn(&dyn Val, &dyn Val) -> Option<bool> + Send + Sync + 'static) -> Function {
    Box::new(move |call| {
        let [a, b] = call.args.as_slice() else {
            return Err(ExecutionError::MissingArgumentOrTarget);
        };
        match decide(&**a, &**b) {
            Some(holds) => Ok(CowVal::owned(CelBool::from(holds))),
            None if CelNull.equals(&**a) || CelNull.equals(&**b) => {
                Err(ExecutionError::MissingArgumentOrTarget)
            }
            None => Err(ExecutionError::function_error(call.name, "the types differ")),
        }
    })
}
