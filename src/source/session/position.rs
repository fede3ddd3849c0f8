//! Identifies an exchange by where it is in the capture, which does not depend on its number.

use std::net::SocketAddr;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::{Endpoint, Error, Exchange, Input, Message, Options, Session};
use crate::protocol::event::SECOND;
use crate::traffic::kafka::Rules;

/// The first byte of an exchange.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub(crate) struct Position {
    /// The number of the packet that holds the byte.
    packet: u64,
    /// The timestamp of that packet, in nanoseconds since the Unix epoch.
    time: i64,
    source: SocketAddr,
    destination: SocketAddr,
    /// The sequence number of the byte.
    seq: u32,
}

impl Position {
    pub(crate) fn of(exchange: &Exchange) -> Option<Position> {
        let message = exchange.request.or(exchange.response)?;
        Some(Position {
            packet: message.packet,
            time: message.time,
            source: message.source.into(),
            destination: message.destination.into(),
            seq: message.seq,
        })
    }

    /// Whether `message` starts at this position.
    pub(crate) fn starts(&self, message: &Message) -> bool {
        (self.packet, self.seq) == (message.packet, message.seq) && self.is_in(message)
    }

    /// Whether `message` contains this position, even if packets have been renumbered.
    pub(crate) fn is_in(&self, message: &Message) -> bool {
        self.seq.wrapping_sub(message.seq) < message.size
            && (message.time..=message.last_time).contains(&self.time)
            && self.source == message.source.into()
            && self.destination == message.destination.into()
    }

    /// Whether this is a byte of `message` under translated addresses. A position may have been
    /// stored by a release that listed those as a connection of their own.
    pub(crate) fn is_translated(&self, message: &Message, session: &Session) -> bool {
        let endpoint = |it: SocketAddr| Endpoint { addr: it.ip(), port: it.port() };
        let ends = (endpoint(self.source), endpoint(self.destination));
        let original = (message.source, message.destination);
        self.seq.wrapping_sub(message.seq) < message.size
            && (message.time..=message.last_time.saturating_add(SECOND)).contains(&self.time)
            && session.nat_aliases.is_translated(original)
            && session.nat_aliases.matches(ends, original)
    }
}

impl Session {
    /// Opens `capture` with the options of this session, to be indexed as release 0.1.0 did. That
    /// release found fewer messages, so it numbered exchanges differently.
    pub(crate) fn open_as_first_release(&self, capture: &Path) -> Result<Session, Error> {
        let options = Options {
            catalogue: self.options.catalogue.as_of_first_release(),
            ..self.options.clone()
        };
        let mut session = Session::open(&[Input::File(capture.to_owned())], options)?;
        session.rules = Rules::FirstRelease;
        Ok(session)
    }
}
