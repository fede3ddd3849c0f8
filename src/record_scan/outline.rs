//! Collects what a message says about each of its partitions, apart from the records.

use std::sync::Arc;

use crate::{
    event::{Descend, Node, Problem, Role, Shape, Sink, Value},
    explain::{self, Cluster},
    wire::{BufferId, Span},
};

/// A sink for the requests and responses of Produce, Fetch and ShareFetch, and for EndTxn requests.
#[derive(Debug)]
pub(super) struct Outline<'c> {
    cluster: Option<&'c Cluster>,
    topic: Option<Arc<str>>,
    /// In wire order.
    pub(super) partitions: Vec<PartitionOutline>,
    pub(super) replica_id: Option<i32>,
    pub(super) transactional_id: Option<Arc<str>>,
    pub(super) producer_id: Option<i64>,
    pub(super) producer_epoch: Option<i16>,
    pub(super) is_committed: Option<bool>,
    pub(super) session_id: Option<i32>,
    pub(super) session_epoch: Option<i32>,
    first_offset: i64,
    last_offset: i64,
}

/// The fields of one partition; those of other messages keep their defaults.
#[derive(Clone, Debug, Default)]
pub(super) struct PartitionOutline {
    pub(super) topic: Option<Arc<str>>,
    pub(super) partition: i32,
    pub(super) error: Option<i16>,
    pub(super) base_offset: Option<i64>,
    pub(super) append_time: Option<i64>,
    pub(super) fetch_offset: Option<i64>,
    /// The producer id and first offset of each aborted transaction.
    pub(super) aborted: Vec<(i64, i64)>,
    /// The first offset, last offset and delivery count of each range that a share consumer
    /// acquired.
    pub(super) acquired: Vec<(i64, i64, i16)>,
}

impl<'c> Outline<'c> {
    /// `cluster` resolves topic ids.
    pub(super) fn new(cluster: Option<&'c Cluster>) -> Outline<'c> {
        Outline {
            cluster,
            topic: None,
            partitions: Vec::new(),
            replica_id: None,
            transactional_id: None,
            producer_id: None,
            producer_epoch: None,
            is_committed: None,
            session_id: None,
            session_epoch: None,
            first_offset: 0,
            last_offset: 0,
        }
    }

    /// Prepares for [`Outline::find`].
    pub(super) fn sorted(mut self) -> Outline<'c> {
        self.partitions.sort_by(|a, b| a.key().cmp(&b.key()));
        for partition in &mut self.partitions {
            partition.acquired.sort_unstable();
        }
        self
    }

    /// The entry for the same partition as `other`.
    pub(super) fn find(&self, other: &PartitionOutline) -> Option<&PartitionOutline> {
        let found = self
            .partitions
            .binary_search_by(|known| known.key().cmp(&other.key()));
        self.partitions.get(found.ok()?)
    }

    fn partition_field(&mut self, name: &str, value: Value<'_>) {
        let Some(partition) = self.partitions.last_mut() else {
            return;
        };
        let present = |number: i64| (number >= 0).then_some(number);
        match (value, name) {
            (Value::Int16(code), "ErrorCode") => partition.error = Some(code),
            (Value::Int64(offset), "BaseOffset") => partition.base_offset = present(offset),
            (Value::Int64(time), "LogAppendTimeMs") => partition.append_time = present(time),
            (Value::Int64(offset), "FetchOffset") => partition.fetch_offset = present(offset),
            (Value::Int64(offset), "FirstOffset") => {
                self.first_offset = offset;
                let aborted = self.producer_id.take().map(|id| (id, offset));
                partition.aborted.extend(aborted);
            }
            (Value::Int64(offset), "LastOffset") => self.last_offset = offset,
            (Value::Int16(count), "DeliveryCount") => {
                let range = (self.first_offset, self.last_offset, count);
                partition.acquired.push(range);
            }
            _ => {}
        }
    }
}

impl PartitionOutline {
    fn key(&self) -> (i32, Option<&str>) {
        (self.partition, self.topic.as_deref())
    }

    /// The delivery count of `offset`, if it was acquired.
    pub(super) fn delivery_count(&self, offset: i64) -> Option<i16> {
        let n_started = self.acquired.partition_point(|range| range.0 <= offset);
        let &(_, last, count) = self.acquired.get(n_started.checked_sub(1)?)?;
        (offset <= last).then_some(count)
    }
}

impl Sink for Outline<'_> {
    fn enter(&mut self, node: &Node, _: BufferId, _: usize) -> Descend {
        match node.shape {
            Shape::Frame | Shape::Header { .. } | Shape::Content { .. } => Descend::Skip,
            Shape::Array { .. } if node.name == "ForgottenTopicsData" => Descend::Skip,
            _ => Descend::Into,
        }
    }

    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
        match (node.role, value) {
            (Role::TopicName, Value::String(name, _)) => {
                self.topic = Some(String::from_utf8_lossy(name).into());
            }
            (Role::TransactionalId, Value::String(id, _)) if !id.is_empty() => {
                self.transactional_id = Some(String::from_utf8_lossy(id).into());
            }
            (Role::TopicId, Value::Uuid(id)) => {
                let name = self.cluster.and_then(|cluster| cluster.topic(id));
                self.topic = Some(name.map_or_else(|| explain::base64(id).into(), Arc::from));
            }
            (Role::Partition, Value::Int32(partition)) => self.partitions.push(PartitionOutline {
                topic: self.topic.clone(),
                partition,
                ..PartitionOutline::default()
            }),
            (_, Value::Int32(id)) if node.name == "ReplicaId" => {
                self.replica_id = (id >= 0).then_some(id);
            }
            (_, Value::Int32(id)) if node.name == "SessionId" => self.session_id = Some(id),
            (_, Value::Int32(epoch)) if node.name == "SessionEpoch" => {
                self.session_epoch = Some(epoch);
            }
            (_, Value::Int64(id)) if node.name == "ProducerId" => self.producer_id = Some(id),
            (_, Value::Int16(epoch)) if node.name == "ProducerEpoch" => {
                self.producer_epoch = Some(epoch);
            }
            (_, Value::Bool(flag)) if node.name == "Committed" => self.is_committed = Some(flag),
            _ => self.partition_field(node.name, value),
        }
    }

    fn leave(&mut self, _: usize) {}

    fn problem(&mut self, _: Problem) {}

    fn wants_content(&self) -> bool {
        false
    }
}
