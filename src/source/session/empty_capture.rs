//! Explains why a capture has no exchanges.

use std::collections::BTreeSet;

use parking_lot::Mutex;

use super::{
    Connection, Handshake, Index, NoSummary, Options, Protocol, Session,
    indexer::Indexer,
    pipeline::{MorePackets, OrderedPackets, ReadAhead, Scheduler, SegmentReader, SummaryQueue},
    summary::SummaryWorker,
    tls::DecryptedRecords,
};
use crate::protocol::event::counted;

/// Batches of packets that are searched for servers on other ports.
const PROBED_BATCHES: usize = 32;

impl Session {
    /// One sentence that describes what a capture without exchanges contains instead.
    pub fn explain_no_exchanges(&self) -> String {
        let index = self.index();
        let packets = index.n_packets();
        if let Some(name) = self.capture.names().next()
            && packets == 0
            && self.capture.is_live()
        {
            return format!("no Kafka messages: {name} had no traffic");
        }
        let n_failed = index.failed_connections().count();
        if n_failed > 0 {
            let failed = counted(n_failed, "connection");
            return format!(
                "no Kafka messages: the proxy could not forward {failed}; check says why"
            );
        }
        let connections = index.connections().len();
        let is_failed = |n| {
            let handshake = index.timeline(n).map(|timeline| timeline.handshake);
            matches!(handshake, Some(Handshake::Refused | Handshake::TimedOut))
        };
        let n_failed = index.numbered_connections().filter(|&(_, n)| is_failed(n)).count();
        if 2 * n_failed > connections {
            let failed = counted(n_failed, "connection attempt");
            return format!("no Kafka messages: {failed} failed; check has the details");
        }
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
            (n, protocols) => {
                format!("{packets} packets and {n} TCP connections ({})", protocols.join(", "))
            }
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
            is_one_sided && connection.protocol.is_none_or(|protocol| protocol == Protocol::Unknown)
        };
        if ports.is_empty() && index.connections().iter().any(is_undecided) {
            format!(
                "no Kafka messages in {found}; to decode short responses without their \
                 requests, pass the broker's port with --port"
            )
        } else if ports.is_empty() {
            format!("no Kafka messages in {found}")
        } else {
            let others = Vec::from_iter(self.server_ports().iter().map(u16::to_string));
            let found = match others.as_slice() {
                [] if connections == 0 => format!("{packets} packets, none with TCP data there"),
                [] => found,
                [only] => format!("the Kafka server is on port {only}"),
                [rest @ .., last] => {
                    format!("Kafka servers are on ports {} and {last}", rest.join(", "))
                }
            };
            format!("no Kafka messages with a server on port {}: {found}", ports.join(" or "))
        }
    }

    /// The ports of the Kafka servers at the start of the capture, whatever the options select.
    fn server_ports(&self) -> BTreeSet<u16> {
        let options = Options { ports: Vec::new(), ..self.options.clone() };
        let (decrypted, cluster) = (DecryptedRecords::default(), Mutex::default());
        let (mut index, mut summariser) = (Index::default(), NoSummary);
        let reader =
            SegmentReader::new(&self.capture, &[], OrderedPackets::in_window(&self.capture));
        let worker = SummaryWorker::new(&mut summariser, &cluster);
        let scheduler = Scheduler::new(reader, ReadAhead::Disabled, worker);
        let summaries = SummaryQueue::new(&scheduler);
        let mut indexer = Indexer::new(&self.capture, &options, self.rules, &decrypted, summaries);
        for mut batch in std::iter::from_fn(|| scheduler.next_segments()).take(PROBED_BATCHES) {
            indexer.process(&mut batch, &mut index);
            if batch.more != MorePackets::Yes {
                break;
            }
        }
        indexer.finish(&mut index);
        let kafka = index.connections().iter().filter(|it| it.n_exchanges > 0);
        kafka.map(|connection| connection.server.port).collect()
    }
}
