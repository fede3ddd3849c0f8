//! Maps the pages of an input ahead of its reader and unmaps them afterwards.
//!
//! Populating the page tables a window at a time avoids most page faults, and releasing old windows
//! keeps the resident set small.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use super::source::Source;

/// Bytes mapped at a time.
const WINDOW_LEN: usize = 1 << 20;

/// How far ahead of the reader an idle worker thread maps.
const ASSIST_DISTANCE: usize = WINDOW_LEN;

/// Bytes that stay mapped before the newest window, because other threads still read those packets.
const RETAINED_LEN: usize = ASSIST_DISTANCE + 4 * WINDOW_LEN;

/// The reader publishes its position at intervals of this many bytes.
const REPORT_INTERVAL: usize = 32 << 10;

/// The read-ahead state of an input, shared between threads. It only affects speed, so concurrent
/// readers may overwrite it.
#[derive(Debug, Default)]
pub(crate) struct SharedReadahead {
    has_reader: AtomicBool,
    /// The reader's position.
    at: AtomicUsize,
    /// End of the range that is mapped or that a thread has claimed for mapping.
    mapped: AtomicUsize,
}

/// A reader's private read-ahead state.
#[derive(Debug, Default)]
pub(crate) struct Readahead {
    has_started: bool,
    next_step: usize,
}

impl Readahead {
    /// Maps the pages after the reader's position `at` if that is due; returns whether it was.
    #[inline]
    pub(crate) fn advance(&mut self, source: &Source, at: usize) -> bool {
        let is_due = at >= self.next_step;
        if is_due {
            self.step(source, at);
        }
        is_due
    }

    #[inline(never)]
    fn step(&mut self, source: &Source, at: usize) {
        let readahead = source.readahead();
        if !self.has_started {
            self.has_started = true;
            readahead.mapped.store(at, Ordering::Relaxed);
            readahead.has_reader.store(true, Ordering::Relaxed);
        }
        readahead.at.store(at, Ordering::Relaxed);
        readahead.map_next_window(source, WINDOW_LEN / 2);
        self.next_step = at + REPORT_INTERVAL;
    }

    /// Unmaps the remaining pages.
    pub(crate) fn release(&self, source: &Source) {
        let readahead = source.readahead();
        readahead.has_reader.store(false, Ordering::Relaxed);
        let mapped = readahead.mapped.load(Ordering::Relaxed);
        let release_from = mapped.saturating_sub(RETAINED_LEN + WINDOW_LEN) & !0xfff;
        source.map().release(release_from, mapped - release_from);
    }
}

impl SharedReadahead {
    /// Lets any thread map the next window for an active reader; returns whether there was one to
    /// map.
    pub(crate) fn assist(&self, source: &Source) -> bool {
        self.has_reader.load(Ordering::Relaxed) && self.map_next_window(source, ASSIST_DISTANCE)
    }

    /// Maps the next window if the reader is within `distance` of it and no other thread has
    /// claimed it.
    fn map_next_window(&self, source: &Source, distance: usize) -> bool {
        let at = self.at.load(Ordering::Relaxed);
        let mapped = self.mapped.load(Ordering::Relaxed);
        if at + distance < mapped {
            return false;
        }
        let end_of =
            |from: usize| from.saturating_add(WINDOW_LEN).min(source.filled().0 as usize) & !0xfff;
        let from = mapped.max(at & !0xfff);
        if end_of(from) <= from {
            return false;
        }
        source.check_length();
        let end = end_of(from);
        let order = Ordering::Relaxed;
        if end <= from || self.mapped.compare_exchange(mapped, end, order, order).is_err() {
            return false;
        }
        if let Some(release_from) = from.checked_sub(RETAINED_LEN) {
            source.map().release(release_from, WINDOW_LEN);
        }
        source.map().populate(from, end - from);
        true
    }
}
