//! Connections that a proxy makes for others: who sends their requests, only its header says.

use super::{
    Severity,
    findings::{Findings, Kind, Occurrence},
};
use crate::session::{Index, ProxyHeader};

pub(super) fn check(index: &Index, found: &mut Findings) {
    for (connection, n) in index.connections().iter().zip(1..) {
        let Some(ProxyHeader { client, size }) = index.proxy_header(n) else {
            continue;
        };
        let proxy = connection.client;
        let occurrence = Occurrence {
            connection: Some(n),
            detail: match client {
                Some(client) => format!("{proxy} speaks for {client}"),
                None => format!("{proxy} names no client"),
            },
            ..Occurrence::default()
        };
        let detail = || {
            format!(
                "its connections begin with a PROXY header, whose client is proxied_client; a broker that gets it takes its first bytes for a size of {size}"
            )
        };
        let (severity, kind) = (Severity::Note, Kind::Proxied);
        found.add(severity, kind, proxy.addr.to_string(), occurrence, detail);
    }
}
