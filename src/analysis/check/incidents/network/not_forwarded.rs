//! `not-forwarded` and `skipped-broker`: connections that kafscope's proxy recorded as failed.
//! Failures of TLS are reported as `tls` or `security-mismatch`. One connection is enough for a
//! finding, because the proxy knows the cause.

use std::collections::{BTreeMap, BTreeSet, HashSet};

use super::connections::{TcpConnection, scope_of};
use crate::analysis::check::{
    evidence::{Evidence, SegmentRef, Sign},
    incidents::{
        figure::Figure, incident::Incident, kind::IncidentKind, phrases::list, traffic::Traffic,
    },
};
use crate::analysis::history::{defaults::RETRY_BACKOFF, endings::Reason, periods::Period};
use crate::protocol::event::{MILLISECOND, counted, duration};
use crate::source::session::{FailureKind, ResetCause};

/// A client's wait for a failed connection is mentioned if it reaches `retry.backoff.ms`, the pause
/// that the client makes between attempts anyway.
const MIN_NOTICEABLE_WAIT: i64 = RETRY_BACKOFF;

type Failed<'l> = (&'l TcpConnection<'l>, &'l ResetCause);

/// Reports the proxy's failed connections that no incident in `others` explains.
pub(super) fn detect(traffic: &Traffic<'_>, others: &[Incident]) -> Vec<Incident> {
    let outages = others.iter().filter(|other| {
        matches!(other.kind, IncidentKind::AdvertisedListener | IncidentKind::BrokerUnavailable)
    });
    let explained: HashSet<u32> =
        outages.flat_map(|outage| &outage.explained_connections).copied().collect();
    let mut groups: BTreeMap<_, Vec<Failed<'_>>> = BTreeMap::new();
    for connection in &traffic.endings.connections {
        let Some(cause) = connection.tcp.reset_cause.as_deref() else {
            continue;
        };
        if !(connection.is_like_direct() && explained.contains(&connection.n)) {
            let kind = kind_of(connection, cause);
            let server = connection.info.server;
            let key = (kind, server, cause.failure.kind, &cause.broker);
            groups.entry(key).or_default().push((connection, cause));
        }
    }
    groups.into_iter().filter_map(|((kind, ..), failed)| incident(traffic, kind, &failed)).collect()
}

fn kind_of(connection: &TcpConnection<'_>, cause: &ResetCause) -> IncidentKind {
    match cause.failure.kind {
        _ if cause.is_skipped || connection.ending.reason == Some(Reason::Shutdown) => {
            IncidentKind::SkippedBroker
        }
        FailureKind::Tls => IncidentKind::Tls,
        FailureKind::BrokerUsesTls | FailureKind::ClientUsesTls => IncidentKind::SecurityMismatch,
        _ => IncidentKind::NotForwarded,
    }
}

fn incident(traffic: &Traffic<'_>, kind: IncidentKind, failed: &[Failed<'_>]) -> Option<Incident> {
    let &(first, cause) = failed.first()?;
    let server = first.info.server;
    let broker = match cause.broker.as_str() {
        "" => server.to_string(),
        named => named.to_owned(),
    };
    let wait = |cause: &ResetCause| cause.wait.as_nanos() as i64;
    let start = failed
        .iter()
        .map(|(connection, cause)| connection.tcp.end.saturating_sub(wait(cause)))
        .min()?;
    let end = failed.iter().map(|(connection, _)| connection.tcp.end).max()?;
    let longest_wait = failed.iter().map(|(_, cause)| wait(cause)).max()?;
    let causes: BTreeSet<_> = failed.iter().map(|(_, cause)| cause.failure.cause()).collect();
    let fixes: BTreeSet<_> = failed.iter().map(|(_, cause)| cause.failure.fix()).collect();

    let causes = list(causes);
    let elapsed = end.saturating_sub(start);
    let mut connections = format!("{} to {broker}", counted(failed.len(), "connection"));
    if failed.len() > 1 {
        connections += &format!(" in {}", duration(elapsed));
    }
    let mut summary = match cause.failure.kind {
        FailureKind::NeverConnected => format!("{causes} ({connections})"),
        _ if cause.is_skipped => {
            format!("the proxy used another bootstrap server for {connections}: {causes}")
        }
        _ if kind == IncidentKind::SkippedBroker => {
            format!("{connections} failed after its controlled shutdown: {causes}")
        }
        _ => format!("the proxy could not forward {connections}: {causes}"),
    };
    if longest_wait >= MIN_NOTICEABLE_WAIT {
        summary += &format!("; a client waited up to {}", duration(longest_wait));
    }

    let connections: Vec<_> = failed.iter().map(|&(connection, _)| connection).collect();
    let mut scope = scope_of(traffic, &connections);
    // A connection that carried nothing has no client id, but Metadata shows who was sent there.
    let sent_there = traffic
        .history
        .topology
        .snapshots
        .iter()
        .filter(|snapshot| snapshot.time <= end && !snapshot.listeners_at(server).is_empty());
    let sent_there = traffic.scope_without_topics(sent_there.map(|snapshot| &snapshot.exchange));
    scope.clients.extend(sent_there.clients);
    let evidence = failed.iter().map(|(connection, cause)| {
        let reset = SegmentRef::next(connection.n, Sign::Close, None, connection.tcp.end);
        Evidence::segment(reset, Some(connection.tcp.end), cause.failure.cause().to_owned())
    });
    Some(Incident {
        summary,
        advice: fixes.into_iter().collect::<Vec<_>>().join("; "),
        scope,
        figures: vec![
            (Figure::Connections, failed.len() as i64),
            (Figure::DurationMs, elapsed / MILLISECOND),
            (Figure::LongestWaitMs, longest_wait / MILLISECOND),
        ],
        periods: vec![Period::new(start, end)],
        explained_connections: connections.iter().map(|connection| connection.n).collect(),
        ..Incident::new(kind, format!("listener {server}"), evidence.collect())
    })
}
