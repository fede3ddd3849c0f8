//! Counts the comments of a pcapng file, once for all of its readers.

use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use crate::traffic::capture::format::options::Options;

#[derive(Debug, Default)]
pub(crate) struct CommentCount {
    /// The blocks before this offset have been counted.
    counted_to: AtomicU64,
    on_packets: AtomicU64,
    /// Those on sections and interfaces.
    others: AtomicU64,
}

impl CommentCount {
    /// Counts the comments in the `options` of the packet block at offset `at`.
    #[inline]
    pub(crate) fn add_packet(&self, at: u64, options: Options<'_>) {
        if !options.is_empty() {
            self.add(&self.on_packets, at, options);
        }
    }

    /// Counts the comments in the `options` of the section header or interface at offset `at`.
    pub(crate) fn add_other(&self, at: u64, options: Options<'_>) {
        self.add(&self.others, at, options);
    }

    fn add(&self, count: &AtomicU64, at: u64, options: Options<'_>) {
        let n = options.n_comments();
        if n > 0 && self.counted_to.fetch_max(at + 1, Relaxed) <= at {
            count.fetch_add(n as u64, Relaxed);
        }
    }

    pub(crate) fn n_on_packets(&self) -> u64 {
        self.on_packets.load(Relaxed)
    }

    pub(crate) fn total(&self) -> u64 {
        self.n_on_packets() + self.others.load(Relaxed)
    }
}
