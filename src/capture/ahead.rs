//! What a walk over a map will come to next, brought in before it is looked at.
//!
//! Pages come into the page tables by the window and leave them again, which costs a fraction of the
//! page faults and keeps the process small. Their bytes come into the processor's cache a little in
//! front of the walk: one that jumps from header to header would wait for each of them.

use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};

use super::source::Source;
use crate::wire::prefetch_front;

/// Pages that come in together.
const WINDOW: usize = 1 << 20;

/// Bytes in front of a walk that somebody who has nothing better to do brings in.
const AHEAD: usize = WINDOW;

/// Bytes behind what was brought in last that stay: others still look at the packets in them.
const KEPT: usize = AHEAD + 4 * WINDOW;

/// Bytes after which a walk says where it is.
const STEP: usize = 32 << 10;

/// So far in front of a walk bytes are asked for from memory.
const FETCHED: usize = 4 << 10;

/// Asks for as many bytes in front of a walk as it is about to pass: `len` of the `rest`.
#[inline(always)]
pub(super) fn fetch(rest: &[u8], len: usize) {
    if let Some(later) = rest.get(FETCHED..) {
        prefetch_front(later, len);
    }
}

/// The part of a map that a walk is in. What it says is only used to be in time: another walk over
/// the same map may disturb it.
#[derive(Debug, Default)]
pub(super) struct Front {
    is_walked: AtomicBool,
    /// Where the walk is.
    at: AtomicUsize,
    /// Up to where pages were brought in, or are about to be by who has moved it.
    mapped: AtomicUsize,
}

/// The walk's own knowledge of what was brought in.
#[derive(Debug, Default)]
pub(super) struct Ahead {
    is_under_way: bool,
    next_step: usize,
}

impl Ahead {
    /// Brings in what follows `at`, the position of the walk; returns whether it was time to.
    #[inline]
    pub(super) fn slide(&mut self, source: &Source, at: usize) -> bool {
        let is_due = at >= self.next_step;
        if is_due {
            self.step(source, at);
        }
        is_due
    }

    #[inline(never)]
    fn step(&mut self, source: &Source, at: usize) {
        let front = source.front();
        if !self.is_under_way {
            self.is_under_way = true;
            front.mapped.store(at, Ordering::Relaxed);
            front.is_walked.store(true, Ordering::Relaxed);
        }
        front.at.store(at, Ordering::Relaxed);
        front.bring(source, WINDOW / 2);
        self.next_step = at + STEP;
    }

    /// Lets go what is still in the page tables.
    pub(super) fn leave(&self, source: &Source) {
        let front = source.front();
        front.is_walked.store(false, Ordering::Relaxed);
        let mapped = front.mapped.load(Ordering::Relaxed);
        let behind = mapped.saturating_sub(KEPT + WINDOW) & !0xfff;
        source.map().release(behind, mapped - behind);
    }
}

impl Front {
    /// Brings a window in for a walk that is under way and will need it soon; returns whether
    /// there was one. For any thread.
    pub(super) fn help(&self, source: &Source) -> bool {
        self.is_walked.load(Ordering::Relaxed) && self.bring(source, AHEAD)
    }

    /// Brings the next window in if the walk is within `distance` of it and nobody else has done so.
    fn bring(&self, source: &Source, distance: usize) -> bool {
        let at = self.at.load(Ordering::Relaxed);
        let mapped = self.mapped.load(Ordering::Relaxed);
        if at + distance < mapped {
            return false;
        }
        let end_of =
            |from: usize| from.saturating_add(WINDOW).min(source.filled().0 as usize) & !0xfff;
        let from = mapped.max(at & !0xfff);
        if end_of(from) <= from {
            return false;
        }
        source.check_length();
        let end = end_of(from);
        let order = Ordering::Relaxed;
        if end <= from
            || self
                .mapped
                .compare_exchange(mapped, end, order, order)
                .is_err()
        {
            return false;
        }
        if let Some(behind) = from.checked_sub(KEPT) {
            source.map().release(behind, WINDOW);
        }
        source.map().prefetch(from, end - from);
        true
    }
}
