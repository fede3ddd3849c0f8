//! `persistent-error`: an error of any API that outlasts a client's retries, or a fatal error after
//! which the client gives up. The incident is dropped later if a more specific incident explains
//! it.

mod operations;
mod remedies;
mod runs;

use std::collections::{BTreeMap, BTreeSet};

use super::{
    incident::{Incident, retain_worst},
    kind::IncidentKind,
    requests::{creations, wording::clients},
    traffic::Traffic,
};
use crate::analysis::check::evidence::{Evidence, FieldRef};
use crate::analysis::history::{Absence, Subject, periods::Period, retries::is_transient};
use crate::protocol::event::{MILLISECOND, counted, duration};
use crate::protocol::schema::{ApiKey, error_codes::REBALANCE_IN_PROGRESS};
use crate::source::session::Exchange;
use remedies::{Remedy, remedy};
use runs::{Run, Verdict};

/// What the runs of failures in one incident have in common, beside their API, code and cluster.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Fault {
    /// A retriable error is a state of the cluster, which all groups suffer alike.
    Cluster { affects_groups: bool },
    /// A final error refuses what one application asked for.
    Request { group: Option<String>, remedy: Remedy },
}

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let index = traffic.index;
    let mut apis = BTreeSet::new();
    for exchange in index.exchanges() {
        let api = exchange.api_key();
        let mut codes = index.sent_errors(&exchange).iter();
        if exchange.api.is_some() && codes.any(|&code| operations::counts(traffic, &exchange, code))
        {
            apis.insert(api.0);
        }
    }
    let mut incidents = Vec::new();
    for api in apis.into_iter().map(ApiKey) {
        let needed = (api == ApiKey::CREATE_TOPICS).then(|| creations::needed(traffic));
        let mut by_fault: BTreeMap<_, Vec<(Run, Verdict)>> = BTreeMap::new();
        let mut lasting = runs::lasting(traffic, api);
        // A rebalance that keeps starting again is the result of any other error in it.
        let is_rebalance = |run: &Run| run.code.0 == REBALANCE_IN_PROGRESS;
        let others = lasting.iter().filter(|(run, _)| !is_rebalance(run));
        let failing = BTreeSet::from_iter(others.map(|(run, _)| run.group.clone()));
        lasting.retain(|(run, _)| !is_rebalance(run) || !failing.contains(&run.group));
        for (run, verdict) in lasting {
            let is_needed =
                |failed: &Exchange| needed.as_ref().is_none_or(|needed| needed.contains(&failed.n));
            if verdict != Verdict::GaveUp || run.exchanges.iter().any(is_needed) {
                let key = (run.code.0, run.cluster, fault(traffic, &run));
                by_fault.entry(key).or_default().push((run, verdict));
            }
        }
        for mut runs in by_fault.into_values() {
            let is_brief = retain_worst(&mut runs, |(_, verdict)| *verdict == Verdict::Brief);
            incidents.extend(incident(traffic, api, &runs).map(|it| it.note_if(is_brief)));
        }
    }
    incidents
}

fn fault(traffic: &Traffic<'_>, run: &Run) -> Fault {
    match run.exchanges.first() {
        Some(first) if !is_transient(run.code.0) => {
            Fault::Request { group: run.group.clone(), remedy: remedy(traffic, first, run.code) }
        }
        _ => Fault::Cluster { affects_groups: run.group.is_some() },
    }
}

/// Reports as one incident the runs of failures that have the same fault.
fn incident(traffic: &Traffic<'_>, api: ApiKey, runs: &[(Run, Verdict)]) -> Option<Incident> {
    let mut failed: Vec<_> = runs.iter().flat_map(|(run, _)| &run.exchanges).collect();
    failed.sort_by_key(|exchange| (exchange.time(), exchange.n));
    let first = *failed.first()?;
    let span = runs.iter().map(|(run, _)| run.duration()).max()?;
    let Run { code, ref group, .. } = runs.first()?.0;
    let mut scope = traffic.scope(failed.iter().copied());
    scope.groups.extend(runs.iter().filter_map(|(run, _)| run.group.clone()));

    let all_are = |wanted| runs.iter().all(|(_, verdict)| *verdict == wanted);
    let how_long = match runs {
        _ if all_are(Verdict::GaveUp) => String::new(),
        [_] => format!(" for {}", duration(span)),
        _ => format!(" for up to {}", duration(span)),
    };
    let ending = if all_are(Verdict::GaveUp) {
        if failed.len() == runs.len() { ", with no retry" } else { ", with no further retry" }
    } else if all_are(Verdict::Resolved) || all_are(Verdict::Brief) {
        " before one succeeded"
    } else {
        ""
    };
    let remedy = remedy(traffic, first, code);
    let subjects = subjects(traffic, first, group.as_deref());
    let gave_up = runs.iter().filter(|_| all_are(Verdict::GaveUp));
    let cite = |exchange| Evidence::field(exchange, FieldRef::error(code.0), code.to_string());
    let incident = Incident {
        summary: format!(
            "{} could not {}{how_long}: {} failed with {code}{ending}. {}",
            clients(failed.iter().map(|exchange| traffic.client(exchange))),
            operations::describe(api, &scope.groups),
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
    Some(incident.with_refused_field(traffic).after_last_change(traffic, &subjects, first.time()))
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
