//! A connection to a broker, in plaintext or TLS, that one thread reads while another writes.

use std::io::{self, BufRead, BufReader, ErrorKind, Read, Write};
use std::net::{Shutdown, SocketAddr, TcpStream};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use rustls::ClientConnection;

use super::{BrokerAddress, certificates::TlsSettings, tls_refusal::refusal};

/// For connecting, and for each step of the handshake. The default of Kafka's
/// `socket.connection.setup.timeout.ms`.
const SETUP_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) struct Upstream {
    pub(super) socket: TcpStream,
    pub(super) address: SocketAddr,
    /// Never locked while waiting for the socket, except in the handshake.
    tls: Option<Mutex<ClientConnection>>,
    /// Set if the broker asks for a certificate and there is none.
    lacks_certificate: Arc<AtomicBool>,
}

impl Upstream {
    /// Connects and completes the TLS handshake, or says why that failed.
    pub(super) fn connect(
        broker: &BrokerAddress,
        tls: Option<&TlsSettings>,
    ) -> Result<Upstream, String> {
        let addresses = broker
            .resolve()
            .map_err(|error| format!("unknown host: {error}"))?;
        let mut connected = Err(ErrorKind::AddrNotAvailable.into());
        for address in addresses {
            let connect = |_| {
                Ok((
                    TcpStream::connect_timeout(&address, SETUP_TIMEOUT)?,
                    address,
                ))
            };
            connected = connected.or_else(connect);
        }
        let (socket, address) = connected.map_err(|error: io::Error| match error.kind() {
            ErrorKind::ConnectionRefused => "connection refused".to_owned(),
            _ => error.to_string(),
        })?;
        let _ = socket.set_nodelay(true);
        let mut upstream = Upstream {
            socket,
            address,
            tls: None,
            lacks_certificate: Arc::default(),
        };
        if let Some(settings) = tls {
            let mut tls = settings.connection(&broker.host, &upstream.lacks_certificate)?;
            // The writer's thread sends everything at once.
            tls.set_buffer_limit(None);
            upstream.shake_hands(&mut tls).map_err(|error| {
                upstream.rejection(Some(&error)).unwrap_or_else(|| {
                    format!("the TLS handshake failed: {error}; does this listener use TLS?")
                })
            })?;
            upstream.tls = Some(Mutex::new(tls));
        }
        Ok(upstream)
    }

    fn shake_hands(&self, tls: &mut ClientConnection) -> io::Result<()> {
        self.socket.set_read_timeout(Some(SETUP_TIMEOUT))?;
        while tls.is_handshaking() || tls.wants_write() {
            tls.complete_io(&mut &self.socket)
                .map_err(|error| match error.kind() {
                    ErrorKind::WouldBlock => ErrorKind::TimedOut.into(),
                    _ => error,
                })?;
        }
        self.socket.set_read_timeout(None)
    }

    /// The cause in TLS, if there is one, of a connection that ended before any data.
    pub(super) fn rejection(&self, error: Option<&io::Error>) -> Option<String> {
        let lacks_certificate = self.lacks_certificate.load(Ordering::Relaxed);
        refusal(error, lacks_certificate).map(|failure| failure.to_string())
    }

    fn tls(&self) -> Option<MutexGuard<'_, ClientConnection>> {
        Some(
            self.tls
                .as_ref()?
                .lock()
                .unwrap_or_else(PoisonError::into_inner),
        )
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
        self.tls()
            .into_iter()
            .for_each(|mut tls| tls.send_close_notify());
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
