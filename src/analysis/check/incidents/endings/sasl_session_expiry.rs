//! `sasl-session-expiry`: a client uses a connection after its SASL session has ended, so the broker
//! closes it (KIP-368).

use super::incident;
use crate::analysis::check::incidents::{
    figure::Figure,
    incident::{Incident, RecordHarm},
    kind::IncidentKind,
    traffic::Traffic,
};
use crate::analysis::history::endings::{Reason, TcpConnection};
use crate::protocol::event::{MILLISECOND, counted, duration};
use crate::protocol::schema::ApiKey;

/// Reports one incident for all clients, since the session lifetime is a setting of the listener.
pub(super) fn detect(traffic: &Traffic<'_>, connections: &[TcpConnection<'_>]) -> Option<Incident> {
    let connections: Vec<_> =
        connections.iter().filter(|connection| lifetime(connection).is_some()).collect();
    let lifetimes = connections.iter().filter_map(|connection| lifetime(connection));
    let (lifetime, is_declared) = lifetimes.min_by_key(|&(nanos, known)| (!known, nanos))?;
    let cause = if is_declared {
        format!("their SASL sessions expired after {}", duration(lifetime))
    } else {
        format!(
            "their SASL sessions seem to expire after about {}, although no response states a \
             lifetime",
            duration(lifetime)
        )
    };
    let has_unacknowledged =
        connections.iter().any(|connection| connection.last_unacknowledged().is_some());
    let (records, consequence) = if has_unacknowledged {
        (RecordHarm::Lost, ", and records sent with acks=0 were lost")
    } else {
        (RecordHarm::Intact, "")
    };
    let has_reauthenticated = connections.iter().any(|connection| {
        connection.exchanges().filter(|it| it.api_key() == ApiKey::SASL_HANDSHAKE).count() > 1
    });
    let was_queued = connections.iter().all(|connection| {
        matches!(connection.ending.reason, Some(Reason::SessionExpired { was_queued: true, .. }))
    });
    let (behaviour, remedy) = if was_queued {
        (
            "sent a request in time, but the broker was still busy with the one before",
            "find what delayed the broker's previous response",
        )
    } else if has_reauthenticated {
        (
            "authenticated again, but did not get a session that lasted",
            "log in with a fresh token or ticket before the old one expires",
        )
    } else {
        (
            "did not authenticate again",
            "use a client library that re-authenticates (KIP-368), or replace connections before \
             their session ends",
        )
    };
    let expiries = Incident {
        summary: format!(
            "brokers closed {} because {cause}; the client {behaviour}, so its next \
             request failed each time{consequence}",
            counted(connections.len(), "connection"),
        ),
        advice: format!(
            "{remedy}; sessions last for the listener's connections.max.reauth.ms, or until the \
             token expires"
        ),
        figures: vec![
            (Figure::Connections, connections.len() as i64),
            (Figure::SessionLifetimeMs, lifetime / MILLISECOND),
        ],
        records,
        ..incident(traffic, IncidentKind::SaslSessionExpiry, &connections, |connection| {
            (
                connection.failure(),
                "closed on the first request after the session expired".to_owned(),
            )
        })
    };
    Some(expiries.note_if(was_queued && !has_unacknowledged))
}

fn lifetime(connection: &TcpConnection<'_>) -> Option<(i64, bool)> {
    match connection.ending.reason? {
        Reason::SessionExpired { lifetime, is_declared, .. } => Some((lifetime, is_declared)),
        _ => None,
    }
}
