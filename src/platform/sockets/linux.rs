//! Looks up one TCP socket through sock_diag(7).

use std::net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener, TcpStream};

use rustix::net::{self, AddressFamily, RecvFlags, SendFlags, SocketFlags, SocketType};

use super::SocketEntry;

const SOCK_DIAG_BY_FAMILY: u16 = 20;
const NLM_F_REQUEST: u16 = 1;
const IPPROTO_TCP: u8 = 6;

/// The length of `nlmsghdr`.
const HEADER_LEN: usize = 16;

pub(crate) fn find_socket(local: SocketAddr, remote: SocketAddr) -> Option<SocketEntry> {
    let (flags, protocol) = (SocketFlags::CLOEXEC, Some(net::netlink::SOCK_DIAG));
    let kernel =
        net::socket_with(AddressFamily::NETLINK, SocketType::DGRAM, flags, protocol).ok()?;
    net::send(&kernel, &request(local, remote), SendFlags::empty()).ok()?;
    // The kernel has replied by the time that `send` returns.
    let mut reply = [0; 1024];
    let (len, _) = net::recv(&kernel, &mut reply, RecvFlags::DONTWAIT).ok()?;
    let (header, message) = reply.get(..len)?.split_at_checked(HEADER_LEN)?;
    let word = |at: usize| Some(u32::from_ne_bytes(*message.get(at..)?.first_chunk()?));
    // `inet_diag_msg`. Without such a connection, it describes a listener on the local port.
    let is_match = header.get(4..6)? == SOCK_DIAG_BY_FAMILY.to_ne_bytes()
        && message.get(6..8)? == remote.port().to_be_bytes();
    is_match.then_some(SocketEntry {
        state: *message.get(1)?,
        user: word(64)?,
        has_inode: word(68)? != 0,
    })
}

/// An `inet_diag_req_v2` for one socket, with its header.
fn request(local: SocketAddr, remote: SocketAddr) -> Vec<u8> {
    let (family, interface) = match local {
        SocketAddr::V6(v6) if v6.ip().to_canonical().is_ipv6() => {
            (AddressFamily::INET6, v6.scope_id())
        }
        _ => (AddressFamily::INET, 0),
    };
    let mut body = vec![family.as_raw() as u8, IPPROTO_TCP, 0, 0];
    // Any state.
    body.extend(u32::MAX.to_ne_bytes());
    body.extend(local.port().to_be_bytes());
    body.extend(remote.port().to_be_bytes());
    for address in [local, remote] {
        match address.ip().to_canonical() {
            IpAddr::V4(v4) => body.extend(v4.octets().into_iter().chain([0; 12])),
            IpAddr::V6(v6) => body.extend(v6.octets()),
        }
    }
    body.extend(interface.to_ne_bytes());
    // `INET_DIAG_NOCOOKIE`.
    body.extend([0xff; 8]);

    let mut request = Vec::from(((HEADER_LEN + body.len()) as u32).to_ne_bytes());
    request.extend(SOCK_DIAG_BY_FAMILY.to_ne_bytes());
    request.extend(NLM_F_REQUEST.to_ne_bytes());
    request.resize(HEADER_LEN, 0);
    request.extend(body);
    request
}

/// Closes a socket under another owner, and looks it up.
pub(crate) fn closing_sockets_keep_owner() -> bool {
    const OTHER_USER: u32 = 1;
    let reported_owner = || {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).ok()?;
        let remote = listener.local_addr().ok()?;
        let socket = TcpStream::connect(remote).ok()?;
        let local = socket.local_addr().ok()?;
        std::os::unix::fs::fchown(&socket, Some(OTHER_USER), None).ok()?;
        drop(socket);
        let entry = find_socket(local, remote)?;
        (!entry.has_inode).then_some(entry.user)
    };
    reported_owner() == Some(OTHER_USER)
}
