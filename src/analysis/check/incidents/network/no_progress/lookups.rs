//! Clients that keep looking up a topic or a coordinator, and never get beyond start-up requests. A
//! name that does not resolve leaves no other trace. An idle client or a health check looks the same,
//! so this is only a note.

use std::collections::{BTreeMap, BTreeSet};

use super::{MIN_DURATION, Progress, Stage};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::{Impact, IncidentKind},
        network::connections::{TcpConnection, canonical},
        phrases::list,
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::{Absence, periods::Period, reach::MissKind, topology::Node};
use crate::protocol::event::{MILLISECOND, SECOND, duration, times};
use crate::protocol::schema::{ApiKey, ApiProperty};
use crate::source::session::Exchange;

/// How many lookups show that a client is retrying. A healthy one makes up to three at its start.
const MIN_LOOKUPS: usize = 10;

/// The lower threshold for lookups that each have their own connection and name another address.
const MIN_BOOTSTRAPS: usize = 3;

/// The longest mean interval between retries: librdkafka's `reconnect.backoff.max.ms`.
const MAX_INTERVAL: i64 = 10 * SECOND;

pub(super) fn detect<'a>(traffic: &Traffic<'a>, progress: &Progress<'a>) -> Vec<Incident> {
    let client_of = |exchange: &Exchange| {
        let client = traffic.client(exchange);
        ClientKey { address: client.address.map(canonical), ..client }
    };
    let mut by_client: BTreeMap<_, Vec<Exchange>> = BTreeMap::new();
    for lookup in ApiKey::having(ApiProperty::Discovery).flat_map(|api| traffic.of_api(api)) {
        let client = client_of(&lookup);
        if progress.stage(client) == Stage::Starting && lookup.is_accepted() {
            by_client.entry(client).or_default().push(lookup);
        }
    }
    by_client.retain(|_, lookups| lookups.len() >= MIN_BOOTSTRAPS);
    let uncaptured = if by_client.is_empty() { BTreeSet::new() } else { uncaptured(traffic) };
    let incidents = by_client.into_iter().filter_map(|(client, mut lookups)| {
        // A list of all topics or brokers is a result in itself.
        lookups.retain(|lookup| {
            lookup.api_key() == ApiKey::FIND_COORDINATOR
                || traffic.request(lookup).is_some_and(|it| it.rows("Topics").next().is_some())
        });
        lookups.sort_by_key(Exchange::time);
        incident(traffic, client, &lookups, &uncaptured)
    });
    incidents.collect()
}

/// The addresses of the brokers at which clients may work unseen. If several hosts work at a captured
/// broker and nobody at these, the capture was taken on that broker.
fn uncaptured(traffic: &Traffic<'_>) -> BTreeSet<String> {
    let (history, served) = (&traffic.history, &traffic.history.reach().served);
    let work = traffic.of_api(ApiKey::PRODUCE).chain(traffic.of_api(ApiKey::FETCH));
    let mut hosts = work.map(|exchange| traffic.client(&exchange).address);
    let first = hosts.next();
    if !served.lacks_brokers() || hosts.all(|host| Some(host) == first) {
        return BTreeSet::new();
    }
    let nodes = history.topology.brokers.addresses.keys().copied();
    let unseen = BTreeSet::from_iter(nodes.filter(|&node| !served.has_clients(history, node)));
    let listeners = history.topology.snapshots.iter().flat_map(|it| it.listeners());
    listeners.filter(|it| unseen.contains(&it.node)).map(ToString::to_string).collect()
}

/// The addresses of the leaders or the coordinator that a lookup names.
fn destinations(traffic: &Traffic<'_>, lookup: &Exchange) -> Option<BTreeSet<String>> {
    if lookup.api_key() == ApiKey::FIND_COORDINATOR {
        let response = traffic.response(lookup)?;
        let row = response.rows("Coordinators").next().unwrap_or(&response);
        return Some([format!("{}:{}", row.text("Host")?, row.int("Port")?)].into());
    }
    let snapshot =
        traffic.history.topology.snapshots.iter().rfind(|it| it.exchange.n == lookup.n)?;
    let rows = snapshot.topics().iter().flat_map(|topic| &topic.partitions);
    let leaders = rows.map(|row| Node { cluster: snapshot.cluster(), id: row.leader });
    Some(leaders.filter_map(|leader| Some(snapshot.listener(leader)?.to_string())).collect())
}

fn incident(
    traffic: &Traffic<'_>,
    client: ClientKey<'_>,
    lookups: &[Exchange],
    uncaptured: &BTreeSet<String>,
) -> Option<Incident> {
    let last = lookups.last()?;
    let period = Period::new(lookups.first()?.time(), last.time());
    if !(MIN_DURATION..=MAX_INTERVAL * lookups.len() as i64).contains(&period.length()) {
        return None;
    }
    let addresses = lookups.iter().rev().find_map(|lookup| destinations(traffic, lookup))?;
    let connections: BTreeSet<_> = lookups.iter().map(|lookup| lookup.connection).collect();
    let is_sent_on = addresses.iter().any(|address| *address != last.server().to_string());
    let is_restarting = connections.len() >= MIN_BOOTSTRAPS && is_sent_on;
    let may_be_working = !addresses.is_disjoint(uncaptured) || lookups.len() < MIN_LOOKUPS;
    if addresses.is_empty() || may_be_working && !is_restarting {
        return None;
    }
    let scope = traffic.scope(lookups);
    let host = traffic.endings.connection(last.connection)?.host();
    // Failed attempts to reach the address are an incident of their own.
    let has_failed_there = |attempt: &&TcpConnection<'_>| {
        attempt.host() == host && addresses.contains(&attempt.server().to_string())
    };
    let is_known = traffic.history.reach().misses.iter().any(|miss| {
        matches!(&miss.kind, MissKind::Failed { attempts, .. } if attempts.iter().any(has_failed_there))
    });
    if is_known {
        return None;
    }
    let evidence = lookups.iter().map(|lookup| {
        let detail = "no request for work follows".to_owned();
        Evidence::field(lookup, FieldRef::response(&["Host"]), detail)
    });
    let wanted =
        if scope.topics.is_empty() { "its coordinator".to_owned() } else { list(&scope.topics) };
    Some(Incident {
        summary: format!(
            "looked up {wanted} {} in {} and was sent to {}, but neither produced, fetched nor \
             joined a group in the capture. An idle client or a health check looks the same",
            times(lookups.len()),
            duration(period.length()),
            list(&addresses),
        ),
        advice:
            "if it should have been working, read its log, and check that its host can resolve \
                 and reach that address"
                .to_owned(),
        targets: traffic.groups_in(lookups).into_iter().chain(addresses).collect(),
        scope,
        figures: vec![
            (Figure::Lookups, lookups.len() as i64),
            (Figure::DurationMs, period.length() / MILLISECOND),
        ],
        impact: Impact::Waste,
        absences: vec![Absence { period, client: Some(host), server: None }],
        ..Incident::new(IncidentKind::NoProgress, client.text(), evidence.collect())
    })
}
