//! The page that lists all definitions other than requests and responses.

use std::fmt::{self, Write};

use super::{
    map::{SiteMap, StructureEntry},
    other_pages::field_names,
    template::{Position, SiteSection, Template, search},
};
use crate::output::render::{Markup, html::page::PageAssets};
use crate::protocol::schema::Kind;

/// A section of the page, covering related kinds of definition.
struct Group {
    anchor: &'static str,
    title: &'static str,
    about: &'static str,
    kinds: &'static [Kind],
}

const GROUPS: [Group; 4] = [
    Group {
        anchor: "headers",
        title: "Headers",
        about: "The header between a message's size prefix and its body.",
        kinds: &[Kind::Header],
    },
    Group {
        anchor: "data",
        title: "Embedded and stored data",
        about: "Data that group members exchange through the coordinator, control records, the \
             principals of forwarded requests, snapshots and on-disk state.",
        kinds: &[Kind::Data],
    },
    Group {
        anchor: "coordinators",
        title: "Coordinator records",
        about: "Keys and values of __consumer_offsets, __transaction_state and \
             __share_group_state. Each has an int16 prefix: the record type for a key, the \
             version for a value.",
        kinds: &[Kind::CoordinatorKey, Kind::CoordinatorValue],
    },
    Group {
        anchor: "metadata",
        title: "Cluster metadata records",
        about: "Values of the records in __cluster_metadata. Each is prefixed with three \
             unsigned varints: the frame version, the record type and the record version.",
        kinds: &[Kind::Metadata],
    },
];

/// Writes the page.
pub(super) fn page(out: &mut String, map: &SiteMap) -> fmt::Result {
    let template = Template {
        part: SiteSection::Structures,
        dress: PageAssets::REFERENCE,
        heading: "Structures",
        place: Position::Top,
    };
    template.open(out)?;
    writeln!(
        out,
        "<p class=\"lead\">{} definitions other than requests and responses: headers, and \
         structures embedded in bytes fields and records.</p>",
        map.structures.len()
    )?;
    search(out, "Filter by name, type or field")?;
    for group in &GROUPS {
        writeln!(
            out,
            "<section data-group=\"\"><h2 id=\"{}\">{}</h2><p class=\"prose\">{}</p>\n\
             <div class=\"table\" tabindex=\"0\" role=\"region\" aria-label=\"{1}\"><table><thead><tr>\
             <th scope=\"col\">Name</th><th scope=\"col\" class=\"number\">Type</th>\
             <th scope=\"col\">Versions</th><th scope=\"col\">Fields (latest \
                  version)</th></tr></thead><tbody>",
            group.anchor,
            Markup(group.title),
            Markup(group.about)
        )?;
        let of_group = |entry: &&StructureEntry| group.kinds.contains(&entry.definition.kind);
        let mut entries: Vec<&StructureEntry> = map.structures.iter().filter(of_group).collect();
        // Sorting coordinator records by name puts each value after its key.
        entries.sort_by_key(|entry| match entry.definition.kind {
            Kind::Metadata => (entry.definition.api_key, ""),
            _ => (None, entry.definition.name.as_str()),
        });
        for entry in entries {
            row(out, entry)?;
        }
        writeln!(out, "</tbody></table></div></section>")?;
    }
    template.close(out)
}

fn row(out: &mut String, entry: &StructureEntry) -> fmt::Result {
    let definition = entry.definition;
    let newest = definition.newest();
    let fields: Vec<&str> = definition
        .fields
        .iter()
        .filter(|field| field.versions.contains(newest))
        .map(|field| field.name.as_str())
        .collect();
    let key = definition.api_key.map_or_default(|key| key.to_string());
    let search_terms =
        [definition.name.as_str(), definition.kind.name(), &fields.join(" ")].join(" ");
    writeln!(
        out,
        "<tr data-key=\"{key}\" data-fields=\"{}\" data-q=\"{}\">\
         <th scope=\"row\"><a href=\"{}\">{}</a></th>\
         <td class=\"number soft\">{key}</td><td class=\"nowrap\">{}</td><td class=\"soft\">{}</td></tr>",
        Markup(field_names(&[definition])),
        Markup(search_terms.to_lowercase()),
        entry.page(),
        Markup(&definition.name),
        definition.ever,
        Markup(fields.join(", "))
    )
}
