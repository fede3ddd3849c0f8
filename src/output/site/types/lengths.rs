//! The section on length-prefixed types, in their classic and compact encodings.

use std::fmt::{self, Write};

use super::{close_table, open_table, paragraph};
use crate::output::render::Markup;
use crate::output::site::{hex::hex, map::SiteMap};
use crate::protocol::encode::Writer;
use crate::protocol::event::Section;

/// An example value.
enum Content {
    Null,
    /// The length (in bytes or elements) and the encoded content.
    Counted(usize, Vec<u8>),
}

struct Example {
    ty: &'static str,
    value: &'static str,
    /// Size in bytes of the classic length prefix.
    width: usize,
    content: Content,
}

pub(super) fn section(out: &mut String, _: &SiteMap) -> fmt::Result {
    paragraph(
        out,
        "Strings are UTF-8. Their length is in bytes; an array's is in elements. In \
         non-flexible versions, the length is an int16 for strings and an int32 for other \
         types, and -1 means null. Flexible versions use the compact encoding: the length plus \
         one as an unsigned varint, so 0 means null and 1 means empty. Null is allowed only in \
         nullable fields.",
    )?;
    open_table(out, "Lengths", &["Type", "Example", "Classic", "Compact"])?;
    for row in rows() {
        let (classic, compact, content) = lengths(&row);
        write!(
            out,
            "<tr><th scope=\"row\"><code>{}</code></th><td class=\"mono\">{}</td><td>",
            row.ty,
            Markup(row.value)
        )?;
        for (idx, length) in [classic, compact].iter().enumerate() {
            if idx > 0 {
                write!(out, "</td><td>")?;
            }
            hex(out, &[(Section::Frame, length), (Section::Request, content)])?;
        }
        writeln!(out, "</td></tr>")?;
    }
    close_table(out)?;
    paragraph(
        out,
        "Records are encoded like bytes. A struct is the sequence of its fields, with no length \
         prefix. In all versions, a nullable struct starts with an int8: 1 if present, -1 if \
         null. As a tagged field it starts with an unsigned varint instead: 1 if present, 0 if \
         null. The client id in the request header always uses the classic encoding, so that \
         every broker can read it.",
    )
}

fn rows() -> Vec<Example> {
    let row = |ty, value, width, content| Example { ty, value, width, content };
    let numbers = [1i32, 2].map(i32::to_be_bytes).concat();
    let text = b"orders".to_vec();
    vec![
        row("string", "\"orders\"", 2, Content::Counted(text.len(), text)),
        row("string", "\"\"", 2, Content::Counted(0, Vec::new())),
        row("string", "null", 2, Content::Null),
        row("bytes", "ca fe", 4, Content::Counted(2, vec![0xca, 0xfe])),
        row("bytes", "null", 4, Content::Null),
        row("[]int32", "[1, 2]", 4, Content::Counted(2, numbers)),
        row("[]int32", "[]", 4, Content::Counted(0, Vec::new())),
        row("[]int32", "null", 4, Content::Null),
    ]
}

/// Returns the classic length prefix, the compact length prefix and the content.
fn lengths(row: &Example) -> (Vec<u8>, Vec<u8>, &[u8]) {
    let (count, content): (Option<usize>, &[u8]) = match &row.content {
        Content::Null => (None, &[]),
        Content::Counted(count, bytes) => (Some(*count), bytes),
    };
    let mut classic = Writer::default();
    let number = count.and_then(|count| i16::try_from(count).ok()).unwrap_or(-1);
    match row.width {
        2 => classic.i16(number),
        _ => classic.i32(i32::from(number)),
    }
    let mut compact = Writer::default();
    compact.uvarint(count.map_or(0, |count| count as u64 + 1));
    (classic.into_bytes(), compact.into_bytes(), content)
}
