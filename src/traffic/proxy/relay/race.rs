//! Finds the broker that takes a client's connection, so that a hung one does not block the others.
//!
//! Brokers are tried in order, those that failed last at the end. The next is started when one has
//! failed or is slow, and the first to show life wins: with its TLS handshake, or with its response
//! to the client's ApiVersions request. Only that request, which has no effect, is sent to several.

use std::io::Read;
use std::net::{SocketAddr, TcpStream};
use std::sync::{Arc, mpsc};
use std::thread;
use std::time::{Duration, Instant};

use crate::platform::abort_connection;
use crate::protocol::schema::ApiKey;
use crate::traffic::capture::{ResetCause, SegmentKind};
use crate::traffic::proxy::{
    BrokerAddress,
    certificates::TlsSettings,
    failure::{Failure, FailureKind, has_left},
    recorder::{Recorder, Recording, Sender},
    upstream::{Dialer, SETUP_TIMEOUT, Unreached, Upstream},
};

/// How long a broker has before the next one is tried as well: twice the Connection Attempt Delay
/// of RFC 8305, because a response takes a second round trip.
const ATTEMPT_DELAY: Duration = Duration::from_millis(500);

/// How long a client has to send its first request.
const GREETING_TIMEOUT: Duration = Duration::from_millis(250);

/// Far more than an ApiVersions request has.
const MAX_GREETING_LEN: usize = 4096;

pub(super) struct Winner<'p> {
    pub(super) broker: &'p BrokerAddress,
    pub(super) upstream: Upstream,
    pub(super) recording: Arc<Recording>,
    /// The request that has already been read from the client, recorded and forwarded, if any.
    pub(super) greeting: Vec<u8>,
}

struct Race<'p, 'c> {
    client: &'c TcpStream,
    peer: SocketAddr,
    recorder: &'p Recorder,
    greeting: Vec<u8>,
    attempts: Vec<Attempt<'p>>,
}

struct Attempt<'p> {
    broker: &'p BrokerAddress,
    start: Instant,
    progress: Progress,
}

enum Progress {
    Connecting,
    Open(Box<Upstream>, Arc<Recording>),
    /// Also how long that took.
    Failed(Unreached, Duration),
}

enum Event {
    Connected(Result<Box<Upstream>, Unreached>),
    /// The broker has sent something, or closed the connection.
    Readable,
}

/// Connects to one of `brokers`, and reports those that failed.
pub(super) fn connect<'p>(
    client: &TcpStream,
    brokers: &'p [BrokerAddress],
    tls: Option<&TlsSettings>,
    recorder: &'p Recorder,
) -> Option<Winner<'p>> {
    let peer = client.peer_addr().ok()?;
    let needs_greeting = brokers.len() > 1 && tls.is_none();
    let greeting = needs_greeting.then(|| take_greeting(client));
    let mut race = Race {
        client,
        peer,
        recorder,
        greeting: greeting.flatten().unwrap_or_default(),
        attempts: Vec::new(),
    };
    let mut brokers = Vec::from_iter(brokers);
    brokers.sort_by_cached_key(|broker| recorder.last_failure(broker));
    let winner_idx = race.run(&brokers, tls);
    race.finish(winner_idx)
}

/// Reads the client's first request, if that is ApiVersions and arrives in one piece.
fn take_greeting(mut client: &TcpStream) -> Option<Vec<u8>> {
    let mut bytes = vec![0; MAX_GREETING_LEN];
    client.set_read_timeout(Some(GREETING_TIMEOUT)).ok()?;
    let peeked = client.peek(&mut bytes);
    client.set_read_timeout(None).ok()?;
    let (size, rest) = bytes.get(..peeked.ok()?)?.split_first_chunk()?;
    let request = rest.get(..usize::try_from(i32::from_be_bytes(*size)).ok()?)?;
    if !request.starts_with(&ApiKey::API_VERSIONS.0.to_be_bytes()) {
        return None;
    }
    let len = size.len() + request.len();
    bytes.truncate(len);
    client.read_exact(&mut bytes).ok().map(|()| bytes)
}

impl<'p> Race<'p, '_> {
    /// Returns the index of the attempt that won.
    fn run(&mut self, brokers: &[&'p BrokerAddress], tls: Option<&TlsSettings>) -> Option<usize> {
        let (sender, events) = mpsc::channel();
        let (mut untried, mut due) = (brokers.iter(), Instant::now());
        loop {
            if Instant::now() >= due {
                due = Instant::now() + ATTEMPT_DELAY;
                match untried.next() {
                    Some(broker) => self.start(broker, tls, &sender),
                    None if self.attempts.iter().all(Attempt::has_failed) => return None,
                    // If all are silent, the client decides how long to wait.
                    None if self.attempts.last()?.start.elapsed() >= SETUP_TIMEOUT => {
                        if let Some(idx) = self.attempts.iter().position(Attempt::is_open) {
                            return Some(idx);
                        }
                    }
                    None => {}
                }
            }
            match events.recv_timeout(due.saturating_duration_since(Instant::now())) {
                Ok((idx, Event::Connected(Ok(upstream)))) => {
                    self.open(idx, upstream)?;
                    if self.greeting.is_empty() {
                        return Some(idx);
                    }
                }
                Ok((idx, Event::Connected(Err(unreached)))) => {
                    let attempt = self.attempts.get_mut(idx)?;
                    attempt.progress = Progress::Failed(unreached, attempt.start.elapsed());
                    due = Instant::now();
                }
                Ok((idx, Event::Readable)) => return Some(idx),
                Err(_) => {}
            }
        }
    }

    /// Connects on a thread of its own, which nobody waits for once another attempt has won.
    fn start(
        &mut self,
        broker: &'p BrokerAddress,
        tls: Option<&TlsSettings>,
        events: &mpsc::Sender<(usize, Event)>,
    ) {
        let (idx, awaits_response) = (self.attempts.len(), !self.greeting.is_empty());
        self.attempts.push(Attempt {
            broker,
            start: Instant::now(),
            progress: Progress::Connecting,
        });
        let started = Dialer::new(broker, tls).and_then(|dialer| {
            let events = events.clone();
            let attempt = move || {
                let connected = dialer.connect().map(Box::new);
                let upstream = connected.as_ref().ok().filter(|_| awaits_response);
                let watched = upstream.map(|upstream| upstream.socket.try_clone());
                if events.send((idx, Event::Connected(connected))).is_ok()
                    && let Some(socket) = watched
                {
                    let _ = socket.and_then(|socket| socket.peek(&mut [0]));
                    let _ = events.send((idx, Event::Readable));
                }
            };
            let spawned = thread::Builder::new().spawn(attempt);
            spawned.map_err(|error| Failure::with_cause(FailureKind::TooMany, error.to_string()))
        });
        if let Err(failure) = started {
            let _ = events.send((idx, Event::Connected(Err(failure.into()))));
        }
    }

    fn open(&mut self, idx: usize, upstream: Box<Upstream>) -> Option<()> {
        let attempt = self.attempts.get_mut(idx)?;
        // The addresses of a packet have one family.
        let source = if self.peer.ip().to_canonical().is_ipv4() == upstream.address.is_ipv4() {
            self.peer
        } else {
            upstream.socket.local_addr().unwrap_or(self.peer)
        };
        let recording = self.recorder.open(source, upstream.address, &attempt.broker.host);
        if !self.greeting.is_empty() {
            recording.data(Sender::Client, &self.greeting);
            // A read sees the same error.
            let _ = upstream.write_all(&self.greeting);
        }
        attempt.progress = Progress::Open(upstream, recording);
        Some(())
    }

    /// Ends the other attempts, and reports those that failed or kept the client waiting.
    fn finish(self, winner_idx: Option<usize>) -> Option<Winner<'p>> {
        let is_harmless =
            self.greeting.is_empty() && winner_idx != Some(0) && has_left(self.client);
        let mut winner = None;
        for (idx, attempt) in self.attempts.into_iter().enumerate() {
            let (broker, is_later) = (attempt.broker, winner.is_some());
            let (mut failure, mut wait) =
                (Failure::of_kind(FailureKind::Unanswered), attempt.start.elapsed());
            let (mut address, mut recorded) = (None, None);
            match attempt.progress {
                Progress::Open(upstream, recording) if winner_idx == Some(idx) => {
                    winner = Some((broker, *upstream, recording));
                    continue;
                }
                Progress::Open(upstream, recording) => {
                    abort_connection(&upstream.socket);
                    if is_later {
                        recording.segment(Sender::Client, SegmentKind::Reset, &[]);
                        continue;
                    }
                    recorded = Some(recording);
                }
                Progress::Connecting if is_later => continue,
                Progress::Connecting => {}
                Progress::Failed(unreached, elapsed) => {
                    (address, failure, wait) = (unreached.address, unreached.failure, elapsed);
                }
            }
            self.recorder.distrust(broker);
            if is_harmless {
                continue;
            }
            let warning = format!("cannot connect to {broker}: {failure}");
            let cause = ResetCause {
                failure,
                broker: broker.to_string(),
                wait,
                is_skipped: winner_idx.is_some(),
            };
            let address = address.map(|address| (address, broker.host.as_str()));
            match recorded {
                Some(recording) => recording.fail(Sender::Client, &cause),
                None => self.recorder.fail_attempt(self.client, address, &cause),
            }
            self.recorder.warn(warning);
        }
        let (broker, upstream, recording) = winner?;
        Some(Winner { broker, upstream, recording, greeting: self.greeting })
    }
}

impl Attempt<'_> {
    fn has_failed(&self) -> bool {
        matches!(self.progress, Progress::Failed(..))
    }

    fn is_open(&self) -> bool {
        matches!(self.progress, Progress::Open(..))
    }
}
