//! The statistics tables of a capture, with the figures of `stats --by`.

use std::{collections::BTreeMap, sync::Arc};

use serde_json::json;

use super::{
    TableInput,
    analysis::Analysis,
    cells::{self, error_details, name, text_column},
    model::{
        Detail, RowTarget, RowValues, SortOrder, TableCell, TableColumn, TableData, TableRow, Tone,
    },
};
use crate::analysis::query::text_literal;
use crate::analysis::stats::{
    By, InferredTopics, Key, Row, Sort, Stats, encrypted, entity_rows, stats,
};
use crate::output::render::{
    clients::client_id,
    merged, settings_by_client, values,
    wording::{self, Figures},
};
use crate::protocol::event::{Text, counted, rounded_size};
use crate::source::session::{Entity, Precision};
use crate::tui::source::stats_filter::row_filter;

/// Maximum number of rows by time.
const TIME_BUCKETS: usize = 40;

/// The table for one dimension.
pub(super) fn by_dimension(input: TableInput<'_>, by: By) -> TableData {
    if by == By::Client {
        return clients(input);
    }
    let mut columns = wording::key_columns(by);
    let n_keys = columns.len();
    columns.extend((by == By::Time).then_some(text_column("traffic", 16, 6)));
    let mut data = extended(input, &[by], columns, |_, _| true);
    if by == By::Time {
        (data.sort, data.bar_column) = (None, Some(n_keys));
    }
    data
}

/// The table by client, whose details say what the client did from each host, and its settings.
fn clients(input: TableInput<'_>) -> TableData {
    let analysis = Analysis::of(input);
    let settings = settings_by_client(input.session, input.index, input.keep);
    let label = if input.is_filtered { "unfiltered" } else { "activity" };
    extended(input, &[By::Client], wording::key_columns(By::Client), |row, shown| {
        let summaries = client_id(&row.key).and_then(|id| analysis.clients.get(id));
        let summaries = summaries.map_or(&[][..], Vec::as_slice);
        let has_several = summaries.len() > 1;
        let first = shown.details.len();
        for (host, text) in summaries {
            let text = if has_several { format!("at {host}: {text}") } else { text.clone() };
            shown.details.push(Detail::new(label, text));
        }
        // The lines of many hosts would push the settings off the screen.
        let at = if has_several { first } else { shown.details.len() };
        let roles = client_id(&row.key).and_then(|id| settings.get(id)).cloned();
        shown.details.splice(at..at, cells::details(roles.unwrap_or_default()));
        true
    })
}

/// The rows of the dimensions `by`, with `columns` before their figures. `extend` completes a row
/// whose cells are so far those of its key, and returns whether to keep it.
pub(super) fn extended(
    input: TableInput<'_>,
    by: &[By],
    columns: Vec<TableColumn>,
    mut extend: impl FnMut(&Row, &mut TableRow) -> bool,
) -> TableData {
    let (session, index, keep) = (input.session, input.index, input.keep);
    let mut stats =
        stats(session, index, keep, by, Sort::Exchanges, TIME_BUCKETS, InferredTopics::ByName);
    let until = input.filter.and_then(|filter| filter.until(session, index));
    stats.add_replication(session, index, keep, until, |_| true);
    let stats = Arc::new(stats);
    let mut rows = Vec::new();
    for (table_idx, table) in stats.tables.iter().enumerate() {
        for (row_idx, row) in table.rows.iter().enumerate() {
            let mut shown = TableRow {
                id: format!("{:?}", row.key),
                cells: subject_cells(row),
                values: row_values(Arc::clone(&stats), table_idx, row_idx),
                details: subject_details(row),
                target: row_filter(table, row).map(RowTarget::Filter),
                ..TableRow::default()
            };
            if extend(row, &mut shown) {
                let figures = Figures::of_row(table.by, row);
                shown.cells = figures.cells_after(shown.cells);
                shown.details.push(Detail::new("traffic", traffic(row)));
                rows.push(shown);
            }
        }
    }
    let noun = by.last().map_or("row", |by| by.name());
    let mut data = finish(input, &stats, noun, columns, rows);
    if by.contains(&By::Partition) {
        let column = data.columns.iter().position(|it| it.title == wording::RECORD_BYTES);
        data.sort = column.map(|column| SortOrder { column, is_descending: true });
    }
    data
}

fn row_values(stats: Arc<Stats>, table_idx: usize, row_idx: usize) -> RowValues {
    RowValues::new(move || {
        let table = stats.tables.get(table_idx);
        let Some((table, row)) = table.and_then(|it| Some((it, it.rows.get(row_idx)?))) else {
            return json!({});
        };
        let line = values::row_json(table, row);
        match row.attribution {
            Some(of) => merged(line, json!({"topic_inferred": of.is_inferred})),
            None => line,
        }
    })
}

/// For each group or transactional id, the figures of the exchanges that name it.
pub(super) fn by_entity(input: TableInput<'_>, entity: Entity) -> BTreeMap<String, Detail> {
    let (session, index, keep) = (input.session, input.index, input.keep);
    let rows = entity_rows(session, index, keep, entity).into_iter().filter_map(|row| {
        let Key::Id(id) = &row.key else { return None };
        let precisions = row.tally.precisions;
        let mut text = marked(precisions.exchanges, row.tally.exchanges, "exchange");
        if row.tally.errors > 0 {
            text += &format!(", {}{} with errors", precisions.errors.mark(), row.tally.errors);
        }
        if let Some(of) = row.tally.latency.without_waits() {
            text += &format!("; {}", wording::quantiles_text(of, precisions.latency));
        }
        Some((id.clone(), Detail::new("traffic", format!("{text}; {}", traffic(&row)))))
    });
    rows.collect()
}

/// The row of an id that requests only mention, such as those of a monitoring tool.
pub(super) fn mentioned_row(entity: Entity, id: String, traffic: Detail, len: usize) -> TableRow {
    let mut cells = vec![name(&id).toned(Tone::Dim)];
    cells.resize(len, TableCell::missing());
    let filter = format!("{} == {}", entity.name(), text_literal(&id));
    let line_type = match entity {
        Entity::Group => "group",
        Entity::TransactionalId => "transactional-id",
    };
    TableRow {
        id: id.clone(),
        cells,
        values: RowValues::new(move || json!({"type": line_type, entity.name(): id})),
        details: vec![traffic],
        target: Some(RowTarget::Filter(filter)),
        ..TableRow::default()
    }
}

/// Adds the columns of figures and the totals of the capture.
fn finish(
    input: TableInput<'_>,
    stats: &Stats,
    noun: &str,
    columns: Vec<TableColumn>,
    mut rows: Vec<TableRow>,
) -> TableData {
    let precisions = stats.total.precisions;
    let sort = SortOrder { column: columns.len(), is_descending: true };
    let totals = Detail::new("total", totals(stats));
    for row in &mut rows {
        row.details.push(totals.clone());
    }
    let mut title = format!(
        "statistics of {}",
        marked(precisions.exchanges, stats.total.exchanges, "exchange")
    );
    if let Some(latency) = stats.total.latency.without_waits() {
        let has_waits = stats.total.latency.waits().next().is_some();
        let scope = if has_waits { " without waits" } else { "" };
        let mark = precisions.latency.mark();
        title.push_str(&format!(", p99 {mark}{}{scope}", wording::latency(latency.p99)));
    }
    let notes = caveats(input, stats);
    TableData {
        title: title.into(),
        columns: Figures::columns_after(columns, None),
        rows,
        sort: Some(sort),
        note: (!notes.is_empty()).then(|| notes.join("; ")),
        placeholder: match stats.total.exchanges {
            0 => "no exchanges".to_owned(),
            _ => format!("no {noun}s in these exchanges"),
        },
        ..TableData::default()
    }
}

/// The totals that the title has no room for.
fn totals(stats: &Stats) -> String {
    let precisions = stats.total.precisions;
    let mut text = counted(stats.n_connections, "connection");
    if let Some((first, last)) = stats.span {
        text.push_str(&format!(" in {}", wording::duration(last.saturating_sub(first))));
    }
    let latencies = &stats.total.latency;
    if let Some(quantiles) = latencies.without_waits() {
        let p50 =
            wording::quantile(Some(quantiles), precisions.latency, |of| (of.p50, of.exact)).text;
        let max = wording::quantile(Some(quantiles), precisions.latency, |of| (of.max, true)).text;
        text.push_str(&format!(", p50 {p50}, max {max}"));
    }
    text.extend(wording::excluded_waits(latencies).map(|waits| format!("; {waits}")));
    text
}

/// What the figures do not show.
fn caveats(input: TableInput<'_>, stats: &Stats) -> Vec<String> {
    let latencies = &stats.total.latency;
    let stalls = latencies.stalls();
    let stalled = stalls.longest.map(|longest| {
        format!(
            "{} stalled after the first byte, up to {} (exchange {})",
            counted(stalls.count, "response"),
            wording::duration(longest.to_last),
            longest.n
        )
    });
    let omitted = [
        (latencies.n_backwards(), "response", "captured before the request"),
        (encrypted(input.index).len() as u64, "TLS connection", "not decrypted"),
    ];
    let omitted = omitted.into_iter().filter(|(n, ..)| *n > 0);
    let omitted = omitted.map(|(n, noun, what)| format!("{} {what}", counted(n, noun)));
    stalled.into_iter().chain(omitted).collect()
}

fn subject_cells(row: &Row) -> Vec<TableCell> {
    if let Key::Time(start) = row.key {
        let bar = TableCell::number("", row.tally.exchanges).toned(Tone::Accent);
        return vec![cells::time(start), bar];
    }
    wording::key_cells(row)
}

fn subject_details(row: &Row) -> Vec<Detail> {
    match row.key {
        Key::Error { code, .. } => error_details(code),
        // These may be truncated or hidden in the row.
        Key::Client { .. } => {
            let names = wording::key_cells(row).into_iter().map(|cell| cell.text);
            vec![Detail::new("client", Text::joined(", ", names))]
        }
        Key::Host(_) => {
            let ids = cells::list(row.client_ids.iter().map(|id| Text::name(id)));
            cells::details([("client ids", ids)])
        }
        Key::Partition(..) if row.replication.is_some() => {
            let cells =
                wording::key_columns(By::Partition).into_iter().zip(wording::key_cells(row));
            let facts = cells.skip(1).filter(|(_, cell)| cell.has_value());
            let facts = facts.map(|(column, cell)| format!("{} {}", column.title, cell.text));
            vec![Detail::new("metadata", Vec::from_iter(facts).join("; "))]
        }
        _ => Vec::new(),
    }
}

/// The figures whose columns a narrow screen hides.
fn traffic(row: &Row) -> String {
    let (tally, n_rejected) = (&row.tally, row.attribution.map_or(0, |of| of.failed));
    let precisions = tally.precisions;
    let size = |precision: Precision, n| format!("{}{}", precision.mark(), rounded_size(n));
    let mut parts = vec![match row.record_bytes() {
        Some(n) => format!("{} of records", size(precisions.records(), n)),
        None => format!(
            "{} of requests, {} of responses",
            size(precisions.exchanges, tally.request_bytes),
            size(precisions.response_bytes, tally.response_bytes)
        ),
    }];
    let counts = [
        (tally.produced, precisions.produced, "record", "produced"),
        (n_rejected, precisions.outcomes(), "record", "rejected"),
        (tally.fetched, precisions.fetched, "record", "fetched"),
        (tally.unanswered, precisions.unanswered, "request", "unanswered"),
        (tally.latency.stalls().count, precisions.latency, "response", "stalled"),
        (tally.malformed, Precision::Exact, "exchange", "malformed"),
        (tally.shared_exchanges, precisions.exchanges, "exchange", "also counted in other rows"),
    ];
    for (n, precision, noun, what) in counts.into_iter().filter(|(n, ..)| *n > 0) {
        parts.push(format!("{} {what}", marked(precision, n, noun)));
    }
    parts.join(", ")
}

/// A count with its mark and its noun.
fn marked(precision: Precision, n: u64, noun: &str) -> String {
    format!("{}{}", precision.mark(), counted(n, noun))
}
