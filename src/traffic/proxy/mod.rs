//! A Kafka-aware proxy, as a source of packets that needs no privileges and sees inside TLS.
//!
//! Each broker gets a local port, and the addresses in responses are replaced with those, so that the
//! client never bypasses the proxy. All other bytes pass unchanged. What is recorded is the broker's
//! side of the conversation.
//!
//! Invariant: forwarding never waits for recording or for output.

mod address;
pub(crate) mod certificates;
mod failure;
mod frames;
mod listeners;
mod local_user;
mod lookups;
mod ports;
mod ports_file;
mod recorder;
mod relay;
mod rewrite;
mod tls_refusal;
mod upstream;

pub(crate) use address::BrokerAddress;
pub(crate) use certificates::TlsOptions;

use std::io::{self, Read};
use std::net::{SocketAddr, TcpListener};
use std::time::Duration;

use crate::platform::raise_file_limit;
use crate::traffic::capture::{CopyOptions, LiveCapture, LiveSource, MadeUpSegment, PacketFeed};
use certificates::TlsSettings;
use listeners::{Front, Proxy};

/// What to forward, and how to record it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ProxyOptions<'a> {
    /// Tried in order, for each connection to `listen`.
    pub(crate) bootstrap: &'a [BrokerAddress],
    pub(crate) listen: SocketAddr,
    /// The host to name in responses; `None` for the address that each client has connected to.
    pub(crate) advertise: Option<&'a str>,
    pub(crate) tls: Option<TlsOptions<'a>>,
    /// Whether others may connect although the proxy holds a client certificate.
    pub(crate) admits_any_user: bool,
    pub(crate) duration: Option<Duration>,
    pub(crate) copy: Option<CopyOptions<'a>>,
}

/// Starts the proxy, which forwards until the process ends. The reader yields its traffic as pcapng.
///
/// # Errors
/// A certificate, the address or the file cannot be used. The message has the fix.
pub(crate) fn start(
    options: ProxyOptions<'_>,
) -> io::Result<(LiveCapture, impl Read + Send + use<>)> {
    let advertise = options.advertise.map(address::advertised_host).transpose();
    let advertise = advertise.map_err(io::Error::other)?;
    let tls = options.tls.map(TlsSettings::load).transpose();
    let tls = tls.map_err(io::Error::other)?;
    let is_private =
        tls.as_ref().is_some_and(TlsSettings::has_identity) && !options.admits_any_user;
    if is_private && !local_user::CAN_IDENTIFY {
        return Err(io::Error::other(
            "on this system, every local user could use the client certificate through the proxy; \
             add --any-user to accept that",
        ));
    }
    let listener = TcpListener::bind(options.listen).map_err(|error| {
        let address = options.listen;
        io::Error::other(format!(
            "cannot listen on {address}: {error}; choose another with --listen"
        ))
    })?;
    let address = listener.local_addr()?;
    if let Some(own) = options.bootstrap.iter().find(|it| it.leads_to(address)) {
        return Err(io::Error::other(format!(
            "{own} is the proxy's own address; choose another with --listen"
        )));
    }
    raise_file_limit(3 * listeners::MAX_CONNECTIONS);
    let source = (LiveSource::Proxy { listener: address }, MadeUpSegment::LINK);
    let (feed, capture, packets) = PacketFeed::start(source, options.copy, options.duration)?;
    if !address.ip().to_canonical().is_loopback() {
        feed.warn(format!(
            "{address} is not a loopback address: other hosts can reach the brokers through the \
             proxy, and their traffic to it is not encrypted"
        ));
    }
    if let Some(host) = advertise.clone() {
        let port = address.port();
        capture.monitor().advertise(BrokerAddress { host, port }.to_string());
    }
    let front = Front { listen: options.listen, advertise, is_private };
    Proxy::start((listener, front), options.bootstrap, tls, feed)?;
    Ok((capture, packets))
}
