//! Exports the exchanges of a capture as a document, JSON lines or a table.

use std::{
    cell::LazyCell, collections::BTreeSet, io::Write, ops::RangeInclusive, path::PathBuf, slice,
};

use anyhow::Context;

use super::{
    char_count::CharCount,
    contents::{self, Contents},
    document::Document,
    finding::SelectedFinding,
    omitted_note, parquet, pcap, print_redaction, source_name,
    target::Target,
};
use crate::analysis::check::{Differences, Entry, check_redacted, kinds};
use crate::analysis::history::infer_topic_names;
use crate::analysis::model::{DecodedAs, JsonLine};
use crate::analysis::query::{Column, INFO, columns};
use crate::cli::{
    Outcome,
    args::{ExportArgs, ExportFormat, api_spec, exchange_numbers},
    support::{
        capture_notes,
        filter::{note_no_match, resolve_names, selection, warn_undecided, warn_unresolved},
        indexing,
        output::{self, Output},
    },
};
use crate::files;
use crate::message::redact::RedactionReport;
use crate::message::tree::Secrecy;
use crate::output::render::{
    ColumnCells, ColumnCsv, ColumnLine, ExchangeJson, Fact, MessageSection, ParquetColumns,
    exchange_facts, exchange_title,
    html::{EvidenceLinks, Fold, ListRow, Overview, message_anchor},
    message_facts, provenance, write_json,
};
use crate::parallel::write_in_order;
use crate::protocol::event::counted;
use crate::protocol::schema::{Catalogue, Direction, error_codes::is_protocol_step};
use crate::source::session::{DecodedMessage, Exchange, Index, Session, unconfirmed_exchanges};

/// Maximum number of rows in a document's exchange list without `--wide`. Web browsers are slow to
/// load more.
const MAX_LISTED_ROWS: usize = 5_000;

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
    let finding = args.finding.map(|n| SelectedFinding::new(&session, n));
    let finding = finding.transpose()?;
    let ranges = &match &finding {
        Some(finding) if format == ExportFormat::Pcap => {
            finding.write_capture(args, &session, output)?;
            return Ok(Outcome::Success);
        }
        Some(finding) => finding.ranges(&session)?,
        None => ranges.to_vec(),
    };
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
    if len == 0 {
        // Failed connections are worth reporting too.
        let is_whole_capture = format == ExportFormat::Pcap && ranges.is_empty();
        if is_whole_capture && pcap::write(args, &session, &[], output)? {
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
    if let Some(path) = &args.output
        && outcome == Outcome::Failure
        && files::is_replaced(path)
    {
        output.report(&format!("{} was not replaced", path.display()));
        return Ok(outcome);
    }
    let mut numbers = selection.numbers_among(&session, &session.index(), ranges);
    warn_undecided(selection.filter.as_ref(), output);
    if numbers.is_empty() {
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
    // Redact only now, so that the filter sees the original data but no output does.
    let (mut report, mut redacted_findings) = (None, None);
    if args.redact && format != ExportFormat::Pcap {
        if format == ExportFormat::Html && !is_single_page(args, format, &numbers) {
            redacted_findings = Some(check_redacted(&session, &numbers, contents::CHECK_OPTIONS)?);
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
        columns,
        finding,
        redacted_findings: args.redact.then_some((redacted_entries, &differences)),
    };
    match (format, Document::for_format(format)) {
        (_, Some(document)) => selected.document(document, format, &source_name(inputs), output)?,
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
    if let Some(report) = report {
        print_redaction(&report, output);
        pcap::report_differences(&differences, output);
    }
    Ok(outcome)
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
            session.redacted_message(&exchange, direction, &mut report);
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
    columns: Option<Vec<Column>>,
    /// The finding that selected the exchanges.
    finding: Option<SelectedFinding>,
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
        let mut lines = Vec::new();
        for exchange in self.numbers.iter().filter_map(|&n| index.exchange(n)) {
            lines.clear();
            // With `--columns`, the messages are not included.
            match &mut columns {
                Some(columns) => columns.line(&mut lines, self.session, &index, &exchange),
                None => {
                    json.line(&mut lines, self.session, &index, &exchange);
                    for &direction in self.args.directions() {
                        if let Some(opened) = self.open(&exchange, direction) {
                            self.message_line(&opened, &mut lines)?;
                        }
                    }
                }
            }
            target.write_all(&lines)?;
        }
        target.finish()
    }

    fn message_line(&self, opened: &DecodedMessage, lines: &mut Vec<u8>) -> anyhow::Result<()> {
        let head = head(opened);
        let line = JsonLine {
            comments: provenance::comments_json(self.session, &opened.gathered)
                .filter(|_| !self.args.redact),
            shows_tree: self.args.tree,
            ..JsonLine::new(&opened.tree, &head)
        };
        write_json(&mut *lines, &line)?;
        lines.push(b'\n');
        Ok(())
    }

    fn document(
        mut self,
        mut document: Document,
        format: ExportFormat,
        name: &str,
        output: &mut Output,
    ) -> anyhow::Result<()> {
        let index = self.session.index();
        let n_written = self.args.message_limit(format).min(self.numbers.len());
        let (entries, differences) = self.redacted_findings.take().unzip();
        let mut written = CharCount::default();
        let mut target = self.args.target(output)?;
        output::stream(&mut target, |out| {
            let out = &mut written.wrap(out);
            match self.numbers.as_slice() {
                &[n] if is_single_page(self.args, format, &self.numbers) => {
                    let Some(exchange) = index.exchange(n) else {
                        return Ok(());
                    };
                    let mut facts = vec![
                        Fact::new("From", name),
                        Fact::new("Exchange", format!("{n} of {}", index.len())),
                    ];
                    facts.extend(exchange_facts(&index, &exchange));
                    document.open(out, &exchange_title(&index, &exchange), &facts)?;
                    self.messages(&mut document, out, &exchange, 2)?;
                }
                numbers => {
                    let title = counted(numbers.len(), "exchange");
                    document.open(out, &title, &self.facts(name, &index))?;
                    let overview = (format == ExportFormat::Html)
                        .then(|| contents::overview(self.session, &index, numbers, entries));
                    let max_rows = if self.args.wide { usize::MAX } else { MAX_LISTED_ROWS };
                    let preferred = match (&self.finding, &overview, self.args.messages) {
                        (Some(finding), ..) => slice::from_ref(&finding.entry),
                        (None, Some(overview), None) => &overview.entries,
                        // `--messages N` asks for the first N.
                        _ => &[],
                    };
                    let contents =
                        Contents::new(numbers, overview.as_ref(), max_rows, n_written, preferred);
                    if let Some(overview) = &overview {
                        self.overview(out, &index, overview, &contents)?;
                    }
                    for note in differences.into_iter().flat_map(difference_notes) {
                        document.paragraph(out, &note)?;
                    }
                    self.list(&mut document, out, &index, &contents)?;
                    let fold = Fold::for_exchanges(contents.included.len());
                    for exchange in contents.included.iter().filter_map(|&n| index.exchange(n)) {
                        let title = exchange_title(&index, &exchange);
                        let facts = exchange_facts(&index, &exchange);
                        document.exchange_start(out, exchange.n as usize, &title, &facts, fold)?;
                        self.messages(&mut document, out, &exchange, 3)?;
                        document.exchange_end(out, fold)?;
                    }
                    let n_omitted = numbers.len() - n_written;
                    if n_omitted > 0 {
                        document.paragraph(out, &omitted_note(n_omitted))?;
                    }
                }
            }
            document.close(out)
        })?;
        target.finish()?;
        let n_omitted = self.numbers.len() - n_written;
        if n_omitted > 0 {
            output.note(&omitted_note(n_omitted));
        }
        if format == ExportFormat::Markdown {
            written.warn_if_too_long(output);
        }
        Ok(())
    }

    fn facts(&self, name: &str, index: &Index) -> Vec<Fact> {
        let mut facts = vec![
            Fact::new("From", name),
            Fact::new("Exchanges", format!("{} of {}", self.numbers.len(), index.len())),
        ];
        let exchanges = self.numbers.iter().filter_map(|&n| index.exchange(n));
        let n_failed = exchanges.filter(|it| !index.errors(it).is_empty()).count();
        facts.extend((n_failed > 0).then(|| Fact::new("With errors", n_failed)));
        facts.extend(self.finding.iter().map(|it| it.fact(self.args)));
        // A filter may quote a record key or value.
        let filter = self.args.filter.filter.as_ref().filter(|_| !self.args.redact);
        facts.extend(filter.map(|filter| Fact::new("Filter", filter)));
        facts.extend(self.args.rows.sort.as_ref().map(|sort| Fact::new("Order", sort)));
        facts
    }

    /// Adds the findings and the charts.
    fn overview(
        &self,
        out: &mut dyn std::fmt::Write,
        index: &Index,
        overview: &Overview,
        contents: &Contents,
    ) -> std::fmt::Result {
        let links = EvidenceLinks {
            anchor: &|n| contents.anchor(n as usize),
            tree: &|n, side| {
                let n = n as usize;
                let is_shown = contents.includes(n) && self.args.directions().contains(&side);
                let exchange = index.exchange(n).filter(|_| is_shown)?;
                Some(self.open(&exchange, side)?.tree)
            },
            truncation: self.args.truncation(),
            segments: if self.args.redact {
                // The findings are those of a copy, whose packets have other numbers.
                Vec::new()
            } else {
                contents::segments(self.session, index, &overview.entries)
            },
        };
        overview.write(out, &links)
    }

    /// Adds the exchange list.
    fn list(
        &self,
        document: &mut Document,
        out: &mut dyn std::fmt::Write,
        index: &Index,
        contents: &Contents,
    ) -> std::fmt::Result {
        // Only a page has the width for one more column.
        let with_info = || columns("+info").ok().filter(|_| matches!(document, Document::Html));
        let cells = ColumnCells::new(self.columns.clone().or_else(with_info));
        let heads = cells.headings();
        let mut rows = contents.listed.iter().filter_map(|&n| {
            let exchange = index.exchange(n)?;
            Some(ListRow {
                n,
                has_messages: contents.includes(n),
                has_error: index
                    .errors(&exchange)
                    .iter()
                    .any(|&code| !is_protocol_step(exchange.api_key(), code)),
                cells: cells.cells(self.session, index, &exchange),
            })
        });
        document.list(out, &heads, &mut rows)?;
        match self.numbers.len() - contents.listed.len() {
            0 => Ok(()),
            more => document.paragraph(
                out,
                &format!("{more} more exchanges are not listed; use --wide to list all of them."),
            ),
        }
    }

    fn messages(
        &self,
        document: &mut Document,
        out: &mut dyn std::fmt::Write,
        exchange: &Exchange,
        level: u8,
    ) -> std::fmt::Result {
        for &direction in self.args.directions() {
            let opened = self.open(exchange, direction);
            let (Some(opened), Some(message)) = (opened, exchange.message(direction)) else {
                let none = format!("The capture contains no {}.", direction.name());
                document.paragraph(out, &none)?;
                continue;
            };
            let mut sheet =
                MessageSection::new(&opened.tree, &head(&opened), self.args.truncation());
            let title = match direction {
                Direction::Request => "Request",
                Direction::Response => "Response",
            };
            sheet.title = title.to_owned();
            sheet.anchor = message_anchor(exchange.n, direction);
            sheet.facts.extend(message_facts(message));
            document.message(out, &sheet, level)?;
        }
        Ok(())
    }

    fn open(&self, exchange: &Exchange, direction: Direction) -> Option<DecodedMessage> {
        let catalogue = Catalogue::current();
        let mut opened = self.session.open_message(catalogue, exchange, direction)?;
        opened.tree.decode_payloads();
        if self.args.show_secrets {
            opened.tree.set_secrecy(Secrecy::Show);
        }
        Some(opened)
    }
}

/// Names only kinds, because the subject of an original finding is not redacted.
fn difference_notes(differences: &Differences) -> impl Iterator<Item = String> {
    [
        (&differences.lost, "Findings lost to redaction"),
        (&differences.added, "Findings caused by redaction"),
    ]
    .into_iter()
    .filter(|(headlines, _)| !headlines.is_empty())
    .map(|(headlines, what)| format!("{what}: {}.", kinds(headlines)))
}

fn head(opened: &DecodedMessage) -> DecodedAs<'_> {
    match &opened.decoded {
        Some(decoded) => DecodedAs::Message(decoded),
        None => DecodedAs::SaslToken,
    }
}
