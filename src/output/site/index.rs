//! The index page: a list of all APIs, and the search of the whole site.

use std::fmt::{self, Write};

use super::{
    links::support_attributes,
    map::{ApiEntry, SiteMap},
    other_pages::{field_names, other_pages},
    template::{Position, SiteSection, Template, search},
};
use crate::output::render::{Markup, html::page::PageAssets};
use crate::protocol::explain::{ErrorCode, api_facts, errors_of};

/// Writes the page.
pub(super) fn page(out: &mut String, map: &SiteMap) -> fmt::Result {
    let template = Template {
        part: SiteSection::Apis,
        dress: PageAssets::REFERENCE,
        heading: "The Kafka protocol, byte by byte",
        place: Position::Top,
    };
    template.open(out)?;
    let n_versions: usize = map.apis.iter().map(|entry| entry.versions.iter().count()).sum();
    let n_supported = map.apis.iter().filter(|entry| !entry.request.valid.is_empty()).count();
    writeln!(
        out,
        "<p class=\"lead\">{} APIs in {n_versions} versions: the purpose of each API, every \
         request and response field with its offset, and the changes between versions. Current \
         brokers support {n_supported} of these APIs; struck-out versions have been \
         removed.</p>",
        map.apis.len()
    )?;
    search(out, "Search by name, key, version, field, error, type or KIP")?;
    writeln!(
        out,
        "<div class=\"table apis\" data-group=\"\" tabindex=\"0\" role=\"region\" aria-label=\"APIs\"><table><thead><tr>\
         <th scope=\"col\" class=\"number\">Key</th><th scope=\"col\">API</th>\
         <th scope=\"col\">Supported</th><th scope=\"col\">Description</th>\
         <th scope=\"col\">All versions</th><th scope=\"col\">Flexible</th>\
         <th scope=\"col\">Listeners</th></tr></thead><tbody>"
    )?;
    for entry in &map.apis {
        row(out, entry)?;
    }
    writeln!(out, "</tbody></table></div>")?;
    other_pages(out, map)?;
    template.close(out)
}

fn row(out: &mut String, entry: &ApiEntry) -> fmt::Result {
    let summary = api_facts(entry.api).map_or("", |facts| facts.summary.as_str());
    let supported = match entry.request.valid {
        valid if valid.is_empty() => "removed".to_owned(),
        valid => valid.to_string(),
    };
    let flexible = entry.flexible_from().map_or("never".to_owned(), |from| format!("{from}+"));
    write!(
        out,
        "<tr data-key=\"{0}\" data-fields=\"{5}\" data-q=\"{1}\"><td class=\"number soft\">{0}</td>\
         <th scope=\"row\"><a href=\"{2}\">{3}</a></th>\
         <td class=\"nowrap now\">{supported}</td>\
         <td class=\"what\">{4} <span class=\"why\"></span></td><td class=\"list\"><div class=\"vs\">",
        entry.api.0,
        Markup(search_terms(entry)),
        entry.page(),
        Markup(&entry.name),
        Markup(summary),
        Markup(field_names(&[entry.request, entry.response])),
    )?;
    for version in entry.versions.iter() {
        let class = support_attributes(entry, version);
        write!(out, "<a href=\"{}\"{class}>{version}</a>", entry.version_page(version))?;
    }
    writeln!(
        out,
        "</div></td><td class=\"flexible\">{flexible}</td>\
         <td class=\"listeners soft\">{}</td></tr>",
        Markup(entry.request.listeners.join(", "))
    )
}

/// The lower-case search terms of an API: its name, summary, KIPs and errors.
fn search_terms(entry: &ApiEntry) -> String {
    let mut search_terms = entry.name.clone();
    if let Some(facts) = api_facts(entry.api) {
        search_terms.push(' ');
        search_terms.push_str(&facts.summary);
        for fact in &facts.kips {
            search_terms.push_str(&format!(" kip-{}", fact.kip));
        }
    }
    for name in errors_of(entry.api).filter_map(ErrorCode::name) {
        search_terms.push(' ');
        search_terms.push_str(name);
    }
    search_terms.to_lowercase()
}
