//! `unknown-topic`: clients that keep asking for a topic or partition that does not exist.
//!
//! The error must persist in Metadata, ListOffsets or a consumer's fetches. If the capture shows
//! the topic being created or deleted, the error must last 30 s, which is librdkafka's
//! `topic.metadata.propagation.max.ms`. A shorter wait for a new topic is a note, or routine if it is brief.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use super::{
    creations::{self, RefusedCreation, last_accepted},
    recent_requests::RecentRequests,
    streaks::{Streak, incident, streaks},
    wording::{clients, general_advice, named, quoted},
};
use crate::analysis::check::incidents::{
    figure::Figure,
    incident::{Incident, retain_worst},
    kind::IncidentKind,
    phrases::list,
    settings::Setting,
    traffic::Traffic,
};
use crate::analysis::history::periods::Period;
use crate::protocol::event::{MILLISECOND, Text, counted, duration};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{
    ApiKey,
    error_codes::{INVALID_TOPIC_EXCEPTION, UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION},
};

/// The APIs that clients retry by themselves. Rejected Produce requests are `produce-failures`.
const APIS: [ApiKey; 4] =
    [ApiKey::METADATA, ApiKey::LIST_OFFSETS, ApiKey::FETCH, ApiKey::SHARE_FETCH];

/// Reports one incident per cluster and topic.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let is_unknown = |code| {
        matches!(code, UNKNOWN_TOPIC_OR_PARTITION | UNKNOWN_TOPIC_ID | INVALID_TOPIC_EXCEPTION)
    };
    let of_api = |api| streaks(traffic, api, is_unknown);
    let mut candidates: Vec<Streak<'_>> = APIS.into_iter().flat_map(of_api).collect();
    let mut requests = RecentRequests::default();
    candidates.retain(|streak| {
        let mut request = || requests.get(traffic, streak.failures.first()?.n);
        streak.persists_if(false) && !request().is_some_and(|request| request.is_from_replica())
    });
    if candidates.is_empty() {
        return Vec::new();
    }
    let existing = last_accepted(
        traffic,
        &[ApiKey::METADATA, ApiKey::CREATE_TOPICS, ApiKey::PRODUCE, ApiKey::FETCH],
    );
    let deleted = last_accepted(traffic, &[ApiKey::DELETE_TOPICS]);
    let mut by_topic: BTreeMap<(String, usize), Vec<(bool, Streak<'_>)>> = BTreeMap::new();
    for streak in candidates {
        let topic = streak.name();
        let Some(cluster) = streak.failures.first().and_then(|first| traffic.cluster_at(first.n))
        else {
            continue;
        };
        // A client may wait for a topic that another client creates, and then not ask again.
        let end = streak.failures.last().map(|last| last.sent);
        let appears =
            streak.target.partition.is_none() && existing.get(&(topic, cluster)).copied() > end;
        let is_resolved =
            streak.recovery.is_some() || appears || deleted.contains_key(&(topic, cluster));
        let is_brief = !streak.persists_if(is_resolved);
        by_topic.entry((topic.to_owned(), cluster)).or_default().push((is_brief, streak));
    }
    let refused = creations::refused(traffic);
    by_topic
        .into_iter()
        .map(|(key, mut judged)| {
            let is_brief = retain_worst(&mut judged, |&(is_brief, _)| is_brief);
            let streaks = Vec::from_iter(judged.into_iter().map(|(_, streak)| streak));
            let refusals = refused.get(&key).map_or(&[][..], Vec::as_slice);
            let (topic, cluster) = key;
            report(traffic, &topic, cluster, &streaks, refusals, &existing, &deleted)
                .note_if(is_brief)
        })
        .collect()
}

fn report(
    traffic: &Traffic<'_>,
    topic: &str,
    cluster: usize,
    streaks: &[Streak<'_>],
    refusals: &[RefusedCreation],
    existing: &HashMap<(&str, usize), i64>,
    deleted: &HashMap<(&str, usize), i64>,
) -> Incident {
    let subject = Text::named("topic", if topic.is_empty() { "\"\"" } else { topic });
    let mut incident = incident(traffic, IncidentKind::UnknownTopic, subject, streaks);
    incident.scope.topics.insert(topic.to_owned());
    let first = streaks.first().and_then(|streak| streak.failures.first());
    let code = first.map_or(UNKNOWN_TOPIC_OR_PARTITION, |failure| failure.code);
    let partitions: Option<BTreeSet<String>> =
        streaks.iter().map(|streak| streak.target.partition.map(|n| n.to_string())).collect();
    let n_failed = incident.evidence.len();
    let failures = streaks.iter().flat_map(|streak| &streak.failures);
    let codes: BTreeSet<i16> = failures.clone().map(|failure| failure.code).collect();
    let periods = failures.map(|failure| Period::new(failure.sent, failure.answered));
    let lasted = periods.reduce(Period::union).map_or(0, Period::length);
    // The fault of an invalid name may be a blank.
    let whole_topic = match code {
        INVALID_TOPIC_EXCEPTION => format!("the topic \"{topic}\""),
        _ => "the topic".to_owned(),
    };
    incident.summary = format!(
        "{} kept asking for {}, which the broker does not know: {} got {} over {}",
        clients(streaks.iter().map(|streak| streak.client)),
        partitions.as_ref().map_or(whole_topic, |partitions| {
            named("partition", partitions.iter().map(String::as_str)).into()
        }),
        counted(n_failed, "request"),
        list(codes.into_iter().map(ErrorCode)),
        duration(lasted),
    );
    incident.figures = vec![
        (Figure::ErrorCode, code.into()),
        (Figure::FailedRequests, n_failed as i64),
        (Figure::DurationMs, lasted / MILLISECOND),
    ];
    if let Some(refusal) = refusals.last().filter(|_| partitions.is_none()) {
        incident.summary += &format!(
            "; its creation was refused with {}{}",
            refusal.code,
            quoted(refusal.message.as_deref()),
        );
        let advice =
            general_advice(ApiKey::CREATE_TOPICS, refusal.code.0, refusal.message.as_deref());
        incident.advice = format!("{advice}, so that the topic can be created");
        incident.explained_exchanges.extend(refusals.iter().map(|refusal| refusal.exchange.n));
        return incident.naming(refusal.cite(topic)).with_refused_field(traffic);
    }
    let end = incident.period().map(|Period { end, .. }| end);
    let create = format!(
        "correct the topic name, or create the topic; brokers create it on demand only with \
         auto.create.topics.enable, and if the client allows it{}",
        traffic.library_of(&incident).mention(" with ", Setting::AutoCreateTopics),
    );
    let (remark, advice) = if deleted.contains_key(&(topic, cluster)) {
        (
            "; it was deleted during the capture",
            "stop the clients that still use the topic, or create it again",
        )
    } else if partitions.is_some() {
        (
            "",
            "check the assigned partitions against the topic's, and restart the client if the topic was recreated",
        )
    } else if existing.get(&(topic, cluster)).copied() > end {
        ("; it exists afterwards", "create the topic before its clients start")
    } else if existing.contains_key(&(topic, cluster)) {
        (
            "; an earlier response has the topic",
            "find out whether the topic was deleted, and whether all brokers know it",
        )
    } else {
        ("", create.as_str())
    };
    incident.summary += remark;
    incident.advice = match code {
        INVALID_TOPIC_EXCEPTION => general_advice(ApiKey::METADATA, code, None),
        _ => advice.to_owned(),
    };
    incident.with_refused_field(traffic)
}
