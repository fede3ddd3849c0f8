//! Why the proxy could not forward a connection.

use std::io::ErrorKind;
use std::net::TcpStream;

pub(super) use crate::traffic::capture::{Failure, FailureKind};

/// Whether a client has closed its connection without sending, so that no failure can harm it.
/// Nothing may have been read from `client`, and no other thread may be using it.
pub(super) fn has_left(client: &TcpStream) -> bool {
    let peeked = client.set_nonblocking(true).and_then(|()| client.peek(&mut [0]));
    let _ = client.set_nonblocking(false);
    match peeked {
        Ok(len) => len == 0,
        Err(error) => error.kind() == ErrorKind::ConnectionReset,
    }
}
