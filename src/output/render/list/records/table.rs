//! Writes records as an aligned text table, laid out like a table of exchanges.

use std::{io::Write, sync::Arc};

use crate::analysis::model::{
    RecordField as F, RecordRow, RecordValue, escape_payload, escape_unquoted, is_plain, timestamp,
};
use crate::analysis::query::{ListColumn, RecordColumn};
use crate::output::render::{
    list::{
        cells::push_joined,
        reserved,
        table::{GAP, Spacing},
    },
    names::{ColumnContent, Names},
    text::{
        MAX_ALIGNED_WIDTH, push_integer, push_json, push_spaces, push_time_of_day, width_of,
        write_json,
    },
};
use crate::protocol::event::Text;
use crate::source::record_scan::{Headers, Outcome, OwnedRecord};

/// Default columns to drop, in this order, when the table does not fit.
const DROPPABLE_COLUMNS: [F; 5] = [F::Time, F::Batch, F::RecordTime, F::ClientId, F::Direction];

/// The same for live input, whose exchanges cannot be looked up by their number.
const DROPPABLE_LIVE_COLUMNS: [F; 3] = [F::Exchange, F::Time, F::ClientId];

/// A table of records.
#[derive(Clone, Debug)]
pub(crate) struct RecordTable {
    columns: Vec<RecordColumn>,
    measured: Vec<ColumnContent>,
    /// Fitted to the maximum width.
    widths: Vec<usize>,
    spacing: Spacing,
    /// False if the user chose the columns, and once they have been measured.
    may_drop: bool,
    omitted: Vec<String>,
    names: Arc<Names>,
    /// The member that the rows are sorted by, whose column is never dropped.
    pub(crate) sorted: Option<String>,
    /// Whether rows will follow that have not been measured, and may fill a column that is empty.
    pub(crate) has_unmeasured_rows: bool,
    sizing: Sizing,
    /// The columns that are mostly empty and sometimes long. They have no heading or width of their
    /// own, but end the line at the cost of the value.
    trailing: Vec<RecordColumn>,
}

/// How the columns get their widths.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Sizing {
    /// They grow with the rows that are measured.
    Measured,
    /// They will be chosen once, for the first rows of live input and those to come.
    Reserved,
    Fixed,
}

impl RecordTable {
    /// A table with lines of at most `max_width`. Unless the user has chosen the columns, some may
    /// be dropped.
    pub(crate) fn new(
        columns: Vec<RecordColumn>,
        is_chosen: bool,
        max_width: Option<usize>,
    ) -> RecordTable {
        let heading = |column: &RecordColumn| width_of(column.heading().as_bytes());
        let widths: Vec<usize> = columns.iter().map(heading).collect();
        RecordTable {
            columns,
            measured: widths.iter().copied().map(ColumnContent::of_width).collect(),
            widths,
            spacing: Spacing { max_width, gap: GAP },
            may_drop: !is_chosen,
            omitted: Vec::new(),
            names: Arc::default(),
            sorted: None,
            has_unmeasured_rows: false,
            sizing: Sizing::Measured,
            trailing: Vec::new(),
        }
    }

    /// Prepares for live input. A table with a maximum width then keeps its first widths.
    pub(crate) fn expect_more(&mut self) {
        self.has_unmeasured_rows = true;
        let Some(max_width) = self.spacing.max_width else {
            return;
        };
        self.sizing = Sizing::Reserved;
        let has = |field| self.columns.iter().any(|column| is_one_of(column, &[field]));
        let ends_in_value = self.columns.last().is_some_and(|last| is_one_of(last, &[F::Value]));
        if ends_in_value && has(F::Outcome) && has(F::Marks) {
            let is_rare = |column: &mut RecordColumn| is_one_of(column, &[F::Outcome, F::Marks]);
            self.trailing = self.columns.extract_if(.., is_rare).collect();
        }
        let content = |column: &RecordColumn| {
            let is_value = is_one_of(column, &[F::Value]);
            let heading = width_of(self.heading(column).as_bytes());
            let mut content = ColumnContent::of_width(if is_value { max_width } else { heading });
            content.reserved = reserved::for_records(column, max_width);
            content
        };
        self.measured = self.columns.iter().map(content).collect();
    }

    fn is_live(&self) -> bool {
        self.sizing != Sizing::Measured
    }

    /// Sets the names that a fitted table shortens.
    pub(crate) fn set_names(&mut self, names: impl FnOnce() -> Names) {
        if self.spacing.max_width.is_some() {
            self.names = Arc::new(names());
        }
    }

    /// Widens the columns for `records`, as far as the maximum width allows.
    pub(crate) fn measure(&mut self, records: &[OwnedRecord]) {
        match self.sizing {
            Sizing::Measured => {}
            Sizing::Reserved => self.sizing = Sizing::Fixed,
            Sizing::Fixed => return,
        }
        let max_width = self.spacing.max_width;
        let widest = max_width.unwrap_or(MAX_ALIGNED_WIDTH);
        let may_drop = max_width.is_some() && std::mem::take(&mut self.may_drop);
        let mut is_filled = vec![!may_drop || self.has_unmeasured_rows; self.columns.len()];
        let mut cell = Vec::new();
        for record in records.iter().map(OwnedRecord::as_record) {
            let row = RecordRow::new(&record);
            let columns = self.columns.iter().zip(&mut is_filled);
            for (content, (column, is_filled)) in self.measured.iter_mut().zip(columns) {
                cell.clear();
                push_cell(&mut cell, column, &row, max_width.is_some());
                content.widest = width_of(&cell).min(widest).max(content.widest);
                if let Some(name) = max_width.and_then(|_| name_cell(column, &row)) {
                    content.add(&name);
                }
                *is_filled |= !cell.is_empty();
            }
        }
        for (idx, _) in is_filled.iter().enumerate().rev().filter(|it| !it.1) {
            self.columns.remove(idx);
            self.measured.remove(idx);
        }
        let fields: &[F] =
            if self.is_live() { &DROPPABLE_LIVE_COLUMNS } else { &DROPPABLE_COLUMNS };
        let mut droppable = Vec::from_iter(fields.iter().map(|field| field.name()));
        droppable.retain(|&member| may_drop && self.sorted.as_deref() != Some(member));
        self.widths = self.spacing.fit(
            &mut self.columns,
            &mut self.measured,
            &droppable,
            &mut self.omitted,
            |column| column.is_time() || column.member() == F::Key.name(),
        );
    }

    /// The headings of the columns that were dropped to fit the width.
    pub(crate) fn omitted_columns(&self) -> &[String] {
        &self.omitted
    }

    pub(super) fn head(&self, out: &mut Vec<u8>) {
        let start = out.len();
        self.push_cells(out, |out, _, column| push_text(out, self.heading(column)));
        self.spacing.end_line(out, start);
    }

    fn heading<'c>(&self, column: &'c RecordColumn) -> &'c str {
        if self.is_live() && is_one_of(column, &[F::Partition]) { "part" } else { column.heading() }
    }

    pub(super) fn row(&self, out: &mut Vec<u8>, row: &RecordRow<'_>) {
        let is_fitted = self.spacing.max_width.is_some();
        let start = out.len();
        self.push_cells(out, |out, idx, column| {
            let name = is_fitted.then(|| name_cell(column, row)).flatten();
            match (name, self.measured.get(idx).zip(self.widths.get(idx))) {
                (Some(name), Some((content, &width))) => {
                    out.extend_from_slice(self.names.cell(&[name], content.room(width)).as_bytes());
                }
                _ => push_cell(out, column, row, is_fitted),
            }
        });
        let mut tail = Vec::new();
        for column in &self.trailing {
            push_cell(&mut tail, column, row, is_fitted);
            tail.push(b' ');
        }
        self.end_line(out, start, tail.trim_ascii());
    }

    #[inline]
    fn push_cells(&self, out: &mut Vec<u8>, push: impl Fn(&mut Vec<u8>, usize, &RecordColumn)) {
        let mut shift = 0;
        for (idx, (column, &width)) in self.columns.iter().zip(&self.widths).enumerate() {
            let (from, is_last) = (out.len(), idx + 1 == self.columns.len());
            push(out, idx, column);
            // Text in the last column may use the rest of the line.
            if !is_last || column.is_number() {
                let cell = out.get(from..).unwrap_or_default();
                let mut taken = self.width_for(column, cell, width);
                shift += taken - width;
                // The value gives way, so that the columns after it stay on the line.
                if shift > 0 && is_one_of(column, &[F::Value]) {
                    taken = width.saturating_sub(shift).max(1);
                }
                self.spacing.align(out, from, column, taken, is_last);
                push_spaces(out, self.spacing.gap);
            }
        }
    }

    /// The first rows of live input may have no key or error. A later one shifts the rest of its row, by up
    /// to half a line, instead of being cut.
    #[inline]
    fn width_for(&self, column: &RecordColumn, cell: &[u8], width: usize) -> usize {
        if self.is_live() && is_one_of(column, &[F::Key, F::Outcome, F::Marks]) {
            width_of(cell).min(self.spacing.max_width.unwrap_or(0) / 2).max(width)
        } else {
            width
        }
    }

    /// Ends the line that began at `start`, with `tail` at its right edge.
    #[inline]
    fn end_line(&self, out: &mut Vec<u8>, start: usize, tail: &[u8]) {
        let (Some(max_width), false) = (self.spacing.max_width, tail.is_empty()) else {
            return self.spacing.end_line(out, start);
        };
        let room = max_width.saturating_sub(width_of(tail) + GAP);
        Spacing { max_width: Some(room), ..self.spacing }.end_line(out, start);
        out.pop();
        push_spaces(
            out,
            (room + GAP).saturating_sub(width_of(out.get(start..).unwrap_or_default())),
        );
        out.extend_from_slice(tail);
        out.push(b'\n');
    }
}

fn is_one_of(column: &RecordColumn, fields: &[F]) -> bool {
    fields.iter().any(|field| field.name() == column.member())
}

/// The escaped cell of a column of names.
fn name_cell(column: &RecordColumn, row: &RecordRow<'_>) -> Option<Text> {
    let name = match column.field()? {
        F::Topic => row.topic_text()?,
        F::ClientId | F::Group | F::TransactionalId => match column.value(row) {
            RecordValue::Text(name) => Text::name(&name),
            _ => return None,
        },
        _ => return None,
    };
    Some(name.escaped(escape_unquoted))
}

#[inline]
fn push_cell(out: &mut Vec<u8>, column: &RecordColumn, row: &RecordRow<'_>, is_fitted: bool) {
    if is_fitted
        && column.member() == F::Outcome.name()
        && let Some(outcome) = row.record.outcome.and_then(Outcome::short_name)
    {
        return push_text(out, outcome);
    }
    if column.is_readable_value()
        && let Some(note) = row.failure_note()
    {
        push_text(out, &note);
        out.push(b' ');
    }
    let push_header_value =
        |out: &mut Vec<u8>, key: &[u8], value: &[u8]| match row.header_text(key, value) {
            Some(text) => push_text(out, &text),
            None => push_bytes(out, value),
        };
    match column.value(row) {
        RecordValue::Headers(headers) => push_headers(out, headers, push_header_value),
        RecordValue::Bytes(bytes) => match column.header_key() {
            Some(key) => push_header_value(out, key.as_bytes(), bytes),
            None => push_bytes(out, bytes),
        },
        RecordValue::Time(nanos) if column.field() == Some(F::Time) => push_time_of_day(out, nanos),
        RecordValue::Text(_) if column.field() == Some(F::Topic) => {
            push_text(out, &row.topic_text().unwrap_or_default());
        }
        value => push_value(out, value),
    }
}

/// Appends a value as escaped text; nothing for null.
#[inline]
pub(super) fn push_value(out: &mut Vec<u8>, value: RecordValue<'_>) {
    match value {
        RecordValue::Null => {}
        RecordValue::Bool(true) => out.extend_from_slice(b"true"),
        RecordValue::Bool(false) => out.extend_from_slice(b"false"),
        RecordValue::Int(number) => push_integer(out, number),
        RecordValue::Time(nanos) => push_date_and_time(out, nanos),
        RecordValue::Text(text) => push_text(out, &text),
        RecordValue::Bytes(bytes) => push_bytes(out, bytes),
        RecordValue::Marks(marks) => push_joined(out, marks.names(), b',', push_text),
        RecordValue::Headers(headers) => {
            push_headers(out, headers, |out, _, value| push_bytes(out, value));
        }
        RecordValue::Exact(part) => match part.digits() {
            Some(digits) => push_text(out, digits),
            None => _ = write_json(out, &part),
        },
        RecordValue::Json(json) => match json.as_str() {
            Some(text) => push_text(out, text),
            None => push_json(out, json),
        },
    }
}

/// Appends `key=value` pairs. `push` receives a header's key and value, and appends the value.
fn push_headers(
    out: &mut Vec<u8>,
    headers: Headers<'_>,
    push: impl Fn(&mut Vec<u8>, &[u8], &[u8]),
) {
    push_joined(out, headers.iter(), b',', |out, (key, value)| {
        push_bytes(out, key);
        if let Some(value) = value {
            out.push(b'=');
            push(out, key, value);
        }
    });
}

/// Appends a time such as `2026-11-01T10:00:00.250Z`.
fn push_date_and_time(out: &mut Vec<u8>, nanos: i64) {
    let date = jiff::tz::Offset::UTC.to_datetime(timestamp(nanos)).date();
    push_integer(out, date.year());
    for part in [date.month(), date.day()].map(i8::unsigned_abs) {
        out.extend_from_slice(&[b'-', b'0' + part / 10, b'0' + part % 10]);
    }
    out.push(b'T');
    push_time_of_day(out, nanos);
    out.truncate(out.len() - 3);
    out.push(b'Z');
}

#[inline]
fn push_text(out: &mut Vec<u8>, text: &str) {
    // No early exit, so that the loop is vectorised.
    let is_printable = |all: bool, byte: u8| all & matches!(byte, b' '..=b'~') & (byte != b'\\');
    if is_plain(text) || text.bytes().fold(true, is_printable) {
        out.extend_from_slice(text.as_bytes())
    } else {
        out.extend_from_slice(escape_unquoted(text).as_bytes())
    }
}

/// Appends text as it is, and each byte of binary data that is not printable ASCII as `\xNN`.
#[inline]
fn push_bytes(out: &mut Vec<u8>, bytes: &[u8]) {
    match std::str::from_utf8(bytes) {
        Ok(text) if memchr::memchr2(0, b'\\', bytes).is_none() => push_text(out, text),
        Ok(_) if !bytes.contains(&0) => {
            out.extend_from_slice(escape_payload(bytes, bytes).as_bytes())
        }
        _ => {
            // Writing to memory cannot fail.
            let _ = write!(out, "{}", bytes.escape_ascii());
        }
    }
}
