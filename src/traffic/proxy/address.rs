//! The address of a broker, as a user or a broker states it.

use std::net::{SocketAddr, ToSocketAddrs};
use std::{fmt, io, str::FromStr};

/// A host name or IP address, and a port.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct BrokerAddress {
    pub(super) host: String,
    pub(super) port: u16,
}

impl BrokerAddress {
    /// An IPv6 address may be in brackets.
    pub(super) fn new(host: &str, port: u16) -> BrokerAddress {
        let host = host
            .trim_start_matches('[')
            .trim_end_matches(']')
            .to_owned();
        BrokerAddress { host, port }
    }

    pub(super) fn resolve(&self) -> io::Result<Vec<SocketAddr>> {
        Ok((self.host.as_str(), self.port).to_socket_addrs()?.collect())
    }

    /// Whether connecting to it would reach the local socket `listener`.
    pub(crate) fn leads_to(&self, listener: SocketAddr) -> bool {
        let is_same = |address: &SocketAddr| {
            *address == listener || listener.ip().is_unspecified() && address.ip().is_loopback()
        };
        self.port == listener.port() && self.resolve().is_ok_and(|all| all.iter().any(is_same))
    }
}

impl FromStr for BrokerAddress {
    type Err = &'static str;

    /// Like Kafka's clients, ignores a scheme such as `SASL_SSL://`.
    fn from_str(text: &str) -> Result<BrokerAddress, &'static str> {
        let text = text.split_once("://").map_or(text, |(_, rest)| rest).trim();
        match text
            .rsplit_once(':')
            .map(|(host, port)| (host, port.parse()))
        {
            Some((host, Ok(port @ 1..))) if !host.is_empty() => Ok(BrokerAddress::new(host, port)),
            _ => Err("expected HOST:PORT, e.g. broker.example.com:9093"),
        }
    }
}

impl fmt::Display for BrokerAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The host may come from the wire.
        let (host, port) = (self.host.escape_debug(), self.port);
        match self.host.contains(':') {
            true => write!(f, "[{host}]:{port}"),
            false => write!(f, "{host}:{port}"),
        }
    }
}
