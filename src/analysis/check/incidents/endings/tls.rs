//! `tls`: handshakes fail, with the alert, its likely cause and the fix.

use super::{group, incident};
use crate::analysis::check::{
    evidence::SegmentRef,
    incidents::{
        figure::Figure, incident::Incident, kind::IncidentKind, phrases::list, traffic::Traffic,
    },
};
use crate::analysis::history::endings::{
    MAX_WELL_KNOWN_PORT, Reason, TcpConnection, TlsCause, TlsFailure,
};
use crate::protocol::event::{SECOND, counted};
use crate::protocol::schema::Direction;

pub(super) fn detect(traffic: &Traffic<'_>, connections: &[TcpConnection<'_>]) -> Vec<Incident> {
    let by_host = group(connections, |connection| {
        let is_broker = connection.is_kafka || connection.info.server.port > MAX_WELL_KNOWN_PORT;
        let cause = failure(connection).filter(|_| is_broker)?.cause;
        Some((cause, connection.client(traffic).address))
    });
    // All clients whose handshakes fail for the same cause are one incident.
    let proven = by_host.into_values().filter(|connections| is_proven(connections)).flatten();
    let by_cause = group(proven, |connection| Some(failure(connection)?.cause));
    by_cause.values().filter_map(|connections| of_cause(traffic, connections)).collect()
}

fn failure(connection: &TcpConnection<'_>) -> Option<TlsFailure> {
    match connection.ending.reason? {
        Reason::Tls(failure) => Some(failure),
        _ => None,
    }
}

/// Whether the failed handshakes of one client host prove a fault.
///
/// One readable alert, or one encrypted alert from the broker, is enough. An encrypted alert from
/// the client must occur twice, because a client that stops sends a close_notify of the same size.
/// A close without an alert must occur three times, at short or irregular intervals, because a
/// health check does the same at a fixed period.
fn is_proven(connections: &[&TcpConnection<'_>]) -> bool {
    let failures = || connections.iter().filter_map(|connection| failure(connection));
    let is_retried = |connections: Vec<&TcpConnection<'_>>| {
        let gaps = || {
            connections
                .iter()
                .zip(connections.iter().skip(1))
                .map(|(a, b)| b.tcp.start - a.tcp.start)
        };
        gaps()
            .min()
            .zip(gaps().max())
            .is_some_and(|(min, max)| min < SECOND / 2 || max > min + min / 2)
    };
    let by_server = group(connections.iter().copied(), |connection| Some(connection.info.server));
    failures()
        .any(|failure| failure.alert.is_some() || failure.has_alert && !failure.is_from_client)
        || failures().filter(|failure| failure.has_alert).count() > 1
        || connections.len() > 2 && by_server.into_values().any(is_retried)
}

fn of_cause(traffic: &Traffic<'_>, connections: &[&TcpConnection<'_>]) -> Option<Incident> {
    let failures = connections.iter().filter_map(|connection| failure(connection));
    let clearest = failures.max_by_key(|failure| (failure.alert.is_some(), failure.has_alert))?;
    let (cause, advice) = match clearest.cause {
        TlsCause::UnknownCa => (
            "the client does not trust the issuer of the broker's certificate",
            "add that CA to the client's truststore, and check that the broker sends its intermediate certificates",
        ),
        TlsCause::Expired => (
            "the broker's certificate has expired",
            "renew the certificate in the broker's keystore, and check the client's clock",
        ),
        TlsCause::BrokerCertificate => (
            "the client rejects the broker's certificate as untrusted, expired or issued for another name",
            "check with openssl s_client that the certificate is current, names the advertised host, and has its CA in the client's truststore",
        ),
        TlsCause::NoClientCertificate => (
            "the broker requires a client certificate, and the client sent none",
            "give the client a certificate and key from a CA in the broker's truststore, or change the listener's ssl.client.auth",
        ),
        TlsCause::ClientCertificate => (
            "the broker rejects the client's certificate as untrusted or expired",
            "renew the client's certificate, or add its CA to the broker's truststore",
        ),
        TlsCause::Version => (
            "client and broker have no TLS version in common",
            "enable a version from the broker's ssl.enabled.protocols in the client",
        ),
        TlsCause::Cipher => (
            "client and broker have no cipher suite in common",
            "compare the client's suites with the broker's ssl.cipher.suites, and check that the broker's keystore has a key for them",
        ),
        TlsCause::ServerName => (
            "the server does not know the host name (SNI) that the client asks for",
            "connect by the broker's advertised host name, and check the routes of any proxy",
        ),
        TlsCause::Other => (
            "a TLS library or a device on the path is at fault",
            "look for the TLS error in the log of the side that sent the alert",
        ),
    };
    let incident = incident(traffic, IncidentKind::Tls, connections, |connection| {
        let failure = failure(connection).unwrap_or(clearest);
        let segment = match (failure.has_alert, failure.is_from_client) {
            (true, true) => {
                SegmentRef::last_data(connection.index, connection.n, Direction::Request)
            }
            (true, false) => {
                SegmentRef::last_data(connection.index, connection.n, Direction::Response)
            }
            (false, _) => SegmentRef::close(connection.n),
        };
        (segment, failure.to_string())
    });
    let mut figures = vec![(Figure::Connections, connections.len() as i64)];
    figures.extend(clearest.alert.map(|alert| (Figure::Alert, alert.description.into())));
    let basis = match clearest.alert {
        Some(_) => "",
        None => " (inferred from record sizes and the close)",
    };
    Some(Incident {
        summary: format!(
            "{} to {} failed, probably because {cause}: {clearest}{basis}",
            counted(connections.len(), "TLS connection"),
            list(&incident.scope.brokers),
        ),
        advice: advice.to_owned(),
        figures,
        primary: connections.iter().position(|connection| failure(connection) == Some(clearest)),
        ..incident
    })
}
