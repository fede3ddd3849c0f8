//! A bounded queue of bytes between two threads. Unlike with a pipe, the writer can ask whether a
//! write would block.

use std::io::{self, Cursor, Read, Write};
use std::mem;
use std::sync::Arc;

use parking_lot::{Condvar, Mutex, MutexGuard};

/// A tenth of a second of a busy broker's traffic. The reader holds as much again.
const CAPACITY: usize = 16 << 20;

#[derive(Debug, Default)]
struct Queue {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Debug, Default)]
struct State {
    bytes: Vec<u8>,
    /// Whether either end has finished.
    is_closed: bool,
    /// Whether the capacity no longer applies, because the input is about to end.
    is_draining: bool,
}

impl State {
    fn is_full(&self) -> bool {
        self.bytes.len() >= CAPACITY && !self.is_draining && !self.is_closed
    }
}

/// The writing end.
#[derive(Clone, Debug)]
pub(crate) struct QueueWriter(Arc<Queue>);

/// The reading end. Once it is dropped, writes have no effect.
#[derive(Debug)]
pub(crate) struct QueueReader {
    queue: Arc<Queue>,
    taken: Cursor<Vec<u8>>,
}

pub(super) fn new() -> (QueueWriter, QueueReader) {
    let (queue, taken) = (Arc::<Queue>::default(), Cursor::default());
    (QueueWriter(Arc::clone(&queue)), QueueReader { queue, taken })
}

impl Queue {
    /// Locks the state once `must_wait` is false or the queue is closed.
    fn wait_while(&self, must_wait: impl Fn(&State) -> bool) -> MutexGuard<'_, State> {
        let mut state = self.state.lock();
        let is_waiting = |state: &mut State| !state.is_closed && must_wait(state);
        self.changed.wait_while(&mut state, is_waiting);
        state
    }

    fn close(&self) {
        self.wait_while(|_| false).is_closed = true;
        self.changed.notify_all();
    }
}

impl QueueWriter {
    pub(super) fn is_full(&self) -> bool {
        self.0.wait_while(|_| false).is_full()
    }

    pub(super) fn wait_for_room(&self) {
        drop(self.0.wait_while(State::is_full));
    }

    /// Makes room for the last bytes, however far the reader is behind.
    pub(super) fn drain(&self) {
        self.0.wait_while(|_| false).is_draining = true;
        self.0.changed.notify_all();
    }

    /// Ends the input of the reader.
    pub(super) fn close(&self) {
        self.0.close();
    }

    /// Appends `bytes`, even if the queue is full.
    pub(super) fn push(&self, bytes: &[u8]) {
        let mut state = self.0.wait_while(|_| false);
        if !state.is_closed {
            // The reader waits only for an empty queue.
            if state.bytes.is_empty() {
                self.0.changed.notify_all();
            }
            state.bytes.extend_from_slice(bytes);
        }
    }
}

impl Write for QueueWriter {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.push(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Read for QueueReader {
    fn read(&mut self, to: &mut [u8]) -> io::Result<usize> {
        if self.taken.position() >= self.taken.get_ref().len() as u64 {
            self.taken.get_mut().clear();
            self.taken.set_position(0);
            let mut state = self.queue.wait_while(|state| state.bytes.is_empty());
            mem::swap(&mut state.bytes, self.taken.get_mut());
            self.queue.changed.notify_all();
        }
        self.taken.read(to)
    }
}

impl Drop for QueueReader {
    fn drop(&mut self) {
        self.queue.close();
    }
}
