//! Collects the episodes of single hosts that could not connect to a server. If the broker served
//! others or stayed in its cluster, that is no outage.

use std::{collections::BTreeMap, net::IpAddr};

use super::{
    Episode, FailureMode, Judge, is_broker,
    servers::{Servers, span},
};
use crate::analysis::history::{
    defaults::{BROKER_SESSION_TIMEOUT, RECONNECT_BACKOFF_MAX},
    endings::TcpConnection,
    periods::{Period, Periods},
};
use crate::source::session::{Close, Handshake, StallCause};

/// The runs of failed attempts during which the broker served other hosts.
pub(super) fn find<'c>(servers: &Servers<'_, 'c>, judge: &Judge<'_, '_>) -> Vec<Episode<'c>> {
    let mut paths = Vec::new();
    for (&address, server) in &servers.all {
        let connections = server.connections.iter().copied();
        if !connections.clone().any(|it| it.never_connected()) || !is_broker(connections.clone()) {
            continue;
        }
        let mut by_host: BTreeMap<IpAddr, Vec<_>> = BTreeMap::new();
        connections.for_each(|it| by_host.entry(it.host()).or_default().push(it));
        let served = server.of_other_hosts().filter(|it| it.last_heard().is_some());
        let uptime =
            Periods::from_iter(served.map(|it| {
                Period::new(it.tcp.start, it.tcp.close.map_or(i64::MAX, |(time, ..)| time))
            }));
        let service = server.service_to_others();
        for own in by_host.values() {
            // A connection without a handshake may be much older than its first captured packet.
            let mut dialled = own.clone();
            dialled.retain(|it| it.tcp.handshake != Handshake::NotCaptured);
            let runs = dialled.split(|connection| connection.is_established());
            let runs =
                runs.flat_map(|run| run.chunk_by(|a, b| is_same_failure(a, b, service, &uptime)));
            let episodes = runs.filter_map(|run| {
                let attempts =
                    Vec::from_iter(run.iter().copied().filter(|it| it.never_connected()));
                let start = span(attempts.iter().copied())?.start;
                let node = servers.identities.at(address, start);
                let episode = Episode { attempts, ..Episode::new(address, node, start) };
                let verdict = judge.verdict(&episode);
                (verdict.fault == FailureMode::PathOfSome).then_some(Episode { verdict, ..episode })
            });
            let mut episodes = Vec::from_iter(episodes);
            add_interrupted(&mut episodes, own);
            paths.append(&mut episodes);
        }
    }
    paths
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
        || [before, after].into_iter().all(|it| service.overlaps(it))
}

/// Adds the `connections` of a host that stalled or were reset to its `episodes`, which are in time order.
fn add_interrupted<'c>(episodes: &mut [Episode<'c>], connections: &[&'c TcpConnection<'c>]) {
    let periods = Vec::from_iter(episodes.iter().map(Episode::certain));
    for &connection in connections {
        let stall =
            connection.tcp.stalls.last().filter(|it| it.cause == StallCause::Retransmission);
        let stalled = stall.map(|stall| {
            let is_final = connection.last_heard() <= Some(stall.start);
            Period::new(stall.start, if is_final { i64::MAX } else { stall.end })
        });
        // A client backs off before it connects again.
        let reset = match connection.server_close() {
            Some((time, Close::Reset)) if connection.is_established() => {
                Some(Period::new(time, time + 2 * RECONNECT_BACKOFF_MAX))
            }
            _ => None,
        };
        let episode_idx = stalled.into_iter().chain(reset).find_map(|trouble| {
            let idx = periods.partition_point(|period| period.end < trouble.start);
            periods.get(idx)?.overlaps(trouble).then_some(idx)
        });
        if let Some(episode) = episode_idx.and_then(|idx| episodes.get_mut(idx)) {
            episode.interrupted.push(connection);
        }
    }
}

/// Splits an episode into one for each server and host. One firewall rule usually covers all
/// controllers, so the stalled connections of a controller's path are those to any of them.
pub(super) fn split<'c>(mut episode: Episode<'c>, servers: &Servers<'_, 'c>) -> Vec<Episode<'c>> {
    let period = episode.certain();
    let is_refused = episode.attempts.iter().all(|it| it.tcp.handshake == Handshake::Refused);
    if !is_refused && episode.is_of_controller() {
        let all = servers.all.values().flat_map(|server| &server.connections);
        episode.interrupted.extend(all.filter(|it| {
            it.is_to_controller && it.is_established() && was_retransmitting(it, period)
        }));
    }
    episode.attempts.sort_by_key(|it| (it.server(), it.host()));
    let paths = episode.attempts.chunk_by(|a, b| (a.server(), a.host()) == (b.server(), b.host()));
    let paths = paths.filter_map(|attempts| {
        let first = attempts.first()?;
        let own = episode.interrupted.iter().copied().filter(|it| it.host() == first.host());
        Some(Episode {
            attempts: attempts.to_vec(),
            interrupted: own.collect(),
            recovered: Some(period.end),
            verdict: episode.verdict,
            ..Episode::new(first.server(), episode.node, period.start)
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
