//! The table of what happened to the records of each partition.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::json;

use super::{
    account::{AccountRow, AccountTable, note},
    cells::{TableCell, TableColumn, Tone, count, number, number_column, text, text_column},
    json::marked,
    rfc3339,
};
use crate::analysis::history::{
    ExchangeFilter, FetchAttribution,
    offsets::{Consumer, ConsumerProgress, Detail, Duplicate, Jump, Offsets, Position, Progress},
    topology::{TopicPartition, Topology},
};
use crate::analysis::model::escape_unquoted;
use crate::analysis::stats::{Losses, Precisions};
use crate::output::render::text::time_of_day;
use crate::protocol::event::Text;
use crate::source::session::{Index, Partition, Precision, Session};

const COLUMNS: [TableColumn; 13] = [
    text_column("partition", 12, 0),
    text_column("consumer", 12, 0),
    number_column("produced", "prod", 10),
    number_column("acked", "acked", 9),
    number_column("appended", "appended", 11),
    number_column("log end", "end", 2),
    number_column("fetched", "fetched", 4),
    number_column("committed", "committed", 3),
    number_column("lag", "lag", 1),
    number_column("skipped", "skip", 1),
    number_column("refetched", "again", 2),
    number_column("duplicated", "dup", 1),
    number_column("stuck at", "stuck", 1),
];

pub(crate) fn offsets_table(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
) -> AccountTable {
    topic_offsets_table(session, index, keep, None)
}

/// The rows of the topics with this name, or of all. A filter selects rows, and changes no figure.
pub(crate) fn topic_offsets_table(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    topic: Option<&str>,
) -> AccountTable {
    let topology = Topology::of(session, index);
    let offsets = Offsets::collect(session, index, &topology, &|_| true, Detail::Writes);
    let by_consumer = FetchAttribution::new(&topology, &offsets).progress;
    let is_filtered = !index.exchanges().all(|exchange| keep(&exchange));
    let selected = is_filtered.then(|| selected_rows(session, index, &topology, keep));
    let growth = offsets.growth();
    let mut duplicates: BTreeMap<Partition, Vec<&Duplicate>> = BTreeMap::new();
    for duplicate in &offsets.duplicates {
        duplicates.entry(duplicate.partition).or_default().push(duplicate);
    }
    let read = BTreeSet::from_iter(by_consumer.keys().map(|(_, partition)| partition));
    let unread = offsets.writes.keys().filter(|at| !read.contains(at));
    let nothing = ConsumerProgress::default();
    let by_consumer = by_consumer.iter().map(|((by, at), positions)| (*at, Some(by), positions));
    let mut entries = Vec::from_iter(by_consumer.chain(unread.map(|&at| (at, None, &nothing))));
    entries.retain(|&(at, ..)| topic.is_none_or(|name| offsets.reader.topic(at) == name));
    entries.sort_by_key(|&(at, consumer, positions)| {
        let is_sound = positions.skipped() == 0
            && positions.stall().is_empty()
            && !duplicates.contains_key(&at);
        (is_sound, offsets.identity(at), consumer)
    });
    let is_kept = |&n: &u32| index.exchange(n as usize).is_some_and(|exchange| keep(&exchange));
    let precisions = Losses::of(index).unplaced(&|_| true).fields;
    let rows = entries.into_iter().filter_map(|(at, consumer, positions)| {
        let end = growth.get(&at).map(|(_, high)| high.offset);
        let duplicates = duplicates.get(&at).map_or(&[][..], Vec::as_slice);
        let row =
            row((&offsets, &topology), (at, end, duplicates), consumer, positions, precisions);
        let is_selected = selected.as_ref().is_none_or(|selected| {
            selected.contains(&(offsets.identity(at), consumer.cloned()))
                || row.exchanges.iter().any(is_kept)
        });
        is_selected.then_some(row)
    });
    let mut rows = Vec::from_iter(rows);
    // The largest lag leads. Then come the rows with a fault, which many small lags must not displace.
    if let Some(row) = rows.iter_mut().filter(|row| row.weight.1 > 0).max_by_key(|row| row.weight.1)
    {
        row.weight.0 = true;
    }
    AccountTable {
        noun: "partition",
        columns: COLUMNS.to_vec(),
        rows,
        note: note(
            "A range is the first position in the capture and the last. Produced, acked, appended \
             and duplicated belong to the partition, and repeat for each of its consumers. Lag \
             counts from the last commit, or else from the last record fetched. A client without a \
             group has none once it has read to the end and stopped.",
            precisions.is_partial(),
        ),
        ..AccountTable::default()
    }
}

/// The partitions and consumers that the exchanges of a filter show by themselves.
fn selected_rows<'a>(
    session: &'a Session,
    index: &'a Index,
    topology: &Topology,
    keep: ExchangeFilter<'_>,
) -> BTreeSet<(TopicPartition, Option<Consumer<'a>>)> {
    let offsets = Offsets::collect(session, index, topology, keep, Detail::Writes);
    let read = FetchAttribution::new(topology, &offsets).progress.into_keys();
    let read = read.map(|(consumer, at)| (offsets.identity(at), Some(consumer)));
    read.chain(offsets.writes.keys().map(|&at| (offsets.identity(at), None))).collect()
}

fn row(
    (offsets, topology): (&Offsets<'_>, &Topology),
    (partition, end, duplicates): (Partition, Option<i64>, &[&Duplicate]),
    consumer: Option<&Consumer<'_>>,
    positions: &ConsumerProgress,
    precisions: Precisions,
) -> AccountRow {
    // Any missing commit or response may have had a later position.
    let (of_writes, of_reads) = (precisions.outcomes(), precisions.exchanges);
    let group = consumer.and_then(Consumer::group);
    let commits = group.map_or(&[][..], |id| offsets.commits(id, partition));
    let writes = offsets.writes.get(&partition);
    let acks = writes.map_or(&[][..], |writes| &writes.acknowledged);
    let produced = writes.map_or(0, |writes| writes.produced);
    let acked: i64 = acks.iter().map(|(_, count)| count).sum();
    let progress = Progress::of(offsets, partition, end, group, positions);
    let (appended, fetched, committed) = (progress.appended, progress.fetched, progress.committed);
    let (end, lag) = (progress.log_end, progress.lag());
    let of_duplicates = if offsets.may_lack_duplicates { Precision::AtLeast } else { of_writes };
    let duplicated: i64 = duplicates.iter().map(|it| it.repeated).sum();
    let stuck = positions.stall().first().map(|pass| pass.start.offset);

    let instance = offsets.reader.instance(partition.topic);
    let cluster_id = topology.cluster_ids.get(instance.cluster);
    let is_inferred = offsets.is_inferred(partition.topic);
    let mut suffix = format!("-{}", partition.index);
    if let Some(id) = cluster_id.filter(|_| topology.cluster_ids.len() > 1) {
        suffix += &format!(" in {id}");
    }
    if instance.generation > 0 {
        suffix += &format!(" (recreation {})", instance.generation);
    }
    let label = Text::topic(offsets.reader.topic(partition), &suffix, is_inferred);
    let label = label.escaped(escape_unquoted);
    let name = consumer.map_or_default(Consumer::text).escaped(escape_unquoted);
    let optional = |n: Option<i64>| n.map_or_else(TableCell::missing, number);
    let range = |ends: Option<(Position, Position)>| match ends {
        Some((first, last)) => {
            TableCell::number(format!("{}..{}", first.offset, last.offset), last.offset)
        }
        None => TableCell::missing(),
    };
    let position =
        |at: Position| json!({"offset": at.offset, "exchange": at.n, "time": rfc3339(at.time)});
    let ends = |ends: Option<(Position, Position)>| {
        ends.map(|(first, last)| json!({"first": position(first), "last": position(last)}))
    };
    let jumps = positions.jumps.iter().map(|Jump { from, to, cause }| {
        let (time, cause) = (time_of_day(to.time), cause.name());
        (
            "jump",
            format!("{time}: from {} to {} in exchange {} ({cause})", from.offset, to.offset, to.n),
        )
    });
    let copies = duplicates.iter().filter_map(|it| Some((it, it.offset?, it.retry?)));
    let repeats = copies.clone().map(|(it, offset, retry)| {
        let (n, again) = (it.first.n, retry.offset);
        ("duplicate", format!("exchange {n} at offset {offset}, exchange {} at {again}", retry.n))
    });
    let passes = positions.fetch_runs.iter();
    let fetches = BTreeSet::from_iter(passes.map(|pass| pass.connection)).into_iter();
    let fetches = fetches.filter_map(|at| offsets.fetched.get(&(at, partition))).flatten();
    let stated = fetches.chain(commits).chain(acks.iter().map(|(at, _)| at));
    let client = consumer.and_then(|consumer| match consumer {
        Consumer::Client(client) => Some(client),
        Consumer::Group(_) => None,
    });
    let members = [
        ("produced", precisions.produced),
        ("acknowledged", of_writes),
        ("lag", of_reads),
        ("skipped", of_reads),
        ("refetched", of_reads),
        ("duplicated", of_duplicates),
    ];
    AccountRow {
        second_line: None,
        id: format!("{label} {consumer:?}"),
        cells: vec![
            text(label),
            text(name),
            count(produced.unsigned_abs()).marked(precisions.produced),
            count(acked.unsigned_abs()).marked(of_writes),
            range(appended),
            optional(end),
            range(fetched),
            range(committed),
            optional(lag).marked(of_reads.derived()),
            count(positions.skipped().unsigned_abs())
                .toned(Tone::Warning)
                .marked(of_reads.derived()),
            count(positions.refetched.unsigned_abs()).marked(of_reads.derived()),
            count(duplicated.unsigned_abs()).toned(Tone::Warning).marked(of_duplicates),
            optional(stuck).toned(Tone::Warning),
        ],
        details: jumps.chain(repeats).collect(),
        topic: Some(offsets.reader.topic(partition).to_owned()),
        weight: (
            positions.skipped() != 0 || stuck.is_some() || !duplicates.is_empty(),
            lag.unwrap_or(0),
        ),
        exchanges: stated.map(|at| at.n).chain(duplicates.iter().map(|it| it.first.n)).collect(),
        json: marked(
            json!({
                "type": "offsets",
                "topic": offsets.reader.topic(partition),
                "partition": partition.index,
                "cluster_id": cluster_id,
                "recreations": instance.generation,
                "topic_inferred": is_inferred,
                "group": group,
                "client_id": client.map(|client| client.id),
                "host": client.and_then(|client| client.address).map(|host| host.to_string()),
                "produced": produced,
                "acknowledged": acked,
                "appended": ends(appended),
                "log_end": end,
                "fetched": ends(fetched),
                "committed": ends(committed),
                "lag": lag,
                "skipped": positions.skipped(),
                "refetched": positions.refetched,
                "duplicated": duplicated,
                "stuck_at": stuck,
                "jumps": Vec::from_iter(positions.jumps.iter().map(|it| {
                    json!({"cause": it.cause.name(), "from": position(it.from), "to": position(it.to)})
                })),
                "duplicates": Vec::from_iter(copies.map(|(it, offset, retry)| {
                    json!({"records": it.repeated, "offset": offset, "exchange": it.first.n, "retry": position(retry)})
                })),
            }),
            members,
        ),
    }
}
