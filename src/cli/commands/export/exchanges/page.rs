//! Writes the selected exchanges as a document: its findings, list and messages.

use std::{collections::BTreeSet, fmt, iter, slice};

use super::{SelectedExchanges, head, is_single_page};
use crate::analysis::check::{Differences, kinds};
use crate::analysis::query::columns;
use crate::analysis::stats::timeline::LagScope;
use crate::analysis::trouble::Verdicts;
use crate::cli::commands::export::{
    contents::{self, Contents},
    document::{Document, Markup},
    writer::{Outline, omitted_note},
};
use crate::cli::{args::ExportFormat, support::output::Output};
use crate::output::render::{
    ColumnCells, Fact, MessageSection, exchange_facts, exchange_title,
    html::{
        Budget, CitedFields, Demand, EvidenceLinks, Fold, Limit, ListRow, Overview, ProblemSummary,
        cited_fields, listed_exchanges, message_anchor,
    },
    message_facts,
};
use crate::protocol::schema::Direction;
use crate::source::session::{DecodedMessage, Exchange, Index};

/// Maximum number of rows in a document's exchange list without `--wide`. Web browsers are slow to
/// load more.
const MAX_LISTED_ROWS: usize = 5_000;

impl SelectedExchanges<'_> {
    pub(super) fn document(
        mut self,
        markup: Markup,
        format: ExportFormat,
        name: &str,
        output: &mut Output,
    ) -> anyhow::Result<()> {
        if format == ExportFormat::Markdown
            && let Some(finding) = self.finding.take()
        {
            return self.issue(&finding, name, output);
        }
        let (entries, differences) = self.redacted_findings.take().unzip();
        let (index, numbers) = (self.session.index(), self.numbers.as_slice());
        if is_single_page(self.args, format, numbers)
            && let Some(exchange) = numbers.first().and_then(|&n| index.exchange(n))
        {
            return self.single_page(markup, name, &index, exchange, output);
        }
        let lag_scope = if self.finding.is_some() { LagScope::Exchanges } else { LagScope::Group };
        let overview = (format == ExportFormat::Html).then(|| {
            contents::overview(self.session, &index, numbers, self.filter, entries, lag_scope)
        });
        let findings = overview.as_ref().map_or(&[][..], |overview| &overview.entries);
        let preferred = match (&self.finding, self.args.messages) {
            (Some(finding), _) => slice::from_ref(&finding.entry),
            (None, None) => findings,
            // `--messages N` asks for the first N.
            (None, Some(_)) => &[],
        };
        let max_rows = if self.args.wide { usize::MAX } else { MAX_LISTED_ROWS };
        let n_written = self.args.message_limit(format).min(numbers.len());
        let contents = Contents::new(numbers, overview.as_ref(), max_rows, n_written, preferred);
        let outline = Outline {
            title: markup.title(numbers.len(), "exchange", name),
            facts: self.facts(name, &index),
            overview: Some(&|document, budget| match &overview {
                Some(it) => self.overview(document, &index, it, &contents, budget.limit(true)),
                None => Ok(()),
            }),
            list: Some(&|document, _| {
                for note in differences.into_iter().flat_map(difference_notes) {
                    document.paragraph(&note)?;
                }
                let unchecked = Verdicts::default();
                let verdicts = overview.as_ref().map_or(&unchecked, |it| &it.verdicts);
                self.list(document, &index, &contents, verdicts)
            }),
            omitted: self.omitted_note(n_written),
            ..Outline::default()
        };
        let cited = BTreeSet::from_iter(listed_exchanges(findings));
        let (fields, fold) = (cited_fields(findings), Fold::for_exchanges(contents.included.len()));
        let add = |document: &mut Document<'_>, exchange: Exchange, budget: Budget| {
            let limit = budget.limit(cited.contains(&exchange.n));
            self.exchange(document, &index, &exchange, fold, limit, &fields)
        };
        let included = contents.included.iter().filter_map(|&n| index.exchange(n));
        let demands = self.demands(included.clone(), &cited);
        outline.write(self.args, markup, demands, included, add, output)
    }

    pub(super) fn omitted_note(&self, n_written: usize) -> Option<String> {
        omitted_note("messages of ", "exchanges", self.numbers.len(), n_written)
    }

    /// Adds the section of an exchange.
    pub(super) fn exchange(
        &self,
        document: &mut Document<'_>,
        index: &Index,
        exchange: &Exchange,
        fold: Fold,
        limit: Limit,
        fields: &CitedFields<'_>,
    ) -> fmt::Result {
        let (title, facts) = (exchange_title(index, exchange), exchange_facts(index, exchange));
        document.exchange_start(exchange.n as usize, &title, &facts, fold)?;
        self.messages(document, exchange, 3, limit, fields)?;
        document.exchange_end(fold)
    }

    /// Writes one exchange, whose messages need no budget.
    fn single_page(
        &self,
        markup: Markup,
        name: &str,
        index: &Index,
        exchange: Exchange,
        output: &mut Output,
    ) -> anyhow::Result<()> {
        let mut facts = vec![
            Fact::new("From", name),
            Fact::new("Exchange", format!("{} of {}", exchange.n, index.len())),
        ];
        facts.extend(exchange_facts(index, &exchange));
        let add = |document: &mut Document<'_>, exchange, budget: Budget| {
            self.messages(document, &exchange, 2, budget.limit(false), &CitedFields::new())
        };
        let summary = |document: &mut Document<'_>, budget: Budget| {
            document.problem_summary(|| self.problems(&exchange, budget.limit(false)))
        };
        let outline = Outline {
            title: exchange_title(index, &exchange),
            facts,
            overview: if self.args.directions().len() > 1 { Some(&summary) } else { None },
            ..Outline::default()
        };
        outline.write(self.args, markup, iter::empty(), iter::once(exchange), add, output)
    }

    fn problems(&self, exchange: &Exchange, limit: Limit) -> ProblemSummary {
        let mut problems = ProblemSummary::default();
        for &direction in self.args.directions() {
            if let Some(opened) = self.open(exchange, direction) {
                problems.add(&self.section(&opened, exchange, direction), Some(limit));
            }
        }
        problems
    }

    pub(super) fn facts(&self, name: &str, index: &Index) -> Vec<Fact> {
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
        included: impl Iterator<Item = Exchange>,
        cited: &BTreeSet<u32>,
    ) -> impl Iterator<Item = Demand> {
        included.flat_map(move |exchange| {
            let opened =
                self.args.directions().iter().filter_map(move |&side| self.open(&exchange, side));
            opened.map(move |opened| Demand::of(&opened.tree, cited.contains(&exchange.n)))
        })
    }

    /// Adds the findings and the charts.
    fn overview(
        &self,
        document: &mut Document<'_>,
        index: &Index,
        overview: &Overview,
        contents: &Contents,
        limit: Limit,
    ) -> fmt::Result {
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
        overview.write(document.out, &links)
    }

    /// Adds the exchange list.
    pub(super) fn list(
        &self,
        document: &mut Document<'_>,
        index: &Index,
        contents: &Contents,
        verdicts: &Verdicts,
    ) -> fmt::Result {
        // Only a page has the width for one more column.
        let with_info =
            || columns("+info").ok().filter(|_| matches!(document.markup, Markup::Html));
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
        document.list(&heads, &mut rows)?;
        match self.numbers.len() - contents.listed.len() {
            0 => Ok(()),
            more => document.paragraph(&format!(
                "{more} more exchanges are not listed; use --wide to list all of them."
            )),
        }
    }

    fn messages(
        &self,
        document: &mut Document<'_>,
        exchange: &Exchange,
        level: u8,
        limit: Limit,
        fields: &CitedFields<'_>,
    ) -> fmt::Result {
        for &direction in self.args.directions() {
            let opened = self.open(exchange, direction);
            let (Some(mut opened), Some(message)) = (opened, exchange.message(direction)) else {
                let none = format!("The capture contains no {}.", direction.name());
                document.paragraph(&none)?;
                continue;
            };
            let citations = fields.get(&(exchange.n, direction));
            let cited = citations.map_or_default(|it| it.open(&mut opened.tree));
            let mut sheet = self.section(&opened, exchange, direction);
            sheet.facts.extend(message_facts(message));
            document.message(&sheet, level, limit, &cited)?;
        }
        Ok(())
    }

    fn section<'m>(
        &self,
        opened: &'m DecodedMessage,
        exchange: &Exchange,
        direction: Direction,
    ) -> MessageSection<'m> {
        let title = match direction {
            Direction::Request => "Request",
            Direction::Response => "Response",
        };
        MessageSection {
            title: title.to_owned(),
            anchor: message_anchor(exchange.n, direction),
            ..MessageSection::new(&opened.tree, &head(opened), self.args.truncation())
        }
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
