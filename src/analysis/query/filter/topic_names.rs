//! Lets a filter select a topic by its inferred name as well as by its id.

use std::collections::BTreeSet;

use cel::{
    IdedExpr,
    common::ast::{Expr, LiteralValue},
};

use super::constants::operands;

/// The string literals of a filter, any of which may name a topic.
#[derive(Debug, Default)]
pub(super) struct QuotedNames(BTreeSet<String>);

impl QuotedNames {
    pub(super) fn of(expr: &mut IdedExpr) -> QuotedNames {
        let mut names = BTreeSet::new();
        let mut pending = vec![expr];
        while let Some(expr) = pending.pop() {
            if let Expr::Literal(LiteralValue::String(text)) = &expr.expr {
                names.insert(text.inner().to_owned());
            }
            pending.extend(operands(expr));
        }
        QuotedNames(names)
    }

    /// What the filter sees of a topic: the inferred name if it quotes that name and not the id, and
    /// otherwise the topic as JSON lists it.
    pub(super) fn topic<'t>(&self, listed: &'t str, inferred: Option<&'t str>) -> &'t str {
        inferred.filter(|&name| self.0.contains(name) && !self.0.contains(listed)).unwrap_or(listed)
    }
}
