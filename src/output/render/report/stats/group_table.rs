//! A table of all groups, the most troubled first, followed by their timelines in that order.

use std::{
    cmp::Reverse,
    fmt::{self, Write},
};

use super::{
    count,
    groups::{TimelineStyle, timeline_text},
    text_table::{Align, LineWidth, TextTable},
};
use crate::analysis::model::{Truncation, escape_str};
use crate::analysis::stats::{Group, GroupAnalysis, GroupEventKind, GroupKind, Trigger};
use crate::protocol::event::counted;
use crate::protocol::schema::error_codes::REBALANCE_IN_PROGRESS;

/// The width of the table when the output is not a terminal.
const DEFAULT_WIDTH: usize = 80;

/// Writes the table of groups and their timelines.
pub(crate) fn groups_text(
    out: &mut impl Write,
    groups: &[Group],
    style: TimelineStyle,
    line_width: LineWidth,
) -> fmt::Result {
    let rows = by_trouble(groups);
    let line_width = match line_width {
        _ if style.truncation == Truncation::Wide => LineWidth::Free(DEFAULT_WIDTH),
        LineWidth::Free(_) => LineWidth::Bound(DEFAULT_WIDTH),
        bound => bound,
    };
    let mut table = TextTable::new(vec![
        ("group", Align::Left),
        ("kind", Align::Left),
        ("members", Align::Right),
        ("rebalances", Align::Right),
        ("errors", Align::Right),
        ("problems", Align::Left),
    ])
    .within(line_width, &["kind", "errors"]);
    for (trouble, analysis) in &rows {
        let group = analysis.group;
        table.push(vec![
            escape_str(&group.id),
            group.kind.map_or("", GroupKind::name).to_owned(),
            count(group.members.len() as u64),
            trouble.n_rebalances.to_string(),
            count(trouble.n_errors),
            trouble.problems(),
        ]);
    }
    let bold = style.palette.title();
    writeln!(out, "{bold}{}{bold:#}", counted(groups.len(), "group"))?;
    table.write(out, style.palette)?;
    for (_, analysis) in &rows {
        writeln!(out)?;
        timeline_text(out, analysis, style)?;
    }
    Ok(())
}

/// Analyses the groups, and puts the most troubled first.
pub(crate) fn by_trouble(groups: &[Group]) -> Vec<(Trouble, GroupAnalysis<'_>)> {
    let analyses = groups.iter().map(GroupAnalysis::of);
    let mut rows: Vec<_> = analyses.map(|of| (Trouble::of(&of), of)).collect();
    rows.sort_by_key(|(trouble, _)| Reverse(*trouble));
    rows
}

/// What is wrong with a group, by descending importance.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Trouble {
    has_loop: bool,
    n_poll_timeouts: usize,
    n_unowned: usize,
    n_expired: usize,
    pub(crate) n_errors: u64,
    pub(crate) n_rebalances: usize,
}

impl Trouble {
    fn of(analysis: &GroupAnalysis<'_>) -> Trouble {
        let errors = analysis.group.events.iter().map(|event| match event.what {
            GroupEventKind::Failed(failure) if failure.code != REBALANCE_IN_PROGRESS => {
                failure.count
            }
            _ => 0,
        });
        let rebalances = analysis.rebalances.iter();
        Trouble {
            has_loop: !analysis.loops.is_empty(),
            n_poll_timeouts: analysis.poll_timeouts.len(),
            n_unowned: analysis.n_unowned(),
            n_expired: rebalances
                .filter(|of| of.trigger == Trigger::SessionExpired)
                .count(),
            n_errors: errors.sum(),
            n_rebalances: analysis.n_rebalances(),
        }
    }

    pub(crate) fn problems(self) -> String {
        let counts = [
            (self.n_poll_timeouts, "poll timeout"),
            (self.n_unowned, "unowned partition"),
            (self.n_expired, "expired session"),
        ];
        let counts = counts.into_iter().filter(|(n, _)| *n > 0);
        let mut parts = Vec::from_iter(self.has_loop.then(|| "loop".to_owned()));
        parts.extend(counts.map(|(n, noun)| counted(n, noun)));
        parts.join(", ")
    }
}
