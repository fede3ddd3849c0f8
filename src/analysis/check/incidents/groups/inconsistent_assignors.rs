//! `inconsistent-assignors`: a member is refused because the group or the broker has none of its
//! assignors. INCONSISTENT_GROUP_PROTOCOL and UNSUPPORTED_ASSIGNOR are not retriable, so a single
//! refusal is reported.

use std::collections::{BTreeMap, BTreeSet};

use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::IncidentKind,
        phrases::list,
        requests::wording::{clients, quoted},
        traffic::Traffic,
    },
};
use crate::protocol::event::{Text, times};
use crate::protocol::schema::{ApiKey, error_codes::*};
use crate::source::session::Exchange;

#[derive(Default)]
struct Refusals {
    exchanges: Vec<Exchange>,
    assignors: BTreeSet<String>,
    protocol_types: BTreeSet<String>,
}

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let is_refusal =
        |code: &i16| matches!(*code, INCONSISTENT_GROUP_PROTOCOL | UNSUPPORTED_ASSIGNOR);
    let joins =
        traffic.of_api(ApiKey::JOIN_GROUP).chain(traffic.of_api(ApiKey::CONSUMER_GROUP_HEARTBEAT));
    let topology = &traffic.history.topology;
    let mut by_group: BTreeMap<(usize, String), Refusals> = BTreeMap::new();
    for exchange in joins.filter(|join| traffic.index.sent_errors(join).iter().any(is_refusal)) {
        if let Some(request) = traffic.request(&exchange)
            && let Some(group) = request.text("GroupId")
        {
            let refusals =
                by_group.entry((topology.cluster_of(&exchange), group.to_owned())).or_default();
            let names = request
                .rows("Protocols")
                .filter_map(|row| row.text("Name"))
                .chain(request.text("ServerAssignor"));
            refusals.assignors.extend(names.map(str::to_owned));
            refusals.protocol_types.extend(request.text("ProtocolType").map(str::to_owned));
            refusals.exchanges.push(exchange);
        }
    }
    let mut incidents = Vec::new();
    for group in traffic.groups() {
        let Some(refusals) = by_group.remove(&(group.cluster(topology), group.id.to_string()))
        else {
            continue;
        };
        let mut protocols = group.epochs.iter().filter_map(|epoch| epoch.protocol.as_deref());
        let protocol_type = group.protocol_type.as_deref();
        let (offers, uses) = match protocol_type
            .filter(|used| refusals.protocol_types.iter().any(|offered| offered != used))
        {
            Some(used) => (format!("protocol type {}", list(&refusals.protocol_types)), Some(used)),
            None => (list(&refusals.assignors), protocols.next_back()),
        };
        let exchanges = &refusals.exchanges;
        let is_unsupported = |exchange: &&Exchange| {
            traffic.index.sent_errors(exchange).contains(&UNSUPPORTED_ASSIGNOR)
        };
        let (reason, advice) = match exchanges.iter().find(is_unsupported) {
            Some(refused) => {
                let response = traffic.response(refused).unwrap_or_default();
                (
                    "which the broker does not have".to_owned()
                        + &quoted(response.text("ErrorMessage")),
                    "set group.remote.assignor to one of the broker's group.consumer.assignors, or \
                     leave it unset",
                )
            }
            None => (
                uses.map_or("which the group does not support".to_owned(), |uses| {
                    format!("while the group uses {uses}")
                }),
                "give every member an assignor that all others have, under the same name, or use \
                 separate groups for different libraries and applications",
            ),
        };
        let mut scope = traffic.scope(exchanges);
        scope.groups.insert(group.id.to_string());
        let cite = |exchange| {
            Evidence::field(exchange, FieldRef::error(None), format!("refused with {offers}"))
        };
        let evidence = exchanges.iter().map(cite).collect();
        let incident = Incident {
            summary: format!(
                "{} could not join: it was refused {} with {offers}, {reason}",
                clients(exchanges.iter().map(|exchange| traffic.client(exchange))),
                times(exchanges.len()),
            ),
            advice: advice.to_owned(),
            primary: exchanges.iter().position(|exchange| is_unsupported(&exchange)),
            scope,
            figures: vec![(Figure::FailedRequests, exchanges.len() as i64)],
            ..Incident::new(
                IncidentKind::InconsistentAssignors,
                Text::named("group", &group.id),
                evidence,
            )
        };
        incidents.push(incident.with_refused_field(traffic));
    }
    incidents
}
