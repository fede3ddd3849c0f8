//! Counts the records in a response that the consumer does not pass to its application.

use crate::analysis::history::offsets::{aborted_ranges, n_unacquired};
use crate::analysis::model::ExchangeFields;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{PartitionReader, PartitionRules};

/// The number of records that a ShareFetch did not acquire, or that are in the transactions which a Fetch
/// response lists as aborted.
pub(super) fn n_undelivered(fields: ExchangeFields<'_>) -> u64 {
    let ExchangeFields { session, exchange, .. } = fields;
    let rules = PartitionRules { stops_at_damage: true, ..PartitionRules::default() };
    let mut reader = PartitionReader::new(session, rules);
    reader.read(exchange, Direction::Response);
    let in_partition = |row| match exchange.api_key() {
        ApiKey::SHARE_FETCH => n_unacquired(exchange, row, reader.records(row)),
        _ => aborted_ranges(row, reader.records(row)).iter().map(|range| range.n_records).sum(),
    };
    reader.body.rows.iter().map(in_partition).sum()
}
