//! Handles transaction markers, both in WriteTxnMarkers requests and in Fetch responses.

use super::{
    Outcome, Transaction, TransactionEventKind, Transactional,
    builder::{TransactionsBuilder, topic_partitions},
    epochs::ProducerIdAndEpoch,
};
use crate::analysis::history::fields::{Fields, fields};
use crate::protocol::schema::Direction;
use crate::source::session::Exchange;

/// The batch attributes of a marker: transactional and control.
const MARKER_ATTRIBUTES: i64 = 0x30;

/// Types of control records that end a transaction.
const ABORT: i64 = 0;
const COMMIT: i64 = 1;

/// Number of recent transactions searched for a marker; more than two matter only for delayed
/// retries.
const MAX_RECENT_TRANSACTIONS: usize = 16;

/// Handles WriteTxnMarkers, sent by the coordinator to another broker. A marker is skipped if no
/// captured request names its producer id with a transactional id.
pub(super) fn write_txn_markers(builder: &mut TransactionsBuilder<'_>, exchange: &Exchange) {
    let Some(request) = fields(builder.session, exchange, Direction::Request) else {
        return;
    };
    for marker in request.rows("Markers") {
        let producer_id = marker.int("ProducerId").unwrap_or(-1);
        let partitions = topic_partitions(builder, marker.rows("Topics"), "PartitionIndexes");
        let Some(id) = builder.id_of(producer_id) else {
            continue;
        };
        let producer = ProducerIdAndEpoch {
            id: producer_id,
            epoch: marker.int("ProducerEpoch").unwrap_or(-1),
        };
        let commits = marker.flag("TransactionResult") == Some(true);
        let transaction =
            builder.transactional_mut(id).and_then(|entry| ended_by(entry, producer, commits));
        let what = TransactionEventKind::MarkersWritten { commits, partitions };
        builder.event(id, exchange.time(), exchange.n, transaction, what);
    }
}

/// Handles the control batches in a Fetch response. Each marker counts once, however often it is
/// fetched.
pub(super) fn fetch(builder: &mut TransactionsBuilder<'_>, exchange: &Exchange) {
    let Some(response) = fields(builder.session, exchange, Direction::Response) else {
        return;
    };
    for topic_row in response.rows("Responses") {
        let topic = builder.topic(topic_row, "Topic");
        for row in topic_row.rows("Partitions") {
            let partition = row.int("PartitionIndex").unwrap_or(-1) as i32;
            let Some(records) = row.inner("Records") else {
                continue;
            };
            for batch in records.siblings("RecordBatch") {
                marker(builder, exchange, &topic, partition, batch);
            }
        }
    }
}

fn marker(
    builder: &mut TransactionsBuilder<'_>,
    exchange: &Exchange,
    topic: &str,
    partition: i32,
    batch: &Fields,
) {
    let attributes = batch.int("attributes").unwrap_or(0);
    let (Some(offset), Some(producer_id), Some(response)) =
        (batch.int("base_offset"), batch.int("producer_id"), exchange.response)
    else {
        return;
    };
    let mut records = batch.rows("records");
    let control_type = records.find_map(|row| row.inner("key")?.int("type"));
    let commits = match control_type {
        Some(ABORT) => false,
        Some(COMMIT) => true,
        _ => return,
    };
    if attributes & MARKER_ATTRIBUTES != MARKER_ATTRIBUTES
        || !builder.markers.insert((builder.cluster, topic.into(), partition, offset))
    {
        return;
    }
    let producer = builder.producer(producer_id);
    if let Some(producer) = producer.and_then(|at| builder.producer_mut(at)) {
        producer.markers += 1;
    }
    let Some(id) = builder.id_of(producer_id) else {
        return;
    };
    let what =
        TransactionEventKind::MarkerFetched { commits, topic: topic.into(), partition, offset };
    builder.event(id, response.time, exchange.n, None, what);
}

/// The transaction that a marker ends.
///
/// The coordinator answers EndTxn before it sends markers, so the next transaction may have begun.
/// A marker has the epoch after that of its transaction with KIP-890 and when the coordinator
/// aborts on its own; otherwise it has the same epoch.
fn ended_by(id: &Transactional, producer: ProducerIdAndEpoch, commits: bool) -> Option<usize> {
    let matches_outcome = |transaction: &Transaction| match transaction.outcome {
        Outcome::Committed => commits,
        Outcome::Aborted | Outcome::Fenced | Outcome::Replaced => !commits,
        Outcome::Open | Outcome::Ending | Outcome::Unknown => true,
    };
    let latest = |epoch: i64, may_be_open: bool| {
        let mut recent = id.transactions.iter().enumerate().rev().take(MAX_RECENT_TRANSACTIONS);
        let entry = recent.find(|(_, transaction)| {
            transaction.producer() == ProducerIdAndEpoch { epoch, ..producer }
                && matches_outcome(transaction)
                && (may_be_open || transaction.outcome != Outcome::Open)
        });
        entry.map(|(at, _)| at)
    };
    let bumped = latest(producer.epoch - 1, true);
    let ended = latest(producer.epoch, false);
    if id.bumps_epoch {
        bumped.or(ended)
    } else {
        ended.or(bumped).or(latest(producer.epoch, true))
    }
}
