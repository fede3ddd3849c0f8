//! What is known about a live capture so far.

use std::net::SocketAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

/// Where the packets come from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum LiveSource {
    Interface {
        name: String,
        program: &'static str,
        filter: String,
    },
    Proxy {
        listener: SocketAddr,
    },
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct LiveStatus {
    pub(crate) source: LiveSource,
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
    /// Why capturing or writing stopped prematurely.
    pub(crate) failure: Option<String>,
    /// Whether the file lacks packets that the spool received.
    pub(crate) is_copy_incomplete: bool,
    /// Whether the packets have ended.
    pub(crate) has_ended: bool,
}

/// A handle for reading the [`LiveStatus`] on any thread.
#[derive(Clone, Debug)]
pub(crate) struct LiveMonitor(pub(super) Arc<Mutex<LiveStatus>>);

impl LiveSource {
    /// What a client of the proxy has to be given.
    pub(crate) fn client_settings(listener: SocketAddr) -> String {
        format!(
            "bootstrap.servers={listener} and security.protocol=PLAINTEXT (SASL_PLAINTEXT if it \
             uses SASL)"
        )
    }
}

impl LiveStatus {
    pub(super) fn new(source: LiveSource) -> LiveStatus {
        LiveStatus {
            source,
            n_dropped: None,
            n_skipped: 0,
            files: None,
            information: Vec::new(),
            warnings: Vec::new(),
            n_warnings: 0,
            failure: None,
            is_copy_incomplete: false,
            has_ended: false,
        }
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
        let fate = match self.is_proxy() {
            true => "only forwarded, as recording fell behind",
            false => "dropped by the kernel",
        };
        let dropped = packets(self.n_dropped.unwrap_or(0), fate);
        let skipped = packets(
            self.n_skipped,
            "only written to the file, as analysis fell behind",
        );
        let both = dropped.into_iter().chain(skipped);
        both.reduce(|one, other| format!("{one} and {other}"))
    }
}

impl LiveMonitor {
    pub(crate) fn status(&self) -> LiveStatus {
        self.lock().clone()
    }

    pub(super) fn lock(&self) -> MutexGuard<'_, LiveStatus> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
