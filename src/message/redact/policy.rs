//! Decides which fields of a message are safe to publish.

use super::partial::kept_lengths;
use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Node, Role, Shape, Value};
use crate::protocol::payload::{METRICS, Token, group_type_of};
use crate::protocol::schema::{
    error_codes::*,
    secrets::{
        Sensitivity, config_values::has_credential, is_public_config, is_public_text, secret_fields,
    },
};

/// What happens to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    /// A leaf is copied; the children of a compound have actions of their own.
    Keep,
    /// The node becomes a leaf of filler after its first `prefix` bytes, which are its length.
    Overwrite { prefix: usize, data: Data },
    /// The node becomes undecoded filler.
    Discard,
    /// An ancestor is overwritten or discarded.
    Skip,
}

/// The kinds of data that are overwritten.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Data {
    RecordKey,
    RecordValue,
    HeaderValue,
    Secret,
    /// Compressed bytes; their decompressed content is redacted separately.
    Compressed,
    /// A field whose content the application chooses.
    Opaque,
    Undecoded,
}

/// The parts of a SASL token that name the user or the mechanism.
const PUBLIC_SASL_PARTS: [&str; 7] =
    ["authzid", "authcid", "user", "channel_binding_flag", "iterations", "scheme", "mechanism"];

/// Errors whose messages can quote a config value or the CRC of a batch.
const QUOTING_ERRORS: [i16; 3] = [CORRUPT_MESSAGE, INVALID_CONFIG, POLICY_VIOLATION];

/// The action for each node, by index.
pub(super) fn actions(tree: &Tree, untrusted: &[bool]) -> Vec<Action> {
    let kept_lengths = kept_lengths(tree);
    let prefix_len = |id| {
        kept_lengths
            .get(&id)
            .copied()
            .unwrap_or_else(|| tree.span(id).len - tree.value_span(id).len)
    };
    let mut actions: Vec<Action> = Vec::with_capacity(tree.len());
    for (id, &is_untrusted) in tree.nodes().zip(untrusted) {
        let parent = tree.parent(id).and_then(|parent| actions.get(parent.idx()));
        let action = match tree.node(id) {
            _ if parent.is_some_and(|&parent| parent != Action::Keep) => Action::Skip,
            Some(node) if !is_untrusted => match private_data(tree, id, node) {
                Some(data) => Action::Overwrite { prefix: prefix_len(id), data },
                None => Action::Keep,
            },
            _ => Action::Discard,
        };
        actions.push(action);
    }
    actions
}

/// The kind of private data in a node; `None` if it is safe.
fn private_data(tree: &Tree, id: NodeId, node: &Node) -> Option<Data> {
    let parent = tree.parent(id).and_then(|parent| tree.node(parent));
    let value = match (tree.raw_value(id), node.shape) {
        (None, _) if node.role == Role::Payload && !is_control_record(tree, id) => {
            return Some(record_data(node, parent));
        }
        (None, Shape::Content { ty: METRICS, .. }) => return Some(Data::Opaque),
        (None, Shape::Content { ty, .. }) if group_type_of(ty).is_some() => {
            return is_malformed(tree, id).then_some(Data::Opaque);
        }
        (Some(value @ (Value::String([_, ..], _) | Value::Bytes([_, ..], _))), _) => value,
        _ => return None,
    };
    let in_token = matches!(parent?.shape, Shape::Content { ty, .. } if Token::is_name(ty));
    match (node.role, value) {
        (Role::NotCaptured, _) => None,
        (Role::Payload, _) => Some(record_data(node, parent)),
        (Role::Undecoded, _) => Some(Data::Undecoded),
        _ if parent?.role == Role::Compressed => Some(Data::Compressed),
        _ if tree.is_hidden(id) => Some(Data::Secret),
        (role, _) if in_token => {
            let is_public = role == Role::Encoding || PUBLIC_SASL_PARTS.contains(&node.name);
            (!is_public).then_some(Data::Secret)
        }
        (_, Value::String(text, _)) if is_public_text(text) && is_public_string(tree, id, node) => {
            None
        }
        _ => Some(Data::Opaque),
    }
}

/// Whether the content `id` does not parse. Its user data can then appear in any field.
fn is_malformed(tree: &Tree, id: NodeId) -> bool {
    let mut malformed = tree.problems().iter().filter(|found| found.problem.is_malformed_content());
    malformed.any(|found| found.node == id || tree.ancestors(found.node).any(|owner| owner == id))
}

fn record_data(node: &Node, parent: Option<&Node>) -> Data {
    match (parent.map(|parent| parent.name), node.name) {
        (Some("Header"), _) => Data::HeaderValue,
        (_, "key") => Data::RecordKey,
        _ => Data::RecordValue,
    }
}

/// Whether a key or value belongs to a transaction marker or another control record.
fn is_control_record(tree: &Tree, id: NodeId) -> bool {
    let key = tree.parent(id).and_then(|record| tree.field(record, "key"));
    // Version 0 and a small type. Any other key means that the control flag is wrong.
    key.is_some_and(|key| {
        let mut fields = tree.descendants(key).filter_map(|field| tree.node(field));
        matches!(tree.raw_content(key), [0, 0, 0, _])
            && fields.any(|node| node.role == Role::ControlType)
    })
}

fn is_public_string(tree: &Tree, id: NodeId, node: &Node) -> bool {
    if tree.added_field(id).is_some() {
        return false;
    }
    match node.name {
        "Value" | "value" => {
            tree.config_name(id).is_some_and(is_public_config)
                && !tree.raw_data(id).is_some_and(has_credential)
        }
        // Applications store what they like with a committed offset.
        "CommittedMetadata" | "Metadata" | "metadata" => false,
        "ErrorMessage" | "BatchIndexErrorMessage" => !may_quote_private_data(tree, id),
        _ => true,
    }
}

/// Whether an error message has one of [`QUOTING_ERRORS`], or answers a request with secrets.
fn may_quote_private_data(tree: &Tree, message: NodeId) -> bool {
    let code = tree.ancestors(message).find_map(|id| tree.field(id, "ErrorCode"));
    let code = code.and_then(|code| tree.raw_value(code));
    let mut requests = tree.ancestors(message).filter_map(|id| {
        let api = tree.node(id)?.name.strip_suffix("Response")?;
        secret_fields(&format!("{api}Request"))
    });
    matches!(code, Some(Value::Int16(code)) if QUOTING_ERRORS.contains(&code))
        // An envelope is judged by the message in it.
        || requests.any(|(_, sensitivity)| sensitivity != Sensitivity::IfUndecoded)
}
