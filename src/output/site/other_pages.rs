//! The search results of the index besides APIs: encodings, errors and structures. They are hidden
//! until a query matches them.

use std::{
    collections::BTreeSet,
    fmt::{self, Write},
};

use super::map::{ERRORS, SiteMap, TYPES};
use crate::output::render::Markup;
use crate::protocol::{explain::ErrorCode, schema::Definition};

/// The anchor, title and search terms of each section of the page on types.
const ENCODINGS: [(&str, &str, &str); 8] = [
    (
        "numbers",
        "Fixed-size types",
        "types bool boolean int8 int16 int32 int64 uint16 uint32 float64 uuid big-endian byte order",
    ),
    (
        "lengths",
        "Strings, bytes and arrays",
        "string bytes array struct length null nullable compact compact_string compact_bytes \
         compact_array nullable_string",
    ),
    ("varints", "Varints", "varint uvarint unsigned_varint varlong zigzag zig-zag"),
    ("tagged", "Tagged fields", "tag tagged_fields tag_buffer flexible versions"),
    ("headers", "Message headers", "header size prefix framing correlation_id client_id"),
    ("records", "RecordBatch", "record records batch batches format headers magic crc"),
    (
        "attributes",
        "Attributes and compression",
        "attributes compression codec gzip snappy lz4 zstd",
    ),
    ("message-sets", "Message sets", "messageset legacy format magic"),
];

pub(super) fn other_pages(out: &mut String, map: &SiteMap) -> fmt::Result {
    group(out, "Encodings", |out| {
        ENCODINGS.into_iter().try_for_each(|(anchor, title, terms)| {
            // Each term is also a name, so that `crc` opens the records rather than an API.
            item(out, &format!("{TYPES}#{anchor}"), title, terms, None, &[])
        })
    })?;
    group(out, "Errors", |out| {
        let mut errors = ErrorCode::all().filter_map(|code| Some((code, code.name()?)));
        errors.try_for_each(|(code, name)| {
            item(out, &format!("{ERRORS}#{name}"), name, &error_names(code), Some(code.0), &[])
        })
    })?;
    group(out, "Structures", |out| {
        let mut entries = map.structures.iter();
        entries.try_for_each(|entry| {
            item(out, &entry.page(), &entry.definition.name, "", None, &[entry.definition])
        })
    })
}

/// The other names of an error, separated by spaces. `error73` matches the query `error 73`.
pub(super) fn error_names(code: ErrorCode) -> String {
    let mut names = vec![format!("error{}", code.0), format!("errorcode{}", code.0)];
    names.extend(code.former_names().map(str::to_lowercase));
    names.join(" ")
}

/// The names of the fields of `definitions`, at any depth and in any version, separated by spaces.
pub(super) fn field_names(definitions: &[&Definition]) -> String {
    let mut pending = Vec::new();
    for definition in definitions {
        pending.extend(&definition.fields);
        pending.extend(definition.structs.iter().flat_map(|it| &it.fields));
    }
    let mut names = BTreeSet::new();
    while let Some(field) = pending.pop() {
        names.insert(field.name.as_str());
        pending.extend(&field.fields);
    }
    Vec::from_iter(names).join(" ")
}

fn group(out: &mut String, title: &str, items: impl Fn(&mut String) -> fmt::Result) -> fmt::Result {
    writeln!(
        out,
        "<section class=\"others\" data-group=\"\" hidden=\"\"><h2>{title}</h2><ul class=\"chips\">"
    )?;
    items(out)?;
    writeln!(out, "</ul></section>")
}

fn item(
    out: &mut String,
    url: &str,
    title: &str,
    names: &str,
    key: Option<i16>,
    definitions: &[&Definition],
) -> fmt::Result {
    writeln!(
        out,
        "<li data-key=\"{}\" data-names=\"{}\" data-fields=\"{}\" data-q=\"{}\">\
         <a href=\"{url}\">{}</a></li>",
        key.map_or_default(|key| key.to_string()),
        Markup(names),
        Markup(field_names(definitions)),
        Markup(format!("{title} {names}").to_lowercase()),
        Markup(title)
    )
}
