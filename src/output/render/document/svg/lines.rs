//! Lays out a message's problems, hex grids and legends as SVG text lines.

use super::{SvgImage, TextSpan};
use crate::analysis::model::{ErrorExplanation, ErrorNote, error_notes, escape_str, range_in};
use crate::message::tree::Tree;
use crate::output::render::{
    document::{html::section_class, section::MessageSection},
    message::{
        BYTES_PER_ROW, ByteRun, GridRow, grid_rows, label_width, legend_sections, problem_label,
        reading_lines, receiver_lines,
    },
};
use crate::protocol::event::Severity;
use crate::protocol::wire::BufferId;

/// The limit on listed problems, and separately on error codes.
const MAX_PROBLEMS: usize = 12;

/// Buffers shown without `--wide`.
const MAX_BUFFERS: usize = 8;

/// Adds the problems and the meanings of error codes.
pub(super) fn problems(image: &mut SvgImage, message_section: &MessageSection<'_>) {
    let tree = message_section.tree;
    for found in tree.problems().iter().take(MAX_PROBLEMS) {
        let problem = &found.problem;
        let path = tree.problem_path(found);
        let (label, severity) = problem_label(tree, problem);
        image.wrapped(
            severity.name(),
            &format!(
                "{label} [{}] {} {path}: {}",
                problem.code,
                range_in(tree, problem.span),
                escape_str(&problem.message)
            ),
        );
    }
    for (_, line) in receiver_lines(tree, message_section.cut).take(MAX_PROBLEMS) {
        image.wrapped("ink", &line);
    }
    for line in reading_lines(tree, ":") {
        image.wrapped(Severity::Warning.name(), &line.text);
    }
    let more = tree.problems().len().saturating_sub(MAX_PROBLEMS);
    if more > 0 {
        image.wrapped("soft", &format!("{more} more problems"));
    }
    for ErrorNote { code, node, .. } in error_notes(tree).into_iter().take(MAX_PROBLEMS) {
        let path = tree.path(node);
        let explanation = ErrorExplanation::of(tree, node, code);
        let meaning =
            explanation.quotation().unwrap_or_else(|| explanation.texts.meaning.to_owned());
        image
            .wrapped(Severity::Note.name(), &format!("error {} {path}: {code}. {meaning}", code.0));
    }
}

/// Adds the grids of all buffers, with at most `max_rows` rows in total.
pub(super) fn grids(image: &mut SvgImage, tree: &Tree, max_rows: usize) {
    let mut left = max_rows;
    let max_buffers = if max_rows == usize::MAX { usize::MAX } else { MAX_BUFFERS };
    for (id, buffer) in tree.open_buffers().take(max_buffers) {
        let number = tree.buffer_number(id);
        image.lines.push(Vec::new());
        if let Some(source) = buffer.source {
            let (len, source) = (buffer.len(), range_in(tree, source));
            image.wrapped(
                "soft",
                &format!("buffer {number}: {len} bytes, decompressed from {source}"),
            );
        }
        legend(image, tree, id);
        let width = label_width(buffer.len());
        let ruler: String = (0..BYTES_PER_ROW).map(|column| format!("  {column:X}")).collect();
        let ruler = format!("{:width$} {ruler}", "");
        image.lines.push(vec![TextSpan::new("soft", ruler)]);
        let shown = grid_rows(tree, id, left.saturating_mul(BYTES_PER_ROW));
        left = left.saturating_sub(shown.len());
        for row in &shown {
            image.lines.push(grid_row(row, width));
        }
        let n_shown: usize = shown.iter().map(row_len).sum();
        let more = buffer.len().saturating_sub(n_shown);
        if more > 0 {
            image.wrapped("soft", &format!("{more} more bytes"));
        }
    }
    if let more @ 1.. = tree.n_buffers() - tree.open_buffers().take(max_buffers).count() {
        image.note(&format!("{more} more buffers"));
    }
}

fn row_len(row: &GridRow) -> usize {
    match row {
        GridRow::Bytes { runs, .. } => runs.iter().map(|run| run.len).sum(),
        GridRow::Gap { len, .. } => *len,
    }
}

fn grid_row(row: &GridRow, width: usize) -> Vec<TextSpan> {
    match row {
        GridRow::Gap { at, len } => {
            let text = format!("{at:0width$x}  {len} bytes were not captured");
            vec![TextSpan::new("soft", text)]
        }
        GridRow::Bytes { at, runs, after } => {
            let mut line = vec![TextSpan::new("soft", format!("{at:0width$x} "))];
            for run in runs {
                let class = if run.before == ' ' { "soft" } else { "error" };
                line.push(TextSpan::new(class, run.before.to_string()));
                line.push(TextSpan::new(run_class(run), run.hex.as_str()));
            }
            let mut gap = 3 * BYTES_PER_ROW.saturating_sub(row_len(row)) + 2;
            if *after != ' ' {
                line.push(TextSpan::new("error", after.to_string()));
                gap -= 1;
            }
            line.push(TextSpan::new("soft", " ".repeat(gap)));
            line.extend(runs.iter().map(|run| TextSpan::new(run_class(run), run.text.as_str())));
            line
        }
    }
}

fn run_class(run: &ByteRun) -> &'static str {
    match run.problem {
        Some(Severity::Warning | Severity::Error) => "wrong",
        _ if run.is_commented => "commented",
        _ => section_class(run.section),
    }
}

fn legend(image: &mut SvgImage, tree: &Tree, buffer: BufferId) {
    let mut line = Vec::new();
    for section in legend_sections(tree, buffer) {
        let gap = if line.is_empty() { "" } else { "  " };
        let text = format!("{gap}■ {}", tree.section_name(section));
        line.push(TextSpan::new(section_class(section), text));
    }
    image.lines.push(line);
}
