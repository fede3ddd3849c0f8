//! Keeps the traffic totals and the short names up to date, with at most one background task for each.

use std::{
    thread,
    time::{Duration, Instant},
};

use crate::output::render::{NameSets, Names};
use crate::tui::source::traffic::{Traffic, TrafficScan};

/// Minimum time between two scans of a growing index.
const PAUSE: Duration = Duration::from_millis(200);

/// While the index grows, the pause after shortening the names is this many times as long as that took.
const PAUSE_FACTOR: u32 = 4;

/// The latest totals, and the scan that refreshes them.
#[derive(Debug)]
pub(crate) struct TrafficCounter {
    /// `None` until a scan has found an exchange.
    traffic: Option<Traffic>,
    /// `None` while a worker thread has it.
    scan: Option<Box<TrafficScan>>,
    is_stale: bool,
    last_finished: Option<Instant>,
    names: Names,
    /// The names that have no short forms yet, with all others.
    new_names: Option<NameSets>,
    /// When the task that shortens names was requested, while it runs.
    shortening_since: Option<Instant>,
    /// The earliest time for the next such task while the index grows.
    next_shortening: Instant,
}

impl Default for TrafficCounter {
    fn default() -> TrafficCounter {
        TrafficCounter {
            traffic: None,
            scan: Some(Box::default()),
            is_stale: false,
            last_finished: None,
            names: Names::default(),
            new_names: None,
            shortening_since: None,
            next_shortening: Instant::now(),
        }
    }
}

impl TrafficCounter {
    pub(crate) fn traffic(&self) -> Option<&Traffic> {
        self.traffic.as_ref()
    }

    pub(crate) fn names(&self) -> &Names {
        &self.names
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
    pub(crate) fn finish(&mut self, mut scan: Box<TrafficScan>) {
        self.new_names = scan.new_names.take().or(self.new_names.take());
        self.traffic = scan.traffic.duration().map(|_| scan.traffic.clone());
        self.scan = Some(scan);
        self.last_finished = Some(Instant::now());
    }

    /// The names to shorten, if some are new and no task is doing that.
    pub(crate) fn request_names(&mut self, is_indexing: bool) -> Option<NameSets> {
        let now = Instant::now();
        let is_due =
            self.shortening_since.is_none() && (!is_indexing || now >= self.next_shortening);
        let names = self.new_names.take_if(|_| is_due)?;
        self.shortening_since = Some(now);
        Some(names)
    }

    pub(crate) fn set_names(&mut self, names: Names) {
        let old = std::mem::replace(&mut self.names, names);
        if let Some(start) = self.shortening_since.take() {
            self.next_shortening = Instant::now() + start.elapsed() * PAUSE_FACTOR;
        }
        // Freeing the labels of many names would hold up the next key.
        drop(thread::Builder::new().spawn(move || drop(old)));
    }
}
