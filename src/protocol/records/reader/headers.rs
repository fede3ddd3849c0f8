//! Decodes the headers of a record: a count, then a key and a value for each.

use super::{
    EntryReader,
    field::compound,
    record::{field, prefixed},
};
use crate::protocol::event::{
    Code, FieldRef, Meaning, Node, Prefix, Role, Section, Severity, Shape, Sink, Stop, Value,
    Walker, n_bytes,
};
use crate::protocol::wire::Cursor;

static HEADER_KEY: Node = field("key", "string", "name of the header").node(Role::Plain);
static HEADER_VALUE: Node = field("value", "bytes", "value of the header").node(Role::Payload);

impl<S: Sink> EntryReader<'_, S> {
    /// Decodes all the headers of a record.
    pub(super) fn headers(
        &self,
        walker: &mut Walker<'_, S>,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let from = cursor.at();
        let place = FieldRef::Field("headers");
        let stored =
            cursor.varint().map_err(|fault| walker.fault(fault, place, "headers count", cursor))?;
        let count = u32::try_from(stored).unwrap_or(0);
        if stored < 0 {
            // Some encoders use the compact array encoding here, which Kafka rejects.
            let why = match stored {
                -1 => "; 0x01 means 0 only in a compact array, and this count is a zig-zag varint",
                _ => "",
            };
            let message = format!("headers count is {stored}, expected at least 0{why}");
            let span = cursor.since(from);
            let stop = walker.error(Code::NegativeLength, place, span, message);
            if stored != -1 {
                cursor.back(from);
                return Err(stop);
            }
        }
        let node = Node {
            name: "headers",
            index: None,
            shape: Shape::Array { of: "Header", len: Some(count) },
            role: Role::Plain,
            section: Section::Record,
            meaning: Meaning::Plain,
            about: "",
        };
        walker.compound_from(&node, from, cursor, |walker, cursor| {
            let span = cursor.since(from);
            let (role, value) = (Role::Length { count }, Value::Varint(stored));
            walker.encoding("length", "varint", role, node.section, value, span);
            // A header is at least two bytes long.
            if count as usize > cursor.left() / 2 {
                let message = format!(
                    "record declares {count} headers, but the remaining data is {}",
                    n_bytes(cursor.left() as u64)
                );
                let span = cursor.since(from);
                walker.problem(
                    Severity::Error,
                    Code::ImpossibleCount,
                    FieldRef::Here,
                    span,
                    message,
                );
                return Err(Stop);
            }
            for index in 0..count {
                if self.reached_node_limit(walker, "headers", index, cursor) {
                    walker.undecoded(cursor, node.section);
                    break;
                }
                header(walker, index, cursor)?;
            }
            Ok(())
        })
    }
}

fn header<S: Sink>(
    walker: &mut Walker<'_, S>,
    index: u32,
    cursor: &mut Cursor<'_>,
) -> Result<(), Stop> {
    let node = compound("Header", index, Role::Plain, Section::Record, "");
    walker.compound(&node, cursor, |walker, cursor| {
        for (node, is_text) in [(&HEADER_KEY, true), (&HEADER_VALUE, false)] {
            let from = cursor.at();
            let content = prefixed(walker, node, Prefix::Varint, cursor)?.content;
            let value = match content.map(|content| content.rest()) {
                Some(text) if is_text => Value::String(text, Prefix::Varint),
                Some(bytes) => Value::Bytes(bytes, Prefix::Varint),
                None => Value::Null(Prefix::Varint),
            };
            walker.value(node, value, cursor.since(from));
            let span = cursor.since(from);
            match value {
                Value::Null(_) if is_text => {
                    let message = "header key is null".to_owned();
                    walker.problem(Severity::Error, Code::UnexpectedNull, node, span, message);
                }
                Value::String(text, _) if std::str::from_utf8(text).is_err() => {
                    let message = "header key is not valid UTF-8".to_owned();
                    walker.problem(Severity::Warning, Code::InvalidUtf8, node, span, message);
                }
                _ => {}
            }
        }
        Ok(())
    })
}
