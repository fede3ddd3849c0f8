//! Tells errors that persist from those that a retry resolves.
//!
//! A streak is a run of consecutive failures of one client on one target. It ends with the first
//! other result for that target, or with the capture.

use std::collections::{BTreeMap, HashMap};

use super::outcomes::{Layout, Outcome, Target, outcomes};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef, SegmentRef},
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::{
    Absence,
    defaults::RETRY_BACKOFF_MAX,
    periods::Period,
    retries::{Resolution, outlasts_retries},
};
use crate::protocol::event::Text;
use crate::protocol::explain::ErrorCode;
use crate::source::session::Exchange;

/// Consecutive failures of one client on one target.
pub(super) struct Streak<'a> {
    pub(super) client: ClientKey<'a>,
    pub(super) target: Target,
    /// The rejected requests in time order; never empty.
    pub(super) failures: Vec<Failure>,
    /// The first error message from the broker.
    pub(super) message: Option<String>,
    /// The exchange that ended the streak.
    pub(super) recovery: Option<Exchange>,
}

/// One rejected request.
#[derive(Clone, Copy)]
pub(super) struct Failure {
    pub(super) n: u32,
    pub(super) code: i16,
    pub(super) sent: i64,
    pub(super) answered: i64,
}

impl Failure {
    pub(super) fn exchange(&self, traffic: &Traffic<'_>) -> Option<Exchange> {
        traffic.index.exchange(self.n as usize)
    }
}

impl Streak<'_> {
    /// Nanoseconds from the first request to the last rejection.
    pub(super) fn duration(&self) -> i64 {
        span(&self.failures)
    }

    /// Whether the error outlasted ordinary retries.
    pub(super) fn persists(&self) -> bool {
        self.persists_if(self.recovery.is_some())
    }

    /// Whether the error outlasted ordinary retries, where the caller decides whether the client
    /// recovered.
    pub(super) fn persists_if(&self, is_resolved: bool) -> bool {
        persist(&self.failures, is_resolved)
    }
}

/// Whether failures, in time order, are numerous and long enough to report.
pub(super) fn persist(failures: &[Failure], is_resolved: bool) -> bool {
    let resolution = if is_resolved { Resolution::Resolved } else { Resolution::Unresolved };
    outlasts_retries(failures.iter().map(|failure| failure.sent), span(failures), resolution)
}

fn span(failures: &[Failure]) -> i64 {
    let ends = failures.first().zip(failures.last());
    ends.map_or(0, |(first, last)| last.answered.saturating_sub(first.sent))
}

/// The open streaks of one client, by target name and partition.
type OpenStreaks<'a> = HashMap<String, HashMap<Option<i64>, Streak<'a>>>;

/// Finds the streaks of the codes that `is_failure` selects, in order of their first failure.
///
/// `exchanges` must be in time order. A successful one is decoded only if it may end a streak.
pub(super) fn streaks<'a>(
    traffic: &Traffic<'a>,
    exchanges: impl IntoIterator<Item = Exchange>,
    is_failure: fn(i16) -> bool,
) -> Vec<Streak<'a>> {
    let cluster = traffic.session.cluster();
    let mut open: HashMap<(usize, ClientKey<'a>), OpenStreaks<'a>> = HashMap::new();
    let mut streaks = Vec::new();
    for exchange in exchanges {
        let has_failure = traffic.index.sent_errors(&exchange).iter().any(|&code| is_failure(code));
        let Some(response) = exchange.response.filter(|_| has_failure || !open.is_empty()) else {
            continue;
        };
        let client = traffic.client(&exchange);
        let key = (traffic.history.topology.cluster_of(&exchange), client);
        let may_end = |names: &OpenStreaks<'_>| {
            traffic.index.topics(&exchange).any(|topic| names.contains_key(topic))
                || exchange.topics_cut
                || Layout::of_response(&exchange).is_none()
        };
        if !has_failure && !open.get(&key).is_some_and(may_end) {
            continue;
        }
        let names = open.entry(key).or_default();
        for Outcome { target, code, message } in outcomes(traffic, &cluster, &exchange, is_failure)
        {
            if is_failure(code) {
                let partitions = names.entry(target.name.clone()).or_default();
                let streak = partitions.entry(target.partition).or_insert(Streak {
                    client,
                    target,
                    failures: Vec::new(),
                    message: None,
                    recovery: None,
                });
                streak.message = streak.message.take().or(message);
                streak.failures.push(Failure {
                    n: exchange.n,
                    code,
                    sent: exchange.time(),
                    answered: response.time,
                });
            } else if let Some(partitions) = names.get_mut(&target.name) {
                streaks.extend(
                    partitions
                        .remove(&target.partition)
                        .map(|streak| Streak { recovery: Some(exchange), ..streak }),
                );
                if partitions.is_empty() {
                    names.remove(&target.name);
                }
            }
        }
        if names.is_empty() {
            open.remove(&key);
        }
    }
    let unresolved = open.into_values().flat_map(HashMap::into_values);
    streaks.extend(unresolved.flat_map(HashMap::into_values));
    streaks.sort_by(|a, b| {
        let start =
            |streak: &Streak<'_>| streak.failures.first().map(|first| (first.sent, first.n));
        (start(a), &a.target).cmp(&(start(b), &b.target))
    });
    streaks
}

/// The longest duration of some streaks.
pub(super) fn longest(streaks: &[Streak<'_>]) -> i64 {
    streaks.iter().map(Streak::duration).max().unwrap_or(0)
}

/// The period after the last failure that the capture must cover to rule out a successful retry;
/// `None` if the error lasted long enough to be reported even after a success.
pub(super) fn absence(traffic: &Traffic<'_>, streaks: &[Streak<'_>]) -> Option<Absence> {
    let ends = streaks.iter().filter_map(|streak| Some((streak.failures.last()?, streak.client)));
    let (last, client) = ends.max_by_key(|(last, _)| last.answered)?;
    let exchange = last.exchange(traffic)?;
    // A client that keeps failing retries within `retry.backoff.max.ms`.
    (longest(streaks) < Resolution::Resolved.min_duration()).then(|| Absence {
        period: Period::new(last.answered, last.answered.saturating_add(RETRY_BACKOFF_MAX)),
        client: client.address,
        server: Some(exchange.server()),
    })
}

/// Starts an incident with each failed exchange as evidence, and their clients and brokers as its
/// scope. The exchanges may name topics that are not affected, so the caller adds those that are.
pub(super) fn incident(
    traffic: &Traffic<'_>,
    kind: IncidentKind,
    subject: Text,
    streaks: &[Streak<'_>],
) -> Incident {
    let mut failed: BTreeMap<u32, (&Target, &Failure)> = BTreeMap::new();
    for streak in streaks {
        for failure in &streak.failures {
            failed.entry(failure.n).or_insert((&streak.target, failure));
        }
    }
    let mut exchanges = Vec::new();
    let mut evidence = Vec::new();
    for (Target { name, partition }, failure) in failed.into_values() {
        let Some(exchange) = failure.exchange(traffic) else {
            continue;
        };
        let code = ErrorCode(failure.code);
        let error = FieldRef::error(failure.code);
        let (field, detail) = match *partition {
            Some(partition) => (
                error.in_partition(name.as_str(), partition as i32),
                Text::partition(name, partition) + format!(": {code}"),
            ),
            None if name.is_empty() => (error, code.to_string().into()),
            None => (error.in_topic(name.as_str()), Text::name(name) + format!(": {code}")),
        };
        let piece = Evidence::field(&exchange, field, detail);
        // A broker rejects a raw SASL token by closing the connection.
        evidence.push(match exchange.response {
            Some(_) => piece,
            None => piece.shown_by(SegmentRef::close(exchange.connection)),
        });
        exchanges.push(exchange);
    }
    let mut scope = traffic.scope_without_topics(&exchanges);
    // A raw SASL token has no client id.
    streaks.iter().for_each(|streak| scope.add_client(streak.client));
    Incident { scope, ..Incident::new(kind, subject, evidence) }
}
