//! Finds the topics that a cluster refused to create, and those that exist.

use std::collections::{HashMap, HashSet};

use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::traffic::Traffic,
};
use crate::protocol::event::Text;
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{
    ApiKey, ApiProperty,
    error_codes::{NONE, TOPIC_ALREADY_EXISTS},
};
use crate::source::session::Exchange;
use crate::source::session::results::{Outcome, Subject};

/// A final error for one topic of a CreateTopics request.
pub(super) struct RefusedCreation {
    pub(super) exchange: Exchange,
    pub(super) code: ErrorCode,
    pub(super) message: Option<String>,
}

impl RefusedCreation {
    pub(super) fn cite(&self, topic: &str) -> Evidence {
        let error = FieldRef::error(self.code.0).in_topic(topic);
        Evidence::field(&self.exchange, error, Text::name(topic) + format!(": {}", self.code))
    }
}

/// By topic and cluster, the refusals that no successful creation follows, in time order. Dry runs
/// (`validateOnly`) do not count.
pub(super) fn refused(traffic: &Traffic<'_>) -> HashMap<(String, usize), Vec<RefusedCreation>> {
    let is_refusal = |code| !matches!(code, NONE | TOPIC_ALREADY_EXISTS);
    let mut refused: HashMap<_, Vec<_>> = HashMap::new();
    if !traffic.has_error(&[ApiKey::CREATE_TOPICS], is_refusal) {
        return refused;
    }
    for exchange in traffic.of_api(ApiKey::CREATE_TOPICS) {
        if traffic
            .request(&exchange)
            .is_none_or(|request| request.flag("validateOnly") == Some(true))
        {
            continue;
        }
        for Outcome { subject, code, message, .. } in traffic.outcomes(&exchange) {
            let Subject::Topic(topic) = subject else { continue };
            let key = (topic.listed().to_string(), traffic.cluster(&exchange));
            if !is_refusal(code) {
                refused.remove(&key);
            } else if ErrorCode(code).is_retriable() != Some(true) {
                refused.entry(key).or_default().push(RefusedCreation {
                    exchange,
                    code: ErrorCode(code),
                    message,
                });
            }
        }
    }
    refused
}

/// The numbers of the refused exchanges on which an application depends: the topic was requested
/// again or looked up, and is not seen to exist. One refusal by itself may be an operator's attempt.
pub(in crate::analysis::check::incidents) fn needed(traffic: &Traffic<'_>) -> HashSet<u32> {
    let mut looked_up = HashSet::new();
    for lookup in ApiKey::having(ApiProperty::TopicLookup).flat_map(|api| traffic.of_api(api)) {
        if !traffic.index.sent_errors(&lookup).is_empty() {
            let cluster = traffic.cluster(&lookup);
            looked_up.extend(traffic.index.topics(&lookup).map(|topic| (topic, cluster)));
        }
    }
    let existing = last_accepted(
        traffic,
        &[ApiKey::METADATA, ApiKey::DESCRIBE_TOPIC_PARTITIONS, ApiKey::PRODUCE, ApiKey::FETCH],
    );
    let mut needed = HashSet::new();
    for ((topic, cluster), refusals) in &refused(traffic) {
        let key = (topic.as_str(), *cluster);
        if (refusals.len() > 1 || looked_up.contains(&key)) && !existing.contains_key(&key) {
            needed.extend(refusals.iter().map(|refusal| refusal.exchange.n));
        }
    }
    needed
}

/// By topic and cluster, the time of the last error-free response to one of `apis` that names the
/// topic, apart from dry runs.
pub(super) fn last_accepted<'a>(
    traffic: &Traffic<'a>,
    apis: &[ApiKey],
) -> HashMap<(&'a str, usize), i64> {
    // Thousands of responses list the same topics, so only the last of them is expanded.
    let mut by_list = foldhash::HashMap::default();
    let creations = traffic.history.topology.creations();
    for exchange in apis.iter().flat_map(|&api| traffic.of_api(api)) {
        if let Some(response) = exchange.response
            && traffic.index.errors(&exchange).is_empty()
            && (exchange.api_key() != ApiKey::CREATE_TOPICS || creations.contains(&exchange.n))
        {
            let key = (exchange.topics, traffic.cluster(&exchange));
            let (time, _) = by_list.entry(key).or_insert((response.time, exchange));
            *time = response.time.max(*time);
        }
    }
    let mut times: HashMap<(&str, usize), i64> = HashMap::new();
    for ((_, cluster), (last, exchange)) in by_list {
        for topic in traffic.index.topics(&exchange) {
            let time = times.entry((topic, cluster)).or_insert(last);
            *time = last.max(*time);
        }
    }
    times
}
