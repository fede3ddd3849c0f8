//! Converts `--request`, `--response`, `--api`, `--version` and `--as` into a [`DecodeMode`], for
//! both the command line and the TUI.

use super::{
    options::DecodeMode,
    standalone::{COMPRESSED_BLOCK, RECORD, RECORD_VALUE, REGISTRY_VALUE},
    structure_spec::{self, FlagError},
};
use crate::protocol::decode::DecodeAs;
use crate::protocol::payload::Token;
use crate::protocol::schema::{ApiKey, Catalogue, Direction, nearest};
use crate::source::log_segment::index::IndexKind;

/// `--as` names for the contents of bytes fields and records, which have no definition.
const CONTENT_NAMES: [&str; 8] = [
    COMPRESSED_BLOCK,
    RECORD,
    REGISTRY_VALUE,
    RECORD_VALUE,
    "SaslToken",
    "MetadataRecord",
    "RemoteLogMetadataRecord",
    "MetricsData",
];

/// The flags that state what bytes are. The default detects it.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct DecodeFlags<'a> {
    pub request: bool,
    pub response: bool,
    pub api: Option<&'a str>,
    pub version: Option<i16>,
    /// The value of `--as`.
    pub structure: Option<&'a str>,
}

impl<'a> DecodeFlags<'a> {
    pub(crate) const NAMES: [&'static str; 5] =
        ["--request", "--response", "--api", "--version", "--as"];

    /// Parses flags as they are written on the command line.
    pub(crate) fn parse(line: &'a str) -> Result<DecodeFlags<'a>, FlagError> {
        let mut flags = DecodeFlags::default();
        let mut words =
            line.split(|c: char| c.is_whitespace() || c == '=').filter(|word| !word.is_empty());
        while let Some(flag) = words.next() {
            let mut value = || {
                let value = words.next().filter(|word| !word.starts_with("--"));
                value.ok_or_else(|| FlagError(format!("{flag} requires a value")))
            };
            match flag {
                "--request" => flags.request = true,
                "--response" => flags.response = true,
                "--api" => flags.api = Some(value()?),
                "--as" => flags.structure = Some(value()?),
                "--version" => {
                    let text = value()?;
                    let invalid = |_| FlagError(format!("\"{text}\" is not a valid version"));
                    flags.version = Some(text.parse().map_err(invalid)?);
                }
                _ => {
                    let names = Self::NAMES.join(", ");
                    return Err(FlagError(format!("{flag}: expected one of {names}")));
                }
            }
        }
        Ok(flags)
    }

    /// Resolves the names and checks that the flags go together.
    pub(crate) fn mode(self) -> Result<DecodeMode, FlagError> {
        let error = match (self.request, self.response, self.structure) {
            (true, true, _) => "--request cannot be used with --response",
            (false, false, Some(spec)) => return structure_mode(spec),
            (_, _, Some(_)) => "--as cannot be used with --request or --response",
            (request, response, None) => match (self.api, self.version) {
                (Some(name), Some(version)) if request || response => {
                    return message_mode(request, api(name)?, version);
                }
                (Some(name), None) if !request => return Ok(DecodeMode::Api(api(name)?)),
                _ if response => "--response requires --api to identify the request",
                (None, None) if request => return Ok(DecodeMode::Messages(DecodeAs::Requests)),
                (None, None) => return Ok(DecodeMode::Auto),
                _ if request => "--request takes both --api and --version, or neither",
                _ => "--api and --version require --request or --response",
            },
        };
        Err(FlagError(error.to_owned()))
    }

    /// The names that `--as` accepts.
    pub(crate) fn structure_names() -> impl Iterator<Item = &'static str> {
        structure_spec::names().chain(content_names())
    }
}

/// Resolves an API name or key.
pub(crate) fn api(name: &str) -> Result<ApiKey, FlagError> {
    ApiKey::parse(name).ok_or_else(|| {
        let names = ApiKey::all().filter_map(ApiKey::name);
        FlagError(match nearest(name, names) {
            _ if Catalogue::current().definition(name).is_some() => {
                format!("{name} is a structure, not an API; `kafscope layout {name}` shows it")
            }
            Some(near) => format!("{name}: unknown API name or key; did you mean {near}?"),
            None => format!("{name}: unknown API name or key; `kafscope apis` lists them"),
        })
    })
}

fn message_mode(is_request: bool, api: ApiKey, version: i16) -> Result<DecodeMode, FlagError> {
    let definition = Catalogue::current().api(api, Direction::Response);
    match definition.map(|definition| definition.ever) {
        Some(versions) if !versions.contains(version) => {
            Err(FlagError(format!("{api} has versions {versions}, not {version}")))
        }
        _ if is_request => Ok(DecodeMode::Request { api, version }),
        _ => Ok(DecodeMode::Messages(DecodeAs::Responses { api, version })),
    }
}

fn structure_mode(spec: &str) -> Result<DecodeMode, FlagError> {
    let (name, version) = structure_spec::split(spec)?;
    if structure_spec::is_records(name) {
        return Ok(DecodeMode::Records);
    }
    let content = content_names()
        .find(|known| known.eq_ignore_ascii_case(name))
        .or_else(|| Token::is_name(name).then_some("SaslToken"));
    if let (Some(name), None) = (content, version) {
        return Ok(DecodeMode::Content(name));
    }
    let (plan, lead) = structure_spec::plan(name, version, &Vec::from_iter(content_names()))?;
    Ok(DecodeMode::Structure { plan, lead, is_version_fixed: version.is_some() })
}

fn content_names() -> impl Iterator<Item = &'static str> {
    CONTENT_NAMES.into_iter().chain(IndexKind::names())
}
