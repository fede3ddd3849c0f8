//! Decodes a standalone body or data structure, without a size prefix or header.

use crate::protocol::event::{
    Meaning, Node, Prefix, Role, Section, Shape, Sink, Stop, Value, Walker,
};
use crate::protocol::payload::StructurePrefix;
use crate::protocol::schema::Plan;
use crate::protocol::wire::{BufferId, Cursor};

/// Decodes `bytes` from offset `at` as one structure. Earlier bytes are emitted as a single value.
pub fn structure_from<S: Sink>(plan: &'static Plan, at: usize, bytes: &[u8], sink: &mut S) {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    let mut walker = Walker::new(sink);
    let section = section(plan);
    let body = body(plan, section);
    let root = Node { shape: Shape::Message { version: plan.version }, ..body };
    let before = Node {
        name: "before",
        shape: Shape::Leaf { ty: "bytes" },
        role: Role::Undecoded,
        section: Section::Frame,
        about: "bytes before the structure",
        ..body
    };
    let _ = walker.compound(&root, &mut cursor, |walker, cursor| {
        let from = cursor.at();
        if let Ok(skipped) = cursor.take(at.min(bytes.len())) {
            walker.value(&before, Value::Bytes(skipped, Prefix::None), cursor.since(from));
        }
        walker
            .compound(&body, cursor, |walker, cursor| decode_to_end(plan, section, walker, cursor))
    });
}

/// Decodes a structure that should consume all remaining bytes.
fn decode_to_end<S: Sink>(
    plan: &'static Plan,
    section: Section,
    walker: &mut Walker<'_, S>,
    cursor: &mut Cursor<'_>,
) -> Result<(), Stop> {
    walker.set_produce_rules(plan);
    let read = walker.fields_of(plan, cursor);
    if read.is_ok() {
        walker.trailing(cursor);
    }
    walker.undecoded(cursor, section);
    read
}

fn section(plan: &Plan) -> Section {
    match plan.kind {
        crate::protocol::schema::Kind::Request => Section::Request,
        _ => Section::Response,
    }
}

pub(super) fn body(plan: &'static Plan, section: Section) -> Node {
    Node {
        name: plan.name,
        index: None,
        shape: Shape::Body { version: plan.version },
        role: Role::Plain,
        meaning: Meaning::Plain,
        section,
        about: "",
    }
}

/// Decodes `bytes` as one structure.
pub fn structure<S: Sink>(plan: &'static Plan, lead: StructurePrefix, bytes: &[u8], sink: &mut S) {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    let mut walker = Walker::new(sink);
    let section = section(plan);
    let body = body(plan, section);
    let content = |walker: &mut Walker<'_, S>, cursor: &mut Cursor<'_>| {
        decode_to_end(plan, section, walker, cursor)
    };
    if lead == StructurePrefix::None {
        let _ = walker.compound(&body, &mut cursor, content);
        return;
    }
    let root = Node { shape: Shape::Message { version: plan.version }, ..body };
    let _ = walker.compound(&root, &mut cursor, |walker, cursor| {
        walker.prefix_numbers(lead, Section::Header, cursor)?;
        walker.compound(&body, cursor, content)
    });
}
