//! Lets `group` and `transactional_id` be used as strings although an exchange can name several.
//!
//! Each comparison that uses one is wrapped in a macro over all ids of the exchange, so that
//! `group == "x"` becomes `@group.exists(group, group == "x")`. `!=` uses `all`, and so stays the
//! opposite of `==`.

use cel::{
    Env, IdedExpr,
    common::ast::{Expr, operators as op},
};

use super::{constants::operands, syntax::parse};
use crate::analysis::query::error::QueryError;
use crate::source::session::Entity;

/// The prefix of the hidden variable that lists an exchange's group ids or transactional ids. Users
/// cannot type the prefix. An exchange without such ids has a list with a single null.
pub(super) const LIST_PREFIX: char = '@';

/// The levels that a macro adds to the syntax tree.
pub(super) const ADDED_DEPTH: usize = 3;

/// Wraps each condition of `expr` that uses `group` or `transactional_id` in a macro over all such
/// ids of the exchange. Returns whether any condition was wrapped.
pub(super) fn quantify(expr: &mut IdedExpr, entity: Entity, env: &Env) -> Result<bool, QueryError> {
    if !mentions(expr, entity.name()) {
        return Ok(false);
    }
    let operator = match &expr.expr {
        Expr::Call(call) => call.func_name.as_str(),
        _ => "",
    };
    let quantifier = match operator {
        op::LOGICAL_AND | op::LOGICAL_OR | op::LOGICAL_NOT | op::CONDITIONAL => {
            for operand in operands(expr) {
                quantify(operand, entity, env)?;
            }
            return Ok(true);
        }
        op::NOT_EQUALS => "all",
        _ => "exists",
    };
    let text = format!("ids.{quantifier}({}, condition)", entity.name());
    let (mut wrapped, _) = parse(env, &text)?;
    let list = Expr::Ident(format!("{LIST_PREFIX}{}", entity.name()));
    substitute(&mut wrapped, "ids", &list);
    substitute(&mut wrapped, "condition", &expr.expr);
    *expr = wrapped;
    Ok(true)
}

/// Whether `expr` uses the variable `name`, other than as the variable of a macro.
fn mentions(expr: &mut IdedExpr, name: &str) -> bool {
    match &mut expr.expr {
        Expr::Ident(ident) => ident == name,
        Expr::Comprehension(parts) if parts.iter_var == name => {
            mentions(&mut parts.iter_range, name)
        }
        _ => operands(expr).into_iter().any(|operand| mentions(operand, name)),
    }
}

fn substitute(expr: &mut IdedExpr, placeholder: &str, with: &Expr) {
    if matches!(&expr.expr, Expr::Ident(name) if name == placeholder) {
        expr.expr = with.clone();
        return;
    }
    for operand in operands(expr) {
        substitute(operand, placeholder, with);
    }
}
