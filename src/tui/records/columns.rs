//! The columns of the records view.

use crate::tui::{
    list::Unit,
    source::records::{RecordId, RecordRow},
    widgets::table::{
        Cell,
        Sizing::{self, Number, Text},
        TableColumn, Tone,
    },
};

/// The columns, in the order of [`cells`] and of `RecordColumn`.
/// The minimum widths of all but the headers and the time fit 80 cells.
pub(super) fn columns(unit: Unit) -> [TableColumn; 11] {
    [
        column(unit.singular(), "n", Number, 3),
        column("time", "time", Text { min: 15 }, 9),
        column("direction", "dir", Text { min: 8 }, 2),
        column("client", "client", Text { min: 8 }, 8),
        column("topic", "topic", Text { min: 8 }, 4),
        column("partition", "p", Number, 6),
        column("offset", "offset", Number, 5),
        column("key", "key", Text { min: 10 }, 0),
        column("value", "value", Text { min: 12 }, 1),
        column("headers", "headers", Text { min: 24 }, 10),
        column("outcome", "outcome", Text { min: 8 }, 7),
    ]
}

fn column(
    title: &'static str,
    short_title: &'static str,
    sizing: Sizing,
    hide_rank: u8,
) -> TableColumn {
    TableColumn {
        title,
        short_title,
        sizing,
        hide_rank,
    }
}

pub(super) fn cells(id: RecordId, row: &RecordRow) -> Vec<Cell> {
    let plain = |text: &str| Cell::new(text, Tone::Normal);
    let or_dim = |text: Option<String>, absent: &str| match text {
        Some(text) => Cell::new(text, Tone::Normal),
        None => Cell::new(absent, Tone::Dim),
    };
    let outcome = match row.is_failed {
        true => Tone::Error,
        false => Tone::Normal,
    };
    vec![
        plain(&(id.idx + 1).to_string()),
        Cell::new(&row.time, Tone::Dim),
        plain(row.direction),
        or_dim(row.client_id.clone(), ""),
        or_dim(row.topic.clone(), ""),
        or_dim(row.partition.map(|index| index.to_string()), ""),
        or_dim(row.offset.map(|offset| offset.to_string()), "-"),
        or_dim(row.key.clone(), "null"),
        or_dim(row.value.clone(), "null"),
        plain(&row.headers),
        Cell::new(&row.outcome, outcome),
    ]
}
