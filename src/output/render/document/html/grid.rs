//! The HTML hex grid: preformatted rows in which each run of bytes links to its tree node.
//!
//! It reads and copies like a plain dump without JavaScript. The script finds a run's node in
//! `data-n`; a node's first run has the id that its tree row links to.

use std::{collections::HashSet, fmt};

use super::{Ids, section_class, severity_class};
use crate::message::tree::{NodeId, Tree};
use crate::output::render::{
    message::{BYTES_PER_ROW, ByteRun, GridRow, Rows, grid_rows, label_width, legend_sections},
    text::Markup,
};
use crate::protocol::wire::BufferId;

/// Writes the first `max_bytes` bytes of a buffer.
pub(super) fn grid(
    out: &mut dyn fmt::Write,
    tree: &Tree,
    buffer: BufferId,
    max_bytes: usize,
    rows: &Rows<'_>,
    ids: &Ids<'_>,
) -> fmt::Result {
    let len = tree.buffer_len(buffer);
    let width = label_width(len);
    legend(out, tree, buffer)?;
    write!(out, "<pre class=\"grid\" tabindex=\"0\" role=\"region\" aria-label=\"Bytes\">")?;
    write!(out, "<span class=\"ruler\">{:width$} ", "")?;
    for column in 0..BYTES_PER_ROW {
        write!(out, " {column:2X}")?;
    }
    writeln!(out, "</span>")?;
    let mut seen = HashSet::new();
    for row in grid_rows(tree, buffer, max_bytes) {
        match row {
            GridRow::Gap { at, len } => writeln!(
                out,
                "<span class=\"at\">{at:0width$x}</span>  <span class=\"lost\">{len} bytes were \
                 not captured</span>"
            )?,
            GridRow::Bytes { at, runs, after } => {
                write!(out, "<span class=\"at\">{at:0width$x}</span> ")?;
                for run in &runs {
                    let is_first = seen.insert(run.node);
                    separator(out, run.before)?;
                    hex(out, run, is_first, rows, ids)?;
                }
                let n_bytes: usize = runs.iter().map(|run| run.len).sum();
                separator(out, after)?;
                write!(out, "{:1$} ", "", 3 * BYTES_PER_ROW.saturating_sub(n_bytes))?;
                for run in &runs {
                    write!(
                        out,
                        "<span class=\"t {}\" data-n=\"{}\">{}</span>",
                        section_class(run.section),
                        run.node.idx(),
                        Markup(&run.text)
                    )?;
                }
                writeln!(out)?;
            }
        }
    }
    writeln!(out, "</pre>")
}

fn separator(out: &mut dyn fmt::Write, character: char) -> fmt::Result {
    match character {
        ' ' => out.write_char(' '),
        caret => write!(out, "<span class=\"caret\" title=\"Bytes are missing\">{caret}</span>"),
    }
}

fn hex(
    out: &mut dyn fmt::Write,
    run: &ByteRun,
    is_first: bool,
    rows: &Rows<'_>,
    ids: &Ids<'_>,
) -> fmt::Result {
    let n = run.node.idx();
    let has_row = rows.has(run.node);
    let tag = if has_row { "a" } else { "span" };
    write!(out, "<{tag} class=\"b {}", section_class(run.section))?;
    if let Some(severity) = run.problem {
        write!(out, " {}", severity_class(severity))?;
    }
    if run.is_commented {
        write!(out, " commented")?;
    }
    write!(out, "\" data-n=\"{n}\"")?;
    if is_first {
        write!(out, " id=\"{}\"", ids.bytes(run.node))?;
    }
    if has_row {
        // Hundreds of tab stops would make everything after the grid hard to reach.
        write!(out, " href=\"#{}\" tabindex=\"-1\"", ids.node(run.node))?;
    }
    write!(out, ">{}</{tag}>", run.hex)
}

/// Writes the colour legend.
fn legend(out: &mut dyn fmt::Write, tree: &Tree, buffer: BufferId) -> fmt::Result {
    write!(out, "<ul class=\"legend\">")?;
    for section in legend_sections(tree, buffer) {
        write!(
            out,
            "<li class=\"{}\">{}</li>",
            section_class(section),
            tree.section_name(section)
        )?;
    }
    writeln!(out, "</ul>")
}

/// The innermost node that holds the first byte of `id`, or `None` if `id` is empty.
pub(super) fn first_run(tree: &Tree, id: NodeId) -> Option<NodeId> {
    let span = tree.span(id);
    if span.len == 0 {
        return None;
    }
    let mut at = id;
    // Descend to the leaf; definitions nest only a few levels deep.
    loop {
        let inner =
            tree.children(at).find(|&child| tree.span(child).contains(span.buffer, span.at));
        match inner {
            Some(child) => at = child,
            None => return Some(at),
        }
    }
}
