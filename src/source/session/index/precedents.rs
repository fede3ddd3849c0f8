//! Remembers the first malformed message of each API, version and direction. An encoder repeats its
//! mistakes, so the diagnosis of later messages tries those of the first before it searches.
//!
//! Invariant: a precedent depends only on the capture, not on which messages have been opened.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use super::Exchange;
use crate::protocol::{decode::Precedent, schema::Direction};
use crate::source::session::Session;

/// Corrupt headers can name any number of APIs and versions.
const MAX_PRECEDENTS: usize = 256;

/// A longer message sets no precedent, because opening a short one would wait for its search.
const MAX_MESSAGE_BYTES: u32 = 1 << 20;

/// The API key, the version and the direction.
type MessageType = (i16, i16, Direction);

/// Written by the index and read by its session. It has a lock of its own, because messages are
/// decoded with the index locked.
#[derive(Debug, Default)]
pub(crate) struct Precedents(Mutex<BTreeMap<MessageType, Arc<FirstMalformed>>>);

#[derive(Debug)]
struct FirstMalformed {
    exchange: Exchange,
    direction: Direction,
    learned: OnceLock<Option<Arc<Precedent>>>,
}

impl Precedents {
    /// Notes a message with problems. Call this in the order of the capture.
    #[cold]
    pub(super) fn note(&self, mut exchange: Exchange, direction: Direction) {
        // Whether the response to a request has been indexed yet depends on thread timing.
        exchange.response.take_if(|_| direction == Direction::Request);
        let mut firsts = self.lock();
        if let Some(message) = exchange.message(direction)
            && message.is_fully_captured()
            && message.size <= MAX_MESSAGE_BYTES
            && firsts.len() < MAX_PRECEDENTS
            && let Some(ty) = message_type(&exchange, direction)
        {
            firsts.entry(ty).or_insert_with(|| {
                Arc::new(FirstMalformed { exchange, direction, learned: OnceLock::new() })
            });
        }
    }

    /// The precedent for a message, if an earlier one has set it.
    pub(crate) fn get(
        &self,
        session: &Session,
        exchange: &Exchange,
        direction: Direction,
    ) -> Option<Arc<Precedent>> {
        let first = Arc::clone(self.lock().get(&message_type(exchange, direction)?)?);
        let is_later =
            exchange.message(direction)?.packet >= first.exchange.message(direction)?.packet;
        (is_later && exchange.problems > 0 && exchange.n != first.exchange.n)
            .then(|| first.learn(session))?
    }

    /// Learns all precedents now, before a live window discards their messages.
    pub(crate) fn learn_all(&self, session: &Session) {
        let firsts = self.lock().clone();
        for first in firsts.values() {
            first.learn(session);
        }
    }

    pub(super) fn clear(&self) {
        self.lock().clear();
    }

    fn lock(&self) -> MutexGuard<'_, BTreeMap<MessageType, Arc<FirstMalformed>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl FirstMalformed {
    fn learn(&self, session: &Session) -> Option<Arc<Precedent>> {
        let learn = || session.learn_precedent(&self.exchange, self.direction).map(Arc::new);
        self.learned.get_or_init(learn).clone()
    }
}

fn message_type(exchange: &Exchange, direction: Direction) -> Option<MessageType> {
    let (key, version) = exchange.api?;
    let fallback = exchange.response_version.filter(|_| direction == Direction::Response);
    Some((key, fallback.unwrap_or(version), direction))
}
