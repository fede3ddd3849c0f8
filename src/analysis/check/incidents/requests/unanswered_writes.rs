//! `produce-failures` for the batches that a producer gave up without a response.

use std::collections::{BTreeMap, BTreeSet};

use super::wording::{clients, named};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{figure::Figure, incident::Incident, kind::IncidentKind, traffic::Traffic},
};
use crate::analysis::history::writes::PossiblyLost;
use crate::protocol::event::counted;

/// Reports one incident per cluster.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut by_cluster: BTreeMap<usize, Vec<&PossiblyLost>> = BTreeMap::new();
    for batch in &traffic.history.writes().possibly_lost {
        by_cluster.entry(traffic.cluster(&batch.exchange)).or_default().push(batch);
    }
    by_cluster.values().map(|batches| incident(traffic, batches)).collect()
}

fn incident(traffic: &Traffic<'_>, batches: &[&PossiblyLost]) -> Incident {
    let topics = BTreeSet::from_iter(batches.iter().filter_map(|it| it.target.topic.as_deref()));
    let requests = batches.chunk_by(|a, b| a.exchange.n == b.exchange.n);
    let evidence = Vec::from_iter(requests.filter_map(|batches| {
        let PossiblyLost { exchange, target, next, .. } = batches.first()?;
        let field = FieldRef::request(&["Records"])
            .in_partition(target.topic.as_deref().unwrap_or_default(), target.partition?);
        let detail = format!(
            "has no response and no retry; its producer went on in exchange {}",
            traffic.session.cited_exchange(next.n)
        );
        Some(Evidence::field(exchange, field, detail))
    }));
    let n_records: usize = batches.iter().map(|batch| batch.n_records).sum();
    let mut scope = traffic.scope_without_topics(batches.iter().map(|batch| &batch.exchange));
    scope.topics = topics.iter().map(|&topic| topic.to_owned()).collect();
    Incident {
        summary: format!(
            "{} possibly lost: {} got no response before {} closed, and {} went on without a retry",
            counted(n_records, "record"),
            counted(evidence.len(), "Produce request"),
            if evidence.len() == 1 { "its connection" } else { "their connections" },
            clients(batches.iter().map(|batch| traffic.client(&batch.exchange))),
        ),
        advice:
            "look for those records in the log, and send again what it lacks; give the producer \
                 retries, and a delivery timeout that outlasts a failover"
                .to_owned(),
        scope,
        figures: vec![
            (Figure::FailedRequests, evidence.len() as i64),
            (Figure::Records, n_records as i64),
        ],
        ..Incident::new(IncidentKind::ProduceFailures, named("topic", topics), evidence)
    }
}
