//! Follows the fetch offsets of fetch sessions, whose requests omit unchanged partitions (KIP-227).

use std::sync::Arc;

use foldhash::HashMap;

use super::record::Provenance;
use crate::protocol::schema::Direction;
use crate::source::session::{Endpoint, Exchange, PartitionReader, PartitionRules, Session};

/// The first Fetch version with sessions.
pub(super) const FIRST_SESSION_VERSION: i16 = 7;

/// The open sessions, by broker and session id.
#[derive(Debug, Default)]
pub(super) struct FetchSessions(HashMap<SessionKey, FetchSession>);

pub(super) type SessionKey = (Endpoint, i32);

#[derive(Debug, Default)]
struct FetchSession {
    next_epoch: i32,
    offsets: HashMap<(Option<Arc<str>>, Option<i32>), i64>,
}

impl FetchSessions {
    /// Number of sessions and offsets.
    pub(super) fn len(&self) -> usize {
        self.0.values().map(|session| session.offsets.len() + 1).sum()
    }

    /// Applies the request of a Fetch exchange, and returns its session if it has one.
    pub(super) fn add(&mut self, session: &Session, exchange: &Exchange) -> Option<SessionKey> {
        let message = exchange.request?;
        let new_reader = || PartitionReader::new(session, PartitionRules::default());
        let mut reader = new_reader();
        let request = reader.read(exchange, Direction::Request);
        let broker = message.destination;
        let epoch = request.session_epoch?;
        let mut id = request.session_id;
        if epoch <= 0 {
            // A full request closes its session. With epoch 0, the response names a new one.
            self.0.remove(&(broker, id?));
            if epoch < 0 {
                return None;
            }
            id = new_reader().read(exchange, Direction::Response).session_id;
        }
        let key = (broker, id.filter(|&id| id != 0)?);
        let state = self.0.entry(key).or_default();
        if epoch != state.next_epoch || !message.is_fully_captured() {
            // What was not captured may have changed any offset.
            state.offsets.clear();
        }
        state.next_epoch = epoch.checked_add(1).unwrap_or(1);
        let offsets = reader.body.rows.iter().filter_map(|row| {
            let topic = reader.topic_name(row.partition).cloned();
            Some(((topic, Some(row.partition.index)), row.fetch_offset?))
        });
        state.offsets.extend(offsets);
        Some(key)
    }

    /// The offset at which a session fetches the partition of `provenance`.
    pub(super) fn offset(&self, key: SessionKey, provenance: &Provenance) -> Option<i64> {
        let partition = (provenance.topic.clone(), provenance.partition);
        self.0.get(&key)?.offsets.get(&partition).copied()
    }
}
