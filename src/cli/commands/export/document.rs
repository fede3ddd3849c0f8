//! A common interface for writing HTML, Markdown and SVG documents.

use std::fmt::{self, Write};

use crate::analysis::model::Truncation;
use crate::cli::args::ExportFormat;
use crate::message::tree::NodeId;
use crate::output::render::{
    Fact, MessageSection,
    html::{self, Budget, Demand, Fold, Limit, ListRow, page},
    markdown,
    svg::SvgImage,
};

/// A document under construction.
pub(super) enum Document {
    Html,
    Markdown,
    /// Buffered until the document is closed.
    Svg(SvgImage),
}

impl Document {
    /// Returns `None` if `format` is not a document format.
    pub(super) fn for_format(format: ExportFormat) -> Option<Document> {
        Some(match format {
            ExportFormat::Html => Document::Html,
            ExportFormat::Markdown => Document::Markdown,
            ExportFormat::Svg => Document::Svg(SvgImage::default()),
            ExportFormat::Json | ExportFormat::Csv | ExportFormat::Parquet | ExportFormat::Pcap => {
                return None;
            }
        })
    }

    /// The budget for the messages with these `demands`. Only a page has one.
    pub(super) fn budget(
        &self,
        truncation: Truncation,
        demands: impl Iterator<Item = Demand>,
    ) -> Budget {
        let n_read = if matches!(self, Document::Html) { usize::MAX } else { 0 };
        Budget::new(truncation, demands.take(n_read))
    }

    /// Starts the document with its title and summary.
    pub(super) fn open(&mut self, out: &mut dyn Write, title: &str, facts: &[Fact]) -> fmt::Result {
        match self {
            Document::Html => page::open(out, title, facts),
            Document::Markdown => markdown::heading(out, 1, title, facts),
            Document::Svg(svg) => {
                svg.title(title, facts);
                Ok(())
            }
        }
    }

    /// Adds the list of exchanges.
    pub(super) fn list(
        &mut self,
        out: &mut dyn Write,
        heads: &[String],
        rows: &mut dyn Iterator<Item = ListRow>,
    ) -> fmt::Result {
        match self {
            Document::Html => html::exchange_table(out, heads, rows),
            Document::Markdown => {
                markdown::exchange_list(out, heads, &mut rows.map(|row| row.cells))
            }
            Document::Svg(svg) => {
                svg.exchange_list(heads, &mut rows.map(|row| row.cells));
                Ok(())
            }
        }
    }

    /// Starts the section of an exchange.
    pub(super) fn exchange_start(
        &mut self,
        out: &mut dyn Write,
        n: usize,
        title: &str,
        facts: &[Fact],
        fold: Fold,
    ) -> fmt::Result {
        match self {
            Document::Html => fold.open(out, n, title, facts),
            Document::Markdown => markdown::heading(out, 2, &format!("{n}: {title}"), facts),
            Document::Svg(svg) => {
                svg.heading(&format!("{n}: {title}"), facts);
                Ok(())
            }
        }
    }

    /// Ends the section of an exchange.
    pub(super) fn exchange_end(&mut self, out: &mut dyn Write, fold: Fold) -> fmt::Result {
        match self {
            Document::Html => fold.close(out),
            Document::Markdown | Document::Svg(_) => Ok(()),
        }
    }

    /// Adds a message under a heading of the given level.
    pub(super) fn message(
        &mut self,
        out: &mut dyn Write,
        sheet: &MessageSection<'_>,
        level: u8,
        limit: Limit,
        cited: &[NodeId],
    ) -> fmt::Result {
        match self {
            Document::Html => html::limited_message(out, sheet, level, limit, cited),
            Document::Markdown => markdown::message(out, sheet, level.into()),
            Document::Svg(svg) => {
                svg.message(sheet);
                Ok(())
            }
        }
    }

    /// Adds a paragraph of plain text.
    pub(super) fn paragraph(&mut self, out: &mut dyn Write, text: &str) -> fmt::Result {
        match self {
            Document::Html => html::note(out, text),
            Document::Markdown => writeln!(out, "{text}\n"),
            Document::Svg(svg) => {
                svg.note(text);
                Ok(())
            }
        }
    }

    /// Ends the document.
    pub(super) fn close(self, out: &mut dyn Write) -> fmt::Result {
        match self {
            Document::Html => page::close(out),
            Document::Markdown => Ok(()),
            Document::Svg(svg) => svg.close(out),
        }
    }
}
