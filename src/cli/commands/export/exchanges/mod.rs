//! Exports the exchanges of a capture as a document, JSON lines or a table.

mod issue;
mod page;

use std::{
    cell::LazyCell,
    collections::BTreeSet,
    io::{BufWriter, Write},
    ops::RangeInclusive,
    path::PathBuf,
};

use anyhow::Context;

use super::{
    document::Markup, finding::SelectedFinding, parquet, pcap, print_redaction, source_name,
    target::Target,
};
use crate::analysis::check::{Differences, Entry, check_redacted};
use crate::analysis::history::infer_topic_names;
use crate::analysis::model::{DecodedAs, JsonLine};
use crate::analysis::query::{Column, Filter, INFO, columns};
use crate::cli::{
    Outcome,
    args::{ExportArgs, ExportFormat, api_spec, exchange_numbers},
    support::{
        capture_notes,
        filter::{note_no_match, resolve_names, selection, warn_undecided, warn_unresolved},
        indexing,
        output::Output,
    },
};
use crate::files;
use crate::message::redact::RedactionReport;
use crate::message::tree::{Secrecy, TreeBudget};
use crate::output::render::{
    ColumnCsv, ColumnLine, ExchangeJson, ParquetColumns, html, write_json,
};
use crate::parallel::write_in_order;
use crate::protocol::event::counted;
use crate::protocol::schema::{Catalogue, Direction};
use crate::source::session::{DecodedMessage, Exchange, Session, unconfirmed_exchanges};

/// CSV rows formatted per parallel job.
const CSV_CHUNK_ROWS: usize = 2_000;

pub(super) fn run(
    args: &ExportArgs,
    inputs: &[PathBuf],
    ranges: &[RangeInclusive<usize>],
    format: ExportFormat,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let mut selection = selection(&args.filter, &args.rows, output)?;
    let list = args.columns.as_deref();
    // Parquet has its own default columns.
    let (table, columns) = match format {
        ExportFormat::Parquet => (Some(ParquetColumns::new(list).context("--columns")?), None),
        _ => (None, list.map(columns).transpose().context("--columns")?),
    };
    // Index everything: later messages may resolve the topic ids of earlier ones, and a pcap
    // excerpt searches the entire capture.
    let mut session = indexing::index(inputs, &args.input, output)?;
    resolve_names(&args.filter, &session, &mut selection.filter)?;
    let mut names = list.unwrap_or_default().split(',');
    if matches!(format, ExportFormat::Html | ExportFormat::Markdown | ExportFormat::Svg)
        || names.any(|name| name.trim().trim_start_matches('+') == INFO)
    {
        infer_topic_names(&session);
    }
    warn_unresolved(selection.filter.as_ref(), &session, output);
    let mut finding = args.finding.map(|n| SelectedFinding::new(&session, n)).transpose()?;
    match &mut finding {
        Some(finding) if format == ExportFormat::Pcap => {
            finding.write_capture(args, &session, output)?;
            report_omitted_comments(&session, output);
            return Ok(Outcome::Success);
        }
        Some(finding) if format == ExportFormat::Markdown && args.redact => {
            finding.redact(&session)?;
        }
        _ => {}
    }
    let cited = finding.as_ref().map(|it| it.numbers(&session.index(), format)).transpose()?;
    let cites_nothing = cited.as_ref().is_some_and(Vec::is_empty);
    let ranges = &cited.map_or(ranges.to_vec(), |it| it.into_iter().map(|n| n..=n).collect());
    let len = session.index().len();
    let write_empty = |output: &mut Output| {
        // Write the columns without rows, as tools that read many files expect.
        if let Some(table) = &table {
            parquet::write(table, &session, &[], args.target(output)?)?;
        }
        if format == ExportFormat::Csv {
            let mut target = args.target(output)?;
            target.write_all(ColumnCsv::new(columns.clone()).head().as_bytes())?;
            target.finish()?;
        }
        Ok(Outcome::Failure)
    };
    if len == 0 && !cites_nothing {
        // Failed connections are worth reporting too.
        let is_whole_capture = format == ExportFormat::Pcap && ranges.is_empty();
        if is_whole_capture && pcap::write(args, &session, &[], output)? {
            report_omitted_comments(&session, output);
            return Ok(Outcome::Success);
        }
        output.note(&session.explain_no_exchanges());
        return write_empty(output);
    }
    let mut outcome = Outcome::Success;
    for missing in ranges.iter().filter_map(|range| exchange_numbers::out_of_range(range, len)) {
        output.note(&missing);
        outcome = Outcome::Failure;
    }
    if let Some(path) = args.file()
        && outcome == Outcome::Failure
        && files::is_replaced(path)
    {
        output.report(&format!("{} was not replaced", path.display()));
        return Ok(outcome);
    }
    let mut numbers = if cites_nothing {
        Vec::new()
    } else {
        selection.numbers_among(&session, &session.index(), ranges)
    };
    warn_undecided(selection.filter.as_ref(), output);
    if numbers.is_empty() && !cites_nothing {
        if outcome == Outcome::Success {
            note_no_match(selection.filter.as_ref(), &session.index(), output);
        }
        return write_empty(output);
    }
    let selected = LazyCell::new(|| BTreeSet::from_iter(numbers.iter().copied()));
    capture_notes::print_relays(
        &session,
        &session.index(),
        &|it| selected.contains(&(it.n as usize)),
        output,
    );
    let is_whole_match = ranges.is_empty() && selection.limit.is_none();
    let filter = if is_whole_match { selection.filter.as_ref() } else { None };
    // Redact only now, so that the filter sees the original data but no output does.
    let (mut report, mut redacted_findings) = (None, None);
    if args.redact && format != ExportFormat::Pcap {
        if format == ExportFormat::Html && !is_single_page(args, format, &numbers) {
            let index = session.index();
            let focus = filter.map_or_default(|filter| filter.focus(&session, &index));
            redacted_findings =
                Some(check_redacted(&session, &numbers, focus, html::CHECK_OPTIONS)?);
        }
        let (unconfirmed, n_selected) = (unconfirmed_exchanges(&session, &|| false), numbers.len());
        numbers.retain(|n| !unconfirmed.contains(n));
        pcap::report_unconfirmed(n_selected - numbers.len(), output);
        report = Some(redaction_report(args, &session, &numbers));
        session.enable_redaction();
    }
    let (redacted_entries, differences) = redacted_findings.unwrap_or_default();
    let selected = SelectedExchanges {
        args,
        session: &session,
        numbers,
        filter,
        columns,
        finding,
        is_page: matches!(format, ExportFormat::Html | ExportFormat::Svg),
        redacted_findings: args.redact.then_some((redacted_entries, &differences)),
    };
    match (format, Markup::for_format(format)) {
        (_, Some(markup)) => selected.document(markup, format, &source_name(inputs), output)?,
        (ExportFormat::Csv, _) => selected.csv(args.target(output)?)?,
        (ExportFormat::Pcap, _) => {
            pcap::write(args, &session, &selected.numbers, output)?;
        }
        _ => match &table {
            Some(table) => {
                parquet::write(table, &session, &selected.numbers, args.target(output)?)?;
            }
            None => selected.json(args.target(output)?)?,
        },
    }
    report_omitted_comments(&session, output);
    if let Some(report) = report {
        print_redaction(&report, output);
        pcap::report_differences(&differences, output);
    }
    Ok(outcome)
}

fn report_omitted_comments(session: &Session, output: &mut Output) {
    if let n @ 1.. = session.capture().n_comments() {
        output.report(&format!("omitted the capture's {}", counted(n, "comment")));
    }
}

/// Whether a document shows just one exchange, without a list or findings.
fn is_single_page(args: &ExportArgs, format: ExportFormat, numbers: &[usize]) -> bool {
    numbers.len() == 1 && args.finding.is_none() && args.message_limit(format) > 0
}

/// Counts the data that redaction removes from the exchanges with these numbers.
fn redaction_report(args: &ExportArgs, session: &Session, numbers: &[usize]) -> RedactionReport {
    let index = session.index();
    let mut report = RedactionReport::default();
    for exchange in numbers.iter().filter_map(|&n| index.exchange(n)) {
        for &direction in args.directions() {
            session.redacted_message(&exchange, direction, TreeBudget::USUAL, &mut report);
        }
    }
    report
}

impl ExportArgs {
    fn directions(&self) -> &'static [Direction] {
        api_spec::directions(self.request, self.response)
    }
}

/// The selected exchanges of a capture.
struct SelectedExchanges<'a> {
    args: &'a ExportArgs,
    session: &'a Session,
    /// Exchange numbers in output order.
    numbers: Vec<usize>,
    /// The filter, if nothing else selected the exchanges.
    filter: Option<&'a Filter>,
    columns: Option<Vec<Column>>,
    /// The finding that selected the exchanges.
    finding: Option<SelectedFinding>,
    is_page: bool,
    /// Under `--redact`, these replace the findings of `session`.
    redacted_findings: Option<(Vec<Entry>, &'a Differences)>,
}

impl SelectedExchanges<'_> {
    fn csv(self, mut target: Target<'_>) -> anyhow::Result<()> {
        let index = self.session.index();
        let (session, index) = (self.session, &*index);
        let csv = ColumnCsv::new(self.columns);
        target.write_all(csv.head().as_bytes())?;
        let chunks: Vec<&[usize]> = self.numbers.chunks(CSV_CHUNK_ROWS).collect();
        let fill = |csv: &mut ColumnCsv, chunk: usize, text: &mut Vec<u8>| {
            text.clear();
            let numbers = chunks.get(chunk).copied().unwrap_or_default();
            for exchange in numbers.iter().filter_map(|&n| index.exchange(n)) {
                csv.line(text, session, index, &exchange);
            }
        };
        write_in_order(
            chunks.len(),
            || csv.clone(),
            Vec::new,
            fill,
            |text| target.write_all(text),
        )?;
        target.finish()
    }

    fn json(self, mut target: Target<'_>) -> anyhow::Result<()> {
        let index = self.session.index();
        let mut columns = self.columns.clone().map(ColumnLine::new);
        let mut json = ExchangeJson::default();
        let (mut out, mut line) = (BufWriter::new(&mut target), Vec::new());
        for exchange in self.numbers.iter().filter_map(|&n| index.exchange(n)) {
            line.clear();
            match &mut columns {
                Some(columns) => columns.line(&mut line, self.session, &index, &exchange),
                None => json.line(&mut line, self.session, &index, &exchange),
            }
            out.write_all(&line)?;
            // With `--columns`, the messages are not included.
            let directions = if columns.is_some() { &[] } else { self.args.directions() };
            for opened in directions.iter().filter_map(|&side| self.open(&exchange, side)) {
                self.message_line(&opened, &mut out)?;
            }
        }
        out.flush()?;
        drop(out);
        target.finish()
    }

    fn message_line(&self, opened: &DecodedMessage, out: &mut impl Write) -> anyhow::Result<()> {
        let head = head(opened);
        let line = JsonLine { shows_tree: self.args.tree, ..JsonLine::new(&opened.tree, &head) };
        write_json(&mut *out, &line)?;
        Ok(out.write_all(b"\n")?)
    }

    fn open(&self, exchange: &Exchange, direction: Direction) -> Option<DecodedMessage> {
        let catalogue = Catalogue::current();
        // A wide page has every node at once, so it needs the limits of a whole tree.
        let is_whole = self.args.wide && self.is_page;
        let budget = if is_whole { TreeBudget::WHOLE } else { TreeBudget::USUAL };
        let mut opened = self.session.open_message(catalogue, exchange, direction, budget)?;
        opened.tree.decode_payloads();
        if self.args.show_secrets {
            opened.tree.set_secrecy(Secrecy::Show);
        }
        Some(opened)
    }
}

fn head(opened: &DecodedMessage) -> DecodedAs<'_> {
    match &opened.decoded {
        Some(decoded) => DecodedAs::Message(decoded),
        None => DecodedAs::SaslToken,
    }
}
