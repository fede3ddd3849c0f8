//! Finds the parts of the key and value that a record filter reads. Each constant path becomes a
//! variable, so that only the value at its end is converted to CEL.

use cel::{IdedExpr, common::ast::Expr};

use super::references::{Reference, Step, Usage, keep, visit};
use crate::analysis::model::RecordRow;
use crate::protocol::records::Payload;
use crate::protocol::value_format::{ExactPart, Projection};

#[derive(Default)]
pub(super) struct RecordPaths {
    pub(super) key: Projection,
    pub(super) value: Projection,
    /// Whether the filter reads any field of either.
    pub(super) has_fields: bool,
    /// The paths of the variables `#0`, `#1` and so on, which cannot appear in source text.
    variables: Vec<(Payload, Vec<Step>)>,
}

impl RecordPaths {
    /// Replaces each constant path into a record's key or value, such as `value.id`, with a
    /// variable.
    pub(super) fn extract(expr: &mut IdedExpr) -> RecordPaths {
        let mut paths = RecordPaths::default();
        visit(expr, &mut |expr, usage, scopes| {
            let Some(Reference::Payload(payload, steps)) = scopes.resolve(expr) else {
                return;
            };
            let root = match payload {
                Payload::Key => &mut paths.key,
                Payload::Value => &mut paths.value,
            };
            keep(root, &steps, usage);
            paths.has_fields = true;
            if usage != Usage::Presence && !steps.contains(&Step::Any) {
                expr.expr = Expr::Ident(format!("#{}", paths.variables.len()));
                paths.variables.push((payload, steps));
            }
        });
        paths
    }

    /// Whether a variable stands for a path into `payload`.
    pub(super) fn leads_into(&self, payload: Payload) -> bool {
        self.variables.iter().any(|(own, _)| *own == payload)
    }

    /// The path into a record's key or value that a generated variable such as `#0` stands for.
    pub(super) fn named(&self, name: &str) -> Option<&(Payload, Vec<Step>)> {
        self.variables.get(name.strip_prefix('#')?.parse::<usize>().ok()?)
    }

    /// The value of the variable `name`; `None` if it is not a path, or if `row` lacks that part.
    pub(super) fn value<'r>(&self, name: &str, row: &'r RecordRow<'_>) -> Option<ExactPart<'r>> {
        let (payload, steps) = self.named(name)?;
        let root = row.fields(*payload).unwrap_or(ExactPart::NULL);
        steps.iter().try_fold(root, |json, step| match step {
            Step::Member(name) => json.get(name),
            Step::Element(idx) => json.get(usize::try_from(*idx).ok()?),
            Step::Any => None,
        })
    }
}
