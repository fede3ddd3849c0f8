//! The prose sections of an API's reference page: purpose, related errors, the rules of its
//! response and version history.

use std::fmt::{self, Write};

use crate::analysis::model::Truncation;
use crate::output::render::text::{Palette, fitted_width, wrap};
use crate::protocol::explain::{ErrorCode, VersionFact, api_facts, errors_of};
use crate::protocol::rules::{RULES_INTRO, descriptions};
use crate::protocol::schema::ApiKey;

/// The widest line of wrapped prose.
const LINE_WIDTH: usize = 96;

/// Describes a version's change, followed by the source of that information.
pub fn version_fact(fact: &VersionFact) -> String {
    let source = fact.source();
    if source.is_empty() { fact.what.clone() } else { format!("{} ({source})", fact.what) }
}

/// Writes the sections for a given terminal.
#[derive(Clone, Copy)]
pub(crate) struct Prose {
    columns: Option<usize>,
    palette: Palette,
}

impl Prose {
    pub(crate) fn new(truncation: Truncation, palette: Palette) -> Prose {
        Prose { columns: fitted_width(truncation), palette }
    }

    /// Writes the purpose of an API, its callers and the releases that added or removed it.
    pub(crate) fn purpose(self, out: &mut impl Write, api: ApiKey) -> fmt::Result {
        let Some(facts) = api_facts(api) else {
            return Ok(());
        };
        let title = self.palette.title();
        writeln!(out, "{title}What is {api}?{title:#}\n")?;
        self.paragraph(out, &facts.purpose)?;
        let mut rows = vec![("Called by", facts.callers.join(", "))];
        rows.extend(facts.since.clone().map(|release| ("Since", format!("Kafka {release}"))));
        rows.extend(facts.removed.clone().map(|release| ("Removed", format!("Kafka {release}"))));
        let kips = facts.kips.iter();
        rows.extend(kips.map(|fact| ("", format!("KIP-{} {}", fact.kip, fact.what))));
        if !facts.kips.is_empty()
            && let Some(row) = rows.iter_mut().find(|(label, _)| label.is_empty())
        {
            row.0 = "Changed by";
        }
        writeln!(out)?;
        for (label, text) in rows {
            self.labelled_paragraph(out, label, &text)?;
        }
        Ok(())
    }

    /// Writes the names of the errors that the API is known to return, in alphabetical order.
    pub(crate) fn errors(self, out: &mut impl Write, api: ApiKey) -> fmt::Result {
        let mut names: Vec<&str> = errors_of(api).filter_map(ErrorCode::name).collect();
        if names.is_empty() {
            return Ok(());
        }
        names.sort_unstable();
        let title = self.palette.title();
        writeln!(out, "{title}Related Errors{title:#}\n")?;
        self.line(out, &names.join(" · "))
    }

    /// Writes the rules of the response after an empty line, if it has any.
    pub(crate) fn rules(self, out: &mut impl Write, api: ApiKey, version: i16) -> fmt::Result {
        let rules = descriptions(api, version);
        if rules.is_empty() {
            return Ok(());
        }
        let title = self.palette.title();
        writeln!(out, "\n{title}Rules of the response{title:#}\n")?;
        self.paragraph(out, RULES_INTRO)?;
        writeln!(out)?;
        for (severity, text) in rules {
            self.labelled_paragraph(out, severity.name(), &text)?;
        }
        Ok(())
    }

    /// Writes what each version changed.
    pub(crate) fn history(self, out: &mut impl Write, api: ApiKey) -> fmt::Result {
        let Some(facts) = api_facts(api) else {
            return Ok(());
        };
        let title = self.palette.title();
        writeln!(out, "{title}Version history{title:#}\n")?;
        for fact in &facts.versions {
            self.labelled_paragraph(out, &format!("v{}", fact.version), &version_fact(fact))?;
        }
        if let Some(history) = &facts.history {
            writeln!(out)?;
            self.paragraph(out, history)?;
        }
        Ok(())
    }

    /// Writes text that is wrapped only on a terminal.
    pub(super) fn line(self, out: &mut impl Write, text: &str) -> fmt::Result {
        match self.columns {
            Some(_) => self.paragraph(out, text),
            None => writeln!(out, "{text}"),
        }
    }

    pub(super) fn width(self) -> usize {
        self.columns.unwrap_or(LINE_WIDTH).min(LINE_WIDTH)
    }

    pub(super) fn paragraph(self, out: &mut impl Write, text: &str) -> fmt::Result {
        for line in wrap(text, self.width()) {
            writeln!(out, "{line}")?;
        }
        Ok(())
    }

    /// Writes `label` followed by `text` with a hanging indent.
    fn labelled_paragraph(self, out: &mut impl Write, label: &str, text: &str) -> fmt::Result {
        const LABEL_WIDTH: usize = 11;
        let mut label = label;
        for line in wrap(text, self.width().saturating_sub(LABEL_WIDTH)) {
            writeln!(out, "{label:<LABEL_WIDTH$}{line}")?;
            label = "";
        }
        Ok(())
    }
}
