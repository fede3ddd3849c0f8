//! Child processes and their pipes.
//!
//! A child must not outlive this process. The parent-death signal is of no use here: Linux clears it
//! when a program with file capabilities is executed (dumpcap) or changes its user (tcpdump). Nor is
//! SIGPIPE, which needs a packet to arrive. Instead, the leader of the child's process group is a
//! shell that reads a pipe to which nothing is written. The kernel closes the pipe however this
//! process ends, and the shell then signals its own group.
//!
//! Invariant: the shell is reaped last, so the group's id is not reused while it may be signalled.

use std::{
    fs::{self, File},
    io,
    os::{fd::OwnedFd, unix::process::CommandExt},
    process::{Child, ChildStdout, Command, Stdio},
};

use rustix::process::{Pid, Signal, kill_process, kill_process_group};

const WATCHDOG: &str =
    "trap '' HUP INT TERM; read -r _; kill -s TERM 0; command -p sleep 1; kill -s KILL 0";

/// A child and its descendants. Dropping this kills them.
#[derive(Debug)]
pub(crate) struct Group {
    watchdog: Child,
}

impl Group {
    /// Starts `command`. Being in a group of its own, it does not receive the terminal's signals.
    pub(crate) fn spawn(command: &mut Command) -> io::Result<(Child, Group)> {
        let group = Command::new("/bin/sh")
            .args(["-c", WATCHDOG, "kafscope-watchdog"])
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::null())
            .process_group(0)
            .spawn()
            .map(|watchdog| Group { watchdog })
            .map_err(|error| io::Error::other(format!("/bin/sh is required: {error}")))?;
        let id = group.watchdog.id().cast_signed();
        Ok((command.process_group(id).spawn()?, group))
    }

    /// Asks the processes to end.
    pub(crate) fn terminate(&self) {
        self.signal(Signal::TERM);
    }

    pub(crate) fn kill(&self) {
        self.signal(Signal::KILL);
    }

    fn signal(&self, signal: Signal) {
        // Failure means that no process is left.
        let _ = kill_process_group(Pid::from_child(&self.watchdog), signal);
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        self.kill();
        let _ = self.watchdog.wait();
    }
}

/// Sends SIGUSR1 to a running `program` that is known to handle it, and returns whether it did. It
/// does not while `output` holds data, since the signal could interrupt a write and corrupt that.
pub(crate) fn request_statistics(program: &Child, output: &File) -> bool {
    let is_handled = || {
        let status = fs::read_to_string(format!("/proc/{}/status", program.id())).ok()?;
        let mask = status.lines().find_map(|it| it.strip_prefix("SigCgt:"))?;
        let mask = u128::from_str_radix(mask.trim(), 16).ok()?;
        Some(mask & (1 << (Signal::USR1.as_raw() - 1)) != 0)
    };
    is_handled() == Some(true)
        && rustix::io::ioctl_fionread(output) == Ok(0)
        && kill_process(Pid::from_child(program), Signal::USR1).is_ok()
}

pub(crate) fn pipe_as_file(pipe: ChildStdout) -> File {
    OwnedFd::from(pipe).into()
}

/// Gives a pipe 1 MiB, the most that Linux allows every user. Returns whether that worked.
pub(crate) fn enlarge_pipe(_pipe: &File) -> bool {
    #[cfg(target_os = "linux")]
    return rustix::pipe::fcntl_setpipe_size(_pipe, 1 << 20).is_ok();
    #[cfg(not(target_os = "linux"))]
    false
}

pub(crate) fn is_root() -> bool {
    rustix::process::geteuid().is_root()
}
