//! Decides whether an error outlasted the retries with which clients handle routine events, such as
//! a leader election.
//!
//! Requests that fail at 0 s, 1 s and 3 s and never succeed are a persistent error. Requests that
//! fail at 0 s, 0.01 s and 3 s are not, because the first two were pipelined and are one attempt.

use super::defaults::{
    BROKER_SESSION_TIMEOUT, MIN_RETRY_BACKOFF, REQUEST_TIMEOUT, RETRY_BACKOFF_MAX,
};

/// A persistent error hits a request and at least two retries. Fewer failures may be a probe, or
/// the successful retry may be still to come.
const MIN_ATTEMPTS: usize = 3;

/// Whether a client recovered from an error, which decides how long the error must last to matter.
#[derive(Clone, Copy)]
pub(crate) enum Resolution {
    /// No retry succeeded. The error matters after three times `retry.backoff.max.ms`, since all
    /// brokers learn of new topics and leaders well before that.
    Unresolved,
    /// No retry has succeeded yet, but replacing a failed broker may end the error. The error
    /// matters after `broker.session.timeout.ms`, which is how long that replacement takes.
    AwaitingFailover,
    /// A retry succeeded, or may have succeeded outside the capture. The error matters after
    /// `request.timeout.ms`, which equals librdkafka's `topic.metadata.propagation.max.ms`.
    Resolved,
}

impl Resolution {
    /// How long an error with this resolution must last to be reported, in nanoseconds.
    pub(crate) const fn min_duration(self) -> i64 {
        match self {
            Resolution::Unresolved => 3 * RETRY_BACKOFF_MAX,
            Resolution::AwaitingFailover => BROKER_SESSION_TIMEOUT,
            Resolution::Resolved => REQUEST_TIMEOUT,
        }
    }
}

/// Whether an error that lasted for `duration` outlasted ordinary retries. `request_times` are the
/// times at which the failed requests were sent, in ascending order.
///
/// Requests that are closer together than the shortest retry backoff count as one attempt: they
/// were pipelined, or sent to several brokers at once.
pub(crate) fn outlasts_retries(
    request_times: impl Iterator<Item = i64>,
    duration: i64,
    resolution: Resolution,
) -> bool {
    let mut attempts: Vec<i64> = request_times.collect();
    attempts.dedup_by(|later, earlier| later.saturating_sub(*earlier) < MIN_RETRY_BACKOFF);
    attempts.len() >= MIN_ATTEMPTS && duration >= resolution.min_duration()
}

/// Whether failed attempts, with no success between them, may still be routine. This is the limit of
/// each excuse for an error or a missing response: three attempts over 9 s are beyond it, even if a
/// later one succeeds.
pub(crate) fn is_brief(request_times: impl Iterator<Item = i64>, duration: i64) -> bool {
    !outlasts_retries(request_times, duration, Resolution::AwaitingFailover)
}
