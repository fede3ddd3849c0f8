//! Finds the responses that contradict what Kafka guarantees about a log and its committed offsets.

use std::collections::{BTreeMap, VecDeque};

use foldhash::HashMap;

use super::{
    batches::batches,
    collect::Offsets,
    duplicates::{MAX_IN_FLIGHT, crc},
    log::Position,
};
use crate::protocol::event::SECOND;
use crate::protocol::records::Overview;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Index, Partition, PartitionRow};

/// A broker reads the limits of a log one after another, and the records last, so an append can
/// put one response out of step. This many in a row are not chance.
const MIN_OUT_OF_STEP: usize = 10;

/// Nobody resets the offsets of a group within `auto.commit.interval.ms` of its last commit.
const MIN_RESET_DELAY: i64 = 5 * SECOND;

/// What Kafka promises.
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
    /// With `read_committed`, it gets none from the last stable offset on.
    RecordsBelowStable,
    /// The batches of a response have ascending offsets.
    AscendingOffsets,
    /// The last stable offset is at most the high watermark.
    StableWithinHigh,
    /// So is the log start offset.
    StartWithinHigh,
}

/// A response that breaks a guarantee.
#[derive(Clone, Copy)]
pub(crate) struct Breach {
    pub(crate) guarantee: Guarantee,
    pub(crate) partition: Partition,
    pub(crate) at: Position,
    /// The offset that it contradicts.
    pub(crate) other: Position,
}

/// What the Fetch responses to consumers show of the logs.
#[derive(Default)]
pub(crate) struct Audit {
    pub(crate) breaches: Vec<Breach>,
    /// The offsets that were read, by the leader epoch in which they were written.
    pub(super) epochs: HashMap<Partition, BTreeMap<i32, EpochRange>>,
    /// The last batches of each producer id, which are those that it can retry.
    recent: HashMap<(Partition, i64), VecDeque<(Fingerprint, Position)>>,
    /// By connection, the last offset beyond its limit, and the number of such responses in a row.
    excesses: HashMap<(u32, Partition, Guarantee), (i64, usize)>,
}

/// The lowest offset that was read, and the one after the highest.
#[derive(Clone, Copy)]
pub(super) struct EpochRange {
    pub(super) start: Position,
    pub(super) end: Position,
}

/// The base sequence and CRC of a batch.
type Fingerprint = (i32, [u8; 4]);

impl Audit {
    /// Examines one partition of a response without an error.
    pub(super) fn add(
        &mut self,
        exchange: &Exchange,
        is_read_committed: bool,
        row: &PartitionRow,
        records: &[u8],
    ) {
        let (n, time) = (exchange.n, exchange.response.map_or(0, |got| got.time));
        let (partition, at) = (row.partition, |offset| Position { n, time, offset });
        let mut last = None;
        for (batch, bytes) in batches(records) {
            let first = at(batch.base_offset.unwrap_or(batch.last_offset));
            match last.replace(batch.last_offset) {
                Some(last) if last >= first.offset => {
                    self.report(Guarantee::AscendingOffsets, partition, first, at(last));
                }
                _ => self.add_batch(partition, first, &batch, bytes),
            }
        }
        let (high, stable) = (row.high_watermark, row.last_stable_offset);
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

    /// Moves what is known of each topic to the number that `linked` gives it.
    pub(super) fn renumber(&mut self, linked: impl Fn(Partition) -> Partition) {
        for breach in &mut self.breaches {
            breach.partition = linked(breach.partition);
        }
        let epochs = std::mem::take(&mut self.epochs).into_iter();
        self.epochs = epochs.map(|(at, ranges)| (linked(at), ranges)).collect();
    }

    fn add_batch(&mut self, partition: Partition, start: Position, batch: &Overview, bytes: &[u8]) {
        let Some(header) = batch.batch else {
            return;
        };
        if header.partition_leader_epoch >= 0 {
            let offset = batch.last_offset.saturating_add(1);
            let end = Position { offset, ..start };
            let epochs = self.epochs.entry(partition).or_default();
            let range = epochs.entry(header.partition_leader_epoch);
            let range = range.or_insert(EpochRange { start, end });
            range.start = std::cmp::min_by_key(range.start, start, |at| at.offset);
            range.end = std::cmp::max_by_key(end, range.end, |at| at.offset);
        }
        if header.producer_id < 0 || header.base_sequence < 0 || batch.attributes.is_control() {
            return;
        }
        let recent = self.recent.entry((partition, header.producer_id));
        let recent = recent.or_default();
        if recent.front().is_some_and(|last| last.1.offset >= start.offset) {
            return;
        }
        let fingerprint = (header.base_sequence, crc(bytes));
        let original = recent.iter().find(|seen| seen.0 == fingerprint).copied();
        recent.truncate(MAX_IN_FLIGHT - 1);
        recent.push_front((fingerprint, start));
        if let Some((_, original)) = original {
            self.report(Guarantee::StoredOnce, partition, start, original);
        }
    }

    /// An offset beyond its limit, if the next response has still not caught up with it or the
    /// excess keeps recurring.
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
        self.breaches.push(Breach { guarantee, partition, at, other });
    }
}

impl Offsets<'_> {
    /// Withdraws the breaches that the rest of the account excuses, and adds those of commits.
    pub(super) fn settle_breaches(&mut self, index: &Index) {
        let truncated = self.truncations.iter().map(|cut| cut.partition);
        let truncated = foldhash::HashSet::from_iter(truncated);
        let mut isolation = HashMap::default();
        // A proxy can send the fetches of several consumers over one connection.
        let mut is_read_committed = |n: u32| {
            *isolation.entry(n).or_insert_with(|| {
                let exchange = index.exchange(n as usize);
                exchange
                    .is_some_and(|it| self.reader.read(&it, Direction::Request).is_read_committed)
            })
        };
        self.audit.breaches.retain(|breach| match breach.guarantee {
            Guarantee::StoredOnce => !truncated.contains(&breach.partition),
            Guarantee::RecordsBelowStable => is_read_committed(breach.at.n),
            _ => true,
        });
        for (id, group) in &self.groups {
            for (&partition, stored) in &group.stored {
                let commits = self.committed.get(id).and_then(|all| all.get(&partition));
                let commits = commits.map_or(&[][..], Vec::as_slice);
                for &resume in &stored.resumes {
                    if let Some(commit) = forgotten_commit(index, commits, resume) {
                        self.audit.report(Guarantee::CommitKept, partition, resume, commit);
                    }
                }
            }
        }
    }
}

/// The last commit, if OffsetFetch returned one that it had replaced.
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
