//! Writes the rows that a screen lists as CSV or JSON lines, and the text of the pager.

use std::{
    collections::BTreeMap,
    io::{self, Write},
    path::Path,
    sync::Arc,
};

use serde_json::Value as Json;

use crate::analysis::model::RecordRow;
use crate::analysis::query::Column;
use crate::message::tree::Secrecy;
use crate::output::render::{ColumnCsv, ExchangeJson, csv_text};
use crate::tui::{
    Exchanges,
    source::{
        BATCH_COLUMNS,
        records::{RecordIndex, RecordReader, RowFields, SharedHistory, cell_json, record_format},
    },
};

/// A snapshot of what a screen lists.
#[derive(Debug)]
pub(crate) enum ListedRows {
    /// The name and text of each cell of each row.
    Table(Vec<Vec<(String, String)>>),
    Records(Arc<RecordIndex>, SharedHistory),
    /// The indexes of exchanges or batches, and the names of the list's columns.
    Exchanges(Vec<usize>, Vec<String>),
    Text(String),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RowFormat {
    Csv,
    Json,
    Text,
}

/// The rows of a save in progress.
#[derive(Clone, Debug)]
pub(super) struct RowsContent(Arc<ListedRows>, RowFormat);

impl PartialEq for RowsContent {
    fn eq(&self, other: &RowsContent) -> bool {
        Arc::ptr_eq(&self.0, &other.0) && self.1 == other.1
    }
}

impl RowFormat {
    /// The format that the extension of a file name selects.
    pub(crate) fn of(name: &str) -> Option<RowFormat> {
        match Path::new(name).extension()?.to_ascii_lowercase().to_str()? {
            "csv" => Some(RowFormat::Csv),
            "json" | "jsonl" => Some(RowFormat::Json),
            "txt" => Some(RowFormat::Text),
            _ => None,
        }
    }
}

impl RowsContent {
    pub(super) fn new(rows: ListedRows, name: &str) -> Result<RowsContent, &'static str> {
        match (matches!(rows, ListedRows::Text(_)), RowFormat::of(name)) {
            (true, Some(format @ RowFormat::Text))
            | (false, Some(format @ (RowFormat::Csv | RowFormat::Json))) => {
                Ok(RowsContent(Arc::new(rows), format))
            }
            (true, _) => Err("this view is text, so the file name must end in .txt"),
            (false, _) => Err("the file name must end in .csv or .json"),
        }
    }

    /// Writes the rows, with secrets hidden. The output is incomplete once `stop` returns true.
    pub(super) fn write(
        &self,
        exchanges: &dyn Exchanges,
        out: &mut dyn Write,
        stop: &dyn Fn() -> bool,
    ) -> io::Result<()> {
        let (is_csv, mut out) = (self.1 == RowFormat::Csv, io::BufWriter::new(out));
        match &*self.0 {
            ListedRows::Text(text) => out.write_all(text.as_bytes()),
            ListedRows::Table(rows) => write_cells(rows.iter().cloned(), is_csv, &mut out),
            ListedRows::Exchanges(listed, names) => {
                write_exchanges(exchanges, listed, names, is_csv, &mut out)
            }
            ListedRows::Records(index, history) => {
                let reader = RecordReader { exchanges, history, secrecy: Secrecy::Hide, stop };
                write_records(&reader, index, is_csv, &mut out)
            }
        }?;
        out.flush()
    }
}

fn write_cells(
    rows: impl Iterator<Item = Vec<(String, String)>>,
    is_csv: bool,
    out: &mut dyn Write,
) -> io::Result<()> {
    for (nth, cells) in rows.enumerate() {
        if !is_csv {
            writeln!(out, "{}", RowFields::new(cells).json)?;
            continue;
        }
        if nth == 0 {
            let names: Vec<String> = cells.iter().map(|(name, _)| csv_text(name)).collect();
            write!(out, "{}\r\n", names.join(","))?;
        }
        // Numbers bypass formula escaping, so that negative ones stay numeric.
        let texts = cells.into_iter().map(|(_, text)| match cell_json(&text) {
            Json::String(_) => csv_text(&text.replace('\n', "; ")),
            _ => text,
        });
        write!(out, "{}\r\n", texts.collect::<Vec<_>>().join(","))?;
    }
    Ok(())
}

/// Writes exchanges as `export` and `list --json` do, and batches as they are listed.
fn write_exchanges(
    exchanges: &dyn Exchanges,
    listed: &[usize],
    names: &[String],
    is_csv: bool,
    out: &mut dyn Write,
) -> io::Result<()> {
    let Some(session) = exchanges.session() else {
        let rows = listed.iter().filter_map(|&idx| exchanges.row(idx)).map(|row| {
            let columns = BATCH_COLUMNS.iter().enumerate();
            let cells =
                columns.map(|(idx, it)| (it.name.to_owned(), row.batch_cell(idx).to_owned()));
            cells.collect()
        });
        return write_cells(rows, is_csv, out);
    };
    let columns: Result<_, _> = names.iter().map(|name| Column::named(name)).collect();
    let mut csv = ColumnCsv::new(Some(columns.map_err(io::Error::other)?));
    let (mut json, mut line) = (ExchangeJson::default(), Vec::new());
    if is_csv {
        out.write_all(csv.head().as_bytes())?;
    }
    for &idx in listed {
        // The index is locked for one exchange at a time, so that indexing can proceed.
        let index = session.index();
        match index.exchange(idx + 1) {
            Some(exchange) if is_csv => csv.line(&mut line, session, &index, &exchange),
            Some(exchange) => json.line(&mut line, session, &index, &exchange),
            None => {}
        }
        drop(index);
        out.write_all(&line)?;
        line.clear();
    }
    Ok(())
}

/// Writes records as the `records` command does, in the order of the list.
fn write_records(
    reader: &RecordReader<'_>,
    index: &RecordIndex,
    is_csv: bool,
    out: &mut dyn Write,
) -> io::Result<()> {
    let (mut format, mut line) = (record_format(is_csv), Vec::new());
    format.head(&mut line);
    let mut result = out.write_all(&std::mem::take(&mut line));
    // The length of a sorted list is limited.
    let mut sorted = BTreeMap::new();
    reader.visit_listed(index, &mut |row, record| {
        line.clear();
        format.push(&mut line, &RecordRow::new(record));
        if index.sorted.is_some() {
            sorted.insert(row, line.clone());
        } else if result.is_ok() {
            result = out.write_all(&line);
        }
        result.is_ok()
    });
    result.and_then(|()| sorted.values().try_for_each(|line| out.write_all(line)))
}
