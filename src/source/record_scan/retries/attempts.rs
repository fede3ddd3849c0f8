//! Matches the records of a request with those that its client may have to send again.
//!
//! A client retries only once it knows of a failure, so every period here starts at that moment. An
//! attempt is found by one of three keys, so the cost does not depend on how many records are equal.

use std::{
    collections::{BTreeMap, VecDeque},
    net::IpAddr,
    sync::Arc,
};

use foldhash::{HashMap, HashSet};

use super::{
    habits::Habits,
    links::{Attempt, Certainty, Links},
    request::{MIN_TIMEOUT, Request, SentRecord, hash},
};
use crate::protocol::event::{MILLISECOND, SECOND};
use crate::protocol::explain::{
    defaults::{MIN_RETRY_BACKOFF, REQUEST_TIMEOUT, RETRY_BACKOFF_MAX},
    is_retried,
};
use crate::source::record_scan::record::Outcome;
use crate::source::session::{Library, MAX_RELAY_DELAY};

/// librdkafka's `message.timeout.ms`, which is longer than Java's `delivery.timeout.ms`.
pub(super) const MAX_RETRY_AGE: i64 = 300 * SECOND;

/// How many requests with only new records for a partition show that a client has moved on.
const N_NEW_REQUESTS: usize = 15;

/// A producer that reconnects is writing again within this time. A job that is run again takes longer.
const MAX_RECONNECT: i64 = 3 * RETRY_BACKOFF_MAX;

/// How many attempts under one key are tried. If the oldest give no reason for a retry, later ones
/// hardly do.
const MAX_TRIED: usize = 4;

/// The records that one client id may send again.
#[derive(Debug, Default)]
pub(super) struct Attempts {
    open: BTreeMap<(Key, Rank), Arc<Batch>>,
    /// The latest timestamp among the keys.
    latest_timestamp: Option<i64>,
    /// The hosts that have an attempt under a key without a timestamp.
    failing_hosts: HashSet<Option<IpAddr>>,
    /// By the hash of a host and partition, the times of its last requests with only new records.
    new_requests: HashMap<u64, VecDeque<i64>>,
    /// How many records have been sent since the attempts that are over were last removed.
    n_unswept: usize,
}

/// What a retry shares with its earlier attempt. Each hash includes the key and value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Key {
    /// The timestamp and the partition.
    Exact(Option<i64>, u64),
    /// The host and the partition.
    Partition(u64),
    /// The host and the topic.
    Topic(u64),
}

/// Orders the attempts under one key. A failed one is more likely to come again, and then the oldest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    is_acknowledged: bool,
    time: i64,
    attempt: Attempt,
}

/// What the records of one partition in a request have in common.
#[derive(Debug)]
struct Batch {
    request: Request,
    outcome: Outcome,
    /// The hash of its host and partition.
    writer: u64,
    /// Whether redaction left nothing to tell the batch from another, not even different sizes.
    is_featureless: bool,
    /// Whether the application chose the timestamps, so that they are the same if it writes the data
    /// again.
    has_event_times: bool,
}

impl Key {
    /// The keys of `record`, the strongest first.
    fn all(request: &Request, record: &SentRecord) -> [Key; 3] {
        let in_partition = hash((request.partition(record), record.content));
        [
            Key::Exact(record.timestamp, in_partition),
            Key::Partition(hash((request.host, in_partition))),
            Key::Topic(hash((request.sender(record), record.content))),
        ]
    }

    /// The least that a match under this key proves.
    fn certainty(self) -> Certainty {
        match self {
            Key::Exact(..) => Certainty::Certain,
            Key::Partition(_) => Certainty::Redacted,
            Key::Topic(_) => Certainty::Possible,
        }
    }
}

impl Rank {
    const FIRST: Rank = Rank {
        is_acknowledged: false,
        time: i64::MIN,
        attempt: Attempt { exchange: 0, ordinal: 0 },
    };
    const LAST: Rank = Rank { is_acknowledged: true, time: i64::MAX, ..Rank::FIRST };
}

impl Attempts {
    /// The number of entries, of which a record has up to three.
    pub(super) fn len(&self) -> usize {
        self.open.len()
    }

    /// Whether `request` may have a retry, given the first timestamp of its records.
    pub(super) fn may_repeat(&self, request: &Request, timestamp: impl FnOnce() -> i64) -> bool {
        self.failing_hosts.contains(&request.host)
            || self.latest_timestamp.is_some_and(|latest| timestamp() <= latest)
    }

    /// Remembers the records of a request that its client may take for failed. The sequence numbers
    /// alone show the retry of an idempotent write that was acknowledged.
    pub(super) fn open(&mut self, request: &Request, records: &[SentRecord]) {
        for records in by_partition(records) {
            let Some(first) = records.first() else { continue };
            if first.is_idempotent && first.outcome == Outcome::Acknowledged {
                continue;
            }
            let outcome = match (first.outcome, request.error) {
                (Outcome::Acknowledged, Some(code))
                    if Habits::of(request.library).resends_request =>
                {
                    Outcome::Failed(code)
                }
                (outcome, _) => outcome,
            };
            let is_acknowledged = outcome == Outcome::Acknowledged;
            let batch = Arc::new(Batch {
                request: *request,
                outcome,
                writer: hash((request.host, request.partition(first))),
                is_featureless: records
                    .iter()
                    .all(|it| it.is_redacted && it.content == first.content),
                has_event_times: first.timestamp.is_some_and(|millis| {
                    let age = request.time.saturating_sub(millis.saturating_mul(MILLISECOND));
                    age > MAX_RETRY_AGE
                }),
            });
            for record in records {
                let attempt = Attempt { exchange: request.n, ordinal: record.ordinal };
                let rank = Rank { is_acknowledged, time: request.time, attempt };
                for key in Key::all(request, record).into_iter().filter(|&key| batch.has(key)) {
                    self.expect(key, request);
                    self.open.insert((key, rank), Arc::clone(&batch));
                }
            }
        }
    }

    /// Makes [`Attempts::may_repeat`] true for the requests that may have `key`.
    fn expect(&mut self, key: Key, request: &Request) {
        if let Key::Exact(timestamp, _) = key {
            self.latest_timestamp = self.latest_timestamp.max(timestamp.or(Some(i64::MIN)));
        } else {
            self.failing_hosts.insert(request.host);
        }
    }

    /// Takes the earlier attempt that `record` is most certain to repeat.
    pub(super) fn take(
        &mut self,
        request: &Request,
        record: &SentRecord,
        links: &Links,
    ) -> Option<(Attempt, Certainty)> {
        let n_keys = if self.failing_hosts.contains(&request.host) { 3 } else { 1 };
        Key::all(request, record).into_iter().take(n_keys).find_map(|key| {
            // Only its sequence number shows that an idempotent record has a new timestamp.
            if record.is_idempotent && matches!(key, Key::Partition(_)) {
                return None;
            }
            self.take_under(key, request, links)
        })
    }

    fn take_under(
        &mut self,
        key: Key,
        retry: &Request,
        links: &Links,
    ) -> Option<(Attempt, Certainty)> {
        loop {
            let (entry, is_over) =
                self.under(key).take(MAX_TRIED).find_map(|(&entry, batch)| {
                    let is_over = self.is_over(entry, batch, retry.time, links);
                    (is_over || batch.gives_reason_for(retry, key)).then_some((entry, is_over))
                })?;
            if !is_over && self.is_written_routinely(entry) {
                return None;
            }
            let batch = self.open.remove(&entry)?;
            if !is_over {
                return Some((entry.1.attempt, self.certainty(key, &batch, retry)));
            }
        }
    }

    /// How sure it is that `retry` repeats the record of `batch` that was just taken from under `key`.
    fn certainty(&self, key: Key, batch: &Batch, retry: &Request) -> Certainty {
        // The library of a connection that is older than the capture shows only on the next one.
        let habits = match batch.request.library {
            Library::Unknown => Habits::of(retry.library),
            library => Habits::of(library),
        };
        let is_distinct = || !batch.is_featureless && self.under(key).next().is_none();
        match key {
            Key::Exact(..) => Certainty::Certain,
            Key::Partition(_) if habits.keeps_timestamps => Certainty::Possible,
            Key::Topic(_) if !habits.repartitions => Certainty::Possible,
            Key::Partition(_) | Key::Topic(_) if is_distinct() => Certainty::Renewed,
            Key::Partition(_) | Key::Topic(_) => key.certainty(),
        }
    }

    fn under(&self, key: Key) -> impl DoubleEndedIterator<Item = (&(Key, Rank), &Arc<Batch>)> {
        self.open.range((key, Rank::FIRST)..=(key, Rank::LAST))
    }

    /// Whether an equal record was acknowledged again much later, as with a timestamp that is rounded to
    /// the minute. One more then proves nothing.
    fn is_written_routinely(&self, (key, rank): (Key, Rank)) -> bool {
        if !rank.is_acknowledged || !matches!(key, Key::Exact(..)) {
            return false;
        }
        let latest = self.under(key).next_back();
        latest.is_some_and(|((_, latest), _)| latest.time.saturating_sub(rank.time) > MIN_TIMEOUT)
    }

    /// Notes that a batch of `request`, which starts with `first`, has only new records.
    pub(super) fn add_new_batch(&mut self, request: &Request, first: &SentRecord) {
        let has_failed = request.is_unanswered || matches!(first.outcome, Outcome::Failed(_));
        if !has_failed && !self.open.is_empty() {
            let writer = hash((request.host, request.partition(first)));
            let times = self.new_requests.entry(writer).or_default();
            times.truncate(N_NEW_REQUESTS - 1);
            times.push_front(request.time);
        }
    }

    /// Counts `n_records` as sent at `now`, and removes the attempts that are over once as many have
    /// been sent as there are entries.
    pub(super) fn advance(&mut self, n_records: usize, now: i64, links: &Links) {
        self.n_unswept += n_records;
        if self.n_unswept >= self.open.len() + self.new_requests.len() && !self.is_idle() {
            self.sweep(now, links);
        }
    }

    fn is_idle(&self) -> bool {
        self.latest_timestamp.is_none() && self.failing_hosts.is_empty()
    }

    /// Removes the attempts that can no longer be repeated at `now`.
    pub(super) fn sweep(&mut self, now: i64, links: &Links) {
        let mut open = std::mem::take(&mut self.open);
        (self.n_unswept, self.latest_timestamp) = (0, None);
        self.failing_hosts.clear();
        open.retain(|&entry, batch| {
            let is_open = !self.is_over(entry, batch, now, links);
            if is_open {
                self.expect(entry.0, &batch.request);
            }
            is_open
        });
        self.new_requests.retain(|_, times| {
            let is_recent = |&latest: &i64| now.saturating_sub(latest) <= MAX_RETRY_AGE;
            !open.is_empty() && times.front().is_some_and(is_recent)
        });
        self.open = open;
    }

    fn is_over(&self, (key, rank): (Key, Rank), batch: &Batch, now: i64, links: &Links) -> bool {
        let known = batch.failure_known();
        let has_moved_on = || {
            let times = self.new_requests.get(&batch.writer);
            times.and_then(|times| times.get(N_NEW_REQUESTS - 1)).is_some_and(|&time| time > known)
        };
        let age = now.saturating_sub(known);
        // Equal contents alone repeat an acknowledged record only before its response.
        let is_settled = rank.is_acknowledged && matches!(key, Key::Partition(_)) && age >= 0;
        is_settled
            || age > MAX_RETRY_AGE
            || age > batch.patience(key) && has_moved_on()
            || links.retried(rank.attempt) >= Some(key.certainty())
    }
}

impl Batch {
    /// Whether its records can be found under `key`.
    fn has(&self, key: Key) -> bool {
        match (self.outcome, key) {
            // Without a real timestamp, any equal record would seem to be a retry.
            (Outcome::Acknowledged, Key::Exact(timestamp, _)) => timestamp > Some(0),
            (Outcome::Acknowledged, Key::Partition(_)) => !self.request.is_prompt,
            (Outcome::Acknowledged, Key::Topic(_)) => false,
            (_, Key::Exact(..)) => true,
            // After an error that is not retriable, only a producer that splits or renumbers the
            // batch sends it again, and that keeps the timestamps.
            (Outcome::Failed(code), _) => is_retried(code),
            // A response that the capture lacks has probably reached the client.
            (Outcome::Unknown | Outcome::Unacknowledged, _) => self.request.is_unanswered,
        }
    }

    /// When the client knew at the latest that the request had failed, as far as the capture shows.
    fn failure_known(&self) -> i64 {
        let Request { time, response_time, is_unanswered, close, .. } = self.request;
        let closed =
            close.and_then(|close| close.time).filter(|&closed| is_unanswered && closed > time);
        response_time.or(closed).unwrap_or(time)
    }

    /// For how long after the failure a retry under `key` is expected from a client that has moved on.
    fn patience(&self, key: Key) -> i64 {
        match key {
            // An error that the capture lacks comes soon, and a timeout ends the connection.
            Key::Exact(..) if self.request.is_uncaptured && !self.request.is_rewound => {
                REQUEST_TIMEOUT / 3
            }
            Key::Exact(..) => MAX_RETRY_AGE,
            Key::Partition(_) => Habits::of(self.request.library).backoff,
            // A producer may have a long backoff.
            Key::Topic(_) => Habits::of(self.request.library).backoff.max(REQUEST_TIMEOUT),
        }
    }

    /// Whether the client had reason to send these records again in `retry`. A retry follows an error or,
    /// if the client gave up waiting for the response, uses another connection.
    fn gives_reason_for(&self, retry: &Request, key: Key) -> bool {
        let first = &self.request;
        let wait = retry.time.saturating_sub(first.time);
        let is_answered = first.response_time.is_some_and(|time| time <= retry.time);
        let has_reconnected = retry.connection != first.connection && wait >= 0;
        let has_timed_out = has_reconnected && !is_answered && wait >= MIN_TIMEOUT;
        let close = first.close.filter(|close| has_reconnected && close.precedes(retry.time));
        let has_same_id = retry.correlation_id == first.correlation_id;
        // A client that was cut off may wait long for its broker, but a job that has ended was not.
        let was_cut_off = retry.host == first.host && close.is_some_and(|it| !it.is_orderly);
        if self.has_event_times && first.seems_delivered() && !was_cut_off {
            let pause = match close.and_then(|close| close.time) {
                Some(closed) => retry.connection_start.saturating_sub(closed),
                None => wait,
            };
            if pause > MAX_RECONNECT {
                return false;
            }
        }
        if retry.host != first.host {
            let is_relayed = retry.server != first.server
                && (has_same_id || retry.host == Some(first.server.addr));
            return !is_relayed
                && match self.outcome {
                    Outcome::Failed(_) => is_answered || close.is_some(),
                    // Another instance may write the same records after this one has exited.
                    Outcome::Acknowledged => close.is_some_and(|it| !is_answered || !it.is_orderly),
                    _ => close.is_some() || first.is_unanswered && has_timed_out,
                };
        }
        match self.outcome {
            Outcome::Failed(_) => is_answered || has_timed_out || close.is_some(),
            Outcome::Acknowledged if matches!(key, Key::Exact(..)) => {
                has_reconnected && wait >= MIN_RETRY_BACKOFF
            }
            // While the connection is open, an equal record comes from another process on the host.
            Outcome::Acknowledged => has_timed_out && close.is_some(),
            Outcome::Unknown | Outcome::Unacknowledged => {
                has_reconnected && !(has_same_id && wait < MAX_RELAY_DELAY)
            }
        }
    }
}

pub(super) fn by_partition(records: &[SentRecord]) -> impl Iterator<Item = &[SentRecord]> {
    records.chunk_by(|a, b| Arc::ptr_eq(&a.provenance, &b.provenance))
}
