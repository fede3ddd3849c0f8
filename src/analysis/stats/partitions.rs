//! Attributes the records and errors of an exchange to its partitions.

use std::collections::HashMap;

use super::attribution::Part;
use crate::analysis::history::ExchangeFilter;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Index, PartitionReader, PartitionRules, Session};

/// Keys of the APIs that operate on the partitions they name. APIs that only describe partitions
/// are excluded: a Metadata response can list every partition.
const PARTITION_APIS: &[ApiKey] = &[
    ApiKey::PRODUCE,
    ApiKey::FETCH,
    ApiKey::LIST_OFFSETS,
    ApiKey::OFFSET_COMMIT,
    ApiKey::OFFSET_FETCH,
    ApiKey::DELETE_RECORDS,
    ApiKey::OFFSET_FOR_LEADER_EPOCH,
    ApiKey::ADD_PARTITIONS_TO_TXN,
    ApiKey::WRITE_TXN_MARKERS,
    ApiKey::TXN_OFFSET_COMMIT,
    ApiKey::OFFSET_DELETE,
    ApiKey::ALTER_PARTITION,
    ApiKey::FETCH_SNAPSHOT,
    ApiKey::DESCRIBE_PRODUCERS,
    ApiKey::SHARE_FETCH,
    ApiKey::SHARE_ACKNOWLEDGE,
];

/// Whether the API's exchanges count towards the partitions they name.
pub(super) fn names_partitions(api: ApiKey) -> bool {
    PARTITION_APIS.contains(&api)
}

/// A topic name and partition index.
pub(super) type Partition = (Box<str>, i32);

/// The records and errors that an exchange has for one partition.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct PartitionCounts {
    pub(super) records: u64,
    /// Size of the partition's batches on the wire, without decompression.
    pub(super) record_bytes: u64,
    pub(super) has_error: bool,
}

impl PartitionCounts {
    /// Adds a partition's records and errors to the totals of its topic or partition row.
    pub(super) fn add_to(self, part: &mut Part) {
        part.n_records += self.records;
        if self.has_error {
            part.n_failed += self.records;
            part.has_error = true;
        }
    }
}

/// The numbers of the selected exchanges that count towards each partition.
pub(crate) fn partition_exchanges(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
) -> HashMap<Partition, Vec<u32>> {
    let mut counter = PartitionCounter::new(session);
    let mut numbers: HashMap<Partition, Vec<u32>> = HashMap::new();
    for exchange in index.exchanges().filter(|exchange| keep(exchange)) {
        if names_partitions(exchange.api_key()) {
            for partition in counter.count(&exchange).into_keys() {
                numbers.entry(partition).or_default().push(exchange.n);
            }
        }
    }
    numbers
}

/// Counts an exchange's records and errors by partition. Reads past damaged bytes, and includes
/// partitions that a message lists only by index.
pub(super) struct PartitionCounter<'s>(PartitionReader<'s>);

impl PartitionCounter<'_> {
    pub(super) fn new(session: &Session) -> PartitionCounter<'_> {
        let rules =
            PartitionRules { stops_at_damage: false, has_bare_indexes: true, counts_records: true };
        PartitionCounter(PartitionReader::new(session, rules))
    }

    /// The counts for each partition in the request and the response.
    pub(super) fn count(&mut self, exchange: &Exchange) -> HashMap<Partition, PartitionCounts> {
        let mut by_partition: HashMap<Partition, PartitionCounts> = HashMap::new();
        for direction in [Direction::Request, Direction::Response] {
            self.0.read(exchange, direction);
            for row in &self.0.body.rows {
                let Some(topic) = self.0.topic_name(row.partition) else {
                    continue;
                };
                let partition = (Box::from(&**topic), row.partition.index);
                let counts = by_partition.entry(partition).or_default();
                counts.records += row.n_records;
                counts.record_bytes += row.record_bytes;
                counts.has_error |= row.has_error();
            }
        }
        by_partition
    }
}
