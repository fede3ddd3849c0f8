//! Finds the topics that a filter names, and lets it select one by its inferred name as well as by its id.

use std::collections::BTreeSet;

use cel::{
    IdedExpr,
    common::ast::{Expr, LiteralValue, operators as op},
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

    /// Whether one of them is `topic`, or a partition of it.
    pub(super) fn has_topic(&self, topic: &str) -> bool {
        let is_partition = |name: &String| {
            name.rsplit_once('-')
                .is_some_and(|(own, index)| own == topic && index.parse::<u32>().is_ok())
        };
        self.0.contains(topic) || self.0.iter().any(is_partition)
    }

    /// What the filter sees of a topic: the inferred name if it quotes that name and not the id, and
    /// otherwise the topic as JSON lists it.
    pub(super) fn topic<'t>(&self, listed: &'t str, inferred: Option<&'t str>) -> &'t str {
        inferred.filter(|&name| self.0.contains(name) && !self.0.contains(listed)).unwrap_or(listed)
    }
}

/// The members that the list `variable` must have for `expr` to be true, as with `"orders" in topics && …`.
pub(super) fn required_in(variable: &str, expr: &IdedExpr) -> Vec<String> {
    let (mut topics, mut pending) = (Vec::new(), vec![expr]);
    while let Some(expr) = pending.pop() {
        let Expr::Call(call) = &expr.expr else {
            continue;
        };
        match (call.func_name.as_str(), call.args.as_slice()) {
            (op::LOGICAL_AND, operands) => pending.extend(operands),
            (op::IN, [name, list]) if matches!(&list.expr, Expr::Ident(it) if it == variable) => {
                if let Expr::Literal(LiteralValue::String(name)) = &name.expr {
                    topics.push(name.inner().to_owned());
                }
            }
            _ => {}
        }
    }
    topics
}
