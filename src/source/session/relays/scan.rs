//! Keeps the [`Relays`] of a growing index up to date, and pairs each copy with its original.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use foldhash::HashMap;

use super::{Relays, legs::LegSearch};
use crate::source::session::{Index, Session, canonical_server};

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
    /// The exchanges whose counterpart is still missing, by upstream connection and correlation id.
    unpaired: HashMap<(u32, i32), u32>,
    /// The number of the upstream connection, by that of the downstream one.
    upstream: HashMap<u32, u32>,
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
            if let Some(downstream) = self.search.verdict(session, index)
                && downstream != self.relays.downstream
            {
                self.set_legs(index, downstream);
            }
            if !self.relays.is_empty() {
                self.pair(index, new, |_| true);
            }
            self.n_examined = index.len();
        }
        Arc::clone(&self.relays)
    }

    fn discard(&mut self, index: &Index) {
        self.n_discarded = index.n_discarded();
        self.search.discard(index);
        self.unpaired.retain(|_, n| *n as usize > self.n_discarded);
        let originals = &mut Arc::make_mut(&mut self.relays).originals;
        originals.retain(|&copy, _| copy as usize > self.n_discarded);
    }

    /// Applies a new verdict to the exchanges that were examined before.
    fn set_legs(&mut self, index: &Index, downstream: BTreeMap<u32, u32>) {
        let relays = Arc::make_mut(&mut self.relays);
        let old = std::mem::replace(&mut relays.downstream, downstream.clone());
        let is_changed = |up: u32| old.get(&up) != downstream.get(&up);
        relays.revision += 1;
        if old.keys().any(|&up| index.connection(up).is_some() && is_changed(up)) {
            relays.records_revision += 1;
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
            let has_records =
                self.pair(index, first.max(self.n_discarded + 1)..=self.n_examined, is_changed);
            Arc::make_mut(&mut self.relays).records_revision += u64::from(has_records);
        }
    }

    /// Pairs the exchanges with these `numbers` on the relays whose upstream connection `is_wanted`.
    /// Returns whether any of them has records.
    fn pair(
        &mut self,
        index: &Index,
        numbers: RangeInclusive<usize>,
        is_wanted: impl Fn(u32) -> bool,
    ) -> bool {
        let mut has_records = false;
        for exchange in numbers.filter_map(|n| index.exchange(n)) {
            let (own, id, n) = (exchange.connection, exchange.correlation_id, exchange.n);
            // In a chain of relays, a connection is a leg of two. After a lost segment, the original may
            // have the higher number.
            let as_copy = self.relays.downstream(own).map(|down| (own, down));
            let as_original = self.upstream.get(&own).map(|&up| (up, up));
            for (up, other) in as_copy.into_iter().chain(as_original) {
                if !is_wanted(up) {
                    continue;
                }
                has_records |= exchange.records > 0;
                let waiting = self.unpaired.insert((up, id), n);
                if let Some(waiting) =
                    waiting.filter(|&it| index.connection_of(it as usize) == Some(other))
                {
                    self.unpaired.remove(&(up, id));
                    let (copy, original) = if own == up { (n, waiting) } else { (waiting, n) };
                    Arc::make_mut(&mut self.relays).originals.insert(copy, original);
                }
            }
        }
        has_records
    }
}
