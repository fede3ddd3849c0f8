//! The exchanges and connections that a written capture is to hold.

use std::collections::HashSet;

use crate::source::session::{Index, Session};

/// What a written capture is to hold.
#[derive(Default)]
pub(crate) struct Selection {
    /// Exchange numbers.
    pub(crate) exchanges: HashSet<usize>,
    /// The numbers of further connections whose TCP and TLS events are needed.
    pub(crate) connections: HashSet<u32>,
    /// Whether to keep every connection to the port of a broker or of one of `connections`.
    pub(crate) is_whole_capture: bool,
    /// Connections that may go to a broker. They add no port, since HTTPS may share it.
    pub(crate) to_brokers: HashSet<u32>,
}

impl Selection {
    /// All exchanges, and the other connections to the brokers' ports.
    pub(crate) fn all(session: &Session) -> Selection {
        Selection {
            exchanges: session.index().numbers().collect(),
            is_whole_capture: true,
            ..Selection::default()
        }
    }

    /// The numbers of the connections that are kept regardless of their exchanges.
    pub(crate) fn kept_connections(&self, index: &Index) -> HashSet<u32> {
        let mut kept = self.connections.clone();
        if !self.is_whole_capture {
            return kept;
        }
        let ports: HashSet<u16> = index
            .numbered_connections()
            .filter(|(info, n)| info.n_exchanges > 0 || kept.contains(n))
            .map(|(info, _)| info.server.port)
            .collect();
        // For other protocols, either endpoint may be the server.
        let on_ports = index.numbered_connections().filter(|(info, _)| {
            ports.contains(&info.server.port)
                || !info.from_start && ports.contains(&info.client.port)
        });
        kept.extend(on_ports.map(|(_, n)| n).chain(index.failed_connections()));
        kept.extend(&self.to_brokers);
        kept
    }
}
