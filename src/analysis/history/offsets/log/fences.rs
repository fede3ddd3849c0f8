//! Finds the transactions that a coordinator aborted without an EndTxn request, because they timed out
//! or their producer was replaced. It then raises the epoch, which shows in its WriteTxnMarkers
//! request, and in its answer to the successor's InitProducerId request.

use foldhash::HashMap;

use crate::protocol::event::{Node, Scope, Value};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::record_scan::Moment;
use crate::source::session::{Exchange, Index, Session};

/// The markers and new epochs of each cluster and producer id, in time order.
#[derive(Default)]
pub(super) struct Fences {
    by_producer: HashMap<(usize, i64), Vec<Fence>>,
}

#[derive(Clone, Copy)]
struct Fence {
    sent: Moment,
    epoch: i16,
    is_commit: bool,
}

impl Fences {
    /// Adds a WriteTxnMarkers or InitProducerId exchange. They must be in time order.
    pub(super) fn add(&mut self, session: &Session, cluster: usize, exchange: &Exchange) {
        let is_marker = exchange.api_key() == ApiKey::WRITE_TXN_MARKERS;
        if !is_marker && !exchange.is_accepted() {
            return;
        }
        let (mut id, mut epoch) = (-1, -1);
        let mut add = |id, epoch, is_commit| {
            let fence = Fence { sent: Moment::of(exchange), epoch, is_commit };
            self.by_producer.entry((cluster, id)).or_default().push(fence);
        };
        let mut read = |node: &Node, value: Value<'_>, _| match (node.name, value) {
            ("ProducerId", Value::Int64(int)) => id = int,
            ("ProducerEpoch", Value::Int16(int)) if is_marker => epoch = int,
            ("ProducerEpoch", Value::Int16(int)) => add(id, int, false),
            ("TransactionResult", Value::Bool(is_commit)) => add(id, epoch, is_commit),
            _ => {}
        };
        let direction = if is_marker { Direction::Request } else { Direction::Response };
        session.raw_visit_fields(exchange, direction, Scope::OUTER, &mut read);
    }

    /// When the coordinator aborted the transaction of a write in `epoch`, if that is the next thing that
    /// it did to the producer. A marker in the same epoch follows a request of the producer.
    pub(super) fn abort_after(
        &self,
        producer: (usize, i64),
        epoch: i16,
        sent: Moment,
    ) -> Option<Moment> {
        let all = self.by_producer.get(&producer)?;
        let next = all.get(all.partition_point(|fence| fence.sent < sent))?;
        (next.epoch > epoch && !next.is_commit).then_some(next.sent)
    }
}

/// Whether no request can be missing from a connection, so that none can have ended a transaction.
pub(super) fn has_all_requests(index: &Index) -> bool {
    index.numbered_connections().all(|(connection, _)| connection.counts.a.lost == 0)
}
