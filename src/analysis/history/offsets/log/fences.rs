//! Finds the transactions that a coordinator aborted without an EndTxn request, because they timed out
//! or their producer was replaced. It then raises the epoch, which shows in its WriteTxnMarkers
//! request, and in its answer to a successor's InitProducerId request that had to wait for the abort.

use foldhash::{HashMap, HashSet};

use crate::protocol::event::{Node, Scope, Value};
use crate::protocol::schema::{ApiKey, Direction, error_codes::CONCURRENT_TRANSACTIONS};
use crate::source::record_scan::Moment;
use crate::source::session::{Endpoint, Exchange, Index, Session};

/// The markers and new epochs of each cluster and producer id, in time order.
pub(super) struct Fences {
    by_producer: HashMap<(usize, i64), Vec<Fence>>,
    /// The connections whose last InitProducerId request found a transaction in progress.
    waiting: HashSet<u32>,
    /// The servers of which the capture has lost requests, which may have ended a transaction.
    incomplete: HashSet<Endpoint>,
}

#[derive(Clone, Copy)]
struct Fence {
    sent: Moment,
    /// The epoch whose transaction it shows as aborted; `None` for a commit.
    aborted_epoch: Option<i16>,
}

impl Fences {
    pub(super) fn new(index: &Index) -> Fences {
        let connections = index.numbered_connections().map(|(connection, _)| connection);
        let incomplete =
            connections.filter(|it| it.counts.a.lost > 0).map(|it| it.server).collect();
        Fences { by_producer: HashMap::default(), waiting: HashSet::default(), incomplete }
    }

    /// Adds a WriteTxnMarkers or InitProducerId exchange. They must be in time order.
    pub(super) fn add(
        &mut self,
        session: &Session,
        index: &Index,
        cluster: usize,
        exchange: &Exchange,
    ) {
        let is_marker = exchange.api_key() == ApiKey::WRITE_TXN_MARKERS;
        if self.incomplete.contains(&exchange.server()) {
            return;
        }
        if !is_marker && index.errors(exchange).contains(&CONCURRENT_TRANSACTIONS) {
            self.waiting.insert(exchange.connection);
            return;
        }
        let is_fence =
            is_marker || (self.waiting.remove(&exchange.connection) && exchange.is_accepted());
        if !is_fence {
            return;
        }
        let (mut id, mut epoch) = (-1, -1);
        let mut add = |id, epoch: i16, is_commit: bool| {
            // The abort raises the epoch, and the answer to the successor raises it again.
            let before = epoch.saturating_sub(if is_marker { 1 } else { 2 });
            let aborted_epoch = if is_commit { None } else { Some(before) };
            let fence = Fence { sent: Moment::of(exchange), aborted_epoch };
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
        (next.aborted_epoch == Some(epoch)).then_some(next.sent)
    }
}
