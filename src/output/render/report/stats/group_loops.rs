//! Folds the middle of a rebalance loop into a count of its causes.

use std::{
    fmt::{self, Write},
    ops::Range,
};

use crate::analysis::history::groups::GroupAnalysis;
use crate::analysis::model::escape_str;
use crate::output::render::text::Palette;
use crate::protocol::event::{Severity, counted};

/// Rebalances shown in full at the start of a folded loop. Its last one is also shown.
const N_UNFOLDED: usize = 2;

/// The hidden part of a loop, as ranges of the group's events and rebalances.
pub(super) struct Fold {
    pub(super) events: Range<usize>,
    rebalances: Range<usize>,
}

pub(super) fn folds(analysis: &GroupAnalysis<'_>) -> Vec<Fold> {
    let events = &analysis.group.events;
    let first_event = |rebalance: usize| {
        let start = analysis.group.epochs.get(rebalance)?.start;
        Some(events.partition_point(|event| event.time < start))
    };
    let folds = analysis.loops.iter().filter_map(|range| {
        let rebalances = range.start + N_UNFOLDED..range.end - 1;
        let events = first_event(rebalances.start)?..first_event(rebalances.end)?;
        (rebalances.len() > 1 && !events.is_empty()).then_some(Fold { events, rebalances })
    });
    folds.collect()
}

pub(super) fn write_fold(
    out: &mut impl Write,
    analysis: &GroupAnalysis<'_>,
    fold: &Fold,
    palette: Palette,
) -> fmt::Result {
    const MAX_CAUSES: usize = 5;
    let rebalances = analysis.rebalances.get(fold.rebalances.clone());
    let rebalances = rebalances.unwrap_or_default();
    let warning = palette.severity(Severity::Warning);
    writeln!(
        out,
        "  {warning}rebalance loop: {} folded (--all shows their {}){warning:#}",
        counted(rebalances.len(), "rebalance"),
        counted(fold.events.len(), "event"),
    )?;
    let causes = analysis.count_causes(rebalances);
    for (cause, n) in causes.iter().take(MAX_CAUSES) {
        writeln!(out, "    {n:>4}  {}", escape_str(cause))?;
    }
    match causes.iter().skip(MAX_CAUSES).map(|(_, n)| n).sum::<usize>() {
        0 => Ok(()),
        n => writeln!(out, "    {n:>4}  other causes"),
    }
}
