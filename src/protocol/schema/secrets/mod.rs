//! The fields that hold credentials. Kafka's message definitions do not mark them; this table
//! follows what Kafka redacts in its own request and metadata logs.

pub(crate) mod config_values;
pub(crate) mod configs;
pub(crate) mod connect;
pub(crate) mod connect_status;
pub(crate) mod fixed_errors;
pub(crate) mod free_text;
pub(crate) mod jaas;
pub(crate) mod metadata;
pub(crate) mod rejections;
pub(crate) mod tokens;
pub(crate) mod urls;

use std::{collections::HashSet, sync::LazyLock};

use regex::bytes::Regex;

pub(crate) use super::field_names::{is_error_message, may_hold_url};
use super::{ApiKey, Catalogue, Direction, Plan, field_names::CREDENTIAL_WORDS};

/// The placeholder for a secret.
pub(crate) const HIDDEN: &str = "***";

/// When a field is secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Sensitivity {
    Always,
    /// A config value that is secret unless [`is_public_config`] holds for its name.
    UnlessPublicConfig,
    /// A config value in a message that rarely has a secret. A request has no flag, so there it is like
    /// [`UnlessPublicConfig`]. In a response it is secret if it is flagged `IsSensitive` or named like a
    /// credential.
    IfSensitiveConfig,
    /// A forwarded message, which is secret when it cannot be decoded and masked field by field.
    IfUndecoded,
}

use Sensitivity::{Always, IfSensitiveConfig, IfUndecoded, UnlessPublicConfig};

/// Message, fields (at any depth) and condition.
#[rustfmt::skip]
const SECRET_FIELDS: &[(&str, &[&str], Sensitivity)] = &[
    ("SaslAuthenticateRequest", &["AuthBytes"], Always),
    ("SaslAuthenticateResponse", &["AuthBytes"], Always),
    ("AlterUserScramCredentialsRequest", &["Salt", "SaltedPassword"], Always),
    ("UserScramCredentialRecord", &["Salt", "StoredKey", "ServerKey"], Always),
    ("CreateDelegationTokenResponse", &["TokenId", "Hmac"], Always),
    ("DescribeDelegationTokenResponse", &["TokenId", "Hmac"], Always),
    ("DelegationTokenRecord", &["TokenId"], Always),
    ("RemoveDelegationTokenRecord", &["TokenId"], Always),
    ("RenewDelegationTokenRequest", &["Hmac"], Always),
    ("ExpireDelegationTokenRequest", &["Hmac"], Always),
    ("AlterConfigsRequest", &["Value"], UnlessPublicConfig),
    ("IncrementalAlterConfigsRequest", &["Value"], UnlessPublicConfig),
    ("ConfigRecord", &["Value"], UnlessPublicConfig),
    ("CreateTopicsRequest", &["Value"], IfSensitiveConfig),
    ("CreateTopicsResponse", &["Value"], IfSensitiveConfig),
    ("DescribeConfigsResponse", &["Value"], IfSensitiveConfig),
    ("EnvelopeRequest", &["RequestData"], IfUndecoded),
    ("EnvelopeResponse", &["ResponseData"], IfUndecoded),
    ("FetchSnapshotResponse", &["UnalignedRecords"], IfUndecoded),
];

/// The built-in secret fields of a message, and when they are secret. A message also counts if a loaded
/// definition gives it a field that [is named like a credential](super::is_credential_field).
pub(crate) fn secret_fields(message: &str) -> Option<(&'static [&'static str], Sensitivity)> {
    match SECRET_FIELDS.iter().find(|row| row.0 == message) {
        Some(&(_, fields, sensitivity)) => Some((fields, sensitivity)),
        None => {
            Catalogue::current().with_added_credentials().contains(message).then_some((&[], Always))
        }
    }
}

/// Whether messages of an API carry credentials in normal use, in any version.
pub(crate) fn carries_secrets(api: ApiKey, direction: Direction) -> bool {
    let definition = Catalogue::current().api(api, direction);
    let fields = definition.and_then(|definition| secret_fields(&definition.name));
    fields.is_some_and(|(_, sensitivity)| sensitivity != IfSensitiveConfig)
}

/// Whether the error messages in a response of this API can quote a secret of its request.
pub(crate) fn may_quote_secrets(api: ApiKey) -> bool {
    let definition = Catalogue::current().api(api, Direction::Request);
    definition.is_some_and(|definition| secret_fields(&definition.name).is_some())
}

/// The offset after the correlation id, if a frame with or without its size starts like a request
/// that carries credentials. If the header is displaced or little-endian, the offset of its body.
pub(crate) fn secret_request_start(frame: &[u8]) -> Option<usize> {
    // Up to two size prefixes, and the high half of an API key that was written as an int32.
    [4, 0, 2, 6, 8].into_iter().find_map(|at| {
        let (header, rest) = frame.get(at..)?.split_first_chunk::<8>()?;
        let &([0, key, 0, version, ..] | [key, 0, 0, version, ..] | [key, 0, version, 0, ..]) =
            header
        else {
            return None;
        };
        let (api, direction) = (ApiKey(key.into()), Direction::Request);
        let plan = carries_secrets(api, direction)
            .then(|| Catalogue::current().api_plan(api, direction, version.into()))??;
        if matches!((at, header), (0 | 4, [0, ..])) {
            return Some(at + header.len());
        }
        // So many positions match by chance that the body must fit too.
        Some(frame.len() - valid_body(plan, rest)?.len())
    })
}

/// Whether another API key would make a frame a valid request with secret fields.
pub(crate) fn fits_secret_request(frame: &[u8]) -> bool {
    let Some((&[.., high, low, _, _, _, _], rest)) = frame.split_first_chunk::<12>() else {
        return false;
    };
    let requests = SECRET_FIELDS.iter().map(|row| row.0).filter(|name| name.ends_with("Request"));
    let version = i16::from_be_bytes([high, low]);
    let mut plans = requests.filter_map(|name| Catalogue::current().plan(name, version));
    plans.any(|plan| valid_body(plan, rest).is_some())
}

/// The body of a request, if it fits `plan`. `rest` starts with the client id.
fn valid_body<'a>(plan: &Plan, rest: &'a [u8]) -> Option<&'a [u8]> {
    let client_id_len = usize::try_from(i16::from_be_bytes(*rest.first_chunk()?)).unwrap_or(0);
    let body = rest.get(size_of::<i16>() + client_id_len + usize::from(plan.body.flexible)..)?;
    plan.fits(body).then_some(body)
}

/// Whether any Kafka release defines a broker, topic, group or client-metrics config of this name, and
/// none gives it the type `PASSWORD`. Like Kafka, we treat an unknown name as sensitive: it may belong to
/// a plugin.
pub(crate) fn is_public_config(name: &[u8]) -> bool {
    static NAMES: LazyLock<HashSet<&[u8]>> = LazyLock::new(|| {
        let names = include_str!("public_configs.txt").lines();
        names.map(str::as_bytes).collect()
    });
    NAMES.contains(name)
}

/// Whether `name` has the form of a config's name, such as `segment.ms`.
pub(crate) fn is_config_name(name: &[u8]) -> bool {
    name.contains(&b'.') && name.iter().all(is_in_name)
}

fn is_in_name(byte: &u8) -> bool {
    byte.is_ascii_alphanumeric() || b"._-".contains(byte)
}

/// Whether `bytes` have no control characters, unlike most lengths and numbers.
pub(crate) fn is_text(bytes: &[u8]) -> bool {
    !bytes.iter().any(u8::is_ascii_control)
}

/// Compiles a constant pattern in which `.` matches any byte.
#[expect(clippy::expect_used, reason = "without the pattern, secrets would be shown")]
fn regex(pattern: &str) -> Regex {
    Regex::new(&format!("(?s-u){pattern}")).expect("a valid pattern")
}

/// Whether bytes are ordinary text without credentials in a URL. A string that has swallowed the
/// fields after it is not ordinary text.
pub(crate) fn is_public_text(bytes: &[u8]) -> bool {
    let is_plain = |c: char| !c.is_control() && c != char::REPLACEMENT_CHARACTER || c == '\n';
    str::from_utf8(bytes).is_ok_and(|text| text.chars().all(is_plain))
        && !urls::may_have_credentials(bytes)
}

/// Whether a config name suggests a credential.
pub(crate) fn is_credential_config(name: &[u8]) -> bool {
    let lowercase = String::from_utf8_lossy(name).to_lowercase();
    !is_public_config(name) && CREDENTIAL_WORDS.iter().any(|word| lowercase.contains(word))
}

/// Whether a record value is a metadata record with secret fields. This protects the metadata log
/// where the topic is unknown and the value is therefore not decoded.
pub(crate) fn is_secret_metadata_record(value: &[u8]) -> bool {
    // Frame version, record type, record version.
    let (name, version, body) = match value {
        [1, 4, version, body @ ..] => ("ConfigRecord", version, body),
        [1, 10, version, body @ ..] => ("DelegationTokenRecord", version, body),
        [1, 11, version, body @ ..] => ("UserScramCredentialRecord", version, body),
        [1, 26, version, body @ ..] => ("RemoveDelegationTokenRecord", version, body),
        _ => return false,
    };
    Catalogue::current().plan(name, (*version).into()).is_some_and(|plan| plan.fits(body))
}

#[cfg(test)]
mod tests;
