//! `persistent-error`: an operation that does not succeed in the end, whatever its API and error
//! code. `causes` drops the incident if another accounts for it. Only one failed exchange of each
//! incident is decoded.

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
        let (api, mut codes) = (exchange.api_key(), index.errors(&exchange).iter());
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

/// `runs` have the same error code.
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
    let (how_long, ending) = match span {
        _ if all_are(Verdict::GaveUp) => (String::new(), ", with no retry"),
        _ if all_are(Verdict::Resolved) => {
            (format!(" for {}", duration(span)), " before one succeeded")
        }
        _ => (format!(" for {}", duration(span)), ""),
    };
    let remedy = remedies::of(traffic, first, &request, code);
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
    let (topology, time) = (&traffic.history.topology, failed.time());
    let cluster = topology.cluster_of(failed);
    let topics = traffic.index.topics(failed);
    let topics = topics.map(|name| Subject::Topic(topology.topic(cluster, name, time)));
    let broker = topology.broker_at(failed.server(), time);
    topics
        .chain(broker.map(Subject::Broker))
        .chain(group.map(|id| Subject::Group(id.into())))
        .collect()
}

/// The retry that would have followed the last failure of a run.
fn no_retry(traffic: &Traffic<'_>, run: &Run) -> Option<Absence> {
    let last = run.exchanges.last()?;
    let connection = traffic.index.connection(last.connection)?;
    Some(Absence {
        period: Period::new(last.time(), last.time().saturating_add(runs::MIN_FINAL_SILENCE)),
        client: Some(connection.client.addr),
        server: Some(connection.server),
    })
}
