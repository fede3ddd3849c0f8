//! Finds the user at the other end of a local TCP connection, in Linux's socket tables.
//!
//! Invariant: a connection is admitted only if the kernel names this user as its owner.

use std::fs;
use std::net::{IpAddr, SocketAddr, TcpStream};
use std::sync::OnceLock;

use super::failure::{Failure, FailureKind};
use crate::platform::{SocketEntry, closing_sockets_keep_owner, find_socket};

pub(super) const CAN_IDENTIFY: bool = cfg!(target_os = "linux");

const ROOT: u32 = 0;

/// The state of a closed socket until its FIN is acknowledged, after which Linux forgets the owner.
const FIN_WAIT_1: u8 = 4;

/// Checks that the peer is the user of this process.
///
/// # Errors
/// The refusal; `None` for a peer that has closed without sending anything, and so loses nothing.
pub(super) fn check(client: &TcpStream) -> Result<(), Option<Failure>> {
    let ends = client.peer_addr().ok().zip(client.local_addr().ok());
    let who = match ends.map(|(peer, own)| (peer, sockets(peer, own))) {
        // The accepted socket belongs to this process.
        Some((_, (Some(peer), Some(own)))) => match owner(peer) {
            Some(user) if user == own.user => return Ok(()),
            user => user.map(|user| format!("user {user}")),
        },
        Some((peer, _)) if client.peer_addr().is_ok() => {
            Some(format!("an unknown user on {}", peer.ip()))
        }
        // The peer has reset the connection.
        _ => None,
    };
    let cause = match who {
        Some(who) => {
            format!(
                "refused a connection from {who}, which would have used your client certificate"
            )
        }
        None if has_data(client) => "refused a connection that would have used your client \
             certificate, because its peer had already closed it and its user could not be found"
            .to_owned(),
        None => return Err(None),
    };
    let failure = Failure::new(FailureKind::NotAdmitted, cause, "--any-user allows that");
    Err(Some(failure))
}

/// The peer's socket and the accepted one.
fn sockets(peer: SocketAddr, own: SocketAddr) -> (Option<SocketEntry>, Option<SocketEntry>) {
    if let found @ (_, Some(_)) = (find_socket(peer, own), find_socket(own, peer)) {
        return found;
    }
    // The kernel lacks sock_diag, or a sandbox denies it.
    let tables = ["/proc/net/tcp", "/proc/net/tcp6"].map(fs::read_to_string);
    let tables = String::from_iter(tables.into_iter().flatten());
    (listed(&tables, peer, own), listed(&tables, own, peer))
}

/// The user of a socket. A closed one whose owner has been forgotten is reported as root's.
fn owner(socket: SocketEntry) -> Option<u32> {
    static KEEPS_OWNER: OnceLock<bool> = OnceLock::new();
    let is_known = socket.has_inode
        || socket.user != ROOT
        || socket.state == FIN_WAIT_1 && *KEEPS_OWNER.get_or_init(closing_sockets_keep_owner);
    is_known.then_some(socket.user)
}

fn has_data(client: &TcpStream) -> bool {
    let peeked = client.set_nonblocking(true).and_then(|()| client.peek(&mut [0]));
    peeked.is_ok_and(|len| len > 0)
}

/// The socket that connects `local` to `remote`, in the tables of `/proc`.
fn listed(tables: &str, local: SocketAddr, remote: SocketAddr) -> Option<SocketEntry> {
    let canonical = |address: SocketAddr| Some((address.ip().to_canonical(), address.port()));
    tables.lines().find_map(|line| {
        let columns = Vec::from_iter(line.split_whitespace());
        let &[_, from, to, state, _, _, _, user, _, inode, ..] = columns.as_slice() else {
            return None;
        };
        let is_match = parse(from) == canonical(local) && parse(to) == canonical(remote);
        is_match.then_some(SocketEntry {
            state: u8::from_str_radix(state, 16).ok()?,
            user: user.parse().ok()?,
            has_inode: inode != "0",
        })
    })
}

/// Reads `0100007F:4A94`. The address is in 32-bit words of the host's byte order.
fn parse(text: &str) -> Option<(IpAddr, u16)> {
    let (words, port) = text.split_once(':')?;
    let mut bytes = Vec::new();
    for at in (0..words.len()).step_by(8) {
        bytes.extend(u32::from_str_radix(words.get(at..at + 8)?, 16).ok()?.to_ne_bytes());
    }
    let address = match <[u8; 4]>::try_from(bytes) {
        Ok(v4) => IpAddr::from(v4),
        Err(v6) => IpAddr::from(<[u8; 16]>::try_from(v6).ok()?),
    };
    Some((address.to_canonical(), u16::from_str_radix(port, 16).ok()?))
}

#[cfg(all(test, target_endian = "little"))]
mod tests {
    use super::*;

    #[test]
    fn finds_the_owners_of_open_sockets_of_either_family() {
        let tables = "sl local_address rem_address st tx_queue rx_queue tr tm->when retrnsmt uid
            0: 0100007F:0001 0100007F:4A94 01 0:0 00:0 0 1000 0 71 1
            1: 0100007F:0002 0100007F:4A94 05 0:0 00:0 0 0 0 0 3
            0: 0000000000000000FFFF00000100007F:0003 0000000000000000FFFF00000100007F:4A94 01 0:0 00:0 0 33 0 72";
        let at = |port| SocketAddr::from(([127, 0, 0, 1], port));
        let owners = [1, 2, 3, 4].map(|port| listed(tables, at(port), at(19092)).and_then(owner));
        assert_eq!(owners, [Some(1000), None, Some(33), None]);
    }
}
