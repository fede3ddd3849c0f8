//! Recognises a controlled shutdown: a broker sends its clients elsewhere, then closes every
//! connection.

use std::collections::BTreeSet;

use super::{
    Reason, TcpConnection,
    service::{SPREAD, Service},
};
use crate::analysis::history::{
    defaults::REQUEST_TIMEOUT,
    periods::{Period, Periods},
    topology::Topology,
};
use crate::protocol::event::SECOND;
use crate::source::session::{Endpoint, Session};

/// The longest time between a broker handing over its partitions and stopping. A client may take
/// `request.timeout.ms` to follow a leader.
pub(crate) const MAX_HANDOVER: i64 = REQUEST_TIMEOUT;

/// The longest time between an active controller's last redirect and an orderly stop.
const MAX_RESIGNATION: i64 = 5 * SECOND;

/// A time at which a server stopped serving all of its connections.
struct Stop {
    time: i64,
    /// When the server next served a new connection.
    back: Option<i64>,
}

/// A controlled shutdown, as the connections to one server show it.
pub(crate) struct Shutdown {
    pub(crate) server: Endpoint,
    /// When the server began to send its clients elsewhere.
    pub(crate) handed_over: i64,
    pub(crate) stopped: i64,
    pub(crate) back: Option<i64>,
}

/// Marks the connections that a broker's controlled shutdowns closed or refused, and returns
/// those shutdowns. `connections` are those to one server, in time order.
pub(super) fn explain<'t>(
    session: &Session,
    connections: &mut [TcpConnection<'_>],
    topology: impl Fn() -> &'t Topology,
) -> Vec<Shutdown> {
    let stops = stops(connections);
    let Some(&TcpConnection { is_to_controller, .. }) =
        connections.first().filter(|_| !stops.is_empty())
    else {
        return Vec::new();
    };
    let lead = if is_to_controller { MAX_RESIGNATION } else { MAX_HANDOVER };
    let before =
        Periods::from_iter(stops.iter().map(|it| Period::new(it.time - lead, it.time + SPREAD)));
    let service = Service::of(session, connections.iter(), |time| before.contains(time));
    // A stop is controlled if the broker sent a client elsewhere shortly before, and served no more.
    let is_controlled = |stop: &Stop| {
        let end = stop.time + SPREAD;
        service.redirects.range(stop.time - lead..=end).next().is_some() && !service.is_serving(end)
    };
    let shutdowns: Vec<_> = stops.into_iter().filter(is_controlled).collect();
    let last_failed = connections.iter().rfind(|connection| connection.never_connected());
    let moved = shutdowns
        .last()
        .filter(|stop| stop.back.is_none())
        .zip(last_failed)
        .and_then(|(stop, attempt)| relisted(topology(), attempt.server(), stop.time));
    for connection in &mut *connections {
        if connection.never_connected()
            && moved.is_some_and(|time| connection.tcp.end > time + SPREAD)
        {
            continue;
        }
        let failed = connection.never_connected().then_some(connection.tcp.start);
        // Only connections with a response date a stop, so an idle one may be closed just before it.
        let is_idle =
            connection.last_heard().is_none() && connection.last_unacknowledged().is_none();
        let margin = if is_idle { SPREAD } else { 0 };
        let time = connection.server_close().map(|(time, _)| time + margin).or(failed);
        let earlier = shutdowns.partition_point(|stop| Some(stop.time) <= time);
        // A connection that was opened before the broker returned ended because of the shutdown,
        // even if the capture shows only a later reset.
        if let Some(stop) = earlier.checked_sub(1).and_then(|stop_idx| shutdowns.get(stop_idx))
            && stop.back.is_none_or(|back| connection.tcp.start < back)
        {
            connection.ending.reason = Some(Reason::Shutdown);
        }
    }
    // A controller's redirects are about the quorum, and say nothing of a broker in the same process.
    if is_to_controller {
        return Vec::new();
    }
    let shutdowns = shutdowns.iter().filter_map(|stop| {
        // Earlier redirects, after which it still served, were those of an election.
        let last_served = service
            .work
            .range(..=stop.time + SPREAD)
            .next_back()
            .map_or(i64::MIN, |time| time - SPREAD);
        let handed_over = *service.redirects.range(last_served.max(stop.time - lead)..).next()?;
        Some(Shutdown {
            server: connections.first()?.server(),
            handed_over: handed_over.min(stop.time),
            stopped: stop.time,
            back: stop.back,
        })
    });
    shutdowns.collect()
}

/// When Metadata again lists the broker that stopped at `server`, which may have a new address. If
/// its node id is unknown, all brokers that were missing after the stop must be back.
fn relisted(topology: &Topology, server: Endpoint, stopped: i64) -> Option<i64> {
    let known = topology.broker_at(server, stopped);
    let cluster = topology.first_listing(server)?.cluster();
    let later = topology.snapshots_from(stopped - SPREAD).iter();
    let mut later = later.filter(|snapshot| snapshot.cluster() == cluster);
    let missing = later.find_map(|snapshot| {
        let nodes = topology.brokers.addresses.keys().copied();
        let candidates = nodes
            .filter(|&node| node.cluster == cluster && known.is_none_or(|known| known == node));
        let missing: Vec<_> = candidates.filter(|&node| snapshot.omits(node)).collect();
        (!missing.is_empty()).then_some(missing)
    })?;
    let complete =
        later.find(|snapshot| missing.iter().all(|&node| snapshot.listener(node).is_some()))?;
    Some(complete.time)
}

/// Finds each time that a server closed a connection and fell silent on all other connections.
fn stops(connections: &[TcpConnection<'_>]) -> Vec<Stop> {
    let mut stops = Vec::new();
    let mut closes = BTreeSet::<i64>::new();
    let mut last_heard = i64::MIN;
    let served = connections.iter().filter(|connection| connection.last_heard().is_some());
    for connection in served.map(Some).chain([None]) {
        let back = connection.map(|connection| connection.tcp.start);
        let is_past = |time: i64| back.is_none_or(|back| time <= back);
        let mut stop = None;
        while let Some(time) = closes.first().copied().filter(|&time| is_past(time)) {
            closes.pop_first();
            stop = stop.or((time + SPREAD >= last_heard && is_past(time + SPREAD)).then_some(time));
        }
        stops.extend(stop.map(|time| Stop { time, back }));
        closes.extend(connection.and_then(TcpConnection::server_close).map(|(time, _)| time));
        last_heard =
            last_heard.max(connection.and_then(TcpConnection::last_heard).unwrap_or(i64::MIN));
    }
    if !stops.is_empty() {
        retain_general(&mut stops, connections);
    }
    stops
}

/// Keeps the stops at which the server closed most of its open connections, or after which it refused
/// one. A running broker closes single connections too, such as that of a misdirected `acks=0` producer.
fn retain_general(stops: &mut Vec<Stop>, connections: &[TcpConnection<'_>]) {
    let sorted = |time: &dyn Fn(&TcpConnection<'_>) -> Option<i64>| {
        let mut times = Vec::from_iter(connections.iter().filter_map(time));
        times.sort_unstable();
        times
    };
    let opened = sorted(&|it| it.last_heard().map(|_| it.tcp.start));
    let ended = sorted(&|it| it.last_heard().and(it.tcp.close).map(|(time, ..)| time));
    let closed = sorted(&|it| it.last_heard().and(it.server_close()).map(|(time, _)| time));
    let refused = sorted(&|it| it.never_connected().then_some(it.tcp.start));
    let n_until = |times: &[i64], limit: i64| times.partition_point(|&time| time <= limit);
    stops.retain(|stop| {
        let (start, end) = (stop.time - SPREAD, stop.time + SPREAD);
        let n_open = n_until(&opened, stop.time).saturating_sub(n_until(&ended, end));
        n_until(&closed, end) - n_until(&closed, start) > n_open
            || n_until(&refused, stop.back.unwrap_or(i64::MAX)) > n_until(&refused, start)
    });
}
