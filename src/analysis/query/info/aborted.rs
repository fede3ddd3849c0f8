//! Counts the records in a response that the consumer does not pass to its application.

use crate::analysis::history::offsets::{batches, n_unacquired};
use crate::analysis::model::ExchangeFields;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{PartitionReader, PartitionRow, PartitionRules};

/// The number of records that a ShareFetch did not acquire, or that are in the transactions which a Fetch
/// response lists as aborted.
pub(super) fn n_undelivered(fields: ExchangeFields<'_>) -> u64 {
    let ExchangeFields { session, exchange, .. } = fields;
    let rules = PartitionRules { stops_at_damage: true, ..PartitionRules::default() };
    let mut reader = PartitionReader::new(session, rules);
    reader.read(exchange, Direction::Response);
    let in_partition = |row| match exchange.api_key() {
        ApiKey::SHARE_FETCH => n_unacquired(exchange, row, reader.records(row)),
        _ => n_aborted(row, reader.records(row)),
    };
    reader.body.rows.iter().map(in_partition).sum()
}

fn n_aborted(row: &PartitionRow, records: &[u8]) -> u64 {
    let (mut aborted, mut n_records) = (row.aborted.clone(), 0);
    for (batch, _) in batches(records) {
        let Some(header) = batch.batch.filter(|_| batch.attributes.is_transactional()) else {
            continue;
        };
        let has_begun = |&(producer_id, first_offset): &(i64, i64)| {
            producer_id == header.producer_id && first_offset <= batch.last_offset
        };
        if batch.attributes.is_control() {
            aborted.retain(|transaction| !has_begun(transaction));
        } else if aborted.iter().any(has_begun) {
            n_records += u64::try_from(header.records_count).unwrap_or(0);
        }
    }
    n_records
}
