//! The legend of a hex grid, which names the sections that its colours stand for.

use std::fmt::Write;

use crate::message::tree::Tree;
use crate::output::render::text::Palette;
use crate::protocol::event::{Role, Section, Shape};
use crate::protocol::wire::{BufferId, Span};

/// The sections in the order of the legend.
pub const LEGEND: [Section; 7] = [
    Section::Frame,
    Section::Header,
    Section::Request,
    Section::RecordBatch,
    Section::Record,
    Section::Response,
    Section::TaggedFields,
];

/// A one-line legend of the sections in a buffer. Without colour, it lists their byte ranges.
pub fn legend(tree: &Tree, buffer: BufferId, palette: Palette) -> String {
    let runs = section_runs(tree, buffer);
    let mut line = String::new();
    for section in LEGEND {
        let mut spans = runs.iter().filter(|run| run.0 == section).peekable();
        if spans.peek().is_none() {
            continue;
        }
        if !line.is_empty() {
            line.push_str("  ");
        }
        let style = palette.section(section);
        match palette {
            Palette::Ansi => {
                let _ = write!(line, "{style}■ {}{style:#}", tree.section_name(section));
            }
            Palette::Plain => {
                line.push_str(tree.section_name(section));
                for (idx, (_, span)) in spans.enumerate() {
                    // The tree has the remaining ranges.
                    if idx == 12 {
                        line.push_str(" ...");
                        break;
                    }
                    let _ = match span.len {
                        1 => write!(line, " {:04x}", span.at),
                        _ => write!(line, " {:04x}-{:04x}", span.at, span.end() - 1),
                    };
                }
            }
        }
    }
    line
}

/// The maximal runs of bytes that belong to one section.
fn section_runs(tree: &Tree, buffer: BufferId) -> Vec<(Section, Span)> {
    let mut runs: Vec<(Section, Span)> = Vec::new();
    if is_unidentified(tree, buffer) {
        return runs;
    }
    let mut add = |(section, span): (Section, Span)| match runs.last_mut() {
        Some((last, run)) if *last == section && run.end() == span.at => run.len += span.len,
        _ => runs.extend((span.len > 0).then_some((section, span))),
    };
    for id in tree.nodes_in(buffer) {
        if let (Some(node), Some(_)) = (tree.node(id), tree.value(id)) {
            add((node.section, tree.span(id)));
        } else if let Some(batch) = tree.deferred(id) {
            tree.sections_of(batch).into_iter().for_each(&mut add);
        }
    }
    runs
}

/// Whether the buffer holds only undecoded bytes outside any message, which have no section.
fn is_unidentified(tree: &Tree, buffer: BufferId) -> bool {
    let mut nodes = tree.nodes_in(buffer).filter_map(|id| tree.node(id));
    nodes.all(|node| node.role == Role::Undecoded || matches!(node.shape, Shape::Content { .. }))
}

/// The sections present in a buffer, in legend order.
pub(in crate::output::render) fn legend_sections(tree: &Tree, buffer: BufferId) -> Vec<Section> {
    let runs = section_runs(tree, buffer);
    let present = |section: &Section| runs.iter().any(|run| run.0 == *section);
    LEGEND.into_iter().filter(present).collect()
}
