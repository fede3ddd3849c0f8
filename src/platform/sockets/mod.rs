//! Asks the kernel about a TCP socket of this host. Only Linux answers.

#[cfg(target_os = "linux")]
mod linux;

#[cfg(target_os = "linux")]
pub(crate) use linux::{closing_sockets_keep_owner, find_socket};

#[cfg(not(target_os = "linux"))]
use std::net::SocketAddr;

/// What Linux reports about a TCP socket.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct SocketEntry {
    /// As numbered in the kernel's `tcp_states.h`.
    pub(crate) state: u8,
    pub(crate) user: u32,
    /// Whether a process still has it open.
    pub(crate) has_inode: bool,
}

/// The socket that connects `local` to `remote`. `None` also if the kernel cannot be asked.
#[cfg(not(target_os = "linux"))]
pub(crate) fn find_socket(_local: SocketAddr, _remote: SocketAddr) -> Option<SocketEntry> {
    None
}

/// Whether a socket that has just been closed is still reported with its owner. Only root can tell.
#[cfg(not(target_os = "linux"))]
pub(crate) fn closing_sockets_keep_owner() -> bool {
    false
}
