//! Windows: the user's directories and the console.

pub(super) mod files;
#[cfg(feature = "application")]
pub(crate) mod legacy_console;
pub(super) mod process;
pub(crate) mod signals;

#[cfg(feature = "application")]
pub(crate) use legacy_console::enable_escape_sequences;

use std::{
    fs::File,
    io::{self, IsTerminal},
    net::TcpStream,
    os::windows::io::AsRawSocket,
    panic,
    path::PathBuf,
    ptr, thread,
};

use windows_sys::Win32::{
    Foundation::{ERROR_PIPE_NOT_CONNECTED, HANDLE},
    System::IO::CancelIoEx,
};

use super::absolute_dir;

pub(crate) const HOME_VARIABLE: &str = "USERPROFILE";
pub(crate) const TEMPORARY_DIR_VARIABLE: &str = "TMP";
pub(crate) const SHELL_EXPANDS_WILDCARDS: bool = false;
pub(crate) const CONFIG_LOCATION: &str = r"%APPDATA%\kafscope\config.toml";

pub(crate) fn config_dir() -> Option<PathBuf> {
    absolute_dir("APPDATA")
}

pub(crate) fn state_dir() -> Option<PathBuf> {
    absolute_dir("LOCALAPPDATA")
}

/// Microsoft's linker gives the main thread only 1 MiB.
pub(crate) fn with_main_stack<T: Send>(run: impl FnOnce() -> T + Send) -> T {
    thread::scope(|scope| {
        let main = thread::Builder::new().stack_size(8 << 20);
        let result = match main.spawn_scoped(scope, run) {
            Ok(main) => main.join(),
            Err(error) => Err(Box::new(error) as _),
        };
        result.unwrap_or_else(|cause| panic::resume_unwind(cause))
    })
}

/// The console delivers a terminal's reply as key events.
pub(crate) fn open_terminal() -> io::Result<File> {
    Err(io::ErrorKind::Unsupported.into())
}

pub(crate) fn is_in_foreground() -> bool {
    io::stdin().is_terminal()
}

pub(crate) fn is_background_job() -> bool {
    false
}

pub(crate) fn is_broken_pipe(error: &io::Error) -> bool {
    error.kind() == io::ErrorKind::BrokenPipe
        || error.raw_os_error() == Some(ERROR_PIPE_NOT_CONNECTED.cast_signed())
}

/// New threads would not inherit the priority, and they do most of the work.
pub(crate) fn lower_priority() {}

/// Windows refuses to truncate a mapped file.
pub(crate) fn report_truncated_maps() {}

pub(crate) fn with_terminal_restore<T>(run: impl FnOnce() -> T) -> T {
    run()
}

/// Ends the reads and writes that are waiting on `socket`, which shutting it down does not.
pub(super) fn cancel_io(socket: &TcpStream) {
    // SAFETY: the socket is open while it is borrowed, and a null pointer selects all operations.
    #[allow(unsafe_code)]
    let _ = unsafe { CancelIoEx(socket.as_raw_socket() as HANDLE, ptr::null()) };
}
