//! Finds the exchange that a broker served before another on the same connection. The links are
//! built on first use and extended as the index grows, so indexing does not pay for them.

use std::iter;
use std::sync::Arc;

use foldhash::HashMap;
use parking_lot::{RwLock, RwLockReadGuard};

use super::{Exchange, Index, RowFlags};

/// Copies of the index share it, since rows are only appended.
pub(super) type ServiceOrder = Arc<RwLock<Links>>;

#[derive(Debug, Default)]
pub(super) struct Links {
    /// By row in the window, the number of the previous request that expects a response; 0 for none.
    previous: Vec<u32>,
    /// By connection, the number of the latest such request.
    latest: HashMap<u32, u32>,
    /// By connection, the times and numbers of the responses without a request. They are numbered
    /// after the later, pipelined requests.
    orphans: HashMap<u32, Vec<(i64, u32)>>,
}

impl Index {
    /// The exchange whose response precedes, or would have to precede, that of `exchange`.
    pub(crate) fn served_before(&self, exchange: &Exchange) -> Option<Exchange> {
        let links = self.links();
        let previous =
            links.previous.get((exchange.n as usize).checked_sub(self.n_discarded + 1)?)?;
        let Some(orphans) = links.orphans.get(&exchange.connection) else {
            return self.exchange(*previous as usize);
        };
        let responded = |seen: &Exchange| seen.response.map_or(i64::MAX, |it| it.time);
        let n_earlier = orphans.partition_point(|&(time, _)| time < responded(exchange));
        let orphan = n_earlier.checked_sub(1).and_then(|idx| orphans.get(idx));
        let previous = self.exchange(*previous as usize);
        match orphan {
            Some(&(time, n)) if previous.as_ref().is_none_or(|it| responded(it) < time) => {
                self.exchange(n as usize).or(previous)
            }
            _ => previous,
        }
    }

    /// The exchanges that awaited their response at `time`, or were sent later, in no particular order.
    /// Those that can no longer change are left out: their connection had closed, or has only one side.
    pub(crate) fn pending_since(&self, time: i64) -> Vec<Exchange> {
        let links = self.links();
        let is_pending = |exchange: &Exchange| {
            if let Some(response) = exchange.response {
                return response.last_time >= time;
            }
            let close = self.timeline(exchange.connection).and_then(|tcp| tcp.close);
            let is_one_sided =
                self.connection(exchange.connection).is_some_and(|it| it.is_one_sided());
            close.is_none_or(|(closed, ..)| closed >= time) && !is_one_sided
        };
        let previous = |exchange: &Exchange| {
            let idx = (exchange.n as usize).checked_sub(self.n_discarded + 1)?;
            self.exchange(*links.previous.get(idx)? as usize)
        };
        let of_connection = |&latest: &u32| {
            iter::successors(self.exchange(latest as usize), previous).take_while(is_pending)
        };
        links.latest.values().flat_map(of_connection).collect()
    }

    /// When connection `n` first had a response without a captured request, from `time` on.
    pub(crate) fn next_orphan_time(&self, n: u32, time: i64) -> Option<i64> {
        let links = self.links();
        let orphans = links.orphans.get(&n)?;
        orphans.get(orphans.partition_point(|&(then, _)| then < time)).map(|&(then, _)| then)
    }

    fn links(&self) -> RwLockReadGuard<'_, Links> {
        let read = || self.order.read();
        if self.n_discarded + read().previous.len() < self.len() {
            self.link(&mut self.order.write());
        }
        read()
    }

    fn link(&self, links: &mut Links) {
        while let Some(row) = self.rows.get(self.n_discarded + links.previous.len()) {
            let n = (self.n_discarded + links.previous.len()) as u32 + 1;
            let connection = row.connection + 1;
            let latest = links.latest.entry(connection).or_default();
            links.previous.push(*latest);
            if !row.request.is_some() {
                let orphans = links.orphans.entry(connection).or_default();
                orphans.push((row.time(), n));
            } else if !row.flags.has(RowFlags::NO_RESPONSE_EXPECTED) {
                *latest = n;
            }
        }
    }
}
