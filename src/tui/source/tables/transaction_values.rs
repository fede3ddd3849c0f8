//! The values of the rows of transactions, idempotent producers and their events.

use std::sync::Arc;

use serde_json::{Value as Json, json};

use super::model::RowValues;
use crate::analysis::history::transactions::{Event, SequenceAnomaly, Transactions};
use crate::output::render::{merged, values};
use crate::source::session::{Index, InferredNames, Precision};

/// The transaction at index `nth` of the id at `id_idx` or, without one, the id alone.
pub(super) fn transaction_values(
    found: &Arc<Transactions>,
    id_idx: usize,
    nth: Option<usize>,
    n_faults: u64,
    written: Precision,
) -> RowValues {
    let found = Arc::clone(found);
    RowValues::new(move || {
        let Some(id) = found.ids.get(id_idx) else {
            return json!({});
        };
        let line = json!({
            "type": if nth.is_some() { "transaction" } else { "transactional-id" },
            "transactional_id": id.id,
            "client_ids": id.clients,
            "timeout_ms": id.timeout_ms,
            "transaction": nth.map(|nth| nth + 1),
            "fault_count": n_faults,
        });
        let Some(transaction) = nth.and_then(|nth| id.transactions.get(nth)) else {
            return line;
        };
        let line = merged(line, values::transaction_json(transaction, written));
        merged(line, json!({"age_ms": id.age(transaction).map(values::ms)}))
    })
}

/// The producer at `idx`, with the totals of its sequences.
pub(super) fn producer_values(
    found: &Arc<Transactions>,
    idx: usize,
    n_faults: u64,
    written: Precision,
) -> RowValues {
    let found = Arc::clone(found);
    RowValues::new(move || {
        let Some(producer) = found.producers.get(idx) else {
            return json!({});
        };
        let sequences = producer.sequences.iter();
        let accepted = sequences.clone().map(|it| (it.topic.clone(), it.partition));
        let rejected = producer.faults.iter().map(|it| (it.topic.clone(), it.partition));
        let totals = json!({
            "fault_count": n_faults,
            "producer_epoch": sequences.clone().map(|it| it.epoch).max(),
            "partitions": values::partitions_json(&accepted.chain(rejected).collect()),
            "records": sequences.map(|it| it.records).sum::<u64>(),
        });
        let totals = values::marked(totals, [("records", written)]);
        merged(values::producer_json(producer, written), totals)
    })
}

pub(super) fn event_values(id: Option<&str>, event: &Event, written: Precision) -> RowValues {
    let (id, event) = (id.unwrap_or_default().to_owned(), event.clone());
    RowValues::new(move || values::transaction_event_json(&id, &event, written))
}

pub(super) fn fault_values(id: Option<&str>, fault: &SequenceAnomaly) -> RowValues {
    let (id, fault) = (id.map(str::to_owned), fault.clone());
    RowValues::new(move || {
        merged(json!({"type": "fault", "transactional_id": id}), values::fault_json(&fault))
    })
}

/// `values` with each topic id replaced by the name that is inferred for it.
pub(super) fn with_inferred_names(values: RowValues, index: &Index) -> RowValues {
    let names = index.inferred_names();
    RowValues::new(move || {
        let mut line = values.json();
        name_topics(&mut line, &names);
        line
    })
}

fn name_topics(value: &mut Json, names: &InferredNames) {
    match value {
        Json::Array(items) => items.iter_mut().for_each(|item| name_topics(item, names)),
        Json::Object(members) => {
            members.values_mut().for_each(|member| name_topics(member, names));
            if let Some(Json::String(topic)) = members.get_mut("topic") {
                let name = names.get(topic.as_str()).inspect(|name| *topic = name.to_string());
                members.insert("topic_inferred".to_owned(), name.is_some().into());
            }
        }
        _ => {}
    }
}
