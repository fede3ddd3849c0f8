//! Shows on standard error, if that is a terminal and the output is not piped, how far a slow command
//! has come: a bar while a capture is indexed, and then a status line.
//!
//! Invariant: the status line is erased before anything else reaches the terminal or a pager.

use std::{
    io::{self, IsTerminal},
    thread,
    time::{Duration, Instant},
};

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressStyle};
use parking_lot::{Mutex, MutexGuard};

use crate::platform;
use crate::source::session::{LastPacket, Session};

/// No bar is shown if indexing finishes within this time.
const SHOW_AFTER: Duration = Duration::from_millis(200);

/// No status line is shown if the command finishes within this time.
const STATUS_AFTER: Duration = Duration::from_millis(700);

const STATUS_INTERVAL: Duration = Duration::from_millis(100);

/// `None` unless the command may show a status line. Like the terminal, it belongs to the whole process.
static STATUS: Mutex<Option<Status>> = Mutex::new(None);

struct Status {
    started: Instant,
    /// Whether standard output goes to a file, rather than to the terminal or perhaps to a pager.
    is_output_hidden: bool,
    /// False while the command waits for its input or for the user.
    is_working: bool,
    /// The position in the capture, and its number of packets.
    capture: Option<(LastPacket, u64)>,
    line: Option<ProgressBar>,
}

/// Lets this process show a status line once it is [`working`].
pub(in crate::cli) fn allow_status() {
    if !has_terminal_alone() {
        return;
    }
    *status() = Some(Status {
        started: Instant::now(),
        is_output_hidden: is_output_hidden(),
        is_working: false,
        capture: None,
        line: None,
    });
    // Without a thread, the line is only updated less often.
    drop(thread::Builder::new().spawn(|| {
        while status().as_mut().map(Status::draw).is_some() {
            thread::sleep(STATUS_INTERVAL);
        }
    }));
}

/// Whether standard error is a terminal on which no later command of a pipe may ask for a password.
fn has_terminal_alone() -> bool {
    io::stderr().is_terminal() && (io::stdout().is_terminal() || is_output_hidden())
}

fn is_output_hidden() -> bool {
    platform::duplicate(io::stdout()).is_ok_and(|file| platform::has_no_reader(&file))
}

/// Says that the input has been read, and which capture it is.
pub(in crate::cli) fn working(session: Option<&Session>) {
    let capture = session.map(|it| (it.last_packet(), it.index().n_packets()));
    if let Some(status) = status().as_mut() {
        (status.is_working, status.capture) = (true, capture);
        status.draw();
    }
}

/// Erases the status line until the command is [`working`] again.
pub(in crate::cli) fn pause_status() {
    if let Some(status) = status().as_mut() {
        status.is_working = false;
        status.erase();
    }
}

/// Erases the status line while `write` prints whole lines to standard error.
pub(in crate::cli) fn without_status(write: impl FnOnce()) {
    let mut status = status();
    status.iter_mut().for_each(Status::erase);
    write();
}

/// Ends the status line if standard output may be visible. Its text then shows the progress.
pub(in crate::cli) fn before_output() {
    if let Some(mut status) = status().take_if(|status| !status.is_output_hidden) {
        status.erase();
    }
}

pub(in crate::cli) fn end_status() {
    if let Some(mut status) = status().take() {
        status.erase();
    }
}

fn status() -> MutexGuard<'static, Option<Status>> {
    STATUS.lock()
}

impl Status {
    fn draw(&mut self) {
        let elapsed = self.started.elapsed();
        if !self.is_working || elapsed < STATUS_AFTER {
            return;
        }
        if platform::is_background_job() {
            // The line now has the shell's prompt, so it must not be erased.
            if let Some(line) = self.line.take() {
                line.set_draw_target(ProgressDrawTarget::hidden());
            }
            return;
        }
        // A command may read the capture several times, or work on what it has read.
        let place = self.capture.as_ref().and_then(|(position, n_packets)| {
            Some(format!(", at packet {} of {n_packets}", position.take()?))
        });
        let line = self
            .line
            .get_or_insert_with(|| ProgressBar::no_length().with_style(style("{wide_msg}")));
        line.set_message(format!(
            "running for {:.1} s{}",
            elapsed.as_secs_f64(),
            place.unwrap_or_default()
        ));
    }

    fn erase(&mut self) {
        if let Some(line) = self.line.take() {
            line.finish_and_clear();
        }
    }
}

/// The bar of indexing. On drop, the status line takes its place.
pub(super) struct IndexProgress<'s> {
    session: &'s Session,
    started: Instant,
    bar: Option<ProgressBar>,
}

impl IndexProgress<'_> {
    pub(super) fn new(session: &Session) -> IndexProgress<'_> {
        pause_status();
        IndexProgress { session, started: Instant::now(), bar: None }
    }

    pub(super) fn tick(&mut self) {
        let is_unwanted = || !has_terminal_alone() || platform::is_background_job();
        if self.bar.is_none() && (self.started.elapsed() < SHOW_AFTER || is_unwanted()) {
            return;
        }
        let progress = self.session.progress();
        let bar = self.bar.get_or_insert_with(|| {
            let template = "indexing {bar:30} {bytes} of {total_bytes}, {eta} left";
            ProgressBar::new(progress.total).with_style(style(template))
        });
        bar.set_length(progress.total);
        bar.set_position(progress.done);
    }
}

impl Drop for IndexProgress<'_> {
    fn drop(&mut self) {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
        working(Some(self.session));
    }
}

fn style(template: &str) -> ProgressStyle {
    ProgressStyle::with_template(template).unwrap_or_else(|_| ProgressStyle::default_bar())
}
