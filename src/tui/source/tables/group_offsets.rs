//! The lag of a group, and the lines about its partitions below its row.

use unicode_width::UnicodeWidthStr;

use super::model::{Detail, SortKey, TableCell, Tone};
use crate::analysis::history::OwnershipState;
use crate::analysis::model::escape_unquoted;
use crate::analysis::stats::{GroupOffsets, Owner, PartitionOffsets};
use crate::output::render::cut_to_width;

const UNKNOWN: &str = "?";

const TITLES: [&str; 6] =
    ["partition", "member", "committed", "log end", "lag at end", "lag at commits"];

/// The indexes of the titles whose columns are right-aligned.
const NUMBERS: std::ops::Range<usize> = 2..5;

const MAX_MEMBER_WIDTH: usize = 24;

/// A group's total lag, shown as a lower bound if the lag of any partition is unknown.
pub(super) fn lag_cell(offsets: Option<&GroupOffsets>) -> TableCell {
    match offsets.and_then(GroupOffsets::lag) {
        Some((lag, true)) => TableCell::number(lag.to_string(), lag),
        Some((lag, false)) => TableCell::number(format!("≥{lag}"), lag),
        None => TableCell { key: SortKey::Missing, ..TableCell::text(UNKNOWN).toned(Tone::Dim) },
    }
}

/// A header line, and one aligned line with the owner and offsets of each of a group's partitions.
pub(super) fn partition_lines(offsets: &GroupOffsets) -> Vec<Detail> {
    if offsets.partitions.is_empty() {
        return Vec::new();
    }
    let mut rows = vec![(TITLES.map(str::to_owned), Tone::Dim)];
    rows.extend(offsets.partitions.iter().map(cells));
    let mut widths = [0; TITLES.len()];
    for (cells, _) in &rows {
        for (width, cell) in widths.iter_mut().zip(cells) {
            *width = cell.width().max(*width);
        }
    }
    let lines = rows.into_iter().map(|(cells, tone)| {
        let padded = cells.iter().zip(widths).enumerate().map(|(idx, (cell, width))| {
            let pad = " ".repeat(width - cell.width());
            if NUMBERS.contains(&idx) { format!("{pad}{cell}") } else { format!("{cell}{pad}") }
        });
        Detail::new("", padded.collect::<Vec<_>>().join("  ").trim_end()).toned(tone)
    });
    lines.collect()
}

fn cells(row: &PartitionOffsets) -> ([String; TITLES.len()], Tone) {
    let figure = |n: Option<i64>| n.map_or(UNKNOWN.to_owned(), |n| n.to_string());
    let progress = row.progress;
    let (member, tone) = member(&row.owner);
    let committed = progress.committed.map(|(_, last)| last.offset);
    let trend = match row.trend {
        Some((first, last)) if first == last => "steady".to_owned(),
        Some((first, last)) if first < last => format!("↑ {first} to {last}"),
        Some((first, last)) => format!("↓ {first} to {last}"),
        None if committed.is_none() && progress.lag().is_some() => "(lag of fetches)".to_owned(),
        None => UNKNOWN.to_owned(),
    };
    let cells = [
        escape_unquoted(&row.label),
        member,
        figure(committed),
        figure(progress.log_end),
        figure(progress.lag()),
        trend,
    ];
    (cells, tone)
}

fn member(owner: &Owner) -> (String, Tone) {
    let shown = |name: &str| cut_to_width(&escape_unquoted(name), MAX_MEMBER_WIDTH);
    match owner {
        Owner::Unknown => (UNKNOWN.to_owned(), Tone::Normal),
        Owner::Former(name) => (format!("was {}", shown(name)), Tone::Normal),
        Owner::Current(name, state) => match state {
            OwnershipState::Assigned => (shown(name), Tone::Normal),
            OwnershipState::Rebalancing => (format!("{} (rejoining)", shown(name)), Tone::Normal),
            OwnershipState::Silent => (format!("{} (silent)", shown(name)), Tone::Warning),
            OwnershipState::Unassigned => ("(unassigned)".to_owned(), Tone::Warning),
            OwnershipState::NoMembers => ("(members left)".to_owned(), Tone::Normal),
        },
    }
}
