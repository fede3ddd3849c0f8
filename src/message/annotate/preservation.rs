//! Checks that a fix keeps every value that was sent, whichever diagnosis proposed it.

use crate::message::tree::{NodeId, Tree};
use crate::protocol::decode::{Edit, EditEffect, EditMap, numbers_in, uuid_as_text};
use crate::protocol::event::{Role, Section, Value};
use crate::protocol::wire::BufferId;

/// How far a plausibly miscounted length exceeds the bytes that it could count: it may include
/// itself and a header.
const MAX_EXCESS: i64 = 12;

/// How far a length is from the right one if it adds or omits the 1 of the compact form, even twice.
const MAX_SLIP: u64 = 2;

/// Whether `edits` of the `sent` bytes, which give the message `result`, remove or overwrite only
/// what is no value, is reported, or reappears.
pub(super) fn keeps_values(edits: &[Edit], sent: &[u8], result: &Tree) -> bool {
    let map = EditMap::new(edits);
    let result = &*result.opening_edited(&map);
    let is_leaf = |&id: &NodeId| result.value(id).is_some() && result.span(id).len > 0;
    let leaves = Vec::from_iter(result.nodes_in(BufferId::FRAME).filter(is_leaf));
    map.placed().iter().all(|placed| {
        let edit = placed.edit;
        let (old, new) = (sent.get(edit.range.clone()).unwrap_or_default(), &*edit.replacement);
        let (earlier, later) = leaves
            .split_at(leaves.partition_point(|&id| result.span(id).end() <= placed.range.start));
        let previous = earlier.last().and_then(|&id| result.raw_value(id));
        let repeats_id = || {
            let in_header =
                |&id: &NodeId| result.node(id).is_some_and(|it| it.section == Section::Header);
            earlier.last().is_some_and(in_header)
                && matches!(previous, Some(Value::Int32(id)) if id.to_be_bytes() == old)
        };
        match edit.effect {
            EditEffect::Consequence | EditEffect::Restores | EditEffect::RemovesField(..) => true,
            _ if old == new || old.is_empty() || is_text_conversion(old, new) => true,
            _ if new.is_empty() && repeats_id() => true,
            _ if new.is_empty() => is_padding(old, sent.get(edit.range.end..).unwrap_or_default()),
            _ => later.first().is_some_and(|&id| may_overwrite(old, new, result, id, previous)),
        }
    })
}

/// Whether `old` is what writing `new` as text gives: CRLF, UTF-8 or a UUID with dashes.
fn is_text_conversion(old: &[u8], new: &[u8]) -> bool {
    match (old, new) {
        (b"\r\n", b"\n") => true,
        (_, &[byte]) => old == char::from(byte).to_string().as_bytes(),
        _ => uuid_as_text(old).is_some_and(|(id, _)| id.as_bytes() == new),
    }
}

/// Whether `bytes`, which precede `following`, are zeros, a final newline or an outer frame.
fn is_padding(bytes: &[u8], following: &[u8]) -> bool {
    let is_zeros = |bytes: &[u8]| bytes.iter().all(|&byte| byte == 0);
    let is_outer_frame = |(size, header): (&[u8; 4], &[u8])| {
        let excess = i64::from(i32::from_be_bytes(*size)) - following.len() as i64;
        // The outer header may end with a tagged-field count that the inner one lacks.
        let id = if let [id @ .., 0] = header { id } else { header };
        let is_repeated = following.get(4..).is_some_and(|inner| inner.starts_with(id));
        (0..=MAX_EXCESS).contains(&excess) && is_repeated
    };
    match following {
        [] => is_zeros(bytes) || matches!(bytes, b"\n" | b"\r\n"),
        _ => is_zeros(bytes) || bytes.split_first_chunk().is_some_and(is_outer_frame),
    }
}

/// Whether `new`, which starts the leaf `id` of `result`, may replace `old`. `previous` is the value
/// before that leaf.
fn may_overwrite(
    old: &[u8],
    new: &[u8],
    result: &Tree,
    id: NodeId,
    previous: Option<Value<'_>>,
) -> bool {
    let Some((node, value)) = result.node(id).zip(result.raw_value(id)) else {
        return false;
    };
    let length = match (node.role, node.section, value) {
        // The whole message confirms its size, API key and version, and a batch's header its layout.
        (Role::FrameSize, ..) | (_, Section::Header, Value::Int16(_)) => return true,
        (_, Section::RecordBatch | Section::Record, _) if node.role != Role::Records => {
            return true;
        }
        (Role::Length { count: length } | Role::Size { bytes: length }, ..) => length as usize,
        (.., Value::String(content, _) | Value::Bytes(content, _)) => content.len(),
        (Role::TaggedCount, ..) | (.., Value::Null(_)) => 0,
        (Role::Encoding, _, Value::Uvarint(size)) => size as usize,
        (Role::Encoding, ..) => 1,
        _ => return numbers_in(old).any(|number| numbers_in(new).next() == Some(number)),
    };
    // Text beside text is not a length, unless it is nearly the right one: 49 is also the digit 1.
    let is_near = |number: i64| number.abs_diff(length as i64) <= MAX_SLIP;
    let is_text = |value| {
        matches!(value, Some(Value::String([_, ..], _) | Value::Bytes([b'!'..=b'~', ..], _)))
    };
    let adjoins_text =
        is_text(Some(value)) || is_text(previous) || matches!(node.role, Role::Size { .. });
    if adjoins_text
        && old.iter().all(u8::is_ascii_graphic)
        && !numbers_in(old).next().is_some_and(is_near)
    {
        return false;
    }
    // Nothing confirms that a field is empty, so its length may be the end of the number before it.
    let follows_number = matches!(previous, Some(Value::Int32(_) | Value::Int64(_)));
    let highest = match length {
        0 if follows_number && old.len() == new.len() => 0,
        0 => MAX_SLIP as i64,
        _ => result.span(NodeId::ROOT).len as i64 + MAX_EXCESS,
    };
    let n_changed = old.iter().zip(new).filter(|(old, new)| old != new).count();
    let is_one_byte_off = length > 0 && old.len() == new.len() && n_changed == 1;
    is_one_byte_off
        || numbers_in(old)
            .any(|number| (-1..=highest).contains(&number) || number == i64::from(u32::MAX))
}
