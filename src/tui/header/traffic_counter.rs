//! Keeps the traffic totals up to date, with at most one background scan at a time.

use std::time::{Duration, Instant};

use crate::tui::source::traffic::{Traffic, TrafficScan};

/// Minimum time between two scans of a growing index.
const PAUSE: Duration = Duration::from_millis(200);

/// The latest totals, and the scan that refreshes them.
#[derive(Debug)]
pub(crate) struct TrafficCounter {
    /// `None` until a scan has found an exchange.
    traffic: Option<Traffic>,
    /// `None` while a worker thread has it.
    scan: Option<Box<TrafficScan>>,
    is_stale: bool,
    last_finished: Option<Instant>,
}

impl Default for TrafficCounter {
    fn default() -> TrafficCounter {
        TrafficCounter {
            traffic: None,
            scan: Some(Box::default()),
            is_stale: false,
            last_finished: None,
        }
    }
}

impl TrafficCounter {
    pub(crate) fn traffic(&self) -> Option<&Traffic> {
        self.traffic.as_ref()
    }

    /// Records that the index has changed.
    pub(crate) fn invalidate(&mut self) {
        self.is_stale = true;
    }

    /// The scan to advance, if the totals are stale and it is not already running.
    pub(crate) fn request(&mut self, is_indexing: bool) -> Option<Box<TrafficScan>> {
        let is_pausing = is_indexing && self.last_finished.is_some_and(|at| at.elapsed() < PAUSE);
        let scan = self.scan.take_if(|_| self.is_stale && !is_pausing)?;
        self.is_stale = false;
        Some(scan)
    }

    /// Takes back the advanced scan.
    pub(crate) fn finish(&mut self, scan: Box<TrafficScan>) {
        self.traffic = scan.traffic.duration().map(|_| scan.traffic.clone());
        self.scan = Some(scan);
        self.last_finished = Some(Instant::now());
    }
}
