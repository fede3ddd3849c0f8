//! The columns of the records view.

use std::sync::Arc;

use unicode_width::UnicodeWidthStr;

use super::key_cut::KeyCut;
use crate::analysis::history::{SharedIds, offsets::ClientKey};
use crate::analysis::model::timestamp;
use crate::output::render::{ColumnContent, latency_text};
use crate::protocol::event::Text;
use crate::tui::{
    list::Unit,
    source::records::{Overview, RecordColumn, RecordId, RecordRow},
    widgets::scrollbar,
    widgets::table::{
        Sizing::{self, Number},
        TableCell, TableColumn, Tone,
    },
};

/// Cells between two columns, at most.
const GAP: usize = 2;

/// Each cell of the screen beyond this width widens a column, until the text has enough.
const GROWTH_FROM: usize = 100;

/// The columns at their narrowest, in the order of [`cells`] and of `RecordColumn`.
pub(super) fn columns(unit: Unit) -> [TableColumn; 12] {
    [
        column(unit.singular(), "n", Number, 4),
        column("time UTC", "time", Sizing::Text { min: 15 }, 3),
        column("direction", "dir", Sizing::Text { min: 8 }, 2),
        column("client", "client", Sizing::Text { min: 9 }, 9),
        column("topic", "topic", Sizing::Text { min: 8 }, 5),
        column("partition", "p", Number, 6),
        column("offset", "offset", Number, 7),
        column("key", "key", Sizing::Text { min: 10 }, 0),
        column("value", "value", Sizing::Text { min: 16 }, 1),
        column("headers", "headers", Sizing::Text { min: 24 }, 10),
        column("outcome", "outcome", Sizing::Text { min: 7 }, 8),
        column("age_ms", "age_ms", Number, 0),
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
    pub shows_age: bool,
    /// In a trace, the time of the first occurrence.
    pub origin: Option<i64>,
    pub shared_ids: Arc<SharedIds>,
    pub key_cut: KeyCut,
}

impl Presentation {
    /// The columns for a screen of `width` cells, and their widest cells. Microseconds go before
    /// any cell is cut.
    pub(super) fn fit(
        &mut self,
        unit: Unit,
        overview: &Overview,
        width: usize,
    ) -> ([TableColumn; 12], Vec<TableCell>) {
        use RecordColumn::{Client, Direction, Key, Outcome, Topic, Value};
        let mut columns = columns(unit);
        self.hides_microseconds = false;
        self.key_cut = KeyCut::default();
        let cells = self.widest_cells(overview);
        let filled = cells.iter().zip(&columns).filter(|(cell, _)| !cell.text.is_empty());
        let widths = filled.map(|(cell, column)| cell.text.width().max(column.title.width()) + GAP);
        self.hides_microseconds =
            widths.sum::<usize>() + usize::from(scrollbar::WIDTH) > width + GAP;

        let mut spare = width.saturating_sub(GROWTH_FROM);
        for (column, cell) in columns.iter_mut().zip(&cells) {
            let mut content = ColumnContent::default();
            content.add(&cell.text);
            if let Sizing::Text { min } = &mut column.sizing {
                let growth = content.name_width(width.min(GROWTH_FROM), 0).saturating_sub(*min);
                *min += growth;
                spare = spare.saturating_sub(growth);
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
            if let Some(Sizing::Text { min }) =
                columns.get_mut(column as usize).map(|it| &mut it.sizing)
            {
                let growth = wanted.min(content).saturating_sub(*min).min(spare);
                *min += growth;
                spare -= growth;
            }
        }
        if let Some(direction) = columns.get_mut(Direction as usize)
            && self.origin.is_some()
        {
            // The delay is what a trace is for, so it is never cut.
            direction.sizing = Sizing::Text { min: usize::MAX };
        }
        (columns, self.widest_cells(overview))
    }

    /// The client's cell is as wide as any, and has a host if any does.
    fn widest_cells(&self, overview: &Overview) -> Vec<TableCell> {
        let (mut cells, shared) =
            (self.cells(overview.last, &overview.widest), self.shared_ids.widest());
        if let Some(cell) = cells.get_mut(RecordColumn::Client as usize)
            && !cell.text.is_empty()
            && !shared.is_empty()
        {
            let host = "@".repeat(shared.width().saturating_sub(cell.text.width()).max(1));
            cell.text = Text::at_host(&cell.text, &host, host.len().try_into().unwrap_or(u8::MAX));
        }
        cells
    }

    fn client(&self, row: &RecordRow) -> Option<Text> {
        Some(self.shared_ids.text(ClientKey { id: row.client_id.as_ref()?, address: row.host }))
    }

    /// The cells of a row. Those of constant columns are empty, which hides the columns.
    pub(super) fn cells(&self, id: RecordId, row: &RecordRow) -> Vec<TableCell> {
        let mut cells = cells(id, row, self);
        for &column in &self.constant {
            if let Some(cell) = cells.get_mut(column as usize) {
                *cell = TableCell::default();
            }
        }
        cells
    }

    /// The values of the constant columns in any `row`, such as `topic orders`.
    pub(super) fn constants(&self, row: &RecordRow) -> impl Iterator<Item = Text> {
        self.constant.iter().filter_map(|column| match column {
            RecordColumn::Direction => Some(row.direction.into()),
            RecordColumn::Client => Some("client " + self.client(row)?),
            RecordColumn::Topic => Some("topic " + row.topic.clone()?),
            _ => Some(format!("partition {}", row.partition?).into()),
        })
    }
}

fn cells(id: RecordId, row: &RecordRow, presentation: &Presentation) -> Vec<TableCell> {
    let format = if presentation.hides_microseconds { "%T%.3f" } else { "%T%.6f" };
    let time = row.time.map(|nanos| timestamp(nanos).strftime(format).to_string());
    let direction = match row.time.zip(presentation.origin) {
        Some((time, origin)) if time > origin => {
            let delay = latency_text(time.saturating_sub(origin));
            format!("{} {delay} later", row.direction)
        }
        _ => row.direction.to_owned(),
    };
    let data = |content: Option<&str>| match content {
        Some(content) => TableCell::text(Text::data(content)),
        None => TableCell::text("null").toned(Tone::Dim),
    };
    let key = row.key.as_deref().map(|key| presentation.key_cut.apply(key));
    let offset = row.offset.map(|offset| TableCell::text(offset.to_string()));
    let age = row.age_ms.filter(|_| presentation.shows_age);
    let outcome = if row.is_failed { Tone::Error } else { Tone::Normal };
    vec![
        TableCell::text((id.idx + 1).to_string()),
        TableCell::text(time.unwrap_or_default()).toned(Tone::Dim),
        TableCell::text(direction),
        TableCell::text(presentation.client(row).unwrap_or_default()),
        TableCell::text(row.topic.clone().unwrap_or_default()),
        TableCell::text(row.partition.map_or_default(|index| index.to_string())),
        offset.unwrap_or_else(|| TableCell::text("-").toned(Tone::Dim)),
        data(key.as_deref()),
        data(row.value.as_deref()),
        data(Some(&row.headers)),
        TableCell::text(&row.outcome).toned(outcome),
        TableCell::text(age.map_or_default(|ms| ms.to_string())),
    ]
}
