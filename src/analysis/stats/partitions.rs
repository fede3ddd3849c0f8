//! Attributes the records and errors of an exchange to its partitions.

use std::collections::{HashMap, HashSet};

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
pub(crate) type Partition = (Box<str>, i32);

/// What a topic id is counted under if its name was inferred.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum InferredTopics {
    /// The id, as JSON lists it.
    ById,
    /// The name, together with the exchanges that have that name.
    ByName,
}

impl InferredTopics {
    /// The key of a `topic` as the index lists it, and whether that key is an inferred name.
    pub(super) fn key<'t>(self, index: &'t Index, topic: &'t str) -> (&'t str, bool) {
        let name = index.inferred_name(topic).filter(|_| self == InferredTopics::ByName);
        (name.unwrap_or(topic), name.is_some())
    }
}

/// The records and errors that an exchange has for one partition.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct PartitionCounts {
    pub(super) records: u64,
    /// Size of the partition's batches on the wire, without decompression.
    pub(super) record_bytes: u64,
    pub(super) has_error: bool,
    is_inferred: bool,
}

impl PartitionCounts {
    /// Adds a partition's records and errors to the totals of its topic or partition row.
    pub(super) fn add_to(self, part: &mut Part) {
        part.n_records += self.records;
        part.is_inferred |= self.is_inferred;
        if self.has_error {
            part.n_failed += self.records;
            part.has_error = true;
        }
    }
}

/// The numbers of the selected exchanges that count towards each partition, by inferred name.
pub(crate) fn partition_exchanges(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
) -> HashMap<Partition, Vec<u32>> {
    let mut counter = PartitionCounter::new(session, index, InferredTopics::ByName);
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

/// The partitions towards which an exchange counts, sorted, with their topics as the index lists them.
pub(crate) fn partitions_of(
    session: &Session,
    index: &Index,
    exchange: &Exchange,
) -> Vec<Partition> {
    if !names_partitions(exchange.api_key()) {
        return Vec::new();
    }
    // The index lacks the topics that are masked.
    let listed = HashSet::<&str>::from_iter(index.topics(exchange));
    let counts = PartitionCounter::new(session, index, InferredTopics::ById).count(exchange);
    let mut partitions =
        Vec::from_iter(counts.into_keys().filter(|(it, _)| listed.contains(&**it)));
    partitions.sort_unstable();
    partitions
}

/// Counts an exchange's records and errors by partition. Reads past damaged bytes, and includes
/// partitions that a message lists only by index.
pub(super) struct PartitionCounter<'s> {
    reader: PartitionReader<'s>,
    index: &'s Index,
    inferred: InferredTopics,
}

impl<'s> PartitionCounter<'s> {
    pub(super) fn new(session: &'s Session, index: &'s Index, inferred: InferredTopics) -> Self {
        let rules =
            PartitionRules { stops_at_damage: false, has_bare_indexes: true, counts_records: true };
        PartitionCounter { reader: PartitionReader::new(session, rules), index, inferred }
    }

    /// Passes the topic and the size of the batches of each partition that has any to `add`.
    pub(super) fn record_bytes(&mut self, exchange: &Exchange, mut add: impl FnMut(&str, u64)) {
        let Some(direction) = exchange.api_key().records_direction() else {
            return;
        };
        self.reader.read(exchange, direction);
        for row in self.reader.body.rows.iter().filter(|row| row.record_bytes > 0) {
            if let Some(topic) = self.reader.topic_name(row.partition) {
                add(self.inferred.key(self.index, topic).0, row.record_bytes);
            }
        }
    }

    /// The counts for each partition in the request and the response.
    pub(super) fn count(&mut self, exchange: &Exchange) -> HashMap<Partition, PartitionCounts> {
        let mut by_partition: HashMap<Partition, PartitionCounts> = HashMap::new();
        for direction in [Direction::Request, Direction::Response] {
            self.reader.read(exchange, direction);
            for row in &self.reader.body.rows {
                let Some(topic) = self.reader.topic_name(row.partition) else {
                    continue;
                };
                let (topic, is_inferred) = self.inferred.key(self.index, topic);
                let counts = by_partition.entry((topic.into(), row.partition.index)).or_default();
                counts.is_inferred |= is_inferred;
                counts.records += row.n_records;
                counts.record_bytes += row.record_bytes;
                counts.has_error |= row.has_error();
            }
        }
        by_partition
    }
}
