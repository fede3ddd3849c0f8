//! `producer-fenced`: a transactional producer is rejected because its epoch has been superseded.
//!
//! A new epoch alone is normal: restarts and, with KIP-890, every transaction bump it. So does a
//! transaction timeout, from which a producer can recover (KIP-588).
//!
//! One rejection is reported, since it ends the producer, if the epoch is rejected for good (in any
//! API but Produce) or after another instance initialised the transactional id.

use std::collections::{BTreeMap, BTreeSet};

use super::wording::{clients, epoch_advice};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{figure::Figure, incident::Incident, kind::IncidentKind, traffic::Traffic},
};
use crate::analysis::history::transactions::{Transactional, is_epoch_error};
use crate::protocol::event::{Text, counted, times};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;

/// The APIs in which a producer states its epoch.
pub(crate) const TRANSACTIONAL_APIS: [ApiKey; 6] = [
    ApiKey::PRODUCE,
    ApiKey::INIT_PRODUCER_ID,
    ApiKey::ADD_PARTITIONS_TO_TXN,
    ApiKey::ADD_OFFSETS_TO_TXN,
    ApiKey::TXN_OFFSET_COMMIT,
    ApiKey::END_TXN,
];

/// Reports one incident per cluster and transactional id.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    // Building the transactions decodes every Produce request, and most captures have no such error.
    if !traffic.has_error(&TRANSACTIONAL_APIS, is_epoch_error) {
        return Vec::new();
    }
    traffic
        .history
        .transactions()
        .ids
        .iter()
        .filter(|timeline| !timeline.id.is_empty())
        .filter_map(|timeline| report(traffic, timeline))
        .collect()
}

fn report(traffic: &Traffic<'_>, timeline: &Transactional) -> Option<Incident> {
    let Transactional { id, epochs, .. } = timeline;
    // A rejected Produce request is the best primary evidence, as it shows the refused records.
    let mut rejections = epochs.rejections.clone();
    rejections
        .sort_by_key(|rejection| TRANSACTIONAL_APIS.iter().position(|&api| api == rejection.api));
    let primary = rejections.iter().position(|rejection| {
        epochs.fenced_by(rejection).is_some() || epochs.is_fatal(rejection)
    })?;
    let takeovers: BTreeMap<u32, i64> = rejections
        .iter()
        .filter_map(|rejection| epochs.fenced_by(rejection))
        .map(|instance| (instance.n, instance.producer.epoch))
        .collect();
    let mut exchanges = Vec::new();
    let mut evidence = Vec::new();
    let mut fenced_clients = BTreeSet::new();
    for rejection in &rejections {
        let exchange = traffic.index.exchange(rejection.n as usize)?;
        let mut detail = ErrorCode(rejection.code).to_string();
        if rejection.producer.is_valid() {
            detail += &format!(" at epoch {}", rejection.producer.epoch);
        }
        evidence.push(Evidence::field(&exchange, FieldRef::error(rejection.code), detail));
        fenced_clients.insert(traffic.client(&exchange));
        exchanges.push(exchange);
    }
    let mut newer_clients = BTreeSet::new();
    for (&n, epoch) in &takeovers {
        let exchange = traffic.index.exchange(n as usize)?;
        let detail = format!("another producer gets epoch {epoch}");
        evidence.push(Evidence::field(&exchange, FieldRef::response(&["ProducerEpoch"]), detail));
        newer_clients.insert(traffic.client(&exchange));
        exchanges.push(exchange);
    }
    let older = clients(fenced_clients);
    let newer = clients(newer_clients);
    let failed = format!("{} failed", counted(rejections.len(), "request"));
    let (summary, advice) = match takeovers.len() {
        0 => (
            format!(
                "{older} was fenced and {failed}; either its transaction timed out or a producer \
                 outside the capture took over the id"
            ),
            epoch_advice(traffic.library(exchanges.iter().map(|exchange| exchange.connection))),
        ),
        n => (
            match n {
                1 if older == newer => format!(
                    "two producers of {older} share the id; the newer fenced the older, and {failed}"
                ),
                1 => format!("two producers share the id; {newer} fenced {older}, and {failed}"),
                _ => format!(
                    "producers that share the id fenced each other {}; {failed} for {older}",
                    times(n)
                ),
            },
            "give each running producer its own transactional id, and stop the old instance \
             before its replacement starts"
                .to_owned(),
        ),
    };
    let mut scope = traffic.scope(&exchanges);
    let subject = Text::named("transactional id", id);
    scope.transactional_ids.insert(id.to_string());
    let incident = Incident {
        summary,
        advice,
        scope,
        figures: vec![
            (Figure::FailedRequests, rejections.len() as i64),
            (Figure::Takeovers, takeovers.len() as i64),
        ],
        primary: Some(primary),
        explained_exchanges: epochs.failed_verifications.clone(),
        ..Incident::new(IncidentKind::ProducerFenced, subject, evidence)
    };
    Some(incident.with_refused_field(traffic))
}
