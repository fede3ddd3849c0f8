//! The overview page of an API: purpose, callers, errors, versions and definitions.

use std::fmt::{self, Write};

use super::{
    embedded::embedded_section,
    links::{lead, link_errors, related_errors, response_rules, version_bar},
    map::{ApiEntry, SiteMap, Support},
    template::{Position, SiteSection, Template},
};
use crate::output::render::{
    Fact, Markup,
    html::{code, facts, page::PageAssets},
    schema_text, smallest_frame,
};
use crate::protocol::explain::ApiFacts;
use crate::protocol::schema::{
    Catalogue, Direction, request_header_version, response_header_version,
};

/// Writes the page.
pub(super) fn page(out: &mut String, map: &SiteMap, entry: &ApiEntry) -> fmt::Result {
    let template = Template {
        part: SiteSection::Apis,
        dress: PageAssets::REFERENCE,
        heading: &entry.name,
        place: Position::Below { above: &[], here: &entry.name },
    };
    template.open(out)?;
    let api_info = lead(out, entry)?;
    version_bar(out, entry, None)?;
    facts(out, &summary_facts(entry, api_info))?;
    if let Some(api_info) = api_info {
        purpose(out, api_info)?;
    }
    embedded_section(out, map, entry)?;
    related_errors(out, entry)?;
    response_rules(out, entry, entry.newest())?;
    versions(out, entry, api_info)?;
    writeln!(out, "<section><h2 id=\"definition\">Definition</h2>")?;
    for definition in [entry.request, entry.response] {
        writeln!(out, "<h3>{}</h3>", Markup(&definition.name))?;
        let text = schema_text(Catalogue::current(), &definition.name);
        code(out, &definition.name, &text)?;
    }
    writeln!(out, "</section>")?;
    template.close(out)
}

fn summary_facts(entry: &ApiEntry, api_info: Option<&ApiFacts>) -> Vec<Fact> {
    let newest = entry.newest();
    let flexible = entry.flexible_from();
    let release = |release: &Option<String>| release.as_ref().map(|name| format!("Kafka {name}"));
    let since = api_info.and_then(|api_info| release(&api_info.since));
    let removed = api_info.and_then(|api_info| release(&api_info.removed));
    let mut facts = vec![
        Fact::new("API key", entry.api.0),
        Fact::new("Supported versions", entry.request.valid),
        Fact::new("All versions", entry.versions),
        Fact::new("Flexible from", flexible.map_or("never".to_owned(), |from| format!("v{from}"))),
        Fact::new(
            "Headers (latest version)",
            format!(
                "request v{}, response v{}",
                request_header_version(entry.request, newest),
                response_header_version(entry.response, newest)
            ),
        ),
        Fact::new("Listeners", entry.request.listeners.join(", ")),
    ];
    facts.extend(since.map(|since| Fact::new("Since", since)));
    facts.extend(removed.map(|removed| Fact::new("Removed in", removed)));
    facts.retain(|fact| !fact.value.is_empty());
    facts
}

fn purpose(out: &mut String, api_info: &ApiFacts) -> fmt::Result {
    write!(
        out,
        "<section class=\"two\"><div class=\"prose\"><h2 id=\"purpose\">Purpose</h2>\n<p>"
    )?;
    link_errors(out, &api_info.purpose)?;
    writeln!(out, "</p>\n<h3>Called by</h3>\n<ul>")?;
    for caller in &api_info.callers {
        writeln!(out, "<li>{}</li>", Markup(caller))?;
    }
    writeln!(out, "</ul></div>")?;
    if !api_info.kips.is_empty() {
        writeln!(out, "<div class=\"prose\"><h3>Related KIPs</h3>\n<ul>")?;
        for fact in &api_info.kips {
            writeln!(out, "<li><b>KIP-{}</b> {}</li>", fact.kip, Markup(&fact.what))?;
        }
        writeln!(out, "</ul></div>")?;
    }
    writeln!(out, "</section>")
}

fn versions(out: &mut String, entry: &ApiEntry, api_info: Option<&ApiFacts>) -> fmt::Result {
    writeln!(
        out,
        "<section><h2 id=\"versions\">Versions</h2>\n<div class=\"table\" tabindex=\"0\" role=\"region\" \
         aria-label=\"Versions\"><table><thead><tr><th scope=\"col\">Version</th>\
         <th scope=\"col\">Changes</th><th scope=\"col\">Source</th>\
         <th scope=\"col\" class=\"number\">Sample request</th>\
         <th scope=\"col\" class=\"number\">Sample response</th>\
         <th scope=\"col\">Compare</th></tr></thead><tbody>"
    )?;
    let mut older = None;
    let mut rows = Vec::new();
    for version in entry.versions.iter() {
        rows.push(row(entry, api_info, older, version)?);
        older = Some(version);
    }
    // Newest first, since most readers want the latest version.
    for row in rows.iter().rev() {
        out.push_str(row);
    }
    writeln!(out, "</tbody></table></div>")?;
    writeln!(
        out,
        "<p class=\"more\">A sample has empty strings and one element in each array.</p>"
    )?;
    if let Some(history) = api_info.and_then(|api_info| api_info.history.as_ref()) {
        write!(out, "<p class=\"prose\">")?;
        link_errors(out, history)?;
        writeln!(out, "</p>")?;
    }
    writeln!(out, "</section>")
}

fn row(
    entry: &ApiEntry,
    api_info: Option<&ApiFacts>,
    older: Option<i16>,
    version: i16,
) -> Result<String, fmt::Error> {
    let fact =
        api_info.and_then(|api_info| api_info.versions.iter().find(|fact| fact.version == version));
    let mut out = format!(
        "<tr id=\"v{version}\"><th scope=\"row\"><a href=\"{}\">v{version}</a>",
        entry.version_page(version)
    );
    match entry.support(version) {
        Support::Supported => {}
        Support::Removed => write!(out, " <span class=\"tag\">removed</span>")?,
        Support::Newer => write!(out, " <span class=\"tag\">not yet supported</span>")?,
    }
    if entry.flexible_from() == Some(version) {
        write!(out, " <span class=\"tag\">flexible</span>")?;
    }
    write!(out, "</th><td class=\"wide\">")?;
    link_errors(&mut out, fact.map_or("", |fact| fact.what.as_str()))?;
    write!(
        out,
        "</td><td class=\"nowrap soft\">{}</td>",
        Markup(fact.map_or_default(|fact| fact.source()))
    )?;
    for direction in [Direction::Request, Direction::Response] {
        let frame = smallest_frame(Catalogue::current(), entry.api, direction, version);
        let size = frame.map_or("-".to_owned(), |frame| format!("{} bytes", frame.len()));
        write!(out, "<td class=\"number\">{size}</td>")?;
    }
    match older {
        Some(older) => writeln!(
            out,
            "<td class=\"nowrap\"><a href=\"{}\">with v{older}</a></td></tr>",
            entry.diff_page(older, version)
        )?,
        None => writeln!(out, "<td></td></tr>")?,
    }
    Ok(out)
}
