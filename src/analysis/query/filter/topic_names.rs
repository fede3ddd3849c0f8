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

/// The topics that an exchange must have for `expr` to be true, as with `"orders" in topics && …`.
pub(super) fn required_topics(expr: &IdedExpr) -> Vec<String> {
    let (mut topics, mut pending) = (Vec::new(), vec![expr]);
    while let Some(expr) = pending.pop() {
        match &expr.expr {
            Expr::Call(call) if call.func_name == op::LOGICAL_AND => pending.extend(&call.args),
            _ => topics.extend(member_of("topics", expr).map(str::to_owned)),
        }
    }
    topics
}

/// The name in `"name" in variable`.
pub(super) fn member_of<'e>(variable: &str, expr: &'e IdedExpr) -> Option<&'e str> {
    let Expr::Call(call) = &expr.expr else { return None };
    let (op::IN, [name, list]) = (call.func_name.as_str(), call.args.as_slice()) else {
        return None;
    };
    match (&name.expr, &list.expr) {
        (Expr::Literal(LiteralValue::String(name)), Expr::Ident(list)) if list == variable => {
            Some(name.inner())
        }
        _ => None,
    }
}
