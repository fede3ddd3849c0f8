//! Captures on a network interface by running dumpcap or tcpdump, so that kafscope itself needs no
//! privileges.
//!
//! One thread copies the program's output to the spool and to the user's file, one reads its
//! standard error, and one asks it for statistics and ends it.

mod batching;
mod copy_file;
mod feed;
mod process_group;
mod program;
mod pump;
mod queue;
mod status;

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read};
use std::process::{ChildStderr, Command, ExitStatus, Stdio};
use std::sync::Arc;
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use crate::platform;

use batching::BatchingReader;
use copy_file::CopyFile;
pub(crate) use copy_file::CopyOptions;
pub(crate) use feed::PacketFeed;
use process_group::{EXIT_TIMEOUT, ProcessGroup, wait_until};
use program::{LogLine, NOT_INSTALLED, Program, StartError, capture_filter};
use queue::{QueueReader, QueueWriter};
pub(crate) use status::{LiveMonitor, LiveSource, LiveStatus};

const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// How often the program is asked for its statistics.
const STATISTICS_INTERVAL: Duration = Duration::from_secs(1);

/// Lines of standard error that are kept to explain a failure.
const MAX_MESSAGES: usize = 8;

/// What to capture.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LiveOptions<'a> {
    pub(crate) interface: &'a str,
    /// A BPF expression, which replaces the one for `ports`.
    pub(crate) filter: Option<&'a str>,
    pub(crate) ports: &'a [u16],
    pub(crate) duration: Option<Duration>,
    pub(crate) copy: Option<CopyOptions<'a>>,
}

/// A running capture. Dropping this ends it.
#[derive(Debug)]
pub(crate) struct LiveCapture {
    monitor: LiveMonitor,
    supervisor: Option<JoinHandle<()>>,
}

impl LiveCapture {
    /// Starts capturing. Returns once the program has opened the interface. The reader yields its
    /// pcap or pcapng output.
    ///
    /// # Errors
    /// The file exists or cannot be created, or no program can capture. The message has the fix.
    pub(crate) fn start(options: LiveOptions<'_>) -> io::Result<(LiveCapture, QueueReader)> {
        let (spool, reader) = queue::new();
        let copy = options.copy.map(CopyFile::create).transpose()?;
        let filter = options.filter.map_or_else(|| capture_filter(options.ports), str::to_owned);
        let (running, header) = match Running::start_any(options.interface, &filter) {
            Ok(started) => started,
            Err(message) => {
                copy.into_iter().for_each(CopyFile::discard);
                return Err(io::Error::other(message));
            }
        };
        let monitor = running.monitor.clone();
        let packets = BatchingReader::of_pipe(Arc::clone(&running.packets));
        let pump = pump::spawn(io::Cursor::new(header).chain(packets), &spool, copy, &monitor);
        let deadline = options.duration.and_then(|it| Instant::now().checked_add(it));
        let capture = LiveCapture {
            monitor,
            supervisor: Some(thread::spawn(move || running.supervise(deadline, (&pump, &spool)))),
        };
        Ok((capture, reader))
    }

    pub(crate) fn monitor(&self) -> LiveMonitor {
        self.monitor.clone()
    }

    /// Ends the program, completes the file and returns the final status.
    pub(crate) fn finish(&mut self) -> LiveStatus {
        self.monitor.stop();
        let _ = self.supervisor.take().map(JoinHandle::join);
        self.monitor.status()
    }
}

impl Drop for LiveCapture {
    fn drop(&mut self) {
        self.finish();
    }
}

/// What a program has written to standard error, apart from statistics.
#[derive(Default)]
struct Log {
    /// The first messages.
    messages: Vec<String>,
    /// The last message since it began to capture.
    last: Option<String>,
}

/// A program and its output.
struct Running {
    program: Program,
    group: ProcessGroup,
    packets: Arc<File>,
    /// Yields the messages once standard error is closed.
    log: JoinHandle<Log>,
    monitor: LiveMonitor,
}

impl Running {
    /// Starts the first program that is permitted to capture, and reads its first bytes.
    fn start_any(interface: &str, filter: &str) -> Result<(Running, Vec<u8>), String> {
        let mut denied = None;
        for program in Program::installed() {
            match Running::start(program, interface, filter) {
                Ok(started) => return Ok(started),
                Err(StartError::Denied(message)) => denied = denied.or(Some(message)),
                Err(StartError::Other(message)) => return Err(message),
            }
        }
        let denied = denied.map(|message| message + "; or use --proxy, which needs no privileges");
        Err(denied.unwrap_or_else(|| NOT_INSTALLED.to_owned()))
    }

    fn start(
        program: Program,
        interface: &str,
        filter: &str,
    ) -> Result<(Running, Vec<u8>), StartError> {
        let mut command = Command::new(&program.path);
        command
            .args(program.arguments(interface, filter))
            // The messages are parsed.
            .env("LC_ALL", "C")
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped());
        let spawned = ProcessGroup::spawn(&mut command);
        let mut group = spawned.map_err(|error| program.explain_spawn(&error))?;
        let pipes = group.program.stdout.take().zip(group.program.stderr.take());
        let closed = || program.explain_spawn(&io::ErrorKind::BrokenPipe.into());
        let (stdout, stderr) = pipes.ok_or_else(closed)?;
        let source = LiveSource::Interface {
            name: interface.to_owned(),
            program: program.name,
            filter: filter.to_owned(),
        };
        let monitor = LiveMonitor(Arc::new(Mutex::new(LiveStatus::new(source))));
        let log_monitor = monitor.clone();
        let log = thread::spawn(move || read_log(stderr, &log_monitor));
        let packets = Arc::new(platform::pipe_as_file(stdout));
        // Both programs write the file header as soon as the interface is open.
        let mut header = vec![0];
        if (&*packets).read_exact(&mut header).is_err() {
            let exit = group.wait(EXIT_TIMEOUT);
            drop(group);
            return Err(
                program.explain_exit(interface, &explanation(&finish_log(log).messages, exit))
            );
        }
        let running = Running { program, group, packets, log, monitor };
        Ok((running, header))
    }

    /// Runs until the program ends, a stop is requested or `deadline` passes, and completes the status.
    fn supervise(
        mut self,
        deadline: Option<Instant>,
        (pump, queue): (&JoinHandle<()>, &QueueWriter),
    ) {
        let (mut last_request, mut is_planned) = (Instant::now(), false);
        let exit = loop {
            thread::sleep(POLL_INTERVAL);
            let status = self.monitor.status();
            // A program that has closed its output is about to say why.
            let exit = self.group.wait(match status.failure {
                None if status.has_ended && status.copy_failure.is_none() => EXIT_TIMEOUT,
                _ => Duration::ZERO,
            });
            if exit.is_some() || status.has_ended {
                break exit;
            }
            if status.is_stopping || deadline.is_some_and(|deadline| Instant::now() >= deadline) {
                is_planned = true;
                self.monitor.stop();
                queue.drain();
                break self.group.wait(self.program.delivery_time());
            }
            if self.program.reports_on_request()
                && last_request.elapsed() >= STATISTICS_INTERVAL
                && platform::request_statistics(&self.group.program, &self.packets)
            {
                last_request = Instant::now();
            }
        };
        queue.drain();
        drop(self.group);
        let is_drained = wait_until(EXIT_TIMEOUT, || pump.is_finished());
        let (name, log) = (self.program.name, finish_log(self.log));
        let failure = match (exit, &log.last) {
            (Some(status), _) if !status.success() => {
                Some(format!("{name} stopped: {}", explanation(&log.messages, exit)))
            }
            // dumpcap exits with status 0 when its interface is removed.
            (Some(_), Some(last)) if !is_planned => Some(format!("{name} stopped: {last}")),
            _ => (!is_drained).then(|| format!("the last packets from {name} were not written")),
        };
        let mut status = self.monitor.lock();
        status.failure = status.failure.take().or(failure);
        // Another process may still hold the program's output open.
        queue.close();
    }
}

/// Records the statistics on standard error, and returns the rest.
fn read_log(stderr: ChildStderr, monitor: &LiveMonitor) -> Log {
    let mut log = Log::default();
    for bytes in BufReader::new(stderr).split(b'\n').map_while(Result::ok) {
        for line in String::from_utf8_lossy(&bytes).split('\r') {
            match LogLine::parse(line) {
                LogLine::Dropped(n_dropped) => monitor.lock().n_dropped = Some(n_dropped),
                LogLine::Message(text) => {
                    log.messages.push(text.to_owned());
                    log.messages.truncate(MAX_MESSAGES);
                    log.last = Some(text.to_owned());
                }
                LogLine::Started => log.last = None,
                LogLine::Routine => {}
            }
        }
    }
    log
}

/// Waits for the rest of standard error.
fn finish_log(log: JoinHandle<Log>) -> Log {
    let is_closed = wait_until(EXIT_TIMEOUT, || log.is_finished());
    if is_closed { log.join().unwrap_or_default() } else { Log::default() }
}

/// The messages of a program, or else its exit status.
fn explanation(messages: &[String], exit: Option<ExitStatus>) -> String {
    match (messages, exit) {
        ([_, ..], _) => messages.join(" "),
        ([], Some(exit)) => exit.to_string(),
        ([], None) => "it closed its output".to_owned(),
    }
}
