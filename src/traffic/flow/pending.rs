//! Runs that cannot be delivered yet, in stream order and without overlaps.

use std::collections::VecDeque;

use super::Piece;

/// Bytes `at..at + len` of a stream.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct PendingRun {
    pub(super) at: u64,
    pub(super) len: u32,
    /// Their location; `None` if they were lost to the snap length.
    pub(super) piece: Option<Piece>,
    /// The segment's acknowledgment number.
    pub(super) ack: Option<u32>,
}

impl PendingRun {
    pub(super) fn end(self) -> u64 {
        self.at + u64::from(self.len)
    }

    /// The part of the run within `from..to`.
    pub(super) fn part(self, from: u64, to: u64) -> Option<PendingRun> {
        let from = from.max(self.at);
        let to = to.min(self.end());
        if from >= to {
            return None;
        }
        // Both fit into 32 bits, as they lie within the run.
        let skip = (from - self.at) as u32;
        let len = (to - from) as u32;
        Some(PendingRun {
            at: from,
            len,
            piece: self.piece.map(|piece| piece.skip(skip).take(len)),
            ack: self.ack,
        })
    }
}

/// The pending runs of one direction. Holes are rare and connections many, so the queue is
/// allocated on demand and freed when empty.
#[derive(Debug, Default)]
pub(super) struct PendingQueue(Option<Box<Runs>>);

#[derive(Debug, Default)]
struct Runs {
    runs: VecDeque<PendingRun>,
    bytes: u64,
}

impl PendingQueue {
    pub(super) fn len(&self) -> usize {
        self.0.as_ref().map_or(0, |pending| pending.runs.len())
    }

    pub(super) fn bytes(&self) -> u64 {
        self.0.as_ref().map_or(0, |pending| pending.bytes)
    }

    pub(super) fn first(&self) -> Option<PendingRun> {
        self.0.as_ref()?.runs.front().copied()
    }

    /// Offset just past the last pending byte.
    pub(super) fn end(&self) -> u64 {
        let last = self.0.as_ref().and_then(|pending| pending.runs.back());
        last.map_or(0, |run| run.end())
    }

    pub(super) fn pop(&mut self) -> Option<PendingRun> {
        let pending = self.0.as_mut()?;
        let run = pending.runs.pop_front()?;
        pending.bytes -= u64::from(run.len);
        if pending.runs.is_empty() {
            self.0 = None;
        }
        Some(run)
    }

    /// Adds the parts of `run` that are not queued yet, and calls `overlap` with the old and new
    /// copy of the others. Returns the number of runs added.
    pub(super) fn insert(
        &mut self,
        run: PendingRun,
        mut overlap: impl FnMut(PendingRun, PendingRun),
    ) -> usize {
        let Runs { runs, bytes } = &mut **self.0.get_or_insert_default();
        let before = runs.len();
        let mut idx = match runs.back() {
            // Most runs are appended.
            Some(last) if last.end() <= run.at => runs.len(),
            _ => runs.partition_point(|other| other.end() <= run.at),
        };
        let mut from = run.at;
        while from < run.end() {
            let next = runs.get(idx).copied();
            let until = next.map_or(run.end(), |next| next.at.max(from).min(run.end()));
            if let Some(part) = run.part(from, until) {
                runs.insert(idx, part);
                *bytes += u64::from(part.len);
                idx += 1;
            }
            let Some(next) = next.filter(|next| next.at < run.end()) else {
                break;
            };
            if let (Some(old), Some(new)) =
                (next.part(run.at, run.end()), run.part(next.at, next.end()))
            {
                overlap(old, new);
            }
            from = next.end();
            idx += 1;
        }
        runs.len() - before
    }
}
