//! The table of why each connection ended.

use serde_json::json;

use super::{
    account::{AccountRow, AccountTable},
    cells::{TableCell, Tone, number, number_column, text, text_column},
    duration, ms, rfc3339,
};
use crate::analysis::history::{
    ExchangeFilter,
    endings::{Endings, Link, Outcome, Reason},
};
use crate::analysis::model::escape_str;
use crate::source::session::{Index, Session};

/// Failed connections come first, and open ones last.
pub(crate) fn endings_table(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
) -> AccountTable {
    let mut links = Endings::of(session, index).links;
    // A filter on exchanges says nothing about a connection that has none.
    links.retain(|link| link.exchange_numbers.is_empty() || link.exchanges().any(|it| keep(&it)));
    links.sort_by_key(|link| match ending_cells(link).map(|cell| cell.tone) {
        [_, Tone::Error] => 0,
        [Tone::Error | Tone::Warning, _] => 1,
        [Tone::Normal, _] => 2,
        [Tone::Dim, _] => 3,
    });
    AccountTable {
        noun: "connection",
        columns: vec![
            number_column("conn", "conn", 0),
            text_column("client id", 10, 3),
            text_column("client", 15, 10),
            text_column("server", 15, 9),
            text_column("ended", 13, 1),
            number_column("idle", "idle", 4),
            text_column("last request", 12, 5),
            text_column("reason", 19, 2),
        ],
        rows: links.iter().map(row).collect(),
        note: Some(
            "idle is the silence before the close, or before a request that got no response"
                .to_owned(),
        ),
    }
}

/// How a connection ended, and why.
pub(crate) fn ending_cells(link: &Link<'_>) -> [TableCell; 2] {
    let outcome = text(link.ending.outcome.name()).toned(match link.ending.outcome {
        Outcome::Refused | Outcome::TimedOut | Outcome::Abandoned => Tone::Error,
        Outcome::Server(_) => Tone::Warning,
        Outcome::Connecting | Outcome::Client(_) => Tone::Normal,
        Outcome::Open => Tone::Dim,
    });
    let reason = link.ending.reason.map(|reason| {
        text(reason.to_string()).toned(match reason {
            Reason::Shutdown | Reason::Stale | Reason::Idle => Tone::Normal,
            _ => Tone::Error,
        })
    });
    [outcome, reason.unwrap_or_else(TableCell::missing)]
}

/// The ending with all that preceded it; empty while the connection is open.
pub(crate) fn ending_text(link: &Link<'_>) -> String {
    let request = link.last_exchange().filter(|it| it.api.is_some()).map(|it| {
        let label = if link.is_pending(&it) { "no response to" } else { "last request" };
        format!("{label} {} (exchange {})", it.api_key(), it.n)
    });
    let idle = link.ending.idle.map(|_| format!("idle for {}", idle_cell(link).text));
    let reason = link.ending.reason.map(|reason| reason.to_string());
    let parts = [reason, idle, request].into_iter().flatten();
    Vec::from_iter(parts.filter(|_| link.ending.outcome != Outcome::Open)).join("; ")
}

fn idle_cell(link: &Link<'_>) -> TableCell {
    let over = if link.ending.is_idle_partial { ">" } else { "" };
    let cell = |idle| TableCell::number(format!("{over}{}", duration(idle)), idle);
    link.ending.idle.map_or_else(TableCell::missing, cell)
}

fn row(link: &Link<'_>) -> AccountRow {
    let (connection, ending, last) = (link.connection, link.ending, link.last_exchange());
    let client_id = link.exchanges().find_map(|it| it.client_id).map(|id| link.index.name(id));
    let api = last.filter(|it| it.api.is_some()).map(|it| it.api_key().to_string());
    let [outcome, reason] = ending_cells(link);
    AccountRow {
        id: link.n.to_string(),
        json: json!({
            "type": "ending",
            "connection": link.n,
            "client_id": client_id,
            "client": connection.client.to_string(),
            "server": connection.server.to_string(),
            "ended": outcome.text.replace(' ', "-"),
            "time": link.tcp.close.map(|(time, ..)| rfc3339(time)),
            "idle_ms": ending.idle.map(ms),
            "idle_partial": ending.idle.is_some() && ending.is_idle_partial,
            "n": last.map(|it| it.n),
            "api": api,
            "unanswered": ending.pending.is_some(),
            "reason": ending.reason.map(Reason::name),
            "message": ending.reason.map(|reason| reason.to_string()),
        }),
        cells: vec![
            number(link.n),
            text(client_id.map(escape_str).unwrap_or_default()),
            text(connection.client.to_string()),
            text(connection.server.to_string()),
            outcome,
            idle_cell(link),
            text(api.unwrap_or_default()),
            reason,
        ],
        details: vec![("ended", ending_text(link))],
        exchanges: link.exchange_numbers.clone(),
    }
}
