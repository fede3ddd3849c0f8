//! Follows which partitions a broker serves in the fetch session of one connection (KIP-227).
//!
//! Both sides omit a partition that has not changed. So it is served from a response that names it
//! without an error, until it fails or the client forgets it.

use std::iter::Peekable;

use foldhash::HashMap;

use crate::protocol::schema::{ApiKey, Direction, error_codes::NONE};
use crate::source::session::{Exchange, Partition, PartitionReader, PartitionRules, Session};

/// From this version, a former leader goes on answering a consumer that states no leader epoch
/// (KIP-392).
const FIRST_FOLLOWER_VERSION: i16 = 11;

pub(super) struct FetchSession<'s, I: Iterator> {
    reader: PartitionReader<'s>,
    /// The connection's exchanges that have not been read yet.
    unread: Peekable<I>,
    /// The session epoch with which the next request continues the session.
    next_epoch: Option<i32>,
    /// The partitions that only their leader would serve, each with whether it does.
    partitions: HashMap<Partition, bool>,
}

impl<'s, I: Iterator<Item = Exchange>> FetchSession<'s, I> {
    pub(super) fn new(session: &'s Session, exchanges: I) -> Self {
        let rules = PartitionRules { has_bare_indexes: true, ..PartitionRules::default() };
        FetchSession {
            reader: PartitionReader::new(session, rules),
            unread: exchanges.peekable(),
            next_epoch: None,
            partitions: HashMap::default(),
        }
    }

    /// Whether `exchange` is a Fetch that the broker answered as the leader of a partition. Exchanges
    /// must be passed in order.
    pub(super) fn serves_at(&mut self, exchange: &Exchange) -> bool {
        if exchange.api_key() != ApiKey::FETCH {
            return false;
        }
        while let Some(next) = self.unread.next_if(|next| next.n <= exchange.n) {
            if next.api_key() == ApiKey::FETCH {
                self.read(&next);
            }
        }
        self.partitions.values().any(|&is_served| is_served)
    }

    fn read(&mut self, fetch: &Exchange) {
        let request = self.reader.read(fetch, Direction::Request);
        // A full request has the epoch 0 or -1. Any other break in the epochs is a missed request.
        if request.session_epoch.is_none() || request.session_epoch != self.next_epoch {
            self.partitions.clear();
        }
        self.next_epoch = request.session_epoch.map(|epoch| epoch.saturating_add(1).max(1));
        let is_old = fetch.api.is_some_and(|(_, version)| version < FIRST_FOLLOWER_VERSION);
        for row in &request.rows {
            // A forgotten partition has no fetch offset.
            if row.fetch_offset.is_some() && (is_old || row.leader_epoch.is_some()) {
                self.partitions.entry(row.partition).or_default();
            } else {
                self.partitions.remove(&row.partition);
            }
        }
        // A consumer with a rack may be at a follower, which goes on answering after a handover.
        let may_be_follower = request.has_rack();
        let response = self.reader.read(fetch, Direction::Response);
        // A cut message may hide errors and forgotten partitions, and an error without a partition
        // ends the session.
        let is_broken =
            !fetch.is_fully_captured() || response.rows.is_empty() && !fetch.is_accepted();
        if is_broken || may_be_follower {
            self.partitions.values_mut().for_each(|is_served| *is_served = false);
        }
        for row in &response.rows {
            if let Some(is_served) = self.partitions.get_mut(&row.partition) {
                *is_served = row.error == Some(NONE);
            }
        }
    }
}
