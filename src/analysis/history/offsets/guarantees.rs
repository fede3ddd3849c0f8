//! Finds the responses that contradict what Kafka guarantees about a log and its committed offsets.

use std::collections::{BTreeMap, VecDeque};

use foldhash::HashMap;

use super::{batches::batches, collect::Offsets, duplicates::crc, log::Position};
use crate::analysis::history::defaults::{AUTO_COMMIT_INTERVAL, MAX_IN_FLIGHT};
use crate::protocol::records::Overview;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Index, Partition, PartitionRow};

/// How many Fetch responses in a row must have an offset beyond its limit, such as records above
/// the high watermark, to prove a fault. A broker reads the watermarks and the records one after
/// another, so a concurrent append can make a single response inconsistent.
const MIN_OUT_OF_STEP: usize = 10;

/// An administrator is assumed not to reset a group's offsets within `auto.commit.interval.ms` of
/// its last commit. An older offset that OffsetFetch returns sooner means that the commit was lost.
const MIN_RESET_DELAY: i64 = AUTO_COMMIT_INTERVAL;

/// A guarantee of Kafka about offsets that can be checked against a broker's responses.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Guarantee {
    /// Within a leader epoch, an offset is given to one batch.
    UniqueOffsets,
    /// A batch of an idempotent producer is stored once.
    StoredOnce,
    /// OffsetFetch returns the last commit.
    CommitKept,
    /// A consumer gets no record from the high watermark on.
    RecordsBelowHigh,
    /// A `read_committed` consumer gets no record at or above the last stable offset.
    RecordsBelowStable,
    /// The batches of a response have ascending offsets.
    AscendingOffsets,
    /// The last stable offset is at most the high watermark.
    StableWithinHigh,
    /// The log start offset is at most the high watermark.
    StartWithinHigh,
}

/// A response that breaks a guarantee.
#[derive(Clone, Copy)]
pub(crate) struct Breach {
    pub(crate) guarantee: Guarantee,
    pub(crate) partition: Partition,
    pub(crate) at: Position,
    /// The offset that the faulty response contradicts, such as the high watermark or an earlier
    /// commit.
    pub(crate) other: Position,
    /// For descending offsets, the position of the faulty batch among those of its partition.
    pub(crate) batch: Option<u32>,
}

/// Checks the Fetch responses to consumers against Kafka's guarantees.
#[derive(Default)]
pub(crate) struct FetchAudit {
    pub(crate) breaches: Vec<Breach>,
    /// The offsets that were read, by the leader epoch in which they were written.
    pub(super) epochs: HashMap<Partition, BTreeMap<i32, EpochRange>>,
    /// The last batches of each producer id, which are those that it can retry.
    recent: HashMap<(Partition, i64), VecDeque<(Fingerprint, Position)>>,
    /// For each connection, partition and guarantee whose last response exceeded a limit such as
    /// the high watermark: the offending offset, and the number of such responses in a row.
    excesses: HashMap<(u32, Partition, Guarantee), (i64, usize)>,
}

/// The offsets that consumers read from one leader epoch. The end is exclusive.
#[derive(Clone, Copy)]
pub(super) struct EpochRange {
    pub(super) start: Position,
    pub(super) end: Position,
}

/// The base sequence and CRC of a batch.
type Fingerprint = (i32, [u8; 4]);

impl FetchAudit {
    /// Checks the batches and watermarks of one partition in a successful Fetch response.
    pub(super) fn add(
        &mut self,
        exchange: &Exchange,
        is_read_committed: bool,
        row: &PartitionRow,
        records: &[u8],
    ) {
        let n = exchange.n;
        let time = exchange.response.map_or(0, |response| response.time);
        let partition = row.partition;
        let at = |offset| Position { n, time, offset };
        let mut last = None;
        for (nth, (batch, bytes)) in (0..).zip(batches(records)) {
            let first = at(batch.base_offset.unwrap_or(batch.last_offset));
            match last.replace(batch.last_offset) {
                Some(last) if last >= first.offset => {
                    self.breaches.push(Breach {
                        guarantee: Guarantee::AscendingOffsets,
                        partition,
                        at: first,
                        other: at(last),
                        batch: Some(nth),
                    });
                }
                _ => self.add_batch(partition, first, &batch, bytes),
            }
        }
        let high = row.high_watermark;
        let stable = row.last_stable_offset;
        let end = last.map(|last| last.saturating_add(1));
        let isolation = stable.filter(|_| is_read_committed && stable < high);
        for (guarantee, offset, limit) in [
            (Guarantee::StableWithinHigh, stable, high),
            (Guarantee::StartWithinHigh, row.log_start_offset, high),
            (Guarantee::RecordsBelowHigh, end, high),
            (Guarantee::RecordsBelowStable, end, isolation),
        ] {
            let key = (exchange.connection, partition, guarantee);
            if let Some((offset, limit)) = self.lasting_excess(key, offset, limit) {
                self.report(guarantee, partition, at(offset), at(limit));
            }
        }
    }

    /// Moves the breaches and leader epochs to new topic numbers, after topic ids were matched with
    /// names.
    pub(super) fn renumber(&mut self, renumbered: impl Fn(Partition) -> Partition) {
        for breach in &mut self.breaches {
            breach.partition = renumbered(breach.partition);
        }
        let epochs = std::mem::take(&mut self.epochs).into_iter();
        self.epochs = epochs.map(|(at, ranges)| (renumbered(at), ranges)).collect();
    }

    fn add_batch(&mut self, partition: Partition, start: Position, batch: &Overview, bytes: &[u8]) {
        let Some(header) = batch.batch else {
            return;
        };
        if header.partition_leader_epoch >= 0 {
            let offset = batch.last_offset.saturating_add(1);
            let end = Position { offset, ..start };
            let epochs = self.epochs.entry(partition).or_default();
            let range =
                epochs.entry(header.partition_leader_epoch).or_insert(EpochRange { start, end });
            range.start = std::cmp::min_by_key(range.start, start, |at| at.offset);
            range.end = std::cmp::max_by_key(end, range.end, |at| at.offset);
        }
        if header.producer_id < 0 || header.base_sequence < 0 || batch.attributes.is_control() {
            return;
        }
        let recent = self.recent.entry((partition, header.producer_id)).or_default();
        if recent.front().is_some_and(|last| last.1.offset >= start.offset) {
            return;
        }
        let fingerprint = (header.base_sequence, crc(bytes));
        let original = recent.iter().find(|(earlier, _)| *earlier == fingerprint).copied();
        recent.truncate(MAX_IN_FLIGHT - 1);
        recent.push_front((fingerprint, start));
        if let Some((_, original)) = original {
            self.report(Guarantee::StoredOnce, partition, start, original);
        }
    }

    /// Returns an offset and the limit that it exceeds, unless a concurrent append explains the
    /// excess. Records that end at 12 with a high watermark of 10 are reported if the next
    /// response's high watermark is still below 12, or if many responses in a row have such an
    /// excess.
    fn lasting_excess(
        &mut self,
        key: (u32, Partition, Guarantee),
        offset: Option<i64>,
        limit: Option<i64>,
    ) -> Option<(i64, i64)> {
        let excess = offset.zip(limit).filter(|(offset, limit)| offset > limit);
        if excess.is_none() && self.excesses.is_empty() {
            return None;
        }
        let (earlier, n_earlier) = self.excesses.remove(&key).unwrap_or_default();
        if let Some((offset, _)) = excess {
            self.excesses.insert(key, (offset, n_earlier + 1));
        }
        let unresolved = limit.filter(|&limit| earlier > limit);
        let recurring = excess.filter(|_| n_earlier + 1 >= MIN_OUT_OF_STEP);
        unresolved.map(|limit| (earlier, limit)).or(recurring)
    }

    fn report(
        &mut self,
        guarantee: Guarantee,
        partition: Partition,
        at: Position,
        other: Position,
    ) {
        self.breaches.push(Breach { guarantee, partition, at, other, batch: None });
    }
}

impl Offsets<'_> {
    /// Drops the breaches that a log truncation or the request's isolation level explains, and adds
    /// the commits that a coordinator lost.
    pub(super) fn settle_breaches(&mut self, index: &Index) {
        let truncated: foldhash::HashSet<_> =
            self.truncations.iter().map(|truncation| truncation.partition).collect();
        let mut isolation = HashMap::default();
        // The isolation level is read from each request, because a proxy can send the fetches of
        // several consumers over one connection.
        let mut is_read_committed = |n: u32| {
            *isolation.entry(n).or_insert_with(|| {
                let exchange = index.exchange(n as usize);
                exchange.is_some_and(|fetch| {
                    self.reader.read(&fetch, Direction::Request).is_read_committed()
                })
            })
        };
        self.audit.breaches.retain(|breach| match breach.guarantee {
            Guarantee::StoredOnce => !truncated.contains(&breach.partition),
            Guarantee::RecordsBelowStable => is_read_committed(breach.at.n),
            _ => true,
        });
        for (id, group) in &self.groups {
            for (&partition, stored) in &group.stored {
                let commits = self
                    .committed
                    .get(id)
                    .and_then(|all| all.get(&partition))
                    .map_or(&[][..], Vec::as_slice);
                for &resume in &stored.resumes {
                    if let Some(commit) = forgotten_commit(index, commits, resume) {
                        self.audit.report(Guarantee::CommitKept, partition, resume, commit);
                    }
                }
            }
        }
    }
}

/// The commit that a coordinator lost, if any. If offsets 10 and then 20 were committed and
/// OffsetFetch returns 10, the commit of 20 was lost.
fn forgotten_commit(index: &Index, commits: &[Position], resume: Position) -> Option<Position> {
    let n_sent = commits.partition_point(|commit| commit.time <= resume.time);
    let (last, earlier) = commits.get(..n_sent)?.split_last()?;
    if resume.offset >= last.offset {
        return None;
    }
    let exchange = |at: &Position| index.exchange(at.n as usize);
    let (commit, fetch) = exchange(last).zip(exchange(&resume))?;
    let acknowledged = commit.response?.time;
    let mut recent = earlier.iter().rev().take(MAX_IN_FLIGHT);
    let replaced = exchange(recent.find(|commit| commit.offset == resume.offset)?)?;
    // The offsets of a transaction take effect after it ends.
    let is_plain = |commit: &Exchange| commit.api_key() == ApiKey::OFFSET_COMMIT;
    let is_ordered = replaced.response?.time < commit.time() && acknowledged < fetch.time();
    let is_undisturbed = fetch.connection == commit.connection
        || fetch.time().saturating_sub(acknowledged) < MIN_RESET_DELAY
            && fetch.request?.source.addr == commit.request?.source.addr;
    (is_plain(&commit) && is_plain(&replaced) && is_ordered && is_undisturbed).then_some(*last)
}
