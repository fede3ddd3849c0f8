//! Records the bytes of proxied connections as packets between the client and the broker.

use std::collections::HashSet;
use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};

use crate::traffic::capture::{MadeUpSegment, PacketFeed, SegmentKind};

pub(super) struct Recorder {
    feed: PacketFeed,
    n_connections: AtomicUsize,
    /// The addresses whose names have been recorded.
    named: Mutex<HashSet<IpAddr>>,
}

/// An end of a proxied connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sender {
    Client,
    Broker,
}

/// The recording of one connection.
pub(super) struct Recording<'r> {
    feed: &'r PacketFeed,
    /// The address and next sequence number of the client and of the broker.
    ends: Mutex<[(SocketAddr, u32); 2]>,
}

impl Recorder {
    pub(super) fn new(feed: PacketFeed) -> Recorder {
        Recorder {
            feed,
            n_connections: AtomicUsize::new(0),
            named: Mutex::default(),
        }
    }

    /// Reports that the connection of `client`, which was meant for one of `brokers`, has failed.
    pub(super) fn fail(
        &self,
        _client: &std::net::TcpStream,
        _brokers: &[super::BrokerAddress],
        failure: &super::failure::Failure,
    ) {
        self.warn(failure.to_string());
    }

    pub(super) fn inform(&self, text: String) {
        self.feed.inform(text);
    }

    pub(super) fn warn(&self, text: String) {
        self.feed.warn(text);
    }

    /// Records the opening of a connection to `broker`, the address of `host`.
    pub(super) fn open(&self, client: SocketAddr, broker: SocketAddr, host: &str) -> Recording<'_> {
        let mut named = self.named.lock().unwrap_or_else(PoisonError::into_inner);
        if host.parse::<IpAddr>().is_err() && named.insert(broker.ip()) {
            self.feed.add_host(broker.ip(), host);
        }
        let idx = self.n_connections.fetch_add(1, Ordering::Relaxed);
        let (client_seq, broker_seq) = MadeUpSegment::initial_seqs(idx);
        let mut ends = [(client, client_seq), (broker, broker_seq)];
        let handshake = [
            (Sender::Client, SegmentKind::Syn),
            (Sender::Broker, SegmentKind::SynAck),
        ];
        let packets =
            handshake.map(|(sender, kind)| advance(&mut ends, sender, kind, 0).packet(&[]));
        self.feed.add(&packets.map(Option::unwrap_or_default));
        Recording {
            feed: &self.feed,
            ends: Mutex::new(ends),
        }
    }
}

impl Recording<'_> {
    /// Records bytes. If recording has fallen behind, they leave a gap.
    pub(super) fn data(&self, sender: Sender, bytes: &[u8]) {
        for payload in bytes.chunks(MadeUpSegment::MAX_PAYLOAD) {
            self.segment(sender, SegmentKind::Data, payload);
        }
    }

    pub(super) fn segment(&self, sender: Sender, kind: SegmentKind, payload: &[u8]) {
        // Held until the packet is added, so that none acknowledges a later one.
        let mut ends = self.ends.lock().unwrap_or_else(PoisonError::into_inner);
        let segment = advance(&mut ends, sender, kind, payload.len());
        if !self.feed.drops_packet() {
            self.feed.add(segment.packet(payload).as_slice());
        }
    }
}

/// The next segment from `sender`, with `len` bytes of payload.
fn advance(
    [client, broker]: &mut [(SocketAddr, u32); 2],
    sender: Sender,
    kind: SegmentKind,
    len: usize,
) -> MadeUpSegment {
    let ((from, next), &(to, ack)) = match sender {
        Sender::Client => (client, &*broker),
        Sender::Broker => (broker, &*client),
    };
    let seq = std::mem::replace(next, next.wrapping_add((len + kind.n_flags()) as u32));
    MadeUpSegment {
        from: *from,
        to,
        seq,
        ack: Some(ack),
        kind,
    }
}
