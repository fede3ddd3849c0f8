//! The table of why each connection ended.

use serde_json::{Value as Json, json};

use super::{
    account::{AccountRow, AccountTable},
    cells::{TableCell, Tone, address_column, name, number, number_column, text, text_column},
    duration, ms, rfc3339,
};
use crate::analysis::history::{
    ExchangeFilter,
    endings::{Endings, Outcome, Reason, TcpConnection},
};
use crate::source::session::{Index, Session};

/// Failed connections come first, and open ones last.
pub(crate) fn endings_table(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
) -> AccountTable {
    let mut connections = Endings::of(session, index).connections;
    // A filter on exchanges says nothing about a connection that has none.
    connections.retain(|connection| {
        connection.exchange_numbers.is_empty() || connection.exchanges().any(|it| keep(&it))
    });
    connections.sort_by_key(|connection| match ending_cells(connection).map(|cell| cell.tone) {
        [_, Tone::Error] => 0,
        [Tone::Error | Tone::Warning, _] => 1,
        [Tone::Normal | Tone::Accent, _] => 2,
        [Tone::Dim, _] => 3,
    });
    AccountTable {
        noun: "connection",
        columns: vec![
            number_column("conn", "conn", 0),
            text_column("client id", 10, 0),
            address_column("client", 10),
            address_column("server", 9),
            text_column("ended", 13, 1),
            number_column("idle", "idle", 4),
            text_column("last request", 12, 5),
            text_column("reason", 19, 2),
        ],
        rows: connections.iter().map(row).collect(),
        note: Some(
            "idle is the silence before the close, or before a request that got no response"
                .to_owned(),
        ),
        ..AccountTable::default()
    }
}

/// How a connection ended, and why.
pub(crate) fn ending_cells(connection: &TcpConnection<'_>) -> [TableCell; 2] {
    let outcome = text(connection.ending.outcome.name()).toned(match connection.ending.outcome {
        Outcome::Refused | Outcome::TimedOut | Outcome::Abandoned => Tone::Error,
        Outcome::Server(_) => Tone::Warning,
        Outcome::Connecting | Outcome::Client(_) => Tone::Normal,
        Outcome::Open => Tone::Dim,
    });
    let reason = connection.ending.reason.map(|reason| {
        text(reason.to_string()).toned(match reason {
            Reason::Shutdown | Reason::Stale | Reason::Idle => Tone::Normal,
            _ => Tone::Error,
        })
    });
    [outcome, reason.unwrap_or_else(TableCell::missing)]
}

/// The ending with all that preceded it; empty while the connection is open.
pub(crate) fn ending_text(connection: &TcpConnection<'_>) -> String {
    let request = connection.last_exchange().filter(|it| it.api.is_some()).map(|it| {
        let label = if connection.is_pending(&it) { "no response to" } else { "last request" };
        format!("{label} {} (exchange {})", it.api_key(), it.n)
    });
    let idle = connection.ending.idle.map(|_| format!("idle for {}", idle_cell(connection).text));
    let reason = connection.ending.reason.map(|reason| reason.to_string());
    let parts = [reason, idle, request].into_iter().flatten();
    Vec::from_iter(parts.filter(|_| connection.ending.outcome != Outcome::Open)).join("; ")
}

fn idle_cell(connection: &TcpConnection<'_>) -> TableCell {
    let over = if connection.ending.is_idle_partial { ">" } else { "" };
    let cell = |idle| TableCell::number(format!("{over}{}", duration(idle)), idle);
    connection.ending.idle.map_or_else(TableCell::missing, cell)
}

/// The first client id of a connection.
fn client_id<'a>(connection: &TcpConnection<'a>) -> Option<&'a str> {
    connection.exchanges().find_map(|it| it.client_id).map(|id| connection.index.name(id))
}

/// Returns a function that builds the JSON line of a connection, and that can outlive the index.
pub(crate) fn ending_json(connection: &TcpConnection<'_>) -> impl Fn() -> Json + use<> {
    let (n, ending, closed) = (connection.n, connection.ending, connection.tcp.close);
    let (client, server) = (connection.info.client, connection.info.server);
    let (client_id, last) = (client_id(connection).map(str::to_owned), connection.last_exchange());
    move || {
        json!({
            "type": "ending",
            "connection": n,
            "client_id": client_id,
            "client": client.to_string(),
            "server": server.to_string(),
            "ended": ending.outcome.name().replace(' ', "-"),
            "time": closed.map(|(time, ..)| rfc3339(time)),
            "idle_ms": ending.idle.map(ms),
            "idle_partial": ending.idle.is_some() && ending.is_idle_partial,
            "n": last.map(|it| it.n),
            "api": last.filter(|it| it.api.is_some()).map(|it| it.api_key().to_string()),
            "unanswered": ending.pending.is_some(),
            "reason": ending.reason.map(Reason::name),
            "message": ending.reason.map(|reason| reason.to_string()),
        })
    }
}

fn row(connection: &TcpConnection<'_>) -> AccountRow {
    let (info, last) = (connection.info, connection.last_exchange());
    let api = last.filter(|it| it.api.is_some()).map(|it| it.api_key().to_string());
    let [outcome, reason] = ending_cells(connection);
    AccountRow {
        id: connection.n.to_string(),
        json: ending_json(connection)(),
        cells: vec![
            number(connection.n),
            name(client_id(connection).unwrap_or_default()),
            text(info.client.to_string()),
            text(info.server.to_string()),
            outcome,
            idle_cell(connection),
            text(api.unwrap_or_default()),
            reason,
        ],
        details: vec![("ended", ending_text(connection))],
        exchanges: connection.exchange_numbers.clone(),
        ..AccountRow::default()
    }
}
