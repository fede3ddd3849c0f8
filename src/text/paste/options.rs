//! The caller's choices for decoding a paste.

use crate::protocol::decode::{DecodeAs, StructurePrefix};
use crate::protocol::schema::{ApiKey, Plan};

/// How to decode a paste. The default detects the content and hides secrets.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct PasteOptions {
    pub mode: DecodeMode,
    /// Show SASL passwords, tokens and proofs in the trees.
    pub show_secrets: bool,
}

/// The type to decode the bytes as.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) enum DecodeMode {
    /// Detect requests, responses, SASL tokens, record batches and standalone structures.
    #[default]
    Auto,
    /// Requests, or responses of one API and version.
    Messages(DecodeAs),
    /// Like `Auto`, but bytes that nothing identifies are a response of this API, in any version.
    Api(ApiKey),
    /// Requests of one API and version, whatever their headers say, or the body of one.
    Request { api: ApiKey, version: i16 },
    /// A message body or data structure, without frame or header.
    Structure {
        plan: &'static Plan,
        /// The int16 type or version that precedes the structure in storage, if any.
        lead: StructurePrefix,
        /// Whether the caller chose the version of `plan`. If not, a version in the bytes wins.
        is_version_fixed: bool,
    },
    /// Concatenated record batches or message set entries.
    Records,
    /// The named content of a bytes field, such as `SaslToken`.
    Content(&'static str),
}

/// How the user names the type of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Controls {
    Flags,
    Keys,
}

/// What decoded items are needed for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    Display,
    /// Only to see how well they fit, so they need no diagnosis and no alternatives.
    Trial,
}
