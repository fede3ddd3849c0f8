//! Starts the proxy with the options of the command line.

use std::net::SocketAddr;

use crate::cli::args::LiveArgs;
use crate::platform;
use crate::traffic::capture::{CopyOptions, LiveCapture};
use crate::traffic::proxy::{self, ProxyOptions, TlsOptions};

const DEFAULT_LISTEN: ([u8; 4], u16) = ([127, 0, 0, 1], 19092);

/// Starts the proxy, and returns its name and its traffic.
pub(super) fn start_proxy(
    args: &LiveArgs,
    copy: Option<CopyOptions<'_>>,
) -> std::io::Result<(String, LiveCapture, impl std::io::Read + Send + use<>)> {
    // Whatever this process saves may hold credentials that TLS protected.
    platform::make_new_files_private();
    // Suspending the process would stall the client.
    platform::signals::ignore_suspension()?;
    let proxy = &args.proxy;
    let tls = TlsOptions {
        ca: proxy.tls_ca.as_deref(),
        certificate: proxy.tls_cert.as_deref(),
        key: proxy.tls_key.as_deref(),
    };
    let (capture, packets) = proxy::start(ProxyOptions {
        bootstrap: &proxy.proxy,
        listen: proxy.listen.unwrap_or(SocketAddr::from(DEFAULT_LISTEN)),
        tls: (proxy.tls || tls.ca.or(tls.certificate).is_some()).then_some(tls),
        advertise: proxy.advertise.as_deref(),
        admits_any_user: proxy.any_user,
        duration: args.duration,
        copy,
    })?;
    let brokers = Vec::from_iter(proxy.proxy.iter().map(ToString::to_string));
    Ok((format!("proxy to {}", brokers.join(",")), capture, packets))
}
