//! The wire diagram as text: the header, then each struct, with nested structs indented.

use std::fmt::{self, Write};

use super::wire_diagram::WireDiagram;
use crate::{
    render::text::Palette,
    schema::{ApiKey, Catalogue, Direction},
};

/// Writes the diagram of one message version, or nothing if it does not exist.
pub fn wire(
    out: &mut impl Write,
    catalogue: &'static Catalogue,
    api: ApiKey,
    direction: Direction,
    version: i16,
    palette: Palette,
) -> fmt::Result {
    let Some(diagram) = WireDiagram::of_message(catalogue, api, direction, version) else {
        return Ok(());
    };
    let (title, dim) = (palette.title(), palette.dim());
    for group in &diagram.groups {
        if let Some(name) = &group.title {
            writeln!(out, "{title}{name}{title:#}")?;
        }
        for field in &group.fields {
            let style = palette.section(field.section);
            let indent = "  ".repeat(group.depth);
            let (name, ty) = (&field.name, &field.ty);
            writeln!(out, "{indent}{style}{name}{style:#} {dim}{ty}{dim:#}")?;
        }
    }
    if !diagram.remarks.is_empty() {
        writeln!(out)?;
    }
    for note in &diagram.remarks {
        writeln!(out, "{dim}{note}{dim:#}")?;
    }
    Ok(())
}
