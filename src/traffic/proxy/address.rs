//! The address of a broker, as a user or a broker states it.

use std::net::{IpAddr, SocketAddr, ToSocketAddrs, UdpSocket};
use std::{fmt, io, str::FromStr};

use serde::{Deserialize, Serialize};

/// The longest name in the DNS.
const MAX_HOST_LEN: usize = 253;

/// A host name or IP address, and a port.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct BrokerAddress {
    pub(super) host: String,
    pub(super) port: u16,
}

impl BrokerAddress {
    /// An IPv6 address may be in brackets.
    pub(super) fn new(host: &str, port: u16) -> BrokerAddress {
        let host = host.trim_start_matches('[').trim_end_matches(']').to_owned();
        BrokerAddress { host, port }
    }

    pub(super) fn resolve(&self) -> io::Result<Vec<SocketAddr>> {
        Ok((self.host.as_str(), self.port).to_socket_addrs()?.collect())
    }

    /// Whether connecting to it would reach the local socket `listener`.
    pub(crate) fn leads_to(&self, listener: SocketAddr) -> bool {
        let own = listener.ip().to_canonical();
        let is_same = |address: &SocketAddr| match address.ip().to_canonical() {
            ip if ip == own => true,
            // A listener on `::` takes IPv4 too.
            ip if ip.is_ipv6() && own.is_ipv4() => false,
            // Only an address of this host can be bound.
            ip if own.is_unspecified() => ip.is_loopback() || UdpSocket::bind((ip, 0)).is_ok(),
            ip => ip.is_unspecified() && own.is_loopback(),
        };
        self.port == listener.port() && self.resolve().is_ok_and(|all| all.iter().any(is_same))
    }
}

/// The value of `--advertise` as it goes into a response, where IPv6 has no brackets.
pub(super) fn advertised_host(text: &str) -> Result<String, String> {
    let bare = text.strip_prefix('[').and_then(|rest| rest.strip_suffix(']'));
    let is_label = |label: &str| {
        let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-_".contains(&byte);
        !label.is_empty() && label.bytes().all(is_allowed)
    };
    let name = text.trim_suffix('.');
    let is_numeric = name.split('.').all(|label| label.parse::<u64>().is_ok());
    let cause = match bare.unwrap_or(text).parse::<IpAddr>() {
        Ok(ip) if ip.is_unspecified() => "a client cannot connect to the wildcard address",
        Ok(ip) => return Ok(ip.to_string()),
        Err(_) if name.len() <= MAX_HOST_LEN && name.split('.').all(is_label) && !is_numeric => {
            return Ok(text.to_owned());
        }
        Err(_) => "expected a host name or an IP address without a port, e.g. host.docker.internal",
    };
    let text = text.escape_debug();
    Err(format!("invalid value '{text}' for --advertise: {cause}"))
}

impl FromStr for BrokerAddress {
    type Err = &'static str;

    /// Like Kafka's clients, ignores a scheme such as `SASL_SSL://`.
    fn from_str(text: &str) -> Result<BrokerAddress, &'static str> {
        let text = text.split_once("://").map_or(text, |(_, rest)| rest).trim();
        match text.rsplit_once(':').map(|(host, port)| (host, port.parse())) {
            Some((host, Ok(port @ 1..))) if !host.is_empty() => Ok(BrokerAddress::new(host, port)),
            _ => Err("expected HOST:PORT, e.g. broker.example.com:9093"),
        }
    }
}

impl fmt::Display for BrokerAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The host may come from the wire.
        let (host, port) = (self.host.escape_debug(), self.port);
        if self.host.contains(':') {
            write!(f, "[{host}]:{port}")
        } else {
            write!(f, "{host}:{port}")
        }
    }
}
