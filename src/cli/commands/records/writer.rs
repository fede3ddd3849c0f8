//! Writes the selected records in the format that the arguments choose.

use std::{
    io::{self, Write},
    ops::ControlFlow,
    path::PathBuf,
};

use anyhow::{Context, anyhow};
use ratatui::crossterm::terminal;

use super::{
    omissions::{CheckedRows, Omissions},
    select::{Deliver, Rows, Selection, Totals},
    source::Source,
};
use crate::analysis::model::{RecordField, RecordRow};
use crate::analysis::query::{RecordColumn, RecordDefaults};
use crate::cli::{
    args::RecordsArgs,
    commands::export::target::{Target, file_at},
    support::output::Output,
};
use crate::files::Access;
use crate::output::render::{RecordParquet, RecordTable, RecordText};
use crate::source::record_scan::{OwnedRecord, Record};

/// Rows sampled to measure a table. A wider cell elsewhere shifts its row, or is truncated.
const MAX_SAMPLED_ROWS: usize = 500;

/// Copied records are written in pieces of this size.
const FLUSH_BYTES: usize = 256 << 10;

pub(super) struct Writer {
    format: Format,
    columns: Vec<RecordColumn>,
    omissions: Omissions,
}

enum Format {
    /// A text format, and whether its header has been written.
    Text(RecordText, bool),
    /// Without a path, it goes to standard output.
    Parquet(RecordParquet, Option<PathBuf>, Access),
}

/// Rows of text.
#[derive(Clone)]
struct TextRows(RecordText, Vec<u8>);

impl Writer {
    pub(super) fn new(
        args: &RecordsArgs,
        defaults: RecordDefaults,
        output: &Output,
    ) -> anyhow::Result<Writer> {
        let list = args.columns.as_deref();
        let columns = if args.raw {
            RecordColumn::list(list, RecordField::Value)
        } else {
            defaults.columns(list)
        };
        let columns = columns.context("--columns")?;
        let format = Format::new(args, columns.clone(), output)?;
        Ok(Writer { format, columns, omissions: Omissions::default() })
    }

    /// Writes the selected records of `source`. A text format may then write those of another.
    pub(super) fn write_all(
        &mut self,
        source: &dyn Source,
        selection: Selection<'_>,
        output: &mut Output,
    ) -> anyhow::Result<Totals> {
        let Writer { format, columns, omissions } = self;
        let sorted = selection.sort.map(|_| selection.collect(source)).transpose()?;
        match format {
            Format::Text(text, has_head) => {
                let all = match text {
                    RecordText::Table(table) => measure(table, sorted, source, selection)?,
                    _ => sorted,
                };
                let (mut head, out) = (Vec::new(), output.raw());
                text.head(&mut head);
                let deliver = &mut |checked: &mut CheckedRows<'_, TextRows>| {
                    *omissions += checked.take_omissions();
                    let TextRows(_, bytes) = &mut checked.rows;
                    if !bytes.is_empty() && !std::mem::replace(has_head, true) {
                        out.write_all(&head)?;
                    }
                    out.write_all(bytes)?;
                    bytes.clear();
                    Ok(())
                };
                let is_raw = matches!(text, RecordText::Raw { .. });
                let empty = CheckedRows::new(TextRows(text.clone(), Vec::new()), columns, is_raw);
                Ok(write_rows(all, source, selection, empty, deliver)?)
            }
            Format::Parquet(empty, path, access) => {
                let mut target = Target::new(path.as_deref(), *access, output)?;
                let mut file = empty.file(&mut target)?;
                let deliver = &mut |checked: &mut CheckedRows<'_, RecordParquet>| {
                    *omissions += checked.take_omissions();
                    checked.rows.move_to(&mut file)
                };
                let empty = CheckedRows::new(empty.clone(), columns, false);
                let mut totals = write_rows(sorted, source, selection, empty, deliver)?;
                file.finish()?;
                target.finish_after(|output| {
                    totals.report(output);
                    omissions.report(output);
                })?;
                Ok(totals)
            }
        }
    }

    pub(super) fn table(&mut self) -> Option<&mut RecordTable> {
        match &mut self.format {
            Format::Text(RecordText::Table(table), _) => Some(table),
            _ => None,
        }
    }

    /// Writes the header of an empty CSV, and reports what the rows lack.
    pub(super) fn finish(&self, output: &mut Output) -> io::Result<()> {
        self.omissions.report(output);
        match &self.format {
            Format::Text(text @ RecordText::Csv(..), false) => {
                let mut head = Vec::new();
                text.head(&mut head);
                output.raw().write_all(&head)?;
            }
            Format::Text(RecordText::Table(table), true) if !table.omitted_columns().is_empty() => {
                output.note(&format!(
                    "the terminal is too narrow for {}; use --wide to show all columns or \
                     --columns to choose them",
                    table.omitted_columns().join(", ")
                ));
            }
            _ => {}
        }
        Ok(())
    }
}

impl Format {
    fn new(
        args: &RecordsArgs,
        columns: Vec<RecordColumn>,
        output: &Output,
    ) -> anyhow::Result<Format> {
        let text = if args.parquet.is_some() {
            let path = file_at(args.parquet.as_deref()).map(PathBuf::from);
            if path.is_none() && output.is_terminal() {
                return Err(anyhow!("refusing to write Parquet output to a terminal; name a file"));
            }
            let access = if args.show_secrets { Access::Private } else { Access::Usual };
            return Ok(Format::Parquet(RecordParquet::new(columns), path, access));
        } else if args.json {
            RecordText::json(columns)
        } else if args.csv {
            RecordText::csv(columns)
        } else if args.raw {
            let delimiter = args.delimiter.clone();
            RecordText::Raw {
                columns,
                delimiter: delimiter.map_or(vec![b'\n'], |delimiter| delimiter.0),
                is_escaped: output.is_terminal(),
            }
        } else {
            let size = (output.is_terminal() && !args.wide).then(terminal::size);
            let width = size.and_then(Result::ok).map(|(width, _)| width.into());
            RecordText::Table(RecordTable::new(columns, args.columns.is_some(), width))
        };
        Ok(Format::Text(text, false))
    }
}

type Collected = (Vec<OwnedRecord>, Totals);

/// Sizes the columns for the `sorted` records, or else for the first and last of `source`. Returns
/// the selected records if all of them have been read.
fn measure(
    table: &mut RecordTable,
    sorted: Option<Collected>,
    source: &dyn Source,
    selection: Selection<'_>,
) -> io::Result<Option<Collected>> {
    let is_sorted = sorted.is_some();
    let limit = selection.limit.min(MAX_SAMPLED_ROWS);
    let (mut records, totals) = match sorted {
        Some(sorted) => sorted,
        None => Selection { limit, ..selection }.collect(source)?,
    };
    let is_complete = is_sorted || records.len() < limit || limit == selection.limit;
    if !is_complete {
        source.visit_last(&mut |record: &Record<'_>| {
            records.truncate(limit);
            records.push(OwnedRecord::new(record));
            ControlFlow::Continue(())
        });
    }
    table.has_unmeasured_rows |= !is_complete;
    if !records.is_empty() {
        table.measure(&records);
    }
    Ok(is_complete.then_some((records, totals)))
}

/// Delivers the rows of the `collected` records, or else streams those of `source`.
fn write_rows<R: Rows>(
    collected: Option<Collected>,
    source: &dyn Source,
    selection: Selection<'_>,
    mut rows: R,
    deliver: Deliver<'_, R>,
) -> io::Result<Totals> {
    let Some((records, totals)) = collected else {
        return selection.stream(source, &rows, deliver);
    };
    for record in records {
        rows.push(&RecordRow::new(&record.as_record()));
        if rows.size() >= FLUSH_BYTES {
            deliver(&mut rows)?;
        }
    }
    deliver(&mut rows)?;
    Ok(totals)
}

impl Rows for TextRows {
    fn push(&mut self, row: &RecordRow<'_>) {
        self.0.push(&mut self.1, row);
    }

    fn size(&self) -> usize {
        self.1.len()
    }
}

impl Rows for RecordParquet {
    fn push(&mut self, row: &RecordRow<'_>) {
        RecordParquet::push(self, row);
    }

    fn size(&self) -> usize {
        RecordParquet::size(self)
    }
}
