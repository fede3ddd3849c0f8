//! The columns of the records view.

use unicode_width::UnicodeWidthStr;

use crate::analysis::model::timestamp;
use crate::output::render::latency_text;
use crate::tui::{
    list::Unit,
    source::records::{Overview, RecordColumn, RecordId, RecordRow},
    widgets::scrollbar,
    widgets::table::{
        Cell,
        Sizing::{self, Number, Text},
        TableColumn, Tone,
    },
};

/// Cells between two columns, at most.
const GAP: usize = 2;

/// Each cell of the screen beyond this width widens a column, until the text has enough.
const GROWTH_FROM: usize = 100;

/// The least width for names of more than twice this length, which need two words to differ.
const LONG_NAME_WIDTH: usize = 14;

/// The columns at their narrowest, in the order of [`cells`] and of `RecordColumn`.
pub(super) fn columns(unit: Unit) -> [TableColumn; 11] {
    [
        column(unit.singular(), "n", Number, 4),
        column("time", "time", Text { min: 15 }, 3),
        column("direction", "dir", Text { min: 8 }, 2),
        column("client", "client", Text { min: 9 }, 9),
        column("topic", "topic", Text { min: 8 }, 5),
        column("partition", "p", Number, 6),
        column("offset", "offset", Number, 7),
        column("key", "key", Text { min: 10 }, 0),
        column("value", "value", Text { min: 16 }, 1),
        column("headers", "headers", Text { min: 24 }, 10),
        column("outcome", "outcome", Text { min: 7 }, 8),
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

/// How the rows of a list are presented. It depends on no particular row, so that scrolling and
/// sorting move no column.
#[derive(Clone, Debug, Default)]
pub(super) struct Presentation {
    /// The columns with one value, which the title has instead.
    pub constant: Vec<RecordColumn>,
    pub hides_microseconds: bool,
    /// In a trace, the time of the first occurrence.
    pub origin: Option<i64>,
}

impl Presentation {
    /// The columns for a screen of `width` cells, and their widest cells. Microseconds go before
    /// any cell is cut.
    pub(super) fn fit(
        &mut self,
        unit: Unit,
        overview: &Overview,
        width: usize,
    ) -> ([TableColumn; 11], Vec<Cell>) {
        use RecordColumn::{Client, Direction, Key, Outcome, Topic, Value};
        let mut columns = columns(unit);
        self.hides_microseconds = false;
        let cells = self.cells(overview.last, &overview.widest);
        let filled = cells.iter().zip(&columns).filter(|(cell, _)| !cell.text.is_empty());
        let widths = filled.map(|(cell, column)| cell.text.width().max(column.title.width()) + GAP);
        self.hides_microseconds =
            widths.sum::<usize>() + usize::from(scrollbar::WIDTH) > width + GAP;

        let mut spare = width.saturating_sub(GROWTH_FROM);
        for column in [Client, Topic] {
            let is_long =
                cells.get(column as usize).is_some_and(|it| it.text.width() > 2 * LONG_NAME_WIDTH);
            let column = columns.get_mut(column as usize).filter(|_| is_long);
            if let Some(Text { min }) = column.map(|it| &mut it.sizing) {
                spare = spare.saturating_sub(LONG_NAME_WIDTH - *min);
                *min = LONG_NAME_WIDTH;
            }
        }

        // An interpreted key or value, such as a window's time or an exception, is of no use when
        // cut short. The minimums never grow faster than the screen, so widening hides no column.
        let [key, value] = overview.widest.interpreted_widths;
        for (column, wanted) in [
            (Key, key),
            (Value, value.clamp(28, 36)),
            (Topic, 16),
            (Client, 16),
            (Outcome, 10),
            (Key, 16),
            (Value, value.clamp(36, 56)),
            // Keys differ between rows more than names do. Few rows have a long value.
            (Key, 40),
            (Client, 24),
            (Topic, 32),
            (Client, 48),
            (Value, value),
        ] {
            let content = cells.get(column as usize).map_or(0, |cell| cell.text.width());
            if let Some(Text { min }) = columns.get_mut(column as usize).map(|it| &mut it.sizing) {
                let growth = wanted.min(content).saturating_sub(*min).min(spare);
                *min += growth;
                spare -= growth;
            }
        }
        if let Some(direction) = columns.get_mut(Direction as usize)
            && self.origin.is_some()
        {
            // The delay is what a trace is for, so it is never cut.
            direction.sizing = Text { min: usize::MAX };
        }
        (columns, self.cells(overview.last, &overview.widest))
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
    let format = if presentation.hides_microseconds { "%T%.3f" } else { "%T%.6f" };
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
    let outcome = if row.is_failed { Tone::Error } else { Tone::Normal };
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
        plain(&row.headers),
        Cell::new(&row.outcome, outcome),
    ]
}
