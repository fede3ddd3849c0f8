//! Replaces the short names of columns, such as `latency` and `conn`, with variables.

use cel::{
    IdedExpr,
    common::ast::{Expr, SelectExpr},
};

use super::constants::operands;
use crate::analysis::model::ExchangeField;
use crate::analysis::query::computed::ComputedField;

/// The variable or member that the exchange column `name` shows, if it is spelt differently.
pub(super) fn exchange_alias(name: &str) -> Option<&'static str> {
    // `key` usually means a record's key, and `error` is a variable of its own.
    if matches!(name, "key" | "error") {
        return None;
    }
    let mut fields = ExchangeField::ALL.iter();
    let member = match fields.find(|field| field.short() == name) {
        Some(field) => field.name(),
        None => ComputedField::named(name)?.name,
    };
    (member != name).then_some(member)
}

/// The filter variable that a heading in a table of records stands for, if spelt differently.
pub(super) fn record_alias(name: &str) -> Option<&'static str> {
    match name {
        "conn" => Some("connection"),
        "part" => Some("partition"),
        _ => None,
    }
}

/// Replaces every free variable of `expr` that has an alias.
pub(super) fn expand_aliases(expr: &mut IdedExpr, alias: fn(&str) -> Option<&'static str>) {
    visit_scoped(expr, &mut Vec::new(), &|expr, bound| {
        let member = match &expr.expr {
            Expr::Ident(name) if !bound.contains(name) => alias(name),
            _ => None,
        };
        match member.map(|member| (member, member.split_once('.'))) {
            Some((_, Some((owner, field)))) => {
                expr.expr = Expr::Select(SelectExpr {
                    // Reusing the alias's expression id makes errors point at the alias in the
                    // filter's text.
                    operand: Box::new(IdedExpr {
                        id: expr.id,
                        expr: Expr::Ident(owner.to_owned()),
                    }),
                    field: field.to_owned(),
                    test: false,
                });
            }
            Some((member, None)) => expr.expr = Expr::Ident(member.to_owned()),
            None => {}
        }
    });
}

/// Calls `visit` on `expr`, then on its operands. `bound` holds the variables of the enclosing
/// macros.
pub(super) fn visit_scoped(
    expr: &mut IdedExpr,
    bound: &mut Vec<String>,
    visit: &dyn Fn(&mut IdedExpr, &[String]),
) {
    visit(expr, bound);
    let mut variable = match &expr.expr {
        Expr::Comprehension(parts) => Some(parts.iter_var.clone()),
        _ => None,
    };
    let n_outer = bound.len();
    for operand in operands(expr) {
        visit_scoped(operand, bound, visit);
        // A macro's variable is in scope after its first operand, the list.
        bound.extend(variable.take());
    }
    bound.truncate(n_outer);
}
