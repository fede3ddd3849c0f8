//! Keeps what the tree of a message masks out of the index, and so out of every list and table, and
//! recognises a message that an export has masked.

use std::collections::HashSet;
use std::ops::Range;

use super::batch::MessageKind;
use crate::message::{annotate::decode_message, tree::Tree};
use crate::protocol::decode::{DecodeAs, Framing};
use crate::protocol::event::{Role, Value};
use crate::protocol::explain::base64;
use crate::protocol::schema::{ApiKey, Catalogue};
use crate::protocol::wire::{asterisks, gaps};

/// After the size prefix and the correlation id.
const RESPONSE_BODY_AT: usize = 8;

/// The masked values of a message, of the kinds that the index stores.
#[derive(Default)]
pub(super) struct MaskedValues {
    /// Strings, and topic ids in base64.
    pub(super) names: HashSet<String>,
    pub(super) error_codes: HashSet<i16>,
}

impl MaskedValues {
    pub(super) fn of(kind: &MessageKind, frame: &[u8], gaps: &[Range<usize>]) -> MaskedValues {
        let mut masked = MaskedValues::default();
        let Some(tree) = tree_of(kind, frame, gaps) else {
            return masked;
        };
        for id in tree.nodes().filter(|&id| tree.is_hidden(id)) {
            match (tree.node(id).map(|node| node.role), tree.raw_value(id)) {
                (_, Some(Value::String(text, _))) => {
                    masked.names.insert(String::from_utf8_lossy(text).into());
                }
                (_, Some(Value::Uuid(id))) => {
                    masked.names.insert(base64(id));
                }
                (Some(Role::ErrorCode), Some(Value::Int16(code))) => {
                    masked.error_codes.insert(code);
                }
                _ => {}
            }
        }
        masked
    }
}

/// Whether all that was captured of a message's body is asterisks. A body of numbers would decode.
pub(super) fn has_masked_body(kind: &MessageKind, frame: &[u8], gaps: &[Range<usize>]) -> bool {
    let body_at = match (kind, frame.get(RESPONSE_BODY_AT..)) {
        (MessageKind::Request(header), _) => header.body_at as usize,
        // A header without tagged fields, and not the error code 42.
        (_, Some([0, _, _, _, ..])) => RESPONSE_BODY_AT + 1,
        _ => RESPONSE_BODY_AT,
    };
    let parts = || gaps::captured(body_at..frame.len(), gaps).filter_map(|part| frame.get(part));
    // Before a gap, one may be a compact length.
    let n_needed = if gaps.is_empty() { 1 } else { 2 };
    let has_enough = parts().flatten().nth(n_needed - 1).is_some();
    has_enough && parts().flatten().all(|&byte| byte == b'*')
}

/// Whether a malformed message cannot be decoded at a run of asterisks.
#[cold]
pub(super) fn fails_at_asterisks(kind: &MessageKind, frame: &[u8], gaps: &[Range<usize>]) -> bool {
    asterisks::runs(frame).next().is_some()
        && tree_of(kind, frame, gaps).is_some_and(|tree| tree.fails_at_asterisks())
}

fn tree_of(kind: &MessageKind, frame: &[u8], gaps: &[Range<usize>]) -> Option<Tree> {
    let claim = match *kind {
        MessageKind::Request(_) => DecodeAs::Requests,
        MessageKind::Response { api_key, version } => {
            DecodeAs::Responses { api: ApiKey(api_key), version }
        }
        MessageKind::Orphan => return None,
    };
    let framing = if gaps.is_empty() { Framing::Sized } else { Framing::Cut { holes: gaps } };
    Some(decode_message(Catalogue::current(), claim, framing, frame).0)
}
