//! Reads EndTxn requests, and finds the time from which a producer's requests to its transaction
//! coordinator are all captured.

use std::net::IpAddr;

use foldhash::{HashMap, HashSet};

use crate::protocol::event::{Node, Scope, Value};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Connection, Exchange, Index, NameId, Session, Status};

/// The EndTxn version from which every transaction has its own epoch (KIP-890).
const FIRST_EPOCH_BUMP_VERSION: i16 = 5;

/// An EndTxn request that got no error.
pub(crate) struct EndTxn {
    pub(crate) producer_id: i64,
    pub(crate) epoch: i16,
    /// `None` if that field was not captured.
    pub(crate) is_committed: Option<bool>,
}

impl EndTxn {
    pub(crate) fn of(session: &Session, index: &Index, exchange: &Exchange) -> Option<EndTxn> {
        if !index.errors(exchange).is_empty() {
            return None;
        }
        let mut id = None;
        let mut epoch = None;
        let mut is_committed = None;
        let mut read = |node: &Node, value: Value<'_>, _| match (node.name, value) {
            ("ProducerId", Value::Int64(int)) => id = Some(int),
            ("ProducerEpoch", Value::Int16(int)) => epoch = Some(int),
            ("Committed", Value::Bool(flag)) => is_committed = Some(flag),
            _ => {}
        };
        session.raw_visit_fields(exchange, Direction::Request, Scope::SCALARS, &mut read);
        Some(EndTxn { producer_id: id?, epoch: epoch?, is_committed })
    }
}

/// When a request was sent. The exchange number breaks ties.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Moment {
    pub(super) time: i64,
    pub(super) exchange: u32,
}

impl Moment {
    const EARLIEST: Moment = Moment { time: i64::MIN, exchange: 0 };

    pub(crate) fn of(exchange: &Exchange) -> Moment {
        Moment { time: exchange.time(), exchange: exchange.n }
    }
}

/// The gaps in the requests of each connection. Exchanges are read only when an abort needs them.
#[derive(Debug, Default)]
pub(crate) struct RequestGaps {
    n_read: u32,
    streams: HashMap<u32, Stream>,
    /// The first AddPartitionsToTxn request of each client.
    first_transactions: HashMap<(IpAddr, Option<NameId>), Moment>,
    /// The clients that have a connection with missing bytes.
    lossy_clients: HashSet<(IpAddr, Option<NameId>)>,
}

/// The requests of one connection.
#[derive(Debug)]
struct Stream {
    /// The TCP sequence number after the latest request.
    next_seq: Option<u32>,
    complete_since: Moment,
}

impl RequestGaps {
    pub(super) fn len(&self) -> usize {
        self.streams.len()
    }

    /// The moment from which no EndTxn request before `end_txn` can be missing.
    pub(crate) fn complete_since(&mut self, index: &Index, end_txn: &Exchange) -> Moment {
        if matches!(end_txn.api, Some((_, FIRST_EPOCH_BUMP_VERSION..))) {
            return Moment::EARLIEST;
        }
        self.n_read = self.n_read.max(index.n_discarded() as u32);
        while self.n_read < end_txn.n {
            self.n_read += 1;
            if let Some(exchange) = index.exchange(self.n_read as usize)
                && let Some(connection) = index.connection(exchange.connection)
            {
                self.add(connection, &exchange);
            }
        }
        let stream = self.streams.get(&end_txn.connection);
        stream.map_or(Moment::of(end_txn), |stream| stream.complete_since)
    }

    fn add(&mut self, connection: &Connection, exchange: &Exchange) {
        let now = Moment::of(exchange);
        let client = (connection.client.addr, exchange.client_id);
        let is_lossy = connection.counts.a.lost > 0;
        let stream = self.streams.entry(exchange.connection).or_insert_with(|| Stream {
            next_seq: None,
            // Before a new connection, the coordinator may have been a broker that is not captured.
            complete_since: match self.first_transactions.get(&client) {
                _ if !connection.from_start => Moment::EARLIEST,
                Some(&first) if !self.lossy_clients.contains(&client) => first,
                _ => now,
            },
        });
        let api = exchange.api.map(|(key, _)| key);
        let follows_gap = match exchange.request {
            Some(request) => {
                let next_seq = request.seq.wrapping_add(request.size);
                let expected = stream.next_seq.replace(next_seq);
                is_lossy && expected != Some(request.seq)
                    || api == Some(ApiKey::END_TXN.0) && !request.is_fully_captured()
            }
            None => exchange.status == Status::RequestNotCaptured,
        };
        if follows_gap {
            stream.complete_since = now;
        }
        if is_lossy {
            self.lossy_clients.insert(client);
        }
        // AddPartitionsToTxn starts a transaction, unless each transaction has its own epoch.
        if exchange.api_key() == ApiKey::ADD_PARTITIONS_TO_TXN {
            self.first_transactions.entry(client).or_insert(now);
        }
    }
}
