//! Forwards one connection, with a thread for each direction. A FIN or RST is passed on as such.

mod race;

use std::io::{self, BufWriter, Read, Write};
use std::net::{Shutdown, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::{sync::Arc, thread, time::Duration};

use super::failure::{Failure, FailureKind};
use super::frames::{Pending, Requests, Responses};
use super::recorder::{Recorder, Recording, Sender};
use super::rewrite::LocalAddress;
use super::{BrokerAddress, certificates::TlsSettings, upstream::Upstream};
use crate::platform::abort_connection;
use crate::traffic::capture::{MadeUpSegment, ResetCause, SegmentKind};

const BUFFER_LEN: usize = 2 * MadeUpSegment::MAX_PAYLOAD;

/// The first bytes of a TLS handshake record and of an alert.
const TLS_HANDSHAKE: [u8; 2] = [22, 3];
const TLS_ALERT: [u8; 2] = [21, 3];

pub(super) struct Relay<'p> {
    client: TcpStream,
    broker: &'p BrokerAddress,
    upstream: Upstream,
    recorder: &'p Recorder,
    recording: Arc<Recording>,
    pending: Pending,
    /// Whether a write has seen the RST of the client or of the broker. A read then sees only the end.
    is_reset: [AtomicBool; 2],
    is_aborted: AtomicBool,
    has_client_sent: AtomicBool,
    has_broker_sent: AtomicBool,
    /// Whether the client has closed its connection.
    has_client_left: AtomicBool,
}

impl<'p> Relay<'p> {
    /// Connects to one of `brokers`, and reports those that failed.
    pub(super) fn connect(
        client: TcpStream,
        brokers: &'p [BrokerAddress],
        tls: Option<&TlsSettings>,
        recorder: &'p Recorder,
    ) -> Option<Relay<'p>> {
        let _ = client.set_nodelay(true);
        let winner = race::connect(&client, brokers, tls, recorder)?;
        let pending = Pending::default();
        Requests::default().push(&winner.greeting, &pending);
        Some(Relay {
            client,
            broker: winner.broker,
            upstream: winner.upstream,
            recorder,
            recording: winner.recording,
            pending,
            is_reset: Default::default(),
            is_aborted: AtomicBool::new(false),
            has_client_sent: AtomicBool::new(!winner.greeting.is_empty()),
            has_broker_sent: AtomicBool::new(false),
            has_client_left: AtomicBool::new(false),
        })
    }

    /// Forwards until both directions have ended.
    pub(super) fn run(&self, local: LocalAddress<'_>) {
        thread::scope(|scope| {
            match thread::Builder::new().spawn_scoped(scope, || self.forward_requests()) {
                Ok(_) => self.forward_responses(local),
                Err(error) => {
                    self.refuse(Failure::with_cause(FailureKind::TooMany, error.to_string()))
                }
            }
        });
    }

    fn forward_requests(&self) {
        let (mut buffer, mut requests) = (vec![0; BUFFER_LEN], Requests::default());
        let end = loop {
            let bytes = match read(&mut &self.client, &mut buffer) {
                Ok([]) => break Ok(()),
                Ok(bytes) => bytes,
                Err(error) => break Err(error),
            };
            // The broker's addresses would reach the client inside its own TLS.
            let is_first = !self.has_client_sent.swap(true, Ordering::Relaxed);
            if is_first && bytes.starts_with(&TLS_HANDSHAKE) {
                return self.refuse(Failure::of_kind(FailureKind::ClientUsesTls));
            }
            self.recording.data(Sender::Client, bytes);
            let warning = requests.push(bytes, &self.pending);
            warning.into_iter().for_each(|it| self.recorder.warn(it));
            if self.upstream.write_all(bytes).is_err() {
                return self.is_reset(Sender::Broker).store(true, Ordering::Relaxed);
            }
        };
        self.has_client_left.store(true, Ordering::Relaxed);
        if self.has_client_sent.load(Ordering::Relaxed)
            && !self.has_broker_sent.load(Ordering::Relaxed)
        {
            self.recorder.distrust(self.broker);
        }
        if self.end(Sender::Client, &end) {
            self.upstream.close();
        }
    }

    fn forward_responses(&self, local: LocalAddress<'_>) {
        let (mut buffer, mut responses) = (vec![0; BUFFER_LEN], Responses::default());
        let (mut from, mut to) = (self.upstream.reader(), BufWriter::new(ToClient(self)));
        let end = loop {
            let bytes = match read(&mut from, &mut buffer) {
                Ok([]) => break Ok(()),
                Ok(bytes) => bytes,
                Err(error) => break Err(error),
            };
            self.recording.data(Sender::Broker, bytes);
            let is_first = !self.has_broker_sent.swap(true, Ordering::Relaxed);
            if is_first && bytes.starts_with(&TLS_ALERT) {
                self.report(Sender::Broker, Failure::of_kind(FailureKind::BrokerUsesTls));
            }
            let mut written = Ok(());
            let mut forward = |bytes: &[u8]| {
                if written.is_ok() {
                    written = to.write_all(bytes);
                }
            };
            let rewritten = responses.push(bytes, (&self.pending, local), &mut forward);
            if written.and_then(|()| to.flush()).is_err() {
                return self.is_reset(Sender::Client).store(true, Ordering::Relaxed);
            }
            if let Err(cause) = rewritten {
                return self.refuse(Failure::with_cause(FailureKind::NotRewritten, cause));
            }
        };
        if !self.has_broker_sent.load(Ordering::Relaxed) {
            self.explain_silence(end.as_ref().err());
        }
        let _ = to.write_all(&responses.finish()).and_then(|()| to.flush());
        if self.end(Sender::Broker, &end) {
            let _ = self.client.shutdown(Shutdown::Write);
        }
    }

    /// Reports why the broker ended a connection before any data, if it is known. In TLS 1.3, a
    /// broker rejects the client's certificate after the handshake. An error after the client has
    /// left is not a forwarding failure.
    fn explain_silence(&self, error: Option<&io::Error>) {
        if self.has_client_left.load(Ordering::Relaxed) {
            return;
        }
        self.recorder.distrust(self.broker);
        let reset = io::Error::from(io::ErrorKind::ConnectionReset);
        let is_reset = self.is_reset(Sender::Broker).load(Ordering::Relaxed);
        if let Some(failure) = self.upstream.rejection(error.or(is_reset.then_some(&reset))) {
            self.report(Sender::Broker, failure);
        }
    }

    fn is_reset(&self, sender: Sender) -> &AtomicBool {
        let [client, broker] = &self.is_reset;
        if sender == Sender::Client { client } else { broker }
    }

    /// Records how `sender` ended, and passes on a RST. Returns whether to pass on a FIN.
    fn end(&self, sender: Sender, end: &io::Result<()>) -> bool {
        if end.is_err() || self.is_reset(sender).load(Ordering::Relaxed) {
            self.abort(sender);
        }
        let is_orderly = !self.is_aborted.load(Ordering::Relaxed);
        if is_orderly {
            self.recording.segment(sender, SegmentKind::Fin, &[]);
        }
        is_orderly
    }

    fn refuse(&self, failure: Failure) {
        self.report(Sender::Client, failure);
        self.abort(Sender::Client);
    }

    /// Ends the recording with a RST from `sender` that has the failure, and warns about it.
    fn report(&self, sender: Sender, failure: Failure) {
        let warning = match sender {
            Sender::Client => format!("closed a connection to {}: {failure}", self.broker),
            Sender::Broker => format!("cannot connect to {}: {failure}", self.broker),
        };
        let cause = ResetCause {
            failure,
            broker: self.broker.to_string(),
            wait: Duration::ZERO,
            is_skipped: false,
        };
        self.recording.fail(sender, &cause);
        self.recorder.warn(warning);
    }

    /// Ends both directions. The sockets send a RST when they are closed.
    fn abort(&self, sender: Sender) {
        if self.is_aborted.swap(true, Ordering::Relaxed) {
            return;
        }
        self.recording.segment(sender, SegmentKind::Reset, &[]);
        abort_connection(&self.client);
        abort_connection(&self.upstream.socket);
    }
}

/// Writes to the client, and records the time for which that blocks.
struct ToClient<'r, 'p>(&'r Relay<'p>);

impl Write for ToClient<'_, '_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let ToClient(relay) = self;
        relay.recording.writing(|| (&relay.client).write(bytes))
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// The next bytes; none at the end.
fn read<'b>(from: &mut impl Read, buffer: &'b mut [u8]) -> io::Result<&'b [u8]> {
    loop {
        match from.read(buffer) {
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            len => return Ok(buffer.get(..len?).unwrap_or_default()),
        }
    }
}
