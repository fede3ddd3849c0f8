//! A finding of `check` and its proving field, in a size that fits an issue.
//!
//! Each part has its own share of [`MAX_ISSUE_CHARS`](super::MAX_ISSUE_CHARS), so a long part cannot
//! displace another. The shares leave 3,000 characters for headings and notes.

use std::fmt::{self, Write};

use super::{heading, prose, table_row};
use crate::analysis::check::{Entry, Extent, Place};
use crate::analysis::model::{DetailLabel, Truncation, range_in};
use crate::message::tree::{NodeId, Tree};
use crate::output::render::{
    document::section::Fact,
    message::FieldContext,
    report::{details_with_place, entry_headline},
    text::{markdown_block, markdown_code},
};

const FINDING_CHARS: usize = 16_000;
const FACT_CHARS: usize = 4_000;
const TREE_CHARS: usize = 26_000;
const PROBLEM_CHARS: usize = 4_000;
const GRID_CHARS: usize = 3_000;
const LIST_CHARS: usize = 9_000;

/// The bytes of one line of a finding. Quoting makes at most three characters of each.
const MAX_LINE_BYTES: usize = 2_000;

/// The bytes of one fact, such as the topics of a request for a whole cluster.
const MAX_FACT_BYTES: usize = 250;

/// The lines of a finding that are sentences. The others list names, times and paths.
const SENTENCES: [DetailLabel; 4] =
    [DetailLabel::What, DetailLabel::Context, DetailLabel::Fix, DetailLabel::Symptom];

/// Writes the lines with which `check` reports a finding. `place` is that of its primary evidence.
pub(crate) fn finding(
    out: &mut dyn Write,
    entry: &Entry,
    place: Option<&Place>,
    truncation: Truncation,
) -> fmt::Result {
    let (max_bytes, max_chars) = match truncation {
        Truncation::Wide => (usize::MAX, usize::MAX),
        Truncation::Short | Truncation::Fit(_) => (MAX_LINE_BYTES, FINDING_CHARS),
    };
    let headline = format!("{} {}", entry.severity().name(), entry_headline(entry));
    let mut text = format!("## {}\n\n", markdown_code(&shortened(&headline, max_bytes)));
    for (label, detail) in details_with_place(entry, place, Extent::First(usize::MAX)) {
        let is_sentence = SENTENCES.iter().any(|it| it.name() == label);
        let quote = if is_sentence { prose } else { markdown_code };
        writeln!(text, "- {label}: {}", quote(&shortened(&detail, max_bytes)))?;
    }
    writeln!(out, "{}\n", first_lines(&text, max_chars).trim_end())
}

/// Writes the section of one `field`: its path, the `facts` of its exchange, and its tree and grid.
pub(crate) fn proving_field(
    out: &mut dyn Write,
    title: &str,
    facts: Vec<Fact>,
    tree: &Tree,
    field: NodeId,
) -> fmt::Result {
    let place = [
        Fact::new("Field", tree.path(field)),
        Fact::new("Bytes", range_in(tree, tree.span(field))),
    ];
    let short = |fact: Fact| Fact { value: shortened(&fact.value, MAX_FACT_BYTES), ..fact };
    let mut top = String::new();
    heading(&mut top, 2, title, &place.map(short))?;
    heading(&mut top, 2, "", &Vec::from_iter(facts.into_iter().map(short)))?;
    out.write_str(&first_lines(&top, FACT_CHARS))?;

    let context = FieldContext::new(tree, field);
    let (mut rows, mut problems, mut grid) = (String::new(), String::new(), String::new());
    context.tree(&mut rows)?;
    context.problems(&mut problems)?;
    context.grid(&mut grid)?;
    let (rows, problems) = (first_lines(&rows, TREE_CHARS), first_lines(&problems, PROBLEM_CHARS));
    markdown_block(out, &format!("{rows}{problems}\n{}", first_lines(&grid, GRID_CHARS)))?;
    writeln!(out)
}

/// How many of the first `rows` the list of a finding's exchanges has room for.
pub(crate) fn n_fitting_rows(rows: impl Iterator<Item = Vec<String>>) -> usize {
    n_fitting(rows.map(|cells| table_row(&cells)), LIST_CHARS)
}

fn n_fitting(lines: impl Iterator<Item = impl AsRef<str>>, max_chars: usize) -> usize {
    let mut n_chars = 0;
    let fitting = lines.take_while(|line| {
        n_chars += line.as_ref().chars().count() + 1;
        n_chars <= max_chars
    });
    fitting.count()
}

/// The lines of `text` that fit in `max_chars`, and the number of the others.
fn first_lines(text: &str, max_chars: usize) -> String {
    let n_kept = n_fitting(text.lines(), max_chars);
    let kept = String::from_iter(text.split_inclusive('\n').take(n_kept));
    match text.lines().count() - n_kept {
        0 => kept,
        n_more => format!("{kept}\n... {n_more} more lines\n"),
    }
}

fn shortened(text: &str, max_bytes: usize) -> String {
    match text.split_at_checked(text.floor_char_boundary(max_bytes)) {
        Some((start, rest)) if !rest.is_empty() => format!("{start}…"),
        _ => text.to_owned(),
    }
}
