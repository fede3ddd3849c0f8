//! Resolves the `NAME[:VERSION]` value of `--as` to a structure and its int16 prefix.

use std::fmt;

use crate::protocol::decode::{CONTROL_KEY, StructurePrefix, VERSIONED};
use crate::protocol::schema::{ApiKey, Catalogue, Kind, Plan, nearest};

/// Kafka's names for the content of `records` fields, which has no definition.
const RECORD_NAMES: [&str; 3] = ["RecordBatch", "MessageSet", "Records"];

/// Why the flags that state the type of some bytes are invalid.
#[derive(Clone, Debug)]
pub(crate) struct FlagError(pub String);

impl fmt::Display for FlagError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for FlagError {}

/// The names of all definitions and of record data.
pub(super) fn names() -> impl Iterator<Item = &'static str> {
    let others = RECORD_NAMES.into_iter().chain([CONTROL_KEY.0]);
    others.chain(Catalogue::current().names())
}

/// Splits `NAME[:VERSION]`.
pub(crate) fn split(spec: &str) -> Result<(&str, Option<i16>), FlagError> {
    let Some((name, version)) = spec.split_once(':') else {
        return Ok((spec, None));
    };
    let version = version.parse::<i16>().map_err(|_| {
        FlagError(format!("invalid version \"{version}\" in {spec}; expected NAME:VERSION"))
    })?;
    Ok((name, Some(version)))
}

/// Whether `name` refers to record batches or message set entries.
pub(crate) fn is_records(name: &str) -> bool {
    RECORD_NAMES.iter().any(|known| known.eq_ignore_ascii_case(name))
}

/// Returns the plan for `name` and the kind of prefix it is stored with. An explicit version means
/// there is no prefix; without one, the newest version is used. `others` are additional names to
/// offer as spelling suggestions.
pub(crate) fn plan(
    name: &str,
    version: Option<i16>,
    others: &[&'static str],
) -> Result<(&'static Plan, StructurePrefix), FlagError> {
    let catalogue = Catalogue::current();
    let name = if name.eq_ignore_ascii_case(CONTROL_KEY.0) { CONTROL_KEY.1 } else { name };
    let known =
        catalogue.names().find(|known| known.eq_ignore_ascii_case(name)).ok_or_else(|| {
            let others = RECORD_NAMES.into_iter().chain(others.iter().copied());
            let near = match ApiKey::parse(name).and_then(ApiKey::name) {
                Some(api) => Some(format!("{api}Request or {api}Response")),
                None => nearest(name, catalogue.names().chain(others)).map(str::to_owned),
            };
            match near {
                Some(near) => FlagError(format!("unknown definition {name}; did you mean {near}?")),
                None => FlagError(format!("unknown definition {name}")),
            }
        })?;
    let definition = catalogue
        .definition(known)
        .ok_or_else(|| FlagError(format!("{known} is unknown")))?
        .map_err(|error| FlagError(error.to_string()))?;
    let lead = match (version, definition.kind) {
        (Some(_), _) => StructurePrefix::None,
        (None, Kind::CoordinatorKey) => StructurePrefix::TYPE,
        (None, Kind::CoordinatorValue) => StructurePrefix::VERSION,
        (None, Kind::Data) if VERSIONED.contains(&known) => StructurePrefix::VERSION,
        (None, _) => StructurePrefix::None,
    };
    let version = version.unwrap_or(definition.newest());
    let plan = catalogue.plan(known, version).ok_or_else(|| {
        FlagError(format!("{known} has versions {}, not {version}", definition.ever))
    })?;
    Ok((plan, lead))
}

/// The value of the int16 prefix for `plan`, if it has one.
pub(crate) fn prefix_value(plan: &Plan, lead: StructurePrefix) -> Option<i16> {
    match (lead, plan.kind) {
        (StructurePrefix::None, _) => None,
        (_, Kind::CoordinatorKey) => plan.api_key,
        _ => Some(plan.version),
    }
}
