//! Checks that the sequence numbers of idempotent producers are contiguous (KIP-98).

use super::builder::TransactionsBuilder;
use crate::source::session::Exchange;

/// The sequence numbers that a producer used for one partition in one epoch.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Sequence {
    pub epoch: i64,
    pub topic: Box<str>,
    pub partition: i32,
    /// The first sequence number among the batches that were accepted or have no response.
    pub first: i32,
    /// The last sequence number among the batches that were accepted or have no response.
    pub last: i32,
    pub batches: u64,
    pub records: u64,
}

/// An anomaly in a producer's sequence numbers.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct SequenceAnomaly {
    /// Nanoseconds since 1970.
    pub time: i64,
    /// The exchange number.
    pub n: u32,
    pub epoch: i64,
    pub topic: Box<str>,
    pub partition: i32,
    pub trouble: SequenceAnomalyKind,
}

/// The kind of a sequence anomaly.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SequenceAnomalyKind {
    /// Sequence numbers were skipped or not captured.
    Gap { expected: i32, found: i32 },
    /// A retry of a batch that was accepted or has no response in the capture.
    Again { first: i32, last: i32 },
    /// The broker rejected the batch.
    Refused { code: i16 },
}

/// The header fields of a batch in a Produce request.
#[derive(Clone, Copy, Debug)]
pub(super) struct Batch {
    pub(super) producer_id: i64,
    pub(super) epoch: i64,
    pub(super) base_sequence: i32,
    pub(super) records: i64,
}

/// Records a batch sent to a partition; `error` is set if the broker rejected it. Returns whether
/// it duplicates a batch already counted, which a broker writes only once.
pub(super) fn batch(
    builder: &mut TransactionsBuilder<'_>,
    exchange: &Exchange,
    topic: &str,
    partition: i32,
    batch: Batch,
    error: Option<i16>,
) -> bool {
    let Some(producer) = builder.producer(batch.producer_id) else {
        return false;
    };
    let fault = |trouble| SequenceAnomaly {
        time: exchange.time(),
        n: exchange.n,
        epoch: batch.epoch,
        topic: topic.into(),
        partition,
        trouble,
    };
    let instance = builder.instances.named(builder.cluster, topic, exchange.time());
    let key = (producer, batch.epoch, (topic.into(), instance), partition);
    let known = builder.sequences.get(&key).copied();
    if let Some(code) = error {
        if let Some(producer) = builder.producer_mut(producer) {
            producer.faults.push(fault(SequenceAnomalyKind::Refused { code }));
            let sequence = known.and_then(|at| producer.sequences.get(at));
            if !sequence
                .is_some_and(|sequence| precedes(batch.base_sequence, advance(sequence.last, 1)))
            {
                builder.rejected.insert((key, batch.base_sequence));
            }
        }
        return false;
    }
    // -1 means that the batch has no sequence number.
    let n_records = i32::try_from(batch.records).unwrap_or(0).max(0);
    if batch.base_sequence < 0 || n_records == 0 {
        return false;
    }
    let last = advance(batch.base_sequence, n_records - 1);
    let was_rejected = !builder.rejected.is_empty()
        && builder.rejected.remove(&(key.clone(), batch.base_sequence));
    let Some(producer) = builder.producer_mut(producer) else {
        return false;
    };
    let Some(sequence) = known.and_then(|at| producer.sequences.get_mut(at)) else {
        producer.sequences.push(Sequence {
            epoch: batch.epoch,
            topic: topic.into(),
            partition,
            first: batch.base_sequence,
            last,
            batches: 1,
            records: batch.records.unsigned_abs(),
        });
        let at = producer.sequences.len() - 1;
        builder.sequences.insert(key, at);
        return false;
    };
    let trouble = sequence.extend(batch, last, was_rejected);
    producer.faults.extend(trouble.map(fault));
    matches!(trouble, Some(SequenceAnomalyKind::Again { .. }))
}

impl Sequence {
    /// Adds a batch whose last sequence number is `last`, and returns any anomaly.
    fn extend(
        &mut self,
        batch: Batch,
        last: i32,
        was_rejected: bool,
    ) -> Option<SequenceAnomalyKind> {
        let expected = advance(self.last, 1);
        let first = batch.base_sequence;
        let is_earlier = precedes(first, expected);
        if is_earlier && !was_rejected {
            return Some(SequenceAnomalyKind::Again { first, last });
        }
        self.batches += 1;
        self.records += batch.records.unsigned_abs();
        if is_earlier {
            // The retry of a batch that failed while later ones were acknowledged.
            if precedes(first, self.first) {
                self.first = first;
            }
            return None;
        }
        self.last = last;
        (first != expected).then_some(SequenceAnomalyKind::Gap { expected, found: first })
    }
}

/// Compares sequence numbers, which wrap around.
fn precedes(sequence: i32, other: i32) -> bool {
    sequence.wrapping_sub(other) & i32::MAX > i32::MAX / 2
}

/// Sequence numbers wrap from 2^31 - 1 to 0 (Kafka's `DefaultRecordBatch.incrementSequence`).
fn advance(sequence: i32, by: i32) -> i32 {
    sequence.wrapping_add(by) & i32::MAX
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sequence_numbers_wrap_to_zero() {
        assert_eq!(advance(i32::MAX, 1), 0);
        assert_eq!(advance(i32::MAX - 1, 5), 3);
        assert_eq!(advance(7, 3), 10);
    }
}
