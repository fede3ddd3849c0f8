//! Keeps the [`Relays`] of a growing index up to date, and pairs each copy with its original.
//!
//! A relay forwards one stream of requests. So two connections whose requests differ at the same
//! position of that stream are no relay, however alike they began.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use foldhash::HashMap;

use super::{
    Relays,
    legs::{LegSearch, differ},
};
use crate::source::session::{Exchange, Index, Session, canonical_server};

/// The state from which the search resumes.
#[derive(Debug, Default)]
pub(in crate::source::session) struct RelayScan {
    relays: Arc<Relays>,
    /// The revision of the index that was scanned last.
    revision: Option<u64>,
    n_restarts: u32,
    n_examined: usize,
    n_discarded: usize,
    search: LegSearch,
    /// The exchanges whose counterpart is still missing, by upstream connection and key.
    unpaired: HashMap<(u32, Key), u32>,
    /// The number of the upstream connection, by that of the downstream one.
    upstream: HashMap<u32, u32>,
    /// By upstream connection, when the latest request that both legs have was sent.
    agreed_until: HashMap<u32, i64>,
}

/// What an exchange has in common with its counterpart on the other leg.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Key {
    /// The sequence number that its request has on the upstream leg.
    Position(u32),
    /// This serves if either leg lacks the request.
    CorrelationId(i32),
}

impl RelayScan {
    /// Scans what is new in `index`. A copy that is older than the last scan gets that scan's result.
    pub(super) fn advance(&mut self, session: &Session, index: &Index) -> Arc<Relays> {
        match index.n_restarts.cmp(&self.n_restarts) {
            Ordering::Less => return Arc::default(),
            Ordering::Equal => {}
            Ordering::Greater => {
                *self = RelayScan { n_restarts: index.n_restarts, ..RelayScan::default() }
            }
        }
        if self.revision < Some(index.content_revision()) || self.n_examined < index.len() {
            self.revision = Some(index.content_revision());
            if self.n_discarded < index.n_discarded() {
                self.discard(index);
            }
            let new = self.n_examined.max(self.n_discarded) + 1..=index.len();
            self.search.add(index, new.clone());
            self.update_legs(session, index);
            if !self.relays.is_empty() {
                self.pair(session, index, new, |_| true);
            }
            self.n_examined = index.len();
            self.update_legs(session, index);
        }
        Arc::clone(&self.relays)
    }

    fn discard(&mut self, index: &Index) {
        self.n_discarded = index.n_discarded();
        self.search.discard(index);
        self.unpaired.retain(|_, n| *n as usize > self.n_discarded);
        self.agreed_until.retain(|&up, _| index.connection(up).is_some());
        let originals = &mut Arc::make_mut(&mut self.relays).originals;
        originals.retain(|&copy, _| copy as usize > self.n_discarded);
    }

    /// Pairing the exchanges of a new relay can refute it, which calls for another verdict.
    fn update_legs(&mut self, session: &Session, index: &Index) {
        while let Some(downstream) = self.search.verdict(session, index)
            && downstream != self.relays.downstream
        {
            self.set_legs(session, index, downstream);
        }
    }

    /// Applies a new verdict to the exchanges that were examined before.
    fn set_legs(&mut self, session: &Session, index: &Index, downstream: BTreeMap<u32, u32>) {
        let relays = Arc::make_mut(&mut self.relays);
        let old = std::mem::replace(&mut relays.downstream, downstream.clone());
        let is_changed = |up: u32| old.get(&up) != downstream.get(&up);
        relays.revision += 1;
        if old.keys().any(|&up| index.connection(up).is_some() && is_changed(up)) {
            relays.records_revision += 1;
            self.unpaired.retain(|&(up, _), _| !is_changed(up));
            self.agreed_until.retain(|&up, _| !is_changed(up));
            relays
                .originals
                .retain(|&n, _| !index.connection_of(n as usize).is_some_and(is_changed));
        }
        let server = |n| index.connection(n).map(|it| canonical_server(it.server));
        let servers =
            downstream.iter().filter_map(|(&up, &down)| Some([server(down)?, server(up)?]));
        relays.servers = servers.collect();
        self.upstream = downstream.iter().map(|(&up, &down)| (down, up)).collect();
        let added = downstream.iter().filter(|&(&up, _)| is_changed(up));
        let starts =
            added.flat_map(|(&up, &down)| [up, down]).filter_map(|n| self.search.first_exchange(n));
        if let Some(first) = starts.min() {
            let numbers = first.max(self.n_discarded + 1)..=self.n_examined;
            let has_records = self.pair(session, index, numbers, is_changed);
            Arc::make_mut(&mut self.relays).records_revision += u64::from(has_records);
        }
    }

    /// Pairs the exchanges with these `numbers` on the relays whose upstream connection `is_wanted`.
    /// Returns whether any of them has records.
    fn pair(
        &mut self,
        session: &Session,
        index: &Index,
        numbers: RangeInclusive<usize>,
        is_wanted: impl Fn(u32) -> bool,
    ) -> bool {
        let mut has_records = false;
        for exchange in numbers.filter_map(|n| index.exchange(n)) {
            let own = exchange.connection;
            // In a chain of relays, a connection is a leg of two.
            let as_copy = self.relays.downstream(own).map(|down| (down, own));
            let as_original = self.upstream.get(&own).map(|&up| (own, up));
            for (down, up) in as_copy.into_iter().chain(as_original) {
                if is_wanted(up) {
                    has_records |= exchange.records > 0;
                    self.pair_exchange(session, index, &exchange, down, up);
                }
            }
        }
        has_records
    }

    /// Pairs `exchange` with its counterpart, or lets it wait for that. After a lost segment, the
    /// original may have the higher number.
    fn pair_exchange(
        &mut self,
        session: &Session,
        index: &Index,
        exchange: &Exchange,
        down: u32,
        up: u32,
    ) {
        let is_copy = exchange.connection == up;
        let shift = if is_copy { 0 } else { self.search.seq_shift(down, up) };
        let position = exchange.request.map(|it| Key::Position(it.seq.wrapping_add(shift)));
        let id = Key::CorrelationId(exchange.correlation_id);
        for key in position.into_iter().chain([id]) {
            let waiting = self.unpaired.insert((up, key), exchange.n);
            let waiting = waiting.and_then(|n| index.exchange(n as usize));
            let Some(other) = waiting.filter(|it| it.connection != exchange.connection) else {
                continue;
            };
            let requests = exchange.request.zip(other.request);
            if requests.is_some_and(|(one, other)| differ(session, &one, &other)) {
                // Sequence numbers wrap, so a request that was lost long ago may have this position.
                if key != id && self.agreed_until.get(&up).is_none_or(|&it| it <= other.time()) {
                    self.search.refute(down, up);
                }
                return;
            }
            self.agreed_until.insert(up, exchange.time().min(other.time()));
            let (copy, original) =
                if is_copy { (exchange.n, other.n) } else { (other.n, exchange.n) };
            Arc::make_mut(&mut self.relays).originals.insert(copy, original);
            self.unpaired.remove(&(up, key));
            self.unpaired.remove(&(up, id));
            return;
        }
    }
}
