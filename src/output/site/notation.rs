//! Renders a message's wire diagram, its schema next to an example value, and the example's bytes.

use std::fmt::{self, Write};

use serde_json::Value as Json;

use super::{
    embedded::embedded_fields,
    map::{RECORD_FORMAT, SiteMap},
};
use crate::analysis::model::{Truncation, Wording};
use crate::message::tree::{Builder, Tree};
use crate::output::render::{
    MessageSection, WireDiagram, framed_tree,
    html::{code, reference_message, wire},
    schema_notation, value_notation,
};
use crate::protocol::decode::{StructurePrefix, structure};
use crate::protocol::encode::{body, example, example_frame};
use crate::protocol::event::n_bytes;
use crate::protocol::schema::{Catalogue, Direction, Plan};

/// Writes the diagram, schema and example. `anchor` makes the example's HTML ids unique on the
/// page.
pub(super) fn notation(
    out: &mut String,
    map: &SiteMap,
    diagram: &WireDiagram,
    direction: Option<Direction>,
    plan: &'static Plan,
    anchor: &str,
) -> fmt::Result {
    writeln!(out, "<h3>Wire diagram</h3>")?;
    wire(out, diagram)?;
    embedded_fields(out, map, plan)?;
    let value = example(plan);
    let mut text = String::new();
    schema_notation(&mut text, plan)?;
    writeln!(
        out,
        "<h3>Schema and example</h3>\n<div class=\"pair\"><div><h4>Fields and types (? marks \
         nullable)</h4>"
    )?;
    code(out, "Fields and types", &text)?;
    writeln!(out, "</div><div><h4>Example body</h4>")?;
    text.clear();
    value_notation(&mut text, plan, &value)?;
    code(out, "Example body", &text)?;
    writeln!(out, "</div></div>")?;
    match example_tree(direction, plan, &value) {
        Some(tree) => example_bytes(out, &tree, anchor),
        None => Ok(()),
    }
}

fn example_bytes(out: &mut String, tree: &Tree, anchor: &str) -> fmt::Result {
    let size = tree.frame_len();
    writeln!(
        out,
        "<details><summary>The example byte by byte, {}</summary>",
        n_bytes(size as u64)
    )?;
    let sheet = MessageSection {
        tree,
        title: String::new(),
        facts: Vec::new(),
        anchor: format!("{anchor}-example"),
        wording: Wording::Counted,
        cut: Truncation::Wide,
        places: None,
    };
    reference_message(out, &sheet, 4, RECORD_FORMAT)?;
    writeln!(out, "</details>")
}

fn example_tree(direction: Option<Direction>, plan: &'static Plan, value: &Json) -> Option<Tree> {
    let catalogue = Catalogue::current();
    match (direction, plan.api()) {
        (Some(direction), Some(api)) => {
            let frame = example_frame(catalogue, plan)?;
            Some(framed_tree(catalogue, api, direction, plan.version, frame).0)
        }
        _ => {
            let bytes = body(plan, value).ok()?;
            let (tree, ()) = Builder::build(bytes, |bytes, sink| {
                structure(plan, StructurePrefix::None, bytes, sink);
            });
            Some(tree)
        }
    }
}
