//! The object tree as text, with name, type, value, range and meaning in aligned columns.

use std::{fmt, iter};

use unicode_width::UnicodeWidthStr;

use super::tree_columns::{GAP, TreeRow, Widths};
use crate::analysis::model::{Truncation, Wording, length_note_len, node_text};
use crate::message::tree::{NodeId, Tree};
use crate::output::render::text::{Palette, fitted_width};

/// Rows shown without `--wide`. A megabyte of records yields a million nodes, and rows are buffered
/// until the column widths are known. With `--wide`, the widths are measured on this many rows.
const MAX_ROWS: usize = 50_000;

/// Writes the tree, one line per node. The number of rows is limited except with [`Truncation::Wide`].
pub fn object_tree(
    out: &mut impl fmt::Write,
    tree: &Tree,
    wording: Wording,
    truncation: Truncation,
    palette: Palette,
) -> fmt::Result {
    if tree.is_empty() {
        return Ok(());
    }
    let mut rows =
        TreeWriter { tree, wording, truncation, palette, out, buffered: Vec::new(), widths: None };
    rows.visit(NodeId::ROOT, "", None)?;
    let shown = rows.buffered.len();
    match rows.widths {
        Some(_) => Ok(()),
        None => rows.measure_and_write(),
    }?;
    match tree.len().saturating_sub(shown) {
        more if more > 0 && truncation != Truncation::Wide => {
            writeln!(out, "... {more} more nodes; use --wide to show them")
        }
        _ => Ok(()),
    }
}

/// Buffers the first rows to measure the columns, then streams the rest.
struct TreeWriter<'t, 'o, W> {
    tree: &'t Tree,
    wording: Wording,
    truncation: Truncation,
    palette: Palette,
    out: &'o mut W,
    buffered: Vec<TreeRow>,
    widths: Option<Widths>,
}

impl<W: fmt::Write> TreeWriter<'_, '_, W> {
    /// Visits nodes depth first. Recursion is bounded by the schema's nesting, not by the input.
    fn visit(&mut self, id: NodeId, trunk: &str, last: Option<bool>) -> fmt::Result {
        if self.buffered.len() == MAX_ROWS {
            match self.truncation {
                Truncation::Short | Truncation::Fit(_) => return Ok(()),
                Truncation::Wide => self.measure_and_write()?,
            }
        }
        let Some(columns) = node_text(self.tree, id, self.wording, self.truncation) else {
            return Ok(());
        };
        let row = TreeRow {
            branch: last.map_or(String::new(), |_| format!("{trunk}+-- ")),
            columns,
            length_note_len: match self.truncation {
                Truncation::Fit(_) => length_note_len(self.tree, id),
                Truncation::Short | Truncation::Wide => 0,
            },
            id,
        };
        match self.widths {
            Some(widths) => self.write(&row, widths)?,
            None => self.buffered.push(row),
        }
        let trunk = match last {
            None => String::new(),
            Some(true) => format!("{trunk}    "),
            Some(false) => format!("{trunk}|   "),
        };
        let tree = self.tree;
        let mut children = tree.children(id).peekable();
        while let Some(child) = children.next() {
            let last = children.peek().is_none();
            self.visit(child, &trunk, Some(last))?;
        }
        Ok(())
    }

    fn measure_and_write(&mut self) -> fmt::Result {
        let rows = std::mem::take(&mut self.buffered);
        let widths = Widths::measure(&rows, fitted_width(self.truncation));
        self.widths = Some(widths);
        rows.iter().try_for_each(|row| self.write(row, widths))
    }

    fn write(&mut self, row: &TreeRow, widths: Widths) -> fmt::Result {
        let mut line = LineWriter::new(&mut *self.out);
        let section = self.tree.node(row.id).map(|node| node.section);
        let style =
            section.map_or_else(anstyle::Style::new, |section| self.palette.section(section));
        let dim = self.palette.dim();
        let cells = widths.cells(row);
        line.text(&cells.branch, 0, dim)?;
        line.text(&cells.name.0, cells.name.1, style)?;
        line.pad(GAP);
        for (text, width) in [cells.ty, (cells.value.0.as_str(), cells.value.1)] {
            if width > 0 {
                line.text(text, width, anstyle::Style::new())?;
                line.pad(GAP);
            }
        }
        line.text(cells.range.0, cells.range.1, dim)?;
        line.pad(GAP);
        line.text(&cells.meaning, 0, dim)?;
        self.out.write_char('\n')
    }
}

/// Writes a line without trailing spaces by deferring padding until more text follows.
struct LineWriter<'o, W> {
    out: &'o mut W,
    pending_spaces: usize,
}

impl<'o, W: fmt::Write> LineWriter<'o, W> {
    fn new(out: &'o mut W) -> Self {
        LineWriter { out, pending_spaces: 0 }
    }

    fn pad(&mut self, columns: usize) {
        self.pending_spaces += columns;
    }

    fn text(&mut self, text: &str, width: usize, style: anstyle::Style) -> fmt::Result {
        if !text.is_empty() {
            self.out.write_str(&iter::repeat_n(' ', self.pending_spaces).collect::<String>())?;
            write!(self.out, "{style}{text}{style:#}")?;
            self.pending_spaces = 0;
        }
        self.pad(width.saturating_sub(text.width()));
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::message::tree::Builder;
    use crate::protocol::event::{Meaning, Node, Prefix, Role, Section, Shape, Sink, Value};
    use crate::protocol::wire::{BufferId, Span};

    #[test]
    fn meanings_fill_the_available_width() {
        let about = "a word of three ".repeat(20);
        let about: &'static str = about.trim_end().to_owned().leak();
        let (tree, ()) = Builder::build(vec![1], |_, sink| {
            sink.enter(&node("all"), BufferId::FRAME, 0);
            let span = Span::new(BufferId::FRAME, 0, 1);
            let node = Node { about, ..node("one") };
            sink.value(&node, Value::Int8(1), span);
            sink.leave(1);
        });
        let line = |truncation| {
            let mut text = String::new();
            object_tree(&mut text, &tree, Wording::Counted, truncation, Palette::Plain).unwrap();
            text.lines().last().unwrap().to_owned()
        };
        let (short, wide) = (line(Truncation::Short), line(Truncation::Wide));
        let start = wide.len() - about.len();
        assert_eq!(short.len(), start + 78);
        assert_eq!(line(Truncation::Fit(start)), short[..start].trim_end());
        for columns in [80, 150, start + 159] {
            let fitted = line(Truncation::Fit(columns));
            assert_eq!(fitted.width(), columns);
            assert!(fitted.ends_with('…'), "{fitted}");
        }
        assert_eq!(line(Truncation::Fit(1000)).len(), start + 160);
    }

    fn node(name: &'static str) -> Node {
        Node {
            name,
            index: None,
            shape: Shape::Leaf { ty: "bytes" },
            role: Role::Plain,
            meaning: Meaning::Plain,
            section: Section::Request,
            about: "",
        }
    }

    #[test]
    fn rows_are_not_padded_to_a_huge_value() {
        let n_rows = MAX_ROWS + 1000;
        let (tree, ()) = Builder::build(vec![0; 10_000], |bytes, sink| {
            sink.enter(&node("all"), BufferId::FRAME, 0);
            let span = Span::new(BufferId::FRAME, 0, bytes.len());
            sink.value(&node("big"), Value::Bytes(bytes, Prefix::None), span);
            let span = Span::new(BufferId::FRAME, bytes.len(), bytes.len());
            for _ in 2..n_rows {
                sink.value(&node("small"), Value::Int8(1), span);
            }
            sink.leave(bytes.len());
        });
        let text = |truncation| {
            let mut text = String::new();
            object_tree(&mut text, &tree, Wording::Counted, truncation, Palette::Plain).unwrap();
            text
        };
        let wide = text(Truncation::Wide);
        assert_eq!(wide.lines().count(), n_rows);
        assert!(wide.len() < 20_100 + n_rows * 300, "{}", wide.len());
        let short = text(Truncation::Short);
        assert_eq!(short.lines().count(), MAX_ROWS + 1);
        assert!(short.ends_with("\n... 1000 more nodes; use --wide to show them\n"));
    }
}
