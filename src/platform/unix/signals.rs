//! Signals that end or stop the process.

use std::{
    io,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicUsize},
    },
};

use signal_hook::{consts::signal::*, flag};

pub(crate) use signal_hook::low_level::exit;

/// Whether the shell has job control.
pub(crate) const CAN_SUSPEND: bool = true;

/// Makes a signal that would end the process store its number instead.
pub(crate) fn catch_termination(number: &Arc<AtomicUsize>) -> io::Result<()> {
    for signal in [SIGTERM, SIGHUP, SIGINT, SIGQUIT] {
        let value = usize::try_from(signal).unwrap_or_default();
        flag::register_usize(signal, Arc::clone(number), value)?;
    }
    Ok(())
}

/// Makes the first SIGINT or SIGTERM set a flag. The second one ends the process.
pub(crate) fn catch_first_interrupt(is_signalled: &Arc<AtomicBool>) -> io::Result<()> {
    for signal in [SIGINT, SIGTERM] {
        flag::register_conditional_default(signal, Arc::clone(is_signalled))?;
        flag::register(signal, Arc::clone(is_signalled))?;
    }
    Ok(())
}

/// Makes SIGTERM end the process, even after a later [`catch_first_interrupt`].
pub(crate) fn keep_sigterm_fatal() -> io::Result<()> {
    flag::register_conditional_default(SIGTERM, Arc::new(AtomicBool::new(true))).map(drop)
}

/// Stops the process until the shell resumes it.
pub(crate) fn suspend() -> io::Result<()> {
    signal_hook::low_level::emulate_default_handler(SIGTSTP)
}

/// Makes a write beyond `ulimit -f` fail instead of ending the process.
pub(crate) fn survive_file_size_limit() -> io::Result<()> {
    flag::register(SIGXFSZ, Arc::default()).map(drop)
}

/// Keeps Ctrl-Z from stopping the process.
pub(crate) fn ignore_suspension() -> io::Result<()> {
    flag::register(SIGTSTP, Arc::default()).map(drop)
}
