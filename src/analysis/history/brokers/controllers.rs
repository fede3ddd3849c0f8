//! Tells a controller that cannot be reached from an outage of the broker in the same process.

use super::{ByServer, Identities, blocked_paths::service_times, outages::Outage};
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
    let omission = topology.brokers.first_omission(node, outage.start);
    !is_broker_serving(outage, by_server, identities)
        && (omission.is_some_and(|time| time <= outage.recovered.unwrap_or(i64::MAX))
            || outage.attempts.iter().any(|it| it.tcp.handshake == Handshake::Refused))
}

/// Whether the controller's broker, or an unidentified one on its host, served during `outage`.
pub(super) fn is_broker_serving(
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
