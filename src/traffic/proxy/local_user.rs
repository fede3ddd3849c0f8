//! Finds the user at the other end of a local TCP connection, in Linux's socket tables.

use std::fs;
use std::net::{IpAddr, SocketAddr, TcpStream};

pub(super) const CAN_IDENTIFY: bool = cfg!(target_os = "linux");

/// Checks that the peer is the user of this process. Otherwise says who it is.
pub(super) fn check(client: &TcpStream) -> Result<(), String> {
    let ends = client.peer_addr().ok().zip(client.local_addr().ok());
    let (peer, own) = ends.ok_or("a closed socket")?;
    let tables = ["/proc/net/tcp", "/proc/net/tcp6"].map(fs::read_to_string);
    let tables = String::from_iter(tables.into_iter().flatten());
    // The accepted socket belongs to this process.
    match (owner(&tables, peer, own), owner(&tables, own, peer)) {
        (Some(user), Some(this_user)) if user == this_user => Ok(()),
        (Some(user), _) => Err(format!("user {user}")),
        (None, _) => Err(format!("an unknown user on {}", peer.ip())),
    }
}

/// The user id of the socket that connects `local` to `remote`.
fn owner(tables: &str, local: SocketAddr, remote: SocketAddr) -> Option<u32> {
    let canonical = |address: SocketAddr| Some((address.ip().to_canonical(), address.port()));
    tables.lines().find_map(|line| {
        let columns = Vec::from_iter(line.split_whitespace());
        let &[_, from, to, _, _, _, _, user, _, inode, ..] = columns.as_slice() else {
            return None;
        };
        // A socket that its process has closed has no inode, and may be listed under user 0.
        let is_match =
            inode != "0" && parse(from) == canonical(local) && parse(to) == canonical(remote);
        is_match.then(|| user.parse().ok())?
    })
}

/// Reads `0100007F:4A94`. The address is in 32-bit words of the host's byte order.
fn parse(text: &str) -> Option<(IpAddr, u16)> {
    let (words, port) = text.split_once(':')?;
    let mut bytes = Vec::new();
    for at in (0..words.len()).step_by(8) {
        bytes.extend(
            u32::from_str_radix(words.get(at..at + 8)?, 16)
                .ok()?
                .to_ne_bytes(),
        );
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
        let owners = [1, 2, 3, 4].map(|port| owner(tables, at(port), at(19092)));
        assert_eq!(owners, [Some(1000), None, Some(33), None]);
    }
}
