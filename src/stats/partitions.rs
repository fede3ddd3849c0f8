//! Attributes the records and errors of an exchange to its partitions.

use std::collections::HashMap;

use uuid::Uuid;

use super::{ExchangeFilter, attribution::Part};
use crate::{
    event::{Descend, Node, Problem, Role, Shape, Sink, Value},
    explain::{self, Cluster},
    schema::{ApiKey, Catalogue, Direction},
    session::{Exchange, Index, Session},
    wire::{BufferId, Span},
};

/// Keys of the APIs that operate on the partitions they name. APIs that only describe partitions
/// are excluded: a Metadata response can list every partition.
const PARTITION_APIS: &[i16] = &[
    0,  // Produce
    1,  // Fetch
    2,  // ListOffsets
    8,  // OffsetCommit
    9,  // OffsetFetch
    21, // DeleteRecords
    23, // OffsetForLeaderEpoch
    24, // AddPartitionsToTxn
    27, // WriteTxnMarkers
    28, // TxnOffsetCommit
    47, // OffsetDelete
    56, // AlterPartition
    59, // FetchSnapshot
    61, // DescribeProducers
    78, // ShareFetch
    79, // ShareAcknowledge
];

/// Whether the API's exchanges count towards the partitions they name.
pub(super) fn names_partitions(api: ApiKey) -> bool {
    PARTITION_APIS.contains(&api.0)
}

/// A topic name and partition index.
pub(super) type Partition = (Box<str>, i32);

/// One partition's part of an exchange.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct PartitionCounts {
    pub(super) records: u64,
    /// Size of its batches on the wire, without decompression.
    pub(super) record_bytes: u64,
    pub(super) has_error: bool,
}

impl PartitionCounts {
    /// Adds these counts to a row's part of the exchange.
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
    let cluster = session.cluster();
    let mut numbers: HashMap<Partition, Vec<u32>> = HashMap::new();
    for exchange in index.exchanges().filter(|exchange| keep(exchange)) {
        if exchange
            .api
            .is_some_and(|(key, _)| names_partitions(ApiKey(key)))
        {
            for partition in count_by_partition(session, &cluster, &exchange).into_keys() {
                numbers.entry(partition).or_default().push(exchange.n);
            }
        }
    }
    numbers
}

/// Collects the counts for each partition in the request and the response.
pub(super) fn count_by_partition(
    session: &Session,
    cluster: &Cluster,
    exchange: &Exchange,
) -> HashMap<Partition, PartitionCounts> {
    let mut sink = PartitionCounter {
        cluster,
        topic: None,
        current: None,
        depth: 0,
        by_partition: HashMap::new(),
    };
    for direction in [Direction::Request, Direction::Response] {
        sink.topic = None;
        sink.current = None;
        sink.depth = 0;
        session.decode_into(Catalogue::current(), exchange, direction, &mut sink);
    }
    sink.by_partition
}

/// A sink that attributes each partition to the most recent topic, and records and errors to the
/// most recent partition in the enclosing struct.
struct PartitionCounter<'c> {
    cluster: &'c Cluster,
    topic: Option<Box<str>>,
    /// The current partition and its nesting depth.
    current: Option<(Partition, usize)>,
    depth: usize,
    by_partition: HashMap<Partition, PartitionCounts>,
}

impl PartitionCounter<'_> {
    fn counts(&mut self) -> Option<&mut PartitionCounts> {
        let (partition, _) = self.current.as_ref()?;
        self.by_partition.get_mut(partition)
    }
}

/// Returns the topic's name or, if the capture does not contain it, the id in Kafka's base64 form.
pub(super) fn topic_name(cluster: &Cluster, id: Uuid) -> Box<str> {
    match cluster.topic(id) {
        Some(name) => name.into(),
        None => explain::base64(id).into(),
    }
}

impl Sink for PartitionCounter<'_> {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        self.depth += 1;
        match (node.role, node.shape) {
            (Role::Records, Shape::Content { len, .. }) => {
                if let Some(counts) = self.counts() {
                    counts.record_bytes += len as u64;
                }
                Descend::Into
            }
            (Role::Batch, _) => Descend::Into,
            // A compressed message set counts as one record, to avoid decompressing it.
            (Role::Message, _) => {
                if let Some(counts) = self.counts() {
                    counts.records += 1;
                }
                Descend::Skip
            }
            (_, Shape::Array { of: "Record", .. }) => Descend::Skip,
            (_, Shape::Frame | Shape::Header { .. } | Shape::Content { .. }) => Descend::Skip,
            _ => Descend::Into,
        }
    }

    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
        match (node.role, value) {
            (Role::TopicName, Value::String(name, _)) => {
                self.topic = Some(String::from_utf8_lossy(name).into());
                self.current = None;
            }
            (Role::TopicId, Value::Uuid(id)) if !id.is_nil() => {
                self.topic = Some(topic_name(self.cluster, id));
                self.current = None;
            }
            (Role::Partition, Value::Int32(partition)) => {
                if let Some(topic) = &self.topic {
                    let partition = (topic.clone(), partition);
                    self.by_partition.entry(partition.clone()).or_default();
                    self.current = Some((partition, self.depth));
                }
            }
            (Role::ErrorCode, Value::Int16(code)) if code != 0 => {
                if let Some(counts) = self.counts() {
                    counts.has_error = true;
                }
            }
            (Role::RecordsCount, Value::Int32(count)) => {
                if let Some(counts) = self.counts() {
                    counts.records += u64::try_from(count).unwrap_or(0);
                }
            }
            _ => {}
        }
    }

    fn leave(&mut self, _: usize) {
        self.depth = self.depth.saturating_sub(1);
        if self
            .current
            .as_ref()
            .is_some_and(|&(_, depth)| depth > self.depth)
        {
            self.current = None;
        }
    }

    // Embedded structures do not refer to this exchange's partitions.
    fn wants_content(&self) -> bool {
        false
    }

    fn problem(&mut self, _: Problem) {}
}
