//! Notes about a capture: damaged input, lost bytes, TLS failures and the like.

use std::fmt;

use crate::traffic::capture;
use crate::traffic::flow::{GapCause, Translation};
use crate::traffic::net::UnsupportedLink;
use crate::traffic::tls::{Alert, BadLine, DecryptionFailure};

/// A problem with the capture, or a reason why its analysis is incomplete.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// The connection concerned, counting from 1.
    pub connection: Option<u32>,
    /// What happened.
    pub subject: Subject,
}

/// What a note is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Subject {
    /// An input is damaged.
    Capture { input: String, note: capture::Note },
    /// Bytes that an endpoint sent are not in the capture.
    Gap { from: String, len: u64, lost: GapCause },
    /// A retransmission differs from the first copy.
    Conflict { from: String, packet: u64 },
    /// The first bytes from an endpoint were discarded before their protocol could be identified.
    GivenUp { from: String, len: u64 },
    /// A stream lost its message framing and had to be resynchronised.
    LostFraming { from: String },
    /// An endpoint sent a TLS alert.
    TlsAlert { from: String, alert: Alert },
    /// Secrets are available, but the connection, or one of its directions, is not decrypted.
    NotDecrypted { refusal: DecryptionFailure },
    /// Some TLS sessions have no secrets in the key log. Without a `name`, the key log is the one
    /// embedded in the capture.
    NotInKeyLog { name: Option<String>, n_unknown: u64, n_sessions: u64 },
    /// A key log has malformed lines: `line` and `n_more` others. Without a `name`, the key log is
    /// the one embedded in the capture.
    BadKeyLog { name: Option<String>, line: BadLine, n_more: u64 },
    /// Decrypted data could not be stored and is lost.
    NotKept { message: String },
    /// Packets are not in timestamp order and could not be sorted.
    Disorder(Disorder),
    /// Packets have an unknown link type.
    Unread(UnsupportedLink),
    /// Packets were captured both before and after address translation; this is the first.
    Translated(Box<Translation>),
}

/// How notes refer to a key log that has no file name.
const EMBEDDED_KEY_LOG: &str = "the secrets in the capture";

/// The point from which packets are out of timestamp order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Disorder {
    /// The first packet whose timestamp is more than a second older than that of a preceding
    /// packet.
    pub packet: u64,
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(connection) = self.connection {
            write!(f, "connection {connection}: ")?;
        }
        match &self.subject {
            Subject::Capture { input, note } => write!(f, "{input}: {note}"),
            Subject::Gap { from, len, lost: GapCause::Segment } => {
                write!(f, "{len} bytes from {from} were not captured")
            }
            Subject::Gap { from, len, lost: GapCause::SnapLength } => {
                write!(f, "{len} bytes from {from} were truncated by the snap length")
            }
            Subject::Conflict { from, packet } => write!(
                f,
                "packet {packet} from {from} retransmits bytes with different content; the \
                 first copy is shown"
            ),
            Subject::GivenUp { from, len } => write!(
                f,
                "the first {len} bytes captured from {from} were discarded before their \
                 protocol could be identified; they may contain messages"
            ),
            Subject::LostFraming { from } => write!(
                f,
                "lost message framing in the data from {from}; resumed at the next message"
            ),
            Subject::TlsAlert { from, alert } => write!(f, "TLS: {from} sent the {alert}"),
            Subject::NotDecrypted { refusal } => write!(f, "TLS is not decrypted: {refusal}"),
            Subject::NotInKeyLog { name, n_unknown, n_sessions } => {
                let name = name.as_deref().unwrap_or(EMBEDDED_KEY_LOG);
                if *n_unknown == 0 {
                    return write!(f, "{name}: no secrets were read");
                }
                write!(
                    f,
                    "{name}: no secrets for {n_unknown} of {n_sessions} TLS sessions, which \
                     stay encrypted"
                )
            }
            Subject::BadKeyLog { name, line, n_more } => {
                let name = name.as_deref().unwrap_or(EMBEDDED_KEY_LOG);
                write!(f, "{name}, line {}: {}", line.line, line.fault)?;
                match n_more {
                    0 => Ok(()),
                    n => write!(f, "; {n} more lines are malformed"),
                }
            }
            Subject::NotKept { message } => write!(f, "decrypted data is lost: {message}"),
            Subject::Disorder(Disorder { packet }) => write!(
                f,
                "packets are out of timestamp order from packet {packet}, so messages may be \
                 missed; sort the file with Wireshark's reordercap (only complete inputs of up \
                 to 1 GiB, or 64 MiB if compressed, are sorted automatically, and only if the \
                 problem appears in the first 128 MiB)"
            ),
            Subject::Translated(first) => {
                let Translation { packet, alias, original } = **first;
                write!(
                    f,
                    "addresses are translated (NAT), so copies of a packet are counted once; \
                     first seen in packet {packet}, where {} -> {} is treated as {} -> {}",
                    alias.0, alias.1, original.0, original.1
                )
            }
            Subject::Unread(UnsupportedLink { link, packet }) => write!(
                f,
                "packet {packet} has unknown link type {link}; packets of this type are skipped"
            ),
        }
    }
}
