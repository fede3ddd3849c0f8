//! Runs tasks on background threads so that input stays responsive.
//!
//! Each [`Lane`] that has work has its own thread, so that none blocks another. Within a lane, a new task
//! cancels the running one and replaces one that is still waiting.

use std::{
    collections::HashMap,
    panic::{self, AssertUnwindSafe},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
        mpsc::{self, Receiver, Sender},
    },
    thread::{self, Scope},
    time::{Duration, Instant},
};

use parking_lot::{Condvar, Mutex, MutexGuard};

use super::job::perform;
use crate::platform::lower_priority;
use crate::tui::{Exchanges, Lane, Msg, Task};

/// Time between two checks for running work at shutdown.
const SHUTDOWN_POLL_INTERVAL: Duration = Duration::from_millis(2);

/// How long a thread waits for another task before it ends. A held key repeats well within this time.
const IDLE_TIMEOUT: Duration = Duration::from_millis(200);

/// The background threads and the channel that carries their results.
pub(super) struct Worker<'scope, 'env> {
    scope: &'scope Scope<'scope, 'env>,
    exchanges: &'scope dyn Exchanges,
    lanes: HashMap<Lane, Arc<Queue>>,
    sender: Sender<Msg>,
    results: Receiver<Msg>,
}

/// What the event loop shares with the thread of one lane.
#[derive(Default)]
struct Queue {
    state: Mutex<QueueState>,
    changed: Condvar,
    /// Generation number of the latest task. A task with another number is cancelled.
    generation: AtomicU64,
}

#[derive(Default)]
struct QueueState {
    waiting: Option<Task>,
    is_running: bool,
    has_thread: bool,
    /// Whether no further task will come.
    is_closed: bool,
}

impl<'scope, 'env> Worker<'scope, 'env> {
    /// A worker whose threads start when they are needed, and exit at the latest when it is dropped.
    pub(super) fn new(
        scope: &'scope Scope<'scope, 'env>,
        exchanges: &'scope dyn Exchanges,
    ) -> Self {
        let (sender, results) = mpsc::channel();
        let lanes = Lane::ALL.into_iter().map(|lane| (lane, Arc::default())).collect();
        Worker { scope, exchanges, lanes, sender, results }
    }

    /// Queues a task. If its thread cannot start, that is its result.
    pub(super) fn submit(&self, task: Task) {
        let lane = task.lane();
        let Some(queue) = self.lanes.get(&lane) else { return };
        let mut state = queue.cancel();
        if !state.has_thread {
            let (queue, exchanges, results) =
                (Arc::clone(queue), self.exchanges, self.sender.clone());
            let serve = move || queue.serve(lane, exchanges, &results);
            if let Err(error) = thread::Builder::new().spawn_scoped(self.scope, serve) {
                return drop(
                    self.sender.send(Msg::Failed(crate::parallel::start_error(error).to_string())),
                );
            }
        }
        (state.waiting, state.has_thread) = (Some(task), true);
        queue.changed.notify_one();
    }

    /// Cancels the work in one lane.
    pub(super) fn stop(&self, lane: Lane) {
        drop(self.lanes.get(&lane).map(|queue| queue.cancel()));
    }

    /// The results that have arrived since the last call.
    pub(super) fn results(&self) -> impl Iterator<Item = Msg> + '_ {
        self.results.try_iter()
    }

    /// Cancels all work and returns whether it ended within `time`.
    pub(super) fn stop_all_within(&self, time: Duration) -> bool {
        let end = Instant::now() + time;
        self.lanes.values().for_each(|queue| drop(queue.cancel()));
        while self.is_busy() {
            if Instant::now() > end {
                return false;
            }
            thread::sleep(SHUTDOWN_POLL_INTERVAL);
        }
        true
    }

    /// Whether any task is waiting or running.
    pub(super) fn is_busy(&self) -> bool {
        self.lanes.values().any(|queue| queue.is_busy())
    }

    /// Whether a task is waiting or running in one lane.
    pub(super) fn is_doing(&self, lane: Lane) -> bool {
        self.lanes.get(&lane).is_some_and(|queue| queue.is_busy())
    }
}

impl Drop for Worker<'_, '_> {
    fn drop(&mut self) {
        for queue in self.lanes.values() {
            queue.cancel().is_closed = true;
            queue.changed.notify_one();
        }
    }
}

impl Queue {
    fn state(&self) -> MutexGuard<'_, QueueState> {
        self.state.lock()
    }

    fn is_busy(&self) -> bool {
        let state = self.state();
        state.is_running || state.waiting.is_some()
    }

    /// Drops the waiting task. The running one stops the next time that it checks its generation.
    fn cancel(&self) -> MutexGuard<'_, QueueState> {
        let mut state = self.state();
        self.generation.fetch_add(1, Ordering::SeqCst);
        state.waiting = None;
        state
    }

    /// Performs tasks until none has come for a while.
    fn serve(&self, lane: Lane, exchanges: &dyn Exchanges, results: &Sender<Msg>) {
        if lane.scans_input() {
            lower_priority();
        }
        while let Some((number, task)) = self.next_task() {
            let is_stale = || self.generation.load(Ordering::SeqCst) != number;
            // Sending fails only if the TUI has already exited.
            let mut send = |msg| drop(results.send(msg));
            let work = AssertUnwindSafe(|| perform(exchanges, task, &is_stale, &mut send));
            if panic::catch_unwind(work).is_err() {
                send(Msg::Failed("the operation failed because of an internal error".to_owned()));
            }
        }
    }

    /// Waits for a task and its generation number. After `None`, the lane has no thread.
    fn next_task(&self) -> Option<(u64, Task)> {
        let mut state = self.state();
        state.is_running = false;
        let is_idle = |state: &mut QueueState| state.waiting.is_none() && !state.is_closed;
        self.changed.wait_while_for(&mut state, is_idle, IDLE_TIMEOUT);
        let task = state.waiting.take();
        (state.is_running, state.has_thread) = (task.is_some(), task.is_some());
        Some((self.generation.load(Ordering::SeqCst), task?))
    }
}
