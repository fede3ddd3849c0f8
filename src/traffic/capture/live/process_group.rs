//! Runs a program in a process group that cannot outlive this process.
//!
//! The parent-death signal is of no use here: Linux clears it when a program with file capabilities
//! is executed (dumpcap) or changes its user (tcpdump). Nor is SIGPIPE, which needs a packet to
//! arrive. Instead, the group's leader is a shell that reads a pipe to which nothing is written. The
//! kernel closes the pipe however this process ends, and the shell then signals its own group.
//!
//! Invariant: the shell is reaped last, so the group's id is not reused while it may be signalled.

use std::fs;
use std::io;
use std::os::unix::process::CommandExt;
use std::process::{Child, Command, ExitStatus, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process, kill_process_group};

const WATCHDOG: &str =
    "trap '' HUP INT TERM; read -r _; kill -s TERM 0; command -p sleep 1; kill -s KILL 0";

/// How long a program has to flush its output and print its statistics.
pub(super) const EXIT_TIMEOUT: Duration = Duration::from_secs(2);

const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// A running program. Dropping this ends it and its descendants.
#[derive(Debug)]
pub(super) struct ProcessGroup {
    pub(super) program: Child,
    watchdog: Watchdog,
}

/// The leader of the group. Dropping it kills the group.
#[derive(Debug)]
struct Watchdog(Child);

impl ProcessGroup {
    /// Starts `command`. Being in a group of its own, it does not receive the terminal's signals.
    pub(super) fn spawn(command: &mut Command) -> io::Result<ProcessGroup> {
        let watchdog = Command::new("/bin/sh")
            .args(["-c", WATCHDOG, "kafscope-watchdog"])
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .process_group(0)
            .spawn()
            .map(Watchdog)
            .map_err(|error| io::Error::other(format!("/bin/sh is required: {error}")))?;
        let group = watchdog.0.id().cast_signed();
        let program = command.process_group(group).spawn()?;
        Ok(ProcessGroup { program, watchdog })
    }

    /// The program's exit status, if it ends within `timeout`.
    pub(super) fn wait(&mut self, timeout: Duration) -> Option<ExitStatus> {
        let mut status = None;
        wait_until(timeout, || {
            status = self.program.try_wait().ok().flatten();
            status.is_some()
        });
        status
    }

    /// Sends `signal` to the program, but only if that is known to have a handler for it.
    pub(super) fn signal_if_handled(&mut self, signal: Signal) {
        if self.wait(Duration::ZERO).is_some() {
            return;
        }
        let status = fs::read_to_string(format!("/proc/{}/status", self.program.id()));
        let status = status.unwrap_or_default();
        let mask = status.lines().find_map(|line| line.strip_prefix("SigCgt:"));
        let mask = mask.and_then(|digits| u128::from_str_radix(digits.trim(), 16).ok());
        if mask.is_some_and(|mask| mask & (1 << (signal.as_raw() - 1)) != 0) {
            // Failure means that the program has just ended.
            let _ = kill_process(Pid::from_child(&self.program), signal);
        }
    }
}

impl Drop for ProcessGroup {
    fn drop(&mut self) {
        for signal in [Signal::TERM, Signal::KILL] {
            self.watchdog.signal_group(signal);
            if self.wait(EXIT_TIMEOUT).is_some() {
                break;
            }
        }
    }
}

impl Watchdog {
    fn signal_group(&self, signal: Signal) {
        // Failure means that no process is left.
        let _ = kill_process_group(Pid::from_child(&self.0), signal);
    }
}

impl Drop for Watchdog {
    fn drop(&mut self) {
        self.signal_group(Signal::KILL);
        let _ = self.0.wait();
    }
}

/// Polls `is_done` for up to `timeout`, and returns its last result.
pub(super) fn wait_until(timeout: Duration, mut is_done: impl FnMut() -> bool) -> bool {
    let deadline = Instant::now() + timeout;
    while !is_done() {
        if Instant::now() >= deadline {
            return false;
        }
        thread::sleep(POLL_INTERVAL);
    }
    true
}
