//! Handles InitProducerId, AddPartitionsToTxn, AddOffsetsToTxn, TxnOffsetCommit and EndTxn.

use std::collections::BTreeSet;

use super::{
    Outcome, TransactionEventKind,
    builder::{ProducerIdAndEpoch, TransactionsBuilder, topic_partitions},
};
use crate::analysis::history::fields::{Fields, fields};
use crate::protocol::schema::Direction;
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
    (int(producer_id), int(epoch))
}

/// Decodes a transactional exchange and returns it with its transactional id and producer. If the
/// broker rejected the request, records the errors and returns `None`.
fn decode_accepted(
    builder: &mut TransactionsBuilder<'_>,
    exchange: &Exchange,
) -> Option<(Fields, Option<Fields>, usize, ProducerIdAndEpoch)> {
    let (request, response) = decode_exchange(builder, exchange)?;
    let id = builder.id(request.text("TransactionalId").unwrap_or_default(), exchange);
    let producer_and_epoch = read_producer(&request, "ProducerId", "ProducerEpoch");
    builder.link_producer(producer_and_epoch.0, Some(id), exchange);
    let errors = response.as_ref().map(Fields::errors).unwrap_or_default();
    if !errors.is_empty() {
        builder.errors(id, producer_and_epoch, exchange, &errors);
        return None;
    }
    Some((request, response, id, producer_and_epoch))
}

/// The time of the response (or of the request if there is none) and the exchange number.
fn event_position(exchange: &Exchange) -> (i64, u32) {
    let time = exchange.response.map(|response| response.time);
    (time.unwrap_or(exchange.time()), exchange.n)
}

pub(super) fn init_producer_id(builder: &mut TransactionsBuilder<'_>, exchange: &Exchange) {
    let Some((request, Some(response))) = decode_exchange(builder, exchange) else {
        return;
    };
    let id = request.text("TransactionalId");
    let id = id.map(|id| builder.id(id, exchange));
    let errors = response.errors();
    if !errors.is_empty() {
        if let Some(id) = id {
            let producer_and_epoch = read_producer(&request, "ProducerId", "ProducerEpoch");
            builder.errors(id, producer_and_epoch, exchange, &errors);
        }
        return;
    }
    let (producer_id, epoch) = read_producer(&response, "ProducerId", "ProducerEpoch");
    builder.link_producer(producer_id, id, exchange);
    let Some(id) = id else {
        return;
    };
    let at = event_position(exchange);
    builder.close(id, at.0, at.1, Outcome::Replaced);
    if let Some(entry) = builder.transactional_mut(id) {
        entry.timeout_ms = request.int("TransactionTimeoutMs");
    }
    let what = TransactionEventKind::Initialised { producer_id, epoch };
    builder.event(id, at, None, what);
}

/// From version 4, a broker sends this request, for several transactions at once (KIP-890).
pub(super) fn add_partitions(builder: &mut TransactionsBuilder<'_>, exchange: &Exchange) {
    let Some((request, response)) = decode_exchange(builder, exchange) else {
        return;
    };
    if let Some(id) = request.text("V3AndBelowTransactionalId") {
        let producer_and_epoch =
            read_producer(&request, "V3AndBelowProducerId", "V3AndBelowProducerEpoch");
        let errors = response.as_ref().map(Fields::errors).unwrap_or_default();
        let partitions = topic_partitions(builder, request.rows("V3AndBelowTopics"), "Partitions");
        record_added_partitions(builder, exchange, id, producer_and_epoch, &errors, partitions);
    }
    for row in request.rows("Transactions") {
        let id = row.text("TransactionalId").unwrap_or_default();
        let mut results =
            response.iter().flat_map(|response| response.rows("ResultsByTransaction"));
        let result = results.find(|result| result.text("TransactionalId") == Some(id));
        let mut errors = result.map(Fields::errors).unwrap_or_default();
        let top_level = response.as_ref().and_then(|response| response.int("ErrorCode"));
        errors.extend(top_level.filter(|&code| code != 0).map(|code| code as i16));
        // A verify-only request adds no partitions.
        if row.flag("VerifyOnly") == Some(true) && errors.is_empty() {
            continue;
        }
        let producer_and_epoch = read_producer(row, "ProducerId", "ProducerEpoch");
        let partitions = topic_partitions(builder, row.rows("Topics"), "Partitions");
        record_added_partitions(builder, exchange, id, producer_and_epoch, &errors, partitions);
    }
}

fn record_added_partitions(
    builder: &mut TransactionsBuilder<'_>,
    exchange: &Exchange,
    id: &str,
    producer_and_epoch: ProducerIdAndEpoch,
    errors: &[i16],
    partitions: BTreeSet<(Box<str>, i32)>,
) {
    let id = builder.id(id, exchange);
    builder.link_producer(producer_and_epoch.0, Some(id), exchange);
    if !errors.is_empty() {
        builder.errors(id, producer_and_epoch, exchange, errors);
        return;
    }
    let transaction = builder.begin(id, producer_and_epoch, exchange);
    if let Some(open) = builder.open(id) {
        open.partitions.extend(partitions.iter().cloned());
    }
    builder.event(
        id,
        event_position(exchange),
        transaction,
        TransactionEventKind::Partitions(partitions),
    );
}

pub(super) fn add_offsets(builder: &mut TransactionsBuilder<'_>, exchange: &Exchange) {
    let Some((request, _, id, producer_and_epoch)) = decode_accepted(builder, exchange) else {
        return;
    };
    let group: Box<str> = request.text("GroupId").unwrap_or_default().into();
    let transaction = builder.begin(id, producer_and_epoch, exchange);
    if let Some(open) = builder.open(id) {
        open.groups.insert(group.clone());
    }
    builder.event(id, event_position(exchange), transaction, TransactionEventKind::Group(group));
}

pub(super) fn offset_commit(builder: &mut TransactionsBuilder<'_>, exchange: &Exchange) {
    let Some((request, _, id, producer_and_epoch)) = decode_accepted(builder, exchange) else {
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
    let transaction = builder.begin(id, producer_and_epoch, exchange);
    if let Some(open) = builder.open(id) {
        open.groups.insert(group.clone());
    }
    let what = TransactionEventKind::Offsets { group, partitions };
    builder.event(id, event_position(exchange), transaction, what);
}

pub(super) fn end_txn(builder: &mut TransactionsBuilder<'_>, exchange: &Exchange) {
    let Some((request, response, id, producer_and_epoch)) = decode_accepted(builder, exchange)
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
    let transaction = transaction_to_end(builder, id, producer_and_epoch, exchange, outcome);
    let at = event_position(exchange);
    match outcome {
        Outcome::Ending => {
            if let Some(open) = builder.open(id) {
                open.outcome = outcome;
            }
        }
        _ => builder.close(id, at.0, at.1, outcome),
    }
    // From version 5, the producer continues with the next epoch (KIP-890).
    if let Some(producer_id) = response.and_then(|response| response.int("ProducerId")) {
        builder.link_producer(producer_id, Some(id), exchange);
    }
    let what = TransactionEventKind::Ended { commits, is_answered };
    builder.event(id, at, transaction, what);
}

/// Finds the transaction that an EndTxn applies to: the open one, the previous one for a retry, or
/// else a new one whose start was not captured.
fn transaction_to_end(
    builder: &mut TransactionsBuilder<'_>,
    id: usize,
    producer_and_epoch: ProducerIdAndEpoch,
    exchange: &Exchange,
    outcome: Outcome,
) -> Option<usize> {
    let entry = builder.transactional_mut(id)?;
    entry.reach_epoch(producer_and_epoch);
    if entry.open.is_some() {
        return entry.open;
    }
    let last = entry.transactions.last();
    // The coordinator accepts the abort after all, so the epoch was bumped by a timeout.
    if outcome == Outcome::Aborted
        && last.is_some_and(|last| {
            (last.producer_id, last.epoch) == producer_and_epoch && last.outcome == Outcome::Fenced
        })
    {
        entry.open = entry.transactions.len().checked_sub(1);
        return entry.open;
    }
    let is_retry = last.is_some_and(|last| {
        (last.producer_id, last.epoch) == producer_and_epoch && last.outcome == outcome
    });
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
    let transaction = builder.begin(id, producer_and_epoch, exchange);
    if let Some(open) = builder.open(id) {
        open.begun = None;
    }
    transaction
}
