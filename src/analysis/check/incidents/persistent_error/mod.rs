//! `persistent-error`: an error of any API that outlasts a client's retries, or a fatal error after
//! which the client gives up. The incident is dropped later if a more specific incident explains
//! it. Only one failed exchange of each incident is decoded.

mod operations;
mod remedies;
mod runs;

use std::collections::{BTreeMap, BTreeSet};

use super::{
    incident::Incident, kind::IncidentKind, phrases::duration, requests::wording::clients,
    traffic::Traffic,
};
use crate::analysis::check::evidence::{Evidence, FieldRef};
use crate::analysis::history::{Absence, Subject, periods::Period};
use crate::protocol::event::{MILLISECOND, counted};
use crate::protocol::schema::ApiKey;
use crate::source::session::Exchange;
use runs::{Run, Verdict};

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let index = traffic.index;
    let mut apis = BTreeSet::new();
    for exchange in index.exchanges() {
        let api = exchange.api_key();
        let mut codes = index.errors(&exchange).iter();
        if exchange.api.is_some() && codes.any(|&code| operations::is_failure(api, code)) {
            apis.insert(api.0);
        }
    }
    let mut incidents = Vec::new();
    for api in apis.into_iter().map(ApiKey) {
        let mut by_code: BTreeMap<(i16, usize), Vec<(Run, Verdict)>> = BTreeMap::new();
        for (run, verdict) in runs::lasting(traffic, api) {
            by_code.entry((run.code.0, run.cluster)).or_default().push((run, verdict));
        }
        incidents.extend(by_code.values().filter_map(|runs| incident(traffic, api, runs)));
    }
    incidents
}

/// Reports as one incident the runs of failures that share an API, an error code and a cluster.
fn incident(traffic: &Traffic<'_>, api: ApiKey, runs: &[(Run, Verdict)]) -> Option<Incident> {
    let mut failed: Vec<_> = runs.iter().flat_map(|(run, _)| &run.exchanges).collect();
    failed.sort_by_key(|exchange| (exchange.time(), exchange.n));
    let (first, last) = failed.first().copied().zip(failed.last())?;
    let span = last.time().saturating_sub(first.time());
    let code = runs.first()?.0.code;
    let request = traffic.request(first).unwrap_or_default();
    let group = operations::group(api, &request);
    let mut scope = traffic.scope(failed.iter().copied());
    scope.groups.extend(group.map(str::to_owned));

    let all_are = |wanted| runs.iter().all(|(_, verdict)| *verdict == wanted);
    let how_long =
        if all_are(Verdict::GaveUp) { String::new() } else { format!(" for {}", duration(span)) };
    let ending = if all_are(Verdict::GaveUp) {
        ", with no retry"
    } else if all_are(Verdict::Resolved) {
        " before one succeeded"
    } else {
        ""
    };
    let remedy = remedies::remedy(traffic, first, &request, code);
    let subjects = subjects(traffic, first, group);
    let gave_up = runs.iter().filter(|_| all_are(Verdict::GaveUp));
    let cite = |exchange| Evidence::field(exchange, FieldRef::error(code.0), code.to_string());
    let incident = Incident {
        summary: format!(
            "{} could not {}{how_long}: {} failed with {code}{ending}. {}",
            clients(failed.iter().map(|exchange| traffic.client(exchange))),
            operations::describe(api, &request),
            counted(failed.len(), "request"),
            remedy.reason,
        ),
        advice: remedy.advice,
        scope,
        figures: vec![
            ("error_code", code.0.into()),
            ("failed_requests", failed.len() as i64),
            ("duration_ms", span / MILLISECOND),
        ],
        absences: gave_up.filter_map(|(run, _)| no_retry(traffic, run)).collect(),
        ..Incident::new(
            IncidentKind::PersistentError,
            format!("{api} {code}"),
            failed.iter().copied().map(cite).collect(),
        )
    };
    Some(incident.after_last_change(traffic, &subjects, first.time()))
}

/// The broker, topics and group of a failed request.
fn subjects(traffic: &Traffic<'_>, failed: &Exchange, group: Option<&str>) -> Vec<Subject> {
    let topology = &traffic.history.topology;
    let time = failed.time();
    let cluster = topology.cluster_of(failed);
    let topics = traffic
        .index
        .topics(failed)
        .map(|name| Subject::Topic(topology.topic(cluster, name, time)));
    let broker = topology.broker_at(failed.server(), time);
    topics
        .chain(broker.map(Subject::Broker))
        .chain(group.map(|id| Subject::Group(id.into())))
        .collect()
}

/// The period and hosts that the capture must cover to prove that a client did not retry after its
/// last failure.
fn no_retry(traffic: &Traffic<'_>, run: &Run) -> Option<Absence> {
    let last = run.exchanges.last()?;
    let connection = traffic.index.connection(last.connection)?;
    Some(Absence {
        period: Period::new(last.time(), last.time().saturating_add(runs::MIN_FINAL_SILENCE)),
        client: Some(connection.client.addr),
        server: Some(connection.server),
    })
}
