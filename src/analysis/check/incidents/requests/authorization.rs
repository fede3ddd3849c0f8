//! `auth-failures` of ACLs: operations that a client is denied and does not get through later.
//!
//! These errors are not retriable, so one denial is reported if the client never succeeds
//! afterwards. Otherwise the error must persist. Describe and List requests are ignored.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    streaks::{Streak, incident, streaks},
    wording::{api_name, clients, named},
};
use crate::analysis::check::incidents::{
    figure::Figure,
    incident::{Incident, retain_worst},
    kind::IncidentKind,
    phrases::list,
    traffic::Traffic,
};
use crate::protocol::event::{Text, counted};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{ApiKey, error_codes::*};

fn is_denial(code: i16) -> bool {
    matches!(
        code,
        TOPIC_AUTHORIZATION_FAILED
            | GROUP_AUTHORIZATION_FAILED
            | CLUSTER_AUTHORIZATION_FAILED
            | TRANSACTIONAL_ID_AUTHORIZATION_FAILED
            | DELEGATION_TOKEN_AUTHORIZATION_FAILED
    )
}

/// Reports one incident per cluster, client id and type of resource.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let denied = traffic.index.exchanges().filter(|exchange| {
        let mut codes = traffic.index.sent_errors(exchange).iter();
        codes.any(|&code| is_denial(code))
    });
    let apis: BTreeMap<_, _> =
        denied.map(|exchange| (api_name(&exchange), exchange.api_key())).collect();
    let mut by_client: BTreeMap<_, Vec<Streak<'_>>> = BTreeMap::new();
    // Denied Describe and List requests are normal: monitoring tools ask for more than their ACLs
    // allow, and work without the answer.
    for api in apis.into_values().filter(|&api| !is_read_only_admin(api)) {
        for streak in streaks(traffic, api, is_denial) {
            let code = streak.failures.last().map_or(NONE, |last| last.code);
            let cluster = streak.failures.first().and_then(|first| traffic.cluster_at(first.n));
            by_client.entry((clients([streak.client]), code, cluster)).or_default().push(streak);
        }
    }
    let incidents = by_client.into_iter().map(|((client, code, _), mut streaks)| {
        let is_brief = retain_worst(&mut streaks, |it| it.recovery.is_some() && !it.persists());
        report(traffic, client, code, &streaks).resolved_if(is_brief)
    });
    incidents.collect()
}

/// Whether an API is an administrative query, which Kafka names with `Describe` or `List`.
/// ListOffsets is excluded, because consumers need it.
pub(crate) fn is_read_only_admin(api: ApiKey) -> bool {
    let name = api.name().filter(|_| api != ApiKey::LIST_OFFSETS);
    name.is_some_and(|name| name.contains("Describe") || name.starts_with("List"))
}

fn report(traffic: &Traffic<'_>, client: Text, code: i16, streaks: &[Streak<'_>]) -> Incident {
    let mut incident = incident(traffic, IncidentKind::AuthFailures, client, streaks);
    let mut apis = BTreeSet::new();
    let mut names = BTreeSet::new();
    let mut decoded = BTreeSet::new();
    for streak in streaks {
        let Some(exchange) = streak.failures.last().and_then(|last| last.exchange(traffic)) else {
            continue;
        };
        apis.insert(api_name(&exchange));
        let is_target_topic = streak.target.topic.is_some();
        match (code, is_target_topic) {
            (TOPIC_AUTHORIZATION_FAILED, false) => {
                names.extend(traffic.index.used_topics(&exchange).map(str::to_owned));
            }
            (TOPIC_AUTHORIZATION_FAILED, true) => _ = names.insert(streak.name().to_owned()),
            // Each request is decoded once, since thousands of denied partitions can share it.
            _ if !decoded.insert(exchange.n) => {}
            _ => names.extend(traffic.request(&exchange).and_then(|request| {
                let id = request.text("TransactionalId");
                match id.filter(|_| code == TRANSACTIONAL_ID_AUTHORIZATION_FAILED) {
                    Some(id) => Some(id.to_owned()),
                    None => streak.owner_id.clone(),
                }
            })),
        }
    }
    names.remove("");
    let scope = &mut incident.scope;
    let (noun, affected) = match code {
        TOPIC_AUTHORIZATION_FAILED => ("topic", Some(&mut scope.topics)),
        GROUP_AUTHORIZATION_FAILED => ("group", Some(&mut scope.groups)),
        TRANSACTIONAL_ID_AUTHORIZATION_FAILED => {
            ("transactional id", Some(&mut scope.transactional_ids))
        }
        CLUSTER_AUTHORIZATION_FAILED => ("cluster", None),
        _ => ("delegation token", None),
    };
    let resource = match affected.filter(|_| !names.is_empty()) {
        Some(affected) => {
            *affected = names;
            named(noun, affected.iter().map(String::as_str))
        }
        None => format!("the {noun}").into(),
    };
    let n_failed = incident.evidence.len();
    incident.summary = format!(
        "was denied access to {resource} in {} ({}) with {}",
        counted(n_failed, "request"),
        list(apis),
        ErrorCode(code),
    );
    incident.advice = format!(
        "grant the client's principal an ACL for these operations on {resource} \
         (kafka-acls.sh --add), or check that it logs in as the intended user"
    );
    incident.figures =
        vec![(Figure::ErrorCode, code.into()), (Figure::FailedRequests, n_failed as i64)];
    incident.with_refused_field(traffic)
}
