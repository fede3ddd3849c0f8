//! The search results of the index besides APIs: encodings, errors and structures. They are hidden
//! until a query matches them.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::{self, Write},
};

use super::map::{ERRORS, STRUCTURES, SiteMap, TYPES};
use crate::output::render::{
    Markup,
    encodings::{Block, Encoding},
};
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

/// The anchor and title of the sections of the page on structures that describe internal topics, and
/// the names of those topics.
const INTERNAL_TOPICS: [(&str, &str, &str); 2] = [
    (
        "coordinators",
        "Coordinator records",
        "__consumer_offsets __transaction_state __share_group_state",
    ),
    ("metadata", "Cluster metadata records", "__cluster_metadata"),
];

pub(super) fn other_pages(out: &mut String, map: &SiteMap) -> fmt::Result {
    group(out, "Encodings", |out| {
        ENCODINGS.into_iter().try_for_each(|(anchor, title, terms)| {
            // Each term is also a name, so that `crc` opens the records rather than an API.
            item(out, &format!("{TYPES}#{anchor}"), title, terms, None, &sample_fields(anchor))
        })
    })?;
    group(out, "Errors", |out| {
        let mut errors = ErrorCode::all().filter_map(|code| Some((code, code.name()?)));
        errors.try_for_each(|(code, name)| {
            item(out, &format!("{ERRORS}#{name}"), name, &error_names(code), Some(code.0), "")
        })
    })?;
    group(out, "Structures", |out| {
        for (anchor, title, topics) in INTERNAL_TOPICS {
            item(out, &format!("{STRUCTURES}#{anchor}"), title, topics, None, "")?;
        }
        let mut entries = map.structures.iter();
        entries.try_for_each(|entry| {
            let fields = field_names(&[entry.definition]);
            item(out, &entry.page(), &entry.definition.name, "", None, &fields)
        })
    })
}

/// The other names of an error, separated by spaces. `error73` matches the query `error 73`.
pub(super) fn error_names(code: ErrorCode) -> String {
    let mut names = vec![format!("error{}", code.0), format!("errorcode{}", code.0)];
    names.extend(code.former_names().map(str::to_lowercase));
    names.join(" ")
}

/// The fields of `definitions` at any depth, separated by spaces. Each has the newest version that
/// has it, as in `TopicId:13`.
pub(super) fn field_names(definitions: &[&Definition]) -> String {
    let mut newest = BTreeMap::new();
    for definition in definitions {
        let mut pending = Vec::from_iter(definition.fields.iter().map(|it| (it, definition.ever)));
        while let Some((field, outer)) = pending.pop() {
            let versions = field.versions.and(outer);
            if versions.is_empty() {
                continue;
            }
            let version = newest.entry(field.name.as_str()).or_insert(versions.max);
            *version = versions.max.max(*version);
            let inner = field.ty.struct_name().and_then(|name| definition.struct_fields(name));
            pending.extend(inner.into_iter().flatten().map(|it| (it, versions)));
        }
    }
    Vec::from_iter(newest.iter().map(|(name, version)| format!("{name}:{version}"))).join(" ")
}

/// The fields of the samples in one section of the page on types, separated by spaces.
fn sample_fields(anchor: &str) -> String {
    let chapters = Encoding::ALL.into_iter().flat_map(Encoding::chapters);
    let mut names = BTreeSet::new();
    for block in chapters.filter(|it| it.anchor == anchor).flat_map(|it| it.blocks) {
        if let Block::Sample { tree, .. } = block {
            let leaves = tree.nodes().filter(|&id| tree.value(id).is_some());
            names.extend(leaves.filter_map(|id| Some(tree.node(id)?.name)));
        }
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
    fields: &str,
) -> fmt::Result {
    writeln!(
        out,
        "<li data-key=\"{}\" data-names=\"{}\" data-fields=\"{}\" data-q=\"{}\">\
         <a href=\"{url}\">{}</a></li>",
        key.map_or_default(|key| key.to_string()),
        Markup(names),
        Markup(fields),
        Markup(format!("{title} {names}").to_lowercase()),
        Markup(title)
    )
}
