//! Prints a message's decoding problems, one per line.

use std::fmt::{self, Write};

use super::grid_byte::GridByte;
use crate::analysis::model::{Truncation, escape_str, range_in};
use crate::message::tree::{NodeProblem, Tree};
use crate::output::render::text::Palette;
use crate::protocol::event::{Code, Problem, Severity};
use crate::protocol::wire::Span;

/// Writes the `selected` problems, with as many bytes around a diagnosis as fit in `columns`.
pub(super) fn fitted_problems<'a>(
    out: &mut impl Write,
    tree: &Tree,
    selected: impl IntoIterator<Item = &'a NodeProblem>,
    columns: Option<usize>,
    palette: Palette,
    source: impl Fn(&NodeProblem) -> Option<String>,
) -> fmt::Result {
    for found in selected {
        let problem = &found.problem;
        let style = palette.severity(problem_label(tree, problem).1);
        // Scripts match the start of the line, so it has the severity that JSON has.
        let is_diagnosis = problem.code == Code::Diagnosis;
        let label = if is_diagnosis { Severity::Note } else { problem.severity }.name();
        let path = tree.problem_path(found);
        write!(out, "{style}{label}{style:#} [{}] {}", problem.code, range_in(tree, problem.span))?;
        if let Some(source) = source(found) {
            write!(out, " ({source})")?;
        }
        if !path.is_empty() {
            write!(out, " {path}")?;
        }
        let message = escape_str(&problem.message);
        if is_diagnosis {
            writeln!(out, ": {style}{message}{style:#}")?;
            caret(out, tree, problem.span, columns)?;
        } else {
            writeln!(out, ": {message}")?;
        }
    }
    Ok(())
}

/// The word that introduces a problem, and the severity whose colour it has.
pub(crate) fn problem_label(tree: &Tree, problem: &Problem) -> (&'static str, Severity) {
    match tree.confidence_of(problem) {
        Some(_) => ("fault", tree.fault_severity()),
        None => (problem.severity.name(), problem.severity),
    }
}

/// The escaped lines that say where a receiver fails on a recovered tree. If the diagnosis is a
/// guess, all of the receiver's errors are listed.
pub(crate) fn receiver_lines(
    tree: &Tree,
    truncation: Truncation,
) -> impl Iterator<Item = (Severity, String)> {
    let shows_all = truncation == Truncation::Wide || tree.is_guess();
    let lines = tree.receiver_failures().take(if shows_all { usize::MAX } else { 1 });
    lines.map(|(severity, line)| (severity, escape_str(&line)))
}

/// Bytes shown on each side of a diagnosed span.
const CONTEXT_BYTES: usize = 8;
/// Bytes of the span itself that are shown.
const MAX_MARKED_BYTES: usize = 16;
/// The width of the offset before the bytes, at most.
const LABEL_WIDTH: usize = 12;

/// Writes the bytes around `span` with carets under it. An empty span, which marks missing bytes,
/// gets one caret between two bytes.
fn caret(out: &mut impl Write, tree: &Tree, span: Span, columns: Option<usize>) -> fmt::Result {
    let n_fitting = columns.map_or(usize::MAX, |columns| columns.saturating_sub(LABEL_WIDTH) / 3);
    let context = CONTEXT_BYTES.min(n_fitting / 4);
    let from = span.at.saturating_sub(context);
    let marked = span.len.min(MAX_MARKED_BYTES).min(n_fitting - 2 * context);
    let end = (span.at + marked + context).min(tree.buffer_len(span.buffer));
    let bytes = GridByte::all_in(tree, Span::new(span.buffer, from.min(end), end));
    let hex = Vec::from_iter(bytes.iter().map(GridByte::to_string));
    writeln!(out, "  {from:04x}  {}", hex.join(" "))?;
    let start = 3 * (span.at - from);
    let carets = match marked {
        // One column to the left of the byte that follows.
        0 => format!("{}^", " ".repeat(start.saturating_sub(1))),
        n => format!("{}{}", " ".repeat(start), "^".repeat(3 * n - 1)),
    };
    writeln!(out, "        {carets}")
}
