//! One decoded message as text: object tree, problems, error notes, hex grids and diagnosis.

mod byte_runs;
mod copying;
mod error_notes;
mod field_context;
mod grid;
mod grid_byte;
mod legend;
mod log_number;
mod object_tree;
mod problems;
#[cfg(feature = "application")]
pub mod provenance;
mod readings;
mod rows;
mod tree_format;
mod tree_row;

pub(super) use byte_runs::{ByteRun, GridRow, grid_rows};
pub(crate) use copying::{CopyRefusal, check_copyable, field_value, reveals_secret};
pub(crate) use error_notes::notes;
pub(super) use field_context::FieldContext;
pub use grid::fitted_grid;
#[cfg(test)]
pub(crate) use grid::sections_up_to;
pub use grid::{BYTES_PER_ROW, label_width};
pub(crate) use grid_byte::GridByte;
pub(super) use legend::legend_sections;
pub use legend::{LEGEND, legend};
pub(crate) use log_number::number_line;
pub use object_tree::object_tree;
pub(crate) use problems::{problem_label, receiver_lines};
pub(crate) use readings::reading_lines;
pub(crate) use rows::{Row, Rows, opened_for_rows};
pub(crate) use tree_format::{NeededWidths, TreeColumn, TreeFormat};
pub(crate) use tree_row::{EQUALS, RowText, ValueText};

use std::fmt::{self, Write};

use crate::analysis::model::{Truncation, Wording, range_in};
use crate::message::tree::{Batch, BatchTree, NodeProblem, Tree};
use crate::output::render::text::{Palette, fitted_width, reflowed};
use crate::protocol::event::{Code, Severity, counted, n_bytes};
use crate::protocol::wire::BufferId;

/// Which parts of a message to print.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Parts {
    All,
    /// The object tree, with problems and error notes.
    Tree,
    /// The grids, with their legends.
    Grid,
}

/// The largest decompressed buffer shown without `--wide`.
const MAX_GRID_BYTES: usize = 64 << 10;

/// With `--wide`, the budget of decompressed bytes per message is this base plus a multiple of the
/// message size. A grid is seven times the size of its bytes, so without a limit one compressed
/// kilobyte could produce a gigabyte of output.
const WIDE_BUDGET_BASE: usize = 4 << 20;
const WIDE_BUDGET_PER_BYTE: usize = 4;

/// Writes a message as its diagnosis reads it, with the diagnosis last so that it stays on the
/// screen. `source` describes where a problem's first byte came from, if known.
pub fn message(
    out: &mut impl Write,
    tree: &Tree,
    parts: Parts,
    truncation: Truncation,
    palette: Palette,
    source: impl Fn(&NodeProblem) -> Option<String>,
) -> fmt::Result {
    message_about(out, tree, &|_| false, parts, truncation, palette, source)
}

/// Like [`message`]. If rows are omitted, those of the named topics stay.
pub(crate) fn message_about(
    out: &mut impl Write,
    tree: &Tree,
    is_named: rows::IsNamed<'_>,
    parts: Parts,
    truncation: Truncation,
    palette: Palette,
    source: impl Fn(&NodeProblem) -> Option<String>,
) -> fmt::Result {
    let tree = rows::opened_for_topics(tree.shown(), is_named, object_tree::MAX_ROWS);
    let tree = &*opened_for_rows(&tree, object_tree::MAX_ROWS);
    let (shown, consequences) = match truncation {
        Truncation::Wide => (Vec::from_iter(tree.problems()), None),
        _ => (tree.independent_problems().map(|(_, found)| found).collect(), tree.consequences()),
    };
    let (diagnosis, others): (Vec<_>, Vec<_>) =
        shown.into_iter().partition(|found| found.problem.code == Code::Diagnosis);
    let columns = fitted_width(truncation);
    let advice = "; --reading N shows it, and --strict the strict tree";
    let readings = readings::fitted_reading_lines(tree, advice, truncation);
    reflowed(out, truncation, |out| {
        if parts != Parts::Grid {
            object_tree::tree_about(out, tree, is_named, Wording::Counted, truncation, palette)?;
            problems::fitted_problems(out, tree, others, columns, palette, &source)?;
            if let Some((severity, summary)) = &consequences {
                let style = palette.severity(*severity);
                writeln!(out, "{style}{summary}{style:#} below (--wide shows the details)")?;
            }
            notes(out, tree, palette)?;
        }
        if parts == Parts::All {
            writeln!(out)?;
        }
        if parts != Parts::Tree {
            fitted_grid(out, tree, truncation, palette)?;
            let legend = legend(tree, BufferId::FRAME, palette);
            if !legend.is_empty() {
                writeln!(out, "{legend}")?;
            }
            decompressed(out, tree, parts, truncation, palette)?;
        }
        if parts == Parts::All && !(diagnosis.is_empty() && readings.is_empty()) {
            writeln!(out)?;
        }
        if parts != Parts::Grid {
            if !diagnosis.is_empty() {
                let style = palette.severity(tree.fault_severity());
                let plural = if diagnosis.len() > 1 { "s" } else { "" };
                writeln!(out, "{style}fault{plural}:{style:#}")?;
            }
            problems::fitted_problems(out, tree, diagnosis, columns, palette, &source)?;
            for (_, line) in receiver_lines(tree, truncation) {
                writeln!(out, "{line}")?;
            }
            let style = palette.severity(Severity::Warning);
            for line in &readings {
                writeln!(out, "{style}{}{style:#}", line.text)?;
            }
        }
        Ok(())
    })
}

/// Writes the grids of the decompressed buffers. Below a truncated tree, only the batches that have rows
/// have a grid.
fn decompressed(
    out: &mut impl Write,
    tree: &Tree,
    parts: Parts,
    truncation: Truncation,
    palette: Palette,
) -> fmt::Result {
    let frame = tree.frame_len();
    let mut grids = BufferGrids {
        truncation,
        palette,
        budget: WIDE_BUDGET_BASE + WIDE_BUDGET_PER_BYTE * frame,
    };
    let mut open = tree.open_buffers().map(|(id, _)| id).peekable();
    let deferred = tree.deferred_batches();
    if truncation == Truncation::Wide || parts == Parts::Grid {
        for batch in deferred {
            while let Some(id) =
                open.next_if(|&id| tree.buffer_number(id) <= batch.n_buffers_before())
            {
                grids.write(out, tree, id)?;
            }
            if let Some(BatchTree { tree, .. }) = tree.batch_tree(batch.node) {
                tree.open_buffers().try_for_each(|(id, _)| grids.write(out, &tree, id))?;
            }
        }
        return open.try_for_each(|id| grids.write(out, tree, id));
    }
    open.try_for_each(|id| grids.write(out, tree, id))?;
    match deferred.map(Batch::n_buffers).sum::<u32>() {
        0 => Ok(()),
        n_more => {
            writeln!(out, "\n... {}; use --wide to show them", counted(n_more, "more buffer"))
        }
    }
}

/// The line above the grid of a decompressed buffer; `None` for the frame.
fn buffer_title(tree: &Tree, id: BufferId) -> Option<String> {
    let source = range_in(tree, tree.buffers().get(usize::from(id.0))?.source?);
    let (number, size) = (tree.buffer_number(id), tree.buffer_len(id));
    Some(format!("buffer {number}: {size} bytes, decompressed from {source}"))
}

/// Writes grids of decompressed bytes until their `budget` is spent.
struct BufferGrids {
    truncation: Truncation,
    palette: Palette,
    budget: usize,
}

impl BufferGrids {
    fn write(&mut self, out: &mut impl Write, tree: &Tree, id: BufferId) -> fmt::Result {
        let BufferGrids { truncation, palette, .. } = *self;
        let Some(title) = buffer_title(tree, id) else {
            return Ok(());
        };
        writeln!(out, "\n{title}")?;
        let size = tree.buffer_len(id);
        if size > MAX_GRID_BYTES && truncation != Truncation::Wide {
            return writeln!(out, "more than {MAX_GRID_BYTES} bytes; use --wide to show them");
        }
        let shown = size.min(self.budget);
        self.budget -= shown;
        if shown > 0 {
            grid::partial_grid(out, tree, id, 0..shown, truncation, palette)?;
            writeln!(out, "{}", legend(tree, id, palette))?;
        }
        if shown < size {
            let rest = n_bytes((size - shown) as u64);
            writeln!(out, "{rest} more omitted; use --json to see them")?;
        }
        Ok(())
    }
}
