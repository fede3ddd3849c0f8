//! GitHub-flavoured Markdown for issues and READMEs.
//!
//! Text from the wire is in a code span or block, or is escaped by `prose`, so it cannot become
//! markup, a link or a mention.

mod finding;

pub(crate) use finding::{finding, n_fitting_rows, proving_field};

use std::fmt::{self, Write};

use super::section::{Fact, MessageSection};
use crate::analysis::model::range_in;
use crate::output::render::{
    message::{Parts, message as message_text},
    text::{Palette, markdown_block, markdown_cell, markdown_code},
};
use crate::protocol::event::Code;

/// GitHub's limit on the length of an issue or comment, in characters.
pub const MAX_ISSUE_CHARS: usize = 65_536;

/// Writes a heading with the facts below it; `level` counts from 1.
pub fn heading(out: &mut dyn Write, level: usize, title: &str, facts: &[Fact]) -> fmt::Result {
    if !title.is_empty() {
        writeln!(out, "{} {}\n", "#".repeat(level.clamp(1, 6)), title_text(title))?;
    }
    if facts.is_empty() {
        return Ok(());
    }
    let facts: Vec<String> =
        facts.iter().map(|fact| format!("{}: {}", fact.name, markdown_code(&fact.value))).collect();
    writeln!(out, "{}\n", facts.join(" · "))
}

/// Writes a table of exchanges.
pub fn exchange_list(
    out: &mut dyn Write,
    headings: &[String],
    rows: &mut dyn Iterator<Item = Vec<String>>,
) -> fmt::Result {
    writeln!(out, "| {} |", headings.join(" | "))?;
    writeln!(out, "|{}", " --- |".repeat(headings.len()))?;
    for cells in rows {
        writeln!(out, "{}", table_row(&cells))?;
    }
    writeln!(out)
}

fn table_row(cells: &[String]) -> String {
    let cells: Vec<String> = cells.iter().map(|cell| cell_text(cell)).collect();
    format!("| {} |", cells.join(" | "))
}

/// Writes a message: its heading, facts, faults, tree, problems and grids.
pub fn message(
    out: &mut dyn Write,
    message_section: &MessageSection<'_>,
    level: usize,
) -> fmt::Result {
    heading(out, level, &message_section.title, &message_section.facts)?;
    let problems = message_section.tree.independent_problems().map(|(_, found)| &found.problem);
    for fault in problems.filter(|problem| problem.code == Code::Diagnosis) {
        writeln!(
            out,
            "**fault** {}\n",
            markdown_code(&format!(
                "{}: {}",
                range_in(message_section.tree, fault.span),
                fault.message
            ))
        )?;
    }
    let mut text = String::new();
    message_text(
        &mut text,
        message_section.tree,
        Parts::All,
        message_section.cut,
        Palette::Plain,
        |found| message_section.source(found),
    )?;
    markdown_block(out, &text)?;
    writeln!(out)
}

/// A title as plain text if it cannot be mistaken for markup, otherwise as code.
fn title_text(title: &str) -> String {
    if title.chars().all(|c| c.is_alphanumeric() || " .:-/()".contains(c)) && !may_be_linked(title)
    {
        title.to_owned()
    } else {
        markdown_code(title)
    }
}

/// Numbers, times and simple names as plain text; everything else as code.
fn cell_text(cell: &str) -> String {
    if cell.chars().all(|c| c.is_ascii_alphanumeric() || " .:/".contains(c)) && !may_be_linked(cell)
    {
        cell.to_owned()
    } else {
        markdown_cell(cell)
    }
}

/// A sentence for the middle of a line, with its markup escaped.
fn prose(text: &str) -> String {
    Vec::from_iter(text.split(' ').map(prose_word)).join(" ")
}

fn prose_word(word: &str) -> String {
    // GitHub finds links, mentions, issue numbers, math and `:emoji:` after it has removed the
    // backslashes, so only a code span stops them.
    let is_active = may_be_linked(word)
        || word.contains(['@', '#', '$'])
        || word.to_ascii_lowercase().contains("gh-") && word.contains(|c: char| c.is_ascii_digit())
        || word.matches(':').count() > 1;
    if is_active || !word.chars().all(|c| c.is_ascii_graphic() || c == '…') {
        return markdown_code(word);
    }
    let mut escaped = String::new();
    for (at, c) in word.char_indices() {
        // An underscore after a letter or digit cannot open emphasis, so `NOT_CONTROLLER` stays as it is.
        let follows_word =
            word.as_bytes().iter().take(at).next_back().is_some_and(u8::is_ascii_alphanumeric);
        if "\\`*~[]<&".contains(c) || c == '_' && !follows_word {
            escaped.push('\\');
        }
        escaped.push(c);
    }
    escaped
}

/// Whether text may hold an extended autolink (GFM section 6.9) other than an email address.
fn may_be_linked(text: &str) -> bool {
    text.contains("://") || text.to_ascii_lowercase().contains("www.")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cells_and_titles_hold_no_markup() {
        let mut text = String::new();
        let headings = ["n".to_owned(), "topics".to_owned()];
        let rows = ["a|b", "<i>", "@me", "![x](y)", "orders", "10:00:00.1"];
        let mut rows = rows.into_iter().map(|cell| vec!["1".to_owned(), cell.to_owned()]);
        exchange_list(&mut text, &headings, &mut rows).unwrap();
        assert_eq!(
            text,
            "| n | topics |\n| --- | --- |\n| 1 | `a\\|b` |\n| 1 | `<i>` |\n| 1 | `@me` |\n\
             | 1 | `![x](y)` |\n| 1 | orders |\n| 1 | 10:00:00.1 |\n\n"
        );
        text.clear();
        heading(&mut text, 2, "a *b*", &[Fact::new("Client id", "`c`")]).unwrap();
        assert_eq!(text, "## `a *b*`\n\nClient id: `` `c` ``\n\n");
    }
}
