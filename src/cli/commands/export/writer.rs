//! Writes any export that is a document, and reports what it leaves out.

use std::fmt::{self, Write};

use super::document::{Document, Markup};
use crate::cli::{
    args::ExportArgs,
    support::output::{self, Output},
};
use crate::output::render::{
    Fact,
    html::{Budget, Demand},
    markdown::MAX_ISSUE_CHARS,
};

const REDACTION_NOTICE: &str = "This document is redacted. Asterisks replace record keys, values and \
    header values, compressed bytes, secrets, application-defined fields and bytes that could not be \
    decoded. The CRCs of batches were computed again, so they are not those that were sent.";

/// Adds a part of a document that precedes its sections.
type FrontMatter<'a> = &'a dyn Fn(&mut Document<'_>, Budget) -> fmt::Result;

/// What a document has besides its sections.
#[derive(Default)]
pub(super) struct Outline<'a> {
    /// The finding with which Markdown starts.
    pub(super) lead: Option<FrontMatter<'a>>,
    pub(super) title: String,
    pub(super) facts: Vec<Fact>,
    /// The findings and charts, or the problems of the messages.
    pub(super) overview: Option<FrontMatter<'a>>,
    /// The list of exchanges.
    pub(super) list: Option<FrontMatter<'a>>,
    /// The note on the sections that exceed `--messages`.
    pub(super) omitted: Option<String>,
}

impl Outline<'_> {
    /// Writes the document, passing each of `sections` to `add`. Their messages share a budget by their
    /// `demands`, which only a page reads.
    pub(super) fn write<S>(
        self,
        args: &ExportArgs,
        markup: Markup,
        demands: impl Iterator<Item = Demand>,
        sections: impl Iterator<Item = S>,
        add: impl Fn(&mut Document<'_>, S, Budget) -> fmt::Result,
        output: &mut Output,
    ) -> anyhow::Result<()> {
        let mut target = args.target(output)?;
        let n_demands = if matches!(markup, Markup::Html) { usize::MAX } else { 0 };
        let budget = Budget::new(args.truncation(), demands.take(n_demands));
        let (is_markdown, cut_note) = (matches!(markup, Markup::Markdown), budget.note());
        let mut n_chars = 0;
        output::stream(&mut target, |out| {
            let out = &mut CharCounter { out, n_chars: &mut n_chars };
            let mut document = Document { markup, out };
            self.lead.iter().try_for_each(|add| add(&mut document, budget))?;
            document.open(&self.title, &self.facts)?;
            if args.redact {
                document.paragraph(REDACTION_NOTICE)?;
            }
            self.overview.iter().try_for_each(|add| add(&mut document, budget))?;
            cut_note.iter().try_for_each(|note| document.paragraph(note))?;
            self.list.iter().try_for_each(|add| add(&mut document, budget))?;
            for section in sections {
                add(&mut document, section, budget)?;
            }
            self.omitted.iter().try_for_each(|note| document.paragraph(note))?;
            document.close()
        })?;
        target.finish()?;
        self.omitted.iter().chain(&cut_note).for_each(|note| output.note(note));
        if is_markdown && n_chars > MAX_ISSUE_CHARS {
            output.note(&format!(
                "the Markdown has {n_chars} characters, but a GitHub issue allows {MAX_ISSUE_CHARS}; \
                 select fewer exchanges, or use --request or --response"
            ));
        }
        Ok(())
    }
}

/// Says `{prefix}3 more {plural} omitted`, if `total` exceeds `limit`.
pub(super) fn omitted_note(
    prefix: &str,
    plural: &str,
    total: usize,
    limit: usize,
) -> Option<String> {
    let n = total.saturating_sub(limit);
    (n > 0).then(|| {
        format!("{prefix}{n} more {plural} omitted; use --messages all to export all of them")
    })
}

struct CharCounter<'a> {
    out: &'a mut dyn Write,
    n_chars: &'a mut usize,
}

impl Write for CharCounter<'_> {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        *self.n_chars += text.chars().count();
        self.out.write_str(text)
    }
}
