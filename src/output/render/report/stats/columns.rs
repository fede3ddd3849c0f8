//! The columns and cells of the statistics tables, for both the CLI and the TUI.

use std::array;

use super::{
    cells::{
        TableCell, TableColumn, Tone, address_column, bytes, count, errors, name, name_list,
        number, number_column, text, text_column,
    },
    date_time, latency,
};
use crate::analysis::model::{escape_str, timestamp};
use crate::analysis::stats::{
    Attribution, By, Key, PartitionTrouble, Precisions, Quantiles, Replication, Row, Sort, Tally,
};
use crate::protocol::event::Text;
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;
use crate::source::session::{Entity, Precision, Software};

/// The title of the column that says what is wrong with a partition.
pub(crate) const PARTITION_STATE: &str = "state";

/// The columns that identify a row, in the order of [`key_cells`].
pub(crate) fn key_columns(by: By) -> Vec<TableColumn> {
    match by {
        By::Api => vec![text_column("API", 24, 0), number_column("v", "v", 6)],
        By::Client => vec![
            text_column("client id", 24, 0),
            text_column("software", 12, 3),
            address_column("from", 15),
        ],
        By::Topic => vec![text_column("topic", 24, 0)],
        By::Partition => vec![
            text_column("partition", 28, 0),
            address_column(PARTITION_STATE, 1),
            number_column("leader", "leader", 4),
            text_column("replicas", 8, 6),
            text_column("ISR", 8, 5),
            text_column("as of", 8, 10),
        ],
        By::Connection => vec![
            number_column("conn", "conn", 0),
            address_column("client", 6),
            address_column("server", 8),
        ],
        By::Server => vec![address_column("server", 0), number_column("node", "node", 6)],
        By::Host => vec![address_column("host", 0), text_column("client ids", 14, 2)],
        By::Error => vec![text_column("error", 34, 0), text_column("API", 16, 1)],
        By::Time => vec![text_column("time", 12, 0)],
        By::Entity(Entity::Group) => vec![text_column("group", 24, 0)],
        By::Entity(Entity::TransactionalId) => vec![text_column("transactional id", 24, 0)],
    }
}

/// The escaped cells that identify a row.
pub(crate) fn key_cells(row: &Row) -> Vec<TableCell> {
    const MAX_LISTED_IDS: usize = 3;
    let is_inferred = row.attribution.is_some_and(|of| of.is_inferred);
    let topic = |name, suffix: &str| text(Text::topic(&escape_str(name), suffix, is_inferred));
    let optional = |words: Option<String>| text(words.unwrap_or_default());
    match &row.key {
        Key::Api { key, version } => {
            vec![text(ApiKey(*key).to_string()), text(version.to_string())]
        }
        Key::SaslToken => vec![text("SASL token"), TableCell::missing()],
        Key::Orphan => vec![text("response"), TableCell::missing()],
        Key::Client { client_id, software } => {
            let from = match (row.hosts.first(), row.hosts.len()) {
                (Some(host), 1) => host.to_string(),
                (_, n) => format!("{n} addresses"),
            };
            let client_id = client_id.as_deref().map_or_else(|| text("(none)"), name);
            vec![client_id, text(software_text(software.as_ref())), text(from)]
        }
        Key::Topic(name) => vec![topic(name, "")],
        Key::Partition(name, partition) => {
            let brokers = row.replication.as_ref().map(replication_cells);
            let brokers = brokers.unwrap_or_else(|| array::from_fn(|_| TableCell::missing()));
            [topic(name, &format!("-{partition}"))].into_iter().chain(brokers).collect()
        }
        Key::Connection(n) => {
            let ends = row.ends.map(|(client, server)| (client.to_string(), server.to_string()));
            let (client, server) = ends.unzip();
            vec![text(n.to_string()), optional(client), optional(server)]
        }
        Key::Server(server) => {
            vec![text(server.to_string()), optional(row.node.map(|node| node.to_string()))]
        }
        Key::Host(host) => {
            let ids = Vec::from_iter(row.client_ids.iter().map(|id| Text::name(&escape_str(id))));
            vec![text(host.to_string()), name_list(&ids, MAX_LISTED_IDS, "client id")]
        }
        Key::Error { code, api } => vec![
            text(ErrorCode(*code).to_string()),
            optional(api.map(|api| ApiKey(api).to_string())),
        ],
        Key::Time(start) => vec![text(date_time(*start))],
        Key::Id(id) => vec![name(id)],
    }
}

fn replication_cells(of: &Replication) -> [TableCell; 5] {
    let nodes = |ids: &[i64]| text(Vec::from_iter(ids.iter().map(i64::to_string)).join(","));
    let state = of.trouble().map(|trouble| {
        let tone = if trouble == PartitionTrouble::Offline { Tone::Error } else { Tone::Warning };
        TableCell::number(trouble.name(), trouble as i64).toned(tone)
    });
    let time = timestamp(of.time).strftime("%T").to_string();
    [
        state.unwrap_or_else(TableCell::missing),
        of.leader.map_or_else(TableCell::missing, number),
        nodes(&of.replicas),
        nodes(&of.in_sync),
        TableCell::number(time, of.time).toned(Tone::Dim),
    ]
}

/// The escaped name and version of client software.
fn software_text(software: Option<&Software>) -> String {
    software.map_or_default(|software| {
        let text = format!("{} {}", escape_str(&software.name), escape_str(&software.version));
        text.trim().to_owned()
    })
}

/// The figures of a row.
#[derive(Clone, Copy)]
pub(crate) struct Figures<'a> {
    tally: &'a Tally,
    attribution: Option<Attribution>,
    precisions: Precisions,
    latency: Option<Quantiles>,
    latency_without_waits: Option<Quantiles>,
    is_of_error: bool,
}

/// The title of the column by which partitions are sorted by default.
pub(crate) const RECORD_BYTES: &str = "record B";

/// Computes the cell of one column.
type Figure = fn(&Figures<'_>) -> TableCell;

/// The columns after those that identify a row. One that does not apply is empty, and so omitted.
#[rustfmt::skip]
const FIGURES: [(TableColumn, Figure); 16] = [
    (number_column("exchanges", "count", 1), |it| number(it.tally.exchanges).marked(it.precisions.exchanges)),
    (number_column("shared", "shared", 8), |it| count(it.tally.shared_exchanges).marked(it.precisions.exchanges)),
    (number_column("request B", "req B", 11), |it| it.message_bytes(it.tally.request_bytes).marked(it.precisions.exchanges)),
    (number_column("response B", "resp B", 12), |it| it.message_bytes(it.tally.response_bytes).marked(it.precisions.response_bytes)),
    (number_column(RECORD_BYTES, "rec B", 11), |it| {
        it.attribution.map_or_else(TableCell::missing, |of| bytes(of.record_bytes)).marked(it.precisions.records())
    }),
    (number_column("produced", "produced", 13), |it| count(it.tally.produced).marked(it.precisions.produced)),
    (number_column("accepted", "accepted", 17), |it| {
        let attribution = it.attribution.filter(|_| it.tally.produced > 0);
        attribution.map_or_else(TableCell::missing, |of| number(of.accepted)).marked(it.precisions.outcomes())
    }),
    (number_column("fetched", "fetched", 14), |it| count(it.tally.fetched).marked(it.precisions.fetched)),
    (number_column("p50", "p50", 9), |it| it.quantile(|of| (of.p50, of.exact))),
    (number_column("p90", "p90", 16), |it| it.quantile(|of| (of.p90, of.exact))),
    (number_column("p99", "p99", 3), |it| it.quantile(|of| (of.p99, of.exact))),
    (number_column("max", "max", 4), |it| it.quantile(|of| (of.max, true))),
    (number_column("unanswered", "unans.", 5), |it| count(it.tally.unanswered).marked(it.precisions.unanswered)),
    // In the table of errors, this would repeat the number of exchanges.
    (number_column("errors", "errors", 2), |it| {
        errors(if it.is_of_error { 0 } else { it.tally.errors }).marked(it.precisions.errors)
    }),
    (number_column("malformed", "malf.", 7), |it| errors(it.tally.malformed)),
    (number_column("first", "first", 8), |it| if it.is_of_error { number(it.tally.first) } else { TableCell::missing() }),
];

impl<'a> Figures<'a> {
    pub(crate) fn of_row(by: By, row: &'a Row) -> Self {
        Figures {
            tally: &row.tally,
            attribution: row.attribution,
            precisions: row.tally.precisions,
            latency: by.latency(&row.tally),
            latency_without_waits: row.tally.latency.without_waits(),
            is_of_error: by == By::Error,
        }
    }

    /// The columns that identify a row, then those of the figures, starting with the exchanges.
    /// Those that show the `sort` are never hidden.
    pub(crate) fn columns_after(mut key: Vec<TableColumn>, sort: Option<Sort>) -> Vec<TableColumn> {
        let sorted: &[&str] = match sort {
            None => &[],
            Some(Sort::Exchanges) => &["exchanges"],
            Some(Sort::Bytes) => &["request B", "response B", RECORD_BYTES],
            Some(Sort::Latency) => &["p99"],
            Some(Sort::Errors) => &["errors"],
        };
        key.extend(FIGURES.map(|(column, _)| TableColumn {
            hide_rank: if sorted.contains(&column.title) { 0 } else { column.hide_rank },
            ..column
        }));
        key
    }

    /// The cells of [`Figures::columns_after`].
    pub(crate) fn cells_after(&self, mut key: Vec<TableCell>) -> Vec<TableCell> {
        key.extend(FIGURES.map(|(_, cell)| cell(self)));
        key
    }

    /// Empty for a topic or partition, whose messages also have the data of others, or only list it.
    fn message_bytes(&self, n: u64) -> TableCell {
        if self.attribution.is_some() { TableCell::missing() } else { bytes(n) }
    }

    /// A latency, which is emphasised if it is also slow without the intended waits.
    fn quantile(&self, pick: fn(Quantiles) -> (u64, bool)) -> TableCell {
        let nanos = |of: Option<Quantiles>| of.map_or(0, |of| pick(of).0);
        let unintended = nanos(self.latency).min(nanos(self.latency_without_waits));
        quantile(self.latency, self.precisions.latency, pick).toned(Tone::of_latency(unintended))
    }
}

/// The latency that `pick` returns in nanoseconds, with whether it is exact for the samples that have
/// this `precision`.
pub(crate) fn quantile(
    of: Option<Quantiles>,
    precision: Precision,
    pick: fn(Quantiles) -> (u64, bool),
) -> TableCell {
    of.map(pick).map_or_else(TableCell::missing, |(nanos, is_exact)| {
        let precision = precision.and(Precision::Approximate.when(!is_exact));
        TableCell::number(latency(nanos), nanos).marked(precision)
    })
}
