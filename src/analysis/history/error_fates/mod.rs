//! Judges each error response by what follows it, not by its code. Every detector and front end reads
//! the same [`Run`]s of failures.

mod abandoned_lookups;
mod cut_rows;
mod handovers;
mod retried_writes;
mod runs;
mod start_ups;
mod targets;

use foldhash::{HashMap, HashSet};

use super::{
    ErrorClass, History,
    retries::{Resolution, is_brief},
};
use crate::protocol::schema::{ApiProperty, error_codes::*};
use crate::source::session::Exchange;
pub(crate) use runs::{Excuse, Failure, MAX_GAP, MAX_SILENCE, Run, RunEnd, follow, outlast, span};
pub(crate) use targets::{Owner, PER_TOPIC_APIS};

/// A request that comes this long after a failure is not its retry.
const MAX_RETRY_DELAY: i64 = Resolution::Resolved.min_duration();

/// What became of an error, from the best outcome to the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ErrorFate {
    /// The same operation succeeded within the usual retries.
    Healed,
    /// The capture ends, or the client stops trying, before either of the others is certain.
    Undecided,
    /// The operation failed beyond the usual retries, whether or not it succeeded afterwards. Or the
    /// producer dropped its records.
    Lasting,
}

/// The runs of failures in a capture, and the fate of every error.
#[derive(Default)]
pub(crate) struct ErrorFates {
    runs: Vec<Run>,
    /// By exchange number and code. An error that hit several partitions has the worst of their fates.
    fates: HashMap<(u32, i16), ErrorFate>,
    /// By exchange number, the least excuse of its errors.
    excuses: HashMap<u32, Option<Excuse>>,
    lasting_lookups: HashSet<u32>,
}

impl ErrorFates {
    pub(super) fn of(history: &History<'_>) -> ErrorFates {
        let mut runs = follow(history, history.index.exchanges_by_time());
        retried_writes::verify(history, &mut runs);
        let mut fates = ErrorFates::default();
        handovers::mark_routine(history, &mut runs);
        start_ups::mark_routine(history, &mut runs);
        for run in &runs {
            fates.settle(history, run);
        }
        runs.retain(|run| !run.is_copy);
        ErrorFates { runs, lasting_lookups: abandoned_lookups::lasting(history), ..fates }
    }

    /// In the order of their first failures, without a relay's copies.
    pub(crate) fn runs(&self) -> &[Run] {
        &self.runs
    }

    /// What accounts for the errors of exchange `n`, if it has some and all have an excuse.
    pub(crate) fn excuse(&self, n: u32) -> Option<Excuse> {
        *self.excuses.get(&n)?
    }

    /// Whether exchange `n` is one of the lookups that clients kept closing on, for longer than is routine.
    pub(crate) fn is_lasting_lookup(&self, n: u32) -> bool {
        self.lasting_lookups.contains(&n)
    }

    /// What became of the error `code` in exchange `n`.
    pub(crate) fn get(&self, n: u32, code: i16) -> ErrorFate {
        self.fates.get(&(n, code)).copied().unwrap_or(ErrorFate::Undecided)
    }

    /// Whether the error has an excuse, or is a step of the protocol that did not last. On a commit,
    /// COORDINATOR_NOT_AVAILABLE also stands for a failed write, so its retry must succeed.
    pub(crate) fn is_harmless(&self, exchange: &Exchange, code: i16) -> bool {
        let api = exchange.api_key();
        let is_commit = api.is(ApiProperty::Commit);
        self.excuse(exchange.n).is_some()
            || ErrorClass::of(api, code).is_protocol_step()
                && match self.get(exchange.n, code) {
                    ErrorFate::Healed => true,
                    ErrorFate::Undecided => !(is_commit && code == COORDINATOR_NOT_AVAILABLE),
                    ErrorFate::Lasting => false,
                }
    }

    /// Gives the errors of a run their fate. Each burst of retries is judged by itself.
    fn settle(&mut self, history: &History<'_>, run: &Run) {
        let is_retry =
            |earlier: &Failure, time: i64| time.saturating_sub(earlier.sent) < MAX_RETRY_DELAY;
        let success = run.next_success.and_then(|n| history.index.exchange(n as usize));
        for burst in run.failures.chunk_by(|earlier, later| is_retry(earlier, later.sent)) {
            let Some((first, last)) = burst.first().zip(burst.last()) else { continue };
            let (times, duration) =
                (burst.iter().map(|it| it.sent), last.sent.saturating_sub(first.sent));
            let fate = if !is_brief(times, duration) || run.end == RunEnd::Abandoned {
                ErrorFate::Lasting
            } else if run.end == RunEnd::Succeeded
                && success.is_some_and(|it| is_retry(last, it.time()))
            {
                ErrorFate::Healed
            } else {
                ErrorFate::Undecided
            };
            for failure in burst {
                let worst = self.fates.entry((failure.n, failure.code)).or_insert(fate);
                *worst = fate.max(*worst);
                let least = self.excuses.entry(failure.n).or_insert(run.excuse);
                *least = run.excuse.min(*least);
            }
        }
    }
}
