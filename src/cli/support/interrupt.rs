//! Treats the first SIGINT or SIGTERM as the end of live input. A second one kills the process.

use std::{
    io,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

use signal_hook::{
    consts::{SIGINT, SIGTERM},
    flag,
};

/// How long to keep reading after a signal. The process writing to the pipe is interrupted too, and
/// may still have to flush its buffers.
const GRACE_PERIOD: Duration = Duration::from_millis(300);

/// Tracks whether, and since when, the process has been interrupted.
pub(in crate::cli) struct Interrupt {
    is_signalled: Arc<AtomicBool>,
    first_seen: Option<Instant>,
}

impl Interrupt {
    /// Installs the signal handlers.
    pub(in crate::cli) fn register() -> io::Result<Interrupt> {
        let is_signalled = Arc::new(AtomicBool::new(false));
        for signal in [SIGINT, SIGTERM] {
            flag::register_conditional_default(signal, Arc::clone(&is_signalled))?;
            flag::register(signal, Arc::clone(&is_signalled))?;
        }
        Ok(Interrupt {
            is_signalled,
            first_seen: None,
        })
    }

    /// Whether a signal has arrived and the grace period has passed. Must be polled regularly.
    pub(in crate::cli) fn should_stop(&mut self) -> bool {
        self.is_signalled.load(Ordering::Relaxed)
            && self.first_seen.get_or_insert_with(Instant::now).elapsed() >= GRACE_PERIOD
    }
}
