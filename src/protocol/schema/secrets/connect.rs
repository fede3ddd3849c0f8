//! Finds the credentials in Kafka Connect's records: connector and task configs, the workers' session
//! key (KIP-507) and [traces](super::connect_status). The topics can have any name, so their records are
//! recognised by the keys and values that Connect writes.

use std::{fmt, ops::Range};

use memchr::memmem;
use serde::de::{Deserializer, IgnoredAny, MapAccess, Visitor};
use serde_json::value::RawValue;

use super::{
    config_values::has_credential,
    connect_status::{self, is_status_key},
    is_credential_config, is_public_config,
};

/// The first member of a JSON object: its name in quotes, and how its value starts.
type Opening = (&'static [u8], &'static [u8]);

/// The start of a record's key, and the first member of its value.
const RECORD_TYPES: [(&[u8], Opening); 3] = [
    (b"connector-", (br#""properties""#, b"{")),
    (b"task-", (br#""properties""#, b"{")),
    (SESSION_KEY, (br#""key""#, b"")),
];

const SESSION_KEY: &[u8] = b"session-key";

/// The longest name that is taken for a config in a fragment of JSON.
const MAX_NAME_LEN: usize = 128;

/// The configs that Connect defines for every connector. None has the type `PASSWORD`.
const PUBLIC_CONFIGS: &[&str] = &[
    "config.action.reload",
    "connector.class",
    "errors.deadletterqueue.context.headers.enable",
    "errors.deadletterqueue.topic.name",
    "errors.deadletterqueue.topic.replication.factor",
    "errors.log.enable",
    "errors.log.include.messages",
    "errors.retry.delay.max.ms",
    "errors.retry.timeout",
    "errors.tolerance",
    "exactly.once.support",
    "header.converter",
    "key.converter",
    "name",
    "offsets.storage.topic",
    "predicates",
    "task.class",
    "tasks.max",
    "tasks.max.enforce",
    "topic.creation.groups",
    "topics",
    "topics.regex",
    "transaction.boundary",
    "transaction.boundary.interval.ms",
    "transforms",
    "value.converter",
];

/// The secret ranges of a record's value. As in AlterConfigs, a config is secret unless Kafka defines
/// it, since a plugin's `connection.url` may hold a password. Masked JSON stays valid.
#[inline]
pub(crate) fn secret_ranges(key: &[u8], value: &[u8]) -> Vec<Range<usize>> {
    if !may_have_secrets(key) {
        return Vec::new();
    }
    if let Some(secrets) = secret_members(key, value) {
        return secrets.iter().filter_map(|(_, json)| string_range(value, json)).collect();
    }
    if is_other_json(value) {
        return Vec::new();
    }
    let Some((_, opening)) = RECORD_TYPES.iter().find(|(prefix, _)| key.starts_with(prefix)) else {
        return connect_status::in_malformed_value(value);
    };
    // The secrets of a malformed config cannot be located.
    find_opening(value, *opening).is_some().then_some(0..value.len()).into_iter().collect()
}

/// Where an object with this first member starts. Connect writes compact JSON, but a script that
/// restores a config may not.
fn find_opening(bytes: &[u8], (name, value_start): Opening) -> Option<usize> {
    memmem::find_iter(bytes, name).find_map(|at| {
        let before = bytes.get(..at)?.trim_ascii_end().strip_suffix(b"{")?;
        let value = bytes.get(at + name.len()..)?.trim_ascii_start().strip_prefix(b":")?;
        value.trim_ascii_start().starts_with(value_start).then_some(before.len())
    })
}

/// Whether a record with this key can have secrets.
#[inline]
pub(crate) fn may_have_secrets(key: &[u8]) -> bool {
    RECORD_TYPES.iter().any(|(prefix, _)| key.starts_with(prefix)) || is_status_key(key)
}

/// Whether a value that is not a JSON object is valid JSON nonetheless, perhaps after the header of a
/// Schema Registry. Connect writes neither form.
fn is_other_json(value: &[u8]) -> bool {
    match value {
        [0, _, _, _, _, json @ ..] | json @ [b'[', ..] => {
            serde_json::from_slice::<IgnoredAny>(json).is_ok()
        }
        _ => false,
    }
}

/// Whether bytes that are not split into records, such as a cut-off batch, seem to hold a record
/// with secrets.
pub(crate) fn may_contain_secrets(bytes: &[u8]) -> bool {
    first_secret_value(bytes).is_some()
}

/// The offset of the first value with secrets in bytes that are not split into records.
pub(crate) fn first_secret_value(bytes: &[u8]) -> Option<usize> {
    let start = |&(prefix, opening): &(&[u8], Opening)| {
        find_opening(bytes, opening).filter(|_| memmem::find(bytes, prefix).is_some())
    };
    RECORD_TYPES.iter().filter_map(start).min()
}

/// Whether bytes seem to be a part of a config whose start is missing: they have a string member that
/// every config has, one that is named like a credential, or the one that follows a session key.
pub(crate) fn is_config_fragment(bytes: &[u8]) -> bool {
    let is_sign = |name: &[u8]| {
        matches!(name, b"connector.class" | b"task.class") || is_credential_config(name)
    };
    let algorithms = [&br#"","algorithm":"Hmac"#[..], br#"", "algorithm": "Hmac"#];
    member_names(bytes).any(is_sign)
        || algorithms.iter().any(|it| memmem::find(bytes, it).is_some())
}

/// The names of the string members in a fragment of JSON.
fn member_names(bytes: &[u8]) -> impl Iterator<Item = &[u8]> {
    let has_string =
        |end: &usize| matches!(bytes.get(end + 2..), Some([b'"', ..] | [b' ', b'"', ..]));
    memmem::find_iter(bytes, br#"":"#).filter(has_string).map(|end| {
        let before = bytes.get(end.saturating_sub(MAX_NAME_LEN)..end).unwrap_or_default();
        before.rsplit(|&byte| byte == b'"').next().unwrap_or_default()
    })
}

/// The members of a JSON object in order, including those whose name repeats.
type Members<'a> = Vec<(String, &'a RawValue)>;

/// The secret members of a value; `None` if it is malformed.
fn secret_members<'a>(key: &[u8], value: &'a [u8]) -> Option<Members<'a>> {
    let mut outer = members(value)?;
    // The internal converter of older workers may be set to write schemas.
    if let [(first, _), (second, payload)] = outer.as_slice()
        && first == "schema"
        && second == "payload"
    {
        outer = members(payload.get().as_bytes())?;
    }
    if key == SESSION_KEY {
        outer.retain(|(name, _)| name == "key");
        return Some(outer);
    }
    if is_status_key(key) {
        let has = |wanted| outer.iter().any(|(name, _)| name == wanted);
        let is_status =
            has("state") && has("worker_id") || !connect_status::stray_traces(value).is_empty();
        outer.retain(|(name, _)| is_status && name == "trace");
        return Some(outer);
    }
    match outer.as_slice() {
        [(name, properties)] if name == "properties" => {
            let mut configs = members(properties.get().as_bytes())?;
            configs.retain(|(name, json)| {
                !is_public(name) || has_credential(json.get().trim_matches('"').as_bytes())
            });
            Some(configs)
        }
        _ => Some(Vec::new()),
    }
}

fn is_public(name: &str) -> bool {
    let parts: Vec<&str> = name.split('.').collect();
    matches!(parts.as_slice(), ["transforms" | "predicates", _, "type"])
        || PUBLIC_CONFIGS.contains(&name)
        || is_public_config(name.as_bytes())
}

/// The range between the quotes of `json`, a part of `value`; `None` unless it is a non-empty string.
fn string_range(value: &[u8], json: &RawValue) -> Option<Range<usize>> {
    let content = json.get().strip_prefix('"')?.strip_suffix('"')?;
    let at = content.as_ptr().addr().checked_sub(value.as_ptr().addr())?;
    (!content.is_empty()).then_some(at..at + content.len())
}

fn members(json: &[u8]) -> Option<Members<'_>> {
    let mut parser = serde_json::Deserializer::from_slice(json);
    let members = parser.deserialize_map(MembersVisitor).ok()?;
    parser.end().ok()?;
    Some(members)
}

struct MembersVisitor;

impl<'de> Visitor<'de> for MembersVisitor {
    type Value = Members<'de>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Members<'de>, A::Error> {
        std::iter::from_fn(|| map.next_entry().transpose()).collect()
    }
}
