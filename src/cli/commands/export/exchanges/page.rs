//! Writes the selected exchanges as a document: its findings, list and messages.

use std::{collections::BTreeSet, slice};

use super::{SelectedExchanges, head, is_single_page};
use crate::analysis::check::{Differences, kinds};
use crate::analysis::query::columns;
use crate::analysis::trouble::Verdicts;
use crate::cli::commands::export::{
    char_count::CharCount,
    contents::{self, Contents},
    document::Document,
    omitted_note,
};
use crate::cli::{
    args::ExportFormat,
    support::output::{self, Output},
};
use crate::output::render::{
    ColumnCells, Fact, MessageSection, exchange_facts, exchange_title,
    html::{
        CitedFields, Demand, EvidenceLinks, Fold, Limit, ListRow, Overview, cited_fields,
        listed_exchanges, message_anchor,
    },
    message_facts,
};
use crate::protocol::event::counted;
use crate::protocol::schema::Direction;
use crate::source::session::{Exchange, Index};

/// Maximum number of rows in a document's exchange list without `--wide`. Web browsers are slow to
/// load more.
const MAX_LISTED_ROWS: usize = 5_000;

impl SelectedExchanges<'_> {
    pub(super) fn document(
        mut self,
        mut document: Document,
        format: ExportFormat,
        name: &str,
        output: &mut Output,
    ) -> anyhow::Result<()> {
        let index = self.session.index();
        let n_written = self.args.message_limit(format).min(self.numbers.len());
        let (entries, differences) = self.redacted_findings.take().unzip();
        let (mut written, mut cut_note) = (CharCount::default(), None);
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
                    self.messages(
                        &mut document,
                        out,
                        &exchange,
                        2,
                        Limit::of(self.args.truncation()),
                        &CitedFields::new(),
                    )?;
                }
                numbers => {
                    let title = counted(numbers.len(), "exchange");
                    document.open(out, &title, &self.facts(name, &index))?;
                    let overview = (format == ExportFormat::Html).then(|| {
                        contents::overview(self.session, &index, numbers, self.filter, entries)
                    });
                    let max_rows = if self.args.wide { usize::MAX } else { MAX_LISTED_ROWS };
                    let preferred = match (&self.finding, &overview, self.args.messages) {
                        (Some(finding), ..) => slice::from_ref(&finding.entry),
                        (None, Some(overview), None) => &overview.entries,
                        // `--messages N` asks for the first N.
                        _ => &[],
                    };
                    let contents =
                        Contents::new(numbers, overview.as_ref(), max_rows, n_written, preferred);
                    let findings = overview.iter().map(|overview| overview.entries.as_slice());
                    let cited = BTreeSet::from_iter(findings.flat_map(listed_exchanges));
                    let demands = self.demands(&index, &contents, &cited);
                    let budget = document.budget(self.args.truncation(), demands);
                    if let Some(overview) = &overview {
                        self.overview(out, &index, overview, &contents, budget.limit(true))?;
                    }
                    cut_note = budget.note();
                    cut_note.iter().try_for_each(|note| document.paragraph(out, note))?;
                    for note in differences.into_iter().flat_map(difference_notes) {
                        document.paragraph(out, &note)?;
                    }
                    let unchecked = Verdicts::default();
                    let verdicts = overview.as_ref().map_or(&unchecked, |it| &it.verdicts);
                    self.list(&mut document, out, &index, &contents, verdicts)?;
                    let fields =
                        overview.as_ref().map(|it| cited_fields(&it.entries)).unwrap_or_default();
                    let fold = Fold::for_exchanges(contents.included.len());
                    for exchange in contents.included.iter().filter_map(|&n| index.exchange(n)) {
                        let title = exchange_title(&index, &exchange);
                        let facts = exchange_facts(&index, &exchange);
                        document.exchange_start(out, exchange.n as usize, &title, &facts, fold)?;
                        self.messages(
                            &mut document,
                            out,
                            &exchange,
                            3,
                            budget.limit(cited.contains(&exchange.n)),
                            &fields,
                        )?;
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
        cut_note.iter().for_each(|note| output.note(note));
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

    /// What each message that the page includes needs of its budget.
    fn demands(
        &self,
        index: &Index,
        contents: &Contents,
        cited: &BTreeSet<u32>,
    ) -> impl Iterator<Item = Demand> {
        contents.included.iter().filter_map(|&n| index.exchange(n)).flat_map(move |exchange| {
            let opened =
                self.args.directions().iter().filter_map(move |&side| self.open(&exchange, side));
            opened.map(move |opened| Demand::of(&opened.tree, cited.contains(&exchange.n)))
        })
    }

    /// Adds the findings and the charts.
    fn overview(
        &self,
        out: &mut dyn std::fmt::Write,
        index: &Index,
        overview: &Overview,
        contents: &Contents,
        limit: Limit,
    ) -> std::fmt::Result {
        let links = EvidenceLinks {
            limit,
            anchor: &|n| contents.anchor(n as usize),
            tree: &|n, side| {
                let n = n as usize;
                let is_shown = contents.includes(n) && self.args.directions().contains(&side);
                let exchange = index.exchange(n).filter(|_| is_shown)?;
                Some(self.open(&exchange, side)?.tree)
            },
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
        verdicts: &Verdicts,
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
                has_error: !index.errors(&exchange).is_empty()
                    && verdicts.standing(self.session, index, &exchange).is_flagged(),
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
        limit: Limit,
        fields: &CitedFields<'_>,
    ) -> std::fmt::Result {
        for &direction in self.args.directions() {
            let opened = self.open(exchange, direction);
            let (Some(mut opened), Some(message)) = (opened, exchange.message(direction)) else {
                let none = format!("The capture contains no {}.", direction.name());
                document.paragraph(out, &none)?;
                continue;
            };
            let citations = fields.get(&(exchange.n, direction));
            let cited = citations.map(|it| it.open(&mut opened.tree)).unwrap_or_default();
            let mut sheet =
                MessageSection::new(&opened.tree, &head(&opened), self.args.truncation());
            let title = match direction {
                Direction::Request => "Request",
                Direction::Response => "Response",
            };
            sheet.title = title.to_owned();
            sheet.anchor = message_anchor(exchange.n, direction);
            sheet.facts.extend(message_facts(message));
            document.message(out, &sheet, level, limit, &cited)?;
        }
        Ok(())
    }
}

/// Names only kinds, because the subject of an original finding is not redacted.
fn difference_notes(differences: &Differences) -> impl Iterator<Item = String> {
    [
        (&differences.lost, "Findings lost to redaction"),
        (&differences.demoted, "Findings that redaction made notes"),
        (&differences.added, "Findings caused by redaction"),
    ]
    .into_iter()
    .filter(|(headlines, _)| !headlines.is_empty())
    .map(|(headlines, what)| format!("{what}: {}.", kinds(headlines)))
}
