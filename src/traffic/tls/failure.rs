//! The reasons why a connection cannot be decrypted, and their messages.

use std::fmt;

use super::keylog::Label;
use super::suite::{Suite, Version};

/// Why a connection, or one direction of it, cannot be decrypted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum DecryptionFailure {
    /// The ClientHello, which identifies the session in a key log, was not captured.
    NoClientHello,
    /// The ServerHello, which selects the version and cipher suite, was not captured.
    NoServerHello,
    /// Too many records were buffered before the peer's hello message arrived.
    LateHello,
    /// The key log has no entry for this session.
    NoSession,
    /// The key log has secrets for this session, but not this one.
    NoSecret { label: Label },
    /// The version is neither TLS 1.2 nor TLS 1.3.
    Version(Version),
    /// The cipher suite is not supported.
    Suite(Suite),
    /// The connection uses TLS compression.
    Compressed,
    /// Records fail authentication with the logged secrets.
    Unauthentic,
    /// One direction stopped being valid TLS.
    NotTls,
}

impl fmt::Display for DecryptionFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            DecryptionFailure::NoClientHello => f.write_str(
                "the handshake was not captured (no ClientHello); start the capture first, then \
                 make the client reconnect",
            ),
            DecryptionFailure::NoServerHello => f.write_str(
                "the ServerHello, which selects the version and cipher suite, was not captured",
            ),
            DecryptionFailure::LateHello => f.write_str(
                "too much data arrived before the peer's hello message, which was captured late \
                 or not at all",
            ),
            DecryptionFailure::NoSession => {
                f.write_str("the key log has no entry for this session")
            }
            DecryptionFailure::NoSecret { label } => {
                let label = label.name();
                write!(f, "the key log has no {label} for this session")
            }
            DecryptionFailure::Version(version) => {
                write!(f, "{version} is not supported (only TLS 1.2 and TLS 1.3 are)")
            }
            DecryptionFailure::Suite(suite) => write!(f, "{suite} is not supported"),
            DecryptionFailure::Compressed => f.write_str("TLS compression is not supported"),
            DecryptionFailure::Unauthentic => f.write_str(
                "records fail authentication with the key log's secrets, or too many were lost",
            ),
            DecryptionFailure::NotTls => f.write_str("the stream stopped being valid TLS"),
        }
    }
}
