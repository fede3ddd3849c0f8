//! The section on fixed-size types.

use std::fmt::{self, Write};

use uuid::Uuid;

use super::{close_table, open_table};
use crate::output::render::Markup;
use crate::output::site::{hex::hex, map::SiteMap};
use crate::protocol::event::Section;
use crate::protocol::explain::base64;

struct Example {
    name: &'static str,
    about: &'static str,
    value: String,
    bytes: Vec<u8>,
}

pub(super) fn section(out: &mut String, _: &SiteMap) -> fmt::Result {
    open_table(out, "Fixed-size types", &["Type", "Bytes", "Description", "Example", "Encoding"])?;
    for row in rows() {
        write!(
            out,
            "<tr id=\"{0}\"><th scope=\"row\"><code>{0}</code></th><td>{1}</td><td class=\"wide\">{2}</td>\
             <td class=\"mono\">{3}</td><td>",
            row.name,
            row.bytes.len(),
            Markup(row.about),
            Markup(&row.value)
        )?;
        hex(out, &[(Section::Request, &row.bytes)])?;
        writeln!(out, "</td></tr>")?;
    }
    close_table(out)
}

fn rows() -> Vec<Example> {
    let row = |name, about, value: &dyn ToString, bytes: &[u8]| Example {
        name,
        about,
        value: value.to_string(),
        bytes: bytes.to_vec(),
    };
    let id = Uuid::from_u128(0x7a1c_52f0_4b8e_4d33_9c61_0e5f_a2b4_c8d6);
    vec![
        row(
            "bool",
            "0 is false and 1 is true; readers treat any non-zero byte as true.",
            &true,
            &[1],
        ),
        row("int8", "A signed integer.", &-1i8, &(-1i8).to_be_bytes()),
        row(
            "int16",
            "A signed integer: API keys, versions, error codes.",
            &20i16,
            &20i16.to_be_bytes(),
        ),
        row("uint16", "An unsigned integer: ports.", &9092u16, &9092u16.to_be_bytes()),
        row(
            "int32",
            "A signed integer: node ids, partitions, sizes.",
            &65_536i32,
            &65_536i32.to_be_bytes(),
        ),
        row("uint32", "An unsigned integer.", &4_294_967_295u32, &u32::MAX.to_be_bytes()),
        row(
            "int64",
            "A signed integer: offsets, milliseconds since 1970.",
            &1_790_000_000_000i64,
            &1_790_000_000_000i64.to_be_bytes(),
        ),
        row("float64", "An IEEE 754 double-precision number.", &0.5f64, &0.5f64.to_be_bytes()),
        row(
            "uuid",
            "16 raw bytes; all zeros means no id. Kafka prints it as URL-safe base64 without \
             padding.",
            &format!("{id}, printed {}", base64(id)),
            id.as_bytes(),
        ),
    ]
}
