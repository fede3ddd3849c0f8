//! `connection-churn`: a client keeps opening connections and closing them after little use.

use std::collections::BTreeMap;

use super::connections::{Connections, Link, scope_of};
use crate::analysis::check::{
    evidence::{Evidence, SegmentRef},
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        phrases::duration,
        settings::Setting,
        traffic::{ClientKey, Traffic},
    },
};
use crate::protocol::event::{MILLISECOND, SECOND, counted};

/// Clients keep even an unused connection for 9 minutes (`connections.max.idle.ms`), and give up on
/// a request only after 30 s (`request.timeout.ms`).
const MAX_LIFETIME: i64 = 10 * SECOND;

/// A client needs at most three connections to a broker (bootstrap, data and coordinator), so this
/// many in succession are more than a few runs of a tool.
const MIN_RECONNECTS: usize = 15;

/// The period within which they must be opened.
const WINDOW: i64 = 60 * SECOND;

pub(super) fn detect(traffic: &Traffic<'_>, connections: &Connections<'_>) -> Vec<Incident> {
    // Each client's short-lived connections, and the number of its exchanges on any connection.
    let mut by_client: BTreeMap<ClientKey<'_>, (Vec<&Link<'_>>, usize)> = BTreeMap::new();
    for link in connections.all() {
        let mut client = link.client(traffic);
        client.id = without_instance_number(client.id);
        let (short_lived, n_exchanges) = by_client.entry(client).or_default();
        short_lived.extend(is_short_lived(link).then_some(link));
        *n_exchanges += link.exchange_numbers.len();
    }
    let churning = by_client.iter().filter(|(_, (links, _))| {
        let mut by_server = links.chunk_by(|a, b| a.connection.server == b.connection.server);
        by_server.any(reconnects_often)
    });
    churning
        .map(|(client, (links, n_exchanges))| incident(traffic, *client, links, *n_exchanges))
        .collect()
}

fn lifetime(link: &Link<'_>) -> Option<i64> {
    Some(link.client_close()? - link.tcp.start)
}

/// Whether the client closed a working connection soon after opening it.
fn is_short_lived(link: &Link<'_>) -> bool {
    link.connection.from_start
        && lifetime(link).is_some_and(|lifetime| lifetime <= MAX_LIFETIME)
        && link
            .exchanges()
            .any(|exchange| exchange.request.is_some() && exchange.response.is_some())
}

/// Strips the counter that clients append to a default id, as in `producer-17`.
fn without_instance_number(id: &str) -> &str {
    match id.rsplit_once('-') {
        Some((name, number)) if !name.is_empty() && number.parse::<u64>().is_ok() => name,
        _ => id,
    }
}

/// Whether enough connections to one broker follow each other; concurrent ones are separate clients.
fn reconnects_often(links: &[&Link<'_>]) -> bool {
    let mut starts = Vec::new();
    let mut closed = None;
    for link in links {
        if Some(link.tcp.start) >= closed {
            starts.push(link.tcp.start);
            closed = link.client_close();
        }
    }
    let mut windows = starts.iter().zip(starts.iter().skip(MIN_RECONNECTS - 1));
    windows.any(|(first, last)| last - first <= WINDOW)
}

fn incident(
    traffic: &Traffic<'_>,
    client: ClientKey<'_>,
    links: &[&Link<'_>],
    n_exchanges: usize,
) -> Incident {
    let mut lifetimes: Vec<i64> = links.iter().filter_map(|link| lifetime(link)).collect();
    lifetimes.sort_unstable();
    let median = lifetimes.get(lifetimes.len() / 2).copied().unwrap_or_default();
    let start = links.iter().map(|link| link.tcp.start).min();
    let end = links.iter().filter_map(|link| link.client_close()).max();
    let elapsed = end.zip(start).map_or(0, |(end, start)| end - start);
    let n_requests: usize = links.iter().map(|link| link.exchange_numbers.len()).sum();
    let evidence = links.iter().map(|link| {
        let requests = counted(link.exchange_numbers.len(), "request");
        let detail =
            format!("closed after {requests} in {}", duration(lifetime(link).unwrap_or_default()));
        Evidence {
            n: link.exchanges().find_map(|seen| link.number_if_successful(&seen)),
            ..Evidence::segment(SegmentRef::close(link.n), Some(link.tcp.start), detail)
        }
    });
    Incident {
        summary: format!(
            "opened and closed {} in {} for {}; the median connection lasted {}",
            counted(links.len(), "connection"),
            duration(elapsed),
            counted(n_requests, "request"),
            duration(median),
        ),
        advice: format!(
            "create one producer, consumer or admin client and reuse it{}",
            (traffic.library(links.iter().map(|link| link.n)))
                .mention("; if it is already reused, raise ", Setting::IdleTimeout),
        ),
        scope: scope_of(traffic, links),
        figures: vec![
            ("connections", links.len() as i64),
            ("requests", n_requests as i64),
            ("duration_ms", elapsed / MILLISECOND),
            ("median_lifetime_ms", median / MILLISECOND),
        ],
        share: n_requests as f64 / n_exchanges.max(1) as f64,
        ..Incident::new(IncidentKind::ConnectionChurn, client.to_string(), evidence.collect())
    }
}
