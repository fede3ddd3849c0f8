//! Why the proxy could not forward a connection.

use std::fmt;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Failure {
    pub(super) kind: FailureKind,
    /// What happened: a clause without a final full stop.
    pub(super) cause: String,
    /// The way forward, as an imperative clause; may be empty.
    pub(super) fix: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FailureKind {
    /// TLS between the proxy and the broker failed.
    Tls,
    /// The proxy did not admit the client.
    NotAdmitted,
    /// The proxy has as many connections as it can take.
    TooMany,
    /// The proxy could not open a local port for a broker.
    NoPort,
    /// The client got Metadata, but never connected to a broker's local port.
    NeverConnected,
}

impl Failure {
    pub(super) fn new(
        kind: FailureKind,
        cause: impl Into<String>,
        fix: impl Into<String>,
    ) -> Failure {
        Failure {
            kind,
            cause: cause.into(),
            fix: fix.into(),
        }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.fix.is_empty() {
            true => f.write_str(&self.cause),
            false => write!(f, "{}; {}", self.cause, self.fix),
        }
    }
}
