//! Handles the SIGBUS raised when a memory-mapped input is truncated while it is being read.
//!
//! By default the signal kills the process silently and leaves the terminal in raw mode. Recovery
//! is impossible, so the handler restores the terminal, prints an error and exits.

use std::{
    fs::File,
    io,
    sync::{
        OnceLock,
        atomic::{AtomicBool, Ordering},
    },
};

use rustix::{
    stdio,
    termios::{OptionalActions, Termios, tcgetattr, tcsetattr},
};
use signal_hook::{consts::SIGBUS, low_level};

const MESSAGE: &[u8] =
    b"kafscope: an input file was truncated while being read; copy it and try again\n";

/// Undoes the TUI's setup: disables bracketed paste and mouse reporting, leaves the alternate
/// screen and shows the cursor.
const RESET_TERMINAL: &[u8] = b"\x1b[?2004l\x1b[?1006l\x1b[?1015l\x1b[?1003l\x1b[?1002l\x1b[?1000l\
\x1b[?1049l\x1b[?25h";

/// The same exit status as for any other error.
const EXIT_STATUS: i32 = 2;

/// Whether the TUI currently controls the terminal.
static IS_TUI_ACTIVE: AtomicBool = AtomicBool::new(false);

/// The terminal and its attributes before the TUI started.
static SAVED_TERMINAL: OnceLock<(File, Termios)> = OnceLock::new();

/// Installs the SIGBUS handler.
pub(crate) fn report_truncated_maps() {
    // SAFETY: `on_sigbus` is async-signal-safe. It reads two statics that were set earlier, makes
    // system calls and exits, without locking, allocating or returning.
    #[allow(unsafe_code)]
    let registered = unsafe { low_level::register(SIGBUS, on_sigbus) };
    // If registration fails, the default action applies.
    drop(registered);
}

/// Runs `run`, which takes over the terminal, so that the handler can restore the terminal.
pub(crate) fn with_terminal_restore<T>(run: impl FnOnce() -> T) -> T {
    let _ = read_terminal_state().map(|state| SAVED_TERMINAL.set(state));
    IS_TUI_ACTIVE.store(true, Ordering::SeqCst);
    let result = run();
    IS_TUI_ACTIVE.store(false, Ordering::SeqCst);
    result
}

fn read_terminal_state() -> io::Result<(File, Termios)> {
    let terminal = File::open("/dev/tty")?;
    let attributes = tcgetattr(&terminal)?;
    Ok((terminal, attributes))
}

/// Runs on the faulting thread, at an arbitrary instruction.
fn on_sigbus() {
    if IS_TUI_ACTIVE.load(Ordering::SeqCst) {
        let _ = rustix::io::write(stdio::stdout(), RESET_TERMINAL);
        if let Some((terminal, attributes)) = SAVED_TERMINAL.get() {
            let _ = tcsetattr(terminal, OptionalActions::Now, attributes);
        }
    }
    let _ = rustix::io::write(stdio::stderr(), MESSAGE);
    low_level::exit(EXIT_STATUS);
}
