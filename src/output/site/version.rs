//! The page of one API version: a sample request and response byte by byte, with diagrams,
//! schemas and examples.

use std::fmt::{self, Write};

use super::{
    links::{lead, link_errors, related_errors, response_rules, version_bar},
    map::{ApiEntry, ERRORS, RECORD_FORMAT, SiteMap, Support, TYPES},
    notation::notation,
    template::{Position, SiteSection, Template},
};
use crate::analysis::model::{Truncation, Wording};
use crate::output::render::{
    Fact, Markup, MessageSection, WireDiagram,
    html::{facts, page::PageAssets, reference_message},
    layout_facts, layout_intro, smallest_tree, version_fact,
};
use crate::protocol::event::n_bytes;
use crate::protocol::explain::version_notes_of;
use crate::protocol::schema::{
    Catalogue, Definition, Direction, request_header_version, response_header_version,
};

/// Writes the page.
pub(super) fn page(out: &mut String, map: &SiteMap, entry: &ApiEntry, version: i16) -> fmt::Result {
    let here = format!("v{version}");
    let heading = format!("{} {here}", entry.name);
    let above = [(entry.name.as_str(), entry.page())];
    let template = Template {
        part: SiteSection::Apis,
        dress: PageAssets::LAYOUT,
        heading: &heading,
        place: Position::Below { above: &above, here: &here },
    };
    template.open(out)?;
    let api_info = lead(out, entry)?;
    version_bar(out, entry, Some(version))?;
    version_nav(out, entry, version)?;
    let head: Vec<Fact> = layout_facts(Catalogue::current(), entry.api, version)
        .into_iter()
        .flatten()
        .map(|(name, value)| Fact::new(name, value))
        .collect();
    facts(out, &head)?;
    match entry.support(version) {
        Support::Supported => {}
        Support::Removed => writeln!(
            out,
            "<p class=\"lead\"><span class=\"tag no\">removed</span> Brokers no longer support \
             this version.</p>"
        )?,
        Support::Newer => writeln!(
            out,
            "<p class=\"lead\"><span class=\"tag\">not yet supported</span> Brokers do not \
             support this version yet.</p>"
        )?,
    }
    let fact =
        api_info.and_then(|api_info| api_info.versions.iter().find(|fact| fact.version == version));
    if let Some(fact) = fact {
        write!(out, "<p class=\"lead\"><b>Changes:</b> ")?;
        link_errors(out, &version_fact(fact))?;
        writeln!(out, "</p>")?;
    }
    writeln!(
        out,
        "<p class=\"lead soft\">{} See <a href=\"{TYPES}\">Types</a> for the encoding of each \
         type.</p>",
        Markup(layout_intro(entry.request, version))
    )?;
    related_errors(out, entry)?;
    error_notes(out, entry, version)?;
    for direction in [Direction::Request, Direction::Response] {
        message_section(out, map, entry, direction, version)?;
    }
    response_rules(out, entry, version)?;
    template.close(out)
}

/// Writes links to the previous and next versions and their diffs.
fn version_nav(out: &mut String, entry: &ApiEntry, version: i16) -> fmt::Result {
    write!(out, "<nav class=\"turn\" aria-label=\"Adjacent versions\">")?;
    let neighbour =
        |by: i16| version.checked_add(by).filter(|&other| entry.versions.contains(other));
    if let Some(older) = neighbour(-1) {
        write!(
            out,
            "<a href=\"{}\">← v{older}</a> <a href=\"{}\">Changes since v{older}</a>",
            entry.version_page(older),
            entry.diff_page(older, version)
        )?;
    }
    write!(out, "<a href=\"{}#definition\">Definition</a>", entry.page())?;
    if let Some(newer) = neighbour(1) {
        write!(
            out,
            "<a class=\"next\" href=\"{}\">Changes in v{newer}</a> <a href=\"{}\">v{newer} →</a>",
            entry.diff_page(version, newer),
            entry.version_page(newer)
        )?;
    }
    writeln!(out, "</nav>")
}

/// Lists the errors whose meaning differs between this version and later ones.
fn error_notes(out: &mut String, entry: &ApiEntry, version: i16) -> fmt::Result {
    let mut error_notes = version_notes_of(entry.api)
        .filter(|note| version < note.since)
        .filter_map(|note| Some((note.code.name()?, note)))
        .peekable();
    if error_notes.peek().is_none() {
        return Ok(());
    }
    writeln!(
        out,
        "<section><h2 id=\"version-errors\">Errors in this version</h2>\n<ul class=\"prose\">"
    )?;
    for (name, note) in error_notes {
        writeln!(
            out,
            "<li><a href=\"{ERRORS}#{name}\"><code>{name}</code></a>: {}.</li>",
            Markup(note.to_string())
        )?;
    }
    writeln!(out, "</ul></section>")
}

/// Writes the request or response section.
fn message_section(
    out: &mut String,
    map: &SiteMap,
    entry: &ApiEntry,
    direction: Direction,
    version: i16,
) -> fmt::Result {
    let catalogue = Catalogue::current();
    let anchor = direction.name();
    let (title, definition, header) = match direction {
        Direction::Request => {
            ("Request", entry.request, request_header_version(entry.request, version))
        }
        Direction::Response => {
            ("Response", entry.response, response_header_version(entry.response, version))
        }
    };
    let (Some(plan), Some(diagram)) = (
        catalogue.api_plan(entry.api, direction, version),
        WireDiagram::of_message_as_sent(catalogue, entry.api, direction, version),
    ) else {
        return Ok(());
    };
    let Some(tree) = smallest_tree(Some(direction), plan) else {
        return Ok(());
    };
    let size = tree.frame_len();
    let sheet = MessageSection {
        tree: &tree,
        title: title.to_owned(),
        facts: vec![
            Fact::new("Message", message_name(definition, version)),
            Fact::new("Header", format!("{anchor} header v{header}")),
            Fact::new("On the wire", n_bytes(size as u64)),
        ],
        anchor: anchor.to_owned(),
        wording: Wording::Sample,
        cut: Truncation::Wide,
        places: None,
    };
    writeln!(out, "<section>")?;
    reference_message(out, &sheet, 2, RECORD_FORMAT)?;
    notation(out, map, &diagram, Some(direction), plan, anchor)?;
    writeln!(out, "</section>")
}

fn message_name(definition: &Definition, version: i16) -> String {
    format!("{} v{version}", definition.name)
}
