//! The text reference page of one API version: purpose, facts, hex grid, object tree and schema.

use std::fmt::{self, Write};

use super::{
    api_facts::Prose,
    encodings::has_records,
    notation::notations,
    sample::{smallest_frame, smallest_tree},
    wire_boxes::WireBoxes,
    wire_diagram::WireDiagram,
    wire_text::{Nesting, wire_text},
};
use crate::analysis::model::{Truncation, Wording};
use crate::message::tree::Tree;
use crate::output::render::{
    message::{fitted_grid, legend, object_tree},
    text::Palette,
};
use crate::protocol::schema::{
    ApiKey, Catalogue, Definition, Direction, request_header_version, response_header_version,
};
use crate::protocol::wire::BufferId;

const RECORDS_POINTER: &str = "Records follow other rules, with zigzag varints and no tagged fields: \
    see `layout RecordBatch`. `layout types` has the encoding of each type.";

/// The content of a reference page.
struct Page {
    catalogue: &'static Catalogue,
    api: ApiKey,
    version: i16,
    /// The smallest legal messages, decoded; one direction or both.
    trees: Vec<(Direction, Tree)>,
    /// `None` to list the fields of the wire diagrams.
    boxes: Option<WireBoxes>,
}

impl Prose {
    /// Like [`layout`], but `truncation` applies only to the grids and trees.
    pub(crate) fn layout(
        self,
        out: &mut String,
        (api, version): (ApiKey, i16),
        directions: &[Direction],
        truncation: Truncation,
        boxes: Option<WireBoxes>,
        palette: Palette,
    ) -> fmt::Result {
        let catalogue = Catalogue::current();
        let tree = |direction| {
            let plan = catalogue.api_plan(api, direction, version)?;
            Some((direction, smallest_tree(Some(direction), plan)?))
        };
        let page = Page {
            catalogue,
            api,
            version,
            trees: directions.iter().copied().filter_map(tree).collect(),
            boxes,
        };
        write_page(out, &page, self, truncation, palette)
    }
}

fn write_page(
    out: &mut String,
    page: &Page,
    prose: Prose,
    truncation: Truncation,
    palette: Palette,
) -> fmt::Result {
    let title = palette.title();
    let (Some(request), Some(response)) = (
        page.catalogue.api(page.api, Direction::Request),
        page.catalogue.api(page.api, Direction::Response),
    ) else {
        return Ok(());
    };
    writeln!(out, "{title}{}{title:#}\n", page.api)?;
    let len = out.len();
    prose.purpose(out, page.api)?;
    if out.len() > len {
        writeln!(out)?;
    }
    let len = out.len();
    prose.errors(out, page.api)?;
    if out.len() > len {
        writeln!(out)?;
    }
    prose.line(out, &layout_intro(request, page.version))?;
    writeln!(out)?;
    if has_records(page.api, page.version) {
        prose.line(out, RECORDS_POINTER)?;
        writeln!(out)?;
    }
    let facts = layout_facts(page.catalogue, page.api, page.version);
    for (name, value) in facts.into_iter().flatten() {
        writeln!(out, "{name:<18} {value}")?;
    }
    for (direction, tree) in &page.trees {
        let (definition, header) = match direction {
            Direction::Request => (request, request_header_version(request, page.version)),
            Direction::Response => (response, response_header_version(response, page.version)),
        };
        let size = tree.frame_len();
        let name = match direction {
            Direction::Request => "Request",
            Direction::Response => "Response",
        };
        writeln!(out, "\n{title}{name}{title:#}\n")?;
        writeln!(
            out,
            "{} v{}, {} header v{header}, {size} bytes on the wire\n",
            definition.name,
            page.version,
            direction.name(),
        )?;
        writeln!(out, "{}\n", legend(tree, BufferId::FRAME, palette))?;
        writeln!(out, "byte layout ({size} bytes, 16 bytes per row)\n")?;
        fitted_grid(out, tree, truncation, palette)?;
        writeln!(out, "\nobject tree\n")?;
        object_tree(out, tree, Wording::Sample, truncation, palette)?;
        writeln!(out, "\nkafka message schema (.json)\n")?;
        out.write_str(&schema_text(page.catalogue, &definition.name))?;
    }
    writeln!(out)?;
    write_appendix(out, page, prose, palette)
}

/// Writes the sections after the byte layouts.
fn write_appendix(out: &mut String, page: &Page, prose: Prose, palette: Palette) -> fmt::Result {
    prose.history(out, page.api)?;
    if page.trees.iter().any(|(direction, _)| *direction == Direction::Response) {
        prose.rules(out, page.api, page.version)?;
    }
    let title = palette.title();
    writeln!(out, "\n{title}Wire Diagram{title:#}")?;
    for (direction, _) in &page.trees {
        writeln!(out)?;
        if let Some(boxes) = page.boxes {
            boxes.message(out, page.api, *direction, page.version)?;
            continue;
        }
        let diagram = WireDiagram::of_message(page.catalogue, page.api, *direction, page.version);
        wire_text(out, &diagram.unwrap_or_default(), Nesting::Labelled, palette)?;
    }
    writeln!(out, "\n{title}Schema & Example{title:#}")?;
    for (direction, _) in &page.trees {
        if let Some(plan) = page.catalogue.api_plan(page.api, *direction, page.version) {
            writeln!(out, "\n{} v{}", plan.name, plan.version)?;
            notations(out, plan, palette)?;
        }
    }
    Ok(())
}

/// The introductory paragraph, which explains the sample messages and their encoding.
pub fn layout_intro(request: &Definition, version: i16) -> String {
    let flexible = request.flexible.and(request.ever);
    let rule = if request.flexible.contains(version) {
        format!(
            "Version {version} is a flexible version, so every struct is terminated by a uvarint \
             tagged-field count and strings and arrays carry compact length-plus-one prefixes."
        )
    } else {
        let since = if flexible.is_empty() {
            String::new()
        } else {
            format!(" (flexible versions start at {})", flexible.min)
        };
        format!(
            "Version {version} is not a flexible version{since}, so strings carry int16 and arrays \
             int32 length prefixes and there are no tagged fields."
        )
    };
    format!(
        "This page encodes the smallest legal instance of the request and the response: numeric \
         fields are zero, strings and byte arrays are empty, every array carries exactly one \
         sample element, and any records field holds one empty 61-byte RecordBatch v2. {rule} \
         Sizes below include the leading int32 size prefix."
    )
}

/// The name-value pairs at the top of the page, or `None` if the API has no definitions.
pub fn layout_facts(
    catalogue: &'static Catalogue,
    api: ApiKey,
    version: i16,
) -> Option<[(&'static str, String); 8]> {
    let request = catalogue.api(api, Direction::Request)?;
    let response = catalogue.api(api, Direction::Response)?;
    let bytes = |direction| {
        let frame = smallest_frame(catalogue, api, direction, version);
        frame.map_or("-".to_owned(), |frame| format!("{} bytes", frame.len()))
    };
    let versions = |definition: &Definition| {
        if definition.valid == definition.ever {
            definition.valid.to_string()
        } else {
            format!("{} (ever {})", definition.valid, definition.ever)
        }
    };
    Some([
        ("API key", api.0.to_string()),
        ("Encoded at", format!("v{version}")),
        ("Flexible versions", request.flexible.to_string()),
        (
            "Headers",
            format!(
                "req v{}, resp v{}",
                request_header_version(request, version),
                response_header_version(response, version)
            ),
        ),
        ("Request versions", versions(request)),
        ("Response versions", versions(response)),
        ("Request size", bytes(Direction::Request)),
        ("Response size", bytes(Direction::Response)),
    ])
}

/// The named definition in Kafka's format, without kafscope's own `allVersions` attribute.
pub fn schema_text(catalogue: &Catalogue, name: &str) -> String {
    catalogue
        .text(name)
        .unwrap_or_default()
        .lines()
        // Skip the licence header.
        .skip_while(|line| !line.starts_with('{'))
        .filter(|line| !line.trim_start().starts_with("\"allVersions\""))
        .fold(String::new(), |mut text, line| {
            text.push_str(line);
            text.push('\n');
            text
        })
}
