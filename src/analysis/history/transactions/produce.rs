//! Handles Produce requests from idempotent and transactional producers.

use std::collections::{BTreeSet, HashMap};

use super::{
    TransactionEventKind,
    builder::TransactionsBuilder,
    epochs::ProducerIdAndEpoch,
    sequences::{self, Batch},
};
use crate::analysis::history::fields::{Fields, fields};
use crate::protocol::schema::Direction;
use crate::source::session::Exchange;

/// The batch attribute bit that marks a transactional batch.
const TRANSACTIONAL: i64 = 0x10;

pub(super) fn produce(builder: &mut TransactionsBuilder<'_>, exchange: &Exchange) {
    let Some(request) = fields(builder.session, exchange, Direction::Request) else {
        return;
    };
    let response = fields(builder.session, exchange, Direction::Response);
    let rejected = partition_errors(builder, response.as_ref());
    let transactional_id = request
        .text("TransactionalId")
        .filter(|id| !id.is_empty())
        .map(|id| builder.id(id, exchange));
    let mut written = Written::default();
    let mut errors = Vec::new();
    let mut last_producer = None;
    for topic_row in request.rows("TopicData") {
        let topic = builder.topic(topic_row, "Name");
        for row in topic_row.rows("PartitionData") {
            let partition = row.int("Index").unwrap_or(-1) as i32;
            let error = rejected.get(&(topic.clone(), partition)).copied();
            let Some(records) = row.inner("Records") else {
                continue;
            };
            for fields in records.siblings("RecordBatch") {
                let Some(batch) = batch(fields) else {
                    continue;
                };
                let producer = ProducerIdAndEpoch { id: batch.producer_id, epoch: batch.epoch };
                let id = transactional_id.filter(|_| is_transactional(fields));
                builder.record_producer_use(batch.producer_id, id, exchange);
                let is_duplicate =
                    sequences::batch(builder, exchange, &topic, partition, batch, error);
                last_producer = Some(producer);
                match (id, error) {
                    (_, Some(code)) if !errors.contains(&code) => errors.push(code),
                    (_, Some(_)) | (None, None) => {}
                    (Some(_), None) if is_duplicate => {}
                    (Some(_), None) => {
                        written.partitions.insert((topic.clone(), partition));
                        written.batches += 1;
                        written.records += batch.records.unsigned_abs();
                    }
                }
            }
        }
    }
    if let (Some(id), Some(producer)) = (transactional_id, last_producer) {
        if written.batches > 0 {
            add_produced(builder, exchange, id, producer, written);
        }
        builder.errors(id, producer, exchange, &errors);
    } else {
        // The response can show a rejected epoch even if no batch header was captured.
        let codes = builder.index.sent_errors(exchange);
        if let Some(entry) = transactional_id.and_then(|id| builder.transactional_mut(id)) {
            entry.epochs.add_errors(exchange, ProducerIdAndEpoch::NONE, codes);
        }
    }
}

/// The transactional data written by one request.
#[derive(Debug, Default)]
struct Written {
    partitions: BTreeSet<(Box<str>, i32)>,
    batches: u64,
    records: u64,
}

fn add_produced(
    builder: &mut TransactionsBuilder<'_>,
    exchange: &Exchange,
    id: usize,
    producer: ProducerIdAndEpoch,
    written: Written,
) {
    let transaction = builder.begin(id, producer, exchange);
    if let Some(open) = builder.open(id) {
        open.partitions.extend(written.partitions.iter().cloned());
        open.batches += written.batches;
        open.records += written.records;
    }
    let time = exchange.time();
    let last = builder.transactional_mut(id).and_then(|entry| entry.events.last_mut());
    if let Some(event) = last
        && event.transaction == transaction
        && let TransactionEventKind::Produced { partitions, batches, records, requests, last_time } =
            &mut event.what
    {
        partitions.extend(written.partitions);
        *batches += written.batches;
        *records += written.records;
        *requests += 1;
        *last_time = time;
        return;
    }
    let what = TransactionEventKind::Produced {
        partitions: written.partitions,
        batches: written.batches,
        records: written.records,
        requests: 1,
        last_time: time,
    };
    builder.event(id, time, exchange.n, transaction, what);
}

fn is_transactional(batch: &Fields) -> bool {
    let attributes = batch.int("attributes").unwrap_or(0);
    attributes & TRANSACTIONAL != 0
}

/// Reads a batch header; `None` if the batch is neither idempotent nor transactional.
fn batch(fields: &Fields) -> Option<Batch> {
    let producer_id = fields.int("producer_id").filter(|&id| id >= 0)?;
    Some(Batch {
        producer_id,
        epoch: fields.int("producer_epoch")?,
        base_sequence: fields.int("base_sequence")?.try_into().ok()?,
        records: fields.int("records_count")?,
    })
}

/// The non-zero error codes of a Produce response, by topic and partition.
fn partition_errors(
    builder: &TransactionsBuilder<'_>,
    response: Option<&Fields>,
) -> HashMap<(Box<str>, i32), i16> {
    let mut errors = HashMap::new();
    for topic_row in response.iter().flat_map(|response| response.rows("Responses")) {
        let topic = builder.topic(topic_row, "Name");
        for row in topic_row.rows("PartitionResponses") {
            let code = row.int("ErrorCode").unwrap_or(0) as i16;
            if code != 0
                && let Some(partition) = row.int("Index")
            {
                errors.insert((topic.clone(), partition as i32), code);
            }
        }
    }
    errors
}
