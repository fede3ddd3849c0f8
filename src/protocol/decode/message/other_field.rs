//! Decodes a field that was sent although the message's version does not have it there.

use std::ops::Range;

use crate::protocol::event::{Node, Role, Section, Shape, Sink, Stop, Value, Walker};
use crate::protocol::schema::{OtherField, OtherFieldKind};
use crate::protocol::wire::{BufferId, Cursor};

/// Decodes the bytes in `range` as `other`, which starts with its tag and size if it is tagged.
/// Returns false, and emits nothing, unless they are exactly that field.
pub(crate) fn other_field<S: Sink>(
    other: &OtherField,
    bytes: &[u8],
    range: Range<usize>,
    sink: &mut S,
) -> bool {
    let plan = &other.plan;
    let mut cursor = Cursor::new(bytes.get(..range.end).unwrap_or_default(), BufferId::FRAME);
    let (tag, prefixes) = match other.kind {
        OtherFieldKind::Tagged(tag) => (Some(tag), &["tag", "size"][..]),
        _ => (None, &[][..]),
    };
    let fits = |mut ahead: Cursor<'_>| {
        prefixes.iter().all(|_| ahead.uvarint().is_ok())
            && plan.measure(&mut ahead).is_some()
            && ahead.left() == 0
    };
    if cursor.take(range.start).is_err() || !fits(cursor) {
        return false;
    }
    let section = Section::TaggedFields;
    let content = |walker: &mut Walker<'_, S>, cursor: &mut Cursor<'_>| {
        for name in prefixes {
            let from = cursor.at();
            let value = Value::Uvarint(cursor.uvarint().map_err(|_| Stop)?);
            walker.encoding(name, "uvarint", Role::Encoding, section, value, cursor.since(from));
        }
        walker.field(plan, &plan.node, cursor)
    };
    let mut walker = Walker::new(sink);
    let _ = match tag {
        Some(tag) => {
            let shape = Shape::TaggedField { tag, known: true };
            let node = Node { shape, role: Role::Plain, section, ..plan.node };
            walker.compound(&node, &mut cursor, content)
        }
        None => content(&mut walker, &mut cursor),
    };
    walker.undecoded(&mut cursor, plan.node.section);
    true
}
