//! Finds members that stopped fetching before they left, although their consumer stayed open.
//!
//! Java's consumer fetches only when it is polled, so such a pause shows how long the application
//! was busy with the last records. A consumer that is closed ends its connections at once.

use std::{collections::HashMap, net::IpAddr};

use super::Group;
use crate::analysis::history::periods::Period;
use crate::source::session::{Exchange, Index};

/// Twice the default `fetch.max.wait.ms`, for which a closing consumer may wait.
const GRACE: i64 = 1_000_000_000;

/// The index of a client id, and the client's address.
type Client = (Option<usize>, IpAddr);

/// Follows each client's Fetch requests, which must be added in time order with the leaves.
#[derive(Default)]
pub(super) struct FetchPauses {
    clients: HashMap<Client, Fetches>,
    /// Leaves after which the consumer used one of its connections.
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
    /// A leave with no Fetch after it yet.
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
        let (fetches, time) = (self.clients.entry(client).or_default(), exchange.time());
        let is_same_consumer = exchange.connection <= fetches.newest_connection;
        let leave = fetches.leave.take();
        self.outlived.extend(leave.filter(|leave| is_same_consumer && time - leave.time > GRACE));
        fetches.last = time;
        fetches.newest_connection = fetches.newest_connection.max(exchange.connection);
        fetches.has_received_records |= exchange.records > 0;
        if exchange.records > 0 && is_intact(index, exchange.connection) {
            fetches.last_with_records = Some(time);
        }
    }

    /// Returns the client's first fetches with records since its previous leave; `None` if it has
    /// never fetched.
    pub(super) fn leave(
        &mut self,
        index: &Index,
        exchange: &Exchange,
        group: usize,
        member: usize,
    ) -> Option<bool> {
        let fetches = self.clients.get_mut(&client(index, exchange)?)?;
        if fetches.last_with_records.is_some_and(|time| fetches.last - time <= GRACE) {
            fetches.leave = Some(Leave {
                group,
                member,
                connection: exchange.connection,
                time: exchange.time(),
                pause: exchange.time() - fetches.last,
            });
        }
        Some(std::mem::take(&mut fetches.has_received_records))
    }

    /// Adds the pauses to their members.
    pub(super) fn finish(self, index: &Index, groups: &mut [Group]) {
        let end = index.times().map_or(i64::MIN, |(_, end)| end);
        let stays_open = |leave: &Leave| {
            end.saturating_sub(leave.time) > GRACE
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
    let address = index.connection(exchange.connection)?.client.addr;
    Some((exchange.client_id.map(|id| id.idx()), address))
}

fn is_intact(index: &Index, connection: u32) -> bool {
    index.connection(connection).is_some_and(|connection| connection.counts.a.lost == 0)
}
