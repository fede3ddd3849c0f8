//! Runs a program in a process group that cannot outlive this process.

use std::io;
use std::process::{Child, Command, ExitStatus};
use std::thread;
use std::time::{Duration, Instant};

use crate::platform::Group;

/// How long a program has to flush its output and print its statistics.
pub(super) const EXIT_TIMEOUT: Duration = Duration::from_secs(2);

const POLL_INTERVAL: Duration = Duration::from_millis(5);

/// A running program. Dropping this ends it and its descendants.
#[derive(Debug)]
pub(super) struct ProcessGroup {
    pub(super) program: Child,
    group: Group,
}

impl ProcessGroup {
    pub(super) fn spawn(command: &mut Command) -> io::Result<ProcessGroup> {
        let (program, group) = Group::spawn(command)?;
        Ok(ProcessGroup { program, group })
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
}

impl Drop for ProcessGroup {
    fn drop(&mut self) {
        // Windows mishandles a console event for a process that has ended.
        if self.wait(Duration::ZERO).is_some() {
            return;
        }
        for end in [Group::terminate, Group::kill] {
            end(&self.group);
            if self.wait(EXIT_TIMEOUT).is_some() {
                break;
            }
        }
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
