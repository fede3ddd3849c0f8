//! Finds the batches that a broker acknowledged without storing them, because it took them for
//! retries.
//!
//! A broker compares only the producer id, the epoch and the sequence numbers, and answers a match
//! with the offset of the first batch. If the second has other records, they are lost.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    batches::{batches, partition_of, visit_records},
    collect::Offsets,
    log::Position,
};
use crate::protocol::records::BatchOverview;
use crate::protocol::schema::Direction;
use crate::source::session::{Index, Partition, Session};

/// A batch that got the offset of an earlier one with the same sequence numbers.
pub(crate) struct RepeatedAck {
    pub(crate) partition: Partition,
    pub(crate) original: Position,
    pub(crate) at: Position,
    pub(crate) header: BatchOverview,
    /// How many of its records no earlier batch at this offset had; 0 for a retry.
    pub(crate) n_lost: usize,
}

impl Offsets<'_> {
    pub(super) fn find_repeated_acks(&mut self, session: &Session, index: &Index) {
        let mut acks: BTreeMap<Partition, Vec<Position>> = BTreeMap::new();
        for (&(_, partition), log) in &self.logs {
            acks.entry(partition).or_default().extend(&log.appends);
        }
        for (partition, mut acks) in acks {
            acks.sort_by_key(|ack| (ack.offset, ack.time, ack.n));
            for same_offset in acks.chunk_by(|a, b| a.offset == b.offset) {
                if let [original, later @ ..] = same_offset {
                    let mut lost = BTreeSet::new();
                    for &at in later {
                        let found =
                            self.repeated_ack(session, index, partition, *original, at, &mut lost);
                        self.repeated_acks.extend(found);
                    }
                }
            }
        }
    }

    /// `lost` collects the hashes of the lost records, so that their retries are not counted again.
    fn repeated_ack(
        &mut self,
        session: &Session,
        index: &Index,
        partition: Partition,
        original: Position,
        at: Position,
        lost: &mut BTreeSet<u64>,
    ) -> Option<RepeatedAck> {
        let header = self.idempotent_header(index, partition, at)?;
        if self.idempotent_header(index, partition, original)? != header {
            return None;
        }
        let [stored, sent] = [original, at].map(|ack| {
            let mut hashes = Vec::new();
            visit_records(session, index, ack.n, |record| {
                if partition_of(&self.reader, record) == Some(partition) {
                    hashes.push(record.retry_hash());
                }
            });
            hashes.sort_unstable();
            hashes
        });
        let is_new = |hash: &&u64| stored.binary_search(hash).is_err() && !lost.contains(*hash);
        let is_comparable = stored.len() == sent.len();
        let missing: Vec<_> = sent.iter().filter(|_| is_comparable).filter(is_new).collect();
        let n_lost = missing.len();
        lost.extend(missing);
        Some(RepeatedAck { partition, original, at, header, n_lost })
    }

    fn idempotent_header(
        &mut self,
        index: &Index,
        partition: Partition,
        ack: Position,
    ) -> Option<BatchOverview> {
        self.reader.read(&index.exchange(ack.n as usize)?, Direction::Request);
        let row = self.reader.body.rows.iter().find(|row| row.partition == partition)?;
        let (batch, _) = batches(self.reader.records(row)).next()?;
        batch.batch.filter(|header| header.producer_id >= 0 && header.base_sequence >= 0)
    }
}
