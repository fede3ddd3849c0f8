//! Decides which batches were aborted, from EndTxn requests and transaction markers.
//!
//! A produced batch ends with its producer's next EndTxn request, provided that no earlier one can
//! be missing from the capture. Requests are ordered by time, because those that follow a lost
//! segment are numbered late.

use std::{collections::BTreeMap, sync::Arc};

use foldhash::{HashMap, HashSet};

use super::{coordinator::Moment, record::Provenance};
use crate::source::session::TopicInstance;

/// A partition of a topic in one cluster, from its creation to its deletion.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct PartitionKey {
    instance: TopicInstance,
    topic: Option<Arc<str>>,
    index: Option<i32>,
}

impl PartitionKey {
    pub(super) fn new(instance: TopicInstance, provenance: &Provenance) -> PartitionKey {
        PartitionKey { instance, topic: provenance.topic.clone(), index: provenance.partition }
    }
}

/// A partition and the id of a producer that writes to it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Writer {
    partition: PartitionKey,
    producer_id: i64,
}

impl Writer {
    pub(super) fn new(partition: PartitionKey, producer_id: i64) -> Writer {
        Writer { partition, producer_id }
    }

    fn at_epoch(&self, epoch: i16) -> ProducerKey {
        ProducerKey { cluster: self.partition.instance.cluster, id: self.producer_id, epoch }
    }
}

/// One epoch of a producer id in one cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct ProducerKey {
    pub(super) cluster: usize,
    pub(super) id: i64,
    pub(super) epoch: i16,
}

/// What the input shows about the end of each transaction.
#[derive(Debug, Default)]
pub(super) struct Transactions {
    /// The base offsets of the batches that a marker or a Fetch response shows as aborted.
    aborted: HashSet<(Writer, i64)>,
    /// The acknowledged batches, by base offset.
    produced: HashMap<Writer, BTreeMap<i64, Produced>>,
    /// The offset of each fetched COMMIT marker, and the first offset known to be in its transaction.
    commits: HashMap<Writer, BTreeMap<i64, i64>>,
    /// The ends of the transactions of each producer id and epoch.
    ends: HashMap<ProducerKey, BTreeMap<Moment, End>>,
}

/// An acknowledged transactional batch.
#[derive(Clone, Copy, Debug)]
pub(super) struct Produced {
    pub(super) sent: Moment,
    pub(super) epoch: i16,
    /// The offset after its last record.
    pub(super) next_offset: i64,
}

/// How a transaction ended.
#[derive(Clone, Copy, Debug)]
pub(super) enum End {
    Commit,
    /// No EndTxn request is missing from `complete_since` up to this one.
    Abort {
        complete_since: Moment,
    },
}

/// The evidence that a batch was aborted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Abort {
    Certain,
    /// This exchange aborts a transaction, but the batch may belong to an earlier one.
    Possible(u32),
}

impl Transactions {
    /// Number of batches, markers and ends.
    pub(super) fn len(&self) -> usize {
        let produced = self.produced.values().map(BTreeMap::len);
        let ends = self.ends.values().map(BTreeMap::len);
        let commits = self.commits.values().map(BTreeMap::len);
        self.aborted.len() + produced.chain(ends).chain(commits).sum::<usize>()
    }

    pub(super) fn add_aborted(&mut self, writer: Writer, base_offset: i64) {
        self.aborted.insert((writer, base_offset));
    }

    pub(super) fn add_produced(&mut self, writer: Writer, base_offset: i64, batch: Produced) {
        // A long poll that returns the marker precedes the Produce request.
        self.end_if_committed(&writer, batch);
        let batches = self.produced.entry(writer).or_default();
        batches.entry(base_offset).or_insert(batch);
    }

    /// Adds a COMMIT marker, whose transaction includes the batches from `first_offset`.
    pub(super) fn add_commit_marker(&mut self, writer: &Writer, first_offset: i64, offset: i64) {
        let commits = self.commits.entry(writer.clone()).or_default();
        let first = commits.entry(offset).or_insert(first_offset);
        *first = first_offset.min(*first);
        let batches = self.produced.get(writer);
        if let Some((_, &last)) = batches.and_then(|all| all.range(..offset).next_back()) {
            self.end_if_committed(writer, last);
        }
    }

    pub(super) fn add_end(&mut self, producer: ProducerKey, at: Moment, end: End) {
        self.ends.entry(producer).or_default().insert(at, end);
    }

    /// Whether the batch at `base_offset` was aborted.
    pub(super) fn abort(&self, writer: Writer, base_offset: i64) -> Option<Abort> {
        let key = (writer, base_offset);
        if self.aborted.contains(&key) {
            return Some(Abort::Certain);
        }
        let (writer, _) = &key;
        let batches = self.produced.get(writer)?;
        let batch = *batches.get(&base_offset)?;
        let ends = self.ends.get(&writer.at_epoch(batch.epoch))?;
        let (&ended, &End::Abort { complete_since }) = ends.range(batch.sent..).next()? else {
            return None;
        };
        // A marker between two batches that precede the request ends the transaction of the first.
        let marker = self.next_commit(writer, batch);
        let later = marker.and_then(|(offset, _)| batches.range(offset..).next());
        if later.is_some_and(|(_, later)| later.sent < ended) {
            return None;
        }
        Some(if complete_since <= batch.sent {
            Abort::Certain
        } else {
            Abort::Possible(ended.exchange)
        })
    }

    /// Records the commit that a marker proves, which also covers the producer's earlier batches in
    /// other partitions.
    fn end_if_committed(&mut self, writer: &Writer, batch: Produced) {
        let commit = self.next_commit(writer, batch);
        if commit.is_some_and(|(_, first_offset)| first_offset <= batch.next_offset) {
            self.add_end(writer.at_epoch(batch.epoch), batch.sent, End::Commit);
        }
    }

    fn next_commit(&self, writer: &Writer, batch: Produced) -> Option<(i64, i64)> {
        let mut later = self.commits.get(writer)?.range(batch.next_offset..);
        later.next().map(|(&offset, &first)| (offset, first))
    }
}
