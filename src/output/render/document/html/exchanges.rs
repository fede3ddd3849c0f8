//! The table of exchanges, and the heading of each exchange's section.

use std::{fmt, net::SocketAddr};

use super::facts;
use crate::analysis::{model::ExchangeField, query::default_columns};
use crate::output::render::{document::section::Fact, text::Markup};

/// A longer cell may wrap, so that it does not push the last columns out of view.
const MAX_UNWRAPPED_LEN: usize = 18;

/// The default columns that a narrow window hides if `info` follows them. That column repeats the
/// last two, and the section of each exchange has all three.
const REPEATED_COLUMNS: [ExchangeField; 3] =
    [ExchangeField::Client, ExchangeField::Topics, ExchangeField::Errors];

/// The default columns that a phone shows before `info`. It scrolls sideways to the others.
const PHONE_COLUMNS: [ExchangeField; 2] = [ExchangeField::N, ExchangeField::Api];

/// With more exchanges than this, their messages are folded.
const MAX_UNFOLDED_EXCHANGES: usize = 10;

/// A row of the exchange list.
pub(crate) struct ListRow {
    pub(crate) n: usize,
    /// Whether the document includes the exchange's messages.
    pub(crate) has_messages: bool,
    /// Whether the response has an error code.
    pub(crate) has_error: bool,
    pub(crate) cells: Vec<String>,
}

/// The id of an exchange's row in the table.
pub(crate) fn row_anchor(n: usize) -> String {
    format!("row{n}")
}

/// Like [`exchange_list`], with failed exchanges marked.
pub(crate) fn exchange_table(
    out: &mut dyn fmt::Write,
    headings: &[String],
    rows: &mut dyn Iterator<Item = ListRow>,
) -> fmt::Result {
    write!(
        out,
        "<section class=\"exchanges\" aria-label=\"Exchanges\"><div class=\"scroll\" \
         tabindex=\"0\" role=\"region\" aria-label=\"List of exchanges\">\
         <table><thead><tr>"
    )?;
    let defaults = default_columns().into_iter().map(|column| column.heading);
    let has_info = headings.iter().cloned().eq(defaults.chain(["info".to_owned()]));
    let marks = Vec::from_iter(headings.iter().map(|heading| {
        let is_in = |fields: &[ExchangeField]| fields.iter().any(|it| it.heading() == heading);
        if !has_info || heading == "info" || is_in(&PHONE_COLUMNS) {
            ""
        } else if is_in(&REPEATED_COLUMNS) {
            " data-repeated=\"\""
        } else {
            " data-detail=\"\""
        }
    }));
    for (head, mark) in headings.iter().zip(&marks) {
        write!(out, "<th scope=\"col\"{mark}>{}</th>", Markup(head))?;
    }
    writeln!(out, "</tr></thead><tbody>")?;
    for row in rows {
        let n = row.n;
        let class = if row.has_error { " class=\"failed\"" } else { "" };
        write!(out, "<tr id=\"{}\"{class}>", row_anchor(n))?;
        for (idx, cell) in row.cells.iter().enumerate() {
            let mark = marks.get(idx).copied().unwrap_or_default();
            match idx {
                0 if row.has_messages => {
                    write!(out, "<td><a href=\"#x{n}\">{}</a></td>", Markup(cell))?;
                }
                _ if may_wrap(cell) => {
                    write!(out, "<td class=\"long\"{mark}>{}</td>", Markup(cell))?;
                }
                _ => write!(out, "<td{mark}>{}</td>", Markup(cell))?,
            }
        }
        writeln!(out, "</tr>")?;
    }
    writeln!(out, "</tbody></table></div></section>")
}

/// An address, and a single word such as an API, stay on one line.
fn may_wrap(cell: &str) -> bool {
    let is_word = cell.len() <= 2 * MAX_UNWRAPPED_LEN && cell.chars().all(char::is_alphabetic);
    cell.len() > MAX_UNWRAPPED_LEN && !is_word && cell.parse::<SocketAddr>().is_err()
}

/// Whether the messages of an exchange are shown at once, or when the reader opens them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fold {
    Unfolded,
    /// In `noscript`, which is markup to a browser without scripts. Any other keeps it as text
    /// and builds no elements until the page's script asks for them.
    Folded,
}

impl Fold {
    pub(crate) fn for_exchanges(n_exchanges: usize) -> Fold {
        if n_exchanges > MAX_UNFOLDED_EXCHANGES { Fold::Folded } else { Fold::Unfolded }
    }

    /// Opens the section of exchange `n`, up to its messages.
    pub(crate) fn open(
        self,
        out: &mut dyn fmt::Write,
        n: usize,
        title: &str,
        about: &[Fact],
    ) -> fmt::Result {
        exchange_open(out, n, title, about)?;
        match self {
            Fold::Unfolded => Ok(()),
            Fold::Folded => writeln!(out, "<details><summary>Messages</summary><noscript>"),
        }
    }

    pub(crate) fn close(self, out: &mut dyn fmt::Write) -> fmt::Result {
        match self {
            Fold::Unfolded => writeln!(out, "</section>"),
            Fold::Folded => writeln!(out, "</noscript></details></section>"),
        }
    }
}

/// Opens the section of exchange `n`. The caller closes it with `</section>`.
pub(crate) fn exchange_open(
    out: &mut dyn fmt::Write,
    n: usize,
    title: &str,
    about: &[Fact],
) -> fmt::Result {
    writeln!(
        out,
        "<section class=\"exchange\" id=\"x{n}\"><h2><a class=\"number\" href=\"#x{n}\">#{n}</a> \
         {}</h2>",
        Markup(title)
    )?;
    facts(out, about)
}
