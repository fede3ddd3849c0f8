//! Forwards one connection, with a thread for each direction. A FIN or RST is passed on as such.

use std::io::{self, BufWriter, Read, Write};
use std::net::{Shutdown, SocketAddr, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;

use super::frames::{Pending, Requests, Responses};
use super::recorder::{Recorder, Recording, Sender};
use super::rewrite::LocalAddress;
use super::{BrokerAddress, certificates::TlsSettings, upstream::Upstream};
use crate::platform::abort_connection;
use crate::traffic::capture::{MadeUpSegment, SegmentKind};

const BUFFER_LEN: usize = 2 * MadeUpSegment::MAX_PAYLOAD;

/// The first bytes of a TLS handshake record and of an alert.
const TLS_HANDSHAKE: [u8; 2] = [22, 3];
const TLS_ALERT: [u8; 2] = [21, 3];

pub(super) struct Relay<'p> {
    client: TcpStream,
    broker: &'p BrokerAddress,
    upstream: Upstream,
    recorder: &'p Recorder,
    recording: Recording<'p>,
    pending: Pending,
    /// Whether a write has seen the RST of the client or of the broker. A read then sees only the end.
    is_reset: [AtomicBool; 2],
    is_aborted: AtomicBool,
}

impl<'p> Relay<'p> {
    /// Connects to the first of `brokers` that can be reached, and warns about the others.
    pub(super) fn connect(
        client: TcpStream,
        brokers: &'p [BrokerAddress],
        tls: Option<&TlsSettings>,
        recorder: &'p Recorder,
    ) -> Option<Relay<'p>> {
        let canonical = |it: SocketAddr| SocketAddr::new(it.ip().to_canonical(), it.port());
        let peer = canonical(client.peer_addr().ok()?);
        let _ = client.set_nodelay(true);
        let (broker, upstream) = brokers.iter().find_map(|broker| {
            let warn =
                |cause: &String| recorder.warn(format!("cannot connect to {broker}: {cause}"));
            Some((
                broker,
                Upstream::connect(broker, tls).inspect_err(warn).ok()?,
            ))
        })?;
        // The addresses of a packet have one family.
        let source = match peer.is_ipv4() == upstream.address.is_ipv4() {
            true => peer,
            false => upstream.socket.local_addr().unwrap_or(peer),
        };
        Some(Relay {
            client,
            broker,
            recording: recorder.open(source, upstream.address, &broker.host),
            upstream,
            recorder,
            pending: Pending::default(),
            is_reset: Default::default(),
            is_aborted: AtomicBool::new(false),
        })
    }

    /// Forwards until both directions have ended.
    pub(super) fn run(&self, local: LocalAddress<'_>) {
        thread::scope(|scope| {
            match thread::Builder::new().spawn_scoped(scope, || self.forward_requests()) {
                Ok(_) => self.forward_responses(local),
                Err(error) => self.refuse(&error.to_string()),
            }
        });
    }

    fn forward_requests(&self) {
        let (mut buffer, mut requests) = (vec![0; BUFFER_LEN], Requests::default());
        let mut is_first = true;
        let end = loop {
            let bytes = match read(&mut &self.client, &mut buffer) {
                Ok([]) => break Ok(()),
                Ok(bytes) => bytes,
                Err(error) => break Err(error),
            };
            // The broker's addresses would reach the client inside its own TLS.
            if std::mem::take(&mut is_first) && bytes.starts_with(&TLS_HANDSHAKE) {
                return self.refuse(
                    "the client uses TLS; set security.protocol to PLAINTEXT or SASL_PLAINTEXT, \
                     and leave TLS to --tls",
                );
            }
            self.recording.data(Sender::Client, bytes);
            let warning = requests.push(bytes, &self.pending);
            warning.into_iter().for_each(|it| self.recorder.warn(it));
            if self.upstream.write_all(bytes).is_err() {
                return self.is_reset(Sender::Broker).store(true, Ordering::Relaxed);
            }
        };
        if self.end(Sender::Client, &end) {
            self.upstream.close();
        }
    }

    fn forward_responses(&self, local: LocalAddress<'_>) {
        let (mut buffer, mut responses) = (vec![0; BUFFER_LEN], Responses::default());
        let (mut from, mut to) = (self.upstream.reader(), BufWriter::new(&self.client));
        let mut is_first = true;
        let end = loop {
            let bytes = match read(&mut from, &mut buffer) {
                Ok([]) => break Ok(()),
                Ok(bytes) => bytes,
                Err(error) => break Err(error),
            };
            if std::mem::take(&mut is_first) && bytes.starts_with(&TLS_ALERT) {
                self.recorder
                    .warn(format!("{} expects TLS; add --tls", self.broker));
            }
            self.recording.data(Sender::Broker, bytes);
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
                return self.refuse(&cause);
            }
        };
        // In TLS 1.3, a broker rejects the client's certificate after the handshake.
        if let Some(cause) = self
            .upstream
            .rejection(end.as_ref().err())
            .filter(|_| is_first)
        {
            self.recorder
                .warn(format!("cannot connect to {}: {cause}", self.broker));
        }
        let _ = to.write_all(&responses.finish()).and_then(|()| to.flush());
        if self.end(Sender::Broker, &end) {
            let _ = self.client.shutdown(Shutdown::Write);
        }
    }

    fn is_reset(&self, sender: Sender) -> &AtomicBool {
        let [client, broker] = &self.is_reset;
        if sender == Sender::Client {
            client
        } else {
            broker
        }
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

    fn refuse(&self, cause: &str) {
        self.recorder
            .warn(format!("closed a connection to {}: {cause}", self.broker));
        self.abort(Sender::Client);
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

/// The next bytes; none at the end.
fn read<'b>(from: &mut impl Read, buffer: &'b mut [u8]) -> io::Result<&'b [u8]> {
    loop {
        match from.read(buffer) {
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            len => return Ok(buffer.get(..len?).unwrap_or_default()),
        }
    }
}
