//! The event loop. It takes over the terminal, passes events to the [`App`], draws it, and restores
//! the terminal on exit.

use std::{
    io, mem,
    ops::ControlFlow,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicUsize, Ordering},
    },
    thread,
    time::Duration,
};

use ratatui::{crossterm::event::Event, layout::Size};

use super::{
    background,
    bookmark_store::BookmarkStore,
    opening::{Opening, Outcome},
    terminal::{TerminalGuard, restore},
    worker::Worker,
};
use crate::platform::{self, signals};
use crate::traffic::capture::LiveMonitor;
use crate::tui::{
    App, Colours, Effect, Ended, Exchanges, History, Lane, Launch, ListedInput, Msg, Task,
    TerminalColours, Theme, app::Stacked, draw, tab::Tab,
};

/// How long to wait for input before checking the index again.
const IDLE_POLL_INTERVAL: Duration = Duration::from_micros(100_050);

/// How long to wait for input while a background result is expected. crossterm sleeps for whole
/// milliseconds of the time that is left, and spins for the rest: with 4 ms, for a quarter of it.
const BUSY_POLL_INTERVAL: Duration = Duration::from_micros(4_050);

/// How long the event loop has to react to a signal before the watchdog exits the process.
const SIGNAL_GRACE_PERIOD: Duration = Duration::from_millis(300);

/// How long background work has to stop, for example to delete a partial file, before the process
/// exits anyway.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_millis(200);

/// Runs the TUI on `exchanges` until the user quits. The terminal is restored on every exit path,
/// including errors, panics and termination signals.
pub(crate) fn run(exchanges: &dyn Exchanges, launch: &Launch) -> io::Result<Ended> {
    let signal = Arc::new(AtomicUsize::new(0));
    // In raw mode, signals come only from other processes, never from keys.
    signals::catch_termination(&signal)?;
    let done = Arc::new(AtomicBool::new(false));
    spawn_signal_watchdog(Arc::clone(&signal), Arc::clone(&done))?;
    let mut screen = TerminalGuard::take()
        .map_err(|error| io::Error::other(format!("the TUI requires a terminal: {error}")))?;
    let ended = thread::scope(|scope| {
        let worker = Worker::new(scope, exchanges);
        let ended = screen.terminal.size().and_then(|size| {
            let (theme, colours) = match launch.colours {
                Colours::Wanted if platform::enable_escape_sequences() => {
                    background::detect(launch.config.theme)
                }
                Colours::Wanted => (Theme::Sixteen, TerminalColours::default()),
                Colours::Unwanted => (Theme::Plain, TerminalColours::default()),
            };
            let mut app = initial_app(exchanges, &worker, launch, size, theme);
            app.set_terminal_colours(colours);
            event_loop(&mut app, exchanges, &worker, launch, &mut screen, &signal)
        });
        if let Ok(Ended::Quit) = ended {
            drop(screen);
        } else {
            // Dropping it would write an error to a terminal that may be gone.
            restore();
            mem::forget(screen);
        }
        let ended = match (ended, signal.load(Ordering::Relaxed)) {
            (Ok(ended), _) => ended,
            (Err(error), 0) => return Err(error),
            // The signal explains the I/O error: the terminal has gone away.
            (Err(_), number) => Ended::Signal(i32::try_from(number).unwrap_or_default()),
        };
        // History and bookmarks are already saved. Decoding one large exchange cannot be
        // interrupted, so exit rather than wait for a result that is no longer needed. A live
        // capture still has to complete its file and report its drops.
        if !worker.stop_all_within(SHUTDOWN_TIMEOUT) && launch.live.is_none() {
            exit(ended, launch);
        }
        Ok(ended)
    });
    done.store(true, Ordering::Relaxed);
    ended
}

/// Ends the process without waiting for the workers. The terminal must have been restored.
fn exit(ended: Ended, launch: &Launch) -> ! {
    let status = launch.conclusion.as_ref().map(|conclusion| conclusion.0(ended));
    signals::exit(status.map_or(ended.code(), i32::from))
}

/// Exits the process if the event loop does not react to a signal in time. After the terminal has
/// gone away, crossterm's event reader can spin for ever.
fn spawn_signal_watchdog(signal: Arc<AtomicUsize>, done: Arc<AtomicBool>) -> io::Result<()> {
    let watchdog = thread::Builder::new().spawn(move || {
        while !done.load(Ordering::Relaxed) {
            thread::sleep(SIGNAL_GRACE_PERIOD);
            let number = signal.load(Ordering::Relaxed);
            if number == 0 {
                continue;
            }
            thread::sleep(SIGNAL_GRACE_PERIOD);
            if !done.load(Ordering::Relaxed) {
                restore();
                let number = i32::try_from(number).unwrap_or_default();
                signals::exit(Ended::Signal(number).code());
            }
        }
    });
    watchdog.map(drop).map_err(crate::parallel::start_error)
}

fn event_loop(
    app: &mut App,
    exchanges: &dyn Exchanges,
    worker: &Worker<'_, '_>,
    launch: &Launch,
    screen: &mut TerminalGuard,
    signal: &AtomicUsize,
) -> io::Result<Ended> {
    let mut bookmarks = BookmarkStore::open(launch.bookmarks.as_deref(), exchanges.session(), app);
    let mut opening = None;
    let update = |app: &mut App, msg| dispatch(app, worker, launch, msg);
    let mut seen = None;
    let mut topics_revision = 0;
    let mut are_provisional_fields_final = false;
    let mut is_list_behind = false;
    let mut changed = true;
    loop {
        let status = exchanges.status();
        if seen.as_ref() != Some(&status) {
            seen = Some(status.clone());
            app.set_unresolved_topic_ids(exchanges.n_unresolved_topic_ids());
            match app.update(Msg::Status(status)) {
                Effect::Run(Task::Query { .. }) => is_list_behind = true,
                effect => submit(worker, effect),
            }
            changed = true;
        }
        changed |= bookmarks.advance(app);
        changed |= follow_live_input(app, exchanges, launch);
        let was_idle = !worker.is_busy();
        for msg in worker.results() {
            let effect = app.update(msg);
            if matches!(effect, Effect::Quit) {
                return Ok(Ended::Quit);
            }
            submit(worker, effect);
            changed = true;
        }
        // The list's query shares its lane with the jumps that the user asks for, and would cancel them.
        if !worker.is_doing(Lane::Query) && mem::take(&mut is_list_behind) {
            submit(worker, app.update_list());
        }
        if let Some((text, purpose)) = app.take_paths_to_open() {
            opening = Some(Opening::start(launch.opener.clone(), text, purpose));
        }
        opening.take_if(|_| !app.is_opening());
        let outcome = opening.as_ref().and_then(Opening::poll);
        if outcome.is_some() {
            app.end_opening();
        }
        let mut below = Below { app, exchanges, launch, screen, signal };
        let flow = match outcome {
            Some(Outcome::Update(msg)) => Some(ControlFlow::Continue(below.app.update(*msg))),
            Some(Outcome::Input(input)) => Some(below.browse_opened(*input)?),
            None => below.app.take_stacked().map(|it| below.browse_pasted(it)).transpose()?,
        };
        if let Some(flow) = flow {
            match flow {
                ControlFlow::Break(ended) => return Ok(ended),
                ControlFlow::Continue(effect) => submit(worker, effect),
            }
            changed = true;
            continue;
        }
        // New names invalidate a query's result. Once the worker is idle, no stale one can follow.
        let revision = exchanges.topics_revision();
        if was_idle
            && mem::replace(&mut topics_revision, revision) != revision
            && let Some(effect) = app.repeat_query()
        {
            submit(worker, effect);
        }
        let is_indexed = seen.as_ref().is_some_and(|status| status.progress >= 1.0);
        if was_idle && is_indexed && !mem::replace(&mut are_provisional_fields_final, true) {
            submit(worker, app.refresh_provisional().unwrap_or(Effect::None));
            changed = true;
        }
        // The row decides which side opens, so load the rows directly after this jump.
        if exchanges.session().is_none_or(|session| session.is_numbering_final()) {
            changed |= app.open_wanted_exchange();
        }
        if changed {
            let (first, wanted) = app.wanted_rows();
            let rows = exchanges.rows(&wanted);
            update(app, Msg::Rows { first, rows });
        }
        // A refresh can fall due while nothing changes.
        while let Some(task) = app.next_task() {
            worker.submit(task);
        }
        if changed {
            screen.draw(|buffer| draw(app, buffer))?;
        }
        changed = false;
        match signal.load(Ordering::Relaxed) {
            0 => {}
            number => return Ok(Ended::Signal(i32::try_from(number).unwrap_or_default())),
        }
        let timeout = if worker.is_busy() || bookmarks.is_busy() || opening.is_some() {
            BUSY_POLL_INTERVAL
        } else {
            IDLE_POLL_INTERVAL
        };
        if let Some(event) = screen.input.next(timeout, app.takes_text())?
            && let Some(msg) = to_msg(event, screen)?
        {
            changed = true;
            match update(app, msg) {
                Effect::Quit => return Ok(Ended::Quit),
                Effect::SaveBookmarks => bookmarks.save(app),
                Effect::Copy(_) if !platform::enable_escape_sequences() => {
                    app.notify("nothing was copied: this console does not support OSC 52");
                }
                Effect::Copy(text) => screen.copy(&text)?,
                Effect::Suspend if app.allows_suspending(launch) => {
                    screen.suspend()?;
                    let size = screen.terminal.size()?;
                    screen.reset(size)?;
                    update(app, Msg::Resize(size.width, size.height));
                }
                _ => {}
            }
        }
    }
}

/// Records how far a live input has come, or that a file was cut short. Returns whether the screen has changed.
fn follow_live_input(app: &mut App, exchanges: &dyn Exchanges, launch: &Launch) -> bool {
    let has_lost_traffic = exchanges.session().is_some_and(|session| {
        if session.capture().is_live() {
            app.follow_live_input(session)
        } else {
            app.note_incomplete_input(session)
        }
    });
    app.set_live_status(launch.live.as_ref().map(LiveMonitor::status)) || has_lost_traffic
}

/// The input that another is stacked on. It keeps its state, and is still captured and indexed.
struct Below<'a> {
    app: &'a mut App,
    exchanges: &'a dyn Exchanges,
    launch: &'a Launch,
    screen: &'a mut TerminalGuard,
    signal: &'a AtomicUsize,
}

/// Whether the TUI ends after a stacked input, or the input below continues with an effect.
type Flow = ControlFlow<Ended, Effect>;

impl Below<'_> {
    fn browse_pasted(&mut self, Stacked { input, tab }: Stacked) -> io::Result<Flow> {
        let title = Some(input.title.to_owned());
        let launch = Launch { title, notes: input.notes.clone(), ..Launch::default() };
        let source = input.source();
        self.browse(&*source, launch, Some(tab))
    }

    fn browse_opened(&mut self, input: ListedInput) -> io::Result<Flow> {
        // Esc does not close a capture only to show the start screen.
        let tab = (!self.app.is_blank()).then_some(Tab::Exchanges);
        input.while_indexing(|exchanges, launch| self.browse(exchanges, launch, tab))
    }

    /// Browses `exchanges` with a state and workers of their own. Going back from `tab` closes them.
    fn browse(
        &mut self,
        exchanges: &dyn Exchanges,
        launch: Launch,
        tab: Option<Tab>,
    ) -> io::Result<Flow> {
        let launch = Launch {
            config: self.launch.config.clone(),
            history_file: self.launch.history_file.clone(),
            live_below: self.launch.any_live().cloned(),
            opener: self.launch.opener.clone(),
            ..launch
        };
        let size = self.screen.terminal.size()?;
        thread::scope(|scope| {
            let worker = Worker::new(scope, exchanges);
            let mut app = initial_app(exchanges, &worker, &launch, size, Theme::Plain);
            submit(&worker, app.update(Msg::Status(exchanges.status())));
            submit(&worker, app.stack_on(self.app, tab));
            let ended =
                event_loop(&mut app, exchanges, &worker, &launch, self.screen, self.signal)?;
            if ended == Ended::Quit {
                // Quitting offers to save the traffic that has arrived in the meantime too.
                follow_live_input(self.app, self.exchanges, self.launch);
                let effect = self.app.resume_after(&app);
                if !matches!(effect, Effect::Quit) {
                    return Ok(ControlFlow::Continue(effect));
                }
            }
            // As in `run`, do not wait for a result that is no longer needed.
            let can_exit = !self.app.is_stacked() && launch.any_live().is_none();
            if can_exit && !worker.stop_all_within(SHUTDOWN_TIMEOUT) {
                restore();
                exit(ended, self.launch);
            }
            Ok(ControlFlow::Break(ended))
        })
    }
}

/// Converts a terminal event into a message.
fn to_msg(event: Event, screen: &mut TerminalGuard) -> io::Result<Option<Msg>> {
    Ok(Some(match event {
        Event::Key(key) => Msg::Key(key),
        Event::Mouse(mouse) => Msg::Mouse(mouse),
        Event::Paste(text) => Msg::Paste(text),
        Event::Resize(..) => {
            // On Windows, the event has the size of the screen buffer, plus one.
            let size = screen.terminal.size()?;
            // Redraw everything even if the size is unchanged, because the contents may be lost.
            screen.reset(size)?;
            Msg::Resize(size.width, size.height)
        }
        _ => return Ok(None),
    }))
}

/// Builds the initial state.
fn initial_app(
    exchanges: &dyn Exchanges,
    worker: &Worker<'_, '_>,
    launch: &Launch,
    size: Size,
    theme: Theme,
) -> App {
    let mut app = App::new(exchanges.title(), size.width, size.height, false)
        .configured(launch.config.clone(), theme);
    if let Some(file) = &launch.history_file {
        app.set_history(History::read(file));
    }
    if let n_partitions @ 1.. = exchanges.n_log_partitions() {
        app.list_batches(n_partitions);
    }
    if launch.opens_reference {
        submit(worker, app.open_reference());
    }
    if !launch.pasted.is_empty() {
        if let Some(file) = &launch.pasted_file {
            app.set_paste_file(file.clone(), launch.pasted.len());
        }
        dispatch(&mut app, worker, launch, Msg::Pasted(Ok(launch.pasted.clone())));
    }
    app.describe_input(launch);
    submit(worker, app.launch(launch));
    app
}

/// Updates the state with `msg` and carries out the resulting effect. Returns the effect instead if it
/// needs the terminal or the bookmark file.
fn dispatch(app: &mut App, worker: &Worker<'_, '_>, launch: &Launch, msg: Msg) -> Effect {
    let effect = match app.update(msg) {
        effect @ (Effect::Run(_) | Effect::Stop(_)) => {
            submit(worker, effect);
            Effect::None
        }
        effect => effect,
    };
    // Save the history after every change.
    if let Some(file) = &launch.history_file
        && app.take_history_changed()
    {
        // Ignore failures, which would otherwise be reported after every prompt.
        drop(app.history().write(file));
    }
    effect
}

/// Passes `effect` to the worker, unless it is one for the event loop.
fn submit(worker: &Worker<'_, '_>, effect: Effect) {
    match effect {
        Effect::Run(task) => worker.submit(task),
        Effect::Stop(lane) => worker.stop(lane),
        Effect::None | Effect::Quit | Effect::SaveBookmarks | Effect::Copy(_) | Effect::Suspend => {
        }
    }
}
