//! `diff`: compares two versions of an API, two messages or two captures.

mod messages;
mod versions;

use std::path::Path;

use anyhow::anyhow;

use crate::cli::{
    Outcome,
    args::{DiffArgs, api_spec, hex_argument},
    support::output::Output,
};
use crate::protocol::schema::{ApiKey, Catalogue, nearest};

pub(super) fn run(args: &DiffArgs, output: &mut Output) -> anyhow::Result<Outcome> {
    let texts: Vec<&str> =
        args.operands.iter().map(|text| text.to_str().unwrap_or_default()).collect();
    let is_name = |text: &str| {
        let mut names = Catalogue::current().names();
        !Path::new(text).exists()
            && (ApiKey::parse(text).is_some() || names.any(|name| name.eq_ignore_ascii_case(text)))
    };
    match texts.as_slice() {
        [first, _] if hex_argument::text(Path::new(first)).is_some() => messages::run(args, output),
        [name, versions @ ..] if is_name(name) && versions.len() <= 2 => {
            let versions = versions
                .iter()
                .map(|text| {
                    api_spec::parse_version(text).map_err(|_| {
                        anyhow!("{text}: invalid version; expected e.g. `diff {name} 3 4`")
                    })
                })
                .collect::<anyhow::Result<Vec<i16>>>()?;
            messages::reject_decode_flags(args)?;
            versions::run(args, name, &versions, output)
        }
        [name, ..] if !Path::new(name).exists() && *name != "-" => {
            let names = ApiKey::all().filter_map(ApiKey::name);
            let hint = match nearest(name, names.chain(Catalogue::current().names())) {
                Some(near) => format!("; did you mean {near}?"),
                None => String::new(),
            };
            Err(anyhow!("{name}: no such file, API or definition{hint}"))
        }
        _ => messages::run(args, output),
    }
}
