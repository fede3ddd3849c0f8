//! The latest segments of the connections that may get an alias, by their sequence numbers.

use std::iter;

use super::{
    evidence::{is_recent, is_repeat},
    tracked::Sighting,
};
use crate::traffic::net::Segment;

/// Capacity of the ring, which exceeds the packets that a host handles while it forwards one.
const MAX_SEGMENTS: usize = 1024;

/// Four for each segment, so that random numbers rarely share a bucket.
const BUCKET_BITS: u32 = MAX_SEGMENTS.ilog2() + 2;

/// The segments of a bucket that are compared. More occur only where many have equal numbers.
const MAX_COMPARED: usize = 16;

/// A ring of segments, with a hash table of chains through it. Segments are numbered from 1, and
/// a number whose place in the ring has been reused ends a chain.
#[derive(Debug, Default)]
pub(super) struct RecentSegments {
    ring: Vec<Entry>,
    /// The number of the latest segment in each bucket.
    buckets: Vec<usize>,
    n_added: usize,
}

#[derive(Debug)]
struct Entry {
    seen: (Segment, Sighting),
    /// The number of the previous segment in its bucket.
    previous: usize,
}

impl RecentSegments {
    pub(super) fn add(&mut self, segment: &Segment, sighting: Sighting) {
        self.buckets.resize(1 << BUCKET_BITS, 0);
        let idx = self.n_added % MAX_SEGMENTS;
        self.n_added += 1;
        let latest = self.buckets.get_mut(bucket(segment));
        let previous = latest.map_or(0, |latest| std::mem::replace(latest, self.n_added));
        let entry = Entry { seen: (*segment, sighting), previous };
        match self.ring.get_mut(idx) {
            Some(oldest) => *oldest = entry,
            None => self.ring.push(entry),
        }
    }

    /// The segment of the same connection that differs from `segment` in its endpoints only.
    pub(super) fn first_copy(&self, segment: &Segment, sighting: Sighting) -> Option<&Segment> {
        let mut candidates = self.with_numbers_of(segment);
        let found = candidates.find(|(earlier, it)| *it == sighting && is_repeat(earlier, segment));
        found.map(|(earlier, _)| earlier)
    }

    /// The segments with other endpoints but the numbers of `segment`, latest first.
    pub(super) fn with_numbers_of(
        &self,
        segment: &Segment,
    ) -> impl Iterator<Item = &(Segment, Sighting)> {
        let latest = self.buckets.get(bucket(segment)).and_then(|&number| self.entry(number));
        let chain = iter::successors(latest, |entry| self.entry(entry.previous));
        let segment = *segment;
        chain.take(MAX_COMPARED).map(|entry| &entry.seen).filter(move |(earlier, _)| {
            (earlier.seq, earlier.ack) == (segment.seq, segment.ack)
                && earlier.ends() != segment.ends()
                && is_recent(earlier.payload.time, &segment)
        })
    }

    fn entry(&self, number: usize) -> Option<&Entry> {
        let idx = number.checked_sub(1).filter(|idx| idx + MAX_SEGMENTS >= self.n_added)?;
        self.ring.get(idx % MAX_SEGMENTS)
    }
}

/// Fibonacci hashing of both numbers.
fn bucket(segment: &Segment) -> usize {
    let numbers = u64::from(segment.seq) << 32 | u64::from(segment.ack);
    (numbers.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> (u64::BITS - BUCKET_BITS)) as usize
}
