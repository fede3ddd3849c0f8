//! The options of the proxy, which takes the place of an interface.

use std::{net::SocketAddr, net::ToSocketAddrs, path::PathBuf};

use clap::ArgGroup;
use rustls::pki_types::ServerName;

use crate::traffic::proxy::BrokerAddress;

#[derive(Clone, Debug, Default, clap::Args)]
#[command(group(ArgGroup::new("proxied").args(["proxy", "command_config"]).multiple(true)))]
#[command(group(ArgGroup::new("identity").args(["tls_cert", "command_config"]).multiple(true)))]
pub(in crate::cli) struct ProxyArgs {
    /// Capture a client's connections to these bootstrap servers. They are forwarded, like those to
    /// the rest of the cluster. Needs no privileges, and sees inside TLS
    #[arg(long, value_name = "HOST:PORT", value_delimiter = ',', help_heading = HEADING)]
    #[arg(group = "live", conflicts_with_all = OTHER_SOURCES)]
    pub proxy: Vec<BrokerAddress>,

    /// Take the servers and TLS settings from the client's configuration. Reads Java properties and
    /// librdkafka's format. Implies --proxy; flags override it
    #[arg(long, value_name = "FILE", help_heading = HEADING)]
    #[arg(group = "live", conflicts_with_all = OTHER_SOURCES)]
    pub command_config: Option<PathBuf>,

    /// The address for the client. Each broker gets a further port [default: 127.0.0.1:19092]
    #[arg(long, value_name = "ADDRESS:PORT", value_parser = parse_listen, help_heading = HEADING)]
    #[arg(requires = "proxied", conflicts_with_all = OTHER_SOURCES)]
    pub listen: Option<SocketAddr>,

    /// The host at which the client reaches the proxy. Needed if it is in a container or behind a
    /// tunnel [default: the address that it has connected to]
    #[arg(long, value_name = "HOST", help_heading = HEADING)]
    #[arg(requires = "proxied", conflicts_with_all = OTHER_SOURCES)]
    pub advertise: Option<String>,

    /// Use TLS to the brokers. The client connects to the proxy without it
    #[arg(long, requires = "proxied", conflicts_with_all = OTHER_SOURCES, help_heading = HEADING)]
    pub tls: bool,

    /// Verify the brokers with these certificates, not the system's. Takes PEM, DER, PKCS#12 or
    /// JKS, with any password in KAFSCOPE_TLS_CA_PASSWORD. Implies --tls
    #[arg(long, value_name = "FILE", help_heading = HEADING)]
    #[arg(requires = "proxied", conflicts_with_all = OTHER_SOURCES)]
    pub tls_ca: Option<PathBuf>,

    /// A client certificate, in the formats of --tls-ca. Any password goes in
    /// KAFSCOPE_TLS_PASSWORD. Implies --tls
    #[arg(long, value_name = "FILE", help_heading = HEADING)]
    #[arg(requires = "proxied", conflicts_with_all = OTHER_SOURCES)]
    pub tls_cert: Option<PathBuf>,

    /// The key of the client certificate, if it is in another file. A password of its own goes in
    /// KAFSCOPE_TLS_KEY_PASSWORD
    #[arg(long, value_name = "FILE", help_heading = HEADING)]
    #[arg(requires = "identity", conflicts_with_all = OTHER_SOURCES)]
    pub tls_key: Option<PathBuf>,

    /// Expect one of these names in the brokers' certificates. They replace the brokers' hosts,
    /// e.g. through a tunnel. Implies --tls
    #[arg(long, value_name = "NAME", value_delimiter = ',', value_parser = parse_name)]
    #[arg(requires = "proxied", conflicts_with_all = OTHER_SOURCES, help_heading = HEADING)]
    pub tls_name: Vec<ServerName<'static>>,

    /// Verify the brokers' certificate chains, but not their names. Implies --tls
    #[arg(long, conflicts_with = "tls_name", help_heading = HEADING)]
    #[arg(requires = "proxied", conflicts_with_all = OTHER_SOURCES)]
    pub tls_any_name: bool,

    /// Let other users and hosts use the proxy's client certificate
    #[arg(long, requires = "identity", conflicts_with_all = OTHER_SOURCES, help_heading = HEADING)]
    pub any_user: bool,
}

impl ProxyArgs {
    pub(in crate::cli) fn implies_tls(&self) -> bool {
        let files = [&self.tls_ca, &self.tls_cert, &self.tls_key];
        self.tls
            || self.tls_any_name
            || !self.tls_name.is_empty()
            || files.iter().any(|file| file.is_some())
    }
}

pub(super) const HEADING: &str = "Proxy";

const OTHER_SOURCES: [&str; 2] = ["inputs", "interface"];

fn parse_name(text: &str) -> Result<ServerName<'static>, &'static str> {
    ServerName::try_from(text.to_owned()).or(Err("expected a host name or an IP address"))
}

/// A port alone is on loopback.
fn parse_listen(text: &str) -> Result<SocketAddr, &'static str> {
    if let Ok(port) = text.trim_start_matches(':').parse() {
        return Ok(SocketAddr::from(([127, 0, 0, 1], port)));
    }
    let addresses = text.to_socket_addrs().into_iter().flatten();
    let address = addresses.min_by_key(SocketAddr::is_ipv6);
    address.ok_or("expected a local address and a port, e.g. 127.0.0.1:19092")
}
