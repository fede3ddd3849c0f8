//! `persistent-error`: an error of any API that outlasts a client's retries, or a fatal error after
//! which the client gives up. The incident is dropped later if a more specific incident explains
//! it.

mod episodes;
mod joins;
mod operations;
mod remedies;

use std::collections::{BTreeMap, BTreeSet};

use super::{
    figure::Figure,
    incident::{Incident, retain_worst},
    kind::IncidentKind,
    requests::{creations, wording::clients},
    traffic::Traffic,
};
use crate::analysis::check::evidence::{Evidence, FieldRef};
use crate::analysis::history::{
    Absence, Subject, error_fates::RunEnd, is_retried, periods::Period,
};
use crate::protocol::event::{MILLISECOND, Topic, counted, duration};
use crate::protocol::schema::{ApiKey, error_codes::REBALANCE_IN_PROGRESS};
use crate::source::session::Exchange;
use episodes::{Episode, Verdict};
use remedies::{Remedy, remedy};

/// What the episodes in one incident have in common, beside their API, code and cluster.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum CommonCause {
    /// A retriable error is a state of the cluster, which all groups suffer alike.
    Cluster { affects_groups: bool },
    /// A final error refuses what one application asked for.
    Request { group: Option<String>, remedy: Remedy },
}

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut by_api: BTreeMap<ApiKey, Vec<Incident>> = BTreeMap::new();
    for (api, mut lasting) in episodes::lasting(traffic) {
        let needed = (api == ApiKey::CREATE_TOPICS).then(|| creations::needed(traffic));
        let mut by_fault: BTreeMap<_, Vec<Episode>> = BTreeMap::new();
        // A rebalance that keeps starting again is the result of any other error in it.
        let is_rebalance = |episode: &Episode| episode.code.0 == REBALANCE_IN_PROGRESS;
        let others = lasting.iter().filter(|episode| !is_rebalance(episode));
        let failing = BTreeSet::from_iter(others.map(|episode| episode.owner.group.clone()));
        lasting.retain(|episode| !is_rebalance(episode) || !failing.contains(&episode.owner.group));
        for episode in lasting {
            let is_needed =
                |failed: &Exchange| needed.as_ref().is_none_or(|needed| needed.contains(&failed.n));
            if episode.verdict != Verdict::GaveUp || episode.exchanges.iter().any(is_needed) {
                let key = (episode.code.0, episode.cluster, fault(traffic, &episode));
                by_fault.entry(key).or_default().push(episode);
            }
        }
        for mut episodes in by_fault.into_values() {
            let is_brief = retain_worst(&mut episodes, |episode| episode.verdict == Verdict::Brief);
            let incident = incident(traffic, api, &episodes).map(|it| it.note_if(is_brief));
            by_api.entry(api).or_default().extend(incident);
        }
    }
    if let Some(mut lookups) = by_api.remove(&ApiKey::FIND_COORDINATOR) {
        let creations = by_api.entry(ApiKey::CREATE_TOPICS).or_default();
        creations.retain(|creation| !lookups.iter_mut().any(|it| takes_creation(it, creation)));
        by_api.insert(ApiKey::FIND_COORDINATOR, lookups);
    }
    by_api.into_values().flatten().collect()
}

/// Lets a failing `lookup` of a coordinator explain a failing `creation` of internal topics, and returns
/// whether it does. A broker asks for such a topic whenever a client looks for its coordinator.
fn takes_creation(lookup: &mut Incident, creation: &Incident) -> bool {
    let topics = &creation.scope.topics;
    let is_taken = !topics.is_empty()
        && topics.iter().all(|name| Topic::named(name.as_bytes()) != Topic::Ordinary)
        && lookup.impact <= creation.impact
        && lookup.period().zip(creation.period()).is_some_and(|(a, b)| a.overlaps(b));
    if is_taken {
        lookup.explained_exchanges.extend(creation.exchanges());
    }
    is_taken
}

fn fault(traffic: &Traffic<'_>, episode: &Episode) -> CommonCause {
    match episode.exchanges.first() {
        Some(first) if !is_retried(episode.code.0) => CommonCause::Request {
            group: episode.owner.group.clone(),
            remedy: remedy(traffic, first, episode.code),
        },
        _ => CommonCause::Cluster { affects_groups: episode.owner.group.is_some() },
    }
}

/// Reports as one incident the episodes that have the same fault.
fn incident(traffic: &Traffic<'_>, api: ApiKey, episodes: &[Episode]) -> Option<Incident> {
    let mut failed: Vec<_> = episodes.iter().flat_map(|episode| &episode.exchanges).collect();
    failed.sort_by_key(|exchange| (exchange.time(), exchange.n));
    let first = *failed.first()?;
    let span = episodes.iter().map(|episode| episode.duration()).max()?;
    let Episode { code, ref owner, .. } = *episodes.first()?;
    let mut scope = traffic.scope(failed.iter().copied());
    scope.groups.extend(episodes.iter().filter_map(|episode| episode.owner.group.clone()));

    let all_are = |wanted| episodes.iter().all(|episode| episode.verdict == wanted);
    let how_long = match episodes {
        _ if all_are(Verdict::GaveUp) => String::new(),
        [_] => format!(" for {}", duration(span)),
        _ => format!(" for up to {}", duration(span)),
    };
    let ending = if all_are(Verdict::GaveUp) {
        if failed.len() == episodes.len() { ", with no retry" } else { ", with no further retry" }
    } else if all_are(Verdict::Fatal) {
        ", and then with a fatal error"
    } else if all_are(Verdict::Resolved) || all_are(Verdict::Brief) {
        let is_retry = episodes.iter().all(|episode| episode.end == RunEnd::Succeeded);
        if is_retry { " before one succeeded" } else { "; a later request succeeded" }
    } else {
        ""
    };
    let remedy = remedy(traffic, first, code);
    let subjects = subjects(traffic, first, owner.group.as_deref());
    let gave_up = episodes.iter().filter(|_| all_are(Verdict::GaveUp));
    let cite = |exchange| Evidence::field(exchange, FieldRef::error(code.0), code.to_string());
    let incident = Incident {
        summary: format!(
            "{} could not {}{how_long}: {} failed with {code}{ending}. {}",
            clients(failed.iter().map(|exchange| traffic.client(exchange))),
            operations::describe(first, &scope.groups),
            counted(failed.len(), "request"),
            remedy.reason,
        ),
        advice: remedy.advice,
        scope,
        figures: vec![
            (Figure::ErrorCode, code.0.into()),
            (Figure::FailedRequests, failed.len() as i64),
            (Figure::DurationMs, span / MILLISECOND),
        ],
        absences: gave_up.filter_map(|episode| no_retry(traffic, episode)).collect(),
        ..Incident::new(
            IncidentKind::PersistentError,
            format!("{api} {code}"),
            failed.iter().copied().map(cite).collect(),
        )
    };
    Some(incident.with_refused_field(traffic).after_last_change(traffic, &subjects, first.time()))
}

/// The broker, topics and group of a failed request.
fn subjects(traffic: &Traffic<'_>, failed: &Exchange, group: Option<&str>) -> Vec<Subject> {
    let topology = &traffic.history.topology;
    let time = failed.time();
    let cluster = topology.cluster_of(failed);
    let topics = traffic
        .index
        .used_topics(failed)
        .map(|name| Subject::Topic(topology.topic(cluster, name, time)));
    let broker = topology.broker_at(failed.server(), time);
    topics
        .chain(broker.map(Subject::Broker))
        .chain(group.map(|id| Subject::Group(id.into())))
        .collect()
}

/// The period and hosts that the capture must cover to prove that a client did not retry after its
/// last failure.
fn no_retry(traffic: &Traffic<'_>, episode: &Episode) -> Option<Absence> {
    let last = episode.exchanges.last()?;
    let connection = traffic.index.connection(last.connection)?;
    Some(Absence {
        period: Period::new(last.time(), last.time().saturating_add(episodes::MIN_FINAL_SILENCE)),
        client: Some(connection.client.addr),
        server: Some(connection.server),
    })
}
