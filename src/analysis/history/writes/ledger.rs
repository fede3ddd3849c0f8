//! Follows each record of a producer through its retries, to count what became of it.

use std::collections::BTreeSet;

use foldhash::{HashMap, HashSet};

use super::sequences::{Sequence, Sequences};
use crate::analysis::history::{
    History, is_retried,
    offsets::{RepeatedAck, visit_records},
    retries::Resolution,
};
use crate::protocol::schema::error_codes::{DUPLICATE_SEQUENCE_NUMBER, REQUEST_TIMED_OUT};
use crate::source::record_scan::{Attempt, Outcome, Record, Retries};
use crate::source::session::Exchange;
use crate::source::session::results::Target;

/// What became of a producer's records. Each is counted once, however often it was sent.
#[derive(Clone, Default)]
pub(crate) struct Fates {
    /// Acknowledged and not known to have been discarded, or stored as their sequence numbers prove.
    pub(crate) n_written: u64,
    /// Acknowledged, but discarded as the retry of other records.
    pub(crate) n_lost: u64,
    /// Rejected, without a successful retry.
    pub(crate) n_refused: u64,
    /// Sent with `acks=0`, unanswered, or perhaps retried outside the capture.
    pub(crate) n_unknown: u64,
}

impl Fates {
    pub(crate) fn total(&self) -> u64 {
        self.n_written + self.n_lost + self.n_refused + self.n_unknown
    }
}

/// The account of one producer.
#[derive(Default)]
pub(crate) struct WriteLedger {
    /// Without the `abandoned` attempts.
    fates: Fates,
    /// The unacknowledged attempts whose retry is still to be added.
    retried: HashMap<Attempt, Unacknowledged>,
    /// Those that have no retry.
    abandoned: Vec<Unacknowledged>,
    /// The same by the exchange and partition of their last refusal.
    refusals: HashMap<(u32, Target), Refusal>,
    /// The errors of requests whose records cannot be read.
    untraced: BTreeSet<i16>,
    incomparable: HashSet<u32>,
    /// The numbers of the exchanges with a response, in time order.
    pub(super) answered: Vec<u32>,
    /// Whether the capture lacks a part of any request.
    pub(crate) has_cut_requests: bool,
}

/// Refused records that were not seen to be acknowledged.
#[derive(Clone, Copy, Default)]
pub(crate) struct Refusal {
    pub(crate) n_records: u64,
    /// Whether the refusal was also their last attempt.
    pub(crate) is_last: bool,
}

/// An attempt to write a record.
struct Unacknowledged {
    /// Its exchange and partition.
    place: (u32, Target),
    /// When the record was first sent.
    since: i64,
    /// When the attempt was rejected.
    rejected: Option<i64>,
    /// The last error that the record got.
    error: Option<i16>,
    /// The exchange and the partition that had this error.
    refusal: Option<(u32, Target)>,
    /// Its sequence number, if the attempt timed out and so may have been stored.
    sequence: Option<Sequence>,
}

impl WriteLedger {
    /// Adds a Produce request. They must be in time order.
    pub(super) fn add(&mut self, history: &History<'_>, exchange: &Exchange) {
        self.has_cut_requests |= exchange.request.is_none_or(|it| !it.is_fully_captured());
        if exchange.response.is_some() {
            self.answered.push(exchange.n);
        } else if !exchange.answered {
            self.fates.n_unknown += u64::from(exchange.records);
            return;
        }
        if exchange.is_accepted()
            && !(exchange.is_fully_captured() && history.retries().is_repeated(exchange.n))
        {
            self.fates.n_written += u64::from(exchange.records);
            return;
        }
        let mut n_read = 0;
        visit_records(history.session, history.index, exchange.n, |record| {
            n_read += 1;
            self.add_record(history.retries(), exchange, record);
        });
        if n_read < exchange.records.max(1) {
            self.untraced.extend(history.index.errors(exchange));
            self.incomparable.insert(exchange.n);
        }
    }

    fn add_record(&mut self, retries: &Retries, exchange: &Exchange, record: &Record<'_>) {
        let attempt = Attempt { exchange: exchange.n, ordinal: record.ordinal };
        let earlier = retries.predecessor(attempt).and_then(|it| self.retried.remove(&it));
        let error = match record.outcome {
            Some(Outcome::Acknowledged | Outcome::Failed(DUPLICATE_SEQUENCE_NUMBER)) => {
                // A record that was stored again counts with its retry.
                self.fates.n_written += u64::from(retries.stored_retry(attempt).is_none());
                return;
            }
            Some(Outcome::Failed(code)) => Some(code),
            _ => None,
        };
        let is_untracked = retries.is_untracked(exchange.n);
        if is_untracked || record.is_redacted() && record.producer.is_none() {
            self.incomparable.insert(exchange.n);
        }
        let from = record.provenance;
        let target = Target { topic: from.topic.clone(), partition: from.partition };
        let has_timed_out = error.is_none_or(|code| code == REQUEST_TIMED_OUT);
        let unacknowledged = Unacknowledged {
            place: (exchange.n, target.clone()),
            sequence: if has_timed_out { Sequence::of(record) } else { None },
            since: earlier.as_ref().map_or(exchange.time(), |earlier| earlier.since),
            rejected: error.and(exchange.response).map(|response| response.time),
            error: error.or(earlier.as_ref().and_then(|earlier| earlier.error)),
            refusal: if error.is_some() {
                Some((exchange.n, target))
            } else {
                earlier.and_then(|it| it.refusal)
            },
        };
        if retries.may_be_retried(attempt) {
            self.retried.insert(attempt, unacknowledged);
        } else if is_untracked && error.is_none_or(is_retried) {
            self.fates.n_unknown += 1;
            self.untraced.extend(error);
        } else {
            self.abandoned.push(unacknowledged);
        }
    }

    /// Counts the abandoned attempts as written that later acknowledgements prove to be stored.
    pub(super) fn settle(&mut self, history: &History<'_>) {
        let timeouts = self.abandoned.iter().filter_map(|attempt| attempt.sequence.as_ref());
        let sequences = Sequences::around(history, &self.answered, timeouts);
        let stored = self.abandoned.extract_if(.., |attempt| {
            attempt.sequence.as_ref().is_some_and(|it| sequences.is_stored(history, it))
        });
        self.fates.n_written += stored.count() as u64;
        for attempt in &self.abandoned {
            if let Some(place) = attempt.refusal.clone() {
                let refusal = self.refusals.entry(place).or_default();
                refusal.n_records += 1;
                refusal.is_last = attempt.rejected.is_some();
            }
        }
    }

    /// Corrects the counts for a batch that was added as written, but not stored.
    pub(super) fn add_repeated_ack(&mut self, ack: &RepeatedAck) {
        let n_records = u64::from(ack.header.records_count.unsigned_abs());
        self.fates.n_written = self.fates.n_written.saturating_sub(n_records);
        self.fates.n_lost += ack.n_lost as u64;
    }

    /// What is left of the records that exchange `n` had refused in a partition.
    pub(crate) fn refusal(&self, n: u32, target: &Target) -> Option<Refusal> {
        self.refusals.get(&(n, target.clone())).copied()
    }

    /// Whether the records of exchange `n` cannot be read, have been redacted or were too many to follow.
    pub(crate) fn is_incomparable(&self, n: u32) -> bool {
        self.incomparable.contains(&n)
    }

    /// The exchange and partition of each record whose last attempt has no response, in time order.
    pub(super) fn unanswered(&self) -> impl Iterator<Item = &(u32, Target)> {
        self.abandoned.iter().filter(|it| it.rejected.is_none()).map(|it| &it.place)
    }

    /// Returns the fates, and the errors after which some record was not acknowledged.
    /// `shows_retry` says whether the capture would have the retry after an error.
    pub(crate) fn fates(
        &self,
        capture_end: i64,
        shows_retry: impl Fn(i16) -> bool,
    ) -> (Fates, BTreeSet<i16>) {
        let (mut fates, mut unhealed) = (self.fates.clone(), self.untraced.clone());
        let lasts_until = |attempt: &Unacknowledged, time: i64| {
            time.saturating_sub(attempt.since) >= Resolution::Unresolved.min_duration()
        };
        // A producer that keeps getting an error is not retrying somewhere else.
        let persistent: BTreeSet<i16> = self
            .abandoned
            .iter()
            .filter(|attempt| attempt.rejected.is_some_and(|time| lasts_until(attempt, time)))
            .filter_map(|attempt| attempt.error)
            .collect();
        let shows_retry = |code| shows_retry(code) || persistent.contains(&code);
        for attempt in &self.abandoned {
            let is_overdue = lasts_until(attempt, capture_end);
            let rejection = attempt.rejected.and(attempt.error);
            if rejection.is_some_and(|code| !is_retried(code) || is_overdue && shows_retry(code)) {
                fates.n_refused += 1;
            } else {
                fates.n_unknown += 1;
            }
            unhealed.extend(attempt.error);
        }
        (fates, unhealed)
    }
}
