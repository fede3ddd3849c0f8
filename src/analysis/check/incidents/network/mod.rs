//! Detectors for brokers that clients cannot reach or that are slow, and for connections and TCP.

mod advertised_listener;
mod black_hole;
mod blocked_paths;
mod broker_unavailable;
pub(super) mod connection_churn;
mod connections;
mod delay_causes;
mod delays;
mod network_stall;
mod no_progress;
mod not_forwarded;
mod offline_partition;
mod other_hosts;
mod security_mismatch;
mod slow_brokers;
mod slow_transfer;

use super::{Detector, incident::Incident, traffic::Traffic};
use connections::Connections;

pub(super) const DETECTORS: &[Detector] = &[detect];

/// Runs the network detectors, which share one index of the connections by server.
fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let connections = Connections::of(traffic);
    // The longest step runs while other threads build the history that the rest waits for.
    let delays = delays::find(traffic, &connections);
    let blocked = &traffic.history.brokers().blocked_paths;
    let mut incidents = security_mismatch::detect(traffic, &connections);
    incidents.extend(advertised_listener::detect(traffic, blocked));
    incidents.extend(blocked_paths::detect(traffic, blocked, &incidents));
    incidents.extend(offline_partition::detect(traffic));
    incidents.extend(broker_unavailable::detect(traffic, &connections));
    slow_brokers::detect(traffic, &connections, delays, &mut incidents);
    network_stall::detect(traffic, &connections, &mut incidents);
    incidents.extend(connection_churn::detect(traffic, &connections));
    incidents.extend(no_progress::detect(traffic));
    incidents.extend(not_forwarded::detect(traffic, &incidents));
    incidents
}
