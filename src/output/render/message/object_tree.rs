//! The object tree as text, with name, type, value, range and meaning in aligned columns.

use std::fmt;

use unicode_width::UnicodeWidthStr;

use super::{
    rows::{IsNamed, Row, Rows},
    tree_format::{NeededWidths, TreeColumn, TreeFormat},
    tree_row::{RowText, ValueText},
};
use crate::analysis::model::{
    MAX_WHOLE_STRING_BYTES, MisreadRegion, Truncation, Wording, escape, full_meaning, node_text,
    value_label,
};
use crate::message::tree::{BatchTree, NodeId, Tree};
use crate::output::render::{
    names::Names,
    text::{Palette, fitted_width, split_to_width, wrap},
};
use crate::protocol::event::{Severity, Value};

/// Rows shown without `--wide`. A megabyte of records yields a million nodes, and rows are buffered
/// until the column widths are known. With `--wide`, the widths are measured on this many rows.
pub(super) const MAX_ROWS: usize = 50_000;

/// Writes the tree, one row per node. The number of rows is limited except with [`Truncation::Wide`].
///
/// With [`Truncation::Fit`], a comment and the description of a fault, or of any field of a layout, go
/// below their row if they do not fit beside it. So does a string of up to 255 bytes that its column
/// cuts.
pub fn object_tree(
    out: &mut impl fmt::Write,
    tree: &Tree,
    wording: Wording,
    truncation: Truncation,
    palette: Palette,
) -> fmt::Result {
    tree_about(out, tree, &|_| false, wording, truncation, palette)
}

/// Like [`object_tree`]. If rows are omitted, those of the named topics stay.
pub(super) fn tree_about(
    out: &mut impl fmt::Write,
    tree: &Tree,
    is_named: IsNamed<'_>,
    wording: Wording,
    truncation: Truncation,
    palette: Palette,
) -> fmt::Result {
    if tree.is_empty() {
        return Ok(());
    }
    let rows = match truncation {
        Truncation::Short | Truncation::Fit(_) => {
            Rows::select_with_topics(tree, MAX_ROWS, &[], is_named)
        }
        Truncation::Wide => Rows::all(tree),
    };
    tree_rows(out, tree, &rows, wording, truncation, palette)?;
    rows.omitted().map_or(Ok(()), |more| writeln!(out, "... {more}; use --wide to show them"))
}

/// Writes the nodes that have `rows`.
pub(super) fn tree_rows(
    out: &mut impl fmt::Write,
    tree: &Tree,
    rows: &Rows<'_>,
    wording: Wording,
    truncation: Truncation,
    palette: Palette,
) -> fmt::Result {
    let mut writer = TreeWriter {
        tree,
        rows,
        misread: MisreadRegion::of(tree),
        wording,
        truncation,
        palette,
        out,
        buffered: Vec::new(),
        format: None,
    };
    writer.visit(NodeId::ROOT, &mut Vec::new())?;
    writer.measure_and_write()
}

/// Buffers the first rows to measure the columns, then streams the rest.
struct TreeWriter<'t, 'o, W> {
    tree: &'t Tree,
    rows: &'t Rows<'t>,
    misread: Option<MisreadRegion>,
    wording: Wording,
    truncation: Truncation,
    palette: Palette,
    out: &'o mut W,
    buffered: Vec<Line>,
    format: Option<TreeFormat>,
}

#[expect(clippy::large_enum_variant, reason = "nearly all lines are nodes")]
enum Line {
    Node(NodeId, RowText),
    /// The levels of some nodes that have no row, and what they are.
    Omitted(Vec<bool>, String),
}

impl<W: fmt::Write> TreeWriter<'_, '_, W> {
    /// Visits nodes depth first. Recursion is bounded by the schema's nesting, not by the input.
    fn visit(&mut self, id: NodeId, levels: &mut Vec<bool>) -> fmt::Result {
        if self.buffered.len() == MAX_ROWS && self.truncation == Truncation::Wide {
            self.measure_and_write()?;
        }
        let (tree, rows) = (self.tree, self.rows);
        if let Some(part) = tree.batch_tree(id) {
            return self.visit_batch(&part, levels);
        }
        let Some(text) = node_text(tree, id, self.wording, self.truncation) else {
            return Ok(());
        };
        let value = ValueText::of_field(tree, id, text.value.as_deref());
        let mut row = RowText::new(levels.clone(), text, value);
        if self.needs_full_meaning(id) {
            row.meaning = full_meaning(tree, id, self.wording).unwrap_or_default();
        }
        match self.format {
            Some(_) => self.write(id, &row)?,
            None => self.buffered.push(Line::Node(id, row)),
        }
        let mut children = rows.children(id).peekable();
        while let Some(child) = children.next() {
            levels.push(children.peek().is_some());
            match child {
                Row::Node(child) => self.visit(child, levels)?,
                Row::Omitted(_, text) => {
                    self.buffered.extend(text.map(|text| Line::Omitted(levels.clone(), text)));
                }
            }
            levels.pop();
        }
        Ok(())
    }

    /// Streams the rows of a deferred batch.
    fn visit_batch(&mut self, part: &BatchTree, levels: &mut Vec<bool>) -> fmt::Result {
        self.measure_and_write()?;
        let mut writer = TreeWriter {
            tree: &part.tree,
            rows: &Rows::all(&part.tree),
            misread: None,
            wording: self.wording,
            truncation: self.truncation,
            palette: self.palette,
            out: &mut *self.out,
            buffered: Vec::new(),
            format: self.format.clone(),
        };
        writer.visit(part.node, levels)
    }

    /// Whether the description of `id` is wrapped instead of being cut to the terminal's width.
    fn needs_full_meaning(&self, id: NodeId) -> bool {
        fitted_width(self.truncation).is_some()
            && (self.wording == Wording::Sample
                || self.tree.fault(id).is_some()
                || self.tree.is_commented(id))
    }

    /// Fixes the format, unless that has been done, and writes the buffered lines.
    fn measure_and_write(&mut self) -> fmt::Result {
        if self.format.is_some() {
            return Ok(());
        }
        let lines = std::mem::take(&mut self.buffered);
        let rows = lines.iter().filter_map(|line| match line {
            Line::Node(_, row) => Some(row),
            Line::Omitted(..) => None,
        });
        let mut needed = NeededWidths::default();
        rows.clone().for_each(|row| needed.add(row));
        self.format = Some(match fitted_width(self.truncation) {
            Some(width) => {
                TreeFormat::fitted(&TreeColumn::ALL, width, Some(needed)).with_room_for(rows)
            }
            None => TreeFormat::uncut(needed),
        });
        lines.iter().try_for_each(|line| match line {
            Line::Node(id, row) => self.write(*id, row),
            Line::Omitted(levels, text) => self.write_omitted(levels, text),
        })
    }

    fn write_omitted(&mut self, levels: &[bool], text: &str) -> fmt::Result {
        let branch = self.format.as_ref().map_or_default(|it| it.printed_branch(levels));
        let dim = self.palette.dim();
        writeln!(self.out, "{dim}{branch}... {text}{dim:#}")
    }

    fn write(&mut self, id: NodeId, row: &RowText) -> fmt::Result {
        let Some(format) = &self.format else {
            return Ok(());
        };
        let section = self.tree.node(id).map_or_default(|node| node.section);
        let mut cells = format.row(&format.printed_branch(&row.levels), row, Names::NONE);
        let is_faulty = self.tree.fault(id).is_some() || self.tree.is_blamed(id);
        let fault = self.palette.severity(self.tree.fault_severity());
        let is_doubtful = self.tree.is_guessed(id)
            || self.misread.as_ref().is_some_and(|region| region.covers(self.tree, id));
        let room = format.cells(TreeColumn::Meaning).map_or(0, |cells| cells.len());
        let has_line_below = self.needs_full_meaning(id) && row.meaning.width() > room;
        cells.retain(|cell| !has_line_below || cell.column != Some(TreeColumn::Meaning));
        let is_commented = self.tree.is_commented(id);
        let meaning_style = if is_commented { self.palette.comment() } else { self.palette.dim() };
        let mut x = 0;
        for cell in cells.iter().filter(|cell| !cell.text.is_empty()) {
            let style = match cell.column {
                Some(_) if is_faulty => fault,
                Some(TreeColumn::Value)
                    if id == NodeId::ROOT && value_label(self.tree, id).is_some() =>
                {
                    self.palette.severity(Severity::Warning)
                }
                Some(TreeColumn::Meaning) => meaning_style,
                _ if is_doubtful => self.palette.dim(),
                Some(TreeColumn::Name) => self.palette.section(section),
                Some(TreeColumn::Type | TreeColumn::Value) => anstyle::Style::new(),
                Some(TreeColumn::Place) | None => self.palette.dim(),
            };
            let n_spaces = cell.x.saturating_sub(x);
            write!(self.out, "{:n_spaces$}{style}{}{style:#}", "", cell.text)?;
            x = cell.end();
        }
        self.out.write_char('\n')?;
        let value_room = format.cells(TreeColumn::Value).filter(|_| format.cuts);
        let is_cut = value_room.is_some_and(|cells| row.value.shortest().width() > cells.len());
        if is_cut
            && let Some(Value::String(string, _)) = self.tree.value(id)
            && !self.tree.is_all_hidden(id)
            && string.len() <= MAX_WHOLE_STRING_BYTES
        {
            let style = if is_faulty { fault } else { anstyle::Style::new() };
            let whole = format!("\"{}\"", escape(string));
            self.write_below(id, row, style, |_| vec![whole])?;
        }
        if has_line_below {
            let style = if is_faulty { fault } else { meaning_style };
            self.write_below(id, row, style, |room| wrap(&row.meaning, room))?;
        }
        Ok(())
    }

    /// Writes the `lines` for a given width below a row, indented like its children.
    fn write_below(
        &mut self,
        id: NodeId,
        row: &RowText,
        style: anstyle::Style,
        lines: impl FnOnce(usize) -> Vec<String>,
    ) -> fmt::Result {
        let Some(format) = &self.format else {
            return Ok(());
        };
        let has_children = self.tree.children(id).next().is_some();
        let mut levels = [&row.levels[..], &[has_children]].concat();
        if let Some(max_depth) = format.max_depth.filter(|&max| row.levels.len() > max) {
            levels = vec![false; max_depth + 1];
        }
        let (guides, dim) = (format.indentation.guides(&levels), self.palette.dim());
        let width = fitted_width(self.truncation).unwrap_or(usize::MAX);
        let room = width.saturating_sub(guides.len()).max(1);
        // A single word can be longer than the line.
        for part in lines(room).iter().flat_map(|line| split_to_width(line, room)) {
            writeln!(self.out, "{dim}{guides}{dim:#}{style}{part}{style:#}")?;
        }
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
    #[ignore = "slow"]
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
