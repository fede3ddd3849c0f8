//! Compares two outlines, a few batches at a time. Batches with the same bytes stay deferred.

use std::borrow::Cow;

use super::messages::{Difference, differences};
use crate::message::tree::{NodeId, Tree};

/// Successive differences, and the trees that have their nodes.
pub(crate) struct ComparedPart<'t> {
    pub from: Cow<'t, Tree>,
    pub to: Cow<'t, Tree>,
    pub differences: Vec<Difference>,
}

/// What [`differences`] gives for the whole trees, in order. Trees that are whole are one part.
pub(crate) fn differences_in_parts<'t>(
    from: &'t Tree,
    to: &'t Tree,
) -> impl Iterator<Item = ComparedPart<'t>> {
    // A deferred batch that differs is one entry here.
    let outer = differences(from, to);
    let mut start = 0;
    std::iter::from_fn(move || {
        let rest = outer.get(start..).filter(|rest| !rest.is_empty())?;
        let (part, later) = rest.split_at(n_within_budget(from, to, rest));
        let (in_from, in_to): (Vec<_>, Vec<_>) = part.iter().filter_map(paired).unzip();
        let (from, to) = (from.opening(&in_from), to.opening(&in_to));
        let differences = if let (Cow::Borrowed(_), Cow::Borrowed(_)) = (&from, &to) {
            part.to_vec()
        } else {
            let all = differences(&from, &to);
            all.get(start..all.len().saturating_sub(later.len())).unwrap_or_default().to_vec()
        };
        start += part.len();
        Some(ComparedPart { from, to, differences })
    })
}

fn paired(difference: &Difference) -> Option<(NodeId, NodeId)> {
    difference.from.zip(difference.to)
}

/// The number of leading entries of `list` whose batches can be open at once; at least one.
fn n_within_budget(from: &Tree, to: &Tree, list: &[Difference]) -> usize {
    let weight = |tree: &Tree, id| tree.deferred(id).map_or(0, |batch| tree.weight_of(batch));
    let (mut total, max_weight) = (0, from.budget().max_weight.min(to.budget().max_weight));
    let fitting = list.iter().take_while(|difference| {
        let fits = total < max_weight;
        total +=
            paired(difference).map_or(0, |(one, other)| weight(from, one).max(weight(to, other)));
        fits
    });
    fitting.count()
}
