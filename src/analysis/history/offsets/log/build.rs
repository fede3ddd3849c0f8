//! Builds the logs of a topic from its fetched batches and its acknowledged writes.
//!
//! Only a Produce request says how many records were acknowledged. It is decoded only if no fetched batch
//! shows what became of them.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::OnceLock,
};

use foldhash::HashMap;

use super::{
    Log, Position, Replica, Watermarks,
    contents::{Content, Extent, LogStart, LogView, PartitionLog, Removal, overlapping},
    markers::{self, TransactionEnds, TransactionalWrite},
};
use crate::analysis::history::offsets::batches::{RULES, batches_of, records_in};
use crate::protocol::event::SECOND;
use crate::protocol::schema::Direction;
use crate::source::session::{Index, Partition, PartitionReader, Session};

/// For how long a follower may go on reporting the start that the leader has left.
const MAX_FOLLOWER_LAG: i64 = 2 * SECOND;

/// The logs of each topic, which are built on first use.
#[derive(Default)]
pub(crate) struct PartitionLogs {
    topics: HashMap<usize, (Vec<Replica>, OnceLock<TopicLogs>)>,
    /// When each partition was seen to be truncated.
    truncations: HashMap<Partition, Vec<i64>>,
    /// The cluster and the number of each exchange that can end a transaction.
    endings: Vec<(usize, u32)>,
    transaction_ends: OnceLock<TransactionEnds>,
    unknown: PartitionLog,
}

/// What the logs are built from.
#[derive(Clone, Copy)]
pub(crate) struct Sources<'s> {
    pub(crate) session: &'s Session,
    pub(crate) index: &'s Index,
    /// The reader that numbered the partitions.
    pub(crate) reader: &'s PartitionReader<'s>,
    pub(crate) replicas: &'s HashMap<Replica, Log>,
}

#[derive(Default)]
struct TopicLogs {
    has_transactions: bool,
    /// By partition index, in time order. Each truncation starts a new log.
    partitions: HashMap<i32, Vec<PartitionLog>>,
}

/// A log, and what is still to be added to it.
#[derive(Default)]
struct Draft {
    log: PartitionLog,
    acks: Vec<Position>,
    /// The fetched batches whose markers may not have been fetched.
    unmarked: BTreeSet<i64>,
    watermarks: Vec<Watermarks>,
    transactional_writes: Vec<TransactionalWrite>,
}

/// The drafts of each partition, in time order.
type Drafts = BTreeMap<Partition, Vec<Draft>>;

impl PartitionLogs {
    pub(crate) fn new(
        replicas: impl Iterator<Item = Replica>,
        truncations: impl Iterator<Item = (Partition, i64)>,
        endings: Vec<(usize, u32)>,
    ) -> PartitionLogs {
        let mut logs = PartitionLogs { endings, ..PartitionLogs::default() };
        for replica @ (_, partition) in replicas {
            logs.topics.entry(partition.topic).or_default().0.push(replica);
        }
        for (partition, time) in truncations {
            logs.truncations.entry(partition).or_default().push(time);
        }
        logs
    }

    pub(crate) fn at(
        &self,
        sources: Sources<'_>,
        partition: Partition,
        time: i64,
        is_read_committed: bool,
    ) -> LogView<'_> {
        let topic = self.topics.get(&partition.topic);
        let topic =
            topic.map(|(replicas, logs)| logs.get_or_init(|| self.build(sources, replicas)));
        let logs = topic.and_then(|topic| topic.partitions.get(&partition.index));
        let log = logs.and_then(|logs| {
            logs.get(logs.partition_point(|log| log.since <= time).checked_sub(1)?)
        });
        let has_transactions = topic.is_some_and(|topic| topic.has_transactions);
        log.unwrap_or(&self.unknown).at(time, is_read_committed, has_transactions)
    }

    /// `replicas` are those of one topic.
    fn build(&self, sources: Sources<'_>, replicas: &[Replica]) -> TopicLogs {
        let mut drafts = Drafts::new();
        let mut topic = TopicLogs::default();
        for replica @ &(_, partition) in replicas {
            let Some(log) = sources.replicas.get(replica) else { continue };
            let drafts = drafts.entry(partition).or_insert_with(|| self.empty_drafts(partition));
            let sightings = &log.sightings;
            topic.has_transactions |= sightings.has_transactions
                || log.watermarks.iter().any(|reported| reported.stable < reported.high);
            distribute(
                drafts,
                &sightings.extents,
                |it| it.0,
                |draft, it| draft.log.extents.push(it.1),
            );
            distribute(
                drafts,
                &sightings.removals,
                |it| it.time,
                |to, it| to.log.removals.push(it),
            );
            distribute(
                drafts,
                &sightings.starts,
                |it| it.first_time,
                |to, it| to.log.starts.push(it),
            );
            distribute(drafts, &sightings.unmarked, |it| it.0, |to, it| to.unmarked.extend([it.1]));
            distribute(drafts, &log.appends, |it| it.time, |draft, it| draft.acks.push(it));
            distribute(
                drafts,
                &log.watermarks,
                |it| it.time,
                |draft, it| draft.watermarks.push(it),
            );
        }
        for draft in drafts.values_mut().flatten() {
            merge_extents(&mut draft.log.extents);
            merge_removals(&mut draft.log.removals);
            merge_starts(&mut draft.log.starts);
            markers::decide_by_markers(&mut draft.log.extents);
        }
        add_acks(sources, &mut drafts);
        for (partition, drafts) in drafts {
            let logs = drafts.into_iter().map(|draft| {
                let Draft { mut log, mut watermarks, transactional_writes: mut writes, .. } = draft;
                if writes.is_empty() {
                    merge_extents(&mut log.extents);
                    return log.with_totals();
                }
                topic.has_transactions = true;
                let Sources { session, index, reader, .. } = sources;
                let ends = &self.transaction_ends;
                let ends = ends.get_or_init(|| TransactionEnds::of(session, index, &self.endings));
                ends.add_writes(reader.instance(partition.topic).cluster, &mut log, &mut writes);
                merge_extents(&mut log.extents);
                markers::decide_by_markers(&mut log.extents);
                markers::add_unplaced(&mut log, &mut writes, &mut watermarks);
                log.with_totals()
            });
            topic.partitions.insert(partition.index, logs.collect());
        }
        topic
    }

    /// One draft for the start of the capture, and one for each truncation.
    fn empty_drafts(&self, partition: Partition) -> Vec<Draft> {
        let mut times = self.truncations.get(&partition).cloned().unwrap_or_default();
        times.push(i64::MIN);
        times.sort_unstable();
        times
            .into_iter()
            .map(PartitionLog::since)
            .map(|log| Draft { log, ..Draft::default() })
            .collect()
    }
}

/// Adds each item to the draft of its time.
fn distribute<T: Clone>(
    drafts: &mut [Draft],
    items: &[T],
    time: impl Fn(&T) -> i64,
    add: impl Fn(&mut Draft, T),
) {
    for item in items {
        let n_begun = drafts.partition_point(|draft| draft.log.since <= time(item));
        if let Some(draft) = drafts.get_mut(n_begun.saturating_sub(1)) {
            add(draft, item.clone());
        }
    }
}

/// Makes the extents disjoint. Of two sightings of a batch, one that knows its outcome is kept.
fn merge_extents(extents: &mut Vec<Extent>) {
    extents.sort_by_key(|it| (it.offsets.start, it.content.is_undecided()));
    extents.dedup_by(|next, last| {
        let are_records = [last.content, next.content] == [Content::Records; 2];
        if are_records && next.offsets.start <= last.offsets.end {
            last.offsets.end = last.offsets.end.max(next.offsets.end);
        }
        next.offsets.start = next.offsets.start.max(last.offsets.end);
        next.offsets.is_empty()
    });
}

/// A batch keeps its first and last offset until it is removed. So removals that overlap are of the same
/// batch, or leave nothing.
fn merge_removals(removals: &mut Vec<Removal>) {
    removals.sort_by_key(|it| (it.offsets.start, it.n_left, it.time));
    removals.dedup_by(|next, last| {
        if next.offsets.start >= last.offsets.end {
            return false;
        }
        if next.offsets.end > last.offsets.end || next.n_left < last.n_left {
            last.time = last.time.max(next.time);
        }
        last.offsets.end = last.offsets.end.max(next.offsets.end);
        last.n_left = last.n_left.min(next.n_left);
        true
    });
}

/// Leaves starts that rise. One does not count while a lower one is still reported, be it by a follower,
/// or for another topic of that name.
fn merge_starts(starts: &mut Vec<LogStart>) {
    starts.sort_by_key(|it| (it.offset, it.first_time));
    starts.dedup_by(|next, last| {
        if next.offset == last.offset {
            last.last_time = last.last_time.max(next.last_time);
            return true;
        }
        let is_refuted = next.last_time.saturating_add(MAX_FOLLOWER_LAG) < last.last_time;
        next.first_time = next.first_time.max(last.last_time);
        next.last_time = next.last_time.max(next.first_time);
        is_refuted
    });
}

/// Adds the acknowledged batches whose outcome or marker no fetched batch shows.
fn add_acks(sources: Sources<'_>, drafts: &mut Drafts) {
    let mut wanted = Vec::new();
    for (&partition, drafts) in drafts.iter() {
        for (draft_idx, draft) in drafts.iter().enumerate() {
            let is_known = |ack: &Position| {
                let at = ack.offset..ack.offset.saturating_add(1);
                let mut found = overlapping(&draft.log.extents, |it| &it.offsets, &at);
                found.any(|(extent, _)| !extent.content.is_undecided())
                    && !draft.unmarked.contains(&ack.offset)
            };
            let unknown = draft.acks.iter().filter(|ack| !is_known(ack));
            wanted.extend(unknown.map(|ack| (ack.n, partition, draft_idx, ack.offset)));
        }
    }
    wanted.sort_unstable();
    let mut reader = PartitionReader::new(sources.session, RULES);
    for of_request in wanted.chunk_by(|a, b| a.0 == b.0) {
        let Some(&(n, first, ..)) = of_request.first() else { continue };
        let Some(exchange) = sources.index.exchange(n as usize) else { continue };
        reader.read(&exchange, Direction::Request);
        reader.body.rows.sort_by_key(|row| row.partition);
        let topic = sources.reader.topic_name(first).map(AsRef::as_ref);
        for &(_, partition, draft_idx, start) in of_request {
            let Some(draft) = drafts.get_mut(&partition).and_then(|it| it.get_mut(draft_idx))
            else {
                continue;
            };
            let rows = &reader.body.rows;
            let row = reader.partition(topic, partition.index).and_then(|own| {
                rows.get(rows.binary_search_by_key(&own, |row| row.partition).ok()?)
            });
            let batches = || row.into_iter().flat_map(|row| batches_of(&reader, row, false));
            let n_records: i64 = batches().map(|batch| records_in(&batch)).sum();
            let offsets = start..start.saturating_add(n_records.max(1));
            let content = match batches().next().map(|batch| (batch.header, batch.header.batch)) {
                Some((batch, Some(header))) if batch.attributes.is_transactional() => {
                    let write = TransactionalWrite::new(offsets, header, &exchange);
                    draft.transactional_writes.push(write);
                    continue;
                }
                Some(_) => Content::Records,
                None => Content::Undecided { producer_id: None },
            };
            draft.log.extents.push(Extent { offsets, content });
        }
    }
}
