//! The table of who writes to and reads each topic.

use serde_json::json;

use super::{
    account::{AccountRow, AccountTable, note},
    cells::{
        TableCell, TableColumn, address_column, bytes, count, number, number_column, text,
        text_column,
    },
    json::marked,
};
use crate::analysis::history::ExchangeFilter;
use crate::analysis::model::escape_unquoted;
use crate::analysis::stats::{ClientRole, Decompress, topic_clients};
use crate::protocol::event::{SECOND, Text};
use crate::source::session::{Index, Session};

const COLUMNS: [TableColumn; 12] = [
    text_column("topic", 12, 0),
    text_column("role", 8, 0),
    address_column("host", 1),
    text_column("client id", 12, 0),
    text_column("software", 12, 4),
    text_column("group", 12, 2),
    text_column("acks", 4, 3),
    text_column("compression", 6, 3),
    number_column("records", "recs", 10),
    number_column("skipped", "skip", 9),
    number_column("records/s", "rec/s", 1),
    number_column("bytes/s", "B/s", 9),
];

/// The JSON members that missing batches change.
const FIGURES: [&str; 4] = ["records", "bytes", "records_per_second", "bytes_per_second"];

pub(crate) fn topic_clients_table(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
) -> AccountTable {
    clients_table(session, index, keep, None)
}

/// The rows of the topics with this name, or of all.
pub(crate) fn clients_table(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    wanted: Option<&str>,
) -> AccountTable {
    let kept = index.exchanges().filter(|exchange| keep(exchange));
    let (start, end) = kept.fold((i64::MAX, i64::MIN), |(start, end), it| {
        (start.min(it.time()), end.max(it.response.map_or(it.time(), |last| last.last_time)))
    });
    let seconds = Some(end.saturating_sub(start) as f64 / SECOND as f64).filter(|it| *it > 0.0);
    let mut clients = Vec::from_iter(topic_clients(session, index, keep, Decompress::No));
    clients.retain(|((topic, ..), _)| wanted.is_none_or(|name| topic == name));
    // Applications come before replication and Kafka's internal topics.
    clients.sort_by_key(|((topic, role, ..), _)| {
        (topic.starts_with("__"), *role == ClientRole::Follower)
    });
    let has_marks = clients.iter().any(|(_, usage)| usage.precision.is_partial());
    let rows = clients.into_iter().map(|((topic, role, client, group), usage)| {
        let (role, records, precision) = (role.name(), usage.records(), usage.precision);
        let host = client.address.map(|host| host.to_string());
        let software = usage.software.iter();
        let software = Vec::from_iter(software.map(ToString::to_string));
        let acks = usage.acks.iter().map(|&acks| match acks {
            -1 => "all".to_owned(),
            acks => acks.to_string(),
        });
        let codecs = Vec::from_iter(usage.codecs.into_keys());
        let rate = |n: f64| seconds.map(|seconds| (n / seconds * 10.0).round() / 10.0);
        let (records_rate, bytes_rate) = (rate(records as f64), rate(usage.bytes as f64));
        let names = [
            Text::topic(&topic, "", usage.is_inferred),
            role.into(),
            host.as_deref().unwrap_or_default().into(),
            Text::name(client.id),
            Text::joined(", ", &software),
            Text::name(group.as_deref().unwrap_or_default()),
            Text::joined(", ", acks),
            codecs.join(", ").into(),
        ]
        .map(|name| text(name.escaped(escape_unquoted)));
        let figures = [
            number(records).marked(precision),
            count(usage.n_skipped),
            records_rate.map_or_else(TableCell::missing, |rate| {
                TableCell::number(format!("{rate:.1}"), records).marked(precision.derived())
            }),
            bytes_rate.map_or_else(TableCell::missing, |rate| {
                bytes(rate as u64).marked(precision.derived())
            }),
        ];
        AccountRow {
            second_line: None,
            id: format!("{topic:?} {role} {client:?} {group:?}"),
            cells: names.into_iter().chain(figures).collect(),
            details: Vec::new(),
            topic: Some(topic.clone()),
            weight: (false, usage.bytes as i64),
            json: marked(
                json!({
                    "type": "topic-client",
                    "topic": topic,
                    "role": role,
                    "host": host,
                    "client_id": client.id,
                    "software": software,
                    "group": group,
                    "acks": Vec::from_iter(usage.acks),
                    "compression": codecs,
                    "records": records,
                    "skipped": usage.n_skipped,
                    "bytes": usage.bytes,
                    "records_per_second": records_rate,
                    "bytes_per_second": bytes_rate,
                }),
                FIGURES.map(|member| (member, precision)),
            ),
            exchanges: usage.exchanges,
        }
    });
    AccountTable {
        noun: "client",
        columns: COLUMNS.to_vec(),
        rows: rows.collect(),
        note: note(
            "Rates are means over the selected period and include retries. Software is known only \
             where a connection names it in ApiVersions.",
            has_marks,
        ),
        ..AccountTable::default()
    }
}
