//! The page that explains how each wire type is encoded, with example bytes.

mod headers;
mod lengths;
mod numbers;
mod records;
mod tags;
mod varints;

use std::fmt::{self, Write};

use super::{
    map::SiteMap,
    template::{Position, SiteSection, Template},
};
use crate::output::render::{Markup, html::page::PageAssets};

/// A section's anchor, title and rendering function.
type Section = (&'static str, &'static str, fn(&mut String, &SiteMap) -> fmt::Result);

const SECTIONS: [Section; 6] = [
    ("numbers", "Fixed-size types", numbers::section),
    ("lengths", "Strings, bytes, arrays, structs", lengths::section),
    ("varints", "Varints", varints::section),
    ("tagged", "Tagged fields", tags::section),
    ("headers", "Messages and their headers", headers::section),
    ("records", "Records", records::section),
];

/// Writes the page.
pub(super) fn page(out: &mut String, map: &SiteMap) -> fmt::Result {
    let template = Template {
        part: SiteSection::Types,
        dress: PageAssets::LAYOUT,
        heading: "Types",
        place: Position::Top,
    };
    template.open(out)?;
    writeln!(
        out,
        "<p class=\"lead\">All numbers are big-endian. A message is a sequence of fields with \
         no names, type tags or padding. The API key and version determine the layout.</p>"
    )?;
    write!(out, "<ul class=\"toc\">")?;
    for (anchor, title, _) in SECTIONS {
        write!(out, "<li><a href=\"#{anchor}\">{}</a></li>", Markup(title))?;
    }
    writeln!(out, "</ul>")?;
    for (anchor, title, section) in SECTIONS {
        writeln!(out, "<section><h2 id=\"{anchor}\">{}</h2>", Markup(title))?;
        section(out, map)?;
        writeln!(out, "</section>")?;
    }
    template.close(out)
}

/// Writes an escaped paragraph.
fn paragraph(out: &mut String, text: &str) -> fmt::Result {
    writeln!(out, "<p class=\"prose\">{}</p>", Markup(text))
}

/// Opens a table, to be closed with [`close_table`]. `label` is for screen readers.
fn open_table(out: &mut String, label: &str, heads: &[&str]) -> fmt::Result {
    write!(
        out,
        "<div class=\"table\" tabindex=\"0\" role=\"region\" aria-label=\"{}\"><table><thead><tr>",
        Markup(label)
    )?;
    for head in heads {
        write!(out, "<th scope=\"col\">{}</th>", Markup(head))?;
    }
    writeln!(out, "</tr></thead><tbody>")
}

fn close_table(out: &mut String) -> fmt::Result {
    writeln!(out, "</tbody></table></div>")
}
