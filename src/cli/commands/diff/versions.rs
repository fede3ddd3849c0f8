//! Compares two versions of an API or of any other definition.

use std::fmt::Write;

use anyhow::anyhow;

use crate::cli::{
    Outcome,
    args::{DiffArgs, DiffPart, api_spec},
    support::{output::Output, screen},
};
use crate::output::render::{VersionDiff, VersionDiffPart, fitted_width, reflowed};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, Versions, nearest};

pub(super) fn run(
    args: &DiffArgs,
    name: &str,
    versions: &[i16],
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let catalogue = Catalogue::current();
    let api = ApiKey::parse(name);
    let names: Vec<(Option<Direction>, String)> = match api {
        Some(api) => api_spec::directions(args.request, args.response)
            .iter()
            .filter_map(|&direction| {
                let definition = catalogue.api(api, direction)?;
                Some((Some(direction), definition.name.clone()))
            })
            .collect(),
        None => vec![(None, canonical_name(name)?)],
    };
    let ever = names
        .iter()
        .filter_map(|(_, name)| catalogue.definition(name)?.ok())
        .map(|definition| definition.ever)
        .fold(Versions::NONE, Versions::hull);
    let (from, to) = match versions {
        [] => (ever.max.saturating_sub(1).max(ever.min), ever.max),
        [from] => (*from, ever.max),
        [from, to, ..] => (*from, *to),
    };
    if let Some(version) = [from, to].into_iter().find(|&v| !ever.contains(v)) {
        return Err(anyhow!("{name} has versions {ever}, not {version}"));
    }
    let title = api.map_or(name.to_owned(), |api| api.to_string());
    let diff = VersionDiff::new(title, &names, from, to);
    if args.json && args.only.is_some() {
        return Err(anyhow!("--only cannot be used with --json when comparing versions"));
    }
    if args.json {
        for line in diff.json() {
            output.json(&line)?;
        }
        return Ok(Outcome::Success);
    }
    let part = args.only.and_then(|only| match only {
        DiffPart::Fields => Some(VersionDiffPart::Fields),
        DiffPart::Facts => Some(VersionDiffPart::Facts),
        DiffPart::Bytes => Some(VersionDiffPart::Bytes),
        DiffPart::Traffic | DiffPart::Messages => None,
    });
    let mut text = String::new();
    let cut = screen::truncation(args.wide);
    diff.fitted_text(&mut text, part, fitted_width(cut), output.palette())?;
    output.stream(|out| reflowed(out, cut, |out| out.write_str(&text)))?;
    Ok(Outcome::Success)
}

/// Looks up a definition case-insensitively and returns its canonical name.
fn canonical_name(name: &str) -> anyhow::Result<String> {
    let catalogue = Catalogue::current();
    let found = catalogue.names().find(|known| known.eq_ignore_ascii_case(name));
    found.map(str::to_owned).ok_or_else(|| match nearest(name, catalogue.names()) {
        Some(near) => anyhow!("{name}: unknown definition; did you mean {near}?"),
        None => anyhow!("{name}: unknown definition"),
    })
}
