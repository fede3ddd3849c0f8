//! The section on tagged fields.

use std::fmt::{self, Write};

use super::{close_table, open_table, paragraph};
use crate::output::render::Markup;
use crate::output::site::{hex::hex, map::SiteMap};
use crate::protocol::event::Section;

/// The bytes of an example with two tagged fields, and their meanings.
const PARTS: [(Section, &[u8], &str); 7] = [
    (Section::Frame, &[0x02], "two fields follow"),
    (Section::TaggedFields, &[0x00], "tag 0"),
    (Section::Frame, &[0x05], "size: 5 bytes"),
    (Section::Request, &[0x05, b'e', b'u', b'-', b'1'], "a compact string: \"eu-1\""),
    (Section::TaggedFields, &[0x03], "tag 3"),
    (Section::Frame, &[0x08], "size: 8 bytes"),
    (
        Section::Request,
        &[0, 0, 0, 0, 0, 0, 0x10, 0x92],
        "an int64: 4242; a reader that does not know tag 3 skips these bytes",
    ),
];

pub(super) fn section(out: &mut String, _: &SiteMap) -> fmt::Result {
    paragraph(
        out,
        "In flexible versions, the body, every struct and the latest headers end with tagged \
         fields: a count, then the tag, size and data of each field. The count, tags and sizes \
         are unsigned varints. Tags are unique and in ascending order. A field with its default \
         value is omitted, and a reader keeps or skips unknown tags, so a field can be added \
         without a new version. A struct with no tagged fields ends with the single byte 00.",
    )?;
    write!(out, "<p>")?;
    let runs: Vec<(Section, &[u8])> =
        PARTS.iter().map(|&(section, bytes, _)| (section, bytes)).collect();
    hex(out, &runs)?;
    writeln!(out, "</p>")?;
    open_table(out, "Parts of the example", &["Bytes", "Meaning"])?;
    for (section, bytes, meaning) in PARTS {
        write!(out, "<tr><td>")?;
        hex(out, &[(section, bytes)])?;
        writeln!(out, "</td><td>{}</td></tr>", Markup(meaning))?;
    }
    close_table(out)
}
