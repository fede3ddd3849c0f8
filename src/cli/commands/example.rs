//! `example`: prints a plausible request and response for one version of an API.

use crate::analysis::model::{DecodedAs, JsonLine, Wording, hex};
use crate::cli::{
    Outcome,
    args::{ExampleArgs, ExamplePart, api_spec},
    support::{output::Output, screen},
};
use crate::message::tree::Secrecy;
use crate::output::render::{
    Parts, fitted_grid, framed_tree, legend, message, object_tree, value_notation,
};
use crate::protocol::encode::{example, example_frame};
use crate::protocol::schema::Catalogue;
use crate::protocol::wire::BufferId;

pub(super) fn run(args: &ExampleArgs, output: &mut Output) -> anyhow::Result<Outcome> {
    let catalogue = Catalogue::current();
    let (api, version) = api_spec::api_and_version(&args.api, args.version.get())?;
    let cut = screen::truncation(args.wide);
    let palette = output.palette();
    let mut text = String::new();
    let directions = api_spec::named_directions(&args.api, args.request, args.response)?;
    for (idx, &direction) in directions.iter().enumerate() {
        let Some(plan) = catalogue.api_plan(api, direction, version) else {
            continue;
        };
        let Some(frame) = example_frame(catalogue, plan) else {
            continue;
        };
        let (mut tree, decoded) = framed_tree(catalogue, api, direction, version, frame.clone());
        // The values are made up, and `encode` needs them unmasked.
        tree.set_secrecy(Secrecy::Show);
        if args.json {
            output.json(&JsonLine::new(&tree, &DecodedAs::Message(&decoded)))?;
            continue;
        }
        if idx > 0 {
            text.push('\n');
        }
        let value = example(plan);
        match args.only {
            Some(ExamplePart::Value) => value_notation(&mut text, plan, &value)?,
            Some(ExamplePart::Tree) => {
                object_tree(&mut text, &tree, Wording::Counted, cut, palette)?;
            }
            Some(ExamplePart::Grid) => {
                fitted_grid(&mut text, &tree, cut, palette)?;
                text.push_str(&legend(&tree, BufferId::FRAME, palette));
                text.push('\n');
            }
            Some(ExamplePart::Hex) => {
                text.push_str(&hex(&frame).to_string());
                text.push('\n');
            }
            None => {
                let title = palette.title();
                text.push_str(&format!(
                    "{title}{} v{version}, {} bytes on the wire{title:#}\n\n",
                    plan.name,
                    frame.len()
                ));
                value_notation(&mut text, plan, &value)?;
                text.push('\n');
                message(&mut text, &tree, Parts::All, cut, palette, |_| None)?;
            }
        }
    }
    output.text(text)?;
    Ok(Outcome::Success)
}
