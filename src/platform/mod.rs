//! What differs between Unix and Windows. Both implementations define the items listed here, and
//! those for Unix are documented.
//!
//! Invariant: no other module uses `std::os` or a crate of system calls.

mod sockets;
#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

#[cfg(unix)]
use unix as os;
#[cfg(windows)]
use windows as os;

#[cfg(all(windows, feature = "application"))]
pub(crate) use windows::legacy_console;

pub(crate) use sockets::{SocketEntry, closing_sockets_keep_owner, find_socket};

pub(crate) use os::{
    CONFIG_LOCATION, HOME_VARIABLE, SHELL_EXPANDS_WILDCARDS, TEMPORARY_DIR_VARIABLE, config_dir,
    enable_escape_sequences,
    files::{
        CAN_MAP_BEYOND_END, create_private, create_unnamed, duplicate, file_id, has_no_reader,
        is_device_name, is_regular_file, keep_access, link_unnamed, make_private,
        new_file_permissions, raise_file_limit,
    },
    is_background_job, is_broken_pipe, is_in_foreground, lower_priority, open_terminal,
    process::{Group, enlarge_pipe, is_root, pipe_as_file, request_statistics},
    report_truncated_maps, signals, state_dir, with_main_stack, with_terminal_restore,
};

use std::{
    env,
    net::{Shutdown, TcpStream},
    path::PathBuf,
    time::Duration,
};

/// The device and the number of a file, which identify it under any name.
pub(crate) type FileId = (u64, u64);

/// Ends a read that another thread has begun on `socket`, and makes closing it send a RST.
pub(crate) fn abort_connection(socket: &TcpStream) {
    // Both fail only if the connection has already ended. Neither sends anything.
    let _ = rustix::net::sockopt::set_socket_linger(socket, Some(Duration::ZERO));
    let _ = socket.shutdown(Shutdown::Read);
    #[cfg(windows)]
    windows::cancel_io(socket);
}

/// The directory in an environment variable, unless it is relative.
fn absolute_dir(variable: &str) -> Option<PathBuf> {
    let path = env::var_os(variable).map(PathBuf::from);
    path.filter(|path| path.is_absolute())
}
