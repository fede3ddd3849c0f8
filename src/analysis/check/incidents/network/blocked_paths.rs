//! `network-stall` on a blocked path: a host cannot connect to a controller, or to a broker that serves
//! other hosts.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use super::connections::{cluster_of, outcome, path_name, scope_of};
use crate::analysis::check::incidents::{
    incident::Incident,
    kind::{Impact, IncidentKind},
    phrases::list,
    traffic::Traffic,
};
use crate::analysis::history::{brokers::BlockedPath, periods::Period};
use crate::protocol::event::{MILLISECOND, counted, duration};

/// Returns one incident for the brokers of a cluster that the same hosts cannot reach. Leaves out
/// the paths that `incidents` already explain.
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
        let mut hosts: Vec<_> = to_server.iter().map(|path| path.host).collect();
        hosts.dedup();
        let is_controller = to_server.iter().any(|path| path.is_to_controller());
        let attempt = to_server.iter().find_map(|path| path.attempts.first());
        let cluster = attempt.map(|attempt| cluster_of(traffic, attempt));
        by_hosts.entry((cluster, is_controller, hosts)).or_default().extend(to_server);
    }
    by_hosts.iter().filter_map(|((.., hosts), paths)| incident(traffic, hosts, paths)).collect()
}

fn incident(
    traffic: &Traffic<'_>,
    hosts: &[IpAddr],
    paths: &[&BlockedPath<'_>],
) -> Option<Incident> {
    let attempts: Vec<_> = paths.iter().flat_map(|path| &path.attempts).copied().collect();
    let stalled: Vec<_> = paths.iter().flat_map(|path| &path.stalled).copied().collect();
    let periods: Vec<_> = paths.iter().flat_map(|path| &path.periods).copied().collect();
    let whole = periods.iter().copied().reduce(Period::union)?;
    let lengths = || periods.iter().map(|period| period.length());
    let servers: BTreeSet<_> = paths.iter().map(|path| path.server).collect();
    let connections = [attempts.as_slice(), stalled.as_slice()].concat();
    let mut symptoms =
        vec![format!("{} {}", counted(attempts.len(), "connection attempt"), outcome(&attempts))];
    if !stalled.is_empty() {
        symptoms.push(format!("{} stalled", counted(stalled.len(), "connection")));
    }
    let mut advice =
        "look for a firewall rule, network policy or missing route on this path".to_owned();
    let (subject, target) = if paths.iter().any(|path| path.is_to_controller()) {
        advice.insert_str(0, "check that the controller was running, then ");
        let target = if servers.len() == 1 { "a controller" } else { "controllers" };
        (format!("path from {} to {}", list(hosts), list(&servers)), target.to_owned())
    } else {
        let target = if servers.len() == 1 { "a broker" } else { "brokers" };
        (
            path_name(traffic, hosts, &servers, whole.start),
            format!("{target} that kept serving other hosts"),
        )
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
        impact: Impact::Outage,
        periods,
        end: Some(whole.end),
        explained_connections: connections.iter().map(|connection| connection.n).collect(),
        ..Incident::new(IncidentKind::NetworkStall, subject, evidence.collect())
    })
}
