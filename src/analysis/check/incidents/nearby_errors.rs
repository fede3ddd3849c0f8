//! Finds the error responses that came shortly before a warning, and concern the same client at the
//! same host, the same topic or group, or the state of the same broker. They are reported as facts,
//! not as causes.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use foldhash::HashMap;

use super::{
    incident::{Circumstance, Incident, Scope},
    kind::{IncidentKind::*, Property},
};
use crate::analysis::history::{
    ErrorClass, History,
    defaults::REQUEST_TIMEOUT,
    offsets::ClientKey,
    periods::{Period, Periods},
};
use crate::protocol::event::{SECOND, duration};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{ApiKey, error_codes::*};
use crate::source::session::{Entity, Exchange, Index};

/// How long before a warning an error is shown. A client may wait `request.timeout.ms` before the
/// harm appears.
const MAX_LEAD: i64 = REQUEST_TIMEOUT;

/// How long after the start of a warning an error is shown. The parts of an application start
/// together, so a consumer may ask for a topic just before its creation is refused.
const MAX_LAG: i64 = 5 * SECOND;

/// The number of errors shown with one warning. All errors are also findings of their own.
const MAX_SHOWN: usize = 3;

/// Bounds the work for each warning: the kinds of error considered for one client, topic, group or
/// broker.
const MAX_KINDS: usize = 64;

/// What an error can have in common with a warning.
#[derive(Clone, PartialEq, Eq, Hash)]
enum SharedSubject {
    Client(String, Option<IpAddr>),
    Topic(String),
    Group(String),
    Broker(String),
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct ErrorKind {
    cluster: usize,
    api: ApiKey,
    code: ErrorCode,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct ErrorResponse {
    time: i64,
    n: u32,
    connection: u32,
}

/// The responses of each kind are in time order.
type ErrorsBySubject = HashMap<SharedSubject, BTreeMap<ErrorKind, Vec<ErrorResponse>>>;

/// When a warning began, what it concerns, and which errors it already accounts for.
pub(in crate::analysis::check) struct Warning {
    onset: i64,
    subjects: Vec<SharedSubject>,
    /// Empty if any cluster may be meant.
    clusters: BTreeSet<usize>,
    own_errors: BTreeSet<(ApiKey, ErrorCode)>,
    own_connections: BTreeSet<u32>,
}

/// The errors to show with each of `warnings`.
pub(in crate::analysis::check) fn nearby_errors(
    warnings: &[Warning],
    history: &History<'_>,
) -> Vec<Vec<Circumstance>> {
    if warnings.is_empty() {
        return Vec::new();
    }
    let errors = errors_by_subject(history, &warnings.iter().map(Warning::window).collect());
    let of_warning = |warning: &Warning| {
        warning
            .nearest(&errors)
            .into_iter()
            .filter_map(|(kind, response)| describe(history.index, kind, response, warning.onset))
            .collect()
    };
    warnings.iter().map(of_warning).collect()
}

impl Warning {
    /// A warning that is not an incident, and first occurred in this exchange.
    pub(in crate::analysis::check) fn of_exchange(
        first: &Exchange,
        history: &History<'_>,
    ) -> Warning {
        Warning {
            onset: first.time(),
            subjects: subjects(history, first),
            clusters: BTreeSet::from([history.topology.cluster_of(first)]),
            own_errors: BTreeSet::new(),
            own_connections: BTreeSet::new(),
        }
    }

    pub(in crate::analysis::check) fn of_incident(
        incident: &Incident,
        index: &Index,
    ) -> Option<Warning> {
        // The evidence of a jump in offsets starts with the last good state.
        let onset = if incident.kind.has(Property::Discontinuity) {
            incident.evidence.get(incident.primary_idx())?.time?
        } else {
            incident.periods().first()?.start
        };
        let Scope { clients, topics, groups, brokers, .. } = &incident.scope;
        // All clients share a few brokers, so a broker counts only if the warning is about it. Such a
        // warning has the clients and topics of many applications, whose own errors are unrelated.
        let is_about_broker =
            matches!(incident.kind, BrokerUnavailable | SlowBroker | SlowReplication | LongWait);
        let mut subjects = Vec::new();
        if is_about_broker || incident.kind == BrokenGuarantee {
            subjects.extend(brokers.iter().cloned().map(SharedSubject::Broker));
        }
        if !is_about_broker {
            subjects
                .extend(clients.iter().map(|(id, host)| SharedSubject::Client(id.clone(), *host)));
            subjects.extend(topics.iter().cloned().map(SharedSubject::Topic));
            subjects.extend(groups.iter().cloned().map(SharedSubject::Group));
        }
        let mut own_errors = BTreeSet::new();
        let mut own_connections = BTreeSet::new();
        for part in incident.with_symptoms() {
            for exchange in part.exchanges().filter_map(|n| index.exchange(n as usize)) {
                let codes = index.sent_errors(&exchange).iter();
                own_errors.extend(codes.map(|&code| (exchange.api_key(), ErrorCode(code))));
            }
            own_connections.extend(part.explained_connections.iter().copied());
        }
        let clusters = incident.clusters.clone();
        Some(Warning { onset, subjects, clusters, own_errors, own_connections })
    }

    fn window(&self) -> Period {
        Period::new(self.onset.saturating_sub(MAX_LEAD), self.onset.saturating_add(MAX_LAG))
    }

    /// One response for each kind of error: the last before the onset, or else the first after it.
    /// If there are too many, final errors are preferred to retriable ones.
    fn nearest(&self, errors: &ErrorsBySubject) -> Vec<(ErrorKind, ErrorResponse)> {
        let mut candidates = Vec::new();
        let related = self.subjects.iter().filter_map(|subject| errors.get(subject));
        for (&kind, responses) in related.flat_map(|kinds| kinds.iter().take(MAX_KINDS)) {
            let is_in_cluster = self.clusters.is_empty() || self.clusters.contains(&kind.cluster);
            if is_in_cluster && !self.own_errors.contains(&(kind.api, kind.code)) {
                let n_before = responses.partition_point(|response| response.time <= self.onset);
                let adjacent = responses.iter().skip(n_before.saturating_sub(1)).take(2);
                candidates.extend(adjacent.map(|&response| (kind, response)));
            }
        }
        candidates.retain(|(_, response)| {
            self.window().contains(response.time)
                && !self.own_connections.contains(&response.connection)
        });
        candidates.sort_by_key(|(kind, response)| {
            let is_later = response.time > self.onset;
            (kind.code.is_retriable(), is_later, response.time.abs_diff(self.onset))
        });
        let mut seen = BTreeSet::new();
        candidates.retain(|&(kind, _)| seen.insert(kind));
        candidates.truncate(MAX_SHOWN);
        candidates.sort_by_key(|&(_, response)| response);
        candidates
    }
}

fn errors_by_subject(history: &History<'_>, windows: &Periods) -> ErrorsBySubject {
    let mut errors = ErrorsBySubject::default();
    for exchange in history.index.exchanges().filter(|exchange| exchange.api.is_some()) {
        let api = exchange.api_key();
        let codes = history.index.sent_errors(&exchange);
        let failures =
            || codes.iter().copied().filter(|&code| !ErrorClass::of(api, code).is_protocol_step());
        let Some(time) = exchange.response.map(|response| response.time) else {
            continue;
        };
        if failures().next().is_none() || !windows.contains(time) {
            continue;
        }
        let cluster = history.topology.cluster_of(&exchange);
        let response = ErrorResponse { time, n: exchange.n, connection: exchange.connection };
        for subject in subjects(history, &exchange) {
            let is_broker = matches!(subject, SharedSubject::Broker(_));
            let shared = failures().filter(|&code| {
                !is_broker
                    || code == UNKNOWN_SERVER_ERROR
                    || ErrorClass::of(api, code).is_about_cluster()
            });
            let kinds = errors.entry(subject).or_default();
            for code in shared.map(ErrorCode).take(MAX_KINDS) {
                kinds.entry(ErrorKind { cluster, api, code }).or_default().push(response);
            }
        }
    }
    for responses in errors.values_mut().flat_map(BTreeMap::values_mut) {
        responses.sort_unstable();
    }
    errors
}

fn subjects(history: &History<'_>, exchange: &Exchange) -> Vec<SharedSubject> {
    let index = history.index;
    let ClientKey { id, address } = ClientKey::of(index, exchange);
    let mut subjects = vec![
        SharedSubject::Broker(exchange.server().to_string()),
        SharedSubject::Client(id.to_owned(), address),
    ];
    subjects.extend(sole_topic(index, exchange).map(|name| SharedSubject::Topic(name.to_owned())));
    subjects.extend(
        history.session.entity_ids(exchange, Entity::Group).into_iter().map(SharedSubject::Group),
    );
    subjects
}

/// The topic of an exchange that has no other, to which its error might belong.
fn sole_topic<'i>(index: &'i Index, exchange: &Exchange) -> Option<&'i str> {
    let mut topics = index.used_topics(exchange);
    topics.next().filter(|_| topics.next().is_none())
}

fn describe(
    index: &Index,
    kind: ErrorKind,
    response: ErrorResponse,
    onset: i64,
) -> Option<Circumstance> {
    let exchange = index.exchange(response.n as usize)?;
    let topic = sole_topic(index, &exchange).map_or_default(|name| format!(" for {name}"));
    let text = format!(
        "{} {} it began, {} got {} from {}{topic}",
        duration(onset.saturating_sub(response.time).saturating_abs()),
        if response.time <= onset { "before" } else { "after" },
        ClientKey::of(index, &exchange),
        kind.code,
        kind.api,
    );
    Some(Circumstance { text, n: Some(response.n) })
}
