//! The APIs of producer ids and transactions.

use super::{Entry, answers, asks, groups::states, names_subjects};
use crate::analysis::query::info::phrases::{
    Detail, Sides, after, labelled, listed, numbered, when,
};
use crate::protocol::event::Text;
use crate::protocol::schema::ApiKey;

pub(super) fn entry(api: ApiKey) -> Option<Entry> {
    Some(match api {
        ApiKey::INIT_PRODUCER_ID => {
            asks(&["TransactionalId"], |it| it.name(it.request.text("TransactionalId"))).answers(
                &["ProducerId", "ProducerEpoch"],
                |Sides { response, .. }| {
                    let id = numbered("producer", response.int("ProducerId"));
                    Text::joined(", ", [id, numbered("epoch", response.int("ProducerEpoch"))])
                },
            )
        }
        ApiKey::ADD_PARTITIONS_TO_TXN => {
            let paths = &[
                "V3AndBelowTransactionalId",
                "V3AndBelowTopics.Partitions",
                "Transactions.TransactionalId",
                "Transactions.VerifyOnly",
                "Transactions.Topics.Partitions",
            ];
            asks(paths, add_partitions)
        }
        ApiKey::ADD_OFFSETS_TO_TXN => asks(&["TransactionalId", "GroupId"], |it| {
            let id = it.down_to(Detail::Brief, it.name(it.request.text("TransactionalId")));
            Text::joined(": ", [id, after("group", it.name(it.request.text("GroupId")))])
        }),
        ApiKey::END_TXN => asks(&["TransactionalId", "Committed"], |it| {
            let id = it.name(it.request.text("TransactionalId"));
            Text::joined(" ", [it.request.text("Committed").into(), id])
        }),
        ApiKey::WRITE_TXN_MARKERS => asks(
            &["Markers.TransactionResult", "Markers.ProducerId", "Markers.Topics.PartitionIndexes"],
            write_markers,
        ),
        ApiKey::DESCRIBE_TRANSACTIONS => {
            asks(&["TransactionalIds"], |it| it.names("id", it.request.texts("TransactionalIds")))
                .answers(&["TransactionStates.TransactionState"], |it| {
                    states(it.response, "TransactionStates.TransactionState")
                })
        }
        ApiKey::LIST_TRANSACTIONS => {
            answers(&["TransactionStates"], |it| it.count("TransactionStates", "transaction"))
        }
        ApiKey::DESCRIBE_PRODUCERS => names_subjects(&["Topics.PartitionIndexes"]).answers(
            &["Topics.Partitions.ActiveProducers"],
            |it| {
                // A producer is listed for each partition that it writes to.
                let count = it.count("Topics.Partitions.ActiveProducers", "producer");
                when(it.response.partitions.len() == 1, count.as_str())
            },
        ),
        _ => return None,
    })
}

fn add_partitions(it: Sides<'_>) -> Text {
    let request = it.request;
    let ids = request.texts("V3AndBelowTransactionalId");
    let ids = it.owners("id", ids.chain(request.texts("Transactions.TransactionalId")));
    let rows = request.rows("Transactions");
    let verifies = !rows.is_empty() && rows.iter().all(|row| row.flag("VerifyOnly") == Some(true));
    Text::joined(" ", [when(verifies, "verify"), Text::joined(": ", [ids, it.asked()])])
}

fn write_markers(it: Sides<'_>) -> Text {
    let results = listed(it.request.texts("Markers.TransactionResult"));
    let producers = labelled("producer", it.request.ints("Markers.ProducerId"));
    Text::joined(": ", [Text::joined(" for ", [results, it.optional(producers)]), it.asked()])
}
