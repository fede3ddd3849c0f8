//! `network-stall` on a blocked path: a host cannot connect to a controller, or to a broker that serves
//! other hosts or stays in its cluster.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use super::connections::{TcpConnection, cluster_of, outcome, path_name, scope_of};
use crate::analysis::check::incidents::{
    figure::Figure,
    incident::Incident,
    kind::{Impact, IncidentKind},
    phrases::list,
    traffic::Traffic,
};
use crate::analysis::history::{
    brokers::{Episode, FailureMode, unanswered},
    periods::Period,
};
use crate::protocol::event::{MILLISECOND, counted, duration};
use crate::source::session::StallCause;

/// Returns one incident for the brokers of a cluster that the same hosts cannot reach, and one for its
/// controllers, which connect to each other. Leaves out the paths that `incidents` already explain.
pub(super) fn detect(
    traffic: &Traffic<'_>,
    paths: &[Episode<'_>],
    incidents: &[Incident],
) -> Vec<Incident> {
    let explained: BTreeSet<_> =
        incidents.iter().flat_map(|incident| &incident.explained_connections).collect();
    let route = |path: &Episode<'_>| path.attempts.first().map(|it| (it.server(), it.host()));
    let is_explained =
        |path: &Episode<'_>| path.attempts.iter().any(|it| explained.contains(&it.n));
    let by_route = paths.chunk_by(|a, b| route(a) == route(b));
    let unexplained = Vec::from_iter(by_route.filter(|it| !it.iter().any(is_explained)).flatten());
    let mut by_hosts: BTreeMap<_, Vec<&Episode<'_>>> = BTreeMap::new();
    for to_server in unexplained.chunk_by(|a, b| a.servers == b.servers) {
        let is_controller = to_server.iter().any(|path| is_to_controller(path));
        let hosts = (!is_controller).then(|| hosts_of(to_server));
        let attempt = to_server.iter().find_map(|path| path.attempts.first());
        let cluster = attempt.map(|attempt| cluster_of(traffic, attempt));
        for path in to_server {
            let key = (cluster, hosts.clone(), path.verdict.fault);
            by_hosts.entry(key).or_default().push(path);
        }
    }
    by_hosts.values().filter_map(|paths| incident(traffic, paths)).collect()
}

fn hosts_of(paths: &[&Episode<'_>]) -> Vec<IpAddr> {
    let attempts = paths.iter().filter_map(|path| path.attempts.first());
    Vec::from_iter(BTreeSet::from_iter(attempts.map(|attempt| attempt.host())))
}

pub(super) fn is_to_controller(path: &Episode<'_>) -> bool {
    path.attempts.iter().any(|attempt| attempt.is_to_controller)
}

/// `paths` are sorted by server, and have the same fault.
fn incident(traffic: &Traffic<'_>, paths: &[&Episode<'_>]) -> Option<Incident> {
    let (hosts, fault) = (&hosts_of(paths), paths.first()?.verdict.fault);
    let attempts: Vec<_> = paths.iter().flat_map(|path| &path.attempts).copied().collect();
    let mut stalled: Vec<_> = paths.iter().flat_map(|path| &path.interrupted).copied().collect();
    stalled.sort_by_key(|connection| connection.n);
    stalled.dedup_by_key(|connection| connection.n);
    let mut periods = Vec::from_iter(paths.iter().map(|path| Period::new(path.start, path.end())));
    if fault == FailureMode::PathOfSome {
        let stalls = stalled.iter().filter_map(|connection| connection.tcp.stalls.last());
        let losses = stalls.filter(|stall| stall.cause == StallCause::Retransmission);
        periods.extend(losses.map(|stall| Period::new(stall.start, stall.end)));
    }
    let whole = periods.iter().copied().reduce(Period::union)?;
    let lengths = || periods.iter().map(|period| period.length());
    let servers: BTreeSet<_> = paths.iter().filter_map(|path| path.server()).collect();
    let connections = [attempts.as_slice(), stalled.as_slice()].concat();
    let mut symptoms =
        vec![format!("{} {}", counted(attempts.len(), "connection attempt"), outcome(&attempts))];
    let is_controller = paths.iter().any(|path| is_to_controller(path));
    let may_be_planned = fault == FailureMode::ControllerExit;
    if !stalled.is_empty() {
        let is_closed = stalled.iter().any(|connection| connection.server_close().is_some());
        let how = if is_controller || is_closed { "interrupted" } else { "stalled" };
        symptoms.push(format!("{} {how}", counted(stalled.len(), "connection")));
    }
    let mut advice =
        "look for a firewall rule, network policy or missing route on this path".to_owned();
    let (subject, target) = if is_controller {
        let first_step = if may_be_planned {
            "unless the controller was stopped on purpose, read its log"
        } else {
            "check that the controller was running"
        };
        advice = format!("{first_step}, then {advice}");
        let routes = paths.chunk_by(|a, b| a.servers == b.servers).filter_map(|to_server| {
            Some(format!("from {} to {}", list(hosts_of(to_server)), to_server.first()?.server()?))
        });
        let noun = if servers.len() == 1 { "path" } else { "paths" };
        (format!("{noun} {}", list(routes)), "a controller".to_owned())
    } else {
        let target = if servers.len() == 1 { "a broker" } else { "brokers" };
        let proof = if fault == FailureMode::Path {
            advice = format!("it probably kept running, so {advice}");
            "the cluster still listed"
        } else {
            "kept serving other hosts"
        };
        (path_name(traffic, hosts, &servers, whole.start), format!("{target} that {proof}"))
    };
    // A connection between controllers has the errors of every election, of which most are unrelated.
    let (explained, explained_exchanges) = if is_controller {
        (&attempts, open_during(&stalled, &periods))
    } else {
        let closed = stalled.iter().filter(|connection| connection.server_close().is_some());
        (&connections, closed.flat_map(|it| unanswered(it)).map(|exchange| exchange.n).collect())
    };
    let evidence = attempts.iter().map(|attempt| attempt.failed_attempt());
    Some(Incident {
        summary: format!(
            "{} cannot reach {target}: {} in {}",
            list(hosts),
            list(symptoms),
            duration(whole.length()),
        ),
        advice,
        scope: scope_of(traffic, &connections),
        figures: vec![
            (Figure::Stalls, periods.len() as i64),
            (Figure::Connections, connections.len() as i64),
            (Figure::LostMs, lengths().fold(0, i64::saturating_add) / MILLISECOND),
            (Figure::LongestMs, lengths().max()? / MILLISECOND),
            (Figure::FailedAttempts, attempts.len() as i64),
            (Figure::DurationMs, whole.length() / MILLISECOND),
        ],
        impact: if may_be_planned { Impact::Waste } else { Impact::Outage },
        periods,
        end: Some(whole.end),
        explained_exchanges,
        explained_connections: explained.iter().map(|connection| connection.n).collect(),
        ..Incident::new(IncidentKind::NetworkStall, subject, evidence.collect())
    })
}

/// The exchanges of `connections` that awaited their response in any of `periods`.
fn open_during(connections: &[&TcpConnection<'_>], periods: &[Period]) -> Vec<u32> {
    let exchanges = connections.iter().flat_map(|connection| connection.exchanges());
    let open = exchanges.filter(|it| {
        let wait = Period::new(it.time(), it.response.map_or(i64::MAX, |it| it.last_time));
        periods.iter().any(|period| period.overlaps(wait))
    });
    open.map(|exchange| exchange.n).collect()
}
