//! Runs a command on the traffic of `--interface` or `--proxy`, and reports what was lost.

use std::{
    mem,
    path::{Path, PathBuf},
    sync::mpsc::{self, RecvTimeoutError, Sender},
    thread::{self, JoinHandle},
    time::{Duration, Instant},
};

use anyhow::anyhow;

use super::{indexing, interrupt::Interrupt, output::Output, progress, proxy_input::start_proxy};
use crate::cli::{
    args::{InputArgs, LiveArgs},
    is_closed_pipe,
};
use crate::platform;
use crate::source::session::Session;
use crate::traffic::capture::{
    Capture, CopyOptions, LiveCapture, LiveMonitor, LiveOptions, LiveSource, LiveStatus, WindowSize,
};

/// The least time between two warnings about dropped packets.
const WARNING_INTERVAL: Duration = Duration::from_secs(2);

const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The capture program or proxy of one command. It is started on demand, after the arguments are checked.
pub(in crate::cli) struct LiveInput<'a> {
    args: &'a LiveArgs,
    capture: Option<LiveCapture>,
    /// The thread that prints warnings. It ends when the sender is dropped.
    reporter: Option<(Sender<()>, JoinHandle<Reported>)>,
}

/// How many of the source's messages have been printed.
#[derive(Default)]
struct Reported {
    n_information: usize,
    n_warnings: usize,
    has_copy_failure: bool,
}

/// Runs `command`, then ends the capture program if it was started and reports on it.
pub(in crate::cli) fn scope<T>(
    args: &LiveArgs,
    output: &mut Output,
    command: impl FnOnce(&mut LiveInput<'_>, &mut Output) -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    let mut input = LiveInput { args, capture: None, reporter: None };
    let result = command(&mut input, output);
    let incomplete = output.left_out.ensure_nothing().err();
    let error = result.as_ref().err().filter(|error| !is_closed_pipe(error));
    if let Some(cause) = incomplete.as_ref().or(error) {
        input.keep_forwarding(cause, output)?;
    }
    let reported = input.reporter.and_then(|(sender, reporter)| {
        drop(sender);
        reporter.join().ok()
    });
    let Some(status) = input.capture.as_mut().map(LiveCapture::finish) else {
        return result;
    };
    reported.unwrap_or_default().catch_up(&status);
    match (status.drop_warning(), &status.source) {
        (Some(warning), _) => {
            output.report(&format!("warning: {warning}; the capture is incomplete"))
        }
        (None, LiveSource::Proxy { .. }) => {}
        (None, _) if status.n_dropped.is_some() => output.report("0 packets dropped by the kernel"),
        (None, LiveSource::Interface { program, .. }) => {
            output.report(&format!("{program} did not report dropped packets"));
        }
    }
    if let Some((first, last)) = &status.files {
        let packets = match status.copy_failure {
            Some(_) => "the earlier packets",
            None => "the packets",
        };
        output.report(&if first == last {
            format!("wrote {packets} to {first}")
        } else {
            format!("wrote {packets} to the files from {first} to {last}")
        });
    }
    if status.is_proxy() && (status.files.is_some() || status.is_saved) {
        output.report(
            "warning: the saved packets are not encrypted, and hold any credentials and records that \
             the client sent; export --redact makes a copy to share",
        );
    }
    let Some(failure) = status.failure.or(status.copy_failure) else {
        return result;
    };
    if let Some(error) = result.err().or(incomplete) {
        output.report(&format!("{error:#}"));
    }
    Err(anyhow!(failure))
}

impl Reported {
    /// Prints the messages that are new.
    fn catch_up(&mut self, status: &LiveStatus) {
        for text in status.information.iter().skip(self.n_information) {
            Output::report_at_once(text);
        }
        let n_old = status.warnings.len().saturating_sub(status.n_warnings - self.n_warnings);
        for (_, text) in status.warnings.iter().skip(n_old) {
            Output::report_at_once(&format!("warning: {text}"));
        }
        if let Some(failure) = status.copy_failure.as_ref().filter(|_| !status.has_ended)
            && !mem::replace(&mut self.has_copy_failure, true)
        {
            Output::report_at_once(&format!(
                "warning: {failure}, but are still forwarded and analysed"
            ));
        }
        (self.n_information, self.n_warnings) = (status.information.len(), status.n_warnings);
    }
}

impl LiveInput<'_> {
    /// Starts capturing, if `--interface` or `--proxy` is given.
    pub(in crate::cli) fn open(
        &mut self,
        args: &InputArgs,
        window: Option<WindowSize>,
        output: &mut Output,
    ) -> anyhow::Result<Option<Session>> {
        if !self.args.has_source() {
            return Ok(None);
        }
        let copy = self.args.write.as_deref();
        if copy == Some(Path::new("-")) {
            return Err(anyhow!("--write needs a file, not standard output"));
        }
        let copy = copy.map(|path| CopyOptions {
            path,
            max_len: self.args.rotate_size,
            max_files: self.args.rotate_files,
        });
        platform::signals::survive_file_size_limit()?;
        let open = || {
            let Some(interface) = &self.args.interface else {
                let (name, capture, packets) = start_proxy(self.args, copy)?;
                let monitor = self.capture.insert(capture).monitor();
                return Ok(Capture::from_pipe(name, packets, window)?.monitored_by(monitor));
            };
            let (capture, packets) = LiveCapture::start(LiveOptions {
                interface,
                filter: self.args.capture_filter.as_deref(),
                ports: &args.port,
                duration: self.args.duration,
                copy,
            })?;
            let monitor = self.capture.insert(capture).monitor();
            let name = format!("interface {interface}");
            Ok(Capture::from_pipe(name, packets, window)?.monitored_by(monitor))
        };
        indexing::new_session(args, output, open).map(Some)
    }

    /// Captures until an interrupt or the end of `--duration`, or else reads `paths`, and indexes
    /// all of the traffic.
    pub(in crate::cli) fn index(
        &mut self,
        paths: &[PathBuf],
        args: &InputArgs,
        output: &mut Output,
    ) -> anyhow::Result<Session> {
        let Some(session) = self.open(args, None, output)? else {
            return indexing::index_quietly(paths, args, output);
        };
        let mut interrupt = Interrupt::register()?;
        self.announce(output)?;
        indexing::run_in_background(&session, |done| {
            while !done.wait(POLL_INTERVAL) {
                interrupt.poll(&session);
            }
        });
        // The report needs the final status. A proxy whose analysis has failed still fills its file.
        let has_failed = session.capture().limit_report().message().is_some();
        if let Some(capture) = &mut self.capture
            && !(has_failed && capture.monitor().status().is_proxy())
        {
            capture.finish();
        }
        progress::working(Some(&session));
        Ok(session)
    }

    /// Serves the clients of an announced proxy until an interrupt or the end of `--duration`,
    /// although `cause` has ended the command.
    fn keep_forwarding(&self, cause: &anyhow::Error, output: &mut Output) -> anyhow::Result<()> {
        let Some(monitor) = self.monitor().filter(|_| self.reporter.is_some()) else {
            return Ok(());
        };
        progress::end_status();
        let interrupt = Interrupt::register()?;
        let goes_on = || !interrupt.is_signalled() && !monitor.status().has_ended;
        if monitor.status().is_proxy() && goes_on() {
            output.report(&format!(
                "warning: {cause:#}; nothing more is analysed, but the proxy forwards until Ctrl-C"
            ));
            while goes_on() {
                thread::sleep(POLL_INTERVAL);
            }
        }
        Ok(())
    }

    pub(in crate::cli) fn monitor(&self) -> Option<LiveMonitor> {
        self.capture.as_ref().map(LiveCapture::monitor)
    }

    /// Says on standard error what is being captured, and from now on prints warnings there.
    pub(in crate::cli) fn announce(&mut self, output: &mut Output) -> anyhow::Result<()> {
        let Some(monitor) = self.monitor() else {
            return Ok(());
        };
        Interrupt::register()?;
        output.report(&match monitor.status().source {
            LiveSource::Interface { name, program, filter } => {
                format!("capturing on {name} with {program}, filter \"{filter}\"; Ctrl-C stops")
            }
            LiveSource::Proxy { listener } => {
                format!(
                    "give the client {}; Ctrl-C stops",
                    monitor.status().client_settings(listener)
                )
            }
        });
        let (sender, receiver) = mpsc::channel();
        let reporter = thread::spawn(move || {
            let (mut reported, mut last_check) = (None, Instant::now());
            let mut messages = Reported::default();
            while receiver.recv_timeout(POLL_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                let status = monitor.status();
                messages.catch_up(&status);
                if last_check.elapsed() >= WARNING_INTERVAL {
                    let warning = status.drop_warning();
                    if let Some(text) = warning.as_ref().filter(|_| warning != reported) {
                        Output::report_at_once(&format!("warning: {text} so far"));
                    }
                    (reported, last_check) = (warning, Instant::now());
                }
            }
            messages
        });
        self.reporter = Some((sender, reporter));
        Ok(())
    }
}
