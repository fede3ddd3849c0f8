//! The options of the proxy, which takes the place of an interface.

use std::{net::SocketAddr, net::ToSocketAddrs, path::PathBuf};

use crate::traffic::proxy::BrokerAddress;

#[derive(Clone, Debug, Default, clap::Args)]
pub(in crate::cli) struct ProxyArgs {
    /// Forward a client's connections to these bootstrap servers and their cluster, and capture
    /// them. Needs no privileges, and sees inside TLS
    #[arg(long, value_name = "HOST:PORT", value_delimiter = ',', help_heading = HEADING)]
    #[arg(group = "live", conflicts_with = "inputs")]
    pub proxy: Vec<BrokerAddress>,

    /// The address for the client. Each broker gets a further port [default: 127.0.0.1:19092]
    #[arg(long, value_name = "ADDRESS:PORT", value_parser = parse_listen, help_heading = HEADING)]
    #[arg(requires = "proxy", conflicts_with_all = OTHER_SOURCES)]
    pub listen: Option<SocketAddr>,

    /// The host at which the client reaches the proxy, if it is in a container or behind a tunnel
    /// [default: the address that it has connected to]
    #[arg(long, value_name = "HOST", help_heading = HEADING)]
    #[arg(requires = "proxy", conflicts_with_all = OTHER_SOURCES)]
    pub advertise: Option<String>,

    /// Use TLS to the brokers. The client connects to the proxy without it
    #[arg(long, requires = "proxy", conflicts_with_all = OTHER_SOURCES, help_heading = HEADING)]
    pub tls: bool,

    /// Verify the brokers with these CA certificates, in PEM or PKCS#12, instead of the system's.
    /// Implies --tls
    #[arg(long, value_name = "FILE", help_heading = HEADING)]
    #[arg(requires = "proxy", conflicts_with_all = OTHER_SOURCES)]
    pub tls_ca: Option<PathBuf>,

    /// A client certificate, in PEM or PKCS#12, whose password is in KAFSCOPE_TLS_PASSWORD. Implies
    /// --tls
    #[arg(long, value_name = "FILE", help_heading = HEADING)]
    #[arg(requires = "proxy", conflicts_with_all = OTHER_SOURCES)]
    pub tls_cert: Option<PathBuf>,

    /// The key of the client certificate, if it is in another file
    #[arg(long, value_name = "FILE", help_heading = HEADING)]
    #[arg(requires = "tls_cert", conflicts_with_all = OTHER_SOURCES)]
    pub tls_key: Option<PathBuf>,

    /// Let other users and hosts use the client certificate through the proxy
    #[arg(long, requires = "tls_cert", conflicts_with_all = OTHER_SOURCES, help_heading = HEADING)]
    pub any_user: bool,
}

const HEADING: &str = "Proxy";

const OTHER_SOURCES: [&str; 2] = ["inputs", "interface"];

/// A port alone is on loopback.
fn parse_listen(text: &str) -> Result<SocketAddr, &'static str> {
    if let Ok(port) = text.trim_start_matches(':').parse() {
        return Ok(SocketAddr::from(([127, 0, 0, 1], port)));
    }
    let addresses = text.to_socket_addrs().into_iter().flatten();
    let address = addresses.min_by_key(SocketAddr::is_ipv6);
    address.ok_or("expected a local address and a port, e.g. 127.0.0.1:19092")
}
