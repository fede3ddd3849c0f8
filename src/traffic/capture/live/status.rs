//! What is known about a live capture so far.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::{Mutex, MutexGuard};

/// Where the packets come from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum LiveSource {
    Interface { name: String, program: &'static str, filter: String },
    Proxy { listener: SocketAddr },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct LiveStatus {
    pub(crate) source: LiveSource,
    /// The `security.protocol` that a client of the proxy needs, if its configuration is known.
    client_protocol: Option<&'static str>,
    /// The bootstrap server for a client of the proxy, if it is not the listening address.
    client_bootstrap: Option<String>,
    /// Packets that never reached the capture; `None` until the source reports them.
    pub(crate) n_dropped: Option<u64>,
    /// Packets that are only in the file, because their analysis fell behind.
    pub(crate) n_skipped: u64,
    /// The names of the oldest and the newest file that was written.
    pub(crate) files: Option<(String, String)>,
    /// What the source has told the user, such as the ports that it has opened. It only grows.
    pub(crate) information: Vec<String>,
    /// The recent warnings of the source, and the number of all.
    pub(crate) warnings: Vec<(Instant, String)>,
    pub(crate) n_warnings: usize,
    /// Why capturing stopped prematurely.
    pub(crate) failure: Option<String>,
    /// Why the file lacks packets that the spool received, and since when.
    pub(crate) copy_failure: Option<String>,
    /// Whether the user has saved packets, unredacted, to another file.
    pub(crate) is_saved: bool,
    pub(super) is_stopping: bool,
    /// When the source last delivered packets.
    pub(super) last_delivery: Instant,
    /// Whether the packets have ended.
    pub(crate) has_ended: bool,
}

/// A handle for reading the [`LiveStatus`], and stopping the source, on any thread.
#[derive(Clone, Debug)]
pub(crate) struct LiveMonitor(pub(super) Arc<Mutex<LiveStatus>>);

impl LiveStatus {
    pub(super) fn new(source: LiveSource) -> LiveStatus {
        LiveStatus {
            source,
            client_protocol: None,
            client_bootstrap: None,
            n_dropped: None,
            n_skipped: 0,
            files: None,
            information: Vec::new(),
            warnings: Vec::new(),
            n_warnings: 0,
            failure: None,
            copy_failure: None,
            is_saved: false,
            is_stopping: false,
            last_delivery: Instant::now(),
            has_ended: false,
        }
    }

    /// What a client of the proxy has to be given.
    pub(crate) fn client_settings(&self, listener: SocketAddr) -> String {
        let protocol = match self.client_protocol {
            Some(protocol) => format!("{protocol} in a copy of its configuration"),
            None => "PLAINTEXT (SASL_PLAINTEXT if it uses SASL)".to_owned(),
        };
        let server = self.client_bootstrap.clone().unwrap_or_else(|| listener.to_string());
        format!("bootstrap.servers={server} and security.protocol={protocol}")
    }

    pub(crate) fn is_proxy(&self) -> bool {
        matches!(self.source, LiveSource::Proxy { .. })
    }

    /// A sentence about dropped packets, if there are any.
    pub(crate) fn drop_warning(&self) -> Option<String> {
        let packets = |n: u64, fate: &str| match n {
            0 => None,
            1 => Some(format!("1 packet {fate}")),
            n => Some(format!("{n} packets {fate}")),
        };
        let fate = if self.is_proxy() {
            "only forwarded, as recording fell behind"
        } else {
            "dropped by the kernel"
        };
        let dropped = packets(self.n_dropped.unwrap_or(0), fate);
        let skipped = packets(self.n_skipped, "only written to the file, as analysis fell behind");
        let both = dropped.into_iter().chain(skipped);
        both.reduce(|one, other| format!("{one} and {other}"))
    }
}

impl LiveMonitor {
    pub(crate) fn status(&self) -> LiveStatus {
        self.lock().clone()
    }

    /// How long the source has been running without a packet. It is zero once the source has been asked
    /// to stop, and `None` if that has ended by itself.
    pub(crate) fn silence(&self) -> Option<Duration> {
        let status = self.lock();
        if status.is_stopping {
            return Some(Duration::ZERO);
        }
        (!status.has_ended).then(|| status.last_delivery.elapsed())
    }

    /// Names the address at which a client reaches the proxy.
    pub(crate) fn advertise(&self, bootstrap: String) {
        self.lock().client_bootstrap = Some(bootstrap);
    }

    /// Adds what the proxy's options and the configuration of its client have shown.
    pub(crate) fn advise(&self, client_protocol: Option<&'static str>, warnings: Vec<String>) {
        let mut status = self.lock();
        status.client_protocol = client_protocol;
        for text in warnings {
            status.warnings.push((Instant::now(), text));
            status.n_warnings += 1;
        }
    }

    /// Asks the source to end. The reader still yields its last packets.
    pub(crate) fn stop(&self) {
        self.lock().is_stopping = true;
    }

    /// Records that the user has saved packets without redacting them.
    pub(crate) fn set_saved(&self) {
        self.lock().is_saved = true;
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, LiveStatus> {
        self.0.lock()
    }
}
