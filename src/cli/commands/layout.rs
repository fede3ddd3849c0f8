//! `layout`: prints the documented layout of one version of an API or a structure, or the page of an encoding.

use std::fmt::Write;

use anyhow::{anyhow, bail};

use crate::analysis::model::{Truncation, Wording, hex};
use crate::cli::{
    Outcome,
    args::{LayoutArgs, LayoutPart, api_spec},
    support::{output::Output, screen},
};
use crate::output::render::{
    Palette, Prose, StructureLayout, WireBoxes,
    encodings::{Encoding, batch_diagram, batch_tree},
    fitted_grid, fitted_width, notations, object_tree, reflowed, schema_text, smallest_tree, wire,
};
use crate::protocol::schema::{ApiKey, Catalogue, Direction};

pub(super) fn run(args: &LayoutArgs, output: &mut Output) -> anyhow::Result<Outcome> {
    if let Some(encoding) = Encoding::named(&args.api) {
        return encoding_page(encoding, args, output);
    }
    let (name, version) = api_spec::split_version(&args.api, args.version.get())?;
    if ApiKey::parse(name).is_none() && StructureLayout::exists(name) {
        return structure_page(StructureLayout::named(name, version)?, args, output);
    }
    let found = api_spec::api_and_version(&args.api, args.version.get());
    let (api, version) = found.map_err(|error| match Encoding::about(&args.api).next() {
        Some(page) if ApiKey::parse(&args.api).is_none() => {
            anyhow!("{error}; see also `kafscope layout {}`", page.name())
        }
        _ => error,
    })?;
    let directions = api_spec::named_directions(&args.api, args.request, args.response)?;
    let cut = screen::truncation(args.wide);
    let palette = output.palette();
    let mut text = String::new();
    let prose = Prose::new(cut, palette);
    let Some(part) = args.only else {
        prose.layout(&mut text, (api, version), directions, cut, boxes(palette), palette)?;
        output.stream(|out| reflowed(out, cut, |out| out.write_str(&text)))?;
        return Ok(Outcome::Success);
    };
    match part {
        LayoutPart::About => {
            prose.purpose(&mut text, api)?;
            text.push('\n');
            prose.errors(&mut text, api)?;
            prose.rules(&mut text, api, version)?;
        }
        LayoutPart::History => prose.history(&mut text, api)?,
        _ => {
            for (idx, &direction) in directions.iter().enumerate() {
                if idx > 0 {
                    text.push('\n');
                }
                message_part(&mut text, part, (api, direction, version), cut, palette)?;
            }
        }
    }
    output.text(text)?;
    Ok(Outcome::Success)
}

fn encoding_page(
    encoding: Encoding,
    args: &LayoutArgs,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let name = encoding.name();
    if args.version.get().is_some() || args.request || args.response {
        bail!("{name} is not an API, so it has no versions, request or response");
    }
    let (cut, palette) = (screen::truncation(args.wide), output.palette());
    let mut text = String::new();
    match (encoding, args.only) {
        (_, None) => encoding.write(&mut text, cut, boxes(palette), palette)?,
        (Encoding::RecordBatch, Some(LayoutPart::Wire)) => {
            batch_diagram().write(&mut text, boxes(palette), palette)?;
        }
        (Encoding::RecordBatch, Some(LayoutPart::Tree)) => {
            object_tree(&mut text, &batch_tree(), Wording::Counted, cut, palette)?;
        }
        (Encoding::RecordBatch, Some(LayoutPart::Grid)) => {
            fitted_grid(&mut text, &batch_tree(), cut, palette)?;
        }
        (Encoding::RecordBatch, Some(LayoutPart::Hex)) => {
            writeln!(text, "{}", hex(&batch_tree().masked_frame()))?;
        }
        (Encoding::RecordBatch, _) => bail!("{name} has only the parts tree, grid, hex and wire"),
        (Encoding::Types, _) => bail!("{name} has no parts; remove --only"),
    }
    output.text(text)?;
    Ok(Outcome::Success)
}

fn structure_page(
    layout: StructureLayout,
    args: &LayoutArgs,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let name = layout.plan.name;
    if args.request || args.response {
        bail!("{name} is not an API, so it has no request or response");
    }
    let (cut, palette) = (screen::truncation(args.wide), output.palette());
    let mut text = String::new();
    match args.only {
        None => reflowed(&mut text, cut, |out| {
            let mut page = String::new();
            layout.page(&mut page, cut, boxes(palette), palette)?;
            out.write_str(&page)
        })?,
        Some(LayoutPart::Tree) => {
            object_tree(&mut text, &layout.tree(), Wording::Sample, cut, palette)?
        }
        Some(LayoutPart::Grid) => fitted_grid(&mut text, &layout.tree(), cut, palette)?,
        Some(LayoutPart::Hex) => writeln!(text, "{}", hex(&layout.tree().masked_frame()))?,
        Some(LayoutPart::Wire) => layout.wire(&mut text, boxes(palette), palette)?,
        Some(LayoutPart::Notation) => notations(&mut text, layout.plan, palette)?,
        Some(LayoutPart::Schema) => text = schema_text(Catalogue::current(), name),
        Some(LayoutPart::About | LayoutPart::History) => {
            bail!("{name} is not an API, so it has neither the part about nor history")
        }
    }
    output.text(text)?;
    Ok(Outcome::Success)
}

/// Appends a part that is printed separately for the request and the response.
fn message_part(
    text: &mut String,
    part: LayoutPart,
    (api, direction, version): (ApiKey, Direction, i16),
    cut: Truncation,
    palette: Palette,
) -> anyhow::Result<()> {
    let catalogue = Catalogue::current();
    let plan = catalogue.api_plan(api, direction, version);
    let tree = plan.and_then(|plan| smallest_tree(Some(direction), plan));
    match (part, tree) {
        (LayoutPart::Schema, _) => {
            if let Some(definition) = catalogue.api(api, direction) {
                text.push_str(&schema_text(catalogue, &definition.name));
            }
        }
        (LayoutPart::Wire, _) => match boxes(palette) {
            Some(boxes) => reflowed(text, cut, |out| boxes.message(out, api, direction, version))?,
            None => wire(text, catalogue, api, direction, version, palette)?,
        },
        (LayoutPart::Notation, _) => {
            if let Some(plan) = plan {
                notations(text, plan, palette)?;
            }
        }
        (LayoutPart::Tree, Some(tree)) => {
            object_tree(text, &tree, Wording::Sample, cut, palette)?;
        }
        (LayoutPart::Grid, Some(tree)) => fitted_grid(text, &tree, cut, palette)?,
        (LayoutPart::Hex, Some(tree)) => {
            text.push_str(&hex(&tree.masked_frame()).to_string());
            text.push('\n');
        }
        (LayoutPart::About | LayoutPart::History, _) | (_, None) => {}
    }
    Ok(())
}

/// How to draw a wire diagram; `None` if the output has no width. `--wide` does not affect it.
fn boxes(palette: Palette) -> Option<WireBoxes> {
    let columns = fitted_width(screen::truncation(false))?;
    Some(WireBoxes { columns, glyphs: screen::marks(), palette })
}
