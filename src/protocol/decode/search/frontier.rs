//! The moves that the search has not made yet, by the offset at which they end and by their cost.

use std::{
    cmp::Reverse,
    collections::{BinaryHeap, VecDeque},
};

use super::{
    step::{Move, StepId},
    values::Input,
};
use crate::protocol::decode::costs::WINDOW;

#[derive(Clone, Default)]
pub(super) struct Frontier {
    /// In the order of their offsets.
    buckets: VecDeque<Bucket>,
    /// Emptied buckets, kept to reuse their allocations.
    spare: Vec<Bucket>,
}

/// The moves that end at one offset.
#[derive(Clone, Default)]
struct Bucket {
    end: usize,
    /// The cost of the cheapest candidate, with and without the bits of its last value.
    lowest: (f64, f64),
    candidates: Vec<Candidate>,
    /// The candidates still to be made: their cost in thousandths of a bit, and their index.
    queue: BinaryHeap<Reverse<(i64, usize)>>,
}

#[derive(Clone, Copy)]
pub(super) struct Candidate {
    pub made: Move,
    pub parent: StepId,
    pub cost: f64,
}

impl Frontier {
    /// Queues `made` after a step that costs `before`, unless it lags too far behind.
    pub(super) fn push(&mut self, parent: StepId, before: f64, made: &Move) {
        let (end, cost) = (made.end, before + made.price + made.bits);
        let idx = self.buckets.partition_point(|bucket| bucket.end < end);
        if self.buckets.get(idx).is_none_or(|bucket| bucket.end != end) {
            let empty = self.spare.pop().unwrap_or_default();
            self.buckets.insert(idx, Bucket { end, lowest: (f64::INFINITY, 0.0), ..empty });
        }
        let Some(bucket) = self.buckets.get_mut(idx).filter(|it| cost <= it.lowest.0 + WINDOW)
        else {
            return;
        };
        if cost < bucket.lowest.0 {
            bucket.lowest = (cost, before + made.price);
        }
        bucket.queue.push(Reverse(((cost * 1000.0) as i64, bucket.candidates.len())));
        bucket.candidates.push(Candidate { made: *made, parent, cost });
    }

    /// The lowest offset at which a move ends.
    pub(super) fn offset(&self) -> Option<usize> {
        self.buckets.front().map(|bucket| bucket.end)
    }

    /// The cheapest move that ends at the lowest offset.
    pub(super) fn peek(&self) -> Option<&Candidate> {
        let bucket = self.buckets.front()?;
        bucket.queue.peek().and_then(|&Reverse((_, idx))| bucket.candidates.get(idx))
    }

    pub(super) fn pop(&mut self) -> Option<Candidate> {
        let bucket = self.buckets.front_mut()?;
        let Reverse((_, idx)) = bucket.queue.pop()?;
        bucket.candidates.get(idx).copied()
    }

    /// Discards the remaining moves that end at the lowest offset.
    pub(super) fn advance(&mut self) {
        if let Some(mut bucket) = self.buckets.pop_front() {
            bucket.candidates.clear();
            bucket.queue.clear();
            self.spare.push(bucket);
        }
    }

    pub(super) fn retain(&mut self, is_kept: impl Fn(&Candidate) -> bool) {
        self.buckets.retain_mut(|Bucket { candidates, queue, .. }| {
            queue.retain(|&Reverse((_, idx))| candidates.get(idx).is_some_and(&is_kept));
            !queue.is_empty()
        });
    }

    /// The least that any reading had spent by offset `at`, including those that have passed it.
    pub(super) fn lowest_cost(&self, input: &Input<'_>, at: usize) -> f64 {
        let spent = |&Bucket { end, lowest: (after, before), .. }: &Bucket| {
            before.max(after - input.opaque(at, end))
        };
        self.buckets.iter().map(spent).fold(f64::INFINITY, f64::min)
    }
}
