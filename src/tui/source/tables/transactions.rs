//! The table of transactions and idempotent producers, and the tables of their events.

use std::{
    collections::{HashMap, HashSet},
    sync::Arc,
};

use super::{
    TableInput,
    cells::{self, count, details, error_details, list, number, number_column, text, text_column},
    model::{
        Detail, ExchangeSet, RowTarget, TableCell, TableColumn, TableData, TableId, TableRow, Tone,
    },
    statistics::{by_entity, mentioned_row},
    transaction_values::{
        event_values, fault_values, producer_values, transaction_values, with_inferred_names,
    },
};
use crate::analysis::history::topology::Topology;
use crate::analysis::history::{
    transactions::{
        self, Event as TransactionEvent, Outcome, Producer, SequenceAnomaly, SequenceAnomalyKind,
        Transaction, TransactionEventKind, Transactional, Transactions,
    },
    usable::timeline_caveat,
};
use crate::analysis::{model::escape_str, query::text_literal};
use crate::output::render::wording::{self, Known};
use crate::protocol::event::{Text, counted};
use crate::protocol::schema::error_codes::CONCURRENT_TRANSACTIONS;
use crate::source::session::Entity;

const COLUMNS: [TableColumn; 10] = [
    text_column("transactional id", 16, 0),
    number_column("txn", "txn", 6),
    number_column("producer", "producer", 4),
    number_column("epoch", "epoch", 9),
    text_column("outcome", 10, 1),
    text_column("begun", 12, 8),
    number_column("duration", "duration", 3),
    number_column("records", "records", 7),
    number_column("faults", "faults", 2),
    text_column("partitions", 12, 5),
];

/// All transactions and idempotent producers, those with faults first.
pub(super) fn transactions(input: TableInput<'_>) -> TableData {
    let found = Arc::new(selected(input));
    let timelines = timelines(input, &found);
    let mut traffic = by_entity(input, Entity::TransactionalId);
    // Traffic is counted by id alone, so it does not describe an id that several clusters have.
    let mut seen = HashSet::new();
    for repeated in found.ids.iter().filter(|id| !seen.insert(&id.id)) {
        traffic.remove(&*repeated.id);
    }
    let known = Known::of(input.index, input.keep);
    let mut rows = Vec::new();
    for (id_idx, (id, timelines)) in found.ids.iter().zip(&timelines).enumerate() {
        let row = |transaction: Option<(usize, &Transaction)>, entries: &[Entry<'_>]| {
            let (nth, n_faults) =
                (transaction.unzip().0, entries.iter().map(Entry::n_faults).sum());
            let values = transaction_values(&found, id_idx, nth, n_faults, known.written);
            let values = with_inferred_names(values, input.index);
            let (is_troubled, row) = transaction_row(known, id, transaction, entries);
            (is_troubled, TableRow { values, ..row })
        };
        let n_earlier = rows.len();
        for (nth, transaction) in id.transactions.iter().enumerate() {
            let own = timelines.get(&Some(nth)).map_or(&[][..], Vec::as_slice);
            rows.push(row(Some((nth, transaction)), own));
        }
        let outside = timelines.get(&None).map_or(&[][..], Vec::as_slice);
        if id.transactions.is_empty() || outside.iter().any(|entry| entry.n_faults() > 0) {
            rows.push(row(None, outside));
        }
        let of_id = traffic.remove(&*id.id);
        for (_, row) in rows.iter_mut().skip(n_earlier) {
            row.details.extend(of_id.clone());
        }
    }
    let idempotent = found.producers.iter().enumerate().filter(|(_, producer)| {
        let has_batches = !producer.sequences.is_empty() || !producer.faults.is_empty();
        producer.transactional_id.is_none() && has_batches
    });
    let n_idempotent = idempotent.clone().count() as u64;
    rows.extend(idempotent.enumerate().map(|(nth, (idx, producer))| {
        let (n_faults, row) = producer_row(known, nth, producer);
        let values = producer_values(&found, idx, n_faults, known.written);
        (n_faults > 0, TableRow { values: with_inferred_names(values, input.index), ..row })
    }));
    rows.extend(traffic.into_iter().map(|(id, traffic)| {
        let row = mentioned_row(Entity::TransactionalId, id, traffic, COLUMNS.len());
        (false, row)
    }));
    rows.sort_by_key(|&(is_troubled, _)| !is_troubled);
    let n_transactions = found.ids.iter().map(|id| id.transactions.len() as u64);
    TableData {
        title: format!(
            "{}, {}",
            counted(n_transactions.sum::<u64>(), "transaction"),
            counted(n_idempotent, "idempotent producer")
        )
        .into(),
        columns: COLUMNS.to_vec(),
        rows: rows.into_iter().map(|(_, row)| row).collect(),
        note: timeline_caveat(input.index, input.keep),
        placeholder: "no transactions or idempotent producers in these exchanges".to_owned(),
        ..TableData::default()
    }
}

/// The events of the transaction at index `nth` of an id or, without one, of all of the id.
pub(super) fn events(
    input: TableInput<'_>,
    cluster: usize,
    id: &str,
    nth: Option<usize>,
) -> TableData {
    let found = selected(input);
    let mut timelines = found.ids.iter().zip(timelines(input, &found));
    let (timeline, by_transaction) =
        timelines.find(|(timeline, _)| timeline.cluster == cluster && *timeline.id == *id).unzip();
    let mut by_transaction = by_transaction.unwrap_or_default();
    let transaction = timeline.and_then(|timeline| timeline.transactions.get(nth?));
    let mut entries: Vec<Entry<'_>> = match nth {
        Some(_) => by_transaction.remove(&nth).unwrap_or_default(),
        None => by_transaction.into_values().flatten().collect(),
    };
    let namesakes = found.ids.iter().filter(|other| other.cluster != cluster && *other.id == *id);
    let foreign: HashSet<u32> = namesakes.flat_map(|other| &other.connections).copied().collect();
    entries.sort_by_key(Entry::place);
    let own = input.index.exchanges().filter(|exchange| {
        let ids = || input.session.entity_ids(exchange, Entity::TransactionalId);
        transaction.is_none_or(|it| (it.first..=it.last).contains(&exchange.n))
            && !foreign.contains(&exchange.connection)
            && (input.keep)(exchange)
            && ids().iter().any(|named| named == id)
    });
    let numbers = own.map(|exchange| exchange.n);
    let numbers = numbers.chain(entries.iter().map(|entry| entry.place().1));
    let label = match nth {
        Some(nth) => Text::named(&format!("transaction {} of", nth + 1), &escape_str(id)),
        None => Text::named("transactional id", &escape_str(id)),
    };
    let mut table = event_table(input, &entries, Some(id), label, numbers);
    let filter = record_filter(id, transaction);
    table.rows.iter_mut().for_each(|row| row.records = Some(filter.clone()));
    table
}

/// The filter for the records that a transactional id wrote, in one transaction if that is given.
fn record_filter(id: &str, transaction: Option<&Transaction>) -> String {
    let mut filter = format!("transactional_id == {}", text_literal(id));
    if let Some(Transaction { first, last, .. }) = transaction {
        filter += &format!(" && exchange >= {first} && exchange <= {last}");
    }
    filter
}

/// The sequence faults of the idempotent producer that has one in exchange `n`.
pub(super) fn faults(input: TableInput<'_>, producer_id: i64, n: u32) -> TableData {
    let found = selected(input);
    let producers = found.producers.iter();
    let producers = producers.filter(|producer| {
        producer.producer_id == producer_id && producer.faults.iter().any(|fault| fault.n == n)
    });
    let entries = Vec::from_iter(producers.flat_map(|it| &it.faults).map(Entry::SequenceAnomaly));
    let numbers = entries.iter().map(|entry| entry.place().1);
    let label = format!("faults of producer {producer_id}").into();
    event_table(input, &entries, None, label, numbers)
}

/// A line of a timeline.
#[derive(Clone, Copy)]
enum Entry<'a> {
    Event(&'a TransactionEvent),
    SequenceAnomaly(&'a SequenceAnomaly),
}

impl Entry<'_> {
    /// The time and the exchange number.
    fn place(&self) -> (i64, u32) {
        match self {
            Entry::Event(event) => (event.time, event.n),
            Entry::SequenceAnomaly(fault) => (fault.time, fault.n),
        }
    }

    fn text(&self, known: Known<'_>) -> Text {
        match self {
            Entry::Event(event) => wording::transaction_event(event, known),
            Entry::SequenceAnomaly(fault) => wording::fault_text(fault, known.index),
        }
    }

    /// The error code and how often it was returned.
    fn error(&self) -> Option<(i16, u64)> {
        match self {
            Entry::Event(event) => match event.what {
                TransactionEventKind::Failed(failure) => Some((failure.code, failure.count)),
                _ => None,
            },
            Entry::SequenceAnomaly(fault) => match fault.trouble {
                SequenceAnomalyKind::Refused { code } => Some((code, 1)),
                _ => None,
            },
        }
    }

    fn n_faults(&self) -> u64 {
        match self.error() {
            Some((CONCURRENT_TRANSACTIONS, _)) => 0,
            Some((_, count)) => count,
            None => u64::from(matches!(self, Entry::SequenceAnomaly(_))),
        }
    }

    fn tone(&self) -> Tone {
        match (self.n_faults(), self.error()) {
            (0, _) => Tone::Normal,
            (_, Some(_)) => Tone::Error,
            (_, None) => Tone::Warning,
        }
    }
}

/// The entries of one transactional id, by the index of their transaction.
type Timelines<'a> = HashMap<Option<usize>, Vec<Entry<'a>>>;

/// For each transactional id, its events and the sequence faults of its producers.
fn timelines<'a>(input: TableInput<'_>, found: &'a Transactions) -> Vec<Timelines<'a>> {
    // The connection tells apart equal ids in different clusters.
    let mut faults: HashMap<(&str, u32), Vec<&SequenceAnomaly>> = HashMap::new();
    for producer in &found.producers {
        if let Some(id) = &producer.transactional_id {
            // A rejected batch is already an event of its transactional id.
            let own = producer.faults.iter();
            let own =
                own.filter(|fault| !matches!(fault.trouble, SequenceAnomalyKind::Refused { .. }));
            for fault in own {
                if let Some(exchange) = input.index.exchange(fault.n as usize) {
                    faults.entry((id, exchange.connection)).or_default().push(fault);
                }
            }
        }
    }
    let timelines = found.ids.iter().map(|id| {
        let mut timelines = Timelines::new();
        for event in &id.events {
            let own = timelines.entry(event.transaction).or_default();
            own.push(Entry::Event(event));
        }
        let own = id.connections.iter().filter_map(|&n| faults.remove(&(&*id.id, n)));
        for fault in own.flatten() {
            let mut transactions = id.transactions.iter();
            let nth = transactions.rposition(|it| (it.first..=it.last).contains(&fault.n));
            timelines.entry(nth).or_default().push(Entry::SequenceAnomaly(fault));
        }
        timelines
    });
    timelines.collect()
}

/// The row of a transaction, or of what an id did outside any, and whether it needs attention.
fn transaction_row(
    known: Known<'_>,
    id: &Transactional,
    transaction: Option<(usize, &Transaction)>,
    entries: &[Entry<'_>],
) -> (bool, TableRow) {
    let (nth, transaction) = transaction.unzip();
    let name = escape_str(&id.id);
    let cell =
        |of: &dyn Fn(&Transaction) -> TableCell| transaction.map_or_else(TableCell::missing, of);
    let tone = match transaction.map(|it| it.outcome) {
        Some(Outcome::Fenced) => Tone::Error,
        Some(Outcome::Committed | Outcome::Aborted) => Tone::Normal,
        Some(_) => Tone::Warning,
        None => Tone::Dim,
    };
    let (n_faults, faults_cell, mut about) = summarise_faults(known, entries);
    let outcome = transaction.map_or_else(
        || "events outside any transaction".to_owned(),
        |it| format!("{}{}", it.outcome.name(), wording::transaction_details(id, it, known)),
    );
    let mut owner = vec![name.clone()];
    owner.extend(wording::clients(&id.clients));
    let timeout = id.timeout_ms.map(|ms| ms.saturating_mul(1_000_000));
    owner.extend(timeout.map(|nanos| format!("timeout {}", wording::duration(nanos))));
    about.extend(details([("outcome", outcome), ("id", owner.join(", "))]));
    let row = TableRow {
        id: format!("{nth:?} {} {}", id.cluster, id.id),
        cells: vec![
            text(Text::name(&name)),
            nth.map_or_else(TableCell::missing, |nth| number(nth + 1)),
            cell(&|it| number(it.producer_id)),
            cell(&|it| number(it.epoch)),
            text(transaction.map_or("not begun", |it| it.outcome.name())).toned(tone),
            cell(&|it| it.begun.map_or_else(TableCell::missing, cells::time)),
            cell(&|it| cells::duration(it.duration().or(id.age(it)))),
            cell(&|it| count(it.records).marked(known.written)),
            faults_cell,
            cell(&|it| text(wording::partitions(&it.partitions, known.index))),
        ],
        details: about,
        records: Some(record_filter(&id.id, transaction)),
        target: Some(RowTarget::Table(TableId::Transaction {
            cluster: id.cluster,
            id: id.id.to_string(),
            nth,
        })),
        ..TableRow::default()
    };
    (n_faults > 0 || matches!(tone, Tone::Error | Tone::Warning), row)
}

/// The row of an idempotent producer, and the number of its faults.
fn producer_row(known: Known<'_>, idx: usize, producer: &Producer) -> (u64, TableRow) {
    let entries = Vec::from_iter(producer.faults.iter().map(Entry::SequenceAnomaly));
    let (n_faults, faults_cell, mut about) = summarise_faults(known, &entries);
    let sequences = producer.sequences.iter();
    let partitions = sequences.clone().map(|it| (it.topic.clone(), it.partition));
    let rejected = producer.faults.iter();
    let partitions = partitions.chain(rejected.map(|it| (it.topic.clone(), it.partition)));
    let partitions = wording::partitions(&partitions.collect(), known.index);
    let epoch = sequences.clone().map(|it| it.epoch).max();
    about.extend(details([
        ("producer", wording::producer_summary(producer)),
        ("wrote to", partitions.to_string()),
    ]));
    let target = match producer.faults.last() {
        // Exchanges have no field for the producer id.
        None => {
            let id = producer.producer_id;
            RowTarget::Filter(format!(
                "api == \"Produce\" && request.body.TopicData.exists(t, t.PartitionData.exists(p, \
                 p.Records.exists(b, b.producer_id == {id})))"
            ))
        }
        Some(fault) => {
            RowTarget::Table(TableId::ProducerFaults { id: producer.producer_id, n: fault.n })
        }
    };
    let clients = list(producer.clients.iter().map(|id| Text::name(id)));
    let row = TableRow {
        id: format!("{idx} {}", producer.producer_id),
        cells: vec![
            TableCell::placeholder("(client " + clients + ")"),
            TableCell::missing(),
            number(producer.producer_id),
            epoch.map_or_else(TableCell::missing, number),
            text("idempotent").toned(Tone::Dim),
            TableCell::missing(),
            TableCell::missing(),
            count(sequences.map(|it| it.records).sum()).marked(known.written),
            faults_cell,
            text(partitions),
        ],
        details: about,
        records: Some(format!("producer_id == {}", producer.producer_id)),
        target: Some(target),
        ..TableRow::default()
    };
    (n_faults, row)
}

/// The number of faults, its cell, and a description of the first one.
fn summarise_faults(known: Known<'_>, entries: &[Entry<'_>]) -> (u64, TableCell, Vec<Detail>) {
    let n_faults = entries.iter().map(Entry::n_faults).sum();
    let first = entries.iter().find(|entry| entry.n_faults() > 0);
    let first = first.map(|entry| Detail::new("fault", entry.text(known)).toned(entry.tone()));
    let tone = if entries.iter().any(|entry| entry.tone() == Tone::Error) {
        Tone::Error
    } else {
        Tone::Warning
    };
    (n_faults, count(n_faults).toned(tone), Vec::from_iter(first))
}

fn event_table(
    input: TableInput<'_>,
    entries: &[Entry<'_>],
    transactional_id: Option<&str>,
    label: Text,
    numbers: impl Iterator<Item = u32>,
) -> TableData {
    let known = Known::of(input.index, input.keep);
    let all = ExchangeSet::of_numbers(label.as_str(), numbers);
    let rows = entries.iter().enumerate().map(|(nth, entry)| {
        let (time, n) = entry.place();
        let what = entry.text(known);
        let mut about = vec![Detail::new("event", what.as_str())];
        about.extend(entry.error().into_iter().flat_map(|(code, _)| error_details(code)));
        let values = match *entry {
            Entry::Event(event) => event_values(transactional_id, event, known.written),
            Entry::SequenceAnomaly(fault) => fault_values(transactional_id, fault),
        };
        TableRow {
            id: nth.to_string(),
            cells: vec![cells::time(time), number(n), text(what).toned(entry.tone())],
            values: with_inferred_names(values, input.index),
            details: about,
            target: Some(RowTarget::Exchanges(all.clone().selecting(n))),
            ..TableRow::default()
        }
    });
    TableData {
        title: label + ": " + counted(entries.len(), "event"),
        columns: vec![
            text_column("time", 12, 1),
            number_column("exchange", "n", 2),
            text_column("event", 40, 0),
        ],
        rows: rows.collect(),
        initial_row: entries.iter().position(|entry| entry.n_faults() > 0),
        note: timeline_caveat(input.index, input.keep),
        placeholder: "no events in these exchanges".to_owned(),
        ..TableData::default()
    }
}

/// The transactions of the exchanges that the filter selects.
fn selected(input: TableInput<'_>) -> Transactions {
    let topology = Topology::of(input.session, input.index);
    transactions::transactions(input.session, input.index, &topology, input.keep)
}
