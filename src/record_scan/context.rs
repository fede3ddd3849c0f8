//! What a message, its counterpart or a segment says about the records being read.

use std::sync::Arc;

use super::{
    outline::{Outline, PartitionOutline},
    record::{Outcome, Provenance},
};
use crate::{event::Topic, log_segment::Batch, payload};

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
    pub(super) provenance: &'a dyn Fn() -> Provenance,
    /// Reads the outcomes, fetch offsets or acquired ranges.
    pub(super) read_peer: &'a dyn Fn() -> Outline<'a>,
    pub(super) peer: Option<Outline<'a>>,
    /// The message itself, as far as it has been read.
    pub(super) outline: Outline<'a>,
    /// The outcome of produced records that the response does not mention.
    pub(super) default_outcome: Option<Outcome>,
    /// Whether it is a ShareFetch response.
    pub(super) is_shared: bool,
}

/// The partition of a message whose records are being read.
#[derive(Default)]
pub(super) struct Partition {
    pub(super) provenance: Option<Arc<Provenance>>,
    pub(super) topic: Topic,
    pub(super) peer: PartitionOutline,
    pub(super) outcome: Option<Outcome>,
    pub(super) is_shared: bool,
    /// The offset of the next produced record.
    pub(super) next_offset: Option<i64>,
    /// The aborted transactions that the response lists and whose markers have not been reached.
    pub(super) aborted: Vec<(i64, i64)>,
}

impl Message<'_> {
    /// The context of the partition that the message named last.
    pub(super) fn latest_partition(&mut self) -> Partition {
        let own = self.outline.partitions.pop().unwrap_or_default();
        let outline = self.peer.get_or_insert_with(self.read_peer);
        let peer = outline.find(&own).cloned().unwrap_or_default();
        let provenance = Provenance {
            replica_id: outline.replica_id,
            transactional_id: self.outline.transactional_id.clone(),
            topic: own.topic,
            partition: Some(own.partition),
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
            aborted: own.aborted,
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
