//! The one definition of a broker that serves its partitions and groups.

use std::collections::BTreeSet;

use super::{TcpConnection, fetch_session::FetchSession};
use crate::analysis::history::is_redirect;
use crate::protocol::event::SECOND;
use crate::protocol::schema::{ApiKey, ApiProperty};
use crate::source::session::{Exchange, Session};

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
    /// The service in the responses whose times `is_recent` accepts. An empty Fetch response among them
    /// costs the decoding of its connection's earlier fetches.
    pub(crate) fn of<'c>(
        session: &Session,
        connections: impl Iterator<Item = &'c TcpConnection<'c>>,
        is_recent: impl Fn(i64) -> bool,
    ) -> Service {
        let mut service = Service::default();
        for connection in connections {
            let mut fetches = FetchSession::new(session, connection.exchanges());
            for exchange in connection.exchanges() {
                let Some(response) = exchange.response.filter(|it| is_recent(it.time)) else {
                    continue;
                };
                if connection.index.sent_errors(&exchange).iter().copied().any(is_redirect) {
                    service.redirects.insert(response.time);
                } else if is_work(&exchange) || fetches.serves_at(&exchange) {
                    service.work.insert(response.time);
                }
            }
        }
        service
    }

    /// Whether the broker still worked when it stopped at `time`. In a longer silence, it may have
    /// handed over without a sign to the captured clients.
    pub(crate) fn lasts_until(&self, time: i64) -> bool {
        self.is_serving(i64::MAX) && self.work.last() >= Some(&time.saturating_sub(SPREAD))
    }

    /// Whether the broker still worked after its last redirect, as of `time`.
    pub(crate) fn is_serving(&self, time: i64) -> bool {
        let redirect = self.redirects.range(..=time).next_back();
        self.work.range(..=time).next_back().copied() > redirect.map(|it| it.saturating_add(SPREAD))
    }
}

fn is_work(exchange: &Exchange) -> bool {
    let api = exchange.api_key();
    let needs_role =
        matches!(api, ApiKey::PRODUCE | ApiKey::OFFSET_COMMIT) || api.is(ApiProperty::Heartbeat);
    exchange.records > 0 || needs_role && exchange.is_accepted()
}
