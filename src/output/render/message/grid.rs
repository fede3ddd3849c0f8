//! The hex grid: sixteen bytes per row, coloured by section, with an ASCII column. Secret bytes are
//! shown as asterisks.

use std::{fmt, ops::Range};

use super::grid_byte::GridByte;
use crate::analysis::model::Truncation;
use crate::message::tree::Tree;
use crate::output::render::text::{Palette, fitted_width};
use crate::protocol::event::Section;
use crate::protocol::wire::{BufferId, Span};

/// Bytes in a full row.
pub const BYTES_PER_ROW: usize = 16;

/// The number of hex digits in the offset labels of a `len`-byte buffer; at least four.
pub fn label_width(len: usize) -> usize {
    let digits = format!("{:x}", len.saturating_sub(1)).len();
    digits.max(4)
}

/// Writes the grid of the frame, without the ASCII column if that does not fit the terminal.
pub fn fitted_grid(
    out: &mut impl fmt::Write,
    tree: &Tree,
    truncation: Truncation,
    palette: Palette,
) -> fmt::Result {
    partial_grid(out, tree, BufferId::FRAME, 0..usize::MAX, truncation, palette)
}

/// Writes some `bytes` of one buffer, which start a row: a header row, then one row per sixteen bytes.
pub(super) fn partial_grid(
    out: &mut impl fmt::Write,
    tree: &Tree,
    buffer: BufferId,
    bytes: Range<usize>,
    truncation: Truncation,
    palette: Palette,
) -> fmt::Result {
    let len = tree.buffer_len(buffer).min(bytes.end);
    let sections = sections_up_to(tree, buffer, len);
    let width = label_width(len);
    let full_width = width + 1 + 4 * BYTES_PER_ROW + "  ||".len();
    let has_ascii = fitted_width(truncation).is_none_or(|columns| columns >= full_width);
    let is_commented = tree.commented_bytes(buffer);
    let style_of = |at, section| {
        if tree.is_faulty_byte(buffer, at) {
            palette.severity(tree.fault_severity())
        } else if is_commented(at) {
            palette.commented(palette.section(section))
        } else {
            palette.section(section)
        }
    };
    let dim = palette.dim();
    write!(out, "{dim}{:width$} ", "")?;
    for column in 0..BYTES_PER_ROW {
        write!(out, "  {column:X}")?;
    }
    writeln!(out, "{dim:#}")?;
    let mut shown_from = 0;
    for at in (bytes.start..len).step_by(BYTES_PER_ROW) {
        if at < shown_from {
            continue;
        }
        if let Some(gap) = tree.gap_at(buffer, at)
            && gap.end() - at >= MIN_COLLAPSED_GAP
        {
            let rows = (gap.end() - at) / BYTES_PER_ROW;
            shown_from = at + rows * BYTES_PER_ROW;
            writeln!(
                out,
                "{dim}{at:0width$x}  {} bytes were not captured{dim:#}",
                shown_from - at
            )?;
            continue;
        }
        let styles = sections.get(at..).unwrap_or_default();
        write!(out, "{dim}{at:0width$x}{dim:#} ")?;
        let chunk = GridByte::all_in(tree, Span::new(buffer, at, len.min(at + BYTES_PER_ROW)));
        for (column, (&byte, section)) in chunk.iter().zip(styles).enumerate() {
            let style =
                if byte == GridByte::Uncaptured { dim } else { style_of(at + column, *section) };
            write!(out, " {style}{byte}{style:#}")?;
        }
        if !has_ascii {
            out.write_char('\n')?;
            continue;
        }
        for _ in chunk.len()..BYTES_PER_ROW {
            out.write_str("   ")?;
        }
        out.write_str("  |")?;
        for (column, (byte, section)) in chunk.iter().zip(styles).enumerate() {
            let style = style_of(at + column, *section);
            write!(out, "{style}{}{style:#}", byte.ascii())?;
        }
        out.write_str("|\n")?;
    }
    Ok(())
}

/// A capture gap of at least this many bytes is collapsed into one line.
pub(super) const MIN_COLLAPSED_GAP: usize = 4 * BYTES_PER_ROW;

/// The section of each of the first `len` bytes of a buffer.
pub(crate) fn sections_up_to(tree: &Tree, buffer: BufferId, len: usize) -> Vec<Section> {
    let mut sections = vec![Section::default(); len];
    for id in tree.nodes_in(buffer) {
        let span = tree.span(id);
        let end = span.end().min(len);
        if let (Some(node), Some(run)) = (tree.node(id), sections.get_mut(span.at..end)) {
            // Children follow their parents, so the innermost node wins.
            run.fill(node.section);
        }
        for (section, span) in tree.deferred(id).into_iter().flat_map(|it| tree.sections_of(it)) {
            sections.get_mut(span.at..span.end().min(len)).unwrap_or_default().fill(section);
        }
    }
    sections
}
