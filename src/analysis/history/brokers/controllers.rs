//! Tells a controller that cannot be reached from an outage of the broker in the same process.

use super::{
    ByServer, Identities,
    blocked_paths::{BlockedPath, service_times},
    outages::Outage,
};
use crate::analysis::history::{
    defaults::RECONNECT_BACKOFF_MAX, endings::TcpConnection, periods::Period, topology::Topology,
};
use crate::source::session::{Handshake, StallCause};

/// Whether a broker failed with the controller: it served nobody meanwhile, and Metadata omitted it or
/// its process had ended.
pub(super) fn has_broker_failed(
    outage: &Outage<'_>,
    by_server: &ByServer<'_>,
    identities: &Identities<'_, '_>,
    topology: &Topology,
) -> bool {
    let Some(node) = outage.node else {
        return false;
    };
    let omission = topology.brokers.first_omission(node, outage.start);
    !is_broker_serving(outage, by_server, identities)
        && (omission.is_some_and(|time| time <= outage.recovered.unwrap_or(i64::MAX))
            || outage.attempts.iter().any(|it| it.tcp.handshake == Handshake::Refused))
}

/// Whether the controller's broker, or an unidentified one on its host, served during `outage`.
fn is_broker_serving(
    outage: &Outage<'_>,
    by_server: &ByServer<'_>,
    identities: &Identities<'_, '_>,
) -> bool {
    let period = Period::new(
        outage.start + RECONNECT_BACKOFF_MAX,
        outage.attempts.last().map_or(i64::MAX, |it| it.tcp.start),
    );
    let listeners = by_server.iter().filter(|&(&server, _)| match outage.node {
        Some(node) => identities.at(server, outage.start) == Some(node),
        None => outage.servers.iter().any(|it| it.addr == server.addr),
    });
    let connections = listeners.flat_map(|(_, all)| all).filter(|it| !it.is_to_controller);
    connections.flat_map(|it| service_times(it)).any(|it| it.overlaps(period))
}

/// The paths on which the attempts of `outage` failed. One firewall rule usually covers all controllers,
/// so the stalled connections of a controller's path are those to any of them.
pub(super) fn paths<'c>(
    outage: &Outage<'c>,
    by_server: &ByServer<'c>,
    identities: &Identities<'_, '_>,
) -> Vec<BlockedPath<'c>> {
    let period = Period::new(outage.start, outage.last_failure());
    let is_refused = outage.attempts.iter().all(|it| it.tcp.handshake == Handshake::Refused);
    let may_be_planned = is_refused
        && outage.interrupted.iter().all(|it| it.info.n_exchanges == 0)
        && !is_broker_serving(outage, by_server, identities);
    let mut affected = outage.interrupted.clone();
    if !is_refused && outage.is_of_controller() {
        let to_controllers = by_server.values().flatten().filter(|it| it.is_to_controller);
        affected.extend(
            to_controllers.filter(|it| it.is_established() && was_retransmitting(it, period)),
        );
    }
    let mut attempts = outage.attempts.clone();
    attempts.sort_by_key(|it| (it.server(), it.host()));
    let by_path = attempts.chunk_by(|a, b| (a.server(), a.host()) == (b.server(), b.host()));
    let paths = by_path.filter_map(|attempts| {
        let first = attempts.first()?;
        Some(BlockedPath {
            host: first.host(),
            server: first.server(),
            attempts: attempts.to_vec(),
            stalled: affected.iter().copied().filter(|it| it.host() == first.host()).collect(),
            periods: vec![period],
            may_be_planned,
            is_listed: !outage.is_of_controller(),
            reset: Vec::new(),
        })
    });
    paths.collect()
}

fn was_retransmitting(connection: &TcpConnection<'_>, period: Period) -> bool {
    let mut stalls = connection.tcp.stalls.iter();
    stalls.any(|it| {
        it.cause == StallCause::Retransmission && Period::new(it.start, it.end).overlaps(period)
    })
}
