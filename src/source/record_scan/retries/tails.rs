//! Remembers the requests that seem to have succeeded, in case their connection is lost. A relay
//! acknowledges for its client, so any number of their responses may not have arrived.
//!
//! They are read only on demand, newest first, and only as far back as a later request has records.

use std::collections::{BTreeMap, VecDeque};

use super::{
    attempts::MAX_RETRY_AGE,
    request::{Closing, Request, hash},
};
use crate::source::session::Index;

/// How many connections are looked at for each request, on average.
const CONNECTIONS_PER_REQUEST: usize = 8;

/// How many more are looked at for the first request of a connection.
const CONNECTIONS_PER_NEW_ONE: usize = 256;

/// By how many milliseconds the records of a request may be older than those of the one before, as
/// when the batches of several partitions linger.
const MAX_DISORDER_MS: i64 = 1000;

/// Reading back stops after this many requests in a row are too old, since one partition of a mirror
/// may be far behind the others.
const N_OLDER_REQUESTS: usize = 8;

/// The last requests of one client id.
#[derive(Debug, Default)]
pub(super) struct Tails {
    /// By a hash of the host and the server, and by connection.
    open: BTreeMap<(u64, u32), Tail>,
    /// Those of lost connections, by the latest of their `timestamps` and by the number of the request
    /// that is read next.
    lost: BTreeMap<(i64, u32), LostTail>,
    /// The requests since closed connections were last looked for.
    n_unchecked: usize,
}

#[derive(Debug)]
struct Tail {
    /// The number and time of each request, oldest first.
    requests: VecDeque<(u32, i64)>,
    /// The times of the connection's first and last request, whatever became of those.
    first_time: i64,
    last_time: i64,
}

#[derive(Debug)]
struct LostTail {
    requests: VecDeque<(u32, i64)>,
    last_time: i64,
    /// The latest timestamp in each of the requests that were read last.
    timestamps: [i64; N_OLDER_REQUESTS],
}

impl Tails {
    /// Adds a request, and notices the connections that were lost before it. Returns the time of the
    /// first request on its connection.
    pub(super) fn add(&mut self, index: &Index, request: &Request) -> i64 {
        let path = hash((request.host, request.server));
        let is_new = !self.open.contains_key(&(path, request.connection));
        self.n_unchecked += 1;
        let mut budget = self.n_unchecked * CONNECTIONS_PER_REQUEST;
        if is_new {
            budget += CONNECTIONS_PER_NEW_ONE;
            // It may replace a connection whose close did not reach the capture.
            let same_path = self.open.range_mut((path, 0)..=(path, u32::MAX)).rev();
            let tails = same_path.take(CONNECTIONS_PER_NEW_ONE).map(|(_, tail)| tail);
            self.lost.extend(tails.filter_map(Tail::lose));
        }
        if budget >= self.open.len() {
            self.notice_closes(index, request);
        }
        let time = request.time;
        let new = || Tail { requests: VecDeque::new(), first_time: time, last_time: time };
        let tail = self.open.entry((path, request.connection)).or_insert_with(new);
        tail.last_time = time;
        if request.seems_delivered() {
            tail.requests.push_back((request.n, time));
        }
        while tail.requests.pop_front_if(|&mut (_, sent)| has_expired(sent, time)).is_some() {}
        tail.first_time
    }

    /// Takes the requests of the connections that have closed before `next`.
    fn notice_closes(&mut self, index: &Index, next: &Request) {
        self.n_unchecked = 0;
        self.open.retain(|&(_, connection), tail| {
            if connection == next.connection {
                return true;
            }
            if Closing::of(index, connection).is_some_and(|it| it.precedes(next.time)) {
                self.lost.extend(tail.lose());
                return false;
            }
            !has_expired(tail.last_time, next.time)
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
                tail.timestamps.rotate_right(1);
                tail.timestamps[0] = latest;
                self.lost.insert((tail.timestamps.into_iter().fold(latest, i64::max), next), tail);
            }
        }
    }

    /// Forgets the requests that `is_kept` rejects.
    pub(super) fn retain(&mut self, is_kept: impl Fn(u32) -> bool) {
        let open = self.open.values_mut().map(|tail| &mut tail.requests);
        for requests in open.chain(self.lost.values_mut().map(|tail| &mut tail.requests)) {
            requests.retain(|&(n, _)| is_kept(n));
        }
        self.lost.retain(|_, tail| !tail.requests.is_empty());
    }
}

impl Tail {
    /// Takes its requests, if it has any, as an entry of [`Tails::lost`].
    fn lose(&mut self) -> Option<((i64, u32), LostTail)> {
        let &(n, _) = self.requests.back()?;
        let requests = std::mem::take(&mut self.requests);
        let timestamps = [i64::MAX; N_OLDER_REQUESTS];
        Some(((i64::MAX, n), LostTail { requests, last_time: self.last_time, timestamps }))
    }
}

fn has_expired(since: i64, now: i64) -> bool {
    now.saturating_sub(since) > MAX_RETRY_AGE
}
