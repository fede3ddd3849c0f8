//! Links, navigation elements and sections shared by several pages.

use std::fmt::{self, Write};

use super::map::{ApiEntry, ERRORS, Support};
use crate::output::render::Markup;
use crate::protocol::explain::{ApiFacts, ErrorCode, api_facts, errors_of};
use crate::protocol::rules::{RULES_INTRO, descriptions};

/// Writes the API's one-line summary and returns its reference information.
pub(super) fn lead(
    out: &mut String,
    entry: &ApiEntry,
) -> Result<Option<&'static ApiFacts>, fmt::Error> {
    let api_info = api_facts(entry.api);
    if let Some(api_info) = api_info {
        writeln!(out, "<p class=\"lead summary\">{}</p>", Markup(&api_info.summary))?;
    }
    Ok(api_info)
}

/// Writes a bar of links to the API's versions; `here` is the current page's version.
pub(super) fn version_bar(out: &mut String, entry: &ApiEntry, here: Option<i16>) -> fmt::Result {
    write!(out, "<nav aria-label=\"Versions\"><ul class=\"versions\">")?;
    for version in entry.versions.iter() {
        let class = support_attributes(entry, version);
        if here == Some(version) {
            write!(out, "<li><span aria-current=\"page\">v{version}</span></li>")?;
        } else {
            write!(
                out,
                "<li><a href=\"{}\"{class}>v{version}</a></li>",
                entry.version_page(version)
            )?;
        }
    }
    writeln!(out, "</ul></nav>")
}

/// The HTML attributes that mark a link to an unsupported version.
pub(super) fn support_attributes(entry: &ApiEntry, version: i16) -> &'static str {
    match entry.support(version) {
        Support::Supported => "",
        Support::Removed => " class=\"old\" title=\"removed\"",
        Support::Newer => " class=\"newer\" title=\"not yet supported\"",
    }
}

/// Writes escaped text, turning error code names into links.
pub(super) fn link_errors(out: &mut String, text: &str) -> fmt::Result {
    let is_name = |c: char| c.is_ascii_uppercase() || c == '_';
    let mut rest = text;
    while let Some(first) = rest.chars().next() {
        let in_name = is_name(first);
        let len = rest.find(|c| is_name(c) != in_name).unwrap_or(rest.len());
        let (piece, after) = rest.split_at_checked(len).unwrap_or((rest, ""));
        // A single upper-case word without an underscore is too ambiguous to link.
        let is_error = piece.contains('_')
            && ErrorCode::parse(piece).is_some_and(|code| code.name() == Some(piece));
        if is_error {
            write!(out, "<a href=\"{ERRORS}#{piece}\"><code>{piece}</code></a>")?
        } else {
            write!(out, "{}", Markup(piece))?
        }
        rest = after;
    }
    Ok(())
}

/// Writes the section with the errors that an API is known to return, in alphabetical order.
pub(super) fn related_errors(out: &mut String, entry: &ApiEntry) -> fmt::Result {
    let mut errors: Vec<(&str, ErrorCode)> =
        errors_of(entry.api).filter_map(|code| Some((code.name()?, code))).collect();
    if errors.is_empty() {
        return Ok(());
    }
    writeln!(out, "<section><h2 id=\"errors\">Related errors</h2>")?;
    errors.sort_unstable();
    write!(out, "<ul class=\"chips\">")?;
    for (name, code) in errors {
        let class = match code.is_retriable() {
            Some(true) => "retriable",
            _ => "final",
        };
        write!(
            out,
            "<li><a class=\"{class}\" href=\"{ERRORS}#{name}\" title=\"{}\">{name}</a></li>",
            Markup(code.meaning().unwrap_or_default())
        )?;
    }
    writeln!(out, "</ul>")?;
    writeln!(
        out,
        "<p class=\"key\"><b class=\"retriable\">retriable</b>\
         <b class=\"final\">not retriable</b></p></section>"
    )
}

/// Writes the APIs as links.
pub(super) fn api_chips<'m>(
    out: &mut String,
    entries: impl Iterator<Item = &'m ApiEntry>,
) -> fmt::Result {
    write!(out, "<ul class=\"chips\">")?;
    for entry in entries {
        write!(out, "<li><a href=\"{}\">{}</a></li>", entry.page(), Markup(&entry.name))?;
    }
    writeln!(out, "</ul>")
}

/// Writes the rules of one version of the response, if it has any.
pub(super) fn response_rules(out: &mut String, entry: &ApiEntry, version: i16) -> fmt::Result {
    let rules = descriptions(entry.api, version);
    if rules.is_empty() {
        return Ok(());
    }
    writeln!(out, "<section><h2 id=\"rules\">Rules of the v{version} response</h2>")?;
    writeln!(out, "<p class=\"prose\">{}</p>\n<ul class=\"prose\">", Markup(RULES_INTRO))?;
    for (severity, text) in rules {
        write!(out, "<li><span class=\"tag\">{}</span> ", severity.name())?;
        link_errors(out, &text)?;
        writeln!(out, "</li>")?;
    }
    writeln!(out, "</ul></section>")
}
