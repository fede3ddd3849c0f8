//! Tells a controller that cannot be reached from an outage of the broker in the same process.

use super::{
    ByServer, Identities,
    blocked_paths::{BlockedPath, service_times},
    outages::Outage,
};
use crate::analysis::history::{
    defaults::RECONNECT_BACKOFF_MAX, periods::Period, topology::Topology,
};
use crate::source::session::Handshake;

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
    let period = Period::new(
        outage.start + RECONNECT_BACKOFF_MAX,
        outage.attempts.last().map_or(i64::MAX, |it| it.tcp.start),
    );
    let listeners =
        by_server.iter().filter(|&(&server, _)| identities.at(server, outage.start) == Some(node));
    let connections = listeners.flat_map(|(_, all)| all).filter(|it| !it.is_to_controller);
    let is_serving = connections.flat_map(|it| service_times(it)).any(|it| it.overlaps(period));
    let omission = topology.brokers.first_omission(node, outage.start);
    !is_serving
        && (omission.is_some_and(|time| time <= outage.recovered.unwrap_or(i64::MAX))
            || outage.attempts.iter().any(|it| it.tcp.handshake == Handshake::Refused))
}

/// The paths on which the attempts of `outage` failed.
pub(super) fn paths<'c>(outage: &Outage<'c>) -> Vec<BlockedPath<'c>> {
    let mut attempts = outage.attempts.clone();
    attempts.sort_by_key(|it| (it.server(), it.host()));
    let by_path = attempts.chunk_by(|a, b| (a.server(), a.host()) == (b.server(), b.host()));
    let paths = by_path.filter_map(|attempts| {
        let first = attempts.first()?;
        Some(BlockedPath {
            host: first.host(),
            server: first.server(),
            attempts: attempts.to_vec(),
            stalled: outage
                .interrupted
                .iter()
                .copied()
                .filter(|it| it.host() == first.host())
                .collect(),
            periods: vec![Period::new(outage.start, outage.last_failure())],
        })
    });
    paths.collect()
}
