//! Recognises the refusals with which a healthy client finds out what a cluster has.

use std::cell::LazyCell;

use foldhash::HashMap;

use super::runs::{Excuse, MAX_GAP, Run, span};
use crate::analysis::history::{
    History,
    retries::{Resolution, is_brief},
};
use crate::protocol::schema::{ApiKey, ApiProperty, error_codes::*};
use crate::source::session::Exchange;

/// By topic and cluster, when a response first showed that the topic exists.
type Appearances<'a> = HashMap<(&'a str, usize), i64>;

/// Excuses the brief lookups of a topic that is then created, and the brief probes for a newer API.
pub(super) fn mark_routine(history: &History<'_>, runs: &mut [Run]) {
    let appearances = LazyCell::new(|| appearances(history));
    for run in runs.iter_mut().filter(|run| run.excuse.is_none()) {
        if !is_brief(run.failures.iter().map(|failure| failure.sent), span(&run.failures)) {
            continue;
        }
        let success = run.next_success.and_then(|n| history.index.exchange(n as usize));
        let is_routine = if asks_for_unknown_topic(run) {
            is_soon_created(history, run, success, &appearances)
        } else {
            success.is_some_and(|success| falls_back(run, &success))
        };
        run.excuse = is_routine.then_some(Excuse::StartUp);
    }
}

/// While a broker creates a topic on demand, it may answer with either code.
fn asks_for_unknown_topic(run: &Run) -> bool {
    run.target.topic.is_some()
        && run.target.partition.is_none()
        && run.failures.iter().all(|failure| {
            failure.api.is(ApiProperty::TopicLookup)
                && matches!(failure.code, UNKNOWN_TOPIC_OR_PARTITION | LEADER_NOT_AVAILABLE)
        })
}

/// Whether the topic first appears within 30 s after the run began. The client need not ask again:
/// Streams learns of its internal topics from its assignment.
fn is_soon_created(
    history: &History<'_>,
    run: &Run,
    success: Option<Exchange>,
    appearances: &Appearances<'_>,
) -> bool {
    let (Some(first), Some(last), Some(topic)) =
        (run.failures.first(), run.failures.last(), run.target.topic.as_deref())
    else {
        return false;
    };
    let exchange = history.index.exchange(first.n as usize);
    let cluster = exchange.map_or(0, |exchange| history.topology.cluster_of(&exchange));
    let found = success.and_then(|success| success.response).map(|response| response.time);
    let appeared = appearances.get(&(topic, cluster)).copied().into_iter().chain(found).min();
    let period = first.sent..first.sent.saturating_add(Resolution::Resolved.min_duration());
    // A client that is still refused well after that has a fault of its own, or its broker has.
    appeared.is_some_and(|time| period.contains(&time) && last.sent.saturating_sub(time) <= MAX_GAP)
}

fn appearances<'a>(history: &History<'a>) -> Appearances<'a> {
    let mut times = Appearances::default();
    let creations = history.topology.creations();
    for exchange in history.index.exchanges().filter(Exchange::is_accepted) {
        let api = exchange.api_key();
        let shows_topics = api.is(ApiProperty::TopicLookup)
            || matches!(api, ApiKey::PRODUCE | ApiKey::FETCH)
            || creations.contains(&exchange.n);
        let (true, Some(response)) = (shows_topics, exchange.response) else { continue };
        let cluster = history.topology.cluster_of(&exchange);
        for topic in history.index.topics(&exchange) {
            let time = times.entry((topic, cluster)).or_insert(response.time);
            *time = response.time.min(*time);
        }
    }
    times
}

/// Whether an older API at once did what the broker could not do with a newer one. To
/// ConsumerGroupDescribe, a classic group does not exist.
fn falls_back(run: &Run, success: &Exchange) -> bool {
    run.failures.iter().all(|failure| {
        matches!(failure.code, UNSUPPORTED_VERSION | GROUP_ID_NOT_FOUND)
            && failure.api != success.api_key()
            && success.time().saturating_sub(failure.answered) <= MAX_GAP
    })
}
