//! Resolves the `NAME[:VERSION]` value of `--as` to a structure and its int16 prefix.

use anyhow::anyhow;

use crate::{
    decode::{CONTROL_KEY, StructurePrefix, VERSIONED},
    schema::{ApiKey, Catalogue, Kind, Plan, nearest},
};

/// Kafka's names for the content of `records` fields, which has no definition.
const RECORD_NAMES: [&str; 3] = ["RecordBatch", "MessageSet", "Records"];

/// Splits `NAME[:VERSION]`.
pub(in crate::cli) fn split(spec: &str) -> anyhow::Result<(&str, Option<i16>)> {
    let Some((name, version)) = spec.split_once(':') else {
        return Ok((spec, None));
    };
    let version = version.parse::<i16>().map_err(|_| {
        anyhow!("--as {spec}: invalid version \"{version}\"; expected NAME:VERSION")
    })?;
    Ok((name, Some(version)))
}

/// Whether `name` refers to record batches or message set entries.
pub(in crate::cli) fn is_records(name: &str) -> bool {
    RECORD_NAMES
        .iter()
        .any(|known| known.eq_ignore_ascii_case(name))
}

/// Returns the plan for `name` and the kind of prefix it is stored with. An explicit version means
/// there is no prefix; without one, the newest version is used. `others` are additional names to
/// offer as spelling suggestions.
pub(in crate::cli) fn plan(
    name: &str,
    version: Option<i16>,
    others: &[&'static str],
) -> anyhow::Result<(&'static Plan, StructurePrefix)> {
    let catalogue = Catalogue::current();
    let name = match name.eq_ignore_ascii_case(CONTROL_KEY.0) {
        true => CONTROL_KEY.1,
        false => name,
    };
    let known = catalogue
        .names()
        .find(|known| known.eq_ignore_ascii_case(name))
        .ok_or_else(|| {
            let others = RECORD_NAMES.into_iter().chain(others.iter().copied());
            let near = match ApiKey::parse(name).and_then(ApiKey::name) {
                Some(api) => Some(format!("{api}Request or {api}Response")),
                None => nearest(name, catalogue.names().chain(others)).map(str::to_owned),
            };
            match near {
                Some(near) => {
                    anyhow!("--as {name}: unknown definition; did you mean {near}?")
                }
                None => anyhow!("--as {name}: unknown definition"),
            }
        })?;
    let definition = catalogue
        .definition(known)
        .ok_or_else(|| anyhow!("{known} is unknown"))??;
    let lead = match (version, definition.kind) {
        (Some(_), _) => StructurePrefix::None,
        (None, Kind::CoordinatorKey) => StructurePrefix::TYPE,
        (None, Kind::CoordinatorValue) => StructurePrefix::VERSION,
        (None, Kind::Data) if VERSIONED.contains(&known) => StructurePrefix::VERSION,
        (None, _) => StructurePrefix::None,
    };
    let version = version.unwrap_or(definition.newest());
    let plan = catalogue
        .plan(known, version)
        .ok_or_else(|| anyhow!("{known} has versions {}, not {version}", definition.ever))?;
    Ok((plan, lead))
}

/// The value of the int16 prefix for `plan`, if it has one.
pub(in crate::cli) fn prefix_value(plan: &Plan, lead: StructurePrefix) -> Option<i16> {
    match (lead, plan.kind) {
        (StructurePrefix::None, _) => None,
        (_, Kind::CoordinatorKey) => plan.api_key,
        _ => Some(plan.version),
    }
}
