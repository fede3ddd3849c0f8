//! The things that pasted bytes can be read as, with their names and the flags that select them.

use super::{
    evidence::Score,
    standalone::{COMPRESSED_BLOCK, REGISTRY_VALUE},
};
use crate::protocol::decode::{CONTROL_KEY, DecodeAs, Framing, StructurePrefix, version_list};
use crate::protocol::records::Codec;
use crate::protocol::schema::{ApiKey, Kind, Plan};

/// One interpretation of a run of bytes.
#[derive(Clone, Copy, Debug)]
pub(super) enum Reading {
    Request(Framing<'static>),
    Response {
        api: ApiKey,
        version: i16,
        framing: Framing<'static>,
        /// Whether an earlier request has the same correlation id.
        is_paired: bool,
    },
    /// A message body, or an embedded or stored structure.
    Structure(&'static Plan, StructurePrefix),
    /// The named content of a bytes field or record value.
    Content(&'static str),
    Records,
    SaslToken(Framing<'static>),
    Compressed(Codec),
    RegistryValue {
        schema_id: u32,
    },
    /// A size prefix of 0.
    EmptyFrame,
    /// The named file type or protocol.
    Foreign(&'static str),
}

impl Reading {
    /// The version, if the same type can be read in several.
    pub(super) fn version(self) -> Option<i16> {
        match self {
            Reading::Response { version, .. } => Some(version),
            Reading::Structure(plan, _) => Some(plan.version),
            _ => None,
        }
    }

    /// The type and framing, if it is a request or response.
    pub(super) fn message(self) -> Option<(DecodeAs, Framing<'static>)> {
        match self {
            Reading::Request(framing) => Some((DecodeAs::Requests, framing)),
            Reading::Response { api, version, framing, .. } => {
                Some((DecodeAs::Responses { api, version }, framing))
            }
            _ => None,
        }
    }

    /// Whether the readings differ at most in version and framing.
    pub(super) fn is_same_type(self, other: Reading) -> bool {
        match (self, other) {
            (Reading::Response { api, .. }, Reading::Response { api: other, .. }) => api == other,
            (Reading::Structure(plan, _), Reading::Structure(other, _)) => plan.name == other.name,
            (Reading::Structure(plan, _), Reading::Content(name))
            | (Reading::Content(name), Reading::Structure(plan, _)) => plan.name == name,
            (Reading::SaslToken(_), Reading::SaslToken(_)) => true,
            _ => false,
        }
    }

    /// A noun phrase. `versions` are all that match, in ascending order.
    pub(super) fn describe(self, versions: &[i16]) -> String {
        let versions = version_list(versions);
        match self {
            Reading::Request(_) => "a request".to_owned(),
            Reading::Response { api, .. } => format!("a response to {api} version {versions}"),
            Reading::Structure(plan, _) => match plan.kind {
                Kind::Request | Kind::Response => {
                    format!("the body of {} version {versions}", plan.name)
                }
                _ => format!("{} version {versions}", display_name(plan)),
            },
            Reading::Content(name) | Reading::Foreign(name) => name.to_owned(),
            Reading::Records => "record batches or a message set".to_owned(),
            Reading::SaslToken(_) => "a SASL token".to_owned(),
            Reading::Compressed(codec) => format!("a {codec} block"),
            Reading::RegistryValue { schema_id } => {
                format!("a Schema Registry value with schema id {schema_id}")
            }
            Reading::EmptyFrame => "a frame size of 0 with no message after it".to_owned(),
        }
    }

    /// The `decode` flags that select this reading, if there are any.
    pub(super) fn flags(self) -> Option<String> {
        Some(match self {
            Reading::Request(_) => "--request".to_owned(),
            Reading::Response { api, version, .. } => {
                format!("--response --api {api} --version {version}")
            }
            Reading::Structure(plan, StructurePrefix::None) => {
                format!("--as {}:{}", display_name(plan), plan.version)
            }
            Reading::Structure(plan, _) => format!("--as {}", display_name(plan)),
            Reading::Content(name) => format!("--as {name}"),
            Reading::Records => "--as RecordBatch".to_owned(),
            Reading::SaslToken(Framing::Bare) => "--as SaslToken".to_owned(),
            Reading::Compressed(_) => format!("--as {COMPRESSED_BLOCK}"),
            Reading::RegistryValue { .. } => format!("--as {REGISTRY_VALUE}"),
            Reading::SaslToken(_) | Reading::EmptyFrame | Reading::Foreign(_) => return None,
        })
    }
}

/// A reading with its score.
#[derive(Clone, Debug)]
pub(super) struct Scored {
    pub reading: Reading,
    pub score: Score,
}

fn display_name(plan: &Plan) -> &'static str {
    match plan.name == CONTROL_KEY.1 {
        true => CONTROL_KEY.0,
        false => plan.name,
    }
}
