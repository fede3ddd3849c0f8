//! A connection to a broker, in plaintext or TLS, that one thread reads while another writes.

use std::io::{self, BufRead, BufReader, ErrorKind, Read, Write};
use std::net::{Shutdown, SocketAddr, TcpStream};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use parking_lot::{Mutex, MutexGuard};
use rustls::ClientConnection;

use super::failure::{Failure, FailureKind};
use super::{
    BrokerAddress,
    certificates::{MissingCertificate, TlsSettings},
    tls_refusal::refusal,
};

/// Allows for the SYNs at 0, 1 and 3 s (RFC 6298). The client's own retry comes sooner than the
/// next one would, and a short recording still shows the failure.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(4);

/// For each step of the handshake. The default of Kafka's `socket.connection.setup.timeout.ms`.
pub(super) const SETUP_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) struct Upstream {
    pub(super) socket: TcpStream,
    pub(super) address: SocketAddr,
    /// Never locked while waiting for the socket, except in the handshake.
    tls: Option<Mutex<ClientConnection>>,
    /// Set if the broker asks for a certificate and gets none.
    missing_certificate: Arc<OnceLock<MissingCertificate>>,
}

/// All that is needed to connect to a broker, on any thread.
pub(super) struct Dialer {
    broker: BrokerAddress,
    tls: Option<ClientConnection>,
    missing_certificate: Arc<OnceLock<MissingCertificate>>,
}

/// A broker to which there is no connection.
pub(super) struct Unreached {
    /// `None` if no address was tried.
    pub(super) address: Option<SocketAddr>,
    pub(super) failure: Failure,
}

impl From<Failure> for Unreached {
    fn from(failure: Failure) -> Unreached {
        Unreached { address: None, failure }
    }
}

impl Dialer {
    pub(super) fn new(
        broker: &BrokerAddress,
        tls: Option<&TlsSettings>,
    ) -> Result<Dialer, Failure> {
        let missing_certificate = Arc::default();
        let tls = tls.map(|settings| settings.connection(&broker.host, &missing_certificate));
        let tls = tls.transpose().map_err(|cause| Failure::new(FailureKind::Tls, cause, ""))?;
        Ok(Dialer { broker: broker.clone(), tls, missing_certificate })
    }

    /// Connects and completes the TLS handshake.
    pub(super) fn connect(self) -> Result<Upstream, Unreached> {
        let (socket, address) = connect_tcp(&self.broker)?;
        let _ = socket.set_nodelay(true);
        let mut upstream =
            Upstream { socket, address, tls: None, missing_certificate: self.missing_certificate };
        if let Some(mut tls) = self.tls {
            // The writer's thread sends everything at once.
            tls.set_buffer_limit(None);
            upstream.shake_hands(&mut tls).map_err(|error| Unreached {
                address: Some(address),
                failure: upstream.handshake_failure(&error),
            })?;
            upstream.tls = Some(Mutex::new(tls));
        }
        Ok(upstream)
    }
}

/// Tries each address of a broker. If all fail, the failure is that of the first IPv4 address,
/// since many hosts cannot use the others.
fn connect_tcp(broker: &BrokerAddress) -> Result<(TcpStream, SocketAddr), Unreached> {
    let addresses = broker.resolve().map_err(|error| {
        Failure::with_cause(FailureKind::UnknownHost, format!("unknown host: {error}"))
    })?;
    let mut errors = Vec::new();
    for address in addresses {
        match TcpStream::connect_timeout(&address, CONNECT_TIMEOUT) {
            Ok(socket) => return Ok((socket, address)),
            Err(error) => errors.push((address, error)),
        }
    }
    let clearest = errors.iter().min_by_key(|(address, _)| address.is_ipv6());
    let (address, error) = clearest.ok_or_else(|| Failure::of_kind(FailureKind::UnknownHost))?;
    Err(Unreached {
        address: Some(*address),
        failure: match error.kind() {
            ErrorKind::ConnectionRefused => Failure::of_kind(FailureKind::Refused),
            ErrorKind::TimedOut => Failure::of_kind(FailureKind::TimedOut),
            _ => Failure::with_cause(FailureKind::Unreachable, error.to_string()),
        },
    })
}

impl Upstream {
    fn shake_hands(&self, tls: &mut ClientConnection) -> io::Result<()> {
        self.socket.set_read_timeout(Some(SETUP_TIMEOUT))?;
        while tls.is_handshaking() || tls.wants_write() {
            tls.complete_io(&mut &self.socket).map_err(|error| match error.kind() {
                ErrorKind::WouldBlock => ErrorKind::TimedOut.into(),
                _ => error,
            })?;
        }
        self.socket.set_read_timeout(None)
    }

    /// The cause in TLS, if there is one, of a connection that ended before any data.
    pub(super) fn rejection(&self, error: Option<&io::Error>) -> Option<Failure> {
        refusal(error, self.missing_certificate.get().copied())
    }

    fn handshake_failure(&self, error: &io::Error) -> Failure {
        if error.kind() == ErrorKind::TimedOut {
            return Failure::with_cause(FailureKind::Unanswered, "the TLS handshake timed out");
        }
        self.rejection(Some(error)).unwrap_or_else(|| {
            let cause = format!("the TLS handshake failed: {error}");
            let fix = "check that this listener uses TLS, and leave out --tls if it does not";
            Failure::new(FailureKind::Tls, cause, fix)
        })
    }

    fn tls(&self) -> Option<MutexGuard<'_, ClientConnection>> {
        Some(self.tls.as_ref()?.lock())
    }

    pub(super) fn write_all(&self, bytes: &[u8]) -> io::Result<()> {
        let Some(mut tls) = self.tls() else {
            return (&self.socket).write_all(bytes);
        };
        tls.writer().write_all(bytes)?;
        let mut records = Vec::new();
        while tls.wants_write() {
            tls.write_tls(&mut records)?;
        }
        drop(tls);
        (&self.socket).write_all(&records)
    }

    /// Ends the direction to the broker.
    pub(super) fn close(&self) {
        self.tls().into_iter().for_each(|mut tls| tls.send_close_notify());
        // Both fail only if the broker has gone.
        let _ = self.write_all(&[]);
        let _ = self.socket.shutdown(Shutdown::Write);
    }

    pub(super) fn reader(&self) -> impl Read {
        UpstreamReader(self, BufReader::with_capacity(1 << 16, &self.socket))
    }
}

struct UpstreamReader<'u>(&'u Upstream, BufReader<&'u TcpStream>);

impl Read for UpstreamReader<'_> {
    fn read(&mut self, to: &mut [u8]) -> io::Result<usize> {
        let UpstreamReader(upstream, socket) = self;
        while let Some(mut tls) = upstream.tls() {
            // Decrypt what has arrived, within the limit that rustls has for unread plaintext.
            let mut len = 0;
            loop {
                let rest = to.get_mut(len..).unwrap_or_default();
                match tls.reader().read(rest) {
                    Ok(0) => return Ok(len),
                    Ok(n) => len += n,
                    Err(_) if socket.buffer().is_empty() => break,
                    Err(_) => {
                        tls.read_tls(socket)?;
                        tls.process_new_packets().map_err(io::Error::other)?;
                    }
                }
            }
            drop(tls);
            // Brokers often close without a close_notify alert.
            if len > 0 || socket.fill_buf()?.is_empty() {
                return Ok(len);
            }
        }
        socket.read(to)
    }
}
