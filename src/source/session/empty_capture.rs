//! Explains why a capture has no exchanges.

use super::{Connection, Protocol, Session};

impl Session {
    /// One sentence that describes what a capture without exchanges contains instead.
    pub fn explain_no_exchanges(&self) -> String {
        let index = self.index();
        let packets = index.n_packets();
        let connections = index.connections().len();
        let mut protocols: Vec<String> = index
            .connections()
            .iter()
            .filter_map(|connection| connection.protocol)
            .map(|protocol| protocol.to_string())
            .collect();
        protocols.sort();
        protocols.dedup();
        let found = match (connections, protocols.as_slice()) {
            (0, _) => format!("{packets} packets, none with TCP data to analyse"),
            (n, []) => format!("{packets} packets and {n} TCP connections"),
            (n, protocols) => format!(
                "{packets} packets and {n} TCP connections ({})",
                protocols.join(", ")
            ),
        };
        let n_encrypted = index
            .connections()
            .iter()
            .filter(|connection| connection.tls.is_some_and(|tls| !tls.is_decrypted))
            .count();
        let found = match (n_encrypted, &self.options.keylog) {
            (0, _) => found,
            (_, None) => format!("{found}; to decrypt TLS, pass --keylog FILE"),
            (_, Some(_)) => found,
        };
        let ports: Vec<String> = self.options.ports.iter().map(u16::to_string).collect();
        let is_undecided = |connection: &Connection| {
            let counts = &connection.counts;
            let is_one_sided = (counts.a.packets == 0) != (counts.b.packets == 0);
            is_one_sided
                && connection
                    .protocol
                    .is_none_or(|protocol| protocol == Protocol::Unknown)
        };
        if ports.is_empty() && index.connections().iter().any(is_undecided) {
            format!(
                "no Kafka messages in {found}; to decode short responses without their \
                 requests, pass the broker's port with --port"
            )
        } else if ports.is_empty() {
            format!("no Kafka messages in {found}")
        } else {
            format!(
                "no Kafka messages with a server on port {}: {found}",
                ports.join(" or ")
            )
        }
    }
}
