//! What a message, its counterpart or a segment says about the records being read.

use std::sync::Arc;

use super::record::{Outcome, Provenance};
use crate::protocol::event::Topic;
use crate::protocol::payload;
use crate::source::log_segment::Batch;
use crate::source::session::{Index, PartitionReader, PartitionRow};

/// What is being decoded.
#[allow(clippy::large_enum_variant, reason = "one value on the stack")]
pub(super) enum Input<'a> {
    Message(Message<'a>),
    Stored(&'a Arc<Provenance>, &'a Batch),
}

/// A request or response. Most have no records, so its context is read on demand.
pub(super) struct Message<'a> {
    /// The exchange number.
    pub(super) n: u32,
    pub(super) index: &'a Index,
    pub(super) provenance: &'a dyn Fn() -> Provenance,
    /// Reads what the exchange says about the records: the results in a Produce response, the
    /// offsets in a Fetch request, or the ranges that a ShareFetch acquired.
    pub(super) read_peer: &'a dyn Fn() -> PartitionReader<'a>,
    pub(super) peer: Option<PartitionReader<'a>>,
    /// The message itself, as far as it has been read.
    pub(super) reader: PartitionReader<'a>,
    /// The outcome of produced records that the response does not mention.
    pub(super) default_outcome: Option<Outcome>,
    /// Whether the message is a ShareFetch response.
    pub(super) is_shared: bool,
}

/// The partition of a message whose records are being read.
#[derive(Default)]
pub(super) struct Partition {
    pub(super) provenance: Option<Arc<Provenance>>,
    pub(super) topic: Topic,
    pub(super) peer: PartitionRow,
    pub(super) outcome: Option<Outcome>,
    pub(super) is_shared: bool,
    /// The offset of the next produced record.
    pub(super) next_offset: Option<i64>,
    /// The aborted transactions that the response lists and whose markers have not been reached.
    pub(super) aborted: Vec<(i64, i64)>,
}

impl Partition {
    /// The delivery count of `offset`, if a share consumer acquired it.
    pub(super) fn delivery_count(&self, offset: i64) -> Option<i16> {
        let acquired = &self.peer.acquired;
        let n_started = acquired.partition_point(|range| range.0 <= offset);
        let &(_, last, count) = acquired.get(n_started.checked_sub(1)?)?;
        (offset <= last).then_some(count)
    }
}

impl Message<'_> {
    /// The context of the partition that the message named last.
    pub(super) fn latest_partition(&mut self) -> Partition {
        let latest = self.reader.body.rows.pop();
        let topic = latest.as_ref().and_then(|latest| self.reader.topic_name(latest.partition));
        let latest = latest.unwrap_or_default();
        let reader = self.peer.get_or_insert_with(|| {
            let mut reader = (self.read_peer)();
            reader.body.rows.sort_by_key(|row| row.partition);
            reader
        });
        let rows = &reader.body.rows;
        let wanted = reader.partition(topic.map(AsRef::as_ref), latest.partition.index);
        let found = wanted
            .and_then(|partition| rows.binary_search_by_key(&partition, |row| row.partition).ok());
        let mut peer = found.and_then(|idx| rows.get(idx)).cloned().unwrap_or_default();
        peer.acquired.sort_unstable();
        let provenance = Provenance {
            replica_id: reader.body.replica_id,
            transactional_id: self.reader.body.transactional_id.clone(),
            topic: topic.cloned(),
            inferred_topic: topic.and_then(|id| self.index.inferred_name(id)).map(Arc::from),
            partition: Some(latest.partition.index),
            ..(self.provenance)()
        };
        let outcome = self.default_outcome.map(|default| match peer.error {
            None => default,
            Some(0) => Outcome::Acknowledged,
            Some(code) => Outcome::Failed(code),
        });
        let is_acknowledged = outcome == Some(Outcome::Acknowledged);
        Partition {
            topic: internal_topic(&provenance),
            provenance: Some(Arc::new(provenance)),
            outcome,
            is_shared: self.is_shared,
            next_offset: peer.base_offset.filter(|_| is_acknowledged),
            aborted: latest.aborted,
            peer,
        }
    }
}

pub(super) fn current_provenance<'p>(
    input: &'p Input<'_>,
    partition: &'p Partition,
) -> Option<&'p Arc<Provenance>> {
    match input {
        Input::Stored(provenance, _) => Some(provenance),
        Input::Message(_) => partition.provenance.as_ref(),
    }
}

pub(super) fn internal_topic(provenance: &Provenance) -> Topic {
    payload::topic(provenance.topic.as_deref().unwrap_or_default().as_bytes())
}
