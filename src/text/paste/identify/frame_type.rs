//! The things that pasted bytes can be read as, with their names and the flags that select them.

use super::evidence::Score;
use crate::protocol::decode::{
    CONTROL_KEY, Coverage, DecodeAs, Framing, StructurePrefix, version_list,
};
use crate::protocol::records::Codec;
use crate::protocol::schema::{ApiKey, Kind, Plan};
use crate::text::paste::standalone::{COMPRESSED_BLOCK, REGISTRY_VALUE};

/// What a run of bytes may be.
#[derive(Clone, Copy, Debug)]
pub(crate) enum FrameType {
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

impl FrameType {
    /// A request, or the response to a known one.
    pub(crate) fn of((claim, framing): (DecodeAs, Framing<'static>)) -> FrameType {
        match claim {
            DecodeAs::Requests => FrameType::Request(framing),
            DecodeAs::Responses { api, version } => {
                FrameType::Response { api, version, framing, is_paired: true }
            }
        }
    }

    /// The version, if the same type can be read in several.
    pub(crate) fn version(self) -> Option<i16> {
        match self {
            FrameType::Response { version, .. } => Some(version),
            FrameType::Structure(plan, _) => Some(plan.version),
            _ => None,
        }
    }

    /// The type and framing, if it is a request or response.
    pub(crate) fn message(self) -> Option<(DecodeAs, Framing<'static>)> {
        match self {
            FrameType::Request(framing) => Some((DecodeAs::Requests, framing)),
            FrameType::Response { api, version, framing, .. } => {
                Some((DecodeAs::Responses { api, version }, framing))
            }
            _ => None,
        }
    }

    /// Whether the types differ at most in version and framing.
    pub(crate) fn is_same_type(self, other: FrameType) -> bool {
        match (self, other) {
            (FrameType::Response { api, .. }, FrameType::Response { api: other, .. }) => {
                api == other
            }
            (FrameType::Structure(plan, _), FrameType::Structure(other, _)) => {
                plan.name == other.name
            }
            (FrameType::Structure(plan, _), FrameType::Content(name))
            | (FrameType::Content(name), FrameType::Structure(plan, _)) => plan.name == name,
            (FrameType::SaslToken(_), FrameType::SaslToken(_)) => true,
            _ => false,
        }
    }

    /// A noun phrase. `versions` are all that match, in ascending order.
    pub(crate) fn describe(self, versions: &[i16]) -> String {
        let versions = version_list(versions);
        match self {
            FrameType::Request(_) => "a request".to_owned(),
            FrameType::Response { api, .. } => format!("a response to {api} version {versions}"),
            FrameType::Structure(plan, _) => match plan.kind {
                Kind::Request | Kind::Response => {
                    format!("the body of {} version {versions}", plan.name)
                }
                _ => format!("{} version {versions}", display_name(plan)),
            },
            FrameType::Content(name) | FrameType::Foreign(name) => name.to_owned(),
            FrameType::Records => "record batches or a message set".to_owned(),
            FrameType::SaslToken(_) => "a SASL token".to_owned(),
            FrameType::Compressed(codec) => format!("a {codec} block"),
            FrameType::RegistryValue { schema_id } => {
                format!("a Schema Registry value with schema id {schema_id}")
            }
            FrameType::EmptyFrame => "a frame size of 0 with no message after it".to_owned(),
        }
    }

    /// The `decode` flags that select this type, if there are any.
    pub(crate) fn flags(self) -> Option<String> {
        Some(match self {
            FrameType::Request(_) => "--request".to_owned(),
            FrameType::Response { api, version, .. } => {
                format!("--response --api {api} --version {version}")
            }
            FrameType::Structure(plan, StructurePrefix::None) => {
                format!("--as {}:{}", display_name(plan), plan.version)
            }
            FrameType::Structure(plan, _) => format!("--as {}", display_name(plan)),
            FrameType::Content(name) => format!("--as {name}"),
            FrameType::Records => "--as RecordBatch".to_owned(),
            FrameType::SaslToken(Framing::Bare) => "--as SaslToken".to_owned(),
            FrameType::Compressed(_) => format!("--as {COMPRESSED_BLOCK}"),
            FrameType::RegistryValue { .. } => format!("--as {REGISTRY_VALUE}"),
            FrameType::SaslToken(_) | FrameType::EmptyFrame | FrameType::Foreign(_) => return None,
        })
    }
}

/// A type with its score.
#[derive(Clone, Debug)]
pub(crate) struct Scored {
    pub ty: FrameType,
    pub score: Score,
}

impl Scored {
    /// Whether both are one type, and not two versions that each fit exactly with their own values.
    pub(crate) fn is_same_reading(&self, other: &Scored) -> bool {
        let is_exact_version =
            |it: &Scored| it.ty.version().is_some() && it.score.fit() == Coverage::Exact;
        let differ = is_exact_version(self)
            && is_exact_version(other)
            && self.score.values != other.score.values;
        self.ty.is_same_type(other.ty) && !differ
    }
}

fn display_name(plan: &Plan) -> &'static str {
    if plan.name == CONTROL_KEY.1 { CONTROL_KEY.0 } else { plan.name }
}
