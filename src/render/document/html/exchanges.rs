//! The table of exchanges, and the heading of each exchange's section.

use std::fmt;

use super::facts;
use crate::render::{document::section::Fact, text::Markup};

/// Writes a table of exchanges. Each row holds the exchange number, whether the page includes its
/// messages (making the row a link), and the cells.
pub fn exchange_list(
    out: &mut dyn fmt::Write,
    headings: &[String],
    rows: &mut dyn Iterator<Item = (usize, bool, Vec<String>)>,
) -> fmt::Result {
    write!(
        out,
        "<section class=\"exchanges\" aria-label=\"Exchanges\"><div class=\"scroll\" \
         tabindex=\"0\" role=\"region\" aria-label=\"List of exchanges\">\
         <table><thead><tr>"
    )?;
    for head in headings {
        write!(out, "<th scope=\"col\">{}</th>", Markup(head))?;
    }
    writeln!(out, "</tr></thead><tbody>")?;
    for (n, is_included, cells) in rows {
        write!(out, "<tr>")?;
        for (idx, cell) in cells.iter().enumerate() {
            match idx {
                0 if is_included => {
                    write!(out, "<td><a href=\"#x{n}\">{}</a></td>", Markup(cell))?;
                }
                _ => write!(out, "<td>{}</td>", Markup(cell))?,
            }
        }
        writeln!(out, "</tr>")?;
    }
    writeln!(out, "</tbody></table></div></section>")
}

/// Opens the section of exchange `n`. The caller closes it with `</section>`.
pub fn exchange_open(
    out: &mut dyn fmt::Write,
    n: usize,
    title: &str,
    about: &[Fact],
) -> fmt::Result {
    writeln!(
        out,
        "<section class=\"exchange\" id=\"x{n}\"><h2><a class=\"number\" href=\"#x{n}\">{n}</a> \
         {}</h2>",
        Markup(title)
    )?;
    facts(out, about)
}
