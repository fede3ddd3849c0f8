//! Finds members that stopped fetching before they left, although their consumer stayed open.
//!
//! Java's consumer fetches only when it is polled, so such a pause shows how long the application
//! was busy with the last records. A consumer that is closed ends its connections at once.

use std::{collections::HashMap, net::IpAddr};

use super::{Group, exchange::GroupExchange};
use crate::analysis::history::{defaults::FETCH_MAX_WAIT, periods::Period};
use crate::source::session::{Exchange, Index};

/// How long a closing consumer may keep its connections: it may wait for a pending Fetch, so allow
/// twice `fetch.max.wait.ms`.
const MAX_CLOSE_TIME: i64 = 2 * FETCH_MAX_WAIT;

/// The index of a client id, and the client's address.
type Client = (Option<usize>, IpAddr);

/// Measures how long each client had not fetched when it left a group. Fetch requests and leaves
/// must be added in time order.
#[derive(Default)]
pub(super) struct FetchPauses {
    clients: HashMap<Client, Fetches>,
    /// The departures from a group after which the consumer fetched again on an existing
    /// connection.
    outlived: Vec<Leave>,
}

#[derive(Default)]
struct Fetches {
    last: i64,
    last_with_records: Option<i64>,
    /// Connections are numbered in order, so a higher number is a new connection.
    newest_connection: u32,
    /// Whether the client has received records since it last left a group.
    has_received_records: bool,
    /// The client's last departure from a group, if the client has not fetched since.
    leave: Option<Leave>,
}

struct Leave {
    group: usize,
    member: usize,
    connection: u32,
    time: i64,
    pause: i64,
}

impl FetchPauses {
    pub(super) fn fetch(&mut self, index: &Index, exchange: &Exchange) {
        let Some(client) = client(index, exchange) else {
            return;
        };
        let fetches = self.clients.entry(client).or_default();
        let time = exchange.time();
        let is_same_consumer = exchange.connection <= fetches.newest_connection;
        let leave = fetches.leave.take();
        self.outlived
            .extend(leave.filter(|leave| is_same_consumer && time - leave.time > MAX_CLOSE_TIME));
        fetches.last = time;
        fetches.newest_connection = fetches.newest_connection.max(exchange.connection);
        fetches.has_received_records |= exchange.records > 0;
        if exchange.records > 0 && is_intact(index, exchange.connection) {
            fetches.last_with_records = Some(time);
        }
    }

    /// Records that a client left a group. Returns whether the client received records since its
    /// previous leave; `None` if it has never fetched.
    pub(super) fn leave(
        &mut self,
        leave: &GroupExchange<'_>,
        group: usize,
        member: usize,
    ) -> Option<bool> {
        let GroupExchange { index, exchange, read, .. } = leave;
        let fetches = self.clients.get_mut(&client(index, exchange)?)?;
        if fetches.last_with_records.is_some_and(|time| fetches.last - time <= MAX_CLOSE_TIME) {
            fetches.leave = Some(Leave {
                group,
                member,
                connection: exchange.connection,
                time: read.time,
                pause: read.time - fetches.last,
            });
        }
        Some(std::mem::take(&mut fetches.has_received_records))
    }

    /// Stores on each member the periods from its last Fetch to its leave, if its consumer stayed
    /// open.
    pub(super) fn finish(self, index: &Index, groups: &mut [Group]) {
        let end = index.times().map_or(i64::MIN, |(_, end)| end);
        let stays_open = |leave: &Leave| {
            end.saturating_sub(leave.time) > MAX_CLOSE_TIME
                && is_intact(index, leave.connection)
                && index.connection(leave.connection).is_some_and(|connection| {
                    !connection.is_closed_by_client() && !connection.is_closed_by_server()
                })
        };
        let last = self.clients.into_values().filter_map(|fetches| fetches.leave);
        for leave in self.outlived.into_iter().chain(last.filter(stays_open)) {
            let group = groups.get_mut(leave.group);
            if let Some(member) = group.and_then(|group| group.members.get_mut(leave.member)) {
                member.fetch_pauses.push(Period::new(leave.time - leave.pause, leave.time));
            }
        }
    }
}

fn client(index: &Index, exchange: &Exchange) -> Option<Client> {
    let address = index.client_address(exchange.connection)?;
    Some((exchange.client_id.map(|id| id.idx()), address))
}

fn is_intact(index: &Index, connection: u32) -> bool {
    index.connection(connection).is_some_and(|connection| connection.counts.a.lost == 0)
}
