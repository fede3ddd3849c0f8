//! Why the proxy could not forward a connection, and how a capture records that.
//!
//! The cause is the payload of the RST that ends the connection (RFC 9293 section 3.5.3), so it
//! survives every tool that keeps packets. Read from a file, it is untrusted text.

use std::fmt;
use std::time::Duration;

use serde_json::{Value as Json, json};

/// What precedes the JSON object in the payload.
const PREFIX: &[u8] = b"kafscope proxy: ";

/// The characters that are kept of each text.
const MAX_TEXT_LEN: usize = 1000;

/// Longer than any wait, and short enough to subtract from a packet's time.
const MAX_WAIT: Duration = Duration::from_secs(86_400);

/// The payload of a RST that the proxy made up.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ResetCause {
    pub(crate) failure: Failure,
    /// The broker as it was named, as `host:port`; may be empty.
    pub(crate) broker: String,
    /// How long the client waited for this broker.
    pub(crate) wait: Duration,
    /// Whether the client may have done without this broker: another bootstrap server took the
    /// connection or, with [`FailureKind::NeverConnected`], the client may only be idle.
    pub(crate) is_skipped: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Failure {
    pub(crate) kind: FailureKind,
    /// What happened: a clause without a final full stop.
    pub(crate) cause: String,
    /// The way forward, as an imperative clause; may be empty.
    pub(crate) fix: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum FailureKind {
    UnknownHost,
    Refused,
    /// The SYN was not answered.
    TimedOut,
    /// Connecting failed in any other way.
    Unreachable,
    /// The broker did not respond in time.
    Unanswered,
    /// TLS between the proxy and the broker failed.
    Tls,
    /// The broker answered plaintext with a TLS alert.
    BrokerUsesTls,
    ClientUsesTls,
    /// The proxy did not admit the client.
    NotAdmitted,
    /// The proxy has as many connections as it can take.
    TooMany,
    /// The proxy could not open a local port for a broker.
    NoPort,
    /// The client got Metadata, but never connected to a broker's local port.
    NeverConnected,
    /// The addresses in a response could not be replaced.
    NotRewritten,
    /// A kind that only another release knows.
    Other,
}

impl ResetCause {
    pub(crate) fn parse(payload: &[u8]) -> Option<ResetCause> {
        let object: Json = serde_json::from_slice(payload.strip_prefix(PREFIX)?).ok()?;
        let text = |name| printable(object.get(name).and_then(Json::as_str).unwrap_or(""));
        let name = object.get("kind")?.as_str()?;
        let known = FailureKind::NAMES.iter().find(|(_, known)| *known == name);
        let kind = known.map_or(FailureKind::Other, |&(kind, _)| kind);
        let wait_ms = object.get("wait_ms").and_then(Json::as_u64).unwrap_or(0);
        Some(ResetCause {
            failure: Failure::new(kind, text("cause"), text("fix")),
            broker: text("broker"),
            wait: Duration::from_millis(wait_ms).min(MAX_WAIT),
            is_skipped: object.get("skipped") == Some(&Json::Bool(true)),
        })
    }

    pub(crate) fn payload(&self) -> Vec<u8> {
        let object = json!({
            "kind": self.failure.kind.name(),
            "broker": printable(&self.broker),
            "cause": printable(&self.failure.cause),
            "fix": printable(&self.failure.fix),
            "wait_ms": self.wait.as_millis() as u64,
            "skipped": self.is_skipped,
        });
        [PREFIX, object.to_string().as_bytes()].concat()
    }

    /// Without its texts, which can name users, files and certificates.
    pub(crate) fn redacted(self) -> ResetCause {
        ResetCause {
            failure: Failure::new(self.failure.kind, "", ""),
            broker: String::new(),
            ..self
        }
    }
}

fn printable(text: &str) -> String {
    let characters = text.chars().take(MAX_TEXT_LEN);
    characters
        .map(
            |character| {
                if character.is_control() { char::REPLACEMENT_CHARACTER } else { character }
            },
        )
        .collect()
}

impl Failure {
    pub(crate) fn new(
        kind: FailureKind,
        cause: impl Into<String>,
        fix: impl Into<String>,
    ) -> Failure {
        Failure { kind, cause: cause.into(), fix: fix.into() }
    }

    /// A failure about which nothing is known but its kind.
    pub(crate) fn of_kind(kind: FailureKind) -> Failure {
        let (cause, fix) = kind.texts();
        Failure::new(kind, cause, fix)
    }

    /// A failure with the usual fix for its kind.
    pub(crate) fn with_cause(kind: FailureKind, cause: impl Into<String>) -> Failure {
        Failure::new(kind, cause, kind.texts().1)
    }

    /// Its cause, or else that of its kind.
    pub(crate) fn cause(&self) -> &str {
        match self.cause.as_str() {
            "" => self.kind.texts().0,
            own => own,
        }
    }

    /// Its fix, or else that of its kind.
    pub(crate) fn fix(&self) -> &str {
        match self.fix.as_str() {
            "" => self.kind.texts().1,
            own => own,
        }
    }
}

impl fmt::Display for Failure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.fix.is_empty() {
            f.write_str(&self.cause)
        } else {
            write!(f, "{}; {}", self.cause, self.fix)
        }
    }
}

impl FailureKind {
    /// The names are stored in captures.
    const NAMES: [(FailureKind, &str); 13] = [
        (Self::UnknownHost, "unknown-host"),
        (Self::Refused, "refused"),
        (Self::TimedOut, "timed-out"),
        (Self::Unreachable, "unreachable"),
        (Self::Unanswered, "unanswered"),
        (Self::Tls, "tls"),
        (Self::BrokerUsesTls, "broker-uses-tls"),
        (Self::ClientUsesTls, "client-uses-tls"),
        (Self::NotAdmitted, "not-admitted"),
        (Self::TooMany, "too-many"),
        (Self::NoPort, "no-port"),
        (Self::NeverConnected, "never-connected"),
        (Self::NotRewritten, "not-rewritten"),
    ];

    fn name(self) -> &'static str {
        let known = Self::NAMES.iter().find(|(kind, _)| *kind == self);
        known.map_or("other", |&(_, name)| name)
    }

    /// The general cause and fix.
    pub(crate) fn texts(self) -> (&'static str, &'static str) {
        const CHECK_PATH: &str = "check the broker's host, and the route and firewalls to it";
        match self {
            Self::UnknownHost => (
                "unknown host",
                "make the name resolve on the proxy's host, or correct it in --proxy or the \
                 broker's advertised.listeners",
            ),
            Self::Refused => (
                "connection refused",
                "check that the broker is running, and that --proxy and its advertised.listeners \
                 name the port that it listens on",
            ),
            Self::TimedOut => ("connection timed out", CHECK_PATH),
            Self::Unreachable => ("the host is unreachable", CHECK_PATH),
            Self::Unanswered => (
                "it did not respond in time",
                "look in the broker's log for a pause, and check the path to it",
            ),
            Self::Tls => (
                "TLS failed",
                "compare the proxy's TLS options with the listener's certificate and settings",
            ),
            Self::BrokerUsesTls => (
                "the broker expects TLS",
                "add --tls to kafscope's options, and leave the client on plaintext",
            ),
            Self::ClientUsesTls => (
                "the client uses TLS",
                "set security.protocol to PLAINTEXT or SASL_PLAINTEXT, and leave TLS to --tls",
            ),
            Self::NotAdmitted => (
                "the client may not use the proxy's certificate",
                "run the client as the same user, or add --any-user",
            ),
            Self::TooMany => (
                "the proxy has too many connections",
                "send fewer clients through the proxy, or raise its limits on files and threads",
            ),
            Self::NoPort => {
                ("the proxy has no port for a broker", "choose other ports with --listen")
            }
            Self::NeverConnected => (
                "a client got Metadata, but never connected to a broker's port",
                "make the brokers' local ports reachable from the client, and name their host with \
                 --advertise",
            ),
            Self::NotRewritten => (
                "the addresses in a response could not be replaced",
                "capture this client with --interface instead",
            ),
            Self::Other => (
                "the cause is of an unknown kind",
                "read the capture with the release that wrote it",
            ),
        }
    }
}
