//! Exchanges of a capture as the lines of a table.

use std::{io, ops::Range};

use unicode_width::UnicodeWidthStr;

use super::{
    backward::{self, push_spaces},
    exchange_cells::{Clock, TimeOfDay, latency_of_cell, push_cell, sizes_cell},
    exchange_field::{ExchangeField, USUAL_COLUMNS},
    kept::{Kept, cell_number},
};
use crate::session::{Exchange, Index};

use ExchangeField as F;

/// Rows that decide how wide the columns are; a later one that is wider pushes its line apart.
const MEASURED: usize = 4_000;

/// The most that a column is wide: a longer text, as a client id of hundreds of characters, moves what
/// stands behind it in its own row and in no other.
const WIDEST: usize = 60;

/// Cells between two columns.
const GAP: usize = 2;

/// The usual columns that are kept together.
const ENDS: Range<usize> = 2..5;
const API: Range<usize> = 5..7;
const CLIENT_ID: Range<usize> = 7..8;
const TOPICS: Range<usize> = 8..9;
const ERROR: Range<usize> = 11..12;

/// A table of exchanges, in columns as wide as what was measured.
#[derive(Clone, Debug)]
pub struct ExchangeTable {
    widths: [usize; USUAL_COLUMNS.len()],
    clock: Clock,
    /// Connections with both of their ends.
    ends: Kept,
    /// APIs with their versions.
    apis: Kept,
    client_ids: Kept,
    topics: Kept,
    errors: Kept,
}

impl Default for ExchangeTable {
    fn default() -> Self {
        ExchangeTable::new()
    }
}

impl ExchangeTable {
    /// A table as wide as its head.
    pub fn new() -> ExchangeTable {
        ExchangeTable {
            widths: USUAL_COLUMNS.map(|field| field.head().len()),
            clock: Clock::default(),
            ends: Kept::default(),
            apis: Kept::default(),
            client_ids: Kept::default(),
            topics: Kept::default(),
            errors: Kept::default(),
        }
    }

    /// Makes room for the exchanges that there are.
    pub fn measure(&mut self, index: &Index) {
        self.measure_these(index, index.len(), |idx| index.exchange(idx + 1));
    }

    /// Makes room for some of them: `len`, of which `nth` knows each.
    pub fn measure_these(
        &mut self,
        index: &Index,
        len: usize,
        nth: impl Fn(usize) -> Option<Exchange>,
    ) {
        let mut cell = Vec::new();
        for exchange in (0..len).step_by(len / MEASURED + 1).filter_map(nth) {
            for (width, field) in self.widths.iter_mut().zip(USUAL_COLUMNS) {
                cell.clear();
                push_cell(&mut cell, field, index, &exchange);
                *width = width_of(&cell).min(WIDEST).max(*width);
            }
        }
        // What is kept is as wide as columns were.
        *self = ExchangeTable {
            widths: self.widths,
            ..ExchangeTable::new()
        };
    }

    /// Writes the names of the columns.
    pub fn head(&self, out: &mut impl io::Write) -> io::Result<()> {
        let mut line = Vec::new();
        for (&width, field) in self.widths.iter().zip(USUAL_COLUMNS) {
            let from = line.len();
            line.extend_from_slice(field.head().as_bytes());
            align(&mut line, from, field, width);
        }
        end_line(&mut line, 0);
        out.write_all(&line)
    }

    /// Appends the row of exchange `n`.
    pub fn row(&mut self, out: &mut Vec<u8>, index: &Index, n: usize) {
        // Not handed to anything that is called, so that only what is used of it is ever made.
        let Some(exchange) = &index.exchange_in_line(n) else {
            return;
        };
        let widths = &self.widths;
        let cells = |columns| move |out: &mut Vec<u8>| push_cells(out, widths, columns, index, n);
        let ends = self
            .ends
            .text(cell_number(F::Connection, index, exchange), cells(ENDS));
        let api = self
            .apis
            .text(cell_number(F::Api, index, exchange), cells(API));
        let client_id = self
            .client_ids
            .text(cell_number(F::ClientId, index, exchange), cells(CLIENT_ID));
        let topics = self
            .topics
            .text(cell_number(F::Topics, index, exchange), cells(TOPICS));
        let errors = cell_number(F::Errors, index, exchange);
        let time = self.clock.read(exchange.time());
        let [number, .., bytes, latency, _] = *widths;
        let n_kept = ends.len() + api.len() + client_id.len() + topics.len();
        let width = number + TimeOfDay::WIDTH + n_kept + bytes + latency + 3 * GAP;
        let start = out.len();
        backward::push(
            out,
            width,
            #[inline(always)]
            |line| {
                line.cell(
                    latency,
                    #[inline(always)]
                    |cell| latency_of_cell(cell, exchange),
                );
                line.spaces(GAP);
                line.cell(
                    bytes,
                    #[inline(always)]
                    |cell| sizes_cell(cell, exchange),
                );
                line.text(topics);
                line.text(client_id);
                line.text(api);
                line.text(ends);
                line.spaces(GAP);
                time.write(line);
                line.spaces(GAP);
                line.cell(number, |cell| cell.number(exchange.n.into()));
            },
        );
        if errors > 0 {
            push_spaces(out, GAP);
            self.errors.push(out, errors, cells(ERROR));
        }
        end_line(out, start);
    }
}

/// Appends some of the usual columns of exchange `n`, each with the gap behind it.
fn push_cells(out: &mut Vec<u8>, widths: &[usize], columns: Range<usize>, index: &Index, n: usize) {
    let Some(exchange) = index.exchange(n) else {
        return;
    };
    for (&width, field) in widths
        .iter()
        .zip(USUAL_COLUMNS)
        .take(columns.end)
        .skip(columns.start)
    {
        let from = out.len();
        push_cell(out, field, index, &exchange);
        align(out, from, field, width);
    }
}

/// Makes what was appended since `from` a cell of its column, with the gap behind it.
fn align(out: &mut Vec<u8>, from: usize, field: ExchangeField, width: usize) {
    if USUAL_COLUMNS.last() == Some(&field) {
        return;
    }
    let n_spaces = width.saturating_sub(width_of(out.get(from..).unwrap_or_default()));
    if field.is_number() {
        indent(out, from, n_spaces);
    } else {
        push_spaces(out, n_spaces);
    }
    push_spaces(out, GAP);
}

/// Puts spaces in front of what was appended since `from`.
pub fn indent(out: &mut Vec<u8>, from: usize, n_spaces: usize) {
    push_spaces(out, n_spaces);
    if let Some(cell) = out.get_mut(from..) {
        cell.rotate_right(n_spaces);
    }
}

/// Ends the line that began at `start`.
#[inline(always)]
fn end_line(out: &mut Vec<u8>, start: usize) {
    while out.len() > start && out.last() == Some(&b' ') {
        out.pop();
    }
    out.push(b'\n');
}

/// Cells of a terminal that UTF-8 takes.
pub fn width_of(text: &[u8]) -> usize {
    match text.is_ascii() {
        true => text.len(),
        false => std::str::from_utf8(text).map_or(text.len(), UnicodeWidthStr::width),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        schema::Catalogue,
        session::{Digest, Input, Options, Session},
    };

    /// The row of an exchange, cell by cell.
    fn plain(table: &ExchangeTable, index: &Index, exchange: &Exchange) -> String {
        let mut row = String::new();
        for (width, field) in table.widths.into_iter().zip(USUAL_COLUMNS) {
            let mut cell = Vec::new();
            push_cell(&mut cell, field, index, exchange);
            let cell = String::from_utf8(cell).unwrap();
            row += &match field.is_number() {
                false => format!("{cell:<width$}  "),
                true => format!("{cell:>width$}  "),
            };
        }
        row.trim_end_matches(' ').to_owned() + "\n"
    }

    #[test]
    fn a_row_is_its_cells_however_often_they_were_written_before() {
        for sample in ["topics.pcap", "malformed.pcap", "workload.pcap.zst"] {
            let file = format!("{}/samples/{sample}", env!("CARGO_MANIFEST_DIR"));
            let session = Session::open(&[Input::named(file)], Options::default()).unwrap();
            session.run(&mut Digest::new(Catalogue::current()));
            let index = session.index();
            let narrow = ExchangeTable::new();
            let mut wide = ExchangeTable::new();
            wide.measure(&index);
            for mut table in [narrow, wide] {
                for exchange in index.exchanges() {
                    let mut row = Vec::new();
                    table.row(&mut row, &index, exchange.n as usize);
                    let row = String::from_utf8(row).unwrap();
                    assert_eq!(row, plain(&table, &index, &exchange));
                }
            }
        }
    }
}
