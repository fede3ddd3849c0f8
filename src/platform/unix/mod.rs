//! Linux and macOS: the user's directories and the terminal.

pub(super) mod files;
mod priority;
pub(super) mod process;
mod sigbus;
pub(crate) mod signals;

pub(crate) use priority::lower_priority;
pub(crate) use sigbus::{report_truncated_maps, with_terminal_restore};

use std::{fs::File, io, os::unix::fs::OpenOptionsExt, path::PathBuf};

use super::absolute_dir;

pub(crate) const HOME_VARIABLE: &str = "HOME";
pub(crate) const TEMPORARY_DIR_VARIABLE: &str = "TMPDIR";
pub(crate) const SHELL_EXPANDS_WILDCARDS: bool = true;

/// The usual place of the configuration file, for the help.
pub(crate) const CONFIG_LOCATION: &str = "~/.config/kafscope/config.toml";

/// The directory for settings, following the XDG base directory specification.
pub(crate) fn config_dir() -> Option<PathBuf> {
    absolute_dir("XDG_CONFIG_HOME").or_else(|| Some(absolute_dir(HOME_VARIABLE)?.join(".config")))
}

/// The directory for history, likewise.
pub(crate) fn state_dir() -> Option<PathBuf> {
    let home = || std::env::var_os(HOME_VARIABLE).map(PathBuf::from);
    absolute_dir("XDG_STATE_HOME").or_else(|| Some(home()?.join(".local/state")))
}

/// Runs the program with the 8 MiB of stack that the main thread usually has.
pub(crate) fn with_main_stack<T: Send>(run: impl FnOnce() -> T + Send) -> T {
    run()
}

/// Makes a terminal on standard output interpret escape sequences. Returns whether it does.
pub(crate) fn enable_escape_sequences() -> bool {
    true
}

/// Opens the controlling terminal for a query. Reading from it does not block.
pub(crate) fn open_terminal() -> io::Result<File> {
    File::options()
        .read(true)
        .write(true)
        .custom_flags(rustix::fs::OFlags::NONBLOCK.bits().cast_signed())
        .open("/dev/tty")
}

/// Whether standard input is a terminal that can be read. A background job would be stopped.
pub(crate) fn is_in_foreground() -> bool {
    rustix::termios::tcgetpgrp(io::stdin()) == Ok(rustix::process::getpgrp())
}

/// Whether standard error is a terminal on which another job, or the shell's prompt, has the foreground.
pub(crate) fn is_background_job() -> bool {
    rustix::termios::tcgetpgrp(io::stderr()).is_ok_and(|group| group != rustix::process::getpgrp())
}

/// Whether a write failed because the reader has closed the pipe.
pub(crate) fn is_broken_pipe(error: &io::Error) -> bool {
    error.kind() == io::ErrorKind::BrokenPipe
}
