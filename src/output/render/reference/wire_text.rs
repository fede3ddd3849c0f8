//! The wire diagram as text: the header, then each struct, with nested structs indented.

use std::fmt::{self, Write};

use super::wire_diagram::{WireDiagram, WireField};
use crate::output::render::text::Palette;
use crate::protocol::schema::{ApiKey, Catalogue, Direction};

/// Whether a nested struct is introduced by a line that names the field it belongs to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Nesting {
    Indented,
    Labelled,
}

/// Writes the diagram of one message version, or nothing if it does not exist.
pub fn wire(
    out: &mut impl Write,
    catalogue: &'static Catalogue,
    api: ApiKey,
    direction: Direction,
    version: i16,
    palette: Palette,
) -> fmt::Result {
    let diagram = WireDiagram::of_message(catalogue, api, direction, version);
    diagram.map_or(Ok(()), |it| wire_text(out, &it, Nesting::Indented, palette))
}

/// Writes a diagram.
pub(crate) fn wire_text(
    out: &mut impl Write,
    diagram: &WireDiagram,
    nesting: Nesting,
    palette: Palette,
) -> fmt::Result {
    let (title, dim) = (palette.title(), palette.dim());
    // The labels of the structs that are still to come, the next one last.
    let mut labels: Vec<String> = Vec::new();
    for group in &diagram.groups {
        if let Some(name) = &group.title {
            writeln!(out, "{title}{name}{title:#}")?;
        } else if let Some(label) = labels.pop().filter(|_| nesting == Nesting::Labelled) {
            let indent = "  ".repeat(group.depth.saturating_sub(1));
            writeln!(out, "{indent}{title}{label}{title:#}")?;
        }
        for field in &group.fields {
            let style = palette.section(field.section);
            let indent = "  ".repeat(group.depth);
            let (name, ty) = (&field.name, &field.ty);
            writeln!(out, "{indent}{style}{name}{style:#} {dim}{ty}{dim:#}")?;
        }
        labels.extend(group.fields.iter().rev().filter_map(label));
    }
    if !diagram.remarks.is_empty() {
        writeln!(out)?;
    }
    for note in &diagram.remarks {
        writeln!(out, "{dim}{note}{dim:#}")?;
    }
    Ok(())
}

/// The line that introduces the struct inside `field`, if it has one.
fn label(field: &WireField) -> Option<String> {
    let name = field.name.trim_end_matches('?');
    match field.ty.as_str() {
        "array" => Some(format!("Each element of {name}:")),
        "struct" => Some(format!("The fields of {name}:")),
        _ => None,
    }
}
