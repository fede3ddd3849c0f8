//! `security-mismatch`: a client's `security.protocol` is not that of the listener.

use std::collections::{BTreeMap, BTreeSet};

use super::connections::{Connections, TcpConnection, scope_of};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef, SegmentRef, Sign},
    incidents::{
        figure::Figure, incident::Incident, kind::IncidentKind, phrases::list, settings::Setting,
        traffic::Traffic,
    },
};
use crate::analysis::history::endings::{Mismatch, Reason};
use crate::protocol::event::counted;
use crate::protocol::schema::Direction;

/// How many closed connections show a mismatch, since a single close has many possible causes. One
/// is enough if other connections show the port's security protocol.
const MIN_CLOSES: usize = 2;

pub(super) fn detect(traffic: &Traffic<'_>, connections: &Connections<'_>) -> Vec<Incident> {
    // A misconfigured client fails on every bootstrap server, so failures are counted per client
    // host.
    let mut by_client: BTreeMap<_, (Vec<&TcpConnection<'_>>, bool)> = BTreeMap::new();
    for connection in connections.all() {
        if let Some(Reason::Mismatch(mismatch, is_conclusive)) = connection.ending.reason {
            let key = (mismatch, connection.client(traffic).address);
            let (connections, is_proven) = by_client.entry(key).or_default();
            connections.push(connection);
            *is_proven |= is_conclusive;
        }
    }
    let mut by_mismatch: BTreeMap<Mismatch, Vec<&TcpConnection<'_>>> = BTreeMap::new();
    for ((mismatch, _), (connections, is_proven)) in by_client {
        if connections.len() >= MIN_CLOSES || is_proven {
            by_mismatch.entry(mismatch).or_default().extend(connections);
        }
    }
    by_mismatch
        .into_iter()
        .map(|(mismatch, connections)| incident(traffic, mismatch, &connections))
        .collect()
}

fn incident(
    traffic: &Traffic<'_>,
    mismatch: Mismatch,
    connections: &[&TcpConnection<'_>],
) -> Incident {
    let clients: BTreeSet<String> =
        connections.iter().map(|connection| connection.client(traffic).to_string()).collect();
    let is_encrypted = connections.iter().any(|connection| connection.has_tls_session());
    let (effect, protocol) = match mismatch {
        Mismatch::PlaintextToTls => {
            ("rejected by TLS", "SSL (SASL_SSL if the listener also needs SASL)")
        }
        Mismatch::TlsToPlaintext => (
            "closed without a reply to the ClientHello",
            "PLAINTEXT (SASL_PLAINTEXT if the listener needs SASL)",
        ),
        Mismatch::MissingSasl => (
            "rejected at the first request that needs authentication",
            if is_encrypted {
                "SASL_SSL, with a mechanism and credentials"
            } else {
                "SASL_PLAINTEXT, with a mechanism and credentials"
            },
        ),
        Mismatch::UnexpectedSasl => {
            ("rejected with ILLEGAL_SASL_STATE", if is_encrypted { "SSL" } else { "PLAINTEXT" })
        }
    };
    let evidence = connections.iter().map(|connection| {
        let exchange = mismatch.rejected(connection);
        let time = exchange.map_or(connection.tcp.start, |exchange| exchange.time());
        if let Some(exchange) =
            exchange.filter(|exchange| !connection.index.sent_errors(exchange).is_empty())
        {
            return Evidence::field(&exchange, FieldRef::error(None), effect.to_owned());
        }
        let segment = match (mismatch, connection.last_heard()) {
            (Mismatch::PlaintextToTls, Some(_)) => {
                SegmentRef::first(connection.n, Sign::Data, Direction::Response)
            }
            _ => connection.failure(),
        };
        Evidence {
            n: exchange.map(|exchange| exchange.n),
            ..Evidence::segment(segment, Some(time), effect.to_owned())
        }
    });
    let scope = scope_of(traffic, connections);
    let subject = format!("listener {}", list(&scope.brokers));
    Incident {
        summary: format!(
            "{} cannot connect, with {mismatch}: {} {effect}",
            list(&clients),
            counted(connections.len(), "connection"),
        ),
        advice: format!(
            "make the client use {protocol}{}, or use the port of a listener that has the client's \
             protocol",
            traffic
                .library(connections.iter().map(|connection| connection.n))
                .mention(", by setting ", Setting::Security),
        ),
        scope,
        figures: vec![(Figure::Connections, connections.len() as i64)],
        explained_connections: connections.iter().map(|connection| connection.n).collect(),
        ..Incident::new(IncidentKind::SecurityMismatch, subject, evidence.collect())
    }
}
