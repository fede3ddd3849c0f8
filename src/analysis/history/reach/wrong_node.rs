//! Finds the connections that a broker rejected because they were meant for another (KIP-1242).
//!
//! From version 5, ApiVersions names the cluster and node that the client expects. Any other broker
//! answers REBOOTSTRAP_REQUIRED, which is harmless if the client then finds the right one.

use std::collections::BTreeMap;

use super::{Clients, Miss, MissKind, Served};
use crate::analysis::history::{
    History, endings::TcpConnection, fields::fields, retries::Resolution, topology::Node,
};
use crate::protocol::schema::{ApiKey, Direction, error_codes::REBOOTSTRAP_REQUIRED};
use crate::source::session::Exchange;

pub(super) fn find<'a>(
    history: &History<'a>,
    served: &Served<'a>,
    clients: &Clients<'_, 'a>,
) -> Vec<Miss<'a>> {
    let (_, capture_end) = history.index.times().unwrap_or_default();
    let misses = clients.connections.values().filter_map(|connections| {
        let mut by_id = unresolved(history, connections);
        let first = *by_id.values().flatten().next()?;
        let cluster = clients.snapshots_of(&first).next()?.cluster();
        let host = connections.first()?.host();
        by_id.retain(|&id, rejected| {
            let since = rejected.first().map_or(capture_end, Exchange::time);
            let until = rejected.last().map_or(capture_end, Exchange::time);
            let is_reached = served.connections(Node { cluster, id }).iter().any(|other| {
                other.host() == host && other.tcp.start > until && other.exchange_numbers.len() > 1
            });
            !is_reached
                && capture_end.saturating_sub(since) >= Resolution::Unresolved.min_duration()
        });
        let brokers = by_id.keys().map(|&id| Node { cluster, id }).collect();
        let (listing, listeners) = clients.listing(&first, &brokers)?;
        let mut rejected: Vec<_> = by_id.into_values().flatten().collect();
        rejected.sort_by_key(Exchange::time);
        Some(Miss { listing, listeners, kind: MissKind::ReachedAnother { rejected } })
    });
    misses.collect()
}

/// Whether a broker rejected the identity that an ApiVersions request expects of it.
pub(super) fn is_rejected(history: &History<'_>, exchange: &Exchange) -> bool {
    exchange.api_key() == ApiKey::API_VERSIONS
        && history.index.sent_errors(exchange).contains(&REBOOTSTRAP_REQUIRED)
}

/// By expected node id, a client's rejected requests since it last reached that node or moved to
/// another cluster.
fn unresolved(
    history: &History<'_>,
    connections: &[&TcpConnection<'_>],
) -> BTreeMap<i64, Vec<Exchange>> {
    let mut by_id: BTreeMap<i64, Vec<Exchange>> = BTreeMap::new();
    let mut expected_cluster = String::new();
    let handshakes = connections.iter().flat_map(|connection| {
        connection.exchanges().take_while(|sent| sent.api_key() == ApiKey::API_VERSIONS)
    });
    for exchange in handshakes.skip_while(|exchange| !is_rejected(history, exchange)) {
        let Some(request) = fields(history.session, &exchange, Direction::Request) else {
            continue;
        };
        let Some((cluster, id)) = request.text("ClusterId").zip(request.int("NodeId")) else {
            continue;
        };
        if cluster != expected_cluster {
            cluster.clone_into(&mut expected_cluster);
            by_id.clear();
        }
        if is_rejected(history, &exchange) {
            by_id.entry(id).or_default().push(exchange);
        } else if exchange.is_accepted() {
            by_id.remove(&id);
        }
    }
    by_id
}
