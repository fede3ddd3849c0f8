//! The reference page of a structure that is no message, such as a member's assignment.

use std::fmt::{self, Write};

use super::{
    layout::schema_text,
    notation::notations,
    wire_boxes::WireBoxes,
    wire_diagram::{WireDiagram, WireField},
    wire_text::{Nesting, wire_text},
};
use crate::analysis::model::{Truncation, Wording};
use crate::message::tree::{Builder, Tree};
use crate::output::render::{
    message::{fitted_grid, legend, object_tree},
    text::Palette,
};
use crate::protocol::decode::{StructurePrefix, structure};
use crate::protocol::encode::smallest;
use crate::protocol::event::Section;
use crate::protocol::schema::{Catalogue, Plan, TypePlan};
use crate::protocol::wire::BufferId;
use crate::text::paste::structure_spec::{self, FlagError};

/// One version of a structure, with the prefix that it is stored with.
#[derive(Clone, Copy)]
pub(crate) struct StructureLayout {
    pub(crate) plan: &'static Plan,
    lead: StructurePrefix,
}

impl StructureLayout {
    /// Whether `name` is that of a definition, in any case.
    pub(crate) fn exists(name: &str) -> bool {
        Catalogue::current().names().any(|known| known.eq_ignore_ascii_case(name))
    }

    /// The newest version, unless one is given.
    pub(crate) fn named(name: &str, version: Option<i16>) -> Result<StructureLayout, FlagError> {
        let (_, lead) = structure_spec::plan(name, None, &[])?;
        let (plan, _) = structure_spec::plan(name, version, &[])?;
        Ok(StructureLayout { plan, lead })
    }

    /// The name of the int16 before its fields, if it has one.
    pub(crate) fn prefix(self) -> Option<&'static str> {
        match self.lead {
            StructurePrefix::Int16 { name, .. } => Some(name),
            _ => None,
        }
    }

    /// The smallest legal instance.
    pub(crate) fn tree(self) -> Tree {
        let prefix = structure_spec::prefix_value(self.plan, self.lead).map(i16::to_be_bytes);
        let mut bytes = Vec::from_iter(prefix.into_iter().flatten().chain(smallest(self.plan)));
        // The structures of Kafka Streams have their version as their first field.
        let first = self.plan.body.fields.first().filter(|it| matches!(it.ty, TypePlan::Int32));
        if prefix.is_none()
            && first.is_some_and(|field| field.node.name.eq_ignore_ascii_case("version"))
            && let Some(version) = bytes.first_chunk_mut()
        {
            *version = i32::from(self.plan.version).to_be_bytes();
        }
        Builder::build(bytes, |bytes, sink| structure(self.plan, self.lead, bytes, sink)).0
    }

    /// Writes the wire diagram, as a list if there are no `boxes`.
    pub(crate) fn wire(
        self,
        out: &mut String,
        boxes: Option<WireBoxes>,
        palette: Palette,
    ) -> fmt::Result {
        let mut diagram = WireDiagram::of_structure(self.plan);
        if let Some((name, group)) = self.prefix().zip(diagram.groups.first_mut()) {
            group.fields.insert(0, WireField::new(Section::Header, name, "int16 · 2B"));
        }
        match boxes {
            Some(boxes) => boxes.diagram(out, &diagram),
            None => wire_text(out, &diagram, Nesting::Labelled, palette),
        }
    }

    pub(crate) fn page(
        self,
        out: &mut String,
        cut: Truncation,
        boxes: Option<WireBoxes>,
        palette: Palette,
    ) -> fmt::Result {
        let (title, tree, Plan { name, version, .. }) = (palette.title(), self.tree(), self.plan);
        writeln!(out, "{title}{name} v{version}{title:#}\n")?;
        if let Some(prefix) = self.prefix() {
            writeln!(out, "It starts with its {prefix} as an int16, which its schema omits.\n")?;
        }
        writeln!(out, "{}\n", legend(&tree, BufferId::FRAME, palette))?;
        writeln!(out, "byte layout ({} bytes, 16 bytes per row)\n", tree.frame_len())?;
        fitted_grid(out, &tree, cut, palette)?;
        writeln!(out, "\nobject tree\n")?;
        object_tree(out, &tree, Wording::Sample, cut, palette)?;
        writeln!(out, "\nkafka message schema (.json)\n")?;
        out.write_str(&schema_text(Catalogue::current(), name))?;
        writeln!(out, "\n{title}Wire Diagram{title:#}\n")?;
        self.wire(out, boxes, palette)?;
        writeln!(out, "\n{title}Schema & Example{title:#}\n")?;
        notations(out, self.plan, palette)
    }
}
