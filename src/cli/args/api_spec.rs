//! Resolves API, version and direction arguments.

use anyhow::anyhow;

use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::text::paste::flags;

/// Resolves an API name or key.
pub(in crate::cli) fn api(name: &str) -> anyhow::Result<ApiKey> {
    Ok(flags::api(name)?)
}

/// Resolves `API[:VERSION]` together with `--version`.
pub(in crate::cli) fn api_and_version(
    name: &str,
    requested: Option<i16>,
) -> anyhow::Result<(ApiKey, i16)> {
    let (name, requested) = split_version(name, requested)?;
    let api = api(name)?;
    Ok((api, version(api, requested)?))
}

/// Splits `NAME[:VERSION]`, whose version must agree with `--version`.
pub(in crate::cli) fn split_version(
    spec: &str,
    requested: Option<i16>,
) -> anyhow::Result<(&str, Option<i16>)> {
    let Some((name, text)) = spec.split_once(':') else {
        return Ok((spec, requested));
    };
    let inline = parse_version(text)
        .map_err(|_| anyhow!("{spec}: invalid version \"{text}\"; expected NAME:VERSION"))?;
    match requested {
        Some(requested) if requested != inline => {
            Err(anyhow!("{name}:{inline} contradicts version {requested}"))
        }
        _ => Ok((name, Some(inline))),
    }
}

/// Parses a version written as `9` or `v9`.
pub(in crate::cli) fn parse_version(text: &str) -> Result<i16, String> {
    let digits = text.trim_prefix(['v', 'V']);
    digits.parse().map_err(|_| "expected a version, e.g. 9".to_owned())
}

/// Checks that the API has ever had the requested version. Defaults to the newest.
fn version(api: ApiKey, requested: Option<i16>) -> anyhow::Result<i16> {
    let definition = Catalogue::current()
        .api(api, Direction::Request)
        .ok_or_else(|| anyhow!("{api} has no request"))?;
    let version = requested.unwrap_or(definition.newest());
    if definition.ever.contains(version) {
        Ok(version)
    } else {
        Err(anyhow!("{api} has versions {}, not {version}", definition.ever))
    }
}

/// Like [`directions`], unless the API in `spec` is named by one side, such as `FetchResponse`.
pub(in crate::cli) fn named_directions(
    spec: &str,
    request: bool,
    response: bool,
) -> anyhow::Result<&'static [Direction]> {
    let name = spec.split_once(':').map_or(spec, |(name, _)| name);
    match (Direction::in_name(name), request, response) {
        (Some(Direction::Request), _, true) => Err(anyhow!("{name} is not a response")),
        (Some(Direction::Response), true, _) => Err(anyhow!("{name} is not a request")),
        (Some(named), ..) => {
            Ok(directions(named == Direction::Request, named == Direction::Response))
        }
        (None, ..) => Ok(directions(request, response)),
    }
}

/// The directions selected by `--request` and `--response`.
pub(in crate::cli) fn directions(request: bool, response: bool) -> &'static [Direction] {
    match (request, response) {
        (true, _) => &[Direction::Request],
        (_, true) => &[Direction::Response],
        _ => &[Direction::Request, Direction::Response],
    }
}
