//! `idle-timeout`: a firewall, NAT or load balancer forgets idle connections without closing them.
//!
//! The first request after a long silence is reset or never acknowledged, while the broker serves
//! other connections. If a client survived 40 s of silence and failed after 70 s, the limit lies
//! between the two.

use foldhash::HashSet;

use super::{group, incident};
use crate::analysis::check::{
    evidence::{SegmentRef, Sign},
    incidents::{
        figure::Figure, incident::Incident, kind::IncidentKind, settings::Setting, traffic::Traffic,
    },
};
use crate::analysis::history::{
    Absence,
    endings::{Outcome, Reason, TcpConnection},
    periods::Period,
};
use crate::protocol::event::{MILLISECOND, SECOND, counted, duration};
use crate::protocol::schema::Direction;
use crate::source::session::Close;

pub(super) fn detect(traffic: &Traffic<'_>, connections: &[TcpConnection<'_>]) -> Vec<Incident> {
    let blocked = traffic.history.brokers().blocked_paths.iter();
    let cut: HashSet<u32> = blocked.flat_map(|it| &it.interrupted).map(|it| it.n).collect();
    let by_host = group(connections, |connection| {
        if cut.contains(&connection.n) {
            return None;
        }
        let is_suspect = connection.ending.reason == Some(Reason::Stale)
            || connection.ending.reason.is_none()
                && connection.ending.outcome == Outcome::Abandoned;
        (is_suspect || survived(connection).is_some()).then(|| connection.client(traffic).address)
    });
    by_host.values().filter_map(|connections| of_host(traffic, connections)).collect()
}

fn survived(connection: &TcpConnection<'_>) -> Option<i64> {
    match connection.ending.reason? {
        Reason::IdleTimeout(survived) => Some(survived),
        _ => None,
    }
}

/// The silence that preceded the lost request.
fn idleness(connection: &TcpConnection<'_>) -> Option<Absence> {
    let (sent, idle) = connection.ending.sent.zip(connection.ending.idle)?;
    Some(Absence {
        period: Period::new(sent.saturating_sub(idle), sent),
        // A host that was idle since the capture began has no earlier packets, so only the server's
        // coverage can be checked.
        client: (!connection.ending.is_idle_partial).then_some(connection.info.client.addr),
        server: Some(connection.info.server),
    })
}

/// The idle timeouts of one client host. `suspects` also has connections that failed in the same
/// way without proving a timeout; the incident explains those but does not cite them.
fn of_host(traffic: &Traffic<'_>, suspects: &[&TcpConnection<'_>]) -> Option<Incident> {
    let connections: Vec<_> =
        suspects.iter().copied().filter(|connection| survived(connection).is_some()).collect();
    // A FIN, or a loss of encrypted data, must occur twice: the broker's own idle close can cross a
    // request, and encrypted data may not be a request at all.
    let is_proof = |connection: &&TcpConnection<'_>| {
        connection.ending.pending.is_some()
            && connection.ending.outcome != Outcome::Server(Close::Fin)
    };
    if connections.len() <= 1 && !connections.iter().any(is_proof) {
        return None;
    }
    let exact = connections.iter().filter(|connection| !connection.ending.is_idle_partial);
    let upper = exact.filter_map(|connection| connection.ending.idle).min();
    let lower = connections
        .iter()
        .filter_map(|connection| survived(connection))
        .filter(|&lower| upper.is_none_or(|upper| lower < upper))
        .max()
        .unwrap_or(0);
    let bounds = match upper.map(duration) {
        Some(upper) if lower >= SECOND => {
            format!("; the idle limit is between {} and {upper}", duration(lower))
        }
        Some(upper) => format!("; the idle limit is below {upper}"),
        None => "; they were idle when the capture began, so the limit is unknown".to_owned(),
    };
    let effect = |connection: &TcpConnection<'_>| match connection.ending.outcome {
        Outcome::Abandoned => "was retransmitted and never acknowledged",
        Outcome::Server(Close::Reset) => "got a reset",
        _ => "got a FIN",
    };
    let mut figures = vec![
        (Figure::Connections, connections.len() as i64),
        (Figure::SurvivedIdleMs, lower / MILLISECOND),
    ];
    figures.extend(upper.map(|upper| (Figure::FailedIdleMs, upper / MILLISECOND)));
    let library = traffic.library(connections.iter().map(|connection| connection.n));
    Some(Incident {
        summary: format!(
            "lost {} that had been idle: the next request {}, while the broker served other \
             connections{bounds}",
            counted(connections.len(), "connection"),
            effect(connections.first()?),
        ),
        advice: format!(
            "raise the idle timeout of the load balancer, firewall or NAT on the path, or send TCP \
             keep-alives more often than that{}",
            library.mention(", or close idle connections sooner with ", Setting::IdleTimeout),
        ),
        figures,
        absences: connections.iter().filter_map(|connection| idleness(connection)).collect(),
        explained_connections: suspects.iter().map(|connection| connection.n).collect(),
        ..incident(traffic, IncidentKind::IdleTimeout, &connections, |connection| {
            let segment = match (connection.ending.outcome, connection.ending.sent) {
                (Outcome::Abandoned, Some(sent)) => {
                    SegmentRef::next(connection.n, Sign::Retransmission, Direction::Request, sent)
                }
                _ => connection.failure(),
            };
            let idle =
                connection.ending.idle.map(|idle| format!("after {} idle, ", duration(idle)));
            (segment, format!("{}the request {}", idle.unwrap_or_default(), effect(connection)))
        })
    })
}
