//! The section on variable-length integers.

use std::fmt::{self, Write};

use super::{close_table, open_table, paragraph};
use crate::output::site::{hex::hex, map::SiteMap};
use crate::protocol::encode::Writer;
use crate::protocol::event::Section;

/// Example values, mostly at the boundaries where the encoding grows by a byte.
const UNSIGNED: [u64; 10] =
    [0, 1, 127, 128, 300, 16_383, 16_384, 2_097_151, 2_097_152, u32::MAX as u64];

const SIGNED: [i64; 12] =
    [0, -1, 1, -2, 63, -64, 64, -65, 150, 8_192, i32::MAX as i64, i32::MIN as i64];

pub(super) fn section(out: &mut String, _: &SiteMap) -> fmt::Result {
    paragraph(
        out,
        "An unsigned varint stores seven bits per byte, least significant group first; the high \
         bit of a byte is set if another byte follows. Compact lengths, tags and tagged field \
         sizes use this encoding, which takes up to five bytes for 32 bits.",
    )?;
    open_table(out, "Unsigned varints", &["Number", "Bits", "uvarint"])?;
    for number in UNSIGNED {
        let mut writer = Writer::default();
        writer.uvarint(number);
        let bytes = writer.into_bytes();
        write!(
            out,
            "<tr><th scope=\"row\" class=\"mono\">{number}</th><td class=\"mono soft\">{}</td><td>",
            seven_bit_groups(number, bytes.len())
        )?;
        hex(out, &[(Section::Request, &bytes)])?;
        writeln!(out, "</td></tr>")?;
    }
    close_table(out)?;
    paragraph(
        out,
        "Varints in records are signed and zigzag-encoded: n becomes 2n, or -2n-1 if negative, \
         so values near zero stay short. A length of -1 (null) is the single byte 01. A record's \
         timestamp delta takes up to ten bytes, and its other varints up to five.",
    )?;
    open_table(out, "Signed varints", &["Number", "Zigzag", "varint"])?;
    for number in SIGNED {
        let mut writer = Writer::default();
        writer.varint(number);
        let zigzag = (number << 1 ^ number >> 63).cast_unsigned();
        write!(
            out,
            "<tr><th scope=\"row\" class=\"mono\">{number}</th><td class=\"mono \
             soft\">{zigzag}</td><td>"
        )?;
        hex(out, &[(Section::Request, &writer.into_bytes())])?;
        writeln!(out, "</td></tr>")?;
    }
    close_table(out)
}

/// Formats a number in groups of seven bits, most significant first.
fn seven_bit_groups(number: u64, n_groups: usize) -> String {
    let groups: Vec<String> =
        (0..n_groups).rev().map(|group| format!("{:07b}", number >> (7 * group) & 0x7f)).collect();
    groups.join(" ")
}
