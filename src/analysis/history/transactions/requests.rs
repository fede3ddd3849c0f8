//! Handles InitProducerId, AddPartitionsToTxn, AddOffsetsToTxn, TxnOffsetCommit and EndTxn.

use std::collections::BTreeSet;

use super::{
    Outcome, TransactionEventKind,
    builder::{TransactionsBuilder, topic_partitions},
    epochs::ProducerIdAndEpoch,
};
use crate::analysis::history::fields::{Fields, fields};
use crate::protocol::schema::{Direction, error_codes::CONCURRENT_TRANSACTIONS};
use crate::source::session::Exchange;

fn decode_exchange(
    builder: &TransactionsBuilder<'_>,
    exchange: &Exchange,
) -> Option<(Fields, Option<Fields>)> {
    let request = fields(builder.session, exchange, Direction::Request)?;
    Some((request, fields(builder.session, exchange, Direction::Response)))
}

/// Reads a producer id and epoch from the named fields.
fn read_producer(fields: &Fields, producer_id: &str, epoch: &str) -> ProducerIdAndEpoch {
    let int = |name| fields.int(name).unwrap_or(-1);
    ProducerIdAndEpoch { id: int(producer_id), epoch: int(epoch) }
}

/// A request of a transactional producer that got no error.
struct Accepted {
    request: Fields,
    response: Option<Fields>,
    /// The index of the transactional id.
    id: usize,
    producer: ProducerIdAndEpoch,
}

/// Decodes a transactional exchange and returns it with its transactional id and producer. If the
/// broker rejected the request, records the errors and returns `None`.
fn decode_accepted(builder: &mut TransactionsBuilder<'_>, exchange: &Exchange) -> Option<Accepted> {
    let (request, response) = decode_exchange(builder, exchange)?;
    let id = builder.id(request.text("TransactionalId").unwrap_or_default(), exchange);
    let producer = read_producer(&request, "ProducerId", "ProducerEpoch");
    builder.record_producer_use(producer.id, Some(id), exchange);
    let errors = response.as_ref().map_or_default(Fields::errors);
    if !errors.is_empty() {
        builder.errors(id, producer, exchange, &errors);
        return None;
    }
    Some(Accepted { request, response, id, producer })
}

/// The time of an exchange's response, or of its request if it has no response.
fn event_time(exchange: &Exchange) -> i64 {
    exchange.response.map_or(exchange.time(), |response| response.time)
}

pub(super) fn init_producer_id(builder: &mut TransactionsBuilder<'_>, exchange: &Exchange) {
    let Some((request, Some(response))) = decode_exchange(builder, exchange) else {
        return;
    };
    let id = request.text("TransactionalId").map(|id| builder.id(id, exchange));
    // A running producer states its epoch to have it bumped (KIP-360); a new producer has none.
    let previous = read_producer(&request, "ProducerId", "ProducerEpoch");
    let errors = response.errors();
    if !errors.is_empty() {
        if let Some(id) = id {
            builder.errors(id, previous, exchange, &errors);
            if !previous.is_valid()
                && errors == [CONCURRENT_TRANSACTIONS]
                && let Some(entry) = builder.transactional_mut(id)
            {
                entry.epochs.add_attempt(exchange);
            }
        }
        return;
    }
    let granted = read_producer(&response, "ProducerId", "ProducerEpoch");
    builder.record_producer_use(granted.id, id, exchange);
    let Some(id) = id else {
        return;
    };
    let time = event_time(exchange);
    builder.close(id, time, exchange.n, Outcome::Replaced);
    if let Some(entry) = builder.transactional_mut(id) {
        entry.timeout_ms = request.int("TransactionTimeoutMs");
        if previous.is_valid() {
            entry.epochs.add_accepted(exchange, previous);
        } else if granted.is_valid() {
            entry.epochs.add_instance(exchange, granted);
        }
    }
    let what = TransactionEventKind::Initialised { producer_id: granted.id, epoch: granted.epoch };
    builder.event(id, time, exchange.n, None, what);
}

/// Handles AddPartitionsToTxn. From version 4, a broker sends it, for several transactions at once
/// (KIP-890).
pub(super) fn add_partitions(builder: &mut TransactionsBuilder<'_>, exchange: &Exchange) {
    let Some((request, response)) = decode_exchange(builder, exchange) else {
        return;
    };
    if let Some(id) = request.text("V3AndBelowTransactionalId") {
        let producer = read_producer(&request, "V3AndBelowProducerId", "V3AndBelowProducerEpoch");
        let errors = response.as_ref().map_or_default(Fields::errors);
        let partitions = topic_partitions(builder, request.rows("V3AndBelowTopics"), "Partitions");
        record_added_partitions(builder, exchange, id, producer, &errors, partitions);
    }
    for row in request.rows("Transactions") {
        let id = row.text("TransactionalId").unwrap_or_default();
        let mut results =
            response.iter().flat_map(|response| response.rows("ResultsByTransaction"));
        let result = results.find(|result| result.text("TransactionalId") == Some(id));
        let mut errors = result.map_or_default(Fields::errors);
        let top_level = response.as_ref().and_then(|response| response.int("ErrorCode"));
        errors.extend(top_level.filter(|&code| code != 0).map(|code| code as i16));
        // A verify-only request adds no partitions.
        if row.flag("VerifyOnly") == Some(true) && errors.is_empty() {
            continue;
        }
        let producer = read_producer(row, "ProducerId", "ProducerEpoch");
        let partitions = topic_partitions(builder, row.rows("Topics"), "Partitions");
        record_added_partitions(builder, exchange, id, producer, &errors, partitions);
    }
}

fn record_added_partitions(
    builder: &mut TransactionsBuilder<'_>,
    exchange: &Exchange,
    id: &str,
    producer: ProducerIdAndEpoch,
    errors: &[i16],
    partitions: BTreeSet<(Box<str>, i32)>,
) {
    let id = builder.id(id, exchange);
    builder.record_producer_use(producer.id, Some(id), exchange);
    if !errors.is_empty() {
        builder.errors(id, producer, exchange, errors);
        return;
    }
    let transaction = builder.begin(id, producer, exchange);
    if let Some(open) = builder.open(id) {
        open.partitions.extend(partitions.iter().cloned());
    }
    builder.event(
        id,
        event_time(exchange),
        exchange.n,
        transaction,
        TransactionEventKind::Partitions(partitions),
    );
}

pub(super) fn add_offsets(builder: &mut TransactionsBuilder<'_>, exchange: &Exchange) {
    let Some(Accepted { request, id, producer, .. }) = decode_accepted(builder, exchange) else {
        return;
    };
    let group: Box<str> = request.text("GroupId").unwrap_or_default().into();
    let transaction = builder.begin(id, producer, exchange);
    if let Some(open) = builder.open(id) {
        open.groups.insert(group.clone());
    }
    builder.event(
        id,
        event_time(exchange),
        exchange.n,
        transaction,
        TransactionEventKind::Group(group),
    );
}

pub(super) fn offset_commit(builder: &mut TransactionsBuilder<'_>, exchange: &Exchange) {
    let Some(Accepted { request, id, producer, .. }) = decode_accepted(builder, exchange) else {
        return;
    };
    let group: Box<str> = request.text("GroupId").unwrap_or_default().into();
    let mut partitions = BTreeSet::new();
    for row in request.rows("Topics") {
        let topic = builder.topic(row, "Name");
        for partition in row.rows("Partitions") {
            let partition = partition.int("PartitionIndex").unwrap_or(-1);
            partitions.extend(partition.try_into().map(|partition| (topic.clone(), partition)));
        }
    }
    let transaction = builder.begin(id, producer, exchange);
    if let Some(open) = builder.open(id) {
        open.groups.insert(group.clone());
    }
    let what = TransactionEventKind::Offsets { group, partitions };
    builder.event(id, event_time(exchange), exchange.n, transaction, what);
}

pub(super) fn end_txn(builder: &mut TransactionsBuilder<'_>, exchange: &Exchange) {
    let Some(Accepted { request, response, id, producer }) = decode_accepted(builder, exchange)
    else {
        return;
    };
    let Some(commits) = request.flag("Committed") else {
        return builder.abandon_open_on(exchange.connection);
    };
    let outcome = match (&response, commits) {
        (None, _) => Outcome::Ending,
        (Some(_), true) => Outcome::Committed,
        (Some(_), false) => Outcome::Aborted,
    };
    let is_answered = response.is_some();
    if is_answered && let Some(entry) = builder.transactional_mut(id) {
        entry.epochs.add_accepted(exchange, producer);
    }
    let transaction = transaction_to_end(builder, id, producer, exchange, outcome);
    let time = event_time(exchange);
    match outcome {
        Outcome::Ending => {
            if let Some(open) = builder.open(id) {
                open.outcome = outcome;
            }
        }
        _ => builder.close(id, time, exchange.n, outcome),
    }
    // From EndTxn version 5, the producer continues with the next epoch (KIP-890).
    if let Some(producer_id) = response.and_then(|response| response.int("ProducerId")) {
        builder.record_producer_use(producer_id, Some(id), exchange);
    }
    let what = TransactionEventKind::Ended { commits, is_answered };
    builder.event(id, time, exchange.n, transaction, what);
}

/// Finds the transaction that an EndTxn applies to: the open one, the previous one for a retry, or
/// else a new one whose start was not captured.
fn transaction_to_end(
    builder: &mut TransactionsBuilder<'_>,
    id: usize,
    producer: ProducerIdAndEpoch,
    exchange: &Exchange,
    outcome: Outcome,
) -> Option<usize> {
    let entry = builder.transactional_mut(id)?;
    entry.reach_epoch(producer);
    if entry.open.is_some() {
        return entry.open;
    }
    let last = entry.transactions.last();
    // The coordinator accepts an abort from a producer that seemed fenced, so a transaction timeout
    // bumped the epoch, not another producer.
    if outcome == Outcome::Aborted
        && last.is_some_and(|last| last.producer() == producer && last.outcome == Outcome::Fenced)
    {
        entry.open = entry.transactions.len().checked_sub(1);
        return entry.open;
    }
    let is_retry = last.is_some_and(|last| last.producer() == producer && last.outcome == outcome);
    let follows_end = entry
        .events
        .iter()
        .rfind(|event| {
            !matches!(
                event.what,
                TransactionEventKind::MarkersWritten { .. }
                    | TransactionEventKind::MarkerFetched { .. }
                    | TransactionEventKind::Failed(_)
            )
        })
        .is_some_and(|event| matches!(event.what, TransactionEventKind::Ended { .. }));
    if is_retry && follows_end {
        return entry.transactions.len().checked_sub(1);
    }
    let transaction = builder.begin(id, producer, exchange);
    if let Some(open) = builder.open(id) {
        open.begun = None;
    }
    transaction
}
