//! Converts `--request`, `--response`, `--api`, `--version` and `--as` into paste options.

use anyhow::anyhow;

use super::{DecodeArgs, api_spec::api, structure_spec};
use crate::{
    decode::DecodeAs,
    paste::{DecodeMode, PasteOptions},
    payload::Token,
    schema::{Catalogue, Direction},
};

/// `--as` names for the contents of bytes fields and records, which have no definition.
const CONTENT_NAMES: [&str; 4] = [
    "SaslToken",
    "MetadataRecord",
    "RemoteLogMetadataRecord",
    "MetricsData",
];

pub(in crate::cli) fn paste_options(args: &DecodeArgs) -> anyhow::Result<PasteOptions> {
    let mode = match &args.structure {
        Some(spec) => structure_mode(spec)?,
        None => message_mode(args)?,
    };
    Ok(PasteOptions {
        mode,
        show_secrets: args.show_secrets,
    })
}

fn message_mode(args: &DecodeArgs) -> anyhow::Result<DecodeMode> {
    match (args.response, &args.api, args.version) {
        (true, Some(name), Some(version)) => {
            let api = api(name)?;
            let definition = Catalogue::current().api(api, Direction::Response);
            match definition.map(|definition| definition.ever) {
                Some(versions) if !versions.contains(version) => {
                    Err(anyhow!("{api} has versions {versions}, not {version}"))
                }
                _ => Ok(DecodeMode::Messages(DecodeAs::Responses { api, version })),
            }
        }
        (false, Some(_), _) | (false, _, Some(_)) => Err(anyhow!(
            "--api and --version require --response; a request has both in its header"
        )),
        _ if args.request => Ok(DecodeMode::Messages(DecodeAs::Requests)),
        _ => Ok(DecodeMode::Auto),
    }
}

fn structure_mode(spec: &str) -> anyhow::Result<DecodeMode> {
    let (name, version) = structure_spec::split(spec)?;
    if structure_spec::is_records(name) {
        return Ok(DecodeMode::Records);
    }
    let content = CONTENT_NAMES
        .into_iter()
        .find(|known| known.eq_ignore_ascii_case(name))
        .or_else(|| Token::is_name(name).then_some("SaslToken"));
    if let (Some(name), None) = (content, version) {
        return Ok(DecodeMode::Content(name));
    }
    let (plan, lead) = structure_spec::plan(name, version, &CONTENT_NAMES)?;
    Ok(DecodeMode::Structure {
        plan,
        lead,
        is_version_fixed: version.is_some(),
    })
}
