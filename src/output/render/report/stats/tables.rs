//! Statistics tables as text.

use std::fmt::{self, Write};

use super::{
    bytes,
    chart::{self, Glyphs, chart},
    count, date_time, latency,
    text_table::{Align, LineWidth, TextTable},
};
use crate::analysis::model::escape_str;
use crate::analysis::stats::{
    Attribution, Attributions, By, EntityTable, Key, Quantiles, Row, Software, Table, Tally,
};
use crate::output::render::text::{Palette, wrap};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;
use crate::source::session::Entity;

/// How many rows of a table are shown.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RowLimit {
    /// The first rows, followed by a count of the omitted ones.
    Top(usize),
    All,
}

impl RowLimit {
    /// How many of `n` rows are shown.
    pub(super) fn of(self, n: usize) -> usize {
        match self {
            RowLimit::Top(limit) => n.min(limit),
            RowLimit::All => n,
        }
    }
}

/// The number of rows shown. The chart is never truncated, since a missing bar would suggest no
/// traffic.
pub(super) fn shown(table: &Table, row_limit: RowLimit) -> usize {
    match table.by {
        By::Time => table.rows.len(),
        _ => row_limit.of(table.rows.len()),
    }
}

/// Writes one table, with columns for shared exchanges and accepted records.
pub(crate) fn table_text(
    out: &mut impl Write,
    table: &Table,
    attributions: &Attributions,
    palette: Palette,
    glyphs: Glyphs,
    row_limit: RowLimit,
    line_width: LineWidth,
) -> fmt::Result {
    let bold = palette.title();
    if table.by == By::Time {
        writeln!(out, "{bold}{}{bold:#}", chart::title(table))?;
        return chart(out, table, palette, glyphs, line_width.columns());
    }
    writeln!(out, "{bold}{}{bold:#}", title(table.by))?;
    let shown = shown(table, row_limit);
    let visible = table.rows.iter().take(shown);
    let visible = visible.map(|row| (row, attributions.get(&row.key)));
    rows(table.by, visible.clone())
        .within(line_width, DROPPABLE_COLUMNS)
        .write(out, palette)?;
    if shown < table.rows.len() {
        writeln!(out, "  {}", glyphs.and_more(table.rows.len() - shown))?;
    }
    let is_shared = visible
        .filter_map(|(_, of)| of)
        .any(|of| of.shared_exchanges > 0);
    match is_shared {
        true => shared_note(out, title(table.by), palette, line_width),
        false => Ok(()),
    }
}

/// Writes the table of groups or transactional ids.
pub(crate) fn entity_table_text(
    out: &mut impl Write,
    table: &EntityTable,
    palette: Palette,
    glyphs: Glyphs,
    row_limit: RowLimit,
    line_width: LineWidth,
) -> fmt::Result {
    let (title, heading) = match table.entity {
        Entity::Group => ("groups", "group"),
        Entity::TransactionalId => ("transactional ids", "transactional id"),
    };
    let bold = palette.title();
    writeln!(out, "{bold}{title}{bold:#}")?;
    let mut head = vec![(heading, Align::Left)];
    head.extend(METRIC_COLUMNS.map(|name| (name, Align::Right)));
    let mut text = TextTable::new(head);
    let shown = row_limit.of(table.rows.len());
    let visible = table.rows.iter().take(shown);
    for row in visible.clone() {
        let metrics = Metrics {
            latency: row.tally.latency.without_waits(),
            errors: row.tally.errors,
            shared_exchanges: row.shared_exchanges,
            ..Metrics::default()
        };
        let mut cells = vec![escape_str(&row.id)];
        cells.extend(metric_cells(&row.tally, metrics));
        text.push(cells);
    }
    text.within(line_width, DROPPABLE_COLUMNS)
        .write(out, palette)?;
    if shown < table.rows.len() {
        writeln!(out, "  {}", glyphs.and_more(table.rows.len() - shown))?;
    }
    match visible.map(|row| row.shared_exchanges).any(|n| n > 0) {
        true => shared_note(out, title, palette, line_width),
        false => Ok(()),
    }
}

/// Explains the `shared` column of the table of `subjects`.
fn shared_note(
    out: &mut impl Write,
    subjects: &str,
    palette: Palette,
    line_width: LineWidth,
) -> fmt::Result {
    let dim = palette.dim();
    let note = format!("shared: exchanges with several {subjects}, counted in full for each");
    let lines = match line_width {
        LineWidth::Bound(columns) => wrap(&note, columns.saturating_sub(2)),
        LineWidth::Free(_) => vec![note],
    };
    lines
        .iter()
        .try_for_each(|line| writeln!(out, "  {dim}{line}{dim:#}"))
}

fn title(by: By) -> &'static str {
    match by {
        By::Api => "APIs",
        By::Client => "clients",
        By::Topic => "topics",
        By::Partition => "partitions",
        By::Connection => "connections",
        By::Server => "servers",
        By::Error => "errors",
        By::Time => "times",
    }
}

/// The columns that identify a row.
fn subject(by: By) -> Vec<(&'static str, Align)> {
    use Align::{Left, Right};
    match by {
        By::Api => vec![("API", Left), ("v", Right)],
        By::Client => vec![("client id", Left), ("software", Left), ("from", Left)],
        By::Topic => vec![("topic", Left)],
        By::Partition => vec![("partition", Left)],
        By::Connection => vec![("conn", Right), ("client", Left), ("server", Left)],
        By::Server => vec![("server", Left), ("node", Right)],
        By::Error => vec![("error", Left), ("API", Left)],
        By::Time => vec![("time", Left)],
    }
}

/// Columns to drop, in this order, when a table does not fit.
const DROPPABLE_COLUMNS: &[&str] = &[
    "record B",
    "accepted",
    "produced",
    "fetched",
    "p90",
    "request B",
    "response B",
    "from",
    "p50",
    "software",
];

/// The numeric columns. Those that do not apply to a table are empty and so omitted.
const METRIC_COLUMNS: [&str; 15] = [
    "exchanges",
    "shared",
    "request B",
    "response B",
    "produced",
    "accepted",
    "fetched",
    "record B",
    "p50",
    "p90",
    "p99",
    "max",
    "unanswered",
    "errors",
    "malformed",
];

fn rows<'r>(by: By, table: impl Iterator<Item = (&'r Row, Option<&'r Attribution>)>) -> TextTable {
    let mut head = subject(by);
    head.extend(METRIC_COLUMNS.map(|name| (name, Align::Right)));
    if by == By::Error {
        head.push(("first", Align::Right));
    }
    let mut rows = TextTable::new(head);
    for (row, attribution) in table {
        let mut cells = key_cells(row);
        let metrics = Metrics {
            latency: by.latency(&row.tally),
            // In the table of errors this would only repeat the exchange count.
            errors: if by == By::Error { 0 } else { row.tally.errors },
            shared_exchanges: attribution.map_or(0, |of| of.shared_exchanges),
            accepted: attribution.map(|of| of.accepted),
            record_bytes: row.record_bytes,
        };
        cells.extend(metric_cells(&row.tally, metrics));
        if by == By::Error {
            cells.push(row.tally.first.to_string());
        }
        rows.push(cells);
    }
    rows
}

/// The escaped cells that identify a row.
pub(crate) fn key_cells(row: &Row) -> Vec<String> {
    match &row.key {
        Key::Api { key, version } => vec![ApiKey(*key).to_string(), version.to_string()],
        Key::SaslToken => vec!["SASL token".to_owned(), String::new()],
        Key::Orphan => vec!["response".to_owned(), String::new()],
        Key::Client {
            client_id,
            software,
        } => {
            let from = match (row.hosts.first(), row.hosts.len()) {
                (Some(host), 1) => host.to_string(),
                (_, n) => format!("{n} addresses"),
            };
            let client_id = match client_id {
                Some(client_id) => escape_str(client_id),
                None => "(none)".to_owned(),
            };
            vec![client_id, software_text(software.as_ref()), from]
        }
        Key::Topic(topic) => vec![escape_str(topic)],
        Key::Partition(topic, partition) => vec![format!("{}-{partition}", escape_str(topic))],
        Key::Connection(n) => {
            let (client, server) = match row.ends {
                Some((client, server)) => (client.to_string(), server.to_string()),
                None => Default::default(),
            };
            vec![n.to_string(), client, server]
        }
        Key::Server(server) => vec![
            server.to_string(),
            row.node.map_or(String::new(), |node| node.to_string()),
        ],
        Key::Error { code, api } => vec![
            ErrorCode(*code).to_string(),
            api.map_or(String::new(), |api| ApiKey(api).to_string()),
        ],
        Key::Time(start) => vec![date_time(*start)],
    }
}

/// The escaped name and version of client software.
fn software_text(software: Option<&Software>) -> String {
    software.map_or(String::new(), |software| {
        let text = format!(
            "{} {}",
            escape_str(&software.name),
            escape_str(&software.version)
        );
        text.trim().to_owned()
    })
}

/// The figures of a row that depend on its table.
#[derive(Clone, Copy, Default)]
struct Metrics {
    latency: Option<Quantiles>,
    errors: u64,
    shared_exchanges: u64,
    accepted: Option<u64>,
    record_bytes: u64,
}

fn metric_cells(tally: &Tally, metrics: Metrics) -> [String; METRIC_COLUMNS.len()] {
    let [p50, p90, p99, max] = quantiles(metrics.latency);
    [
        tally.exchanges.to_string(),
        count(metrics.shared_exchanges),
        bytes(tally.request_bytes),
        bytes(tally.response_bytes),
        count(tally.produced),
        metrics
            .accepted
            .filter(|_| tally.produced > 0)
            .map_or(String::new(), |n| n.to_string()),
        count(tally.fetched),
        match metrics.record_bytes {
            0 => String::new(),
            n => bytes(n),
        },
        p50,
        p90,
        p99,
        max,
        count(tally.unanswered),
        count(metrics.errors),
        count(tally.malformed),
    ]
}

pub(crate) fn quantiles(quantiles: Option<Quantiles>) -> [String; 4] {
    let Some(quantiles) = quantiles else {
        return Default::default();
    };
    let approx = |nanos| match quantiles.exact {
        true => latency(nanos),
        false => format!("~{}", latency(nanos)),
    };
    [
        approx(quantiles.p50),
        approx(quantiles.p90),
        approx(quantiles.p99),
        latency(quantiles.max),
    ]
}
