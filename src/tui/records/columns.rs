//! The columns of the records view.

use std::collections::HashSet;

use crate::analysis::model::timestamp;
use crate::output::render::latency_text;
use crate::tui::{
    list::Unit,
    source::records::{RecordColumn, RecordId, RecordRow},
    widgets::table::{
        Cell,
        Sizing::{self, Number, Text},
        TableColumn, Tone,
    },
};

/// The minimum width of the client and the topic.
const MIN_NAME_WIDTH: usize = 8;

/// The columns on a screen of `width` cells, in the order of [`cells`] and of `RecordColumn`.
///
/// The minimum widths of all but the headers and the time fit 80 cells. On a wider screen, the
/// value, the topic and the key grow before the headers are shown.
pub(super) fn columns(unit: Unit, width: usize) -> [TableColumn; 11] {
    let spare = width.saturating_sub(80);
    [
        column(unit.singular(), "n", Number, 3),
        column("time", "time", Text { min: 15 }, 9),
        column("direction", "dir", Text { min: 8 }, 2),
        column("client", "client", Text { min: MIN_NAME_WIDTH }, 8),
        column("topic", "topic", Text { min: MIN_NAME_WIDTH + spare / 8 }, 4),
        column("partition", "p", Number, 6),
        column("offset", "offset", Number, 5),
        column("key", "key", Text { min: 10 + spare / 20 }, 0),
        column("value", "value", Text { min: 12 + spare / 5 }, 1),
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
    TableColumn { title, short_title, sizing, hide_rank }
}

/// Whether the ends of `names` tell more of them apart than their starts do in a narrow column, as
/// with `connect-configs` and `connect-status`.
pub(super) fn differ_at_end<'a>(names: impl Iterator<Item = &'a str>) -> bool {
    let (mut starts, mut ends) = (HashSet::new(), HashSet::new());
    for name in names.collect::<HashSet<_>>() {
        starts.insert(name.chars().take(MIN_NAME_WIDTH - 1).collect::<String>());
        ends.insert(name.chars().rev().take(MIN_NAME_WIDTH - 1).collect::<String>());
    }
    ends.len() > starts.len()
}

/// How the rows of a list are presented.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Presentation {
    /// The columns with one value, which the title has instead.
    pub constant: Vec<RecordColumn>,
    /// The width of the screen.
    pub width: usize,
    pub hides_microseconds: bool,
    /// Whether a row with headers has been on the screen. Until then they get no column.
    pub shows_headers: bool,
    /// The widths of the widest interpreted key and value that have been loaded.
    pub interpreted_widths: [usize; 2],
    /// In a trace, the time of the first occurrence.
    pub origin: Option<i64>,
}

impl Presentation {
    pub(super) fn columns(&self, unit: Unit) -> [TableColumn; 11] {
        let mut columns = columns(unit, self.width);
        // A window's time or an exception is of no use when cut short, so it displaces other
        // columns. The key and the value share three quarters of the width beyond 80 cells.
        let mut spare = self.width.saturating_sub(80) * 3 / 4;
        let key_and_value = columns.iter_mut().skip(RecordColumn::Key as usize);
        for (column, wanted) in key_and_value.zip(self.interpreted_widths) {
            if let Text { min } = &mut column.sizing {
                let growth = wanted.saturating_sub(*min).min(spare);
                *min += growth;
                spare -= growth;
            }
        }
        if let Some(direction) = columns.get_mut(RecordColumn::Direction as usize)
            && self.origin.is_some()
        {
            // The delay is what a trace is for, so it is never cut.
            direction.sizing = Text { min: usize::MAX };
        }
        columns
    }

    /// The cells of a row. Those of constant columns are empty, which hides the columns.
    pub(super) fn cells(&self, id: RecordId, row: &RecordRow) -> Vec<Cell> {
        let mut cells = cells(id, row, self);
        for &column in &self.constant {
            if let Some(cell) = cells.get_mut(column as usize) {
                cell.text.clear();
            }
        }
        cells
    }

    /// The values of the constant columns in any `row`, such as `topic orders`.
    pub(super) fn constants(&self, row: &RecordRow) -> impl Iterator<Item = String> {
        self.constant.iter().filter_map(|column| match column {
            RecordColumn::Direction => Some(row.direction.to_owned()),
            RecordColumn::Client => Some(format!("client {}", row.client_id.as_ref()?)),
            RecordColumn::Topic => Some(format!("topic {}", row.topic.as_ref()?)),
            _ => Some(format!("partition {}", row.partition?)),
        })
    }
}

fn cells(id: RecordId, row: &RecordRow, presentation: &Presentation) -> Vec<Cell> {
    let format = match presentation.hides_microseconds {
        true => "%T%.3f",
        false => "%T%.6f",
    };
    let time = row.time.map(|nanos| timestamp(nanos).strftime(format).to_string());
    let direction = match row.time.zip(presentation.origin) {
        Some((time, origin)) if time > origin => {
            let delay = latency_text(time.saturating_sub(origin));
            format!("{} {delay} later", row.direction)
        }
        _ => row.direction.to_owned(),
    };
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
        Cell::new(time.unwrap_or_default(), Tone::Dim),
        plain(&direction),
        or_dim(row.client_id.clone(), ""),
        or_dim(row.topic.clone(), ""),
        or_dim(row.partition.map(|index| index.to_string()), ""),
        or_dim(row.offset.map(|offset| offset.to_string()), "-"),
        or_dim(row.key.clone(), "null"),
        or_dim(row.value.clone(), "null"),
        plain(if presentation.shows_headers { &row.headers } else { "" }),
        Cell::new(&row.outcome, outcome),
    ]
}
