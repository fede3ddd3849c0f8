//! Remembers the requests that succeeded promptly, in case their connection is lost. A relay
//! acknowledges for its client, so any number of their responses may not have arrived.
//!
//! They are read only on demand, newest first, and only as far back as a later request has records.

use std::collections::{BTreeMap, VecDeque};
use std::net::IpAddr;

use foldhash::HashMap;

use super::{
    attempts::MAX_RETRY_AGE,
    request::{Closing, Request},
};
use crate::source::session::{Endpoint, Index};

/// How many connections are looked at for each request, on average.
const CONNECTIONS_PER_REQUEST: usize = 8;

/// By how many milliseconds the records of a request may be older than those of the one before, as
/// when the batches of several partitions linger.
const MAX_DISORDER_MS: i64 = 1000;

/// The last requests of one client id.
#[derive(Debug, Default)]
pub(super) struct Tails {
    /// By connection.
    open: HashMap<u32, Tail>,
    /// Those of lost connections, by the latest timestamp in the request that was read last and by the
    /// number of the request that is read next.
    lost: BTreeMap<(i64, u32), Tail>,
    /// The requests since closed connections were last looked for.
    n_unchecked: usize,
}

#[derive(Debug)]
struct Tail {
    path: (Option<IpAddr>, Endpoint),
    /// The number and time of each request, oldest first.
    requests: VecDeque<(u32, i64)>,
    /// The time of the connection's last request, whatever became of that.
    last_time: i64,
}

impl Tails {
    /// Adds a request, and notices the connections that were lost before it.
    pub(super) fn add(&mut self, index: &Index, request: &Request) {
        self.n_unchecked += 1;
        let is_new = !self.open.contains_key(&request.connection);
        if is_new || self.n_unchecked * CONNECTIONS_PER_REQUEST >= self.open.len() {
            self.notice_losses(index, request, is_new);
        }
        let path = (request.host, request.server);
        let new = || Tail { path, requests: VecDeque::new(), last_time: request.time };
        let Tail { requests, last_time, .. } =
            self.open.entry(request.connection).or_insert_with(new);
        *last_time = request.time;
        if request.is_prompt {
            requests.push_back((request.n, request.time));
        }
        while requests.pop_front_if(|&mut (_, sent)| has_expired(sent, request.time)).is_some() {}
    }

    /// Takes the requests of the connections that have closed before `next`. If its connection `is_new`,
    /// that may also replace one whose close did not reach the capture.
    fn notice_losses(&mut self, index: &Index, next: &Request, is_new: bool) {
        self.n_unchecked = 0;
        self.open.retain(|&connection, tail| {
            if connection == next.connection {
                return true;
            }
            let has_closed =
                Closing::of(index, connection).is_some_and(|it| it.precedes(next.time));
            let is_replaced = is_new && tail.path == (next.host, next.server);
            if (has_closed || is_replaced)
                && let Some(&(n, _)) = tail.requests.back()
            {
                let requests = std::mem::take(&mut tail.requests);
                self.lost.insert((i64::MAX, n), Tail { requests, ..*tail });
            }
            !has_closed && !has_expired(tail.last_time, next.time)
        });
        while self.lost.first_entry().is_some_and(|it| has_expired(it.get().last_time, next.time)) {
            self.lost.pop_first();
        }
    }

    pub(super) fn has_lost(&self) -> bool {
        !self.lost.is_empty()
    }

    /// Passes `read` each request of a lost connection that may have a record with `timestamp`, or a
    /// later one. That returns the latest timestamp in the request, or `None` to give up its connection.
    pub(super) fn rewind(&mut self, timestamp: i64, mut read: impl FnMut(u32) -> Option<i64>) {
        let earliest = timestamp.saturating_sub(MAX_DISORDER_MS);
        while let Some(entry) = self.lost.last_entry()
            && entry.key().0 >= earliest
        {
            let mut tail = entry.remove();
            if let Some(latest) = tail.requests.pop_back().and_then(|(n, _)| read(n))
                && let Some(&(next, _)) = tail.requests.back()
            {
                self.lost.insert((latest, next), tail);
            }
        }
    }

    /// Forgets the requests that `is_kept` rejects.
    pub(super) fn retain(&mut self, is_kept: impl Fn(u32) -> bool) {
        for tail in self.open.values_mut().chain(self.lost.values_mut()) {
            tail.requests.retain(|&(n, _)| is_kept(n));
        }
        self.lost.retain(|_, tail| !tail.requests.is_empty());
    }
}

fn has_expired(since: i64, now: i64) -> bool {
    now.saturating_sub(since) > MAX_RETRY_AGE
}
