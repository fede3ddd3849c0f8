//! The one definition of a broker that serves its partitions and groups.

use std::collections::BTreeSet;

use crate::analysis::history::is_redirect;
use crate::protocol::event::SECOND;
use crate::protocol::schema::{ApiKey, Direction, error_codes::NONE};
use crate::source::session::{Exchange, Index, PartitionReader, PartitionRules, Session};

/// A stopping broker hands over its partitions, and later closes its sockets, one after another.
/// Each of the two steps is assumed to take at most this long.
pub(super) const SPREAD: i64 = SECOND;

/// When a broker did the work of a leader or coordinator, and when it sent clients elsewhere.
#[derive(Default)]
pub(crate) struct Service {
    pub(super) work: BTreeSet<i64>,
    pub(super) redirects: BTreeSet<i64>,
}

impl Service {
    /// Decodes each empty Fetch response among `exchanges`.
    pub(crate) fn of(
        session: &Session,
        index: &Index,
        exchanges: impl Iterator<Item = Exchange>,
    ) -> Service {
        let mut reader = PartitionReader::new(session, PartitionRules::default());
        let mut service = Service::default();
        for exchange in exchanges {
            let Some(response) = exchange.response else { continue };
            if index.sent_errors(&exchange).iter().copied().any(is_redirect) {
                service.redirects.insert(response.time);
            } else if is_work(&mut reader, &exchange) {
                service.work.insert(response.time);
            }
        }
        service
    }

    /// Whether the broker still worked after its last redirect, as of `time`.
    pub(crate) fn is_serving(&self, time: i64) -> bool {
        let redirect = self.redirects.range(..=time).next_back();
        self.work.range(..=time).next_back().copied() > redirect.map(|it| it.saturating_add(SPREAD))
    }
}

fn is_work(reader: &mut PartitionReader<'_>, exchange: &Exchange) -> bool {
    match exchange.api_key() {
        _ if exchange.records > 0 => true,
        ApiKey::PRODUCE
        | ApiKey::HEARTBEAT
        | ApiKey::CONSUMER_GROUP_HEARTBEAT
        | ApiKey::OFFSET_COMMIT => exchange.is_accepted(),
        ApiKey::FETCH => {
            // A broker without partitions still accepts a Fetch that only forgets them.
            let rows = &reader.read(exchange, Direction::Response).rows;
            rows.iter().any(|row| row.error == Some(NONE)) && needs_leader(reader, exchange)
        }
        _ => false,
    }
}

/// From version 11, a former leader goes on answering a consumer that states no leader epoch (KIP-392).
fn needs_leader(reader: &mut PartitionReader<'_>, fetch: &Exchange) -> bool {
    matches!(fetch.api, Some((_, ..11)))
        || reader.read(fetch, Direction::Request).rows.iter().all(|row| row.leader_epoch >= Some(0))
}
