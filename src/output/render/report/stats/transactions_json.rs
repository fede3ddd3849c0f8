//! Transaction timelines and producer sequences as JSON, as specified in docs/JSON.md.

use serde_json::{Value as Json, json};

use super::{failure::failure_json, json::marked, ms, rfc3339, transactions::Partitions};
use crate::analysis::history::transactions::{
    Event, Producer, SequenceAnomaly, SequenceAnomalyKind, Transaction,
    TransactionEventKind as What, Transactions,
};
use crate::output::render::text::merged;
use crate::protocol::explain::ErrorCode;
use crate::source::session::Precision;

/// Like [`transactions_json`], with the precision of the batches and records that were `written`.
pub(crate) fn transactions_json(found: &Transactions, written: Precision) -> Vec<Json> {
    let mut lines = Vec::new();
    for id in &found.ids {
        let transactions = id.transactions.iter().map(|it| transaction_json(it, written));
        let own = json!({
            "type": "transactional-id",
            "transactional_id": id.id,
            "client_ids": id.clients,
            "timeout_ms": id.timeout_ms,
            "transactions": Json::from_iter(transactions),
        });
        lines.push(own);
        lines.extend(id.events.iter().map(|event| transaction_event_json(&id.id, event, written)));
    }
    lines.extend(found.producers.iter().map(|producer| producer_json(producer, written)));
    lines
}

fn mark(line: Json, written: Precision) -> Json {
    marked(line, [("batches", written), ("records", written)])
}

pub(crate) fn transaction_json(transaction: &Transaction, written: Precision) -> Json {
    let line = json!({
        "producer_id": transaction.producer_id,
        "producer_epoch": transaction.epoch,
        "outcome": transaction.outcome.name(),
        "begun": transaction.begun.map(rfc3339),
        "ended": transaction.ended.map(rfc3339),
        "duration_ms": transaction.duration().map(ms),
        "first": transaction.first,
        "last": transaction.last,
        "partitions": partitions_json(&transaction.partitions),
        "groups": transaction.groups,
        "batches": transaction.batches,
        "records": transaction.records,
    });
    mark(line, written)
}

pub(crate) fn transaction_event_json(id: &str, event: &Event, written: Precision) -> Json {
    let line = json!({
        "type": "transaction-event",
        "transactional_id": id,
        "time": rfc3339(event.time),
        "n": event.n,
        "transaction": event.transaction.map(|at| at + 1),
    });
    mark(merged(line, event_json(event)), written)
}

pub(crate) fn partitions_json(found: &Partitions) -> Json {
    let rows = found.iter();
    rows.map(|(topic, partition)| json!({"topic": topic, "partition": partition})).collect()
}

fn event_json(event: &Event) -> Json {
    match &event.what {
        What::Initialised { producer_id, epoch } => json!({
            "event": "initialised",
            "producer_id": producer_id,
            "producer_epoch": epoch,
        }),
        What::Partitions(found) => json!({
            "event": "partitions-added",
            "partitions": partitions_json(found),
        }),
        What::Group(group) => json!({"event": "group-added", "group": group}),
        What::Offsets { group, partitions } => json!({
            "event": "offsets-committed",
            "group": group,
            "partitions": partitions_json(partitions),
        }),
        What::Produced { partitions, batches, records, requests, last_time } => json!({
            "event": "produced",
            "partitions": partitions_json(partitions),
            "batches": batches,
            "records": records,
            "requests": requests,
            "last_time": rfc3339(*last_time),
        }),
        What::Ended { commits, is_answered } => {
            json!({"event": "ended", "commit": commits, "answered": is_answered})
        }
        What::MarkersWritten { commits, partitions } => json!({
            "event": "markers-written",
            "commit": commits,
            "partitions": partitions_json(partitions),
        }),
        What::MarkerFetched { commits, topic, partition, offset } => json!({
            "event": "marker-fetched",
            "commit": commits,
            "topic": topic,
            "partition": partition,
            "offset": offset,
        }),
        What::Failed(failure) => failure_json(failure),
    }
}

pub(crate) fn producer_json(producer: &Producer, written: Precision) -> Json {
    let sequences = producer.sequences.iter().map(|sequence| {
        let line = json!({
            "producer_epoch": sequence.epoch,
            "topic": sequence.topic,
            "partition": sequence.partition,
            "first_sequence": sequence.first,
            "last_sequence": sequence.last,
            "batches": sequence.batches,
            "records": sequence.records,
        });
        mark(line, written)
    });
    json!({
        "type": "producer",
        "producer_id": producer.producer_id,
        "transactional_id": producer.transactional_id,
        "client_ids": producer.clients,
        "sequences": sequences.collect::<Vec<_>>(),
        "faults": Json::from_iter(producer.faults.iter().map(fault_json)),
        "markers_fetched": producer.markers,
    })
}

pub(crate) fn fault_json(fault: &SequenceAnomaly) -> Json {
    let line = json!({
        "time": rfc3339(fault.time),
        "n": fault.n,
        "producer_epoch": fault.epoch,
        "topic": fault.topic,
        "partition": fault.partition,
    });
    let what = match fault.trouble {
        SequenceAnomalyKind::Gap { expected, found } => {
            json!({"fault": "gap", "expected": expected, "found": found})
        }
        SequenceAnomalyKind::Again { first, last } => {
            json!({"fault": "again", "first_sequence": first, "last_sequence": last})
        }
        SequenceAnomalyKind::Refused { code } => json!({
            "fault": "refused",
            "error_code": code,
            "error": ErrorCode(code).to_string(),
        }),
    };
    merged(line, what)
}
