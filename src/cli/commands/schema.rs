//! `schema`: prints a message definition in Kafka's JSON format, for all versions or for one.

use anyhow::anyhow;
use serde_json::Value as Json;

use crate::cli::{
    Outcome,
    args::{SchemaArgs, api_spec},
    support::output::Output,
};
use crate::output::render::{StructureLayout, definition_text, schema_notation, schema_text};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, narrowed, nearest};
use crate::text::paste::structure_spec::is_records;

pub(super) fn run(args: &SchemaArgs, output: &mut Output) -> anyhow::Result<Outcome> {
    let (name, version) = api_spec::split_version(&args.name, args.version.get())?;
    let catalogue = Catalogue::current();
    let mut text = String::new();
    for (idx, name) in definitions(args, name)?.into_iter().enumerate() {
        if idx > 0 {
            text.push('\n');
        }
        let definition =
            catalogue.definition(&name).ok_or_else(|| anyhow!("{name} is unknown"))??;
        if let Some(version) = version
            && !definition.ever.contains(version)
        {
            return Err(anyhow!("{name} has versions {}, not {version}", definition.ever));
        }
        if let Some(prefix) = StructureLayout::named(&name, None).ok().and_then(|it| it.prefix()) {
            output.note(&format!(
                "{name} starts with its {prefix} as an int16; `kafscope layout {name}` shows it"
            ));
        }
        if args.notation {
            let version = version.unwrap_or(definition.newest());
            let plan = catalogue
                .plan(&name, version)
                .ok_or_else(|| anyhow!("{name} has no version {version}"))?;
            text.push_str(&format!("{name} v{version}\n"));
            schema_notation(&mut text, plan)?;
            continue;
        }
        match version {
            None => text.push_str(&schema_text(catalogue, &name)),
            Some(version) => {
                let source = catalogue.text_with(&name, version).unwrap_or_default();
                if let Some(Json::Object(definition)) = narrowed(&name, source, version) {
                    text.push_str(&definition_text(&definition));
                }
            }
        }
    }
    output.text(text)?;
    Ok(Outcome::Success)
}

/// Resolves `name` to one definition, or to the request and response of an API.
fn definitions(args: &SchemaArgs, name: &str) -> anyhow::Result<Vec<String>> {
    let catalogue = Catalogue::current();
    let exact = catalogue.names().find(|known| known.eq_ignore_ascii_case(name));
    if let Some(exact) = exact {
        let has_direction = |direction: Direction| exact.ends_with(direction.suffix());
        return match (args.request, args.response) {
            (true, _) if !has_direction(Direction::Request) => {
                Err(anyhow!("{exact} is not a request"))
            }
            (_, true) if !has_direction(Direction::Response) => {
                Err(anyhow!("{exact} is not a response"))
            }
            _ => Ok(vec![exact.to_owned()]),
        };
    }
    if is_records(name) {
        return Err(anyhow!(
            "{name} has no JSON definition in Kafka; use `kafscope decode --as {name}` to decode \
             one, or `kafscope layout RecordBatch` to see its fields"
        ));
    }
    let Some(api) = ApiKey::parse(name) else {
        let names = catalogue.names();
        let all = names.chain(ApiKey::all().filter_map(ApiKey::name));
        return Err(match nearest(name, all) {
            Some(near) => anyhow!("{name}: unknown definition; did you mean {near}?"),
            None => anyhow!("{name}: unknown API or definition; `kafscope apis` lists the APIs"),
        });
    };
    Ok(api_spec::directions(args.request, args.response)
        .iter()
        .filter_map(|&direction| catalogue.api(api, direction))
        .map(|definition| definition.name.clone())
        .collect())
}
