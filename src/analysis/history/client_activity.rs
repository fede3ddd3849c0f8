//! When a client was sending requests, awaiting a response or trying to connect. A client that does none
//! of these is not held up by a broker or the network.

use std::net::IpAddr;

use super::{
    Absence, History,
    endings::TcpConnection,
    periods::{Period, Periods},
};
use crate::protocol::schema::ApiProperty;
use crate::source::session::{Exchange, Status};

pub(crate) struct ClientActivity {
    host: IpAddr,
    busy: Periods,
}

impl ClientActivity {
    /// The activity on the connections from `host` that `is_own` selects. Encrypted connections
    /// and failed attempts to reach a broker may be anybody's, so they count too.
    pub(crate) fn of(
        history: &History<'_>,
        host: IpAddr,
        is_own: impl Fn(&TcpConnection<'_>) -> bool,
    ) -> ClientActivity {
        let mut busy = Vec::new();
        for connection in history.endings.connections.iter().filter(|it| it.host() == host) {
            if connection.exchange_numbers.is_empty() {
                let is_attempt = !connection.is_established()
                    && history.topology.first_listing(connection.server()).is_some();
                let lifetime = Period::new(connection.attempt_start(), connection.tcp.end);
                busy.extend((connection.is_kafka || is_attempt).then_some(lifetime));
            } else if is_own(connection) {
                busy.extend(connection.exchanges().map(|it| busy_period(connection, &it)));
            }
        }
        ClientActivity { host, busy: Periods::from_iter(busy) }
    }

    /// The longest time within `period` for which the capture shows that the client did nothing.
    pub(crate) fn longest_idle(&self, history: &History<'_>, period: Period) -> i64 {
        let absence = Absence { period, client: Some(self.host), server: None };
        let unknown = history.capture_gaps().hidden(&absence);
        let others = Periods::from_iter(self.busy.within(period).chain(unknown));
        let (mut longest, mut idle_since) = (0, period.start);
        for other in others.within(period).chain([Period::at(period.end)]) {
            longest = other.start.saturating_sub(idle_since).max(longest);
            idle_since = other.end;
        }
        longest
    }
}

/// A long poll stays pending whatever becomes of its client, and so counts only when it is sent.
fn busy_period(connection: &TcpConnection<'_>, exchange: &Exchange) -> Period {
    let sent = exchange.time();
    if exchange.api_key().is(ApiProperty::LongPoll) {
        return Period::at(sent);
    }
    let closed = connection.tcp.close.map_or(i64::MAX, |(time, ..)| time);
    let end = match exchange.response {
        Some(response) => response.last_time,
        None if exchange.status == Status::Unanswered => i64::MAX,
        None => sent,
    };
    Period::new(sent, end.min(closed).max(sent))
}
