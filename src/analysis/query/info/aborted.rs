//! Counts the records in a Fetch response that a `read_committed` consumer drops.

use crate::analysis::{history::offsets::batches, model::ExchangeFields};
use crate::protocol::schema::Direction;
use crate::source::session::{PartitionReader, PartitionRow, PartitionRules};

/// The number of records in the transactions that the response lists as aborted.
pub(super) fn n_aborted(row: ExchangeFields<'_>) -> i64 {
    let rules = PartitionRules { stops_at_damage: true, ..PartitionRules::default() };
    let mut reader = PartitionReader::new(row.session, rules);
    reader.read(row.exchange, Direction::Response);
    reader.body.rows.iter().map(|row| in_partition(row, reader.records(row))).sum()
}

fn in_partition(row: &PartitionRow, records: &[u8]) -> i64 {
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
            n_records += i64::from(header.records_count.max(0));
        }
    }
    n_records
}
