//! Finds the hosts that could not connect to a broker while it served others or stayed in its
//! cluster. That is no outage.

use std::{collections::BTreeMap, net::IpAddr};

use super::{ByServer, Identities, controllers::is_broker_serving, is_broker, outages::Outage};
use crate::analysis::history::{
    defaults::{BROKER_SESSION_TIMEOUT, RECONNECT_BACKOFF_MAX},
    endings::TcpConnection,
    periods::{Period, Periods},
};
use crate::source::session::{Close, Endpoint, Handshake, StallCause};

/// The failures of one host to connect to a controller, or to a broker that served other hosts or
/// stayed in its cluster.
pub(crate) struct BlockedPath<'c> {
    pub(crate) host: IpAddr,
    pub(crate) server: Endpoint,
    pub(crate) attempts: Vec<&'c TcpConnection<'c>>,
    /// The host's other connections that were retransmitting meanwhile, or that a controller closed.
    pub(crate) stalled: Vec<&'c TcpConnection<'c>>,
    /// The host's other connections that were reset as the path was blocked.
    pub(crate) reset: Vec<&'c TcpConnection<'c>>,
    pub(crate) periods: Vec<Period>,
    /// Whether the server is a controller that stopped, and whose resignation could not have been read.
    pub(crate) may_be_planned: bool,
    /// Whether only Metadata shows that the broker was running, because it served no captured host.
    pub(crate) is_listed: bool,
}

pub(super) fn find<'c>(by_server: &ByServer<'c>) -> Vec<BlockedPath<'c>> {
    let mut paths = Vec::new();
    for (&server, connections) in by_server {
        if !connections.iter().any(|it| it.never_connected())
            || !is_broker(connections.iter().copied())
        {
            continue;
        }
        let mut by_host: BTreeMap<IpAddr, Vec<_>> = BTreeMap::new();
        for &connection in connections {
            by_host.entry(connection.host()).or_default().push(connection);
        }
        let (failing, others): (BTreeMap<_, _>, BTreeMap<_, _>) = by_host
            .into_iter()
            .partition(|(_, own)| own.iter().any(|connection| connection.never_connected()));
        let served = others.values().flatten().filter(|it| it.last_heard().is_some());
        let uptime =
            Periods::from_iter(served.map(|it| {
                Period::new(it.tcp.start, it.tcp.close.map_or(i64::MAX, |(time, ..)| time))
            }));
        let service: Periods = others.into_values().flatten().flat_map(service_times).collect();
        for (host, own) in failing {
            paths.extend(BlockedPath::of(host, server, &own, &service, &uptime));
        }
    }
    paths
}

/// The paths on which the attempts of `outage` failed. One firewall rule usually covers all controllers,
/// so the stalled connections of a controller's path are those to any of them.
pub(super) fn of_outage<'c>(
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

/// When a broker was serving a connection: at each response or, if responses are encrypted, for as
/// long as the connection ran without a stall.
pub(super) fn service_times(connection: &TcpConnection<'_>) -> Vec<Period> {
    if connection.exchange_numbers.is_empty() && connection.tcp.stalls.is_empty() {
        let lifetime = connection.last_heard().map(|end| Period::new(connection.tcp.start, end));
        return lifetime.into_iter().collect();
    }
    let responses = connection.exchanges().filter_map(|exchange| exchange.response);
    responses.map(|response| Period::at(response.time)).collect()
}

/// Whether the service between two failed attempts says anything about them. After a long pause, the
/// `later` one may have met another outage, unless others were served just before and after it,
/// or it was refused during the `uptime` that their open connections show.
fn is_same_failure(
    earlier: &TcpConnection<'_>,
    later: &TcpConnection<'_>,
    service: &Periods,
    uptime: &Periods,
) -> bool {
    let start = later.attempt_start();
    let before = Period::new(start - BROKER_SESSION_TIMEOUT, start);
    let after = Period::new(start + RECONNECT_BACKOFF_MAX, start + BROKER_SESSION_TIMEOUT);
    earlier.tcp.end >= before.start
        || later.tcp.handshake == Handshake::Refused && uptime.contains(after.start)
        || [before, after].into_iter().all(|it| service.within(it).next().is_some())
}

impl<'c> BlockedPath<'c> {
    pub(crate) fn is_to_controller(&self) -> bool {
        self.attempts.iter().any(|attempt| attempt.is_to_controller)
    }

    /// Compares the `connections` of a host with the times at which other hosts got `service`.
    fn of(
        host: IpAddr,
        server: Endpoint,
        connections: &[&'c TcpConnection<'c>],
        service: &Periods,
        uptime: &Periods,
    ) -> Option<BlockedPath<'c>> {
        let mut attempts = Vec::new();
        let mut periods = Vec::new();
        let runs = connections.split(|connection| connection.is_established());
        for run in runs.flat_map(|run| run.chunk_by(|a, b| is_same_failure(a, b, service, uptime)))
        {
            let failed = || run.iter().copied().filter(|connection| connection.never_connected());
            let spans =
                failed().map(|attempt| Period::new(attempt.attempt_start(), attempt.tcp.end));
            let Some(period) = spans.reduce(Period::union) else { continue };
            // A broker that stops closes its listening socket first, and responds a moment longer.
            let margin = RECONNECT_BACKOFF_MAX.max(period.length() / 4);
            if service.within(Period::new(period.start + margin, period.end)).next().is_some() {
                attempts.extend(failed());
                periods.push(period);
            }
        }
        let blocked = periods.iter().copied().reduce(Period::union)?;
        let is_reset = |connection: &&TcpConnection<'_>| {
            let Some((time, Close::Reset)) = connection.server_close() else { return false };
            // A client backs off before it connects again.
            let attempt = Period::new(time, time + 2 * RECONNECT_BACKOFF_MAX);
            connection.is_established() && periods.iter().any(|it| it.overlaps(attempt))
        };
        let reset = connections.iter().copied().filter(is_reset).collect();
        let mut stalled = Vec::new();
        for &connection in connections {
            if let Some(stall) = connection.tcp.stalls.last()
                && stall.cause == StallCause::Retransmission
                && stall.start <= blocked.end
                && (stall.end >= blocked.start || connection.last_heard() <= Some(stall.start))
            {
                stalled.push(connection);
                periods.push(Period::new(stall.start, stall.end));
            }
        }
        Some(BlockedPath {
            host,
            server,
            attempts,
            stalled,
            reset,
            periods,
            may_be_planned: false,
            is_listed: false,
        })
    }
}
