//! The statistics table of topics, and the tables of one topic's partitions, offsets, clients and codecs.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use serde_json::{Value as Json, json};

use super::{
    TableInput,
    cells::{details, list, names, text, text_column},
    model::{
        Detail, ExchangeSet, RowTarget, RowValues, SortOrder, TableCell, TableData, TableId,
        TableRow, Tone, TopicTable,
    },
    statistics::extended,
};
use crate::analysis::check;
use crate::analysis::model::escape_str;
use crate::analysis::query::text_literal;
use crate::analysis::stats::{By, ClientRole, Decompress, Key, partition_exchanges, topic_clients};
use crate::output::render::wording::{self, AccountTable};
use crate::protocol::event::{Text, counted};
use crate::source::session::{Exchange, Index, canonical};

/// Exchange numbers that the partition rows hold in total, at four bytes each. One Fetch can count
/// towards thousands of partitions.
const MAX_PARTITION_EXCHANGES: u64 = 4_000_000;

/// The groups and client ids that use a topic in one way, with their addresses.
type Users = BTreeMap<Text, BTreeSet<IpAddr>>;

/// All topics, with who writes and reads them.
pub(super) fn topics(input: TableInput<'_>) -> TableData {
    let mut users: BTreeMap<(String, ClientRole), Users> = BTreeMap::new();
    let clients = topic_clients(input.session, input.index, input.keep, Decompress::No);
    for (topic, role, client, group) in clients.into_keys() {
        let name = group.as_deref().or(Some(client.id).filter(|id| !id.is_empty()));
        let name = name.map(Text::name).or_else(|| Some(client.address?.to_string().into()));
        let hosts = users.entry((topic, role)).or_default().entry(name.unwrap_or_default());
        hosts.or_default().extend(client.address.filter(|_| !client.id.is_empty()));
    }
    let hosts = users.values().flat_map(Users::values).flatten();
    let has_hosts = BTreeSet::from_iter(hosts.copied().map(canonical)).len() > 1;
    let columns = vec![
        text_column("topic", 20, 0),
        text_column("producers", 14, 1),
        text_column("consumers", 14, 1),
    ];
    extended(input, &[By::Topic], columns, |row, shown| {
        let Key::Topic(topic) = &row.key else {
            return false;
        };
        if input.filter.is_some_and(|filter| !filter.is_about_topic(topic, input.index)) {
            return false;
        }
        let roles = [ClientRole::Producer, ClientRole::Consumer, ClientRole::Follower];
        let all = roles.map(|role| users.remove(&(topic.to_string(), role)).unwrap_or_default());
        let [producers, consumers, _] = &all;
        shown.cells.push(names(producers.keys(), "producer"));
        shown.cells.push(names(consumers.keys(), "consumer"));
        let described =
            all.each_ref().map(|users| list(users.iter().map(|it| user(it, has_hosts))));
        shown.values = shown.values.with(move || users_json(&all));
        shown.details = details(["producers", "consumers", "followers"].into_iter().zip(described));
        let table = TableId::Topic(topic.to_string(), TopicTable::Partitions);
        shown.target = Some(RowTarget::Table(table));
        true
    })
}

/// A group or client id, with its addresses if the capture `has_hosts` to tell apart.
fn user((name, hosts): (&Text, &BTreeSet<IpAddr>), has_hosts: bool) -> Text {
    let name = name.clone();
    if has_hosts && !hosts.is_empty() { name + " at " + check::list(hosts) } else { name }
}

fn users_json([producers, consumers, followers]: &[Users; 3]) -> Json {
    let names = |users: &Users| Json::from_iter(users.keys().map(Text::as_str));
    let hosts = |users: &Users| json!(BTreeSet::from_iter(users.values().flatten()));
    json!({
        "producers": names(producers),
        "producer_hosts": hosts(producers),
        "consumers": names(consumers),
        "consumer_hosts": hosts(consumers),
        "followers": names(followers),
        "follower_hosts": hosts(followers),
    })
}

pub(super) fn of_topic(input: TableInput<'_>, name: &str, table: TopicTable) -> TableData {
    let (session, index, keep) = (input.session, input.index, input.keep);
    let data = match table {
        TopicTable::Partitions => partitions(input, name),
        TopicTable::Offsets => {
            account(wording::topic_offsets_table(session, index, keep, Some(name)))
        }
        TopicTable::Clients => account(wording::clients_table(session, index, keep, Some(name))),
        TopicTable::Codecs => {
            let keep = |exchange: &Exchange| keep(exchange) && names_topic(index, exchange, name);
            account(wording::topic_codecs_table(session, index, &keep, Some(name)))
        }
    };
    TableData { title: Text::named("topic", &escape_str(name)) + ": " + &data.title, ..data }
}

/// The filter for the exchanges that name a topic.
pub(super) fn topic_filter(name: &str) -> String {
    format!("{} in topics", text_literal(name))
}

fn names_topic(index: &Index, exchange: &Exchange, name: &str) -> bool {
    index.topics(exchange).any(|topic| topic == name || index.inferred_name(topic) == Some(name))
}

/// A row for the whole topic, and one for each partition.
fn partitions(input: TableInput<'_>, name: &str) -> TableData {
    let keep =
        |exchange: &Exchange| (input.keep)(exchange) && names_topic(input.index, exchange, name);
    let input = TableInput { keep: &keep, ..input };
    let (mut indexes, mut n_counted) = (Vec::new(), 0);
    let columns = wording::key_columns(By::Partition);
    let state = columns.iter().position(|column| column.title == wording::PARTITION_STATE);
    let (n_keys, mut has_trouble) = (columns.len(), false);
    let mut data = extended(input, &[By::Topic, By::Partition], columns, |row, shown| {
        shown.target = Some(RowTarget::Filter(topic_filter(name)));
        match &row.key {
            Key::Topic(topic) if **topic == *name => {
                // It stays on top if the rows are sorted by their state.
                shown.cells = vec![text("all"), TableCell::number("", i64::MAX)];
                shown.cells.resize(n_keys, TableCell::missing());
                indexes.push(None);
                true
            }
            Key::Partition(topic, index) => {
                n_counted += row.tally.exchanges;
                has_trouble |= **topic == *name && row.partition_trouble().is_some();
                indexes.extend((**topic == *name).then_some(Some(*index)));
                **topic == *name
            }
            _ => false,
        }
    });
    if has_trouble {
        data.sort = state.map(|column| SortOrder { column, is_descending: true });
    }
    if n_counted > MAX_PARTITION_EXCHANGES {
        let note = "too many exchanges to list by partition: a row opens those of the topic";
        data.note = Some(note.to_owned());
        return data;
    }
    let mut numbers = partition_exchanges(input.session, input.index, input.keep);
    for (row, index) in data.rows.iter_mut().zip(indexes) {
        if let Some(index) = index {
            let label = format!("partition {}-{index}", escape_str(name));
            let own = numbers.remove(&(name.into(), index)).unwrap_or_default();
            if !own.is_empty() {
                row.target = Some(RowTarget::Exchanges(ExchangeSet::of_numbers(label, own)));
            }
        }
    }
    data
}

pub(super) fn account(table: AccountTable) -> TableData {
    let table = table.for_text(|_| true);
    let title = counted(table.rows.len(), table.noun).into();
    let note = table.note.map(|note| Detail::new("", note).toned(Tone::Dim));
    let rows = table.rows.into_iter().map(|row| {
        let first = row.cells.first().map_or("", |cell| &cell.text);
        let exchanges = ExchangeSet::of_numbers(first, row.exchanges);
        TableRow {
            id: row.id,
            cells: row.cells,
            values: RowValues::new(move || row.json.clone()),
            details: details(row.details).into_iter().chain(note.clone()).collect(),
            target: (!exchanges.members.is_empty()).then_some(RowTarget::Exchanges(exchanges)),
            ..TableRow::default()
        }
    });
    TableData {
        title,
        columns: table.columns,
        rows: rows.collect(),
        placeholder: format!("the capture shows no {}", table.noun),
        ..TableData::default()
    }
}
