//! Resolves API, version and direction arguments.

use anyhow::anyhow;

use crate::{
    paste::flags,
    schema::{ApiKey, Catalogue, Direction},
};

/// Resolves an API name or key.
pub(in crate::cli) fn api(name: &str) -> anyhow::Result<ApiKey> {
    Ok(flags::api(name)?)
}

/// Resolves `API[:VERSION]` together with `--version`.
pub(in crate::cli) fn api_and_version(
    name: &str,
    requested: Option<i16>,
) -> anyhow::Result<(ApiKey, i16)> {
    let Some((name, text)) = name.split_once(':') else {
        let api = api(name)?;
        return Ok((api, version(api, requested)?));
    };
    let inline = text
        .parse()
        .map_err(|_| anyhow!("{name}:{text}: invalid version \"{text}\""))?;
    match requested {
        Some(requested) if requested != inline => {
            Err(anyhow!("{name}:{inline} contradicts --version {requested}"))
        }
        _ => {
            let api = api(name)?;
            Ok((api, version(api, Some(inline))?))
        }
    }
}

/// Checks that the API has ever had the requested version. Defaults to the newest.
fn version(api: ApiKey, requested: Option<i16>) -> anyhow::Result<i16> {
    let definition = Catalogue::current()
        .api(api, Direction::Request)
        .ok_or_else(|| anyhow!("{api} has no request"))?;
    let version = requested.unwrap_or(definition.newest());
    match definition.ever.contains(version) {
        true => Ok(version),
        false => Err(anyhow!(
            "{api} has versions {}, not {version}",
            definition.ever
        )),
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
