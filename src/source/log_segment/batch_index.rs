//! Random access to the batches of logs, while one thread is still reading them.

use std::collections::HashMap;

use parking_lot::{RwLock, RwLockReadGuard};

use super::{
    partition::{Logs, StoredBatch},
    segment::Batch,
};
use crate::protocol::records::{Extent, Overview};

/// New batches are published after this many bytes, which amortises taking the lock.
const PUBLISH_BYTES: usize = 64 << 10;

/// The position of every batch read so far. A valid batch costs eight bytes.
#[derive(Debug)]
pub(crate) struct BatchIndex<'l> {
    logs: &'l Logs,
    state: RwLock<State<'l>>,
}

#[derive(Debug, Default)]
struct State<'l> {
    /// The file offset of each batch.
    positions: Vec<usize>,
    /// The first batch of each file.
    starts: Vec<StoredBatch<'l>>,
    /// Batches that their header does not describe, by index.
    irregular: HashMap<usize, Batch>,
    n_bytes: usize,
    is_finished: bool,
}

impl<'l> BatchIndex<'l> {
    /// An empty index, which [`Self::run`] fills.
    pub(crate) fn new(logs: &'l Logs) -> BatchIndex<'l> {
        BatchIndex { logs, state: RwLock::default() }
    }

    pub(crate) fn logs(&self) -> &'l Logs {
        self.logs
    }

    /// Reads and validates all batches, or until `stop` returns true.
    pub(crate) fn run(&self, stop: &dyn Fn() -> bool) {
        let (mut pending, mut n_bytes) = (Vec::new(), 0);
        for stored in self.logs.batches().take_while(|_| !stop()) {
            n_bytes += stored.batch.len;
            pending.push(stored.validated());
            if n_bytes >= PUBLISH_BYTES {
                self.publish(&mut pending, false);
                n_bytes = 0;
            }
        }
        self.publish(&mut pending, true);
    }

    fn publish(&self, pending: &mut Vec<StoredBatch<'l>>, is_finished: bool) {
        let mut state = self.state.write();
        for stored in pending.drain(..) {
            let (batch, idx) = (stored.batch, state.positions.len());
            if batch.at == 0 {
                state.starts.push(stored);
            }
            let is_whole = batch.extent == Extent::Whole(batch.len) && batch.ending.is_none();
            if !is_whole || batch.problems > 0 {
                state.irregular.insert(idx, batch);
            }
            state.positions.push(batch.at);
            state.n_bytes += batch.len;
        }
        state.is_finished = is_finished;
    }

    /// The number of batches read so far.
    pub(crate) fn len(&self) -> usize {
        self.state().positions.len()
    }

    /// The fraction of the bytes read so far; `None` once reading has finished.
    pub(crate) fn progress(&self) -> Option<f64> {
        let state = self.state();
        let files = self.logs.files();
        let total: usize = files.map(|file| file.content.bytes().len()).sum();
        (!state.is_finished).then(|| state.n_bytes as f64 / total.max(1) as f64)
    }

    /// Whether the batch with index `idx` has a problem outside its records. Reads no file.
    pub(crate) fn has_problems(&self, idx: usize) -> bool {
        self.state().irregular.contains_key(&idx)
    }

    /// The validated batch with index `idx`, counting from 0.
    pub(crate) fn get(&self, idx: usize) -> Option<StoredBatch<'l>> {
        let state = self.state();
        let (at, n) = (*state.positions.get(idx)?, idx as u64 + 1);
        let n_started = state.starts.partition_point(|start| start.batch.n <= n);
        let start = *state.starts.get(n_started.checked_sub(1)?)?;
        if let Some(&batch) = state.irregular.get(&idx) {
            return Some(StoredBatch { batch, ..start });
        }
        let rest = start.file.content.bytes().get(at..)?;
        let extent @ Extent::Whole(len) = Extent::of(rest) else {
            return None;
        };
        let batch =
            Batch { n, at, len, extent, overview: Overview::of(rest), problems: 0, ending: None };
        Some(StoredBatch { batch, ..start })
    }

    fn state(&self) -> RwLockReadGuard<'_, State<'l>> {
        self.state.read()
    }
}
