//! `network-stall` on a blocked path: a host cannot connect to a controller, or to a broker that serves
//! other hosts or stays in its cluster.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use super::connections::{TcpConnection, cluster_of, outcome, path_name, scope_of};
use crate::analysis::check::incidents::{
    incident::Incident,
    kind::{Impact, IncidentKind},
    phrases::list,
    traffic::Traffic,
};
use crate::analysis::history::{
    brokers::{BlockedPath, unanswered},
    periods::Period,
};
use crate::protocol::event::{MILLISECOND, counted, duration};

/// Returns one incident for the brokers of a cluster that the same hosts cannot reach, and one for its
/// controllers, which connect to each other. Leaves out the paths that `incidents` already explain.
pub(super) fn detect(
    traffic: &Traffic<'_>,
    paths: &[BlockedPath<'_>],
    incidents: &[Incident],
) -> Vec<Incident> {
    let explained: BTreeSet<_> =
        incidents.iter().flat_map(|incident| &incident.explained_connections).collect();
    let unexplained: Vec<_> = paths
        .iter()
        .filter(|path| !path.attempts.iter().any(|attempt| explained.contains(&attempt.n)))
        .collect();
    let mut by_hosts: BTreeMap<_, Vec<&BlockedPath<'_>>> = BTreeMap::new();
    for to_server in unexplained.chunk_by(|a, b| a.server == b.server) {
        let is_controller = to_server.iter().any(|path| path.is_to_controller());
        let hosts = (!is_controller).then(|| hosts_of(to_server));
        let attempt = to_server.iter().find_map(|path| path.attempts.first());
        let cluster = attempt.map(|attempt| cluster_of(traffic, attempt));
        for path in to_server {
            let key = (cluster, hosts.clone(), path.may_be_planned, path.is_listed);
            by_hosts.entry(key).or_default().push(path);
        }
    }
    by_hosts.values().filter_map(|paths| incident(traffic, paths)).collect()
}

fn hosts_of(paths: &[&BlockedPath<'_>]) -> Vec<IpAddr> {
    Vec::from_iter(BTreeSet::from_iter(paths.iter().map(|path| path.host)))
}

/// `paths` are sorted by server.
fn incident(traffic: &Traffic<'_>, paths: &[&BlockedPath<'_>]) -> Option<Incident> {
    let hosts = &hosts_of(paths);
    let attempts: Vec<_> = paths.iter().flat_map(|path| &path.attempts).copied().collect();
    let mut stalled: Vec<_> = paths.iter().flat_map(|path| &path.stalled).copied().collect();
    stalled.sort_by_key(|connection| connection.n);
    stalled.dedup_by_key(|connection| connection.n);
    let periods: Vec<_> = paths.iter().flat_map(|path| &path.periods).copied().collect();
    let whole = periods.iter().copied().reduce(Period::union)?;
    let lengths = || periods.iter().map(|period| period.length());
    let servers: BTreeSet<_> = paths.iter().map(|path| path.server).collect();
    let connections = [attempts.as_slice(), stalled.as_slice()].concat();
    let mut symptoms =
        vec![format!("{} {}", counted(attempts.len(), "connection attempt"), outcome(&attempts))];
    let is_controller = paths.iter().any(|path| path.is_to_controller());
    let may_be_planned = paths.iter().all(|path| path.may_be_planned);
    if !stalled.is_empty() {
        let how = if is_controller { "interrupted" } else { "stalled" };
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
        let routes = paths.chunk_by(|a, b| a.server == b.server).filter_map(|to_server| {
            Some(format!("from {} to {}", list(hosts_of(to_server)), to_server.first()?.server))
        });
        let noun = if servers.len() == 1 { "path" } else { "paths" };
        (format!("{noun} {}", list(routes)), "a controller".to_owned())
    } else {
        let target = if servers.len() == 1 { "a broker" } else { "brokers" };
        let proof = if paths.iter().all(|path| path.is_listed) {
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
        let reset = paths.iter().flat_map(|path| &path.reset).flat_map(|it| unanswered(it));
        (&connections, reset.map(|exchange| exchange.n).collect())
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
            ("stalls", periods.len() as i64),
            ("connections", connections.len() as i64),
            ("lost_ms", lengths().fold(0, i64::saturating_add) / MILLISECOND),
            ("longest_ms", lengths().max()? / MILLISECOND),
            ("failed_attempts", attempts.len() as i64),
            ("duration_ms", whole.length() / MILLISECOND),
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
