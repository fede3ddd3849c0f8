//! The note beside a value on how its length is encoded.

use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Prefix, Role, Value};

pub(super) const COMPACT_SIZE_NOTE: &str = " (compact, len+1)";

/// The note on the length prefix in the displayed value of node `id`; empty if there is none.
pub(crate) fn length_note_of(tree: &Tree, id: NodeId) -> String {
    match tree.node(id).map(|node| node.role).zip(tree.value(id)) {
        Some((Role::Size { .. }, Value::Uvarint(_))) => COMPACT_SIZE_NOTE.to_owned(),
        Some((_, Value::Null(prefix))) => length_note(prefix, None),
        Some((_, Value::String(bytes, prefix) | Value::Bytes(bytes, prefix))) => {
            length_note(prefix, Some(bytes.len()))
        }
        _ => String::new(),
    }
}

/// Describes the length prefix, e.g. ` (compact, len+1=7)`.
pub(super) fn length_note(prefix: Prefix, len: Option<usize>) -> String {
    let stored = len.map_or(-1, |len| len as i64);
    match prefix {
        Prefix::None => String::new(),
        Prefix::Int16 => format!(" (int16 len={stored})"),
        Prefix::Int32 => format!(" (int32 len={stored})"),
        Prefix::Varint => format!(" (varint len={stored})"),
        Prefix::Compact => format!(" (compact, len+1={})", stored + 1),
    }
}
