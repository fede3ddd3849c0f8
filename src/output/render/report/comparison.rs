//! Formats differences between message versions, their byte layouts, or two decoded messages.

use std::fmt::{self, Write};

use super::{excerpt::excerpts, inline_value::inline_value};
use crate::analysis::model::{NodeText, Truncation, Wording, named_value, stored_node_text};
use crate::message::compare::{
    Change, Difference, Encoding, FieldLocation, LocationPair, key_fields,
};
use crate::message::tree::{NodeId, Tree};
use crate::output::render::text::{Palette, cut_to_width, wrap};
use crate::protocol::event::Section;

/// Writes the changes to a message's header and encoding, or that there are none.
pub(crate) fn encoding_text(out: &mut impl Write, from: Encoding, to: Encoding) -> fmt::Result {
    for line in encoding_changes(from, to) {
        writeln!(out, "  {line}")?;
    }
    Ok(())
}

/// Describes the changes to a message's header and encoding, one phrase each.
pub fn encoding_changes(from: Encoding, to: Encoding) -> Vec<String> {
    if from == to {
        return vec!["header and encoding are unchanged".to_owned()];
    }
    let mut lines = Vec::new();
    match (from.header, to.header) {
        (Some(was), Some(is)) if was != is => lines.push(format!("header v{was} -> v{is}")),
        _ => {}
    }
    let flexible = match (from.flexible, to.flexible) {
        (false, true) => Some(
            "now flexible: lengths are compact (length plus one, as a uvarint), and every struct \
             ends with tagged fields",
        ),
        (true, false) => {
            Some("not flexible: lengths are int16 and int32, and no struct ends with tagged fields")
        }
        _ => None,
    };
    lines.extend(flexible.map(str::to_owned));
    lines
}

/// Writes the fields that were added, removed or changed.
pub(crate) fn changes_text(
    out: &mut impl Write,
    changes: &[Change],
    palette: Palette,
) -> fmt::Result {
    if changes.is_empty() {
        return writeln!(out, "  the fields are unchanged");
    }
    let width = changes.iter().map(|change| change.path.len()).max();
    let width = width.unwrap_or_default();
    for change in changes {
        let (mark, type_text) = match (&change.was, &change.is) {
            (None, Some(is)) => ('+', is.to_string()),
            (Some(was), None) => ('-', was.to_string()),
            (Some(was), Some(is)) => ('~', format!("{was} -> {is}")),
            (None, None) => continue,
        };
        let style = mark_style(mark, palette);
        writeln!(out, "  {style}{mark} {:<width$}{style:#}  {type_text}", change.path)?;
    }
    Ok(())
}

/// The style of a diff marker and the path after it.
pub(super) fn mark_style(mark: char, palette: Palette) -> anstyle::Style {
    match mark {
        '+' => palette.section(Section::Request),
        '-' => palette.section(Section::TaggedFields),
        '~' => palette.section(Section::RecordBatch),
        _ => palette.dim(),
    }
}

/// Bytes of a leaf shown in the side-by-side view.
const MAX_LEAF_BYTES: usize = 8;

/// Writes the leaves of two messages side by side, under `titles`.
///
/// The marker between them is `>` for moved, `~` for resized, `+` for added and `-` for removed.
pub(crate) fn side_by_side_text(
    out: &mut impl Write,
    trees: [&Tree; 2],
    titles: [&str; 2],
    pairs: &[LocationPair],
    palette: Palette,
) -> fmt::Result {
    let path_width = pairs
        .iter()
        .filter_map(|pair| pair.from.as_ref())
        .map(|placed| placed.path.len())
        .max()
        .unwrap_or_default();
    let width = 5 + MAX_LEAF_BYTES * 2 + 2 + 1 + path_width;
    let title = palette.title();
    let [first, second] = titles;
    writeln!(out, "  {title}{first:<width$}     {second}{title:#}")?;
    let [from, to] = trees;
    for pair in pairs {
        let mark = mark_of(pair);
        let style = mark_style(mark, palette);
        write!(out, "  ")?;
        let shown = match &pair.from {
            Some(placed) => {
                let section = palette.section(placed.section);
                let prefix = offset_and_hex(from, placed, MAX_LEAF_BYTES);
                write!(out, "{prefix} {section}{}{section:#}", placed.path)?;
                prefix.len() + 1 + placed.path.len()
            }
            None => 0,
        };
        let pad = width.saturating_sub(shown);
        write!(out, "{:pad$}  {style}{mark}{style:#}", "")?;
        if let Some(placed) = &pair.to {
            let section = palette.section(placed.section);
            let (prefix, path) = (offset_and_hex(to, placed, MAX_LEAF_BYTES), &placed.path);
            write!(out, "  {prefix} {section}{path}{section:#}")?;
        }
        writeln!(out)?;
    }
    Ok(())
}

/// Like [`side_by_side_text`], but if that is wider than `columns`, with fewer bytes and each path
/// only once.
pub(crate) fn fitted_side_by_side_text(
    out: &mut impl Write,
    [from, to]: [&Tree; 2],
    [first, second]: [&str; 2],
    pairs: &[LocationPair],
    columns: Option<usize>,
    palette: Palette,
) -> fmt::Result {
    const N_BYTES: usize = 4;
    const WIDTH: usize = 5 + 2 * N_BYTES + 2;
    let mut full = String::new();
    side_by_side_text(&mut full, [from, to], [first, second], pairs, Palette::Plain)?;
    let overflows = |columns: &usize| full.lines().any(|line| line.len() > *columns);
    let Some(columns) = columns.filter(overflows) else {
        return side_by_side_text(out, [from, to], [first, second], pairs, palette);
    };
    let title = palette.title();
    writeln!(out, "  {title}{first:<WIDTH$}   {second}{title:#}")?;
    for pair in pairs {
        let Some(placed) = pair.to.as_ref().or(pair.from.as_ref()) else {
            continue;
        };
        let [was, is] = [(from, &pair.from), (to, &pair.to)].map(|(tree, placed)| {
            let cell = placed.as_ref().map(|it| offset_and_hex(tree, it, N_BYTES));
            cell.unwrap_or_default()
        });
        let mark = mark_of(pair);
        let (style, section) = (mark_style(mark, palette), palette.section(placed.section));
        // The end of a path says most.
        let reversed: String = placed.path.chars().rev().collect();
        let path = cut_to_width(&reversed, columns.saturating_sub(2 * WIDTH + 6));
        let path: String = path.chars().rev().collect();
        writeln!(
            out,
            "  {was:<WIDTH$} {style}{mark}{style:#} {is:<WIDTH$} {section}{path}{section:#}"
        )?;
    }
    Ok(())
}

/// The marker for how a leaf changed from the first message to the second.
fn mark_of(pair: &LocationPair) -> char {
    match (&pair.from, &pair.to) {
        (None, _) => '+',
        (_, None) => '-',
        _ if pair.is_resized() => '~',
        _ if pair.is_moved() => '>',
        _ => ' ',
    }
}

/// The offset and first bytes of a leaf.
fn offset_and_hex(tree: &Tree, placed: &FieldLocation, n_bytes: usize) -> String {
    let bytes = tree.masked(placed.span);
    let mut hex = hex::encode(bytes.get(..n_bytes).unwrap_or(&bytes));
    if bytes.len() > n_bytes {
        hex.push_str("..");
    }
    let width = n_bytes * 2 + 2;
    format!("{:04x} {hex:<width$}", placed.span.at)
}

/// Writes the fields in which two messages differ.
pub fn differences_text(
    out: &mut impl Write,
    [from, to]: [&Tree; 2],
    list: &[Difference],
    truncation: Truncation,
    palette: Palette,
) -> fmt::Result {
    for difference in list {
        let DifferenceText { path, key, was, is, range } =
            DifferenceText::new([from, to], difference, truncation);
        let (mark, text) = match (was, is) {
            (Some(was), Some(is)) => ('~', format!("{was} -> {is}")),
            (Some(was), None) => ('-', was),
            (None, Some(is)) => ('+', is),
            (None, None) => continue,
        };
        let (style, dim) = (mark_style(mark, palette), palette.dim());
        let key = key.map_or_default(|key| format!("  for {key}"));
        writeln!(out, "{style}{mark} {path}{style:#}  {text}{key}  {dim}{range}{dim:#}")?;
    }
    Ok(())
}

/// The display text of a [`Difference`].
pub(crate) struct DifferenceText {
    pub path: String,
    /// The keys of the array elements that contain the field.
    pub key: Option<String>,
    /// The value in the first message; `None` if that lacks the field.
    pub was: Option<String>,
    pub is: Option<String>,
    /// The offset and size, in both messages if they differ.
    pub range: String,
}

impl DifferenceText {
    pub(crate) fn new(
        [from, to]: [&Tree; 2],
        difference: &Difference,
        truncation: Truncation,
    ) -> DifferenceText {
        let [was, is] = [(from, difference.from), (to, difference.to)]
            .map(|(tree, id)| described(tree, id?, truncation));
        let (path, range) = match (&was, &is) {
            (Some((path, was)), Some((_, is))) if was.range != is.range => {
                (path.clone(), format!("{} -> {}", was.range, is.range))
            }
            (Some((path, text)), _) | (_, Some((path, text))) => (path.clone(), text.range.clone()),
            (None, None) => Default::default(),
        };
        let [was, mut is] = match excerpts([from, to], difference, truncation) {
            Some(excerpts) => excerpts.map(Some),
            None => [was, is].map(|it| it.map(|(_, text)| value(text.value))),
        };
        if was == is && difference.is_whole_batch([from, to]) {
            is = Some("other bytes".to_owned());
        }
        let key = enclosing_keys([from, to], difference, truncation);
        DifferenceText { path, key, was, is, range }
    }
}

/// The keys of the array elements around a difference, from the outermost. Where the two messages
/// have different keys, it gives both.
pub(super) fn enclosing_keys(
    [from, to]: [&Tree; 2],
    difference: &Difference,
    truncation: Truncation,
) -> Option<String> {
    let [first, second] = [(from, difference.from), (to, difference.to)].map(|(tree, id)| {
        let elements = id.into_iter().flat_map(|id| tree.ancestors(id));
        Vec::from_iter(elements.map(|it| named_values(tree, key_fields(tree, it), truncation)))
    });
    let keys = (0..first.len().max(second.len())).rev().filter_map(|level| {
        match [&first, &second].map(|keys| keys.get(level).cloned().flatten()) {
            [Some(was), Some(is)] if was != is => Some(format!("{was} vs {is}")),
            [was, is] => was.or(is),
        }
    });
    let keys = Vec::from_iter(keys);
    (!keys.is_empty()).then(|| keys.join(", "))
}

fn named_values(
    tree: &Tree,
    fields: impl IntoIterator<Item = NodeId>,
    truncation: Truncation,
) -> Option<String> {
    let texts =
        Vec::from_iter(fields.into_iter().filter_map(|it| named_value(tree, it, truncation)));
    (!texts.is_empty()).then(|| texts.join(", "))
}

/// The path and display text of a node.
fn described(tree: &Tree, id: NodeId, truncation: Truncation) -> Option<(String, NodeText)> {
    let mut described = stored_node_text(tree, id, Wording::Counted, truncation)?;
    if let Some(content) = inline_value(tree, id, truncation) {
        described.value = Some(content);
    } else if tree.node(id)?.index.is_some() && tree.value(id).is_none() {
        described.value = identity(tree, id, truncation).or(described.value);
    }
    let path = match tree.path(id) {
        path if path.is_empty() => described.name.clone(),
        path => path,
    };
    Some((path, described))
}

/// An array element is identified by its key, or else by its first value.
fn identity(tree: &Tree, id: NodeId, truncation: Truncation) -> Option<String> {
    if let Some(part) = tree.batch_header_tree(id) {
        return identity(&part.tree, part.node, truncation);
    }
    let first = tree.children(id).find(|&child| tree.value(child).is_some());
    named_values(tree, key_fields(tree, id), truncation)
        .or_else(|| named_values(tree, first, truncation))
}

/// A compound has no value of its own, so only its presence is reported.
fn value(text: Option<String>) -> String {
    text.unwrap_or_else(|| "present".to_owned())
}

/// Writes labelled paragraphs within `columns`.
pub(crate) fn facts_text(
    out: &mut impl Write,
    facts: &[(String, String)],
    columns: Option<usize>,
) -> fmt::Result {
    const LABEL_WIDTH: usize = 5;
    const LINE_WIDTH: usize = 90;
    let available = columns.map_or(LINE_WIDTH, |columns| columns.saturating_sub(LABEL_WIDTH + 2));
    for (label, text) in facts {
        let mut label = label.as_str();
        for line in wrap(text, available.min(LINE_WIDTH)) {
            writeln!(out, "  {label:<LABEL_WIDTH$}{line}")?;
            label = "";
        }
    }
    Ok(())
}
