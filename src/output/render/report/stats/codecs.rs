//! The table of how each client batches and compresses the records of each topic.

use std::{cmp::Reverse, collections::BTreeMap};

use serde_json::json;

use super::{
    account::{AccountRow, AccountTable, note},
    cells::{TableCell, TableColumn, bytes, number, number_column, text, text_column},
    json::marked,
};
use crate::analysis::history::ExchangeFilter;
use crate::analysis::model::escape_unquoted;
use crate::analysis::stats::{BatchTotals, ClientRole, Decompress, topic_clients};
use crate::protocol::event::Text;
use crate::source::session::{Index, Precision, Session};

const COLUMNS: [TableColumn; 9] = [
    text_column("client id", 12, 0),
    text_column("topic", 12, 0),
    text_column("role", 8, 2),
    text_column("codec", 6, 0),
    number_column("batches", "batches", 3),
    number_column("bytes", "bytes", 9),
    number_column("records/batch", "rec/batch", 1),
    number_column("bytes/batch", "B/batch", 1),
    number_column("ratio", "ratio", 1),
];

const NOTE: &str = "The ratio is the size of the batches without compression, divided by their size \
    on the wire. Retries count again, and transaction markers do not count.";

/// What identifies a row. Hosts that share a client id are added up.
#[derive(PartialEq, Eq, PartialOrd, Ord, Debug)]
struct Subject<'a> {
    client_id: &'a str,
    topic: String,
    role: &'static str,
    codec: &'static str,
}

#[derive(Default)]
struct Batching {
    totals: BatchTotals,
    precision: Precision,
    exchanges: Vec<u32>,
    is_inferred: bool,
}

pub(crate) fn codecs_table(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
) -> AccountTable {
    topic_codecs_table(session, index, keep, None)
}

/// The rows of the topics with this name, or of all, those with the most bytes first.
pub(crate) fn topic_codecs_table(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    wanted: Option<&str>,
) -> AccountTable {
    let mut clients = topic_clients(session, index, keep, Decompress::Yes);
    clients.retain(|(topic, ..), _| wanted.is_none_or(|name| topic == name));
    // A host that lacks batches may lack those of any codec.
    let mut precisions: BTreeMap<(&str, &str, ClientRole), Precision> = BTreeMap::new();
    for ((topic, role, client, _), usage) in &clients {
        let precision = precisions.entry((client.id, topic, *role)).or_default();
        *precision = precision.and(usage.precision);
    }
    let mut rows: BTreeMap<Subject<'_>, Batching> = BTreeMap::new();
    for ((topic, role, client, _), usage) in &clients {
        for (&codec, totals) in &usage.codecs {
            let subject =
                Subject { client_id: client.id, topic: topic.clone(), role: role.name(), codec };
            let row = rows.entry(subject).or_default();
            row.totals.add(totals);
            row.precision = precisions.get(&(client.id, topic, *role)).copied().unwrap_or_default();
            row.exchanges.extend(&usage.exchanges);
            row.is_inferred |= usage.is_inferred;
        }
    }
    let has_marks = rows.values().any(|row| row.precision.is_partial());
    let mut rows = Vec::from_iter(rows);
    rows.sort_by_key(|(_, row)| Reverse(row.totals.n_bytes));
    AccountTable {
        noun: "codec",
        columns: COLUMNS.to_vec(),
        rows: rows.into_iter().map(|(subject, batching)| row(subject, batching)).collect(),
        note: note(NOTE, has_marks),
        ..AccountTable::default()
    }
}

fn row(subject: Subject<'_>, batching: Batching) -> AccountRow {
    let Batching { totals, precision, exchanges, is_inferred } = batching;
    let per_batch = |n: f64| (10.0 * n / totals.n_batches as f64).round() / 10.0;
    let records_per_batch = per_batch(totals.n_records as f64);
    let bytes_per_batch = per_batch(totals.n_bytes as f64);
    let (ratio, of_batches) = totals.ratio().unzip();
    let ratio = ratio.map(|ratio| (100.0 * ratio).round() / 100.0);
    let of_means = precision.derived();
    let of_ratio = if subject.codec == "none" {
        Precision::Exact
    } else {
        of_means.and(of_batches.unwrap_or_default())
    };
    let decimal = |value: f64, digits: usize| {
        TableCell::number(format!("{value:.digits$}"), (100.0 * value) as i64)
    };
    let cells = vec![
        text(Text::name(subject.client_id).escaped(escape_unquoted)),
        text(Text::topic(&subject.topic, "", is_inferred).escaped(escape_unquoted)),
        text(subject.role),
        text(subject.codec),
        number(totals.n_batches).marked(precision),
        bytes(totals.n_bytes).marked(precision),
        decimal(records_per_batch, 1).marked(of_means),
        bytes(bytes_per_batch.round() as u64).marked(of_means),
        ratio.map_or_else(TableCell::missing, |ratio| decimal(ratio, 2).marked(of_ratio)),
    ];
    let json = json!({
        "type": "codec",
        "client_id": subject.client_id,
        "topic": subject.topic,
        "role": subject.role,
        "codec": subject.codec,
        "batches": totals.n_batches,
        "records": totals.n_records,
        "bytes": totals.n_bytes,
        "records_per_batch": records_per_batch,
        "bytes_per_batch": bytes_per_batch,
        "compression_ratio": ratio,
    });
    let members = [
        ("batches", precision),
        ("records", precision),
        ("bytes", precision),
        ("records_per_batch", of_means),
        ("bytes_per_batch", of_means),
        ("compression_ratio", of_ratio),
    ];
    AccountRow {
        id: format!("{subject:?}"),
        cells,
        exchanges,
        json: marked(json, members),
        topic: Some(subject.topic),
        ..AccountRow::default()
    }
}
