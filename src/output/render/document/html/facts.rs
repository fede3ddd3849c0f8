//! Metadata as a description list, and short notes.

use std::fmt;

use crate::output::render::{document::section::Fact, text::Markup};

/// Writes the facts, if there are any.
pub fn facts(out: &mut dyn fmt::Write, facts: &[Fact]) -> fmt::Result {
    if facts.is_empty() {
        return Ok(());
    }
    write!(out, "<dl class=\"facts\">")?;
    for fact in facts {
        write!(out, "<div><dt>{}</dt><dd>{}</dd></div>", Markup(fact.name), Markup(&fact.value))?;
    }
    writeln!(out, "</dl>")
}

/// Writes a note, for example about omitted content.
pub fn note(out: &mut dyn fmt::Write, sentence: &str) -> fmt::Result {
    writeln!(out, "<p class=\"more\">{}</p>", Markup(sentence))
}
