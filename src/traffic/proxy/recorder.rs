//! Records proxied connections as packets between the client and the broker: their bytes, their
//! failures, and the time that a client did not read.

use std::collections::{HashMap, HashSet};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, TcpStream};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant, SystemTime};
use std::{process, thread};

use parking_lot::Mutex;

use super::BrokerAddress;
use super::failure::{Failure, FailureKind, has_left};
use crate::traffic::capture::{InitialSeqs, MadeUpSegment, PacketFeed, ResetCause, SegmentKind};

/// A write to the client that takes this long is blocked. Writes are looked at as often.
const MIN_BLOCKED: Duration = Duration::from_millis(50);

/// How often a zero window is repeated, so that a capture that ends meanwhile shows its length.
const ZERO_WINDOW_INTERVAL: Duration = Duration::from_secs(1);

const UNKNOWN_ADDRESS: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::UNSPECIFIED), 0);

pub(super) struct Recorder {
    feed: Arc<PacketFeed>,
    seqs: InitialSeqs,
    n_connections: AtomicUsize,
    /// The addresses whose names have been recorded.
    named: Mutex<HashSet<IpAddr>>,
    open: Arc<Mutex<Vec<Weak<Recording>>>>,
    last_failures: Mutex<HashMap<BrokerAddress, Instant>>,
}

/// An end of a proxied connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sender {
    Client,
    Broker,
}

/// The addresses of a client's connection to the proxy.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ClientEnds {
    peer: SocketAddr,
    local: SocketAddr,
}

impl ClientEnds {
    pub(super) fn of(client: &TcpStream) -> ClientEnds {
        ClientEnds {
            peer: client.peer_addr().map_or(UNKNOWN_ADDRESS, canonical),
            local: client.local_addr().map_or(UNKNOWN_ADDRESS, canonical),
        }
    }
}

/// The recording of one connection.
pub(super) struct Recording {
    feed: Arc<PacketFeed>,
    /// Held until a packet is added, so that none acknowledges a later one.
    state: Mutex<State>,
}

struct State {
    /// The address and next sequence number of the client and of the broker.
    ends: [(SocketAddr, u32); 2],
    /// When to record a zero window, if the current write to the client lasts until then.
    zero_window_due: Option<Instant>,
    is_window_closed: bool,
    is_reset: bool,
}

impl Recorder {
    pub(super) fn new(feed: PacketFeed) -> Recorder {
        let open: Arc<Mutex<Vec<Weak<Recording>>>> = Arc::default();
        let watched = Arc::downgrade(&open);
        thread::spawn(move || {
            while let Some(open) = watched.upgrade() {
                open.lock().retain(|recording| {
                    let recording = recording.upgrade();
                    recording.inspect(|it| it.note_blocked_write()).is_some()
                });
                thread::sleep(MIN_BLOCKED);
            }
        });
        Recorder {
            feed: Arc::new(feed),
            seqs: InitialSeqs::new((SystemTime::now(), process::id())),
            n_connections: AtomicUsize::new(0),
            named: Mutex::default(),
            open,
            last_failures: Mutex::default(),
        }
    }

    /// Reports that the connection of `client`, which was meant for one of `brokers`, has failed.
    pub(super) fn fail(&self, client: &TcpStream, brokers: &[BrokerAddress], failure: &Failure) {
        let is_unread = matches!(failure.kind, FailureKind::NotAdmitted | FailureKind::TooMany);
        if is_unread && has_left(client) {
            return;
        }
        let cause = ResetCause {
            failure: failure.clone(),
            broker: Vec::from_iter(brokers.iter().map(ToString::to_string)).join(","),
            wait: Duration::ZERO,
            is_skipped: false,
        };
        self.fail_attempt(client, None, &cause);
        self.warn(failure.to_string());
    }

    /// Records a connection that carried nothing. It goes to the address and host name of
    /// `broker`, or without one, to the proxy's own port.
    pub(super) fn fail_attempt(
        &self,
        client: &TcpStream,
        broker: Option<(SocketAddr, &str)>,
        cause: &ResetCause,
    ) {
        self.record_attempt(ClientEnds::of(client), broker, cause);
    }

    /// Like [`Self::fail_attempt`], for a socket that may be closed by now.
    pub(super) fn record_attempt(
        &self,
        client: ClientEnds,
        broker: Option<(SocketAddr, &str)>,
        cause: &ResetCause,
    ) {
        let (address, host) = broker.unwrap_or((client.local, ""));
        let mut state = self.begin(client.peer, address, host);
        let syn = state.advance(Sender::Client, SegmentKind::Syn, &[]);
        let (is_accepted, resetter) = match (broker, cause.failure.kind) {
            (None, _) => (true, Sender::Broker),
            (_, FailureKind::Refused) => (false, Sender::Broker),
            (_, FailureKind::TimedOut | FailureKind::Unreachable) => (false, Sender::Client),
            _ => (true, Sender::Client),
        };
        let mut packets = vec![syn];
        packets
            .extend(is_accepted.then(|| state.advance(Sender::Broker, SegmentKind::SynAck, &[])));
        packets.push(state.advance(resetter, SegmentKind::Reset, &cause.payload()));
        self.feed.add(&packets);
    }

    pub(super) fn before_end(&self, hook: impl Fn() + Send + Sync + 'static) {
        self.feed.before_end(hook);
    }

    pub(super) fn inform(&self, text: String) {
        self.feed.inform(text);
    }

    pub(super) fn warn(&self, text: String) {
        self.feed.warn(text);
    }

    /// Remembers that `broker` has failed, or has left a connection unanswered.
    pub(super) fn distrust(&self, broker: &BrokerAddress) {
        self.last_failures.lock().insert(broker.clone(), Instant::now());
    }

    pub(super) fn last_failure(&self, broker: &BrokerAddress) -> Option<Instant> {
        self.last_failures.lock().get(broker).copied()
    }

    /// Records the opening of a connection to `broker`, the address of `host`.
    pub(super) fn open(
        &self,
        client: SocketAddr,
        broker: SocketAddr,
        host: &str,
    ) -> Arc<Recording> {
        let mut state = self.begin(canonical(client), broker, host);
        self.feed.add(&[
            state.advance(Sender::Client, SegmentKind::Syn, &[]),
            state.advance(Sender::Broker, SegmentKind::SynAck, &[]),
        ]);
        let recording =
            Arc::new(Recording { feed: Arc::clone(&self.feed), state: Mutex::new(state) });
        self.open.lock().push(Arc::downgrade(&recording));
        recording
    }

    fn begin(&self, mut client: SocketAddr, broker: SocketAddr, host: &str) -> State {
        let mut named = self.named.lock();
        if !host.is_empty() && host.parse::<IpAddr>().is_err() && named.insert(broker.ip()) {
            self.feed.add_host(broker.ip(), host);
        }
        // The addresses of a packet have one family.
        match (client, broker) {
            (SocketAddr::V4(_), SocketAddr::V6(_)) => client.set_ip(Ipv6Addr::LOCALHOST.into()),
            (SocketAddr::V6(_), SocketAddr::V4(_)) => client.set_ip(Ipv4Addr::LOCALHOST.into()),
            _ => {}
        }
        let idx = self.n_connections.fetch_add(1, Ordering::Relaxed);
        let (client_seq, broker_seq) = self.seqs.of(idx);
        State {
            ends: [(client, client_seq), (broker, broker_seq)],
            zero_window_due: None,
            is_window_closed: false,
            is_reset: false,
        }
    }
}

impl Recording {
    /// Records bytes. If recording has fallen behind, they leave a gap.
    pub(super) fn data(&self, sender: Sender, bytes: &[u8]) {
        for payload in bytes.chunks(MadeUpSegment::MAX_PAYLOAD) {
            self.segment(sender, SegmentKind::Data, payload);
        }
    }

    pub(super) fn segment(&self, sender: Sender, kind: SegmentKind, payload: &[u8]) {
        let mut state = self.state.lock();
        // A stall is measured between bare ACKs, so one goes on either side of the client's data.
        let is_stalled = state.is_window_closed && sender == Sender::Client;
        if is_stalled {
            self.add(&mut state, sender, SegmentKind::ZeroWindow, &[]);
        }
        self.add(&mut state, sender, kind, payload);
        if is_stalled {
            self.add(&mut state, sender, SegmentKind::ZeroWindow, &[]);
        }
    }

    /// Ends the recording with a RST that has the cause, even if recording has fallen behind.
    pub(super) fn fail(&self, sender: Sender, cause: &ResetCause) {
        let mut state = self.state.lock();
        if !state.is_reset {
            let reset = state.advance(sender, SegmentKind::Reset, &cause.payload());
            self.feed.add(&[reset]);
        }
    }

    /// Runs a write to the client. While that blocks, the client's window is recorded as closed.
    pub(super) fn writing<T>(&self, write: impl FnOnce() -> T) -> T {
        self.state.lock().zero_window_due = Some(Instant::now() + MIN_BLOCKED);
        let written = write();
        let mut state = self.state.lock();
        state.zero_window_due = None;
        if std::mem::take(&mut state.is_window_closed) {
            self.add(&mut state, Sender::Client, SegmentKind::Data, &[]);
        }
        written
    }

    fn note_blocked_write(&self) {
        let (mut state, now) = (self.state.lock(), Instant::now());
        if state.zero_window_due.is_some_and(|due| due <= now) {
            state.zero_window_due = Some(now + ZERO_WINDOW_INTERVAL);
            state.is_window_closed = true;
            self.add(&mut state, Sender::Client, SegmentKind::ZeroWindow, &[]);
        }
    }

    fn add(&self, state: &mut State, sender: Sender, kind: SegmentKind, payload: &[u8]) {
        if state.is_reset {
            return;
        }
        let segment = state.next_segment(sender, kind, payload.len());
        if !self.feed.drops_packet() {
            self.feed.add(segment.packet(payload).as_slice());
        }
    }
}

impl State {
    /// The next packet from `sender`.
    fn advance(&mut self, sender: Sender, kind: SegmentKind, payload: &[u8]) -> Vec<u8> {
        let segment = self.next_segment(sender, kind, payload.len());
        segment.packet(payload).unwrap_or_default()
    }

    /// The next segment from `sender`, with `len` bytes of payload.
    fn next_segment(&mut self, sender: Sender, kind: SegmentKind, len: usize) -> MadeUpSegment {
        self.is_reset |= kind == SegmentKind::Reset;
        let [client, broker] = &mut self.ends;
        let ((from, next), &(to, ack)) = match sender {
            Sender::Client => (client, &*broker),
            Sender::Broker => (broker, &*client),
        };
        let seq = std::mem::replace(next, next.wrapping_add((len + kind.n_flags()) as u32));
        MadeUpSegment { from: *from, to, seq, ack: Some(ack), kind }
    }
}

fn canonical(address: SocketAddr) -> SocketAddr {
    SocketAddr::new(address.ip().to_canonical(), address.port())
}
