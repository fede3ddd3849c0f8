//! Runs a command on the traffic of `--interface`, and reports the packets that were dropped.

use std::{
    path::{Path, PathBuf},
    sync::mpsc::{self, RecvTimeoutError, Sender},
    thread::{self, JoinHandle},
    time::Duration,
};

use anyhow::anyhow;

use super::{indexing, interrupt::Interrupt, output::Output};
use crate::cli::args::{ColorWhen, InputArgs, LiveArgs};
use crate::source::session::Session;
use crate::traffic::capture::{
    Capture, CopyOptions, LiveCapture, LiveMonitor, LiveOptions, WindowSize,
};

/// The least time between two warnings about dropped packets.
const WARNING_INTERVAL: Duration = Duration::from_secs(2);

const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The capture program of one command. It is started on demand, after the arguments are checked.
pub(in crate::cli) struct LiveInput<'a> {
    args: &'a LiveArgs,
    capture: Option<LiveCapture>,
    /// The thread that warns about drops, which ends when the sender is dropped.
    reporter: Option<(Sender<()>, JoinHandle<()>)>,
}

/// Runs `command`, then ends the capture program if it was started and reports on it.
pub(in crate::cli) fn scope<T>(
    args: &LiveArgs,
    output: &mut Output,
    command: impl FnOnce(&mut LiveInput<'_>, &mut Output) -> anyhow::Result<T>,
) -> anyhow::Result<T> {
    let mut input = LiveInput {
        args,
        capture: None,
        reporter: None,
    };
    let result = command(&mut input, output);
    if let Some((sender, reporter)) = input.reporter {
        drop(sender);
        let _ = reporter.join();
    }
    let Some(status) = input.capture.map(LiveCapture::finish) else {
        return result;
    };
    output.report(&match (status.drop_warning(), status.n_dropped) {
        (Some(warning), _) => format!("warning: {warning}; the capture is incomplete"),
        (None, Some(_)) => "0 packets dropped by the kernel".to_owned(),
        (None, None) => format!("{} did not report dropped packets", status.program),
    });
    if let Some(failure) = status.failure {
        if let Err(error) = result {
            output.report(&format!("{error:#}"));
        }
        return Err(anyhow!(failure));
    }
    match status.files {
        Some((first, last)) if first != last => {
            output.report(&format!(
                "wrote the packets to the files from {first} to {last}"
            ));
        }
        Some((only, _)) => output.report(&format!("wrote the packets to {only}")),
        None => {}
    }
    result
}

impl LiveInput<'_> {
    /// Starts capturing, if `--interface` is given.
    pub(in crate::cli) fn open(
        &mut self,
        args: &InputArgs,
        window: Option<WindowSize>,
    ) -> anyhow::Result<Option<Session>> {
        let Some(interface) = &self.args.interface else {
            return Ok(None);
        };
        let copy = self.args.write.as_deref();
        if copy == Some(Path::new("-")) {
            return Err(anyhow!("--write needs a file, not standard output"));
        }
        let open = || {
            let (capture, packets) = LiveCapture::start(LiveOptions {
                interface,
                filter: self.args.capture_filter.as_deref(),
                ports: &args.port,
                duration: self.args.duration,
                copy: copy.map(|path| CopyOptions {
                    path,
                    max_len: self.args.rotate_size,
                    max_files: self.args.rotate_files,
                }),
            })?;
            self.capture = Some(capture);
            let name = format!("interface {interface}");
            Ok(Capture::from_pipe(name, packets, window)?)
        };
        indexing::new_session(args, open).map(Some)
    }

    /// Captures until an interrupt or the end of `--duration`, or else reads `paths`, and indexes
    /// all of the traffic.
    pub(in crate::cli) fn index(
        &mut self,
        paths: &[PathBuf],
        args: &InputArgs,
        output: &mut Output,
    ) -> anyhow::Result<Session> {
        let Some(session) = self.open(args, None)? else {
            return indexing::index_quietly(paths, args, output);
        };
        let interrupt = Interrupt::register()?;
        self.announce(output);
        indexing::run_in_background(&session, |done| {
            while !done.wait(POLL_INTERVAL) && !interrupt.is_signalled() {}
            self.capture.iter().for_each(LiveCapture::stop);
        });
        Ok(session)
    }

    pub(in crate::cli) fn monitor(&self) -> Option<LiveMonitor> {
        self.capture.as_ref().map(LiveCapture::monitor)
    }

    /// Says on standard error what is being captured, and from now on warns there about drops.
    pub(in crate::cli) fn announce(&mut self, output: &mut Output) {
        let Some(monitor) = self.monitor() else {
            return;
        };
        let status = monitor.status();
        output.report(&format!(
            "capturing on {} with {}, filter \"{}\"; Ctrl-C stops",
            status.interface, status.program, status.filter
        ));
        let (sender, receiver) = mpsc::channel();
        let reporter = thread::spawn(move || {
            let mut reported = None;
            while receiver.recv_timeout(WARNING_INTERVAL) == Err(RecvTimeoutError::Timeout) {
                let warning = monitor.status().drop_warning();
                if let Some(text) = warning.as_ref().filter(|_| warning != reported) {
                    Output::new(ColorWhen::Never).report(&format!("warning: {text} so far"));
                }
                reported = warning;
            }
        });
        self.reporter = Some((sender, reporter));
    }
}
