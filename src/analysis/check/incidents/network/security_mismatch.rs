//! `security-mismatch`: a client's `security.protocol` is not that of the listener.

use std::collections::{BTreeMap, BTreeSet};

use super::connections::{Connections, Link, scope_of};
use crate::analysis::check::{
    findings::Occurrence,
    incidents::{
        incident::Incident, kind::IncidentKind, phrases::list, settings::Setting, traffic::Traffic,
    },
};
use crate::protocol::event::counted;
use crate::protocol::schema::{ApiKey, error_codes::ILLEGAL_SASL_STATE};
use crate::source::session::{Exchange, Protocol};

/// A close has many causes, so it must repeat unless other connections show the port's protocol.
const MIN_CLOSES: usize = 2;

/// The ports of other services, on which a rejected ClientHello says nothing about Kafka.
const MAX_WELL_KNOWN_PORT: u16 = 1023;

/// The content types of TLS records, which precede the major version 3 (RFC 8446 section 5.1).
const TLS_ALERT: u8 = 21;
const TLS_HANDSHAKE: u8 = 22;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Mismatch {
    PlaintextToTls,
    TlsToPlaintext,
    MissingSasl,
    UnexpectedSasl,
}

/// What the successful connections to a port show about it.
#[derive(Default)]
struct Listener {
    serves_tls: bool,
    serves_plaintext: bool,
    serves_sasl: bool,
    serves_without_sasl: bool,
}

/// A connection that failed because of a mismatch.
struct Rejection<'c> {
    link: &'c Link<'c>,
    mismatch: Mismatch,
    /// Whether it is proof without being repeated.
    is_conclusive: bool,
    exchange: Option<Exchange>,
    detail: &'static str,
}

pub(super) fn detect(traffic: &Traffic<'_>, connections: &Connections<'_>) -> Vec<Incident> {
    // A client that is misconfigured fails alike on every bootstrap server.
    let mut by_client: BTreeMap<_, Vec<Rejection<'_>>> = BTreeMap::new();
    for links in connections.by_server.values() {
        let listener = Listener::of(traffic, links);
        for link in links {
            let rejection =
                tls_rejection(link, &listener).or_else(|| sasl_rejection(traffic, link, &listener));
            if let Some(rejection) = rejection {
                let key = (rejection.mismatch, link.client(traffic).address);
                by_client.entry(key).or_default().push(rejection);
            }
        }
    }
    let mut by_mismatch: BTreeMap<Mismatch, Vec<Rejection<'_>>> = BTreeMap::new();
    for ((mismatch, _), rejections) in by_client {
        if rejections.len() >= MIN_CLOSES || rejections.iter().any(|seen| seen.is_conclusive) {
            by_mismatch.entry(mismatch).or_default().extend(rejections);
        }
    }
    let groups = by_mismatch.into_iter();
    groups
        .map(|(mismatch, rejections)| incident(traffic, mismatch, &rejections))
        .collect()
}

impl Listener {
    fn of(traffic: &Traffic<'_>, links: &[Link<'_>]) -> Listener {
        let mut listener = Listener::default();
        for link in links {
            listener.serves_tls |= link.has_tls_session();
            listener.serves_plaintext |= link.connection.tls.is_none()
                && link.exchanges().any(|exchange| exchange.response.is_some());
            if let Some(first) = first_request(link)
                && link.is_fully_captured()
                && first.response.is_some()
                && !traffic.index.errors(&first).contains(&ILLEGAL_SASL_STATE)
            {
                listener.serves_sasl |= is_api(&first, ApiKey::SASL_HANDSHAKE);
                listener.serves_without_sasl |= !is_api(&first, ApiKey::SASL_HANDSHAKE);
            }
        }
        listener
    }
}

fn is_api(exchange: &Exchange, api: ApiKey) -> bool {
    exchange.api.is_some_and(|(key, _)| key == api.0)
}

/// The first exchange after ApiVersions, which every listener answers before authentication.
fn first_request(link: &Link<'_>) -> Option<Exchange> {
    link.exchanges()
        .find(|exchange| !is_api(exchange, ApiKey::API_VERSIONS))
}

fn tls_rejection<'c>(link: &'c Link<'c>, listener: &Listener) -> Option<Rejection<'c>> {
    let (connection, client) = (link.connection, link.connection.client_end());
    let (sent, received) = (*link.tcp.head.of(client), *link.tcp.head.of(client.other()));
    let is_dropped = link.is_server_silent() && link.server_close().is_some();
    let (mismatch, is_conclusive, detail) = if matches!(sent?, [TLS_HANDSHAKE, 3, _]) {
        // A broker reads the record header as a size above socket.request.max.bytes.
        let may_be_broker =
            listener.serves_plaintext || connection.server.port > MAX_WELL_KNOWN_PORT;
        (is_dropped && may_be_broker && !listener.serves_tls).then_some(())?;
        let detail = "closed without a reply to the TLS ClientHello";
        (Mismatch::TlsToPlaintext, listener.serves_plaintext, detail)
    } else if matches!(received, Some([TLS_ALERT, 3, _])) {
        // The alert can arrive before the request is recognised; a size prefix starts with zero.
        let is_frame =
            connection.protocol == Some(Protocol::TlsAlert) && matches!(sent?, [0, 0, _]);
        (connection.n_exchanges > 0 || is_frame).then_some(())?;
        (
            Mismatch::PlaintextToTls,
            true,
            "a TLS alert in reply to a plaintext request",
        )
    } else {
        let is_tls_only = listener.serves_tls && !listener.serves_plaintext;
        (is_dropped && is_tls_only && connection.n_exchanges > 0).then_some(())?;
        (
            Mismatch::PlaintextToTls,
            true,
            "closed after a plaintext request to a TLS port",
        )
    };
    let exchange = link.exchanges().next();
    Some(Rejection {
        link,
        mismatch,
        is_conclusive,
        exchange,
        detail,
    })
}

fn sasl_rejection<'c>(
    traffic: &Traffic<'_>,
    link: &'c Link<'c>,
    listener: &Listener,
) -> Option<Rejection<'c>> {
    let first = first_request(link).filter(|_| link.connection.from_start)?;
    let is_illegal = traffic.index.errors(&first).contains(&ILLEGAL_SASL_STATE);
    let (mismatch, is_conclusive, detail) = if is_api(&first, ApiKey::SASL_HANDSHAKE) {
        is_illegal.then_some(())?;
        (
            Mismatch::UnexpectedSasl,
            true,
            "SaslHandshake failed with ILLEGAL_SASL_STATE",
        )
    } else {
        let is_dropped =
            link.is_fully_captured() && link.server_close().is_some() && first.response.is_none();
        let is_suspect = (is_dropped || is_illegal)
            && !listener.serves_without_sasl
            && !is_api(&first, ApiKey::SASL_AUTHENTICATE)
            && is_supported(traffic, link, &first, listener);
        is_suspect.then_some(())?;
        let detail = "the first request without authentication was rejected";
        (
            Mismatch::MissingSasl,
            listener.serves_sasl || is_illegal,
            detail,
        )
    };
    Some(Rejection {
        link,
        mismatch,
        is_conclusive,
        exchange: Some(first),
        detail,
    })
}

/// Whether the broker would have understood a request, since it also closes the connection on one
/// that is malformed or has an unsupported version.
fn is_supported(
    traffic: &Traffic<'_>,
    link: &Link<'_>,
    exchange: &Exchange,
    listener: &Listener,
) -> bool {
    let is_valid = exchange.problems == 0
        && exchange
            .request
            .is_some_and(|sent| sent.is_fully_captured());
    let Some((key, version)) = exchange.api.filter(|_| is_valid) else {
        return false;
    };
    let Some(handshake) = link
        .exchanges()
        .take_while(|earlier| earlier.n < exchange.n)
        .last()
    else {
        // Some clients skip ApiVersions, and start with Metadata.
        return listener.serves_sasl || ApiKey(key) == ApiKey::METADATA;
    };
    traffic.response(&handshake).is_some_and(|response| {
        response.rows("ApiKeys").any(|api| {
            let versions = api.int("MinVersion").zip(api.int("MaxVersion"));
            api.int("ApiKey") == Some(key.into())
                && versions.is_some_and(|(min, max)| (min..=max).contains(&i64::from(version)))
        })
    })
}

fn incident(traffic: &Traffic<'_>, mismatch: Mismatch, rejections: &[Rejection<'_>]) -> Incident {
    let links: Vec<&Link<'_>> = rejections.iter().map(|rejection| rejection.link).collect();
    let clients: BTreeSet<String> = links
        .iter()
        .map(|link| link.client(traffic).to_string())
        .collect();
    let is_encrypted = links.iter().any(|link| link.has_tls_session());
    let (fault, effect, protocol) = match mismatch {
        Mismatch::PlaintextToTls => (
            "plaintext to a TLS port",
            "rejected by TLS",
            "SSL (SASL_SSL if the listener also needs SASL)",
        ),
        Mismatch::TlsToPlaintext => (
            "TLS to a plaintext port",
            "closed without a reply to the ClientHello",
            "PLAINTEXT (SASL_PLAINTEXT if the listener needs SASL)",
        ),
        Mismatch::MissingSasl => (
            "no SASL on a SASL port",
            "rejected at the first request that needs authentication",
            match is_encrypted {
                true => "SASL_SSL, with a mechanism and credentials",
                false => "SASL_PLAINTEXT, with a mechanism and credentials",
            },
        ),
        Mismatch::UnexpectedSasl => (
            "SASL on a port without SASL",
            "rejected with ILLEGAL_SASL_STATE",
            if is_encrypted { "SSL" } else { "PLAINTEXT" },
        ),
    };
    let evidence = rejections.iter().map(
        |Rejection {
             link,
             exchange,
             detail,
             ..
         }| Occurrence {
            n: exchange.map(|exchange| exchange.n),
            ..link.occurrence(
                exchange.map_or(link.tcp.start, |seen| seen.time()),
                (*detail).to_owned(),
            )
        },
    );
    let scope = scope_of(traffic, &links);
    let subject = format!("listener {}", list(&scope.brokers));
    Incident {
        summary: format!(
            "{fault}: {} from {} {effect}",
            counted(links.len(), "connection"),
            list(&clients)
        ),
        advice: format!(
            "make the client use {protocol}{}, or use the port of a listener that has the client's \
             protocol",
            (traffic.library(links.iter().map(|link| link.n)))
                .mention(", by setting ", Setting::Security),
        ),
        scope,
        figures: vec![("connections", links.len() as i64)],
        explained_connections: links.iter().map(|link| link.n).collect(),
        ..Incident::new(IncidentKind::SecurityMismatch, subject, evidence.collect())
    }
}
