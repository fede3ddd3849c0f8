//! Formats exchanges as table rows or JSON lines.

use std::{
    io::Write,
    ops::RangeInclusive,
    sync::atomic::{AtomicBool, Ordering},
};

use anyhow::Context;
use parking_lot::Mutex;
use ratatui::crossterm::terminal;

use crate::analysis::model::{ExchangeField, ExchangeFields, date, escape_str};
use crate::analysis::query::{Column, Filter, Selection, columns};
use crate::analysis::stats::Stalls;
use crate::cli::{
    args::ListArgs,
    support::{capture_notes::unnamed_topic_note, output::Output},
};
use crate::message::tree::NodeProblem;
use crate::output::render::{
    ColumnLine, ColumnTable, ExchangeJson, ExchangeTable, stalls_text, wrap,
};
use crate::parallel::write_in_order;
use crate::protocol::event::{Code, Severity};
use crate::protocol::schema::Direction;
use crate::source::session::{Exchange, Index, Session};

/// Rows formatted per parallel job; small enough for their text to fit in the CPU cache.
const CHUNK_ROWS: usize = 1_000;

/// The width to fit rows to; `None` if unlimited.
fn max_width(args: &ListArgs, output: &Output) -> Option<usize> {
    if output.is_terminal() && !args.wide {
        terminal::size().ok().map(|(width, _)| width.into())
    } else {
        None
    }
}

/// The output format of the rows.
#[derive(Clone)]
enum RowFormat {
    Table(ExchangeTable),
    ColumnTable(Box<ColumnTable>),
    Json(ExchangeJson),
    ColumnJson(ColumnLine),
}

impl RowFormat {
    /// Selects the format. The default columns have dedicated fast paths.
    fn new(args: &ListArgs, width: Option<usize>) -> anyhow::Result<RowFormat> {
        let chosen = args.columns.as_deref().map(columns).transpose();
        let chosen = chosen.context("--columns")?;
        Ok(match (args.json, chosen, width) {
            (true, None, _) => RowFormat::Json(ExchangeJson::default()),
            (true, Some(columns), _) => RowFormat::ColumnJson(ColumnLine::new(columns)),
            (false, None, None) => RowFormat::Table(ExchangeTable::new()),
            (false, chosen, width) => RowFormat::columns(ColumnTable::new(chosen, width)),
        })
    }

    fn columns(table: ColumnTable) -> RowFormat {
        RowFormat::ColumnTable(Box::new(table))
    }

    /// Whether the rows show the time to the first byte of a response, but not to its last.
    fn hides_stalls(&self) -> bool {
        match self {
            RowFormat::Table(_) => true,
            RowFormat::ColumnTable(table) => {
                table.shows(ExchangeField::LatencyMs) && !table.shows(ExchangeField::LatencyLastMs)
            }
            RowFormat::Json(_) | RowFormat::ColumnJson(_) => false,
        }
    }

    fn omits_mark(&self, exchange: &Exchange) -> bool {
        match self {
            RowFormat::Table(table) => table.0.omits_mark(exchange),
            RowFormat::ColumnTable(table) => table.omits_mark(exchange),
            RowFormat::Json(_) | RowFormat::ColumnJson(_) => false,
        }
    }

    /// Appends the row of exchange `n` to `text`.
    fn line(
        &mut self,
        session: &Session,
        index: &Index,
        n: usize,
        text: &mut Vec<u8>,
    ) -> Option<()> {
        match self {
            RowFormat::Table(table) => table.row(text, index, n),
            RowFormat::ColumnTable(table) => table.row(text, session, index, &index.exchange(n)?),
            RowFormat::Json(json) => json.line(text, session, index, &index.exchange(n)?),
            RowFormat::ColumnJson(json) => json.line(text, session, index, &index.exchange(n)?),
        }
        Some(())
    }
}

/// The exchange numbers to print, in output order.
enum RowNumbers {
    /// `1..=n`, which avoids allocating a list of millions.
    UpTo(usize),
    Selected(Vec<usize>),
}

impl RowNumbers {
    fn len(&self) -> usize {
        match self {
            RowNumbers::UpTo(last) => *last,
            RowNumbers::Selected(numbers) => numbers.len(),
        }
    }

    fn get(&self, idx: usize) -> Option<usize> {
        match self {
            RowNumbers::UpTo(last) => (idx < *last).then_some(idx + 1),
            RowNumbers::Selected(numbers) => numbers.get(idx).copied(),
        }
    }

    fn starting_at(&self, idx: usize) -> impl Iterator<Item = usize> {
        (idx..).map_while(|idx| self.get(idx))
    }
}

/// The first and last date of the rows, if they differ.
fn date_range(index: &Index, numbers: &RowNumbers) -> Option<(String, String)> {
    let (first, last) = index.times()?;
    if date(first) == date(last) {
        return None;
    }
    if numbers.len() == index.len() {
        return Some((date(first), date(last)));
    }
    let times = numbers.starting_at(0).filter_map(|n| Some(index.exchange(n)?.time()));
    let ends = times.fold(None, |ends: Option<(i64, i64)>, time| match ends {
        Some((first, last)) => Some((first.min(time), last.max(time))),
        None => Some((time, time)),
    });
    let (first, last) = ends?;
    let (first, last) = (date(first), date(last));
    (first != last).then_some((first, last))
}

/// Writes exchanges as table rows or JSON lines.
pub(super) struct RowWriter {
    format: RowFormat,
    /// Whether `--columns` was given.
    has_custom_columns: bool,
    /// The terminal width, if rows must fit it.
    width: Option<usize>,
    pub(super) selection: Selection,
    /// Whether live printing has processed any exchange.
    has_started: bool,
    n_written: usize,
    /// The stalled responses among the written rows.
    stalls: Stalls,
    /// Only a terminal gets marks such as `≥`, since a script would not read the number after one.
    has_marks: bool,
    has_omitted_mark: bool,
}

impl RowWriter {
    pub(super) fn new(
        args: &ListArgs,
        selection: Selection,
        output: &Output,
    ) -> anyhow::Result<Self> {
        let width = max_width(args, output);
        Ok(RowWriter {
            format: RowFormat::new(args, width)?,
            has_custom_columns: args.columns.is_some(),
            width,
            selection,
            has_started: false,
            n_written: 0,
            stalls: Stalls::default(),
            has_marks: output.is_terminal(),
            has_omitted_mark: false,
        })
    }

    /// Sizes a table on a terminal for rows that have yet to arrive.
    pub(super) fn expect_more(&mut self, chosen: Option<Vec<Column>>) {
        if let (RowFormat::ColumnTable(_), Some(width)) = (&self.format, self.width) {
            self.format = RowFormat::columns(ColumnTable::live(chosen, width));
        }
    }

    pub(super) fn has_started(&self) -> bool {
        self.has_started
    }

    pub(super) fn n_written(&self) -> usize {
        self.n_written
    }

    /// Reports the columns that were hidden to fit the terminal.
    pub(super) fn note_hidden_columns(&self, output: &mut Output) {
        let RowFormat::ColumnTable(table) = &self.format else {
            return;
        };
        let names = table.omitted_columns();
        if !names.is_empty() {
            output.note(&format!(
                "the terminal is too narrow for {}; use --wide to show all columns or --columns \
                 to choose them",
                names.join(", ")
            ));
        }
    }

    /// Reports the responses that took much longer than the latency column says.
    pub(super) fn note_stalls(&self, output: &mut Output) {
        if self.format.hides_stalls()
            && let Some(text) = stalls_text(self.stalls)
        {
            output.note(&format!("{text}; use --columns +latency_last"));
        }
    }

    pub(super) fn note_partial_figures(&self, output: &mut Output) {
        if self.has_omitted_mark {
            output.note(
                "some figures are partial, because bytes were not captured; --json says which",
            );
        }
    }

    /// Whether the filter refers to `topics`.
    pub(super) fn filters_topics(&self) -> bool {
        self.selection.filter.as_ref().is_some_and(Filter::uses_topics)
    }

    /// A note on the first of the exchanges with these `numbers` that the filter may have rejected only
    /// because its topic has no name.
    pub(super) fn unnamed_topic_note(
        &self,
        session: &Session,
        numbers: RangeInclusive<usize>,
    ) -> Option<String> {
        let (filter, index) = (self.selection.filter.as_ref()?, session.index());
        let unnamed = numbers.filter_map(|n| index.exchange(n));
        let mut rejected = unnamed
            .filter(|it| index.has_unresolved_topic(it) && !filter.matches(session, &index, it));
        rejected.find_map(|it| unnamed_topic_note(&index, &it, |id| filter.quotes_topic(id)))
    }

    /// Whether `--limit` has been reached.
    pub(super) fn is_limit_reached(&self) -> bool {
        let limit = self.selection.limit;
        limit.is_some_and(|limit| self.n_written >= limit)
    }

    /// Writes the selected exchanges of a fully indexed capture.
    pub(super) fn write_all(
        &mut self,
        session: &Session,
        output: &mut Output,
    ) -> anyhow::Result<()> {
        let index = session.index();
        let index = &*index;
        let numbers = if self.selection.is_all() {
            RowNumbers::UpTo(index.len())
        } else {
            RowNumbers::Selected(self.selection.numbers(session, index))
        };
        if numbers.len() == 0 {
            return Ok(());
        }
        let is_table = matches!(self.format, RowFormat::Table(_) | RowFormat::ColumnTable(_));
        let days = if is_table { date_range(index, &numbers) } else { None };
        if days.is_some() && !self.has_custom_columns {
            self.format = RowFormat::columns(ColumnTable::dated(self.width));
        }
        self.write_header(session, index, &numbers, output.raw())?;
        self.n_written = numbers.len();
        if let Some((from, to)) = days
            && !matches!(&self.format, RowFormat::ColumnTable(table) if table.shows_days())
        {
            output.note(&format!(
                "the rows span several days ({from} to {to}); use --columns +date to show dates"
            ));
        }
        let format = &self.format;
        let has_omitted_mark = AtomicBool::new(false);
        let stalls = Mutex::new(Stalls::default());
        let fill = |format: &mut RowFormat, chunk: usize, text: &mut Vec<u8>| {
            text.clear();
            let mut found = Stalls::default();
            for n in numbers.starting_at(chunk * CHUNK_ROWS).take(CHUNK_ROWS) {
                format.line(session, index, n, text);
                // Inlined, so that only the timestamps are loaded.
                if is_table && let Some(exchange) = &index.exchange_inlined(n) {
                    found.add(exchange);
                    if exchange.may_have_partial_figure()
                        && index.exchange(n).is_some_and(|it| format.omits_mark(&it))
                    {
                        has_omitted_mark.store(true, Ordering::Relaxed);
                    }
                }
            }
            stalls.lock().merge(found);
        };
        write_in_order(
            numbers.len().div_ceil(CHUNK_ROWS),
            || format.clone(),
            Vec::new,
            fill,
            |text| output.raw().write_all(text),
        )?;
        self.has_omitted_mark = has_omitted_mark.into_inner();
        self.stalls = stalls.into_inner();
        Ok(())
    }

    /// Writes the next exchanges of a growing capture.
    pub(super) fn write(
        &mut self,
        session: &Session,
        index: &Index,
        exchanges: &[Exchange],
        out: &mut Vec<u8>,
    ) -> anyhow::Result<()> {
        let remaining = self.selection.limit.unwrap_or(usize::MAX) - self.n_written;
        let matching: Vec<&Exchange> = exchanges
            .iter()
            .filter(|exchange| self.matches(session, index, exchange))
            .take(remaining)
            .collect();
        if self.n_written == 0 && !matching.is_empty() {
            let numbers: Vec<usize> = matching.iter().map(|exchange| exchange.n as usize).collect();
            self.write_header(session, index, &RowNumbers::Selected(numbers), out)?;
        }
        self.has_started |= !exchanges.is_empty();
        self.n_written += matching.len();
        for exchange in matching {
            self.stalls.add(exchange);
            self.has_omitted_mark |= self.format.omits_mark(exchange);
            self.write_live_row(session, index, exchange, out);
        }
        Ok(())
    }

    /// Reprints exchanges that have been updated.
    pub(super) fn rewrite(
        &mut self,
        session: &Session,
        index: &Index,
        exchanges: &[Exchange],
        out: &mut Vec<u8>,
    ) {
        for exchange in exchanges {
            self.write_live_row(session, index, exchange, out);
        }
    }

    /// On a terminal, the first problem of a malformed message follows its row, since no other
    /// command can open a live input afterwards.
    fn write_live_row(
        &mut self,
        session: &Session,
        index: &Index,
        exchange: &Exchange,
        out: &mut Vec<u8>,
    ) {
        self.format.line(session, index, exchange.n as usize, out);
        let is_table = matches!(self.format, RowFormat::Table(_) | RowFormat::ColumnTable(_));
        let is_malformed = ExchangeFields { session, index, exchange }.is_malformed();
        if !(is_malformed && is_table && self.has_marks) {
            return;
        }
        let problem = [Direction::Request, Direction::Response].into_iter().find_map(|side| {
            let tree = session.problem_tree(exchange, side)?;
            let is_fault = |it: &&NodeProblem| {
                it.problem.severity > Severity::Note && it.problem.code != Code::Gap
            };
            let first = tree.root_cause().or_else(|| tree.problems().iter().find(is_fault))?;
            Some(format!("{}: {}", side.name(), escape_str(&first.problem.message)))
        });
        let width = self.width.map_or(usize::MAX, |width| width.saturating_sub(2));
        for line in problem.iter().flat_map(|problem| wrap(problem, width)) {
            out.extend(format!("  {line}\n").bytes());
        }
    }

    /// Whether the exchange passes the filter.
    pub(super) fn matches(&self, session: &Session, index: &Index, exchange: &Exchange) -> bool {
        let filter = self.selection.filter.as_ref();
        filter.is_none_or(|filter| filter.matches(session, index, exchange))
    }

    /// Sizes the columns for the given exchanges and writes the table header.
    fn write_header(
        &mut self,
        session: &Session,
        index: &Index,
        numbers: &RowNumbers,
        out: &mut impl Write,
    ) -> anyhow::Result<()> {
        let nth = |idx| numbers.get(idx).and_then(|n| index.exchange(n));
        match &mut self.format {
            RowFormat::Table(table) => {
                table.0.has_marks = self.has_marks;
                if self.selection.is_all() {
                    table.measure(index);
                } else {
                    table.measure_these(index, numbers.len(), nth);
                }
                table.head(out)?;
            }
            RowFormat::ColumnTable(table) => {
                table.has_marks = self.has_marks;
                table.sorted = self.selection.sort.as_ref().map(|sort| sort.member().to_owned());
                table.measure(session, index, numbers.len(), nth);
                table.head(out)?;
            }
            RowFormat::Json(_) | RowFormat::ColumnJson(_) => {}
        }
        Ok(())
    }
}
