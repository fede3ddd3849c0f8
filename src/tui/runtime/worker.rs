//! Performs effects on background threads so that input stays responsive.
//!
//! Each kind of [`Work`] or [`Task`] has its own thread, called a lane, so that none blocks another.
//! Within a lane, a new request cancels the running one and any that are still queued.

use std::{
    panic::{self, AssertUnwindSafe},
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
        mpsc::{self, Receiver, Sender},
    },
    thread::{self, Scope},
    time::{Duration, Instant},
};

use super::typed_paths::{is_path, resembles_path};
use crate::platform::lower_priority;
use crate::tui::{
    Effect, Exchanges, MatchCount, Msg, Pattern, Query, QueryResult, SaveRequest, Side, Task,
    TaskOutput, View, Work,
    export::list_directory,
    source::{MAX_MATCHES, PastedInput, explain_log_numbers, split_earlier, stated_mode},
    task::{PROGRESS_INTERVAL, TaskLane},
};

/// Time between two checks for running work at shutdown.
const SHUTDOWN_POLL_INTERVAL: Duration = Duration::from_millis(2);

/// Time between two batches of computed cells.
const CELL_BATCH_INTERVAL: Duration = Duration::from_millis(20);

fn lane_of(effect: &Effect) -> Work {
    match effect {
        Effect::Open { .. } | Effect::Decode(_) => Work::Opening,
        Effect::Reread { .. } => Work::Changing,
        Effect::Gather => Work::Gathering,
        Effect::List(_) => Work::Listing,
        Effect::Fill { .. } => Work::Filling,
        Effect::Mark { .. } => Work::Marking,
        Effect::Count { .. } => Work::Counting,
        Effect::Save(_) => Work::Saving,
        _ => Work::Looking,
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum LaneId {
    Effect(Work),
    Task(TaskLane),
}

impl LaneId {
    /// Whether the lane's work may scan the whole input.
    fn scans_input(self) -> bool {
        !matches!(
            self,
            LaneId::Effect(
                Work::Opening | Work::Changing | Work::Listing | Work::Filling | Work::Marking
            ) | LaneId::Task(TaskLane::Rows)
        )
    }
}

enum Request {
    Effect(Effect),
    Task(Task),
}

/// A result from a background thread.
pub(super) enum Reply {
    Msg(Msg),
    Task(TaskOutput),
    /// Pasted text is a dump of traffic.
    Conversation(PastedInput),
    /// Pasted text is log lines, whose numbers have these explanations.
    LogNumbers(Vec<String>),
    /// Pasted text names files.
    Paths(String),
}

/// The background threads and the channel that carries their results.
pub(super) struct Worker {
    lanes: Vec<(LaneId, Lane)>,
    results: Receiver<Reply>,
    /// Number of effects that are queued or running.
    n_pending: Arc<AtomicU64>,
}

struct Lane {
    queue: Sender<(u64, Request)>,
    /// Generation number of the latest effect. An effect with another number is cancelled.
    generation: Arc<AtomicU64>,
}

impl Worker {
    /// Starts the threads, which exit when the worker is dropped.
    pub(super) fn start<'scope>(
        scope: &'scope Scope<'scope, '_>,
        exchanges: &'scope dyn Exchanges,
    ) -> Worker {
        let (sender, results) = mpsc::channel();
        let n_pending = Arc::new(AtomicU64::new(0));
        let lane = |id| Lane::start(scope, id, exchanges, sender.clone(), Arc::clone(&n_pending));
        let ids = Work::ALL.map(LaneId::Effect).into_iter();
        let ids = ids.chain(TaskLane::ALL.map(LaneId::Task));
        Worker {
            lanes: ids.map(|id| (id, lane(id))).collect(),
            results,
            n_pending: Arc::clone(&n_pending),
        }
    }

    /// Queues an effect.
    pub(super) fn submit(&self, effect: Effect) {
        self.queue(LaneId::Effect(lane_of(&effect)), Request::Effect(effect));
    }

    /// Queues a task.
    pub(super) fn submit_task(&self, task: Task) {
        self.queue(LaneId::Task(task.lane), Request::Task(task));
    }

    fn queue(&self, id: LaneId, request: Request) {
        if let Some(lane) = self.lane(id) {
            self.n_pending.fetch_add(1, Ordering::SeqCst);
            lane.submit(request);
        }
    }

    /// Cancels the work in one lane.
    pub(super) fn stop(&self, work: Work) {
        if let Some(lane) = self.lane(LaneId::Effect(work)) {
            lane.stop();
        }
    }

    fn lane(&self, id: LaneId) -> Option<&Lane> {
        let mut lanes = self.lanes.iter();
        lanes.find(|(of, _)| *of == id).map(|(_, lane)| lane)
    }

    /// The results that have arrived since the last call.
    pub(super) fn results(&self) -> impl Iterator<Item = Reply> + '_ {
        self.results.try_iter()
    }

    /// Cancels all work and returns whether it ended within `time`.
    pub(super) fn stop_all_within(&self, time: Duration) -> bool {
        let end = Instant::now() + time;
        self.lanes.iter().for_each(|(_, lane)| lane.stop());
        while self.is_busy() {
            if Instant::now() > end {
                return false;
            }
            thread::sleep(SHUTDOWN_POLL_INTERVAL);
        }
        true
    }

    /// Whether any effect is queued or running.
    pub(super) fn is_busy(&self) -> bool {
        self.n_pending.load(Ordering::SeqCst) > 0
    }
}

impl Drop for Worker {
    fn drop(&mut self) {
        // Running effects stop the next time they check their generation.
        for (_, lane) in &self.lanes {
            lane.generation.store(u64::MAX, Ordering::SeqCst);
        }
    }
}

impl Lane {
    fn start<'scope>(
        scope: &'scope Scope<'scope, '_>,
        id: LaneId,
        exchanges: &'scope dyn Exchanges,
        results: Sender<Reply>,
        n_pending: Arc<AtomicU64>,
    ) -> Lane {
        let (queue, received) = mpsc::channel::<(u64, Request)>();
        let generation = Arc::new(AtomicU64::new(0));
        let current = Arc::clone(&generation);
        scope.spawn(move || {
            if id.scans_input() {
                lower_priority();
            }
            for (number, request) in received {
                let is_stale = || current.load(Ordering::SeqCst) != number;
                if !is_stale() {
                    // Sending fails only if the TUI has already exited.
                    let send = |reply| drop(results.send(reply));
                    let work = AssertUnwindSafe(|| match request {
                        Request::Effect(Effect::Decode(text)) => send(read_paste(exchanges, &text)),
                        Request::Effect(effect) => {
                            perform(exchanges, effect, &is_stale, &mut |it| send(Reply::Msg(it)));
                        }
                        Request::Task(task) => {
                            task.perform(exchanges, &is_stale, &mut |it| send(Reply::Task(it)));
                        }
                    });
                    if panic::catch_unwind(work).is_err() {
                        send(Reply::Msg(Msg::Failed));
                    }
                }
                n_pending.fetch_sub(1, Ordering::SeqCst);
            }
        });
        Lane { queue, generation }
    }

    /// Cancels the running effect and the queued ones.
    fn stop(&self) {
        self.generation.fetch_add(1, Ordering::SeqCst);
    }

    fn submit(&self, request: Request) {
        let number = self.generation.fetch_add(1, Ordering::SeqCst) + 1;
        // Sending cannot fail: the thread lives as long as the worker.
        drop(self.queue.send((number, request)));
    }
}

/// Reads pasted text as paths if it can, else as `kafscope list` does, else as `kafscope decode`.
fn read_paste(exchanges: &dyn Exchanges, paste: &str) -> Reply {
    let (_, text) = split_earlier(paste);
    if is_path(text) {
        return Reply::Paths(text.to_owned());
    }
    // Leading flags name the type of the bytes.
    let conversation = stated_mode(text).is_none().then(|| PastedInput::conversation(text));
    if let Some(input) = conversation.flatten() {
        return Reply::Conversation(input);
    }
    let messages = exchanges.pasted(paste);
    match messages.is_err().then(|| explain_log_numbers(text)) {
        Some(Some(lines)) => Reply::LogNumbers(lines),
        Some(None) if resembles_path(text) => Reply::Paths(text.to_owned()),
        _ => Reply::Msg(Msg::Pasted(messages)),
    }
}

/// Performs `effect` and passes its progress and results to `sender`. Slow effects end early once
/// `stop` returns true.
pub fn perform(
    exchanges: &dyn Exchanges,
    effect: Effect,
    stop: &dyn Fn() -> bool,
    send: &mut dyn FnMut(Msg),
) {
    let job = Job { exchanges, stop, send };
    job.perform(effect);
}

/// The context for performing one effect.
struct Job<'a> {
    exchanges: &'a dyn Exchanges,
    stop: &'a dyn Fn() -> bool,
    send: &'a mut dyn FnMut(Msg),
}

impl Job<'_> {
    fn perform(self, effect: Effect) {
        let exchanges = self.exchanges;
        match effect {
            // The event loop handles these.
            Effect::None
            | Effect::Quit
            | Effect::Keep
            | Effect::Stop(_)
            | Effect::Copy(_)
            | Effect::Suspend => {}
            Effect::Save(request) => self.save(request),
            Effect::Mark { idx, side, pattern } => {
                let places = exchanges.places(idx, side, &pattern);
                self.send_unless_cancelled(Msg::Marked { idx, side, pattern, places });
            }
            Effect::Count { pattern, from } => self.count(&pattern, from),
            Effect::Reread { idx, side, bytes, reading } => {
                let page = exchanges.reread(idx, side, &bytes, &reading).map(Box::new);
                (self.send)(Msg::Reread { idx, side, bytes, page });
            }
            Effect::Open { idx, side } => {
                let page = exchanges.message(idx, side).map(Box::new);
                (self.send)(Msg::Opened { idx, side, page });
            }
            Effect::Decode(text) => (self.send)(Msg::Pasted(exchanges.pasted(&text))),
            Effect::Seek { from, target, step } => {
                let found = exchanges.seek(&from, target, step, self.stop);
                let found = found.ok_or_else(|| exchanges.absence(target, self.stop));
                self.send_unless_cancelled(Msg::Sought(target, found));
            }
            Effect::Search { from, pattern, step } => {
                let mut progress = |n| (self.send)(Msg::Searching(n));
                let found = exchanges.search(&from, &pattern, step, self.stop, &mut progress);
                self.send_unless_cancelled(Msg::Searched(found));
            }
            Effect::SearchPasted(search) => {
                let mut progress = |n| (self.send)(Msg::Searching(n));
                let found = search.run(exchanges, self.stop, &mut progress);
                self.send_unless_cancelled(Msg::SearchedPasted(found));
            }
            Effect::Choose { query, so_far } => self.choose(&query, so_far),
            Effect::Gather => {
                if let Some(occurring) = exchanges.occurring(self.stop) {
                    (self.send)(Msg::Occurring(occurring));
                }
            }
            Effect::List(directory) => {
                let names = list_directory(&directory, self.stop);
                self.send_unless_cancelled(Msg::Listed(directory, names));
            }
            Effect::Fill { names, exchanges: wanted } => self.fill(&names, &wanted),
            Effect::Show { view, members, width } => self.show(&view, members.as_deref(), width),
        }
    }

    /// Sends a result unless the job was cancelled, in which case it may be incomplete.
    fn send_unless_cancelled(self, msg: Msg) {
        if !(self.stop)() {
            (self.send)(msg);
        }
    }

    fn save(self, request: SaveRequest) {
        let mut progress = |n_bytes| (self.send)(Msg::Saving(n_bytes));
        let result = request.write(self.exchanges, self.stop, &mut progress);
        (self.send)(Msg::Saved { name: request.name, result });
    }

    /// Runs a query and sends partial results.
    fn choose(self, query: &Query, so_far: QueryResult) {
        let mut found = |chosen| {
            (self.send)(Msg::Chosen { query: query.clone(), chosen });
        };
        let chosen = self.exchanges.choose(query, so_far, self.stop, &mut found);
        if let Err(error) = chosen {
            (self.send)(Msg::Mistaken(error));
        }
    }

    /// Computes cells and sends them in batches, so that the first ones appear quickly.
    fn fill(self, names: &[String], wanted: &[usize]) {
        let mut cells = Vec::new();
        let mut last_report = Instant::now();
        let mut send = |cells| {
            let names = names.to_vec();
            (self.send)(Msg::Filled { names, cells });
        };
        let mut filled = |idx, texts| {
            cells.push((idx, texts));
            if last_report.elapsed() > CELL_BATCH_INTERVAL {
                send(std::mem::take(&mut cells));
                last_report = Instant::now();
            }
        };
        self.exchanges.cells(names, wanted, self.stop, &mut filled);
        send(cells);
    }

    /// Renders a view and reports progress.
    fn show(self, view: &View, members: Option<&Vec<u32>>, width: usize) {
        let mut last_report = Instant::now();
        let mut progress = |n| {
            if last_report.elapsed() > PROGRESS_INTERVAL {
                (self.send)(Msg::Showing(view.clone(), n));
                last_report = Instant::now();
            }
        };
        let text = self.exchanges.view(view, members, width, self.stop, &mut progress);
        self.send_unless_cancelled(Msg::Shown(view.clone(), text));
    }

    /// Counts the matches of `pattern`, starting at exchange `from`.
    fn count(self, pattern: &Pattern, from: usize) {
        let len = self.exchanges.status().len;
        let mut counted = MatchCount::default();
        let mut last_report = Instant::now();
        for idx in from.max(self.exchanges.n_discarded())..len {
            if (self.stop)() {
                return;
            }
            let sides = [Side::Request, Side::Response];
            let places = sides.map(|side| self.exchanges.places(idx, side, pattern).len());
            let n_places: usize = places.iter().sum();
            counted.n_places += n_places;
            counted.is_cut |= places.contains(&MAX_MATCHES);
            if n_places > 0 {
                counted.exchanges.extend(u32::try_from(idx));
            }
            if last_report.elapsed() > PROGRESS_INTERVAL {
                counted.examined = idx + 1;
                let counted = std::mem::take(&mut counted);
                (self.send)(Msg::Counted(pattern.clone(), counted));
                last_report = Instant::now();
            }
        }
        counted.examined = len.max(from);
        counted.done = true;
        (self.send)(Msg::Counted(pattern.clone(), counted));
    }
}
