//! Tells a controller that cannot be reached from an outage of the broker in the same process.

use super::{
    Episode, FailureMode,
    servers::{Servers, service_times},
};
use crate::analysis::history::{
    defaults::RECONNECT_BACKOFF_MAX, periods::Period, topology::Topology,
};
use crate::source::session::Handshake;

/// The fault in an episode of a controller. It is `None` if a broker failed with the controller: that
/// served nobody meanwhile, and Metadata omitted it or its process had ended.
pub(super) fn fault(
    episode: &Episode<'_>,
    servers: &Servers<'_, '_>,
    topology: &Topology,
) -> Option<FailureMode> {
    if is_broker_serving(episode, servers) {
        return Some(FailureMode::Controller);
    }
    let mut refusals = episode.attempts.iter().map(|it| it.tcp.handshake == Handshake::Refused);
    if let Some(node) = episode.node {
        let omission = topology.brokers.first_omission(node, episode.start);
        if omission.is_some_and(|time| episode.period().contains(time))
            || refusals.clone().any(|is_refused| is_refused)
        {
            return None;
        }
    }
    let may_be_planned = refusals.all(|is_refused| is_refused)
        && episode.interrupted.iter().all(|it| it.info.n_exchanges == 0);
    Some(if may_be_planned { FailureMode::ControllerExit } else { FailureMode::Controller })
}

/// Whether the controller's broker, or an unidentified one on its host, served during `episode`.
fn is_broker_serving(episode: &Episode<'_>, servers: &Servers<'_, '_>) -> bool {
    let period = Period::new(
        episode.start + RECONNECT_BACKOFF_MAX,
        episode.attempts.last().map_or(i64::MAX, |it| it.tcp.start),
    );
    let listeners = servers.all.iter().filter(|&(&server, _)| match episode.node {
        Some(node) => servers.identities.at(server, episode.start) == Some(node),
        None => episode.servers.iter().any(|it| it.addr == server.addr),
    });
    let connections = listeners.flat_map(|(_, it)| &it.connections);
    let of_broker = connections.filter(|it| !it.is_to_controller);
    of_broker.flat_map(|it| service_times(it)).any(|it| it.overlaps(period))
}
