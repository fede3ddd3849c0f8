//! What each client did, for the end of `check`, for `stats --by client` and for the TUI.

mod connections;
mod json;
mod lists;
mod recovery;
mod summary;

use std::{
    cmp::Reverse,
    collections::BTreeMap,
    fmt::{self, Write},
};

use serde_json::Value as Json;
use unicode_width::UnicodeWidthStr;

use super::{json::row_json, tables::RowLimit};
use crate::analysis::model::{Truncation, escape_unquoted};
use crate::analysis::stats::{
    Key, Row, Table,
    clients::{ClientAccount, Clients},
};
use crate::output::render::text::{Palette, fitted_width, reflowed, wrap};
use crate::protocol::event::counted;
pub(crate) use summary::Length;
use summary::Summary;

/// A longer name shifts the rest of its own line only.
const MAX_NAME_WIDTH: usize = 30;

/// Writes a line for each client: first those of the findings, then the unusual ones.
pub(crate) fn clients_text(
    out: &mut impl Write,
    clients: &Clients<'_>,
    length: Length,
    palette: Palette,
    row_limit: RowLimit,
    truncation: Truncation,
) -> fmt::Result {
    let width = fitted_width(truncation);
    reflowed(out, truncation, |out| write_clients(out, clients, length, palette, row_limit, width))
}

fn write_clients(
    out: &mut impl Write,
    clients: &Clients<'_>,
    length: Length,
    palette: Palette,
    row_limit: RowLimit,
    width: Option<usize>,
) -> fmt::Result {
    if clients.accounts.is_empty() {
        return Ok(());
    }
    let mut lines = Vec::new();
    for namesakes in clients.accounts.chunk_by(|a, b| a.client.id == b.client.id) {
        for account in namesakes {
            let name = match (escape_unquoted(account.client.id), namesakes) {
                (id, _) if id.is_empty() => host(account),
                (id, [_]) => id,
                (id, _) => format!("{id} at {}", host(account)),
            };
            lines.push((name, Summary::of(&account.activity, length), account));
        }
    }
    lines.sort_by_key(|(_, summary, account)| {
        (account.finding.unwrap_or(usize::MAX), Reverse(summary.rank))
    });
    // Failed attempts appear nowhere else, so as many again are listed beyond the limit.
    let mut rest = lines.split_off(row_limit.of(lines.len()));
    let failed = rest.extract_if(.., |(.., account)| account.activity.has_failed_attempts());
    let mut failed = Vec::from_iter(failed);
    let unlisted = failed.split_off(row_limit.of(failed.len()));
    lines.append(&mut failed);

    let title = palette.title();
    let scope = if clients.is_filtered { " that match, over the whole capture" } else { "" };
    let brokers = if clients.lacks_brokers { ", at the captured brokers" } else { "" };
    writeln!(out, "{title}clients{title:#}{scope}{brokers}")?;
    if let Some(statement) = recovery::statement(&clients.recovery) {
        let width = width.map_or(usize::MAX, |width| width.saturating_sub(2));
        wrap(&statement, width).iter().try_for_each(|line| writeln!(out, "  {line}"))?;
    }
    let widths = lines.iter().map(|(name, ..)| name.width());
    let name_width = widths.filter(|&width| width <= MAX_NAME_WIDTH).max().unwrap_or(0);
    for (name, summary, _) in &lines {
        write_line(out, name, name_width, &summary.text, width)?;
    }
    let failed = match unlisted.len() {
        0 => String::new(),
        n => format!(", {n} with failed connection attempts"),
    };
    match rest.len() + unlisted.len() {
        0 => Ok(()),
        n => {
            let more = counted(n, "more client");
            writeln!(out, "  and {more}{failed} (stats --by client --all)")
        }
    }
}

fn write_line(
    out: &mut impl Write,
    name: &str,
    name_width: usize,
    text: &str,
    width: Option<usize>,
) -> fmt::Result {
    let mut label = format!("{name}{}", " ".repeat(name_width.saturating_sub(name.width())));
    let Some(width) = width else {
        return writeln!(out, "  {label}  {text}");
    };
    let indent = " ".repeat(name_width.min(width / 3));
    if label.width() > indent.len() {
        writeln!(out, "  {name}")?;
        label.clone_from(&indent);
    }
    for line in wrap(text, width.saturating_sub(indent.len() + 4)) {
        writeln!(out, "  {label}  {line}")?;
        label.clone_from(&indent);
    }
    Ok(())
}

fn host(account: &ClientAccount<'_>) -> String {
    account.client.address.map_or_default(|address| address.to_string())
}

/// The accounts that belong to each row of the table by client: one for each host of its client id.
pub(crate) struct RowAccounts<'c>(BTreeMap<&'c str, Vec<&'c ClientAccount<'c>>>);

impl<'c> RowAccounts<'c> {
    pub(crate) fn new(clients: &'c Clients<'c>) -> Self {
        let mut by_id: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for account in &clients.accounts {
            if !account.activity.requests.is_empty() {
                by_id.entry(account.client.id).or_default().push(account);
            }
        }
        RowAccounts(by_id)
    }

    /// The JSON line of a row, with its accounts as the member `activity`. A client id has a row
    /// for each software name, and only the first gets them, so that counts add up.
    pub(crate) fn row_json(&mut self, table: &Table, row: &Row) -> Json {
        let mut line = row_json(table, row);
        let accounts = client_id(&row.key).and_then(|id| self.0.remove(id)).unwrap_or_default();
        if let Json::Object(members) = &mut line {
            members
                .insert("activity".into(), accounts.into_iter().map(json::account_json).collect());
        }
        line
    }

    /// By client id, each host with its escaped summary, the unusual first.
    pub(crate) fn summaries(&self) -> BTreeMap<String, Vec<(String, String)>> {
        let of_id = |accounts: &[&ClientAccount<'_>]| {
            let summary =
                |it: &&ClientAccount<'_>| (host(it), Summary::of(&it.activity, Length::Full));
            let mut all = Vec::from_iter(accounts.iter().map(summary));
            all.sort_by_key(|(_, summary)| Reverse(summary.rank));
            all.into_iter().map(|(host, summary)| (host, summary.text)).collect()
        };
        self.0.iter().map(|(&id, accounts)| (id.to_owned(), of_id(accounts))).collect()
    }
}

/// The id in the key of a row of clients; empty if the client has none.
pub(crate) fn client_id(key: &Key) -> Option<&str> {
    match key {
        Key::Client { client_id, .. } => Some(client_id.as_deref().unwrap_or_default()),
        _ => None,
    }
}
